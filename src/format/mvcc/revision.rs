//! The key of a row in the `key` bucket: a revision and an optional tombstone marker.
//!
//! ```text
//!  offset  0          8    9          17   18
//!          +----------+----+----------+----+
//!          | main     | _  | sub      | t  |   t only in a tombstone
//!          +----------+----+----------+----+
//!  main and sub are nonnegative big-endian i64s, so byte order is revision order
//! ```

use crate::base::disk::Fields;

/// Identifies one change. `main` counts transactions, and `sub` counts the changes within one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Revision {
    pub main: i64,
    pub sub: i64,
}

impl Revision {
    /// The highest revision or key version that leaves enough room for further increments.
    ///
    /// At a million changes per second, it takes about nine years to overflow from here.
    pub const LAST: i64 = i64::MAX - (1 << 48);

    /// The length of an encoded revision in bytes, without the tombstone marker.
    pub const LENGTH: usize = 17;

    pub fn new(main: i64, sub: i64) -> Self {
        Self { main, sub }
    }

    /// Encodes the revision as it appears in row keys and in the `meta` bucket's compaction rows.
    pub fn encode(self) -> [u8; Self::LENGTH] {
        let mut bytes = [b'_'; Self::LENGTH];
        bytes[..8].copy_from_slice(&self.main.to_be_bytes());
        bytes[9..].copy_from_slice(&self.sub.to_be_bytes());
        bytes
    }
}

/// A key of the `key` bucket. etcd calls this a `BucketKey`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RowKey {
    pub revision: Revision,
    pub tombstone: bool,
}

/// The bytes are not a valid [`RowKey`]. The messages are those of etcd 3.6 and 3.7.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum BadRowKey {
    #[error("invalid revision length: {0}")]
    Length(usize),
    #[error("invalid separator in bucket key: {}", quoted(*.0))]
    Separator(u8),
    #[error("negative revision: main={main} sub={sub}")]
    Negative { main: i64, sub: i64 },
}

/// Formats a byte as a quoted code point, like Go's `%q`.
fn quoted(byte: u8) -> String {
    match byte {
        0x07 => r"'\a'".into(),
        0x08 => r"'\b'".into(),
        0x0b => r"'\v'".into(),
        0x0c => r"'\f'".into(),
        b'\n' => r"'\n'".into(),
        b'\r' => r"'\r'".into(),
        b'\t' => r"'\t'".into(),
        b'\\' => r"'\\'".into(),
        b'\'' => r"'\''".into(),
        0x00..=0x1f | 0x7f => format!(r"'\x{byte:02x}'"),
        0x80..=0xa0 | 0xad => format!(r"'\u{byte:04x}'"),
        _ => format!("'{}'", char::from(byte)),
    }
}

impl RowKey {
    /// Decodes a key of the `key` bucket.
    ///
    /// # Errors
    /// Fails if the length is not 17 or 18, the separator is not `_`, or either number is negative.
    #[inline]
    pub fn decode(bytes: &[u8]) -> Result<Self, BadRowKey> {
        let length = bytes.len();
        if length != Revision::LENGTH && length != Revision::LENGTH + 1 {
            return Err(BadRowKey::Length(length));
        }
        let mut fields = Fields::new(bytes);
        let short = |_| BadRowKey::Length(length);
        let main = fields.u64_be().map_err(short)?.cast_signed();
        let separator = fields.u8().map_err(short)?;
        let sub = fields.u64_be().map_err(short)?.cast_signed();
        if separator != b'_' {
            return Err(BadRowKey::Separator(separator));
        }
        if main < 0 || sub < 0 {
            return Err(BadRowKey::Negative { main, sub });
        }
        // Like etcd, accept any 18th byte, but treat only `t` as a tombstone.
        Ok(Self { revision: Revision { main, sub }, tombstone: fields.rest() == b"t" })
    }

    /// Returns the length of the key that etcd writes.
    #[inline]
    pub(crate) fn encoded_len(self) -> usize {
        if self.tombstone { Revision::LENGTH + 1 } else { Revision::LENGTH }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_row_key_round_trips() {
        let bytes = *b"\0\0\0\0\0\0\0\x05_\0\0\0\0\0\0\0\x01t";
        let revision = Revision::new(5, 1);
        assert_eq!(RowKey::decode(&bytes), Ok(RowKey { revision, tombstone: true }));
        assert_eq!(RowKey::decode(&bytes[..17]), Ok(RowKey { revision, tombstone: false }));
        assert_eq!(revision.encode(), bytes[..17]);
    }

    #[test]
    fn invalid_row_keys_use_etcd_messages() {
        let mut bytes = Revision::new(7, 0).encode();
        bytes[8] = b'-';
        let error_of = |bytes: &[u8]| RowKey::decode(bytes).unwrap_err().to_string();
        assert_eq!(error_of(&bytes), "invalid separator in bucket key: '-'");
        assert_eq!(error_of(&bytes[..16]), "invalid revision length: 16");
        assert_eq!(error_of(&[0; 19]), "invalid revision length: 19");
        assert_eq!(error_of(&[0; 17]), r"invalid separator in bucket key: '\x00'");
        let negative = Revision::new(-3, 4).encode();
        assert_eq!(error_of(&negative), "negative revision: main=-3 sub=4");
    }

    #[test]
    fn byte_order_matches_revision_order() {
        let list = [(1, 0), (1, 1), (2, 0), (255, 0), (256, 0), (i64::MAX, 9)];
        for pair in list.windows(2) {
            let [a, b] = [pair[0], pair[1]].map(|(main, sub)| Revision::new(main, sub));
            assert!(a < b && a.encode() < b.encode());
        }
    }
}
