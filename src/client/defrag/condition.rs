//! Conditions such as `free>30%`, which select the members to defragment.

use crate::pb::etcdserverpb::StatusResponse;

/// A comparison of a database's size with a limit.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Condition {
    quantity: Quantity,
    above: bool,
    /// Bytes, or a share of the file.
    limit: Limit,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Quantity {
    /// The unused bytes in the file.
    Free,
    Size,
    Used,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Limit {
    Bytes(f64),
    Percent(f64),
}

impl Condition {
    pub(crate) fn parse(text: &str) -> Result<Self, &'static str> {
        let at = text.find(['<', '>']).ok_or("expected < or >")?;
        let quantity = match text[..at].trim() {
            "free" => Quantity::Free,
            "size" => Quantity::Size,
            "used" => Quantity::Used,
            _ => return Err("expected free, size or used"),
        };
        let above = text.as_bytes()[at] == b'>';
        let rest = text[at + 1..].trim();
        let digits = rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
        let (number, unit) = rest.split_at(digits);
        let number: f64 = number.parse().map_err(|_| "expected a number")?;
        let factor = match unit.trim() {
            "%" => return Ok(Self { quantity, above, limit: Limit::Percent(number) }),
            "" | "B" => 1.0,
            "kB" | "KB" => 1e3,
            "MB" => 1e6,
            "GB" => 1e9,
            "KiB" => f64::from(1 << 10),
            "MiB" => f64::from(1 << 20),
            "GiB" => f64::from(1 << 30),
            _ => return Err("the unit must be B, kB, MB, GB, KiB, MiB, GiB or %"),
        };
        Ok(Self { quantity, above, limit: Limit::Bytes(number * factor) })
    }

    #[expect(clippy::cast_precision_loss, reason = "sizes of files")]
    pub(super) fn holds(self, status: &StatusResponse) -> bool {
        let (size, used) = (status.db_size as f64, status.db_size_in_use as f64);
        let value = match self.quantity {
            Quantity::Free => size - used,
            Quantity::Size => size,
            Quantity::Used => used,
        };
        let (value, limit) = match self.limit {
            Limit::Bytes(limit) => (value, limit),
            Limit::Percent(limit) => (if size > 0.0 { value / size * 100.0 } else { 0.0 }, limit),
        };
        if self.above { value > limit } else { value < limit }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(size: i64, used: i64) -> StatusResponse {
        StatusResponse { db_size: size, db_size_in_use: used, ..Default::default() }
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
            ("free>5", 10, 4, true),
        ] {
            let condition = Condition::parse(text).unwrap();
            assert_eq!(condition.holds(&status(size, used)), holds, "{text} of {used}/{size}");
        }
        for text in ["", "free", "free>", "fee>1MB", "free>1XB", "free=1", ">1", "free>1.2.3MB"] {
            assert!(Condition::parse(text).is_err(), "{text}");
        }
    }
}
