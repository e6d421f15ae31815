//! Compares the keys of two databases, or of one database at two revisions.
//!
//! Rows are in revision order, so the diff uses a hash join. It copies and sorts only changed keys.

use std::thread;

use super::divergence::{Divergence, divergence};
use super::key_table::KeyTable;
use super::rows::is_put;
use super::{RowId, StoredRevisions};
use crate::inspect::HistoryError;
use crate::inspect::keyspace::history::RevisionRow;
use crate::keys::analysis::{DiffTotals, KeyList, KeySelector, OnProgress, is_unchanged};

/// A database and a revision that it retains.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Side<'r> {
    pub(crate) rows: &'r StoredRevisions<'r>,
    pub(crate) revision: i64,
}

/// A changed key's row on each side. `None` means that the key does not exist on that side.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Change {
    pub(crate) a: Option<RowId>,
    pub(crate) b: Option<RowId>,
}

#[derive(Debug, Default)]
pub(crate) struct Diff {
    pub(crate) totals: DiffTotals,
    /// In key order. Empty unless the caller asked for the list.
    pub(crate) changes: KeyList<Change>,
    /// `None` if both sides are the same database.
    pub(crate) divergence: Option<Divergence>,
}

/// Finds the keys whose value or lease differs. `strict` also compares revisions and versions.
pub(crate) fn diff(
    [a, b]: [Side<'_>; 2],
    selector: &KeySelector,
    strict: bool,
    list: bool,
    progress: OnProgress<'_>,
) -> Result<Diff, HistoryError> {
    let is_same_database = std::ptr::eq(a.rows, b.rows);
    let histories = || if is_same_database { None } else { Some(divergence([a, b], selector)) };
    thread::scope(|threads| {
        let worker = thread::Builder::new().spawn_scoped(threads, histories);
        let mut diff = Diff::default();
        scan_changes([a, b], selector, strict, progress, |key, change| {
            diff.totals.count(&[change.a, change.b]);
            if list {
                diff.changes.push(key, change);
            }
            Ok(())
        })?;
        diff.changes.sort();
        let divergence = match worker {
            Ok(worker) => worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
            Err(_) => histories(),
        };
        Ok(Diff { divergence: divergence.transpose()?, ..diff })
    })
}

/// Visits each key that differs, in no particular order.
pub(super) fn scan_changes(
    [a, b]: [Side<'_>; 2],
    selector: &KeySelector,
    strict: bool,
    progress: OnProgress<'_>,
    mut visit: impl FnMut(&[u8], Change) -> Result<(), HistoryError>,
) -> Result<(), HistoryError> {
    let selected = |row: &RevisionRow<'_>, side: Side<'_>| {
        row.bucket_key.revision.main <= side.revision && selector.contains(row.kv.key)
    };
    let mut in_a = KeyTable::<Presence>::new(a.rows);
    let first_half = |done, total| progress(done, 2 * total);
    in_a.scan(
        a.rows,
        |row| selected(row, a),
        &first_half,
        |in_a, row, hash| {
            if let (presence, true) = in_a.hashed_entry(row, hash)? {
                presence.exists_in_a = is_put(row);
            }
            Ok(())
        },
    )?;
    let mut only_in_b = KeyTable::<()>::new(b.rows);
    let second_half = |done, total| progress(total + done, 2 * total);
    in_a.scan(
        b.rows,
        |row| selected(row, b),
        &second_half,
        |in_a, row, hash| {
            let (old, newest) = match in_a.get_mut(row.kv.key, hash)? {
                Some((id, presence)) => (
                    presence.exists_in_a.then_some(*id),
                    !std::mem::replace(&mut presence.seen_in_b, true),
                ),
                None => (None, only_in_b.entry(row)?.1),
            };
            if !newest {
                return Ok(());
            }
            let new = is_put(row).then(|| RowId::of(row));
            let differs = match (old, new) {
                (Some(old), Some(_)) => {
                    !a.rows.read(old, |old| is_unchanged(&old.kv, &row.kv, strict))?
                }
                _ => old.or(new).is_some(),
            };
            if differs { visit(row.kv.key, Change { a: old, b: new }) } else { Ok(()) }
        },
    )?;
    for (id, presence) in in_a.into_entries() {
        if presence.exists_in_a && !presence.seen_in_b {
            a.rows.read(id, |row| visit(row.kv.key, Change { a: Some(id), b: None }))??;
        }
    }
    Ok(())
}

/// The state of a key that has a row in A.
#[derive(Debug, Default)]
struct Presence {
    exists_in_a: bool,
    seen_in_b: bool,
}
