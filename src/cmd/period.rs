//! Parses periods and ages. Timeouts and waits use Go's syntax, as etcdctl's do.

use std::time::Duration;

use super::output::warn;
use crate::backup::BackupTime;
use crate::base::text::duration;

pub(crate) const TTL_HINT: &str = "give the TTL in whole seconds, such as 10, 90s, 5m, 12h or 7d";

/// Parses a period of whole seconds, such as `90s` or `7d`. It rejects `5M`, which would mean months.
pub(crate) fn parse_seconds(text: &[u8]) -> Option<i64> {
    let text = str::from_utf8(text).ok().filter(|text| !duration::has_capital_m(text))?;
    let period = duration::parse(text).ok().filter(|period| period.subsec_nanos() == 0)?;
    period.as_secs().try_into().ok()
}

/// Parses the value of a flag, and warns about the unit `M`.
pub(crate) fn parse_period(text: &str) -> Result<Duration, humantime::DurationError> {
    duration::parse(text).inspect(|_| warn_about_months(text))
}

/// Parses a time or an age.
pub(crate) fn parse_time(text: &str) -> Result<BackupTime, String> {
    BackupTime::parse(text, BackupTime::now())
}

fn warn_about_months(text: &str) {
    // Warn about `M`. It is the documented unit of months, but users mistake it for minutes.
    if duration::has_capital_m(text) {
        warn(format_args!(
            "M in \"{text}\" means months; write m for minutes, or \"months\" to hide this warning"
        ));
    }
}
