//! Moves full batches to a spool while an upload is running, so that the watch keeps flowing.
//!
//! The parts are sealed only when their turn comes, because the upload may switch chains.

use std::collections::VecDeque;

use super::Follower;
use crate::backup::Error;
use crate::backup::record::batch::Part;
use crate::backup::record::source::Cluster;
use crate::backup::record::spool::Spool;
use crate::backup::record::successor::Log;
use crate::diagnostic::Diagnostic;

/// The changes that come after the running upload and before the batch.
#[derive(Default)]
pub(super) struct Backlog {
    spool: Option<Spool>,
    /// Oldest first, each with the spool's entry for its rows.
    parts: VecDeque<(Part, u64)>,
    /// A write to the spool has failed during the running upload.
    has_failed: bool,
}

impl Backlog {
    pub(super) fn is_empty(&self) -> bool {
        self.parts.is_empty()
    }

    /// Returns the last revision of the oldest part.
    pub(super) fn next_revision(&self) -> Option<i64> {
        self.parts.front().map(|(part, _)| part.revision)
    }

    /// Takes the oldest part and its rows. The last part frees the spool's space.
    pub(super) fn pop(&mut self) -> Result<Option<(Part, Vec<u8>)>, Error> {
        self.has_failed = false;
        let oldest = self.parts.pop_front().zip(self.spool.as_ref());
        let oldest = oldest.map(|((part, entry), spool)| Ok((part, spool.read(entry)?)));
        if self.parts.is_empty() {
            self.spool = None;
        }
        oldest.transpose()
    }
}

impl<C: Cluster> Follower<'_, C> {
    /// Moves the batch to the backlog. If there is no room, the batch stays and the watch pauses.
    pub(super) async fn spill(&mut self) -> Result<(), Error> {
        let settings = &self.recorder.settings;
        let used = self.backlog.spool.as_ref().map_or(0, Spool::bytes);
        if self.backlog.has_failed || used >= settings.full_size {
            return Ok(());
        }
        self.complete_batch().await?;
        let Backlog { spool, parts, has_failed } = &mut self.backlog;
        let appended = match spool {
            Some(spool) => spool.append(&self.batch.rows),
            None => Spool::new(&settings.temporary)
                .and_then(|new| spool.insert(new).append(&self.batch.rows)),
        };
        match appended {
            Ok(entry) => parts.push_back((self.batch.cut(self.leases.drain()).0, entry)),
            Err(error) => {
                *has_failed = true;
                let warning = Diagnostic::warning(format_args!("{error}; the watch pauses"));
                self.recorder.status.note(&warning.to_line());
            }
        }
        Ok(())
    }

    /// Returns whether there is no room for more changes.
    pub(super) fn is_paused(&self) -> bool {
        let settings = &self.recorder.settings;
        let limit = settings.full_size.max(settings.file_size as u64);
        // A stored snapshot can need further revisions before its chain can replace the spool.
        self.is_full()
            || matches!(&self.log, Log::Spool(spool) if spool.bytes() >= limit)
                && self.successor.is_none()
    }

    /// Returns the last revision received, if a restart may discard changes and more would fit.
    pub(super) fn buffered_revision(&self) -> Option<i64> {
        let has_rows = !self.batch.rows.is_empty() || self.batch.head.state.row_bytes > 0;
        let has_changes = has_rows || matches!(self.log, Log::Chain(_));
        (has_changes && !self.is_paused()).then_some(self.batch.revision)
    }
}
