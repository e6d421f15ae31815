//! Reads the latest changes of a database from the end of its `key` bucket.

use std::cell::Cell;
use std::collections::HashMap;

use super::{RowId, StoredRevisions};
use crate::keys::analysis::{KeyHistory, KeySelector, OnProgress, Recent, SourceError};
use crate::pb::mvccpb::Event;

impl StoredRevisions<'_> {
    /// Returns the latest changes of the selected keys, oldest first.
    pub(crate) fn recent(
        &self,
        selector: &KeySelector,
        recent: Recent,
        progress: OnProgress<'_>,
    ) -> Result<KeyHistory<'_>, SourceError> {
        let after = recent.after.max(self.compact_revision());
        // Each change, with the row of the value before it.
        let mut changes: Vec<(RowId, Option<RowId>)> = Vec::new();
        // For each key, the position of the change that still lacks that row.
        let mut incomplete = HashMap::<Vec<u8>, usize>::new();
        let is_done = Cell::new(false);
        self.scan_pages_until(
            progress,
            || is_done.get(),
            |rows| {
                for row in rows {
                    let key = row.kv.key;
                    if !incomplete.is_empty()
                        && let Some(at) = incomplete.remove(key)
                    {
                        changes[at].1 = Some(RowId::of(row));
                    }
                    if row.bucket_key.revision.main <= after || changes.len() == recent.limit {
                        is_done.set(incomplete.is_empty());
                    } else if !key.is_empty() && selector.contains(key) {
                        if recent.needs_previous && row.kv.version != 1 {
                            incomplete.insert(key.to_vec(), changes.len());
                        }
                        changes.push((RowId::of(row), None));
                    }
                }
                Ok(())
            },
        )?;
        changes.reverse();
        let is_cut = after > recent.after && changes.len() < recent.limit;
        Ok(KeyHistory {
            compact_revision: if is_cut { after } else { 0 },
            len: changes.len(),
            event: Box::new(move |index| {
                let (row, previous) = changes[index];
                let prev_kv = previous.map(|row| self.pair(row)).transpose()?;
                Ok(Event { prev_kv, ..self.event(row)? })
            }),
        })
    }
}
