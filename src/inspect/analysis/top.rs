//! Measures which keys take up a database's space, in one pass.

use std::collections::HashMap;

use serde::Serialize;

use super::defrag_size::{Packer, size_without_keys, stored_size};
use super::key_table::KeyTable;
use super::rows::is_put;
use super::{RowId, Rows};
use crate::analysis::{OnProgress, Query, Ranking, Usage, UsageCounter, UsageSummary, json};
use crate::inspect::HistoryError;
use crate::inspect::keyspace::history::Row;

/// Space usage. The size fields cover the whole database, and the rest covers the selected keys.
#[derive(Debug, Serialize)]
pub(crate) struct Top {
    pub(crate) revision: i64,
    pub(crate) compact_revision: i64,
    /// The size that etcd compares with its quota. The file can be longer.
    pub(crate) db_size: u64,
    pub(crate) size_after_defrag: u64,
    pub(crate) size_after_compact_and_defrag: u64,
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
    pub(crate) usage: Usage,
    /// The number of writes since the key was created, or 0 if it is deleted.
    pub(crate) version: i64,
}

/// The totals of one key. Keep this struct small, because ten million of them must fit in memory.
#[derive(Debug, Clone, Copy, Default)]
struct Tally {
    bytes: u64,
    revisions: u32,
    tombstones: u32,
}

pub(crate) fn top(
    rows: &Rows<'_>,
    query: &Query,
    progress: OnProgress<'_>,
) -> Result<Top, HistoryError> {
    let tx = &rows.history.tx;
    let mut table = KeyTable::<Tally>::new(rows);
    let mut counter = UsageCounter::new(query);
    let mut keys_by_lease = HashMap::new();
    let (mut all_rows, mut live_rows) = (Packer::new(tx), Packer::new(tx));
    table.scan(
        rows,
        |_| true,
        progress,
        |table, row, hash| {
            let (tally, newest) = table.hashed_entry(row, hash)?;
            let (live, stored) = (newest && is_put(row), stored_size(row));
            all_rows.add(stored);
            if live {
                live_rows.add(stored);
            }
            if !query.selector.contains(row.kv.key) {
                return Ok(());
            }
            tally.bytes += size(row);
            tally.revisions = tally.revisions.saturating_add(1);
            tally.tombstones = tally.tombstones.saturating_add(row.row.tombstone.into());
            if live {
                counter.add_live(row.kv.key, size(row), row.kv.version);
            } else {
                counter.add_history(row.kv.key, size(row), row.row.tombstone);
            }
            if live && row.kv.lease != 0 {
                *keys_by_lease.entry(row.kv.lease).or_default() += 1;
            }
            Ok(())
        },
    )?;

    let tallies = table.into_entries();
    let rewrites = |tally: &Tally| u64::from(tally.revisions.saturating_sub(1));
    let base = size_without_keys(tx)?;
    Ok(Top {
        revision: rows.revision(),
        compact_revision: rows.compact_revision(),
        db_size: tx.reader().offset(tx.meta().hwm),
        size_after_defrag: base + all_rows.finish(),
        size_after_compact_and_defrag: base + live_rows.finish(),
        usage: counter.finish(),
        most_rewritten: rank(rows, &tallies, query.limit, rewrites)?,
        heaviest: rank(rows, &tallies, query.limit, |tally| tally.bytes)?,
        keys_by_lease,
    })
}

fn size(row: &Row<'_>) -> u64 {
    (row.kv.key.len() + row.kv.value.len()) as u64
}

/// Returns the keys with the highest nonzero scores. A more recent write breaks a tie.
fn rank(
    rows: &Rows<'_>,
    tallies: &[(RowId, Tally)],
    limit: usize,
    score: impl Fn(&Tally) -> u64,
) -> Result<Vec<KeyUsage>, HistoryError> {
    let mut ranking = Ranking::new(limit);
    for (index, (_, tally)) in tallies.iter().enumerate() {
        if score(tally) > 0 {
            ranking.offer(score(tally), || index);
        }
    }
    let describe = |(newest, tally): (RowId, Tally)| {
        rows.read(newest, |row| {
            let (keys, live_bytes) = if is_put(row) { (1, size(row)) } else { (0, 0) };
            let usage = Usage {
                keys,
                live_bytes,
                history_bytes: tally.bytes - live_bytes,
                revisions: tally.revisions.into(),
                tombstones: tally.tombstones.into(),
            };
            KeyUsage { key: row.kv.key.to_vec(), usage, version: row.kv.version }
        })
    };
    ranking.finish().map(|index| describe(tallies[index])).collect()
}
