//! Compares the keys of two databases, or of one database at two revisions.

use std::thread;

use super::divergence::{Divergence, divergence};
use super::key_table::KeyTable;
use super::rows::is_put;
use super::select::scan_live;
use super::{RowId, Rows};
use crate::analysis::{KeyList, OnProgress, Scope};
use crate::inspect::HistoryError;
use crate::mvcc::KeyValue;

/// A database at a revision that it can answer for.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Side<'r> {
    pub(crate) rows: &'r Rows<'r>,
    pub(crate) revision: i64,
}

/// The rows of a key that differs. `None` means that the key does not exist on that side.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Change {
    pub(crate) a: Option<RowId>,
    pub(crate) b: Option<RowId>,
}

#[derive(Debug, Default)]
pub(crate) struct Diff {
    pub(crate) added: u64,
    pub(crate) removed: u64,
    pub(crate) changed: u64,
    /// In key order. Empty unless the caller asked for the list.
    pub(crate) changes: KeyList<Change>,
    /// `None` if both sides are the same database.
    pub(crate) divergence: Option<Divergence>,
}

/// Compares values and leases. With `strict`, it also compares revisions and versions.
pub(crate) fn diff(
    [a, b]: [Side<'_>; 2],
    scope: &Scope,
    strict: bool,
    list: bool,
    progress: OnProgress<'_>,
) -> Result<Diff, HistoryError> {
    let histories = || (!std::ptr::eq(a.rows, b.rows)).then(|| divergence([a, b], scope));
    thread::scope(|threads| {
        let worker = thread::Builder::new().spawn_scoped(threads, histories);
        let mut diff = Diff::default();
        scan_changes([a, b], scope, strict, progress, |key, change| {
            match change {
                Change { a: None, .. } => diff.added += 1,
                Change { b: None, .. } => diff.removed += 1,
                _ => diff.changed += 1,
            }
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
    scope: &Scope,
    strict: bool,
    progress: OnProgress<'_>,
    mut visit: impl FnMut(&[u8], Change) -> Result<(), HistoryError>,
) -> Result<(), HistoryError> {
    // Whether the key exists in A and has not been found in B yet.
    let mut unmatched = KeyTable::<bool>::new(a.rows);
    a.rows.scan(&|done, total| progress(done, 2 * total), |row| {
        if row.row.revision.main <= a.revision
            && scope.contains(row.kv.key)
            && let (exists, true) = unmatched.entry(row)?
        {
            *exists = is_put(row);
        }
        Ok(())
    })?;
    let second_half = |done, total| progress(total + done, 2 * total);
    scan_live(
        b.rows,
        |key| scope.contains(key),
        b.revision,
        &second_half,
        |row| {
            let entry = unmatched.get_mut(row.kv.key)?;
            let old = entry.and_then(|(id, exists)| std::mem::take(exists).then_some(*id));
            match old {
                Some(old) if a.rows.read(old, |old| equal(&old.kv, &row.kv, strict))? => Ok(()),
                _ => visit(row.kv.key, Change { a: old, b: Some(RowId::of(row)) }),
            }
        },
    )?;
    for (id, _) in unmatched.into_entries().into_iter().filter(|(_, exists)| *exists) {
        a.rows.read(id, |row| visit(row.kv.key, Change { a: Some(id), b: None }))??;
    }
    Ok(())
}

fn equal(a: &KeyValue<'_>, b: &KeyValue<'_>, strict: bool) -> bool {
    if strict { a == b } else { a.lease == b.lease && a.value == b.value }
}
