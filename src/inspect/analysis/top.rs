//! Measures which keys take up a database's space.
//!
//! It reads the file twice, in file order. The first pass finds the newest row of each key. The
//! second adds each row to its group, as live data or as history.

use std::collections::HashMap;

use serde::Serialize;

use super::defrag_size::{Packer, measure_other_buckets};
use super::row_sizes::{RowKind, RowSize, SizeTable, read_sizes, size};
use super::rows::is_put;
use super::{RowId, StoredRevisions};
use crate::inspect::HistoryError;
use crate::inspect::keyspace::history::{RevisionRow, RowLocation};
use crate::keys::analysis::{
    LeaseSpace, OnProgress, Ranking, UsageCounter, UsageQuery, UsageSummary, UsageTotals, json,
};

/// Space usage. The size fields cover the whole database, and the rest covers the selected keys.
#[derive(Debug, Serialize)]
pub(crate) struct Top {
    pub(crate) revision: i64,
    pub(crate) compact_revision: i64,
    /// The size that etcd compares with its quota. The file can be longer.
    pub(crate) db_size: u64,
    pub(crate) size_after_defrag: u64,
    pub(crate) size_after_compact_and_defrag: u64,
    pub(crate) leases: LeaseSpace,
    #[serde(flatten)]
    pub(crate) usage: UsageSummary,
    /// The keys with the most stored revisions.
    pub(crate) most_rewritten: Vec<KeyUsage>,
    /// The keys with the most bytes in all their revisions.
    #[serde(skip)]
    pub(super) heaviest: Vec<KeyUsage>,
    #[serde(skip)]
    pub(super) keys_by_lease: HashMap<i64, u64>,
}

#[derive(Debug, Serialize)]
pub(crate) struct KeyUsage {
    #[serde(flatten, serialize_with = "json::key")]
    pub(crate) key: Vec<u8>,
    #[serde(flatten)]
    pub(crate) usage: UsageTotals,
    /// The number of writes since the key was created, or 0 if it is deleted.
    pub(crate) version: i64,
}

/// The totals of one key.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Tally {
    bytes: u64,
    revisions: u32,
    tombstones: u32,
}

impl Tally {
    fn add(&mut self, row: &RowSize) {
        self.bytes += u64::from(row.bytes);
        self.revisions = self.revisions.saturating_add(1);
        if row.kind == RowKind::Tombstone {
            self.tombstones = self.tombstones.saturating_add(1);
        }
    }
}

/// The totals of the older rows of each key that has any, by the location of its newest row.
type OlderRows = HashMap<u64, Tally, foldhash::fast::RandomState>;

/// Ranks keys by a score. The first field counts from the newest row, so a more recent write breaks
/// a tie.
type KeyRanking = Ranking<(u64, RowId, Tally)>;

pub(crate) fn top(
    rows: &StoredRevisions<'_>,
    query: &UsageQuery,
    progress: OnProgress<'_>,
) -> Result<Top, HistoryError> {
    let tx = &rows.history.tx;
    let table = read_sizes(rows, &query.selector)?;
    let mut older = OlderRows::default();
    let mut all_rows = Packer::new(tx);
    let mut live_rows = Packer::new(tx);
    table.newest_first(
        |row| row.key,
        |row, newest| {
            row.is_newest.set(newest.is_none());
            all_rows.add(row.stored_bytes());
            if row.is_live() {
                live_rows.add(row.stored_bytes());
            }
            if row.is_selected
                && let Some(newest) = newest
            {
                older.entry(newest).or_default().add(row);
            }
        },
    );
    let [most_rewritten, heaviest] = rank(&table, &older, query.limit);
    drop(older);
    let (usage, keys_by_lease) = count_groups(rows, &table, query, progress)?;
    let (base, leases) = measure_other_buckets(tx)?;
    Ok(Top {
        revision: rows.revision(),
        compact_revision: rows.compact_revision(),
        db_size: tx.reader().offset(tx.meta().hwm),
        size_after_defrag: base + all_rows.finish(),
        size_after_compact_and_defrag: base + live_rows.finish(),
        leases: LeaseSpace::of(leases),
        usage,
        most_rewritten: describe(rows, most_rewritten)?,
        heaviest: describe(rows, heaviest)?,
        keys_by_lease,
    })
}

/// Adds up the selected rows. Also returns the number of live keys of each lease.
fn count_groups(
    rows: &StoredRevisions<'_>,
    table: &SizeTable,
    query: &UsageQuery,
    progress: OnProgress<'_>,
) -> Result<(UsageSummary, HashMap<i64, u64>), HistoryError> {
    let mut counter = UsageCounter::new(query);
    let mut keys_by_lease = HashMap::new();
    let mut leaves: Vec<_> = table.leaves.iter().collect();
    leaves.retain(|leaf| table.items(leaf).iter().any(|row| row.is_selected));
    leaves.sort_unstable_by_key(|leaf| leaf.facts.page);
    for (leaf, done) in leaves.iter().zip(1..) {
        let page = rows.history.leaf(leaf.facts.page)?;
        for (element, known) in table.items(leaf).iter().enumerate() {
            if !known.is_selected {
                continue;
            }
            let row = rows.history.row(&page, element)?;
            if !known.is_live() {
                counter.add_history(row.kv.key, size(&row), row.bucket_key.tombstone);
                continue;
            }
            counter.add_live(row.kv.key, size(&row), row.kv.version);
            if row.kv.lease != 0 {
                *keys_by_lease.entry(row.kv.lease).or_default() += 1;
            }
        }
        progress(done, leaves.len() as u64);
    }
    Ok((counter.finish(), keys_by_lease))
}

/// Ranks the selected keys by their rewrites, and by their bytes. It omits keys that score 0.
fn rank(table: &SizeTable, older: &OlderRows, limit: usize) -> [KeyRanking; 2] {
    let mut rankings = [Ranking::new(limit), Ranking::new(limit)];
    let mut age = 0;
    for leaf in table.leaves.iter().rev() {
        let rows = table.items(leaf).iter().enumerate().rev();
        for (element, row) in rows.filter(|(_, row)| row.is_newest.get() && row.is_selected) {
            let mut tally = older.get(&table.location(leaf, element)).copied().unwrap_or_default();
            let rewrites = tally.revisions.into();
            tally.add(row);
            age += 1;
            let item = || (age, RowId::at(RowLocation { page: leaf.facts.page, element }), tally);
            for (ranking, score) in rankings.iter_mut().zip([rewrites, tally.bytes]) {
                if score > 0 {
                    ranking.offer(score, item);
                }
            }
        }
    }
    rankings
}

fn describe(
    rows: &StoredRevisions<'_>,
    ranking: KeyRanking,
) -> Result<Vec<KeyUsage>, HistoryError> {
    let keys = ranking.finish();
    keys.map(|(_, newest, tally)| rows.read(newest, |row| key_usage(row, &tally))).collect()
}

fn key_usage(newest: &RevisionRow<'_>, tally: &Tally) -> KeyUsage {
    let (keys, live_bytes) = if is_put(newest) { (1, size(newest)) } else { (0, 0) };
    let usage = UsageTotals {
        keys,
        live_bytes,
        history_bytes: tally.bytes - live_bytes,
        revisions: tally.revisions.into(),
        tombstones: tally.tombstones.into(),
    };
    KeyUsage { key: newest.kv.key.to_vec(), usage, version: newest.kv.version }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::inspect::Database;
    use crate::inspect::aged_image::AgedImage;
    use crate::keys::analysis::{Grouping, KeySelector, NO_PROGRESS};
    use crate::pb::mvccpb::KeyValue;

    #[test]
    fn scattered_leaves_are_read_in_file_order() {
        let image = AgedImage::new(|_| {});
        let rows = StoredRevisions::open(&Database::of(&image).unwrap()).unwrap();
        let query = UsageQuery {
            selector: KeySelector::prefix(b"/"),
            grouping: Grouping::Resource,
            limit: 1,
        };
        let top = top(&rows, &query, NO_PROGRESS).unwrap();
        image.assert_read_in_file_order();

        let size = |kv: &KeyValue| (kv.key.len() + kv.value.len()) as u64;
        let all = || image.rows.iter().map(|(_, kv)| kv);
        let live_bytes = image.live.values().map(size).sum();
        let expected = UsageTotals {
            keys: image.live.len() as u64,
            live_bytes,
            history_bytes: all().map(size).sum::<u64>() - live_bytes,
            revisions: all().count() as u64,
            tombstones: all().filter(|kv| kv.version == 0).count() as u64,
        };
        assert_eq!(top.usage.total, expected);
        // The key with the most rows. Of several, it is the one that was written last.
        let mut counts = HashMap::<_, u64>::new();
        all().for_each(|kv| *counts.entry(&kv.key).or_default() += 1);
        let busiest = &all().max_by_key(|kv| counts[&kv.key]).unwrap().key;
        assert_eq!(top.most_rewritten[0].key, *busiest);
        assert_eq!(top.most_rewritten[0].usage.revisions, counts[busiest]);
    }
}
