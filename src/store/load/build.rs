//! The second step of a load: sorts each partition, and builds the index and the history.
//!
//! The first step, `scan`, reads the `key` bucket in stripes, which are pieces of the file.
//! It splits the rows of each stripe into partitions, which are ranges of user keys.
//!
//! `Entry::link` is a position in the history, but positions are unknown until all partitions are
//! sorted. Until then, `link` holds the row's ordinal, which is the number of rows before it in the
//! `key` bucket. The history has the same order as the bucket, but omits the rows without a link.
//! [`Positions`] therefore converts an ordinal by counting the earlier rows that have a link.

use super::scan::{Record, Stripe, sort_prefix};
use crate::base::os::parallel;
use crate::store::history::{History, Link, RowId};
use crate::store::index::{Entry, Index, SortedLeaves};

/// The in-memory form of the `key` bucket.
pub(super) struct KeySpace {
    pub(super) index: Index,
    pub(super) history: History,
    /// Each key that has a lease, with the lease's ID.
    pub(super) leased: Vec<(Box<[u8]>, i64)>,
}

/// The packed records that one stripe adds to a partition.
type Run = Vec<u8>;

pub(super) fn build(stripes: Vec<Stripe>) -> KeySpace {
    let (first_ordinals, rows) = first_ordinals(&stripes);
    let mut partitions: Vec<Vec<Run>> = Vec::new();
    for stripe in stripes {
        partitions.resize_with(stripe.partitions.len(), Vec::new);
        for (runs, packed) in partitions.iter_mut().zip(stripe.partitions) {
            runs.push(packed);
        }
    }
    let partitions = parallel::map(partitions, |runs| Partition::build(&runs, &first_ordinals));

    let linked = partitions.iter().flat_map(|partition| &partition.links);
    let positions = Positions::new(rows, linked.map(|(ordinal, _)| *ordinal));
    let relink = |ordinal| positions.get(ordinal);
    let mut history = History::with_len(positions.len);
    let mut leaves = Vec::new();
    let mut leased = Vec::new();
    for partition in partitions {
        for (ordinal, link) in partition.links {
            let previous =
                link.previous_row().map(|row| (row, relink(link.previous_link(ordinal))));
            history.set(relink(ordinal), link.row(), previous);
        }
        leaves.push(partition.leaves);
        leased.extend(partition.leased);
    }
    KeySpace { index: Index::from_sorted(leaves, relink), history, leased }
}

/// Returns the ordinal of the first row of each part, and the number of all rows.
fn first_ordinals(stripes: &[Stripe]) -> (Vec<u64>, u64) {
    let parts = || stripes.iter().flat_map(|stripe| &stripe.parts);
    let mut ordinals = vec![0; parts().map(|(part, _)| part + 1).max().unwrap_or(0)];
    parts().for_each(|(part, rows)| ordinals[*part] = *rows);
    let mut rows = 0;
    for ordinal in &mut ordinals {
        rows += std::mem::replace(ordinal, rows);
    }
    (ordinals, rows)
}

#[derive(Default)]
struct Partition {
    leaves: SortedLeaves,
    links: Vec<(u64, Link)>,
    leased: Vec<(Box<[u8]>, i64)>,
}

impl Partition {
    fn build(runs: &[Run], first_ordinals: &[u64]) -> Self {
        let mut partition = Self::default();
        let mut records = sorted(runs, first_ordinals).peekable();
        let mut previous = None;
        while let Some(record) = records.next() {
            let entry = next_entry(previous.take(), &record, |previous_row| {
                let link = Link::new(record.ordinal, record.row, previous_row);
                partition.links.push((record.ordinal, link));
                record.ordinal
            });
            if records.peek().is_some_and(|next| next.key == record.key) {
                previous = Some(entry);
                continue;
            }
            partition.leaves.push(record.key, &entry);
            if record.lease != 0 {
                partition.leased.push((record.key.into(), record.lease));
            }
        }
        partition
    }
}

/// Returns the records ordered by key and then by revision. Each returned ordinal counts from the
/// start of the bucket instead of the start of the part.
fn sorted<'a>(runs: &'a [Run], first_ordinals: &[u64]) -> impl Iterator<Item = Record<'a>> {
    let key_of = |packed| Record::split(packed).0;
    let mut order = Vec::new();
    let mut common_prefix = None;
    for packed in runs {
        let mut rest = packed.as_slice();
        while !rest.is_empty() {
            let (key, numbers, later) = Record::split(rest);
            let (part, ordinal) = Record::position(numbers);
            order.push((0, rest, first_ordinals[part] + ordinal));
            rest = later;
            let prefix = common_prefix.get_or_insert(key);
            *prefix = &key[..prefix.iter().zip(key).take_while(|(a, b)| a == b).count()];
        }
    }
    let skip = common_prefix.map_or(0, <[u8]>::len);
    for (rank, packed, _) in &mut order {
        *rank = sort_prefix(&key_of(*packed)[skip..]);
    }
    order.sort_by_key(|item| item.0);
    for ties in order.chunk_by_mut(|a, b| a.0 == b.0) {
        ties.sort_by_key(|item| (key_of(item.1), item.2));
    }
    order.into_iter().map(|(_, packed, ordinal)| Record { ordinal, ..Record::unpack(packed) })
}

/// Returns a key's index entry after applying `record`. Calls `add_link` if the row belongs in the
/// history.
fn next_entry(
    previous: Option<Entry>,
    record: &Record<'_>,
    add_link: impl FnOnce(Option<(RowId, u64)>) -> u64,
) -> Entry {
    let RowId { main, sub, tombstone } = record.row;
    let link = match previous {
        None if !tombstone => Entry::NO_LINK,
        _ => add_link(previous.map(|entry| (RowId::of(&entry), entry.link))),
    };
    let (created, version) = match (tombstone, previous) {
        (false, _) => (record.created, record.version),
        (true, Some(previous)) => (previous.created, previous.version + 1),
        // Compaction deleted the key's earlier rows but kept its tombstone. Index the tombstone
        // anyway, as etcd does since 3.4.36 and 3.5.18.
        (true, None) => (0, 1),
    };
    Entry { modified: main, sub, tombstone, created, version, link }
}

/// Maps a row's ordinal to its position in the history, which holds only the linked rows.
struct Positions {
    /// For each block of 64 rows: a bitmap of its linked rows, and the number of linked rows in all
    /// earlier blocks.
    blocks: Vec<(u64, u64)>,
    len: usize,
}

impl Positions {
    fn new(rows: u64, linked: impl Iterator<Item = u64>) -> Self {
        let mut blocks = vec![(0_u64, 0); rows.div_ceil(64) as usize];
        linked.for_each(|ordinal| blocks[(ordinal / 64) as usize].0 |= 1 << (ordinal % 64));
        let mut len = 0;
        for (bits, earlier) in &mut blocks {
            *earlier = len as u64;
            len += bits.count_ones() as usize;
        }
        Self { blocks, len }
    }

    fn get(&self, ordinal: u64) -> u64 {
        if ordinal == Entry::NO_LINK {
            return ordinal;
        }
        let (bits, earlier) = self.blocks[(ordinal / 64) as usize];
        earlier + u64::from((bits & ((1 << (ordinal % 64)) - 1)).count_ones())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::super::scan::Boundaries;
    use super::*;

    #[test]
    fn bulk_build_equals_row_by_row_insertion() {
        for (seed, rows) in [(1, 0), (2, 1), (3, 70), (4, 20_000)] {
            let mut random = fastrand::Rng::with_seed(seed);
            let key = |random: &mut fastrand::Rng| {
                let mut key = vec![b'/'; [0, 3, 20, 20, 20, 200][random.usize(..6)]];
                key.extend((0..random.u8(..7)).map(|_| random.u8(..4)));
                key
            };
            let boundaries = Boundaries::from_sample((0..64).map(|_| key(&mut random)).collect());
            let mut entries = BTreeMap::new();
            let mut history = History::default();
            let mut stripes: Vec<_> = (0..25).map(|_| Stripe::new(&boundaries)).collect();
            let mut stripe = 0;
            for main in 0..rows {
                // Neighboring parts lie in different pieces of the file.
                let part = main as usize / 9;
                if main % 9 == 0 {
                    stripe = random.usize(..stripes.len());
                }
                let key = key(&mut random);
                let lease = random.i64(-1..2);
                let row = RowId { main, sub: random.u32(..1 << 31), tombstone: main % 5 == 0 };
                let record =
                    Record { key: &key, part, ordinal: 0, row, created: main, version: 7, lease };
                stripes[stripe].push(&boundaries, part, record);
                let previous = entries.get(&key).map(|(entry, _)| *entry);
                let entry =
                    next_entry(previous, &record, |previous_row| history.push(row, previous_row));
                entries.insert(key, (entry, lease));
            }

            let built = build(stripes);
            assert_eq!(built.index.len(), entries.len() as u64);
            let mut alive = 0;
            let mut leased = Vec::new();
            for (key, (entry, lease)) in entries {
                assert_eq!(built.index.get(&key), Some(entry));
                assert_eq!(built.index.count(b"", Some(&key)), alive);
                if !entry.tombstone {
                    alive += 1;
                }
                if lease != 0 {
                    leased.push((key.into(), lease));
                }
            }
            assert_eq!((built.index.alive(), built.leased), (alive, leased));
            for position in 0..=rows.cast_unsigned() {
                assert_eq!(built.history.get(position), history.get(position));
            }
        }
    }
}
