//! Renews all of a client's leases over one stream.
//!
//! A lease is renewed after a third of its TTL, and counts as lost after the whole TTL. Both times
//! count from the moment when the last acknowledged request was sent, because the server cannot
//! have restarted its timer before then. If the stream fails, it is reopened and unacknowledged
//! requests are sent again.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use crate::client::Client;
use crate::client::error::{Cause, Code, Error, Failure, Outcome, listed};
use crate::client::grpc::duplex::{Duplex, PendingDuplex};
use crate::client::grpc::error::AttemptError;
use crate::client::layers::round_robin::demote_unfit;
use crate::client::rpc::rpc_errors;
use crate::client::state::core::{Core, HandleOptions};
use crate::client::state::login::{MAX_LOGIN_ATTEMPTS, Token};
use crate::client::transport::conn::ConnectionHealth;
use crate::pb::etcdserverpb::{LeaseKeepAliveRequest, LeaseKeepAliveResponse};

/// The default timeout for the first reply, when the TTL is not known yet.
const FIRST_REPLY_TIMEOUT: Duration = Duration::from_secs(10);

/// The delay before an unanswered request is sent again, as in clientv3.
const RESEND_INTERVAL: Duration = Duration::from_millis(500);

/// The wait for a reply before a pinned client reopens the stream. A follower that has forwarded a
/// renewal to a lost leader blocks the stream for 7 s, although an election takes only 1 to 2 s.
const STALL_TIMEOUT: Duration = Duration::from_secs(1);

/// The maximum number of replies queued for one listener. Further replies are dropped.
const MAX_QUEUED: usize = 16;

/// Why a lease is no longer kept alive.
#[derive(Debug, Clone, thiserror::Error)]
pub enum KeepAliveError {
    /// The lease expired or was revoked.
    #[error("lease {0:016x} expired or revoked")]
    Expired(i64),
    /// No server responded within the TTL or the first timeout, so the lease must be treated as expired.
    #[error("lease {id:016x} may have expired: no answer for {} ms{}", .silent.as_millis(), failure_suffix(.failures))]
    Unanswered { id: i64, silent: Duration, failures: Vec<Failure> },
    /// The keepalive stream failed permanently.
    #[error(transparent)]
    Failed(#[from] Error),
}

fn failure_suffix(failures: &[Failure]) -> String {
    if failures.is_empty() { String::new() } else { format!(": {}", listed(failures)) }
}

/// A guard that renews a lease in the background. Returned by [`Client::keep_alive`].
#[derive(Debug)]
pub struct KeepAlive {
    id: i64,
    listener: u64,
    answers: mpsc::Receiver<LeaseKeepAliveResponse>,
    end: tokio::sync::watch::Receiver<Option<KeepAliveError>>,
    confirmed: tokio::sync::watch::Receiver<Option<Instant>>,
    keeper: mpsc::UnboundedSender<Command>,
    _core: Arc<Core>,
}

/// The client's link to its renewal task.
#[derive(Debug, Default)]
pub(in crate::client) struct Keeper {
    /// The task's command channel, once the task runs.
    commands: Mutex<Option<mpsc::UnboundedSender<Command>>>,
    /// The server error that ended the last stream, if no reply has arrived since.
    rejection: Mutex<Option<Failure>>,
}

impl Core {
    fn set_renewal_rejection(&self, failure: Option<Failure>) {
        *self.keeper.rejection.lock().expect("no panic while it is held") = failure;
    }

    /// Returns what is known about why renewals get no reply.
    fn renewal_failures(&self, options: &HandleOptions) -> Vec<Failure> {
        let mut failures = self.channel_failures(options);
        failures.extend(self.keeper.rejection.lock().expect("no panic while it is held").clone());
        failures
    }
}

#[derive(Debug)]
enum Command {
    /// The lease ID, a listener, the deadline for the first reply, and `Lease::fails_fast`.
    Add(i64, Listener, Instant, bool),
    Remove(i64, u64),
    Renew(i64),
}

#[derive(Debug)]
struct Listener {
    id: u64,
    answers: mpsc::Sender<LeaseKeepAliveResponse>,
    end: tokio::sync::watch::Sender<Option<KeepAliveError>>,
    confirmed: tokio::sync::watch::Sender<Option<Instant>>,
}

impl Client {
    /// Keeps a lease alive until the returned value is dropped.
    ///
    /// [`KeepAlive::next`] reports failures, including a missing lease. The first reply must arrive
    /// by the handle's deadline, or within 10 s if there is none.
    ///
    /// # Panics
    ///
    /// Panics if called outside a tokio runtime.
    pub fn keep_alive(&self, lease: i64) -> KeepAlive {
        let first = self.limit().unwrap_or(Instant::now() + FIRST_REPLY_TIMEOUT);
        self.keep(lease, first, !self.core.config.wait_for_ready)
    }

    /// Like `keep_alive`, for a lease that is known to last until `deadline`.
    pub(in crate::client) fn keep_alive_from(&self, lease: i64, deadline: Instant) -> KeepAlive {
        self.keep(lease, deadline, false)
    }

    fn keep(&self, lease: i64, deadline: Instant, fails_fast: bool) -> KeepAlive {
        let deadline = deadline.max(Instant::now() + RESEND_INTERVAL);
        let (answers, receiver) = mpsc::channel(MAX_QUEUED);
        let (end, ended) = tokio::sync::watch::channel(None);
        let (confirm, confirmed) = tokio::sync::watch::channel(None);
        let listener = fastrand::u64(..);
        let own = Listener { id: listener, answers, end, confirmed: confirm };
        let mut command = Command::Add(lease, own, deadline, fails_fast);
        let keeper = loop {
            let keeper = self.keeper();
            match keeper.send(command) {
                Ok(()) => break keeper,
                // The client is closed. Dropping the command also drops its listener, so the
                // returned `KeepAlive` reports `Error::Closed`.
                Err(_) if self.core.open_for_calls().is_err() => break keeper,
                Err(back) => command = back.0,
            }
        };
        let _core = self.core.clone();
        KeepAlive { id: lease, listener, answers: receiver, end: ended, confirmed, keeper, _core }
    }

    /// Renews a lease once.
    ///
    /// # Errors
    ///
    /// Fails if the lease does not exist or no server responds.
    pub async fn keep_alive_once(
        &self,
        lease: i64,
    ) -> Result<LeaseKeepAliveResponse, KeepAliveError> {
        let fails_fast = !self.core.config.wait_for_ready;
        let mut kept = self.keep(lease, Instant::now() + FIRST_REPLY_TIMEOUT, fails_fast);
        match self.limit() {
            None => kept.next().await,
            Some(by) => {
                let began = Instant::now();
                tokio::time::timeout_at(by, kept.next()).await.unwrap_or_else(|_| {
                    Err(KeepAliveError::Failed(Error::Deadline {
                        after: began.elapsed(),
                        failures: self.core.renewal_failures(&self.options),
                        outcome: Outcome::NotApplied,
                    }))
                })
            }
        }
    }

    fn keeper(&self) -> mpsc::UnboundedSender<Command> {
        let mut slot = self.core.keeper.commands.lock().expect("no panic while it is held");
        if let Some(keeper) = &*slot
            && !keeper.is_closed()
        {
            return keeper.clone();
        }
        let (sender, commands) = mpsc::unbounded_channel();
        let task = Task::new(Arc::downgrade(&self.core), commands);
        self.core.balancer.shared.tasks.spawn(task.run());
        *slot = Some(sender.clone());
        sender
    }
}

impl KeepAlive {
    /// Returns the lease ID.
    pub fn lease(&self) -> i64 {
        self.id
    }

    /// Waits for the next renewal. The lease is renewed whether or not this is called.
    ///
    /// # Errors
    ///
    /// Fails when the lease is no longer kept alive.
    pub async fn next(&mut self) -> Result<LeaseKeepAliveResponse, KeepAliveError> {
        match self.answers.recv().await {
            Some(answer) => Ok(answer),
            None => Err(self.reason()),
        }
    }

    /// Waits until the lease is lost. Does not consume renewals.
    pub async fn gone(&self) -> KeepAliveError {
        let _ = self.end.clone().wait_for(Option::is_some).await;
        self.reason()
    }

    /// Returns when the last acknowledged renewal was sent.
    pub(in crate::client) fn confirmed_at(&self) -> Option<Instant> {
        *self.confirmed.borrow()
    }

    /// Sends a renewal ahead of its schedule.
    pub(in crate::client) fn renew_now(&self) {
        let _ = self.keeper.send(Command::Renew(self.id));
    }

    fn reason(&self) -> KeepAliveError {
        self.end.borrow().clone().unwrap_or(KeepAliveError::Failed(Error::Closed))
    }
}

impl Drop for KeepAlive {
    fn drop(&mut self) {
        let _ = self.keeper.send(Command::Remove(self.id, self.listener));
    }
}

struct Lease {
    listeners: Vec<Listener>,
    /// When the next request is due.
    due: Instant,
    /// The send times of this stream's unanswered requests. Replies arrive in the same order.
    asked: VecDeque<Instant>,
    /// When the lease must be treated as expired.
    deadline: Instant,
    /// When the last reply arrived, or when the lease was added if there is no reply yet.
    silent_since: Instant,
    /// Whether to fail as soon as no endpoint is reachable. The first reply clears this.
    fails_fast: bool,
}

struct Task {
    core: Weak<Core>,
    commands: mpsc::UnboundedReceiver<Command>,
    leases: HashMap<i64, Lease>,
    /// The next renewal or deadline of each lease.
    times: BTreeSet<(Instant, i64)>,
    /// For each removed lease, the number of its requests that this stream has not answered. Their
    /// replies must not count for the lease if it is added again.
    abandoned: HashMap<i64, usize>,
    stream: Option<Duplex<LeaseKeepAliveRequest>>,
    /// A stream that is being opened. The future is stored here so that it survives when a command
    /// or a timer interrupts `step`.
    opening: Option<PendingDuplex<LeaseKeepAliveRequest>>,
    was_suspect: bool,
    breaks: u32,
    /// How many streams in a row were closed for a late reply.
    stalls: u32,
    log_in: bool,
    logins: u32,
    used: Token,
}

enum Step {
    Command(Option<Command>),
    Answer(Result<Option<LeaseKeepAliveResponse>, AttemptError>),
    Opened(Result<Duplex<LeaseKeepAliveRequest>, Error>),
    Time,
}

impl Task {
    fn new(core: Weak<Core>, commands: mpsc::UnboundedReceiver<Command>) -> Self {
        Self {
            core,
            commands,
            leases: HashMap::new(),
            times: BTreeSet::new(),
            abandoned: HashMap::new(),
            stream: None,
            opening: None,
            was_suspect: false,
            breaks: 0,
            stalls: 0,
            log_in: false,
            logins: 0,
            used: Token::default(),
        }
    }

    async fn run(mut self) {
        loop {
            while let Ok(command) = self.commands.try_recv() {
                self.command(command);
            }
            self.on_time(Instant::now());
            match self.step().await {
                Step::Command(None) => return,
                Step::Command(Some(command)) => self.command(command),
                Step::Answer(Ok(Some(answer))) => self.answer(answer),
                Step::Answer(Ok(None)) => self.broke(None),
                Step::Answer(Err(ended)) => self.broke(Some(ended)),
                Step::Opened(Ok(stream)) => self.opened(stream),
                Step::Opened(Err(error)) => self.not_opened(&error),
                Step::Time => {}
            }
        }
    }

    async fn step(&mut self) -> Step {
        let Some((next, _)) = self.times.first().copied() else {
            self.stream = None;
            self.opening = None;
            return Step::Command(self.commands.recv().await);
        };
        if let Some(stream) = &mut self.stream {
            let conn = stream.stub.conn.clone();
            return tokio::select! {
                biased;
                command = self.commands.recv() => Step::Command(command),
                answer = stream.next() => Step::Answer(answer),
                cause = conn.unresponsive(self.was_suspect) => Step::Answer(Err(AttemptError::Unresponsive(cause))),
                () = sleep_until(next) => Step::Time,
            };
        }
        let deadline = self.leases.values().map(|lease| lease.deadline).min().unwrap_or(next);
        if self.opening.is_none() {
            self.opening = self.open();
        }
        let Some(open) = &mut self.opening else { return Step::Command(None) };
        tokio::select! {
            biased;
            command = self.commands.recv() => Step::Command(command),
            opened = open => {
                self.opening = None;
                Step::Opened(opened)
            }
            () = sleep_until(deadline) => Step::Time,
        }
    }

    /// Opens a stream after the backoff. Returns `None` if the client was dropped.
    fn open(&self) -> Option<PendingDuplex<LeaseKeepAliveRequest>> {
        const MAX_DELAY: Duration = Duration::from_millis(500);
        let core = self.core.upgrade()?;
        let old = self.log_in.then(|| self.used.clone());
        // Require a leader. Otherwise a leaderless member renews nothing and reports no error.
        let options = HandleOptions {
            require_leader: Some(true),
            wait_for_ready: Some(false),
            ..HandleOptions::default()
        };
        Some(core.open_duplex(self.breaks, MAX_DELAY, old, options))
    }

    fn command(&mut self, command: Command) {
        match command {
            Command::Add(id, listener, deadline, fails_fast) => {
                let now = Instant::now();
                let lease = self.leases.entry(id).or_insert_with(|| {
                    self.times.insert((now, id));
                    Lease {
                        listeners: Vec::new(),
                        due: now,
                        asked: VecDeque::new(),
                        deadline,
                        silent_since: now,
                        fails_fast,
                    }
                });
                lease.listeners.push(listener);
                // Renew now, so that the new listener gets a reply promptly.
                self.command(Command::Renew(id));
            }
            Command::Renew(id) => {
                let Some(lease) = self.leases.get_mut(&id) else { return };
                self.times.remove(&(lease.due.min(lease.deadline), id));
                lease.due = Instant::now();
                self.times.insert((lease.due.min(lease.deadline), id));
            }
            Command::Remove(id, listener) => {
                let Some(lease) = self.leases.get_mut(&id) else { return };
                lease.listeners.retain(|each| each.id != listener);
                if lease.listeners.is_empty() {
                    self.remove(id);
                }
            }
        }
    }

    fn remove(&mut self, id: i64) -> Option<Lease> {
        let lease = self.leases.remove(&id)?;
        self.times.remove(&(lease.due.min(lease.deadline), id));
        if !lease.asked.is_empty() {
            *self.abandoned.entry(id).or_default() += lease.asked.len();
        }
        Some(lease)
    }

    /// Renews the leases that are due, and ends those that are past their deadline.
    fn on_time(&mut self, now: Instant) {
        let mut oldest_unanswered = None;
        while let Some((at, id)) = self.times.first().copied()
            && at <= now
        {
            let Some(lease) = self.leases.get_mut(&id) else {
                self.times.remove(&(at, id));
                continue;
            };
            if lease.deadline <= now {
                let silent = lease.silent_since.elapsed();
                let core = self.core.upgrade();
                let failures = core.map(|core| core.renewal_failures(&HandleOptions::default()));
                let failures = failures.unwrap_or_default();
                self.end(id, &KeepAliveError::Unanswered { id, silent, failures });
                continue;
            }
            let Some(stream) = &mut self.stream else {
                // `opened` sends the request. Until then, only the deadline matters.
                self.times.remove(&(at, id));
                lease.due = lease.deadline;
                self.times.insert((lease.deadline, id));
                continue;
            };
            self.times.remove(&(at, id));
            oldest_unanswered =
                oldest_unanswered.into_iter().chain(lease.asked.front().copied()).min();
            lease.asked.push_back(now);
            lease.due = now + RESEND_INTERVAL;
            self.times.insert((lease.due.min(lease.deadline), id));
            stream.send(LeaseKeepAliveRequest { id });
        }
        let (Some(sent), Some(stream)) = (oldest_unanswered, &self.stream) else { return };
        stream.stub.conn.probe();
        // The timeout grows after a few tries, so that a slow link still gets its reply.
        let timeout = STALL_TIMEOUT * (1 << self.stalls.saturating_sub(2).min(8));
        if now - sent >= timeout && self.core.upgrade().is_some_and(|core| core.pin.is_enabled()) {
            demote_unfit(&stream.stub.channel);
            stream.log_interruption(Some(&AttemptError::Unresponsive(Cause::Pending(now - sent))));
            self.stalls += 1;
            self.stream = None;
        }
    }

    fn end(&mut self, id: i64, gone: &KeepAliveError) {
        let Some(lease) = self.remove(id) else { return };
        for listener in lease.listeners {
            listener.end.send_replace(Some(gone.clone()));
        }
    }

    fn answer(&mut self, answer: LeaseKeepAliveResponse) {
        if self.breaks > 0
            && let Some(core) = self.core.upgrade()
        {
            core.set_renewal_rejection(None);
        }
        self.breaks = 0;
        self.logins = 0;
        let id = answer.id;
        if let Some(count) = self.abandoned.remove(&id) {
            if count > 1 {
                self.abandoned.insert(id, count - 1);
            }
            return;
        }
        let Some(lease) = self.leases.get_mut(&id) else { return };
        let sent = lease.asked.pop_front();
        if answer.ttl <= 0 {
            return self.end(id, &KeepAliveError::Expired(id));
        }
        self.times.remove(&(lease.due.min(lease.deadline), id));
        let now = Instant::now();
        // Cap the TTL so that adding it to an `Instant` cannot overflow.
        let ttl = Duration::from_secs(answer.ttl.unsigned_abs().min(1 << 30));
        // Ignore the TTL of an unsolicited reply, which has no send time to measure from.
        if let Some(sent) = sent {
            lease.due = (sent + ttl / 3).max(now);
            lease.deadline = sent + ttl;
            // On a slow link, keep the timeout that let this reply arrive.
            if now - sent < STALL_TIMEOUT {
                self.stalls = 0;
            }
            for listener in &lease.listeners {
                listener.confirmed.send_replace(Some(sent));
            }
        }
        lease.silent_since = now;
        lease.fails_fast = false;
        self.times.insert((lease.due.min(lease.deadline), id));
        for listener in &lease.listeners {
            // Drop the reply if the listener is slow. The lease is still renewed.
            let _ = listener.answers.try_send(answer);
        }
    }

    fn opened(&mut self, stream: Duplex<LeaseKeepAliveRequest>) {
        if self.breaks > 0 || self.stalls > 0 {
            stream.log_resumption(None);
        }
        self.was_suspect = stream.stub.conn.health() == ConnectionHealth::Suspect;
        self.used = stream.stub.token.clone();
        self.log_in = false;
        self.stream = Some(stream);
        self.abandoned.clear();
        // Resend unanswered and overdue requests now. The others keep their schedule.
        let now = Instant::now();
        for (id, lease) in &mut self.leases {
            let unanswered = !lease.asked.is_empty();
            lease.asked.clear();
            if unanswered || lease.due >= lease.deadline || lease.due <= now {
                self.times.remove(&(lease.due.min(lease.deadline), *id));
                lease.due = now;
                self.times.insert((now, *id));
            }
        }
    }

    fn not_opened(&mut self, error: &Error) {
        self.breaks = self.breaks.saturating_add(1).max(2);
        let is_permanent = !error.is_transient();
        let out_of_reach = match error {
            Error::Login(error) => matches!(**error, Error::Unreachable(_)),
            error => matches!(error, Error::Unreachable(_)),
        };
        self.end_those(error, |lease| is_permanent || (out_of_reach && lease.fails_fast));
    }

    fn end_those(&mut self, error: &Error, which: impl Fn(&Lease) -> bool) {
        let which = self.leases.iter().filter(|(_, lease)| which(lease));
        let ids: Vec<_> = which.map(|(id, _)| *id).collect();
        for id in ids {
            self.end(id, &KeepAliveError::Failed(error.clone()));
        }
    }

    fn broke(&mut self, ended: Option<AttemptError>) {
        let Some(stream) = self.stream.take() else { return };
        stream.log_interruption(ended.as_ref());
        self.breaks = self.breaks.saturating_add(1);
        match ended {
            Some(AttemptError::Status(status)) => {
                let Some(core) = self.core.upgrade() else { return };
                let channel = &stream.stub.channel;
                let endpoint = channel.endpoint.text.clone();
                let cause = Cause::Status(status.clone());
                core.set_renewal_rejection(Some(Failure { endpoint, cause }));
                let text = rpc_errors::bare(&status.message);
                let auth = rpc_errors::is_stale_token(text);
                let can = core.login.can_log_in();
                if text == rpc_errors::NO_LEADER {
                    demote_unfit(channel);
                } else if text == rpc_errors::LEARNER {
                    if core.note_learner(channel, &HandleOptions::default()) {
                        self.end_those(&stream.error(AttemptError::Status(status)), |_| true);
                    }
                } else if auth && can && self.logins < MAX_LOGIN_ATTEMPTS {
                    self.logins += 1;
                    self.log_in = true;
                } else if auth
                    || matches!(
                        status.upstream_code(),
                        Code::PermissionDenied | Code::Unimplemented | Code::Unauthenticated
                    )
                {
                    let ended = AttemptError::Status(status);
                    let error = stream.error(ended);
                    self.end_those(&error, |_| true);
                }
            }
            Some(AttemptError::Broken(broken)) => {
                stream.stub.channel.retire(&stream.stub.conn, broken.cause);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a lease that was added at `start`, with nine seconds to live.
    fn lease(start: Instant, asked: &[Instant]) -> Lease {
        Lease {
            listeners: Vec::new(),
            due: start,
            asked: asked.iter().copied().collect(),
            deadline: start + Duration::from_secs(9),
            silent_since: start,
            fails_fast: false,
        }
    }

    /// Each reply sets the deadline from the send time of its own request, not of a later resend.
    #[test]
    fn deadline_counts_from_the_matching_request() {
        let start = Instant::now();
        let second = Duration::from_secs(1);
        let mut task = Task::new(Weak::new(), mpsc::unbounded_channel().1);
        task.times.insert((start, 7));
        task.leases.insert(7, lease(start, &[start, start + second / 2]));
        let answer = LeaseKeepAliveResponse { id: 7, ttl: 60, header: None };
        for sent in [start, start + second / 2] {
            task.answer(answer);
            assert_eq!(task.leases[&7].deadline, sent + 60 * second);
        }
        task.answer(answer);
        assert_eq!(task.leases[&7].deadline, start + second / 2 + 60 * second, "nothing was asked");
        assert_eq!(task.times.len(), 1);
    }

    #[test]
    fn lease_that_is_added_again_ignores_replies_to_its_earlier_requests() {
        let start = Instant::now();
        let second = Duration::from_secs(1);
        let mut task = Task::new(Weak::new(), mpsc::unbounded_channel().1);
        task.leases.insert(7, lease(start, &[start, start]));
        task.remove(7);
        let again = start + 5 * second;
        task.leases.insert(7, lease(again, &[again]));
        // The lease expired after the first request, and was then granted again with the same ID.
        for ttl in [60, 0] {
            task.answer(LeaseKeepAliveResponse { id: 7, ttl, header: None });
            assert_eq!(task.leases[&7].deadline, again + 9 * second);
        }
        task.answer(LeaseKeepAliveResponse { id: 7, ttl: 30, header: None });
        assert_eq!(task.leases[&7].deadline, again + 30 * second);
        assert!(task.abandoned.is_empty());
    }
}
