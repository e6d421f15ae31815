//! Starts and stops the recorder, and repeats the survey after each temporary error.

use std::rc::Rc;
use std::time::Duration;

use futures_util::future::LocalBoxFuture;
use tokio::task::LocalSet;
use tokio::time::{Instant, sleep, timeout};

use super::etcd::EtcdCluster;
use super::recorder::{BackupRecorder, MAX_RETRY_DELAY, retry_delay};
use super::session;
use super::source::{Cluster, MemberConnection};
use super::status::{FailedPart, RecorderRole};
use super::survey::{Decision, Memory, Survey};
use crate::backup::Error;
use crate::backup::format::Header;
use crate::client::Client;

/// How long a stop waits for the last upload.
const STOP_TIMEOUT: Duration = Duration::from_secs(20);

/// Where the backup ends.
#[derive(Debug, serde::Serialize)]
pub(crate) struct Recorded {
    pub(crate) revision: i64,
    pub(crate) chain: String,
}

impl BackupRecorder {
    /// Records until `stop` completes. Returns `None` if it was not extending a chain then, or if
    /// `--once` had not finished its snapshot.
    ///
    /// This needs a runtime of its own, because it blocks the thread for short periods.
    pub(crate) async fn run(
        self: &Rc<Self>,
        client: &Client,
        stop: LocalBoxFuture<'_, ()>,
    ) -> Result<Option<Recorded>, Error> {
        let cluster = EtcdCluster { client: client.clone(), timeout: self.settings.timeout };
        self.record(cluster, stop).await
    }

    pub(super) async fn record(
        self: &Rc<Self>,
        cluster: impl Cluster,
        stop: LocalBoxFuture<'_, ()>,
    ) -> Result<Option<Recorded>, Error> {
        let tasks = LocalSet::new();
        let mut work = Box::pin(tasks.run_until(Machine::new(self.clone(), cluster).run()));
        let head = tokio::select! {
            biased;
            () = stop => {
                self.stop();
                if self.status.role() != RecorderRole::Active {
                    return Ok(None);
                }
                let late = "stopped before the last changes could be stored";
                match timeout(STOP_TIMEOUT, work).await.map_err(|_| Error::invalid(late))? {
                    // The changes were handed over to another recorder.
                    Err(Error::Conflict) => return Ok(None),
                    Ok(head) if self.owes_snapshot(&head) => return Ok(None),
                    result => result?,
                }
            }
            head = &mut work => head?,
        };
        Ok(Some(Recorded { revision: head.state.revision, chain: head.origin.name }))
    }
}

struct Machine<C> {
    recorder: Rc<BackupRecorder>,
    cluster: C,
    memory: Memory,
    /// The failures since the last period of recording.
    failures: u32,
    attempt_started: Instant,
    has_checked_auth: bool,
}

impl<C: Cluster> Machine<C> {
    fn new(recorder: Rc<BackupRecorder>, cluster: C) -> Self {
        Self {
            recorder,
            cluster,
            memory: Memory::default(),
            failures: 0,
            attempt_started: Instant::now(),
            has_checked_auth: false,
        }
    }

    /// Returns the stored head after a stop, or when `--once` has caught up.
    async fn run(mut self) -> Result<Header, Error> {
        let recorder = self.recorder.clone();
        let head = loop {
            match self.attempt().await {
                Ok(Some(head)) if recorder.is_stopping() || !recorder.owes_snapshot(&head) => {
                    break head;
                }
                Ok(_) => {}
                Err(error) => self.wait(error).await?,
            }
        };
        if recorder.settings.once {
            recorder.prune().await?;
        }
        Ok(head)
    }

    /// Does what a survey decides. Returns `None` if another survey must follow at once.
    async fn attempt(&mut self) -> Result<Option<Header>, Error> {
        let Self { recorder, cluster, memory, .. } = self;
        self.attempt_started = Instant::now();
        memory.work_started.take();
        recorder.status.set_role(RecorderRole::Starting, None);
        let decision = Survey { recorder, cluster, memory }.run().await?;
        memory.has_rival = false;
        memory.overtaken_surveys.set(0);
        match decision {
            Decision::Repeat => Ok(None),
            Decision::StandBy(member) => {
                recorder.status.set_ready();
                // The other writer is past that revision, or follows another history.
                memory.compacted = None;
                recorder.stand_by(cluster, &member).await
            }
            Decision::Record(member, start) => {
                let needs_check = !self.has_checked_auth && !recorder.settings.is_snapshot_job();
                if needs_check && member.hides_password_changes().await? {
                    recorder.status.warn(
                        "etcd 3.4 does not report password changes; only the next snapshot \
                         has them",
                    );
                }
                self.has_checked_auth = true;
                recorder.status.set_ready();
                Box::pin(session::run(recorder, cluster, &member, start)).await.map(Some)
            }
        }
    }

    /// Fails if `error` ends the process.
    async fn wait(&mut self, error: Error) -> Result<(), Error> {
        let Self { recorder, memory, .. } = self;
        let once = recorder.settings.once;
        let is_last = once && memory.attempts > self.cluster.endpoints().len();
        // A session fails for lack of temporary space only if it cannot record without it.
        let is_fatal = recorder.is_fatal(&error) || matches!(error, Error::Buffer { .. });
        if !recorder.is_stopping() {
            recorder.discard_unfinished().await;
            // Free space even if the process ends now, because the next one needs it.
            recorder.make_room(&error).await;
        }
        if is_last || is_fatal || recorder.is_stopping() {
            return Err(error);
        }
        let elapsed = self.attempt_started.elapsed();
        let was_recording =
            recorder.status.role() != RecorderRole::Starting && elapsed > MAX_RETRY_DELAY;
        let work = memory.work_started.get().map(|start| start.elapsed()).unwrap_or_default();
        if was_recording {
            self.failures = 0;
        }
        if recorder.status.role() != RecorderRole::Starting {
            memory.compacted = None;
        }
        recorder.status.set_role(RecorderRole::Starting, None);
        memory.attempts += 1;
        match error {
            Error::Compacted(revision) => memory.compacted = Some(revision),
            Error::Conflict => memory.has_rival = true,
            _ => {}
        }
        recorder.report_retry(FailedPart::of(&error), &error, &mut self.failures);
        let mut delay = retry_delay(self.failures);
        // Wait longer after slow work, because the next attempt may transfer or hash a whole
        // database again.
        if !once && !was_recording && matches!(error, Error::Io { .. } | Error::Member(_)) {
            delay += (work * self.failures.min(10) / 2).min(12 * MAX_RETRY_DELAY);
        }
        sleep(delay).await;
        Ok(())
    }
}
