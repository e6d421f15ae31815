//! Conditions such as `free>30%`, which select the members to defragment.

use crate::pb::etcdserverpb::StatusResponse;

/// A comparison of a database's size with a limit.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct SizeCondition {
    quantity: Quantity,
    above: bool,
    limit: Limit,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Quantity {
    /// The unused bytes in the file.
    Free,
    Size,
    Used,
    /// The size of the file, as a percentage of the member's quota.
    Quota,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Limit {
    Bytes(f64),
    Percent(f64),
}

impl SizeCondition {
    #[expect(clippy::cast_precision_loss, reason = "units are exact in an f64")]
    pub(crate) fn parse(text: &str) -> Result<Self, &'static str> {
        let at = text.find(['<', '>']).ok_or("expected < or >")?;
        let quantity = match text[..at].trim() {
            "free" => Quantity::Free,
            "size" => Quantity::Size,
            "used" => Quantity::Used,
            "quota" => Quantity::Quota,
            _ => return Err("expected free, size, used or quota"),
        };
        let above = text.as_bytes()[at] == b'>';
        let rest = text[at + 1..].trim();
        let percent = rest.strip_suffix('%');
        let (number, unit) = crate::base::text::size::split(percent.unwrap_or(rest))
            .filter(|(number, _)| percent.is_none_or(|percent| percent.trim_end() == *number))
            .ok_or("expected a size or a percentage")?;
        let number: f64 = number.parse().map_err(|_| "expected a number")?;
        let limit = match percent {
            Some(_) if quantity == Quantity::Size => {
                return Err("size is always 100% of the file");
            }
            Some(_) => Limit::Percent(number),
            None if quantity == Quantity::Quota => return Err("quota takes a percentage"),
            None => Limit::Bytes(number * unit as f64),
        };
        Ok(Self { quantity, above, limit })
    }

    pub(super) fn needs_quota(self) -> bool {
        self.quantity == Quantity::Quota
    }

    /// Returns whether the condition tests the bytes in use, which a compaction changes.
    pub(crate) fn depends_on_use(self) -> bool {
        matches!(self.quantity, Quantity::Free | Quantity::Used)
    }

    /// Returns whether the result could change if fewer bytes are in use than `status` reports.
    pub(super) fn may_change_with_use(self, status: &StatusResponse) -> bool {
        let empty = StatusResponse { db_size_in_use: 0, ..status.clone() };
        self.holds(status, None) != self.holds(&empty, None)
    }

    /// Returns `None` if the condition needs the quota, and `quota` is `None`.
    #[expect(clippy::cast_precision_loss, reason = "sizes of files")]
    pub(super) fn holds(self, status: &StatusResponse, quota: Option<i64>) -> Option<bool> {
        let size = status.db_size as f64;
        let used = status.db_size_in_use as f64;
        let (value, whole) = match self.quantity {
            Quantity::Free => (size - used, size),
            Quantity::Size => (size, size),
            Quantity::Used => (used, size),
            Quantity::Quota => (size, quota? as f64),
        };
        let (value, limit) = match self.limit {
            Limit::Bytes(limit) => (value, limit),
            Limit::Percent(limit) => (if whole > 0.0 { value / whole * 100.0 } else { 0.0 }, limit),
        };
        Some(if self.above { value > limit } else { value < limit })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(size: i64, used: i64) -> StatusResponse {
        StatusResponse { db_size: size, db_size_in_use: used, ..Default::default() }
    }

    #[test]
    fn only_an_open_result_needs_a_new_figure() {
        for (text, is_open) in [
            ("free>30%", true),
            ("free>10%", false),
            ("free>200", false),
            ("used<50", true),
            ("used>50", true),
            ("used>90", false),
            ("size>1", false),
            ("quota>1%", false),
        ] {
            let condition = SizeCondition::parse(text).unwrap();
            assert_eq!(condition.may_change_with_use(&status(100, 80)), is_open, "{text}");
        }
    }

    #[test]
    fn conditions() {
        let gib = 1 << 30;
        for (text, size, used, holds) in [
            ("free>200MiB", gib, gib / 2, true),
            ("free>200MiB", gib, gib - 1000, false),
            ("free > 30%", 100, 60, true),
            ("free>30%", 100, 80, false),
            ("free>30%", 0, 0, false),
            ("size>1GB", gib, 0, true),
            ("used<1.5GiB", 2 * gib, gib, true),
            ("size<1t", gib, 0, true),
            ("free>5", 10, 4, true),
            ("quota>80%", 801, 0, true),
            ("quota>80%", 800, 800, false),
        ] {
            let condition = SizeCondition::parse(text).unwrap();
            let result = condition.holds(&status(size, used), Some(1000));
            assert_eq!(result, Some(holds), "{text} of {used}/{size}");
        }
        for text in [
            "",
            "free",
            "free>",
            "fee>1MB",
            "free>1XB",
            "free=1",
            ">1",
            "free>1.2.3MB",
            "size>80%",
            "quota>1GB",
        ] {
            assert!(SizeCondition::parse(text).is_err(), "{text}");
        }
        assert_eq!(SizeCondition::parse("quota>1%").unwrap().holds(&status(9, 9), None), None);
    }
}
