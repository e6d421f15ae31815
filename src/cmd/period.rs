//! Parses periods and ages. Timeouts and waits use Go's syntax, as etcdctl's do.

use std::path::Path;
use std::time::Duration;

use super::output::warn;
use crate::backup::{Time, split_location};
use crate::duration;

/// Parses the value of a flag, and warns about the unit `M`.
pub(crate) fn parse_period(text: &str) -> Result<Duration, humantime::DurationError> {
    duration::parse(text).inspect(|_| warn_about_months(text))
}

/// Parses a time or an age, and warns about the unit `M`.
pub(crate) fn parse_time(text: &str) -> Result<Time, String> {
    Time::parse(text, Time::now()).inspect(|_| warn_about_months(text))
}

/// Warns about the unit `M` in an input such as `LOCATION@5M ago`.
pub(crate) fn check_input_age(path: &Path) {
    if let (_, Some(suffix)) = split_location(path) {
        // Opening the input reports an invalid suffix.
        let _ = parse_time(suffix);
    }
}

fn warn_about_months(text: &str) {
    // Released versions read `M` as months, so scripts may depend on that.
    if duration::has_capital_m(text.trim().trim_end_matches("ago")) {
        warn(format_args!(
            "M in \"{text}\" means months; write m for minutes, or \"months\" to hide this warning"
        ));
    }
}
