//! The first step of a load: reads the `key` bucket in file order and partitions its rows by key.
//!
//! The bucket is ordered by revision and the index by key. Inserting rows into the index one by
//! one would miss the CPU cache on every row, so the load sorts cache-sized partitions instead.

use crate::format::bolt::{self, Parts, Tx};
use crate::format::mvcc::{KeyValue, Revision, RowKey};
use crate::pb::wire::Wire;
use crate::pb::write::varint;
use crate::store::Error;
use crate::store::history::RowId;

const LEAVES_PER_PARTITION: usize = 1024;
const MAX_PARTITIONS: usize = 256;
const SAMPLES_PER_PARTITION: usize = 8;

/// The part of a row that the index needs.
#[derive(Debug, Clone, Copy)]
pub(super) struct Record<'a> {
    pub(super) key: &'a [u8],
    /// The position of the row's leaf in the bucket. See [`Parts`].
    pub(super) part: usize,
    /// The row's number within its part.
    pub(super) ordinal: u64,
    pub(super) row: RowId,
    pub(super) created: i64,
    pub(super) version: i64,
    pub(super) lease: i64,
}

impl<'a> Record<'a> {
    /// Appends the record to `out` in a compact form, which keeps peak memory low at startup.
    ///
    /// ```text
    /// key length: u32 | key | length of the numbers: u8 | seven varints
    /// ```
    fn pack(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&(self.key.len() as u32).to_le_bytes());
        out.extend_from_slice(self.key);
        out.push(0);
        let start = out.len();
        varint(out, self.part as u64);
        varint(out, self.ordinal);
        varint(out, u64::from(self.row.sub) << 1 | u64::from(self.row.tombstone));
        for number in [self.row.main, self.created, self.version, self.lease] {
            varint(out, number.cast_unsigned());
        }
        out[start - 1] = (out.len() - start) as u8;
    }

    /// Returns the first record's key, its encoded varints, and the records that follow it.
    #[inline]
    pub(super) fn split(packed: &[u8]) -> (&[u8], &[u8], &[u8]) {
        let (length, rest) = packed.split_first_chunk().expect("`pack` wrote the length");
        let (key, rest) = rest.split_at(u32::from_le_bytes(*length) as usize);
        let (numbers, rest) = rest[1..].split_at(rest[0].into());
        (key, numbers, rest)
    }

    /// Decodes `part` and `ordinal` from the varints that `split` returns.
    #[inline]
    pub(super) fn position(numbers: &[u8]) -> (usize, u64) {
        let mut numbers = Wire::new(numbers);
        let [part, ordinal] =
            [(); 2].map(|()| numbers.varint().expect("`pack` wrote the position"));
        (part as usize, ordinal)
    }

    /// Decodes the first record of `packed`.
    #[inline]
    pub(super) fn unpack(packed: &'a [u8]) -> Self {
        let (key, numbers, _) = Self::split(packed);
        let mut numbers = Wire::new(numbers);
        let [part, ordinal, sub, main, created, version, lease] =
            [(); 7].map(|()| numbers.varint().expect("`pack` wrote seven varints").cast_signed());
        let row = RowId { main, sub: (sub >> 1) as u32, tombstone: sub & 1 == 1 };
        Self {
            key,
            part: part as usize,
            ordinal: ordinal.cast_unsigned(),
            row,
            created,
            version,
            lease,
        }
    }
}

/// Returns a key's first eight bytes as a number. If the numbers of two keys differ, the keys sort
/// in the same order as the numbers.
pub(super) fn sort_prefix(key: &[u8]) -> u64 {
    u64::from_be_bytes(key.first_chunk().copied().unwrap_or_else(|| {
        let mut padded = [0; 8];
        padded[..key.len()].copy_from_slice(key);
        padded
    }))
}

/// The rows of one piece of the file.
#[derive(Debug)]
pub(super) struct Stripe {
    /// The packed records of each partition.
    pub(super) partitions: Vec<Vec<u8>>,
    /// The parts that are not empty, each with its number of rows.
    pub(super) parts: Vec<(usize, u64)>,
    /// The highest part, and the revision of its last row.
    pub(super) last: Option<(usize, i64)>,
}

impl Stripe {
    pub(super) fn new(boundaries: &Boundaries) -> Self {
        let partitions = vec![Vec::new(); boundaries.0.len() + 1];
        Self { partitions, parts: Vec::new(), last: None }
    }

    /// Adds a row. The rows of one part must be added together, in order.
    pub(super) fn push(&mut self, boundaries: &Boundaries, part: usize, record: Record<'_>) {
        let ordinal = self.parts.pop_if(|(last, _)| *last == part).map_or(0, |(_, rows)| rows);
        self.parts.push((part, ordinal + 1));
        Record { part, ordinal, ..record }
            .pack(&mut self.partitions[boundaries.partition_of(record.key)]);
        if self.last.is_none_or(|(highest, _)| highest <= part) {
            self.last = Some((part, record.row.main));
        }
    }
}

/// The key at which each partition after the first begins, with the key's [`sort_prefix`].
#[derive(Debug)]
pub(super) struct Boundaries(Vec<(u64, Vec<u8>)>);

impl Boundaries {
    pub(super) fn from_sample(mut sample: Vec<Vec<u8>>) -> Self {
        sample.sort_unstable();
        let keys = sample.into_iter().step_by(SAMPLES_PER_PARTITION).skip(1);
        Self(keys.map(|key| (sort_prefix(&key), key)).collect())
    }

    fn partition_of(&self, key: &[u8]) -> usize {
        let own = sort_prefix(key);
        self.0.partition_point(|(sort_prefix, first)| {
            if *sort_prefix == own { **first <= *key } else { *sort_prefix < own }
        })
    }
}

/// Reads every row of the `key` bucket. The stripes are in file order.
pub(super) fn scan(bucket: &bolt::Bucket<'_>) -> Result<Vec<Stripe>, Error> {
    // Each `Parts` limits how many pages its cursors may read. Sampling uses a separate `Parts`,
    // so that its reads do not count against the limit of the full scan.
    let boundaries = Boundaries::from_sample(sample(&bucket.parts()?));
    let leaves = bucket.parts()?;
    leaves.in_file_order(
        || Stripe::new(&boundaries),
        |stripe, part| {
            leaves.each(part..part + 1, |entry| {
                stripe.push(&boundaries, part, decode(bucket.tx(), entry.key, entry.value)?);
                Ok(())
            })
        },
    )
}

/// Returns keys from evenly spaced leaves. Skips damaged leaves, which the full scan reports.
fn sample(leaves: &Parts<'_>) -> Vec<Vec<u8>> {
    let count = (leaves.len() / LEAVES_PER_PARTITION).min(MAX_PARTITIONS) * SAMPLES_PER_PARTITION;
    let first_key = |at: usize| {
        let mut cursor = leaves.cursor(leaves.len() / count * at);
        cursor.first().ok()?;
        Some(KeyValue::decode(cursor.entry().ok()??.value).ok()?.key.to_vec())
    };
    (0..count).filter_map(first_key).collect()
}

fn decode<'a>(tx: &Tx<'_>, key: &[u8], value: &'a [u8]) -> Result<Record<'a>, Error> {
    let row = RowKey::decode(key).map_err(|source| Error::RowKey {
        file: tx.reader().image().path().to_owned(),
        key: key.to_vec(),
        source,
    })?;
    let invalid = |reason: String| Error::Row { row: row.revision, reason };
    let KeyValue { key, create, version, lease, .. } =
        KeyValue::decode(value).map_err(|error| invalid(error.to_string()))?;
    if version > Revision::LAST {
        let max = Revision::LAST;
        return Err(invalid(format!("expected a version of at most {max}, found {version}")));
    }
    let sub = u32::try_from(row.revision.sub)
        .ok()
        .filter(|sub| *sub < 1 << 31)
        .ok_or_else(|| invalid("expected a sub revision below 2^31".to_owned()))?;
    let row = RowId { main: row.revision.main, sub, tombstone: row.tombstone };
    Ok(Record { key, part: 0, ordinal: 0, row, created: create, version, lease })
}
