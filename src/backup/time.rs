//! Wall-clock times, as they are stored, typed and printed.

use std::fmt;
use std::time::Duration;

use crate::base::calendar::Timestamp;
use crate::base::text::duration;

/// Microseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct BackupTime(pub(super) i64);

impl BackupTime {
    pub(crate) fn now() -> Self {
        Self(Timestamp::now().unix_micros())
    }

    /// Parses RFC 3339, `now`, or a form such as `2m ago` or `two minutes ago`.
    pub(crate) fn parse(text: &str, now: Self) -> Result<Self, String> {
        let time = match text.trim() {
            "now" => Some(now),
            text => match text.strip_suffix("ago") {
                Some(age) => parse_age(age)?.map(|age| now.minus(age)),
                None => Timestamp::parse_rfc3339(text).map(|time| Self(time.unix_micros())),
            },
        };
        match time {
            Some(time) if time > now => Err(format!("{time} is in the future; it is now {now}")),
            Some(time) => Ok(time),
            None => Err(format!(
                "expected a time with a zone, such as 2025-03-01T14:30:00Z, or an age, such as \
                 \"2m ago\", found {text:?}"
            )),
        }
    }

    pub(crate) fn minus(self, duration: Duration) -> Self {
        Self(self.0.saturating_sub(duration.as_micros().try_into().unwrap_or(i64::MAX)))
    }

    pub(crate) fn seconds(self) -> f64 {
        self.0 as f64 / 1e6
    }

    /// Returns zero if `earlier` is later.
    pub(crate) fn since(self, earlier: Self) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0).try_into().unwrap_or(0))
    }
}

/// Returns `None` if `text` is no age, and an error if its unit is ambiguous.
fn parse_age(text: &str) -> Result<Option<Duration>, String> {
    const NUMBERS: [&str; 10] =
        ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
    let digits = |word: &str| match NUMBERS.iter().position(|number| *number == word) {
        Some(index) => (index + 1).to_string(),
        None if matches!(word, "a" | "an") => "1".to_owned(),
        None => word.to_owned(),
    };
    let text: String = text.split_whitespace().map(digits).collect();
    if duration::parse(&text).is_err() {
        return Ok(None);
    }
    duration::parse_age(&text).map(Some)
}

impl fmt::Display for BackupTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Timestamp::from_unix_micros(self.0).fmt(f)
    }
}

impl serde::Serialize for BackupTime {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn absolute_and_relative_forms_agree() {
        let now = BackupTime(3_600_000_000);
        for text in [
            "2m ago",
            "2 minutes ago",
            "two minutes ago",
            "1m 60s ago",
            "1970-01-01T00:58:00Z",
            "1970-01-01 02:58:00+02:00",
        ] {
            assert_eq!(BackupTime::parse(text, now), Ok(BackupTime(3_480_000_000)), "{text}");
        }
        for text in ["", "ago", "2m", "-2m ago", "1970-01-01T00:58:00", "1971-01-01T00:00:00Z"] {
            assert!(BackupTime::parse(text, now).is_err(), "{text}");
        }
        let error = BackupTime::parse("5 M ago", now).unwrap_err();
        assert!(error.ends_with("write 5m for minutes, or 5months"), "{error}");
    }
}
