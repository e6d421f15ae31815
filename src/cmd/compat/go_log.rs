//! The timestamp that starts each line of Go's `log` package.

use std::time::{SystemTime, UNIX_EPOCH};

use crate::base::calendar::date_time;

/// Formats a time such as `2026/11/29 17:55:40`. It is in UTC, whereas Go uses local time.
pub(crate) fn log_date(now: SystemTime) -> String {
    let seconds = now.duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
    let ((year, month, day), hour, minute, second) = date_time(seconds.cast_signed());
    format!("{year:04}/{month:02}/{day:02} {hour:02}:{minute:02}:{second:02}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn date_has_the_go_format() {
        let at = UNIX_EPOCH + std::time::Duration::from_secs(1_700_000_000);
        assert_eq!(log_date(at), "2023/11/14 22:13:20");
    }
}
