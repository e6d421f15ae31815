//! Prepares the next chain in the background.
//!
//! The current chain keeps growing until the next one has copied it, so a slow or failed snapshot
//! loses no revision.

use std::future::pending;
use std::rc::Rc;

use tokio::task::JoinSet;

use super::successor::Successor;
use crate::backup::Error;
use crate::backup::format::{Header, chain_number};
use crate::backup::record::full::{Plan, Predecessor};
use crate::backup::record::host::joined;
use crate::backup::record::recorder::BackupRecorder;
use crate::backup::record::source::Cluster;
use crate::backup::record::status::FailedPart;

/// The current chain stands still while the next one copies its last files, at most this many.
const MAX_FINAL_FILES: u64 = 2;

/// Dropping this cancels the next chain.
#[derive(Default)]
pub(super) struct Rotation {
    /// At most one task.
    task: JoinSet<Result<Successor, Error>>,
    /// The next chain, while no task works on it.
    ready: Option<Successor>,
}

impl Rotation {
    pub(super) fn is_idle(&self) -> bool {
        self.task.is_empty() && self.ready.is_none()
    }

    pub(super) fn start<C: Cluster>(
        &mut self,
        recorder: Rc<BackupRecorder>,
        cluster: C,
        member: C::Member,
        current: &Header,
        reason: &'static str,
    ) {
        let plan = Plan {
            number: chain_number(&current.origin.name).expect("the catalog checked the name") + 1,
            reason,
            history: Some(current.origin.history.clone()),
            predecessor: Predecessor::Own(current.clone()),
            continued: Some(current.clone()),
        };
        let revision = current.state.revision;
        self.task.spawn_local(async move {
            let created = Successor::create(&recorder, &cluster, &member, &plan, revision).await;
            if created.is_err() {
                recorder.discard_unfinished().await;
            }
            created
        });
    }

    /// Waits for the task, and returns the revision that the current chain must reach.
    ///
    /// This is cancel safe. Without a task, it never returns.
    pub(super) async fn progress(&mut self) -> Result<i64, Error> {
        let Some(done) = self.task.join_next().await else { return pending().await };
        Ok(self.ready.insert(joined(done)?).head.origin.revision)
    }

    /// Returns the head of the next chain, if that has caught up with `current`.
    pub(super) async fn catch_up(
        &mut self,
        recorder: &Rc<BackupRecorder>,
        current: &Header,
    ) -> Option<Header> {
        let mut next =
            self.ready.take_if(|it| it.head.origin.revision <= current.state.revision)?;
        if next.copied + MAX_FINAL_FILES >= current.sequence {
            match next.copy(recorder, current).await {
                Ok(()) => return Some(next.into_head(recorder, current)),
                Err(error) => recorder.report_retry(FailedPart::Storage, &error, &mut 0),
            }
        }
        let recorder = recorder.clone();
        let current = current.clone();
        self.task.spawn_local(async move {
            recorder.retry(async || next.copy(&recorder, &current).await).await?;
            Ok(next)
        });
        None
    }
}
