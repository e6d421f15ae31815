//! Parses and prints a point in time.

use std::fmt;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::date_time;

const SECOND: i128 = 1_000_000_000;

/// Nanoseconds since the Unix epoch. It is displayed as RFC 3339, with the fraction that it needs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Timestamp(i128);

impl Timestamp {
    pub(crate) const UNIX_EPOCH: Self = Self(0);

    pub(crate) fn now() -> Self {
        SystemTime::now().into()
    }

    pub(crate) fn from_unix_micros(micros: i64) -> Self {
        Self(i128::from(micros) * 1000)
    }

    /// Parses a time such as `2026-01-02T03:04:05.678+01:00`.
    pub(crate) fn parse_rfc3339(text: &str) -> Option<Self> {
        // Check the separator here, because the `time` crate accepts any character after the date.
        if !matches!(text.as_bytes().get(10), Some(b'T' | b't' | b' ')) {
            return None;
        }
        Some(Self(OffsetDateTime::parse(text, &Rfc3339).ok()?.unix_timestamp_nanos()))
    }

    pub(crate) fn unix_seconds(self) -> i64 {
        self.0.div_euclid(SECOND) as i64
    }

    pub(crate) fn unix_micros(self) -> i64 {
        self.0.div_euclid(1000) as i64
    }

    pub(crate) fn subsec_nanos(self) -> u32 {
        self.0.rem_euclid(SECOND) as u32
    }

    /// Returns zero if `earlier` is later.
    pub(crate) fn since(self, earlier: Self) -> Duration {
        Duration::from_nanos((self.0 - earlier.0).max(0).try_into().unwrap_or(u64::MAX))
    }

    /// Formats the date as `2026-01-02`.
    pub(crate) fn date(self) -> String {
        let ((year, month, day), ..) = date_time(self.unix_seconds());
        format!("{year:04}-{month:02}-{day:02}")
    }

    /// Formats the time of day as `03:04:05`.
    pub(crate) fn clock(self) -> String {
        let (_, hour, minute, second) = date_time(self.unix_seconds());
        format!("{hour:02}:{minute:02}:{second:02}")
    }

    /// Formats the time as `2026-01-02T03:04:05.000000Z`.
    pub(crate) fn to_rfc3339_micros(self) -> String {
        let ((year, month, day), hour, minute, second) = date_time(self.unix_seconds());
        let micros = self.subsec_nanos() / 1000;
        format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{micros:06}Z")
    }
}

/// Returns the time since the Unix epoch, or zero if the clock is set to an earlier time.
pub(crate) fn unix_time() -> Duration {
    UNIX_EPOCH.elapsed().unwrap_or_default()
}

impl From<SystemTime> for Timestamp {
    fn from(time: SystemTime) -> Self {
        Self(match time.duration_since(UNIX_EPOCH) {
            Ok(after) => after.as_nanos().cast_signed(),
            Err(before) => -before.duration().as_nanos().cast_signed(),
        })
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let fraction = format!(".{:09}", self.subsec_nanos());
        let fraction = fraction.trim_end_matches("000").trim_end_matches('.');
        write!(f, "{}T{}{fraction}Z", self.date(), self.clock())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `date -u -d 2026-03-29T01:00:00Z +%s`. Summer time begins in Europe at this instant.
    const SUMMER: i64 = 1_774_746_000;

    #[test]
    fn spellings_name_one_instant() {
        for text in [
            "2026-03-29T01:00:00Z",
            "2026-03-29t01:00:00z",
            "2026-03-29T02:00:00+01:00",
            "2026-03-29 03:00:00+02:00",
            "2026-03-28T21:30:00-03:30",
            "2026-03-29T01:00:00.0000000001Z",
        ] {
            let expected = Timestamp::from_unix_micros(SUMMER * 1_000_000);
            assert_eq!(Timestamp::parse_rfc3339(text), Some(expected), "{text}");
        }
    }

    #[test]
    fn incomplete_and_impossible_times_are_rejected() {
        for text in [
            "2026-03-29",
            "2026-03-29T01:00:00",
            "2026-03-29T01:00Z",
            "2026-03-29T01:00:00 CET",
            "2026-03-29T01:00:00+01",
            "2026-03-29T01:00:00+24:00",
            "2026-03-29T24:00:00Z",
            "2026-03-29_01:00:00Z",
            "2026-02-29T01:00:00Z",
        ] {
            assert_eq!(Timestamp::parse_rfc3339(text), None, "{text}");
        }
    }

    #[test]
    fn fraction_is_printed_in_groups_of_three_digits() {
        for (micros, fraction) in [(0, ""), (100_000, ".100"), (100, ".000100"), (1, ".000001")] {
            let time = Timestamp::from_unix_micros(SUMMER * 1_000_000 + micros);
            assert_eq!(time.to_string(), format!("2026-03-29T01:00:00{fraction}Z"));
        }
        let before_epoch = Timestamp::from(UNIX_EPOCH - Duration::from_millis(1));
        assert_eq!(before_epoch.to_rfc3339_micros(), "1969-12-31T23:59:59.999000Z");
    }
}
