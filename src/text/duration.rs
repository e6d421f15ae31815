//! Parses durations such as `90s`, `1h 30m` and `7d`.

use std::time::Duration;

/// Parses a duration. The unit `M` means months, so callers check [`has_capital_m`].
pub(crate) fn parse(text: &str) -> Result<Duration, humantime::DurationError> {
    humantime::parse_duration(text)
}

/// Returns whether `text` has the unit `M`, which users mistake for minutes.
pub(crate) fn has_capital_m(text: &str) -> bool {
    text.split(|each: char| !each.is_alphabetic()).any(|unit| unit == "M")
}
