//! The recorder's states, and the moves between them.
//!
//! ```text
//!            +--> StandBy   another process writes     it stops, or disagrees --> Survey
//!  Survey ---+--> Begin     no chain can be extended   its snapshot is stored --> Extend
//!    ^       +--> Extend    a member continues the newest chain
//!    |
//!  Wait <------ a temporary error in any state
//! ```
//!
//! Only `Survey` decides which cluster to trust, and it starts from the stored files. A reconnect
//! and a restart of the process therefore take the same path. A permanent error ends the process.

use std::rc::Rc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::Recorder;
use super::follow::Follower;
use super::full::Plan;
use super::source::{Cluster, Member};
use super::status::{Failure, Role};
use super::survey::Survey;
use crate::backup::Error;
use crate::backup::format::Header;
use crate::client;
use crate::pb::errors;

const MAX_RETRY_DELAY: Duration = Duration::from_secs(5);

pub(super) enum State<M> {
    Survey,
    StandBy(M),
    /// The follower goes on to extend the new chain, without reopening its watch.
    Begin(M, Box<Plan>),
    Extend(M, Box<Header>),
    Wait(Error),
    Done(Box<Header>),
}

/// What one survey passes on to the next.
#[derive(Default)]
pub(super) struct Memory {
    /// The number of failed attempts. Members take turns, because one can fail alone.
    pub(super) attempts: usize,
    /// A revision that a watch could not deliver, so resuming before it would fail again.
    pub(super) compacted: Option<i64>,
    /// The last attempt met another writer.
    pub(super) has_rival: bool,
}

pub(super) struct Machine<C> {
    recorder: Rc<Recorder>,
    cluster: C,
    memory: Memory,
    /// The failures since the last period of recording.
    failures: u32,
    attempt_started: Instant,
    has_checked_auth: bool,
}

impl<C: Cluster> Machine<C> {
    pub(super) fn new(recorder: Rc<Recorder>, cluster: C) -> Self {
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
    pub(super) async fn run(mut self) -> Result<Header, Error> {
        let mut state = State::Survey;
        loop {
            state = match state {
                State::Survey => self.survey().await.unwrap_or_else(State::Wait),
                State::StandBy(member) => self.stand_by(&member).await.unwrap_or_else(State::Wait),
                State::Begin(member, plan) => {
                    let follower = Follower::begin(&self.recorder, &self.cluster, &member, *plan);
                    let result = async { follower.await?.run().await }.await;
                    result.map_or_else(State::Wait, |head| State::Done(head.into()))
                }
                State::Extend(member, head) => {
                    let follower = Follower::extend(&self.recorder, &self.cluster, &member, *head);
                    let result = async { follower?.run().await }.await;
                    result.map_or_else(State::Wait, |head| State::Done(head.into()))
                }
                State::Wait(error) => self.wait(error).await?,
                State::Done(head) => {
                    if self.recorder.settings.once {
                        self.recorder.prune().await?;
                    }
                    return Ok(*head);
                }
            };
        }
    }

    async fn survey(&mut self) -> Result<State<C::Member>, Error> {
        self.attempt_started = Instant::now();
        self.recorder.status.set_role(Role::Starting, None);
        let survey =
            Survey { recorder: &self.recorder, cluster: &self.cluster, memory: &self.memory };
        let state = survey.run().await?;
        self.memory.has_rival = false;
        if let State::Begin(member, _) | State::Extend(member, _) = &state
            && !self.has_checked_auth
        {
            if member.hides_password_changes().await? {
                self.recorder.status.warn(
                    "etcd 3.4 does not report password changes; only the next snapshot \
                     has them",
                );
            }
            self.has_checked_auth = true;
        }
        if !matches!(state, State::Survey) {
            self.recorder.status.set_ready();
        }
        Ok(state)
    }

    async fn stand_by(&mut self, member: &C::Member) -> Result<State<C::Member>, Error> {
        // The other writer is past that revision, or follows a history in which it means nothing.
        self.memory.compacted = None;
        let head = self.recorder.stand_by(&self.cluster, member).await?;
        Ok(head.map_or(State::Survey, |head| State::Done(head.into())))
    }

    /// Fails if `error` ends the process.
    async fn wait(&mut self, error: Error) -> Result<State<C::Member>, Error> {
        let Self { recorder, memory, .. } = self;
        let once = recorder.settings.once;
        let is_last = once && memory.attempts > self.cluster.endpoints().len();
        if is_last || recorder.is_stopping() || is_permanent(&error) {
            return Err(error);
        }
        let elapsed = self.attempt_started.elapsed();
        let was_recording = recorder.status.role() != Role::Starting && elapsed > MAX_RETRY_DELAY;
        if was_recording {
            self.failures = 0;
        }
        if recorder.status.role() != Role::Starting {
            memory.compacted = None;
        }
        recorder.status.set_role(Role::Starting, None);
        memory.attempts += 1;
        match error {
            Error::Compacted(revision) => memory.compacted = Some(revision),
            Error::Conflict => memory.has_rival = true,
            _ => {}
        }
        recorder.report_retry(Failure::of(&error), &error, &mut self.failures);
        recorder.make_room(&error).await;
        let mut delay = (Duration::from_millis(100) * self.failures).min(MAX_RETRY_DELAY);
        // The next attempt may transfer or hash a whole database again.
        if !once && !was_recording && matches!(error, Error::Io { .. } | Error::Member(_)) {
            delay += (elapsed * self.failures.min(10) / 2).min(12 * MAX_RETRY_DELAY);
        }
        sleep(delay).await;
        Ok(State::Survey)
    }
}

/// Returns whether the error needs an operator.
pub(super) fn is_permanent(error: &Error) -> bool {
    const REJECTIONS: [&str; 3] =
        [errors::USER_EMPTY, errors::PERMISSION_DENIED, errors::AUTH_FAILED];
    match error {
        Error::Cluster(error) => {
            // etcd's maintenance service uses the prefix `auth:` instead of `etcdserver:`.
            let text =
                error.status().map(|status| status.message.replacen("auth:", "etcdserver:", 1));
            matches!(**error, client::Error::Config(_))
                || text.is_some_and(|text| REJECTIONS.contains(&&*text))
        }
        // This error reaches the machine only if there is no chain to extend without the buffer.
        Error::Buffer { .. } => true,
        other => other.is_permanent(),
    }
}
