//! Converts between day numbers and dates.

use time::{Date, Month, UtcDateTime};

const EPOCH_JULIAN_DAY: i32 = UtcDateTime::UNIX_EPOCH.to_julian_day();

// The `time` crate ends at the year 9999, but a stored number can be anything. The calendar repeats
// after each era, so the conversions first set whole eras aside.
const YEARS_PER_ERA: i64 = 400;
const DAYS_PER_ERA: i64 = 146_097;

/// Returns the year, month and day of the month for a day number.
pub(crate) fn date(day: i64) -> (i64, u32, u32) {
    let (eras, day) = (day / DAYS_PER_ERA, (day % DAYS_PER_ERA) as i32);
    let date = Date::from_julian_day(EPOCH_JULIAN_DAY + day).expect("one era is in range");
    let (year, month, day) = date.to_calendar_date();
    (i64::from(year) + eras * YEARS_PER_ERA, u8::from(month).into(), day.into())
}

/// Returns the day number of a date. A day past the end of the month carries into the next month.
pub(crate) fn day(year: u32, month: u32, day: u32) -> i64 {
    let months = i64::from(year) * 12 + i64::from(month) - 1;
    let (year, month) =
        (months.div_euclid(12), Month::January.nth_next(months.rem_euclid(12) as u8));
    let (eras, year) = (year / YEARS_PER_ERA, (year % YEARS_PER_ERA) as i32);
    let first = Date::from_calendar_date(year, month, 1).expect("one era is in range");
    eras * DAYS_PER_ERA + i64::from(first.to_julian_day() - EPOCH_JULIAN_DAY) + i64::from(day) - 1
}

/// Converts Unix seconds to a UTC date, hour, minute and second.
pub(crate) fn date_time(seconds: i64) -> ((i64, u32, u32), u32, u32, u32) {
    let of_day = u32::try_from(seconds.rem_euclid(86_400)).unwrap_or(0);
    (date(seconds.div_euclid(86_400)), of_day / 3600, of_day / 60 % 60, of_day % 60)
}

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
            (2_932_897, (10_000, 1, 1)),
            (-719_528, (0, 1, 1)),
        ] {
            assert_eq!(date(number), want, "{number}");
            let (year, month, of_month) = want;
            assert_eq!(day(u32::try_from(year).unwrap(), month, of_month), number);
        }
    }

    #[test]
    fn overflowing_days_and_months_carry() {
        assert_eq!(day(2026, 2, 31), day(2026, 3, 3));
        assert_eq!(day(2026, 13, 1), day(2027, 1, 1));
        assert_eq!(day(2026, 0, 0), day(2025, 11, 30));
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
