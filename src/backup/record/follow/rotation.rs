//! Takes a follower from one chain to the next.
//!
//! ```text
//!  due -> snapshot -> copy the log's files -> at most one behind -> copy the last, publish
//! ```
//!
//! The log keeps growing until the last step, so a slow or failed snapshot loses no revision.

use tokio::time::Instant;

use super::{Follower, log_of};
use crate::backup::format::{Header, reason};
use crate::backup::record::full::{Plan, Predecessor};
use crate::backup::record::source::{Cluster, Member};
use crate::backup::record::status::Failure;
use crate::backup::record::successor::{Log, Successor};
use crate::backup::{Error, Time};

impl<C: Cluster> Follower<'_, C> {
    /// Notes in the head that a snapshot is due or overdue, and starts one if it may.
    pub(super) async fn consider_snapshot(&mut self) -> Result<(), Error> {
        let Log::Chain(chain) = &self.log else { return Ok(()) };
        let number = chain.number + 1;
        let recorder = self.recorder;
        // An upload in progress may replace the head.
        if self.finish_at.is_some() || recorder.is_stopping() || !self.upload.is_empty() {
            return Ok(());
        }
        let has_auth_changed = self.has_auth_changed().await?;
        let (settings, now) = (&recorder.settings, recorder.now());
        let mut schedule = recorder.schedule.borrow_mut();
        if schedule.update(settings, &mut self.batch.head, has_auth_changed, now) {
            recorder.status.warn("a snapshot is overdue");
        }
        if self.building.is_empty()
            && self.successor.is_none()
            && let Some(reason) = schedule.start(settings, &self.batch.head, now)
        {
            let history = Some(self.batch.head.origin.history.clone());
            self.start_snapshot(Plan { number, reason, history, predecessor: Predecessor::Own });
        }
        Ok(())
    }

    async fn has_auth_changed(&mut self) -> Result<bool, Error> {
        let Header { origin, state, .. } = &self.batch.head;
        if state.due.as_ref().is_some_and(|due| due.reason == reason::AUTH_CHANGED) {
            return Ok(true);
        }
        let started = Instant::now();
        if started < self.auth_due {
            return Ok(false);
        }
        let has_changed = self.member.auth_fingerprint().await? != origin.auth;
        // On etcd 3.4, the check takes one request per user and role.
        self.auth_due = started + 10 * started.elapsed();
        Ok(has_changed)
    }

    pub(super) fn start_snapshot(&mut self, plan: Plan) {
        let recorder = self.recorder.clone();
        let cluster = self.cluster.clone();
        let member = self.member.clone();
        let copied = self.logged;
        let stored = self.batch.head.state.revision;
        self.needs_last_hash = matches!(plan.predecessor, Predecessor::Own);
        self.building.spawn_local(async move {
            let head = recorder.snapshot(&cluster, &member, &plan).await?;
            if head.origin.revision < stored {
                return Err(member.error(format!("the snapshot ends before revision {stored}")));
            }
            if let Predecessor::Shared(other) = &plan.predecessor {
                recorder.wait_for_writer(&member, other, head.origin.revision).await?;
            }
            Ok(Successor { plan, head, copied, pending: None })
        });
    }

    pub(super) fn start_copy(&mut self, mut successor: Successor) {
        let recorder = self.recorder.clone();
        let log = self.log.clone();
        let last = self.logged;
        self.building.spawn_local(async move {
            recorder.retry(async || successor.copy(&recorder, &log, last).await).await?;
            Ok(successor)
        });
    }

    pub(super) fn building_ended(&mut self, result: Result<Successor, Error>) -> Result<(), Error> {
        let error = match result {
            Ok(successor) => {
                self.successor = Some(successor);
                return Ok(());
            }
            Err(error) => error,
        };
        if let Log::Spool(_) = self.log {
            return Err(error);
        }
        self.recorder.schedule.borrow_mut().failed();
        if error.is_out_of_space() {
            self.recorder.prune_in_background();
        }
        if error.is_permanent() || self.recorder.settings.once {
            // The changes are still worth storing.
            self.failure = Some(error);
        } else if Failure::of(&error) == Failure::Cluster {
            // Another member may be able to send a snapshot.
            self.recorder.status.failed(Failure::Snapshot, &error);
            return Err(error);
        } else {
            self.recorder.report_retry(Failure::Snapshot, &error, &mut 0);
        }
        Ok(())
    }

    /// Lets the successor copy in the background while it is more than one file behind.
    pub(super) fn advance_successor(&mut self) {
        let logged = self.logged;
        if let Some(successor) = self.successor.take_if(|it| it.copied + 1 < logged) {
            self.start_copy(successor);
        }
    }

    /// Returns whether the next upload can end the log and publish the successor.
    pub(super) fn can_switch(&self) -> bool {
        // A hash in progress belongs to the log.
        self.hashing.is_empty()
            && self.batch.suspect.is_none()
            && self.successor.as_ref().is_some_and(|successor| {
                successor.copied + 1 >= self.logged
                    && self.backlog.next_revision().unwrap_or(self.batch.revision)
                        >= successor.head.origin.revision
            })
    }

    pub(super) fn switch_to(&mut self, head: Header) -> Result<(), Error> {
        self.recorder.schedule.borrow_mut().completed();
        self.log = log_of(self.recorder, &head)?;
        self.logged = head.sequence;
        self.clock = Time(head.state.time);
        self.batch.head = head;
        self.leases.restart();
        self.hashed = Instant::now();
        self.announce();
        Ok(())
    }
}
