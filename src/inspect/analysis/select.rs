//! Finds live keys and deleted keys.

use super::key_table::KeyTable;
use super::rows::is_put;
use super::{RowId, StoredRevisions};
use crate::format::mvcc::range_order::sort_and_limit;
use crate::inspect::keyspace::history::RevisionRow;
use crate::inspect::{GetRequest, HistoryError, Order, SortBy};
use crate::keys::analysis::{KeyList, OnProgress};
use crate::pb::mvccpb::KeyValue;

/// Visits the newest row of each wanted key that exists at `revision`.
pub(super) fn scan_live<'r>(
    rows: &'r StoredRevisions<'r>,
    wanted: impl Fn(&[u8]) -> bool,
    revision: i64,
    progress: OnProgress<'_>,
    mut visit: impl FnMut(&RevisionRow<'_>) -> Result<(), HistoryError>,
) -> Result<(), HistoryError> {
    let selected =
        |row: &RevisionRow<'_>| row.bucket_key.revision.main <= revision && wanted(row.kv.key);
    KeyTable::<()>::new(rows).scan(rows, selected, progress, |seen, row, hash| {
        if seen.hashed_entry(row, hash)?.1 && is_put(row) { visit(row) } else { Ok(()) }
    })
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct DeletedKey<R = RowId> {
    pub(crate) last_value: R,
    /// `None` if the revision cannot be determined.
    pub(crate) deleted_revision: Option<i64>,
    /// Whether the value comes from a WAL request that may not have taken effect.
    pub(crate) outcome_unknown: bool,
}

#[derive(Debug)]
pub(crate) struct DeletedKeys<R = RowId> {
    pub(crate) keys: Vec<DeletedKey<R>>,
    /// The number of keys before revision filters and the limit are applied.
    pub(crate) count: usize,
    /// Whether the limit left keys out.
    pub(crate) more: bool,
    /// The number of deleted keys that are omitted because their last value was compacted.
    pub(crate) compacted: u64,
}

/// The state of a key during a scan from its newest row to its oldest.
#[derive(Debug, Clone, Copy, Default)]
enum Trail {
    /// The scan ignores the key's older rows. Either the key is live, or the scan has reached the
    /// key's previous deletion.
    #[default]
    Closed,
    DeletedAt(i64),
    LastValue(RowId),
}

/// Returns the wanted keys whose newest row at `revision` is a tombstone, in key order.
///
/// Calls `earlier(last, older)` for each older value of a deleted key, newest first, back to the
/// key's previous deletion. `last` is the row of the key's last value.
pub(super) fn find_deleted(
    rows: &StoredRevisions<'_>,
    wanted: impl Fn(&[u8]) -> bool,
    revision: i64,
    progress: OnProgress<'_>,
    mut earlier: impl FnMut(RowId, RowId),
) -> Result<DeletedKeys, HistoryError> {
    let mut found = KeyList::default();
    let mut tombstones = 0;
    let selected = |row: &RevisionRow<'_>| {
        row.bucket_key.revision.main <= revision && !row.kv.key.is_empty() && wanted(row.kv.key)
    };
    KeyTable::<Trail>::new(rows).scan(rows, selected, progress, |table, row, hash| {
        let (trail, newest) = table.hashed_entry(row, hash)?;
        match (*trail, row.bucket_key.tombstone) {
            (_, true) if newest => {
                *trail = Trail::DeletedAt(row.bucket_key.revision.main);
                tombstones += 1;
            }
            (Trail::DeletedAt(revision), false) => {
                let last_value = RowId::of(row);
                let deleted_revision = Some(revision);
                found.push(
                    row.kv.key,
                    DeletedKey { last_value, deleted_revision, outcome_unknown: false },
                );
                *trail = Trail::LastValue(last_value);
            }
            (Trail::LastValue(last), false) => earlier(last, RowId::of(row)),
            (Trail::LastValue(_), true) => *trail = Trail::Closed,
            _ => {}
        }
        Ok(())
    })?;
    let keys = found.into_sorted_values();
    let count = keys.len();
    Ok(DeletedKeys { keys, count, more: false, compacted: tombstones - count as u64 })
}

/// Returns the deleted keys in the request's range, filtered and sorted by their last values.
pub(crate) fn deleted(
    rows: &StoredRevisions<'_>,
    request: &GetRequest,
    progress: OnProgress<'_>,
) -> Result<DeletedKeys, HistoryError> {
    let revision = rows.resolve(request.revision)?;
    let all = find_deleted(rows, |key| request.keys.contain(key), revision, progress, |_, _| {})?;
    arrange(all, request, |row| rows.pair(*row))
}

/// Filters, sorts and limits deleted keys that are in key order.
pub(crate) fn arrange<R: Copy, E>(
    all: DeletedKeys<R>,
    request: &GetRequest,
    load: impl Fn(&R) -> Result<KeyValue, E>,
) -> Result<DeletedKeys<R>, E> {
    let mut sorted = Vec::new();
    for (key, position) in all.keys.iter().zip(0..) {
        let pair = load(&key.last_value)?;
        // A revision of 0 is unknown, and passes every filter.
        if (pair.create_revision == 0 || request.created.contains(pair.create_revision))
            && (pair.mod_revision == 0 || request.modified.contains(pair.mod_revision))
        {
            let rank = match request.sort_by {
                SortBy::Key => (position, None),
                SortBy::Version => (pair.version, None),
                SortBy::Create => (pair.create_revision, None),
                SortBy::Modified => (pair.mod_revision, None),
                SortBy::Value => (0, Some(pair.value)),
            };
            sorted.push((rank, *key));
        }
    }
    let descending = request.order == Order::Descending;
    let more = sort_and_limit(&mut sorted, descending, request.limit, |(a, _), (b, _)| a.cmp(b));
    Ok(DeletedKeys { keys: sorted.iter().map(|(_, key)| *key).collect(), more, ..all })
}
