//! Finds the first revision at which two members disagree.
//!
//! | revisions | what must match |
//! |---|---|
//! | up to the higher of the two compact revisions | the keys as of that revision |
//! | from there to the lower of the two current revisions | every row |
//! | after that | nothing, because one member is only ahead |
//!
//! Healthy members can hold different rows in the first range, because one member may not have
//! applied or finished the other's compaction.

use std::ops::RangeInclusive;

use serde::Serialize;

use super::diff::scan_changes;
use super::{Change, Side, StoredRevisions};
use crate::format::bolt::Page;
use crate::inspect::HistoryError;
use crate::inspect::keyspace::history::RevisionRow;
use crate::keys::analysis::{KeySelector, json};

#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "status", rename_all = "snake_case")]
pub(crate) enum Divergence {
    /// The histories match through this revision, the last one that both sides have.
    Consistent { revision: i64 },
    Diverged {
        revision: i64,
        /// False if compaction may have removed an earlier difference.
        exact: bool,
        #[serde(flatten, serialize_with = "json::key")]
        key: Vec<u8>,
    },
    /// One side is compacted past the other's last revision, so nothing can be compared.
    Unknown,
}

/// A revision at which the sides differ, and a key that differs at that revision.
type Difference = Option<(i64, Vec<u8>)>;

pub(crate) fn divergence(
    sides: [Side<'_>; 2],
    selector: &KeySelector,
) -> Result<Divergence, HistoryError> {
    let [a, b] = sides;
    let compacted = a.rows.compact_revision().max(b.rows.compact_revision());
    let last = a.revision.min(b.revision);
    if compacted > last {
        return Ok(Divergence::Unknown);
    }
    let mut cursors = sides.map(|side| Cursor::new(side.rows));
    // Only the keys as of revision `compacted` must match, not the rows up to it. Compare those
    // rows first anyway: that needs no index, and equal rows imply equal keys.
    if first_unequal_row(&mut cursors, selector, 0..=compacted)?.is_some()
        && let Some((revision, key)) = first_unequal_key(sides, selector, compacted)?
    {
        return Ok(Divergence::Diverged { revision, exact: false, key });
    }
    Ok(match first_unequal_row(&mut cursors, selector, compacted.saturating_add(1)..=last)? {
        Some((revision, key)) => Divergence::Diverged { revision, exact: true, key },
        None => Divergence::Consistent { revision: last },
    })
}

fn first_unequal_row(
    [a, b]: &mut [Cursor<'_>; 2],
    selector: &KeySelector,
    revisions: RangeInclusive<i64>,
) -> Result<Difference, HistoryError> {
    let in_range = |row: &RevisionRow<'_>| row.bucket_key.revision.main <= *revisions.end();
    let skipped = |row: &RevisionRow<'_>| {
        let key = row.kv.key;
        row.bucket_key.revision.main < *revisions.start()
            || key.is_empty()
            || !selector.contains(key)
    };
    loop {
        match [a.peek()?.filter(in_range), b.peek()?.filter(in_range)] {
            [Some(row), _] if skipped(&row) => a.element += 1,
            [_, Some(row)] if skipped(&row) => b.element += 1,
            [Some(one), Some(other)]
                if (one.bucket_key, one.kv) == (other.bucket_key, other.kv) =>
            {
                a.element += 1;
                b.element += 1;
            }
            rows => {
                let first = rows.into_iter().flatten().min_by_key(|row| row.bucket_key);
                return Ok(first.map(|row| (row.bucket_key.revision.main, row.kv.key.to_vec())));
            }
        }
    }
}

/// Compares the keys at `revision`, and returns the earliest revision known to differ.
fn first_unequal_key(
    sides: [Side<'_>; 2],
    selector: &KeySelector,
    revision: i64,
) -> Result<Difference, HistoryError> {
    let sides = sides.map(|side| Side { revision, ..side });
    let written = |side: usize, id| sides[side].rows.read(id, |row| row.bucket_key.revision.main);
    let mut first: Difference = None;
    scan_changes(sides, selector, true, &|_, _| {}, |key, change| {
        let differs_at = match change {
            Change { a: Some(a), b: Some(b) } => written(0, a)?.max(written(1, b)?),
            // The key exists on one side only. The other side may have deleted it at any compacted
            // revision, so the difference is certain only at `revision`.
            _ => revision,
        };
        if first.as_ref().is_none_or(|(earliest, _)| differs_at < *earliest) {
            first = Some((differs_at, key.to_vec()));
        }
        Ok(())
    })?;
    Ok(first)
}

/// Reads rows oldest first.
struct Cursor<'r> {
    rows: &'r StoredRevisions<'r>,
    next_part: usize,
    /// The unread leaves of part `next_part - 1`, newest first. The cursor is on the last one.
    pages: Vec<Page<'r>>,
    element: usize,
}

impl<'r> Cursor<'r> {
    fn new(rows: &'r StoredRevisions<'r>) -> Self {
        Self { rows, next_part: 0, pages: Vec::new(), element: 0 }
    }

    fn peek(&mut self) -> Result<Option<RevisionRow<'_>>, HistoryError> {
        let history = &self.rows.history;
        while self.pages.last().is_none_or(|page| self.element >= page.count()) {
            self.element = 0;
            if self.pages.pop().is_none() {
                let leaves = history.leaves.as_ref().filter(|leaves| self.next_part < leaves.len());
                let Some(leaves) = leaves else { break };
                leaves.pages_back::<HistoryError>(self.next_part, |page| {
                    self.pages.push(page.clone());
                    Ok(())
                })?;
                self.next_part += 1;
            }
        }
        self.pages.last().map(|page| history.row(page, self.element)).transpose()
    }
}
