//! Formats timestamps and strings as the zap logger does.

use std::fmt::Write as _;
use std::time::SystemTime;

use crate::base::calendar::Timestamp;
use crate::pb::json_escape::{Escaped, Escapes};

/// Formats a time such as `2026-01-02T15:04:05.000000Z`. Using UTC avoids loading time zone data.
pub(crate) fn stamp(at: SystemTime) -> String {
    Timestamp::from(at).to_rfc3339_micros()
}

/// Appends a JSON string.
pub(crate) fn string(out: &mut String, text: &str) {
    let _ = write!(out, "\"{}\"", Escaped(text, Escapes::Zap));
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, UNIX_EPOCH};

    use super::*;

    #[test]
    fn times_are_written_as_dates() {
        let stamp = |seconds, micros| {
            stamp(UNIX_EPOCH + Duration::from_secs(seconds) + Duration::from_micros(micros))
        };
        assert_eq!(stamp(0, 0), "1970-01-01T00:00:00.000000Z");
        assert_eq!(stamp(951_782_400, 5), "2000-02-29T00:00:00.000005Z");
        assert_eq!(stamp(1_767_225_599, 999_999), "2025-12-31T23:59:59.999999Z");
        assert_eq!(stamp(1_796_004_000, 1), "2026-11-30T02:00:00.000001Z");
    }

    #[test]
    fn escaping_is_minimal() {
        let mut out = String::new();
        string(&mut out, "a \"b\" <c>&\\ \n\r\t\u{1} \u{7f} é");
        assert_eq!(out, "\"a \\\"b\\\" <c>&\\\\ \\n\\r\\t\\u0001 \u{7f} é\"");
    }
}
