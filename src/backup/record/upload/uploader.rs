//! Appends the spool to the newest chain, and replaces that chain when a snapshot is due.

use std::rc::Rc;
use std::sync::Arc;

use futures_util::FutureExt;
use tokio::time::Instant;

use super::rotation::Rotation;
use super::successor::publish;
use crate::backup::format::{Header, LATEST, reason};
use crate::backup::record::compare::Evidence;
use crate::backup::record::link::{Link, Watch};
use crate::backup::record::part::Part;
use crate::backup::record::recorder::BackupRecorder;
use crate::backup::record::source::{Cluster, MemberConnection, rejects_user};
use crate::backup::record::spool::Entry;
use crate::backup::record::status::{FailedPart, RecorderRole};
use crate::backup::{BackupCatalog, Error};

/// The number of intervals after which a gap before the chain is checked again.
const GAP_REVIEW_INTERVALS: u32 = 6;

pub(in crate::backup::record) struct Uploader<'a, C: Cluster> {
    recorder: &'a Rc<BackupRecorder>,
    cluster: &'a C,
    link: &'a Link<C::Member>,
    /// The member that sent the oldest part.
    member: C::Member,
    head: Header,
    rotation: Rotation,
    /// The error to return after the remaining changes are stored.
    failure: Option<Error>,
    auth_due: Instant,
    gap_reviewed: Instant,
}

impl<'a, C: Cluster> Uploader<'a, C> {
    /// Prepares to extend the chain that ends with `head`.
    pub(in crate::backup::record) fn new(
        recorder: &'a Rc<BackupRecorder>,
        cluster: &'a C,
        link: &'a Link<C::Member>,
        member: C::Member,
        mut head: Header,
    ) -> Self {
        head.state.writer = Some(recorder.writer(cluster, head.state.writer));
        Self {
            recorder,
            cluster,
            link,
            member,
            head,
            rotation: Rotation::default(),
            failure: None,
            auth_due: Instant::now(),
            gap_reviewed: Instant::now(),
        }
    }

    /// Returns the last head that is known to be stored, and how the session ended.
    pub(in crate::backup::record) async fn run(mut self) -> (Header, Result<(), Error>) {
        let result = self.drain().await;
        (self.head, result.and(self.failure.map_or(Ok(()), Err)))
    }

    async fn drain(&mut self) -> Result<(), Error> {
        let Self { recorder, link, .. } = *self;
        self.announce();
        self.consider_snapshot().await;
        loop {
            if let Some(result) = self.rotation.progress().now_or_never() {
                self.rotation_progressed(result);
            }
            let is_done = recorder.settings.once && self.rotation.is_idle();
            if is_done || recorder.is_stopping() || self.failure.is_some() {
                self.rotation = Rotation::default();
                link.request(|it| it.finish = true);
            }
            match link.entry(0)? {
                Some(Entry::Part(part)) => self.store(&part).await?,
                Some(Entry::Reconnected(member, evidence)) => {
                    self.accept(member, &evidence).await?
                }
                None => match self.outcome().await {
                    Some(result) => return result,
                    None => tokio::select! {
                        biased;
                        result = self.rotation.progress() => self.rotation_progressed(result),
                        () = recorder.wake.notified() => self.consider_snapshot().await,
                        () = link.wake_uploader.notified() => {}
                    },
                },
            }
        }
    }

    /// Returns the result of the session if the receiver cannot add to the empty spool.
    async fn outcome(&self) -> Option<Result<(), Error>> {
        let Self { recorder, link, .. } = self;
        if matches!(*link.watch.borrow(), Watch::Refused(_)) {
            // A survey needs the storage. Until that responds, the right member may still return.
            let read = async || recorder.request(|store| store.read(LATEST)).await;
            if let Err(error) = recorder.retry(read).await {
                return Some(Err(error));
            }
        }
        if !link.spool.borrow().is_empty() {
            return None;
        }
        match link.watch.replace(Watch::Reconnecting) {
            Watch::Ended(result) => Some(result),
            Watch::Refused(error) => Some(Err(error)),
            other => {
                link.watch.replace(other);
                None
            }
        }
    }

    fn announce(&self) {
        let endpoint = self.member.endpoint();
        let chain = &self.head.origin.name;
        let revision = self.head.state.revision;
        let status = &self.recorder.status;
        status.note(&format!("following {endpoint} after revision {revision} in {chain}"));
        status.set_role(RecorderRole::Active, Some(endpoint));
        self.recorder.prune_in_background();
    }

    async fn store(&mut self, part: &Part) -> Result<(), Error> {
        self.consider_snapshot().await;
        self.review_gap().await;
        if let Some(writer) = &mut self.head.state.writer {
            writer.is_running = !part.is_last;
        }
        self.append(part).await?;
        self.link.release(part.last_revision());
        let Some(next) = self.rotation.catch_up(self.recorder, &self.head).await else {
            return Ok(());
        };
        // The snapshot's hash lets `verify` check the old chain up to there.
        let header = Header { state: next.state.clone(), ..Header::default() };
        self.append(&Part { header, ..Part::default() }).await?;
        self.head = publish(self.recorder, self.link, next).await?;
        self.announce();
        Ok(())
    }

    async fn append(&mut self, part: &Part) -> Result<(), Error> {
        let recorder = self.recorder;
        let sealed = Arc::new(part.seal(&self.head, &recorder.keyring)?);
        recorder.append(&sealed).await?;
        self.head.clone_from(&sealed.head);
        Ok(())
    }

    /// Fails unless the receiver's new member continues the chain.
    async fn accept(&mut self, member: C::Member, evidence: &Evidence) -> Result<(), Error> {
        let Self { recorder, link, .. } = *self;
        // Abandon a running rotation, because the old member's snapshot can have later revisions
        // than the evidence covers.
        if !std::mem::take(&mut self.rotation).is_idle() {
            recorder.schedule.borrow_mut().failed();
        }
        // Check first that no standby has taken over in the meantime, which would waste the replay.
        recorder.retry(async || recorder.check_newest(&self.head, true).await).await?;
        recorder.check_evidence(&self.head, &member, evidence).await?;
        self.member = member;
        link.release(self.head.state.revision);
        self.consider_snapshot().await;
        Ok(())
    }

    /// Notes in the head that a snapshot is due or overdue, and starts one if it may.
    async fn consider_snapshot(&mut self) {
        let Self { recorder, link, .. } = *self;
        if link.requests.borrow().finish || recorder.is_stopping() || !link.is_connected() {
            return;
        }
        let has_auth_changed = match self.has_auth_changed().await {
            Ok(has_changed) => has_changed,
            Err(error) => return self.member_failed(error),
        };
        let settings = &recorder.settings;
        let now = recorder.now();
        let mut schedule = recorder.schedule.borrow_mut();
        schedule.observe_clock(now);
        if schedule.update(settings, &mut self.head, has_auth_changed, now) {
            recorder.status.warn("a snapshot is overdue");
        }
        if self.rotation.is_idle()
            && let Some(reason) = schedule.start(settings, &self.head, now)
        {
            let cluster = self.cluster.clone();
            let member = self.member.clone();
            self.rotation.start(recorder.clone(), cluster, member, &self.head, reason);
        }
    }

    async fn has_auth_changed(&mut self) -> Result<bool, Error> {
        let Header { origin, state, .. } = &self.head;
        if state.due.as_ref().is_some_and(|due| due.reason == reason::AUTH_CHANGED) {
            return Ok(true);
        }
        let started = Instant::now();
        if started < self.auth_due {
            return Ok(false);
        }
        let has_changed = self.member.auth_fingerprint().await? != origin.auth;
        // Spend at most a tenth of the time on this check. On etcd 3.4, the check takes one request
        // per user and role.
        self.auth_due = started + 10 * started.elapsed();
        Ok(has_changed)
    }

    fn rotation_progressed(&mut self, result: Result<i64, Error>) {
        let recorder = self.recorder;
        let error = match result {
            Ok(revision) => return self.link.request(|it| it.flush_at = Some(revision)),
            Err(error) => error,
        };
        recorder.schedule.borrow_mut().failed();
        if error.is_out_of_space() {
            recorder.prune_in_background();
        }
        if recorder.settings.once || recorder.is_fatal(&error) {
            self.failure = Some(error);
        } else if FailedPart::of(&error) == FailedPart::Cluster {
            recorder.status.failed(FailedPart::Snapshot, &error);
            self.member_failed(error);
        } else {
            recorder.report_retry(FailedPart::Snapshot, &error, &mut 0);
        }
    }

    fn member_failed(&mut self, error: Error) {
        if self.recorder.settings.once || rejects_user(&error) {
            self.failure = Some(error);
        } else if self.link.is_connected() {
            self.link.request(|it| it.member_failure = Some(error));
        }
    }

    /// Withdraws the report of a gap that the previous chain's recorder has filled since.
    async fn review_gap(&mut self) {
        let Header { origin, state, .. } = &mut self.head;
        let period = self.recorder.settings.interval.saturating_mul(GAP_REVIEW_INTERVALS);
        if self.gap_reviewed.elapsed() < period || !state.has_gap_before(&origin.name) {
            return;
        }
        self.gap_reviewed = Instant::now();
        // Ignore a failure of the storage here, because the upload that follows reports it.
        if let Ok(backup) = self.recorder.request(BackupCatalog::load_newest).await
            && let [previous, own] = &backup.chains[..]
            && own.name == origin.name
            && !own.follows_pruned
            && let Ok(end) = previous.end()
        {
            state.shorten_gap(&origin.name, end.state.revision);
        }
    }
}
