//! Parses durations such as `90s`, `1h 30m` and `7d`.

use std::time::Duration;

/// Parses a duration. The unit `M` means months, so callers check [`has_capital_m`].
pub(crate) fn parse(text: &str) -> Result<Duration, humantime::DurationError> {
    humantime::parse_duration(text)
}

/// Parses an age, in which a mistaken unit would select other data or silence a monitor.
pub(crate) fn parse_age(text: &str) -> Result<Duration, String> {
    let age = parse(text).map_err(|error| error.to_string())?;
    if has_capital_m(text) {
        let [minutes, months] = ["m", "months"].map(|unit| text.trim().replace('M', unit));
        return Err(format!("the unit M is ambiguous; write {minutes} for minutes, or {months}"));
    }
    Ok(age)
}

/// Returns whether `text` has the unit `M`, which users mistake for minutes.
pub(crate) fn has_capital_m(text: &str) -> bool {
    text.split(|each: char| !each.is_alphabetic()).any(|unit| unit == "M")
}
