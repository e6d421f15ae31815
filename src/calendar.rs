//! Converts between day numbers and dates. Day 0 is 1 January 1970.
//!
//! ```text
//!  years start in March here, so that a leap day is the last day of its year
//!  an era is 400 years or 146,097 days; era 0 begins on 1 March 0000, which is day -719,468
//! ```
//! The arithmetic is Howard Hinnant's days-to-civil and days-from-civil.

/// The number of days from 1 March 0000 to 1 January 1970.
const EPOCH_OFFSET_DAYS: i64 = 719_468;
const DAYS_PER_ERA: i64 = 146_097;

/// Returns the year, month and day of the month for a day number.
pub fn date(day: i64) -> (i64, u32, u32) {
    let day = day.saturating_add(EPOCH_OFFSET_DAYS);
    let (era, of_era) = (day.div_euclid(DAYS_PER_ERA), day.rem_euclid(DAYS_PER_ERA));
    let year = (of_era - of_era / 1460 + of_era / 36_524 - of_era / 146_096) / 365;
    let of_year = of_era - (365 * year + year / 4 - year / 100);
    let month = (5 * of_year + 2) / 153;
    let day = of_year - (153 * month + 2) / 5 + 1;
    let (month, year_carry) = if month < 10 { (month + 3, 0) } else { (month - 9, 1) };
    let number = |number: i64| u32::try_from(number).unwrap_or(0);
    (year + era * 400 + year_carry, number(month), number(day))
}

/// Returns the day number of a date. A day past the end of the month carries into the next month.
pub fn day(year: u32, month: u32, day: u32) -> i64 {
    let (year, month, day) = (i64::from(year), i64::from(month), i64::from(day));
    let (year, month) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
    let (era, of_era) = (year.div_euclid(400), year.rem_euclid(400));
    let of_year = (153 * month + 2) / 5 + day - 1;
    era * DAYS_PER_ERA + of_era * 365 + of_era / 4 - of_era / 100 + of_year - EPOCH_OFFSET_DAYS
}

/// Converts Unix seconds to a UTC date, hour, minute and second.
pub fn date_time(seconds: i64) -> ((i64, u32, u32), u32, u32, u32) {
    let of_day = u32::try_from(seconds.rem_euclid(86_400)).unwrap_or(0);
    (date(seconds.div_euclid(86_400)), of_day / 3600, of_day / 60 % 60, of_day % 60)
}

#[doc(hidden)]
pub use self::date_time as moment;

/// Formats a Unix time as `2030-01-01 01:01 UTC`.
pub(crate) fn utc_minute(seconds: i64) -> String {
    let ((year, month, day), hour, minute, _) = date_time(seconds);
    format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02} UTC")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_dates_convert_both_ways() {
        for (number, want) in [
            (0, (1970, 1, 1)),
            (-1, (1969, 12, 31)),
            (58, (1970, 2, 28)),
            (59, (1970, 3, 1)),
            (11_016, (2000, 2, 29)),
            (19_782, (2024, 2, 29)),
            (20_786, (2026, 11, 29)),
            (47_541, (2100, 3, 1)),
            (-719_528, (0, 1, 1)),
        ] {
            assert_eq!(date(number), want, "{number}");
            let (year, month, of_month) = want;
            assert_eq!(day(u32::try_from(year).unwrap(), month, of_month), number);
        }
    }

    #[test]
    fn a_thousand_years_of_days_round_trip() {
        for number in -100_000..300_000 {
            let (year, month, of_month) = date(number);
            assert_eq!(day(u32::try_from(year).unwrap(), month, of_month), number);
        }
    }

    #[test]
    fn unix_seconds_convert_to_date_and_time() {
        assert_eq!(date_time(1_893_459_661), ((2030, 1, 1), 1, 1, 1));
        assert_eq!(date_time(-1), ((1969, 12, 31), 23, 59, 59));
        let _ = (date(i64::MAX), date(i64::MIN), date_time(i64::MIN));
    }
}
