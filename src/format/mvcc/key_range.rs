//! Key ranges in etcd's encoding of `key` and `range_end`.

use crate::pb::etcdserverpb::DeleteRangeRequest;

/// A range of keys that begins at `start`, inclusive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KeyRange<'a> {
    pub start: &'a [u8],
    pub end: End<'a>,
}

/// Where a range of keys ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End<'a> {
    /// The range contains only `start`.
    One,
    /// The range ends before this key.
    Before(&'a [u8]),
    /// The range has no upper bound.
    Open,
}

impl<'a> KeyRange<'a> {
    /// Creates a range from the `key` and `range_end` fields of a request.
    ///
    /// An empty `range_end` selects only `key`. A single zero byte selects every key from `key` on.
    pub fn new(key: &'a [u8], range_end: &'a [u8]) -> Self {
        let end = match range_end {
            [] => End::One,
            [0] => End::Open,
            end => End::Before(end),
        };
        Self { start: key, end }
    }

    /// Returns the range that contains only `key`.
    pub fn one(key: &'a [u8]) -> Self {
        Self { start: key, end: End::One }
    }

    /// Returns the range of all keys.
    pub fn all() -> Self {
        Self { start: b"", end: End::Open }
    }

    /// Returns whether the range contains `key`.
    pub fn holds(&self, key: &[u8]) -> bool {
        match self.end {
            End::One => key == self.start,
            End::Before(end) => self.start <= key && key < end,
            End::Open => self.start <= key,
        }
    }

    /// Returns whether some key is in both ranges.
    pub(crate) fn overlaps(&self, other: KeyRange<'_>) -> bool {
        let first = self.start.max(other.start);
        self.holds(first) && other.holds(first)
    }
}

impl DeleteRangeRequest {
    pub(crate) fn range(&self) -> KeyRange<'_> {
        KeyRange::new(&self.key, &self.range_end)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_end_is_interpreted_as_in_etcd() {
        let holds = |key: &[u8], end: &[u8], probe: &[u8]| KeyRange::new(key, end).holds(probe);
        assert!(holds(b"a", b"", b"a") && !holds(b"a", b"", b"aa"));
        assert!(holds(b"a", b"b", b"a") && holds(b"a", b"b", b"az") && !holds(b"a", b"b", b"b"));
        assert!(holds(b"a", b"\0", b"\xff") && !holds(b"b", b"\0", b"a"));
        assert!(!holds(b"b", b"a", b"b"), "an inverted range is empty");
    }
}
