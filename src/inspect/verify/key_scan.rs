//! Checks the rows of a healthy bucket `key`, from the leaves that the structural check reads.
//!
//! That check reads the file in file order. This module packs what [`History`] needs from each row,
//! and then replays the rows in revision order. It keeps no keys, so it cannot describe a problem.
//! At the first one it gives up, and `rows` walks the bucket in key order.
//!
//! [`KeyScan::rows`] locates each row, so that the match with the WAL needs no walk of its own.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::hash::RandomState;

use super::history::{History, Previous, is_revision_bump};
use super::zeros::Zeros;
use crate::format::bolt::Page;
use crate::format::mvcc::{KeyLocationSet, KeyValue, Revision, RowKey};
use crate::inspect::keyspace::row_table::{Fingerprint, LeafChunk, RowTable};
use crate::keys::kubernetes::ObjectKey;
use crate::pb::wire::Wire;
use crate::pb::write::varint;

/// A row that the walk in key order must examine.
pub(super) struct Doubt;

pub(super) type KeyChunk = LeafChunk<LeafFacts, u8, Doubt>;

#[derive(Default)]
pub(super) struct LeafFacts {
    /// The file offset of the first row's key.
    start: u64,
    /// The number of pages, with the overflow pages.
    pages: u32,
    rows: u16,
    /// The number of rows that create a key.
    creations: u16,
    has_kubernetes_keys: bool,
}

/// All rows of bucket `key`. Each is [plausible](KeyValue::is_plausible), and the tree is sound.
pub(crate) struct KeyScan(RowTable<LeafFacts, u8>);

/// The result for a bucket in which every row agrees with the previous row of its key.
pub(super) struct Summary {
    pub(super) history: History,
    /// The leases of the live keys.
    pub(super) leases: BTreeSet<i64>,
    pub(super) has_kubernetes_keys: bool,
}

/// A row without its value, and with a fingerprint as its key.
///
/// ```text
/// fingerprint: 12 bytes | flags: u8 | varints: main, sub, create ^ main, version, lease, length
/// ```
struct Record<'a> {
    key: Fingerprint,
    row: RowKey,
    kv: KeyValue<'a>,
    /// The length of the encoded `KeyValue`.
    length: usize,
}

const TOMBSTONE: u8 = 1;
const EMPTY_KEY: u8 = 2;

impl<'a> Record<'a> {
    fn pack(out: &mut Vec<u8>, key: Fingerprint, row: RowKey, kv: &KeyValue<'_>, length: usize) {
        let Revision { main, sub } = row.revision;
        out.extend_from_slice(&key.0);
        let mut flags = 0;
        if row.tombstone {
            flags |= TOMBSTONE;
        }
        if kv.key.is_empty() {
            flags |= EMPTY_KEY;
        }
        out.push(flags);
        for number in [main, sub, kv.create ^ main, kv.version, kv.lease, length as i64] {
            varint(out, number.cast_unsigned());
        }
    }

    /// Returns the first record and the bytes after it.
    #[inline]
    fn unpack(packed: &'a [u8]) -> (Self, &'a [u8]) {
        let (key, rest) = packed.split_first_chunk().expect("`pack` wrote the fingerprint");
        let flags = rest[0];
        let mut numbers = Wire::new(&rest[1..]);
        let [main, sub, create, version, lease, length] =
            [(); 6].map(|()| numbers.varint().expect("`pack` wrote six varints").cast_signed());
        let row = RowKey { revision: Revision::new(main, sub), tombstone: flags & TOMBSTONE != 0 };
        let kv = KeyValue {
            key: if flags & EMPTY_KEY == 0 { key } else { &[] },
            create: create ^ main,
            // Only a put has a version.
            modified: if version == 0 { 0 } else { main },
            version,
            value: &[],
            lease,
        };
        let length = length as usize;
        (Self { key: Fingerprint(*key), row, kv, length }, &rest[1 + numbers.at()..])
    }
}

pub(super) fn add_leaf(chunk: &mut KeyChunk, page: &Page<'_>, seed: &RandomState) {
    chunk.add(page, |out| {
        let mut facts = LeafFacts {
            start: page.offset() + page.leaf_range(0).map_err(|_| Doubt)?.1 as u64,
            pages: page.header().overflow.saturating_add(1),
            rows: page.header().count,
            ..LeafFacts::default()
        };
        for element in 0..page.count() {
            let (flags, start, middle, end) = page.leaf_range(element).map_err(|_| Doubt)?;
            let row = RowKey::decode(&page.bytes()[start..middle]).map_err(|_| Doubt)?;
            let kv = KeyValue::decode(&page.bytes()[middle..end]).map_err(|_| Doubt)?;
            if flags != 0
                || middle - start != row.encoded_len()
                || !kv.is_plausible(row, end - middle)
                || Zeros::of(&kv, page.offset() + end as u64).is_suspect()
            {
                return Err(Doubt);
            }
            Record::pack(out, Fingerprint::new(seed, kv.key), row, &kv, end - middle);
            if kv.version == 1 {
                facts.creations += 1;
            }
            if !facts.has_kubernetes_keys {
                facts.has_kubernetes_keys = ObjectKey::parse(kv.key).is_some();
            }
        }
        Ok(facts)
    });
}

impl KeyScan {
    pub(super) fn new(chunks: Vec<KeyChunk>) -> Result<Self, Doubt> {
        RowTable::new(chunks).map(Self)
    }

    pub(crate) fn row_count(&self) -> usize {
        self.0.leaves.iter().map(|leaf| usize::from(leaf.facts.rows)).sum()
    }

    /// Returns the number of pages that the leaves take.
    pub(crate) fn page_count(&self) -> u64 {
        self.0.leaves.iter().map(|leaf| u64::from(leaf.facts.pages)).sum()
    }

    /// Returns each row in revision order, with the offset and the length of its `KeyValue`.
    pub(crate) fn rows(&self) -> impl Iterator<Item = (RowKey, u64, usize)> {
        self.0.leaves.iter().flat_map(|leaf| {
            let mut rest = self.0.items(leaf);
            // The structural check has shown that each row starts where the previous one ends, and
            // `add_leaf` has checked the length of each row key.
            let mut end = leaf.facts.start;
            (0..leaf.facts.rows).map(move |_| {
                let record;
                (record, rest) = Record::unpack(rest);
                let offset = end + record.row.encoded_len() as u64;
                end = offset + record.length as u64;
                (record.row, offset, record.length)
            })
        })
    }
}

pub(super) fn summarize(KeyScan(table): &KeyScan) -> Result<Summary, Doubt> {
    // The set grows further only for the keys whose first row has been compacted.
    let creations = table.leaves.iter().map(|leaf| usize::from(leaf.facts.creations)).sum();
    // The location of each key's latest row, as `location << 1 | has_lease`.
    let mut latest = KeyLocationSet::with_capacity(table.location_limit() << 1, creations);
    let record_at = |location: u64| Record::unpack(table.at(location >> 1)).0;
    let mut history = History::default();
    let mut records = Vec::new();
    let mut hashes = Vec::new();
    for leaf in &table.leaves {
        let packed = table.items(leaf);
        let mut rest = packed;
        while !rest.is_empty() {
            let location = table.location(leaf, packed.len() - rest.len());
            let record;
            (record, rest) = Record::unpack(rest);
            hashes.push(record.key.hash());
            records.push((record, location));
        }
        std::hint::black_box(latest.warm(&hashes));
        hashes.clear();
        for (Record { key, row, kv, .. }, location) in records.drain(..) {
            let mut previous = None;
            if !is_revision_bump(row, &kv) {
                let has_lease = !row.tombstone && kv.lease != 0;
                let location = location << 1 | u64::from(has_lease);
                let read = |location| {
                    let old = record_at(location);
                    Ok::<_, Infallible>((old.key == key).then(|| Previous::of(old.row, &old.kv)))
                };
                let Ok(replaced) = latest.upsert(key.hash(), location, read, |_| true);
                previous = replaced;
            }
            if history.take(row, &kv, previous, None).is_some() {
                return Err(Doubt);
            }
        }
    }
    let leased = latest.locations().filter(|location| location & 1 == 1);
    let leases = leased.map(|location| record_at(location).kv.lease).collect();
    let has_kubernetes_keys = table.leaves.iter().any(|leaf| leaf.facts.has_kubernetes_keys);
    Ok(Summary { history, leases, has_kubernetes_keys })
}
