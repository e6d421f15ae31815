//! Encodes protobuf with exactly the bytes that etcd writes.
//!
//! ```text
//!  field   varint(number << 3 | wire type), then
//!    wire 0   a varint: 7 bits a byte, low ones first, the top bit is set if more follow
//!    wire 2   a varint of the length, then the bytes
//! ```
//!
//! prost and etcd 3.7 omit unset fields. etcd 3.6 and earlier write every scalar of a proto2
//! message, because their Go types cannot distinguish zero from unset. The bytes in a WAL or
//! snapshot therefore depend on the release, and prost cannot produce all of them.

use std::fmt::Write as _;

use super::json_escape::{Escaped, Escapes};
use super::raftpb::ConfState;

/// The etcd release whose encoding to use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Release {
    V3_4,
    V3_5,
    V3_6,
    V3_7,
}

impl Release {
    pub const ALL: [Self; 4] = [Self::V3_4, Self::V3_5, Self::V3_6, Self::V3_7];

    /// Returns the `x` of version 3.x.
    pub fn minor(self) -> i64 {
        match self {
            Self::V3_4 => 4,
            Self::V3_5 => 5,
            Self::V3_6 => 6,
            Self::V3_7 => 7,
        }
    }

    /// Returns the release 3.`minor`, or `None` after 3.7. Earlier versions encode as 3.4 does.
    pub fn of_minor(minor: i64) -> Option<Self> {
        if minor < 4 {
            return Some(Self::V3_4);
        }
        Self::ALL.into_iter().find(|release| release.minor() == minor)
    }

    /// Returns the encoding that etcd 3.`minor` reads. etcd 3.8 has kept that of 3.7.
    pub(crate) fn read_by(minor: i64) -> Self {
        Self::of_minor(minor).unwrap_or(Self::V3_7)
    }

    /// Returns whether this release writes the unset scalars of a proto2 message.
    pub fn writes_unset(self) -> bool {
        self < Self::V3_7
    }
}

/// The maximum length of a varint.
pub(crate) const MAX_VARINT: usize = 10;

/// Returns the length of `value` as a varint.
pub(crate) fn varint_length(value: u64) -> usize {
    let bits = 64 - (value | 1).leading_zeros() as usize;
    bits.div_ceil(7)
}

/// Appends a varint.
#[inline]
pub fn varint(out: &mut Vec<u8>, mut value: u64) {
    while value >= 0x80 {
        out.push(value.to_le_bytes()[0] | 0x80);
        value >>= 7;
    }
    out.push(value.to_le_bytes()[0]);
}

/// Appends a field that holds a number.
#[inline]
pub(crate) fn number(out: &mut Vec<u8>, field: u32, value: u64) {
    varint(out, u64::from(field) << 3);
    varint(out, value);
}

/// Appends the tag and length of a field. The caller appends its `length` bytes.
#[inline]
pub(crate) fn bytes_head(out: &mut Vec<u8>, field: u32, length: usize) {
    varint(out, u64::from(field) << 3 | 2);
    varint(out, length as u64);
}

/// Appends a field that holds bytes, a string or a message.
#[inline]
pub(crate) fn bytes(out: &mut Vec<u8>, field: u32, value: &[u8]) {
    bytes_head(out, field, value.len());
    out.extend_from_slice(value);
}

/// Encodes a `raftpb.ConfState`. Up to 3.6, an unset `auto_leave` is written as false.
pub(crate) fn conf_state(state: &ConfState, release: Release) -> Vec<u8> {
    let mut out = Vec::new();
    let lists = [&state.voters, &state.learners, &state.voters_outgoing, &state.learners_next];
    for (field, list) in (1..).zip(lists) {
        for id in list {
            number(&mut out, field, *id);
        }
    }
    if release.writes_unset() || state.auto_leave.is_some() {
        number(&mut out, 5, u64::from(state.auto_leave()));
    }
    out
}

/// Appends a quoted string as Go's JSON encoder does, which also escapes `<`, `>`, `&`, U+2028 and
/// U+2029.
pub(crate) fn json_string(out: &mut String, text: &str) {
    let _ = write!(out, "\"{}\"", Escaped(text, Escapes::Go));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn varint_length_matches_the_encoding() {
        for (value, want) in [
            (0, &[0][..]),
            (127, &[127]),
            (128, &[0x80, 1]),
            (300, &[0xac, 2]),
            (u64::MAX, &[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1]),
        ] {
            let mut out = Vec::new();
            varint(&mut out, value);
            assert_eq!(out, want);
            assert_eq!(varint_length(value), want.len(), "{value}");
        }
        for bit in 0..64 {
            let mut out = Vec::new();
            varint(&mut out, 1 << bit);
            assert_eq!(varint_length(1 << bit), out.len(), "bit {bit}");
        }
    }

    #[test]
    fn conf_states_of_every_release() {
        let set = ConfState { voters: vec![300], auto_leave: Some(false), ..Default::default() };
        let unset = ConfState { auto_leave: None, ..set.clone() };
        for release in Release::ALL {
            assert_eq!(conf_state(&set, release), [8, 0xac, 2, 0x28, 0], "as servers write it");
        }
        assert_eq!(conf_state(&unset, Release::V3_6), [8, 0xac, 2, 0x28, 0]);
        assert_eq!(conf_state(&unset, Release::V3_7), [8, 0xac, 2], "as `snapshot restore` does");
        let joint = ConfState {
            voters: vec![1, 2],
            learners: vec![3],
            voters_outgoing: vec![4],
            learners_next: vec![5],
            auto_leave: Some(true),
        };
        let want = [8, 1, 8, 2, 0x10, 3, 0x18, 4, 0x20, 5, 0x28, 1];
        assert_eq!(conf_state(&joint, Release::V3_5), want);
    }

    #[test]
    fn strings_are_escaped_as_go_does() {
        let mut out = String::new();
        json_string(&mut out, "a\"\\\n\t\u{1}<&>\u{2028}\u{7f}é");
        assert_eq!(out, "\"a\\\"\\\\\\n\\t\\u0001\\u003c\\u0026\\u003e\\u2028\u{7f}é\"");
    }
}
