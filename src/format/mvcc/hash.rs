//! HashKV: the checksum of the key history that etcd uses to compare members.
//!
//! The hash is a CRC-32C of the bucket name `key`, followed by the key and value of each row in
//! revision order. A hash at revision `rev` skips these rows:
//!
//! - A row that was written after `rev`.
//! - A tombstone exactly at the compaction revision, because older etcd releases delete it.
//! - A row at or below the compaction revision that is not in the `keep` set, because compaction
//!   may have deleted it. This rule does not apply if the set is empty.
//!
//! The `keep` set holds each key's newest row at or before `rev`, unless that row is a tombstone.
//!
//! Parts of the history can be hashed separately and combined with [`Checksum::then`].

use super::RowKey;

/// The range of revisions that a database can serve.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// The compaction revision, or -1 if the database was never compacted.
    pub compact: i64,
    pub current: i64,
}

/// A requested revision is outside the [`Bounds`]. The messages are etcd's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum OutOfRange {
    #[error("mvcc: required revision has been compacted")]
    Compacted,
    #[error("mvcc: required revision is a future revision")]
    Future,
}

impl Bounds {
    /// Computes the bounds as etcd 3.6 and 3.7 do at startup.
    ///
    /// `finished` and `scheduled` are the compaction revisions in the `meta` bucket. `last` is the
    /// main revision of the last row in the `key` bucket. A scheduled compaction counts as
    /// finished, because etcd rejects reads below its revision as soon as it is scheduled.
    pub fn new(finished: Option<i64>, scheduled: Option<i64>, last: Option<i64>) -> Self {
        let finished = finished.unwrap_or(-1);
        let scheduled = scheduled.unwrap_or(0);
        let current = 1.max(last.unwrap_or(1)).max(finished).max(scheduled);
        // etcd ignores a scheduled revision that is 0 or not above the finished one.
        let compact = if scheduled > finished && scheduled != 0 { scheduled } else { finished };
        Self { compact, current }
    }

    /// Resolves the revision of a HashKV request.
    ///
    /// As in etcd, 0 means the current revision, and a negative revision is used unchanged.
    pub fn hashed_at(self, requested: i64) -> Result<i64, OutOfRange> {
        match requested {
            0 => Ok(self.current),
            requested if requested > 0 && requested < self.compact => Err(OutOfRange::Compacted),
            requested if requested > self.current => Err(OutOfRange::Future),
            requested => Ok(requested),
        }
    }

    /// Resolves the revision of a read. As in etcd, 0 or less means the current revision.
    pub fn read_at(self, requested: i64) -> Result<i64, OutOfRange> {
        match requested {
            requested if requested > self.current => Err(OutOfRange::Future),
            requested if requested <= 0 => Ok(self.current),
            requested if requested < self.compact => Err(OutOfRange::Compacted),
            requested => Ok(requested),
        }
    }
}

/// Selects the rows that HashKV includes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HashKv {
    /// The compaction revision, from [`Bounds::compact`].
    pub compact: i64,
    /// The revision to hash at, from [`Bounds::hashed_at`].
    pub revision: i64,
}

impl HashKv {
    /// Returns the initial checksum, which covers the bucket name.
    pub fn start() -> Checksum {
        let mut checksum = Checksum::default();
        checksum.bytes(b"key");
        checksum
    }

    /// Returns whether the hash includes `row`.
    ///
    /// `kept` is called only for rows that a compaction may delete. It must return true if the row
    /// is in the `keep` set ([`KeyIndex::keep`](super::KeyIndex::keep)), or if that set is empty.
    #[inline]
    pub fn takes(self, row: RowKey, kept: impl FnOnce() -> bool) -> bool {
        let main = row.revision.main;
        if main > self.revision || main == self.compact && row.tombstone {
            return false;
        }
        main > self.compact || kept()
    }
}

/// A CRC-32C that tracks its input length, so that checksums of parts can be combined.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Checksum {
    crc: u32,
    length: u64,
}

impl Checksum {
    /// Appends `bytes` to the input.
    #[inline]
    pub fn bytes(&mut self, bytes: &[u8]) {
        self.crc = crc32c::crc32c_append(self.crc, bytes);
        self.length += bytes.len() as u64;
    }

    /// Returns the checksum of this input followed by the input of `next`.
    #[must_use]
    pub(crate) fn then(self, next: Self) -> Self {
        // Appending a byte multiplies a CRC by x^8. `crc32c_combine` builds matrices for that on each
        // call, which is too slow for one call per page.
        let bits =
            (0..u64::BITS - next.length.leading_zeros()).filter(|bit| next.length >> bit & 1 == 1);
        let crc = bits.fold(self.crc, |crc, bit| multiply(crc, SHIFTS[bit as usize])) ^ next.crc;
        Self { crc, length: self.length + next.length }
    }

    pub fn value(self) -> u32 {
        self.crc
    }
}

/// The CRC-32C polynomial. The highest bit is the coefficient of x^0.
const POLYNOMIAL: u32 = 0x82f6_3b78;

/// `SHIFTS[n]` is the factor for 2^n bytes: x^(8 * 2^n).
const SHIFTS: [u32; 64] = {
    let mut shifts = [1 << (31 - 8); 64];
    let mut n = 1;
    while n < shifts.len() {
        shifts[n] = multiply(shifts[n - 1], shifts[n - 1]);
        n += 1;
    }
    shifts
};

/// Multiplies two polynomials modulo [`POLYNOMIAL`].
const fn multiply(a: u32, mut b: u32) -> u32 {
    let mut product = 0;
    let mut bit = u32::BITS;
    while bit > 0 {
        bit -= 1;
        product ^= b * (a >> bit & 1);
        b = (b >> 1) ^ (POLYNOMIAL * (b & 1));
    }
    product
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::mvcc::Revision;

    #[test]
    fn long_parts_combine_as_in_the_crc32c_crate() {
        for length in [1, 4095, 4096, 1_000_003, (1 << 33) + 5] {
            let combined =
                Checksum { crc: 0xdead_beef, length: 9 }.then(Checksum { crc: 77, length });
            assert_eq!(combined.value(), crc32c::crc32c_combine(0xdead_beef, 77, length as usize));
        }
    }

    #[test]
    fn combined_checksums_equal_the_checksum_of_the_whole() {
        let text = b"key and a few bytes more";
        for split in 0..text.len() {
            let (mut a, mut b) = (Checksum::default(), Checksum::default());
            a.bytes(&text[..split]);
            b.bytes(&text[split..]);
            assert_eq!(a.then(b).value(), crc32c::crc32c(text));
        }
        let mut check = Checksum::default();
        check.bytes(b"123456789");
        assert_eq!(check.value(), 0xe306_9283);
    }

    #[test]
    fn bounds_follow_the_compaction_revisions() {
        let bounds = |finished, scheduled, last| {
            let Bounds { compact, current } = Bounds::new(finished, scheduled, last);
            (compact, current)
        };
        assert_eq!(bounds(None, None, None), (-1, 1));
        assert_eq!(bounds(None, None, Some(9)), (-1, 9));
        assert_eq!(bounds(Some(4), Some(4), Some(9)), (4, 9));
        assert_eq!(bounds(Some(4), Some(7), Some(9)), (7, 9));
        assert_eq!(bounds(None, Some(1008), Some(1008)), (1008, 1008));
        assert_eq!(bounds(Some(12), Some(12), Some(9)), (12, 12));
        assert_eq!(bounds(None, Some(0), Some(3)), (-1, 3));
    }

    #[test]
    fn revisions_outside_the_bounds_are_rejected() {
        let bounds = Bounds { compact: 4, current: 9 };
        assert_eq!(bounds.hashed_at(0), Ok(9));
        assert_eq!(bounds.hashed_at(4), Ok(4));
        assert_eq!(bounds.hashed_at(3), Err(OutOfRange::Compacted));
        assert_eq!(bounds.hashed_at(10), Err(OutOfRange::Future));
        assert_eq!(bounds.hashed_at(-5), Ok(-5));
        assert_eq!(bounds.read_at(-5), Ok(9));
        assert_eq!(bounds.read_at(3), Err(OutOfRange::Compacted));
        assert_eq!(bounds.read_at(10), Err(OutOfRange::Future));
    }

    #[test]
    fn hash_excludes_future_and_compacted_rows() {
        let takes = |main, tombstone, kept| {
            let row = RowKey { revision: Revision::new(main, 0), tombstone };
            HashKv { compact: 4, revision: 9 }.takes(row, || kept)
        };
        assert!(takes(9, false, false) && takes(9, true, false));
        assert!(!takes(10, false, true));
        assert!(takes(4, false, true) && !takes(4, false, false) && !takes(4, true, true));
        assert!(takes(3, true, true));
    }
}
