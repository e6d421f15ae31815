//! The task that multiplexes watches on one stream, and reopens the stream when it fails.
//!
//! Each watch is in one of four states:
//!
//! ```text
//! Waiting        ──▶ Creating   the hub sends the create request
//! Creating       ──▶ Live(id)   the server confirms the watch
//! Live           ──▶ Parked     the watch's queue is full, so the hub cancels it on the server
//! Parked         ──▶ Waiting    the reader has emptied the queue
//! Creating, Live ──▶ Waiting    the stream fails
//! ```
//!
//! Each create request carries a watch ID, which etcd 3.4 and later echo. Rejections carry the ID
//! -1, and arrive in request order. etcd 3.3 and grpc-proxy assign their own IDs, and the proxy
//! replies in any order. To match replies to requests on those servers, the hub creates one watch
//! at a time.
//!
//! etcd needs quadratic time to split a response into fragments: 19 seconds of CPU for 32,000 small
//! events. The hub therefore asks for fragments only after a response was too large. The watches
//! then resume on a new stream, as after any other failure.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use prost::Message;
use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep;

use super::audit::Audit;
use super::progress::ProgressOrder;
use super::track::Track;
use super::{Gauge, WatchError};
use crate::client::error::{Code, Error, Status};
use crate::client::grpc::duplex::{Duplex, PendingDuplex};
use crate::client::grpc::error::AttemptError;
use crate::client::layers::round_robin::demote_unfit;
use crate::client::rpc::rpc_errors;
use crate::client::state::core::{Core, HandleOptions};
use crate::client::state::login::{MAX_LOGIN_ATTEMPTS, Token};
use crate::client::transport::conn::ConnectionHealth;
use crate::pb::etcdserverpb::watch_request::RequestUnion;
use crate::pb::etcdserverpb::{
    WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest, WatchResponse,
};

/// A watch whose queue exceeds this many bytes is parked: the hub cancels the watch on the server,
/// and creates it again once the reader has emptied the queue.
const MAX_QUEUED: usize = 32 << 20;

/// A replay receives a larger response in fragments, to bound its memory. A response has at most
/// 1,000 revisions, so one of this size usually has large events, which are cheap to split.
const MAX_WHOLE_REPLAY: usize = 256 << 20;

/// The maximum number of unanswered create requests.
const MAX_CREATING: usize = 64;

type Queue = mpsc::UnboundedSender<(Result<WatchResponse, WatchError>, usize)>;
pub(super) type Done = oneshot::Sender<Result<WatchResponse, WatchError>>;

pub(super) enum Command {
    Add {
        id: u64,
        track: Box<Track>,
        queue: Queue,
        gauge: Arc<Gauge>,
        done: Option<Done>,
        wait: bool,
    },
    Cancel(u64),
    Unpark(u64),
    Progress,
    Checkpoint,
}

struct Watch {
    track: Track,
    queue: Queue,
    gauge: Arc<Gauge>,
    /// Reports the result of the watch's first creation. `None` unless the caller waits for it.
    done: Option<Done>,
    wait: bool,
    at: State,
    /// Whether the watch got "permission denied" once and is being retried with a new token.
    retried_denial: bool,
    /// Whether the server created the watch before any progress notification that can still arrive.
    /// etcd queues notifications with the events, but its reply to a create request overtakes both.
    precedes_progress: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Waiting,
    Creating,
    Live(i64),
    Parked,
}

pub(super) struct Hub {
    core: Weak<Core>,
    options: HandleOptions,
    commands: mpsc::UnboundedReceiver<Command>,
    watches: BTreeMap<u64, Watch>,
    stream: Option<Duplex<WatchRequest>>,
    /// Whether the connection was already suspect when the stream was opened.
    was_suspect: bool,
    /// The unanswered create requests, oldest first. Each holds the watch ID in the request and the
    /// watch's key in `watches`. The key is `None` if the watch has been canceled since.
    creating: VecDeque<(i64, Option<u64>)>,
    /// The last watch ID requested on this stream. IDs are not reused, because an ID stays taken
    /// after the server cancels its watch.
    last_requested_id: i64,
    /// Whether the server uses the requested IDs. `None` until the first reply.
    echoes: Option<bool>,
    /// A stream that is being opened. The future is stored here so that it survives when a command
    /// interrupts `step`.
    opening: Option<PendingDuplex<WatchRequest>>,
    ids: HashMap<i64, u64>,
    breaks: u32,
    logins: u32,
    /// Whether to log in again before opening the next stream, to replace the token in `used`.
    log_in: bool,
    used: Token,
    /// The watches to create, in order.
    waiting: VecDeque<u64>,
    /// Whether a response was too large. It is reset once no watch is left.
    needs_fragments: bool,
    audit: Audit,
    progress_order: ProgressOrder,
}

enum Step {
    Command(Option<Command>),
    Message(Result<Option<WatchResponse>, AttemptError>),
    Opened(Result<Duplex<WatchRequest>, Error>),
    /// A create request has gone unanswered for `Config::patience`.
    Quiet,
    HistoryChanged(Error),
}

impl Hub {
    pub(super) fn new(
        core: Weak<Core>,
        options: HandleOptions,
        commands: mpsc::UnboundedReceiver<Command>,
    ) -> Self {
        Self {
            audit: Audit::new(&core, &options),
            core,
            options,
            commands,
            watches: BTreeMap::new(),
            stream: None,
            was_suspect: false,
            creating: VecDeque::new(),
            last_requested_id: 0,
            echoes: None,
            opening: None,
            ids: HashMap::new(),
            breaks: 0,
            logins: 0,
            log_in: false,
            used: Token::default(),
            waiting: VecDeque::new(),
            needs_fragments: false,
            progress_order: ProgressOrder::Unknown,
        }
    }

    /// Runs until the client and all watchers are dropped. An idle hub holds no stream.
    pub(super) async fn run(mut self) {
        loop {
            while let Ok(command) = self.commands.try_recv() {
                self.command(command);
            }
            self.send_creates();
            match self.step().await {
                Step::Command(None) => return,
                Step::Command(Some(command)) => self.command(command),
                Step::Message(Ok(Some(reply))) => self.message(reply),
                Step::Message(Ok(None)) => self.broke(None),
                Step::Message(Err(ended)) => self.broke(Some(ended)),
                Step::Opened(Ok(stream)) => self.opened(stream),
                Step::Opened(Err(error)) => self.not_opened(error),
                Step::HistoryChanged(error) => self.history_changed(&error),
                Step::Quiet => {
                    if let Some(stream) = &self.stream {
                        stream.stub.conn.probe();
                    }
                }
            }
        }
    }

    async fn step(&mut self) -> Step {
        if self.stream.is_none() || self.watches.is_empty() {
            self.audit.cancel_read();
        }
        let Some(first) = self.watches.values().next() else {
            self.stream = None;
            self.opening = None;
            return Step::Command(self.commands.recv().await);
        };
        if let Some(stream) = &mut self.stream {
            let conn = stream.stub.conn.clone();
            return tokio::select! {
                biased;
                command = self.commands.recv() => Step::Command(command),
                error = self.audit.failure(first.track.key()) => Step::HistoryChanged(error),
                message = stream.next() => Step::Message(message),
                cause = conn.unresponsive(self.was_suspect) => Step::Message(Err(AttemptError::Unresponsive(cause))),
                () = sleep(conn.patience()), if !self.creating.is_empty() => Step::Quiet,
            };
        }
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
        }
    }

    /// Opens a stream after the backoff. Returns `None` if the client was dropped.
    fn open(&self) -> Option<PendingDuplex<WatchRequest>> {
        const MAX_DELAY: Duration = Duration::from_secs(1);
        let core = self.core.upgrade()?;
        let old = self.log_in.then(|| self.used.clone());
        Some(core.open_duplex(self.breaks, MAX_DELAY, old, self.options.clone()))
    }

    fn command(&mut self, command: Command) {
        match command {
            Command::Add { id, track, queue, gauge, done, wait } => {
                if self.watches.is_empty() {
                    self.audit.reset();
                    self.needs_fragments = false;
                }
                let watch = Watch {
                    track: *track,
                    queue,
                    gauge,
                    done,
                    wait,
                    at: State::Waiting,
                    retried_denial: false,
                    precedes_progress: false,
                };
                self.watches.insert(id, watch);
                self.waiting.push_back(id);
            }
            Command::Cancel(id) => {
                let Some(watch) = self.watches.remove(&id) else { return };
                self.forget(id, watch.at);
            }
            Command::Unpark(id) => {
                if let Some(watch) = self.watches.get_mut(&id)
                    && watch.at == State::Parked
                {
                    watch.at = State::Waiting;
                    self.waiting.push_back(id);
                    // A progress notification that is still in flight may be newer than the events
                    // that the watch missed while parked. The reader would then wrongly conclude
                    // that it is up to date. If this is the only watch, reopen the stream to
                    // discard any such notification.
                    if self.watches.len() == 1 {
                        self.stream = None;
                    }
                }
            }
            Command::Progress => {
                self.send(RequestUnion::ProgressRequest(WatchProgressRequest {}));
            }
            Command::Checkpoint => self.request_checkpoint(),
        }
    }

    fn request_checkpoint(&mut self) {
        // Request progress only from a server that accepts our watch IDs. The others do not support
        // it.
        if self.echoes == Some(true)
            && let Some((stream, core)) = self.stream.as_ref().zip(self.core.upgrade())
            && let Some(watch) = self.watches.values().next()
        {
            self.progress_order.update(
                &stream.stub,
                watch.track.key(),
                &core.balancer.shared.tasks,
            );
        }
        if self.trusts_progress() {
            self.command(Command::Progress);
        }
    }

    /// Returns whether a notification to the whole stream proves that no earlier event is pending.
    /// With several watches, it could be older than one of them.
    fn trusts_progress(&self) -> bool {
        matches!(self.progress_order, ProgressOrder::AfterEvents) && self.last_requested_id == 1
    }

    /// Cancels a watch on the server.
    fn forget(&mut self, id: u64, at: State) {
        match at {
            State::Live(server_id) => {
                self.ids.remove(&server_id);
                self.send_cancel(server_id);
            }
            // The server's watch ID is not known yet. `created` sends the cancel request later.
            State::Creating => {
                for (_, each) in self.creating.iter_mut().filter(|(_, each)| *each == Some(id)) {
                    *each = None;
                }
            }
            State::Waiting | State::Parked => {}
        }
    }

    fn send_cancel(&mut self, watch_id: i64) {
        self.send(RequestUnion::CancelRequest(WatchCancelRequest { watch_id }));
    }

    fn send(&mut self, request: RequestUnion) {
        if let Some(stream) = &self.stream {
            stream.send(WatchRequest { request_union: Some(request) });
        }
    }

    fn send_creates(&mut self) {
        let limit = if self.echoes == Some(true) { MAX_CREATING } else { 1 };
        while self.stream.is_some() && self.creating.len() < limit {
            let Some(id) = self.waiting.pop_front() else { return };
            let Some(watch) = self.watches.get_mut(&id) else { continue };
            if watch.at != State::Waiting {
                continue;
            }
            watch.at = State::Creating;
            self.last_requested_id += 1;
            let watch_id = self.last_requested_id;
            watch.precedes_progress = watch_id == 1;
            let mut request = WatchCreateRequest { watch_id, ..watch.track.create() };
            request.fragment |= self.needs_fragments;
            if let Some(stream) = &self.stream
                && watch.track.was_created()
            {
                stream.log_resumption(Some(request.start_revision));
            }
            self.creating.push_back((watch_id, Some(id)));
            self.send(RequestUnion::CreateRequest(request));
        }
    }

    fn opened(&mut self, stream: Duplex<WatchRequest>) {
        self.was_suspect = stream.stub.conn.health() == ConnectionHealth::Suspect;
        self.used = stream.stub.token.clone();
        self.log_in = false;
        self.stream = Some(self.adapt_to_replay(stream));
        self.last_requested_id = 0;
        self.echoes = None;
        self.progress_order = ProgressOrder::Unknown;
        // Forget the create requests that the previous stream left unanswered.
        self.creating.clear();
        self.ids.clear();
    }

    /// Counts and limits what an unused stream will receive, if it belongs to a replay.
    fn adapt_to_replay(&self, stream: Duplex<WatchRequest>) -> Duplex<WatchRequest> {
        let Some(replay) = self.watches.values().next().filter(|it| it.track.splits_responses())
        else {
            return stream;
        };
        let mut stub = stream.stub;
        stub.received = Some(replay.gauge.received.clone());
        // Events without values are small, so they are too expensive to split.
        if !self.needs_fragments && replay.track.receives_values() {
            stub.max_reply = stub.max_reply.min(MAX_WHOLE_REPLAY);
        }
        Duplex::new(stub)
    }

    fn not_opened(&mut self, error: Error) {
        if !error.is_transient() {
            return self.fail_all(&error);
        }
        // A watch that was never created fails now, unless its caller chose to wait for a
        // connection.
        let fails_fast = |watch: &Watch| watch.done.is_some() && !watch.wait;
        let fails_fast: Vec<_> =
            self.watches.iter().filter(|(_, watch)| fails_fast(watch)).map(|(id, _)| *id).collect();
        for id in fails_fast {
            self.end(id, WatchError::Failed(error.clone()));
        }
        self.breaks = self.breaks.saturating_add(1).max(2);
    }

    /// Handles a failed stream. Each watch resumes from its last revision on the next stream.
    fn broke(&mut self, ended: Option<AttemptError>) {
        let Some(stream) = self.stream.take() else { return };
        stream.log_interruption(ended.as_ref());
        self.creating.clear();
        self.ids.clear();
        self.waiting.clear();
        for (id, watch) in &mut self.watches {
            watch.track.broken();
            if watch.at != State::Parked {
                watch.at = State::Waiting;
                self.waiting.push_back(*id);
            }
        }
        self.breaks = self.breaks.saturating_add(1);
        match ended {
            Some(ended) if is_too_large(&ended) && !self.needs_fragments => {
                self.needs_fragments = true;
            }
            Some(AttemptError::Status(status)) => {
                let text = rpc_errors::bare(&status.message).to_owned();
                if rpc_errors::is_stale_token(&text) && self.may_log_in() {
                    self.log_in = true;
                } else if text == rpc_errors::NO_LEADER {
                    demote_unfit(&stream.stub.channel);
                } else if text == rpc_errors::LEARNER {
                    let channel = &stream.stub.channel;
                    if self
                        .core
                        .upgrade()
                        .is_some_and(|core| core.note_learner(channel, &self.options))
                    {
                        self.fail_all(&stream.error(AttemptError::Status(status)));
                    }
                } else if !matches!(
                    status.upstream_code(),
                    Code::Unavailable
                        | Code::Internal
                        | Code::Canceled
                        | Code::DeadlineExceeded
                        | Code::Unknown
                ) {
                    let ended = AttemptError::Status(status);
                    self.fail_all(&stream.error(ended));
                }
            }
            Some(ended @ AttemptError::Reply { .. }) => {
                self.fail_all(&stream.error(ended));
            }
            Some(AttemptError::Broken(broken)) => {
                stream.stub.channel.retire(&stream.stub.conn, broken.cause);
            }
            _ => {}
        }
    }

    /// Ends every watch, and closes the stream, whose later replies belong to the new history.
    fn history_changed(&mut self, error: &Error) {
        self.fail_all(error);
        self.stream = None;
    }

    fn may_log_in(&mut self) -> bool {
        let can = self.core.upgrade().is_some_and(|core| core.login.can_log_in());
        self.logins += 1;
        can && self.logins <= MAX_LOGIN_ATTEMPTS
    }

    fn fail_all(&mut self, error: &Error) {
        let ids: Vec<_> = self.watches.keys().copied().collect();
        for id in ids {
            self.end(id, WatchError::Failed(error.clone()));
        }
    }

    fn end(&mut self, id: u64, error: WatchError) {
        let Some(watch) = self.watches.remove(&id) else { return };
        self.forget(id, watch.at);
        match watch.done {
            // The receiver may have been dropped.
            Some(done) => drop(done.send(Err(error))),
            None => drop(watch.queue.send((Err(error), 0))),
        }
    }

    fn message(&mut self, reply: WatchResponse) {
        if let Err(error) = self.audit.observe(&reply) {
            return self.history_changed(&error);
        }
        let size = reply.encoded_len();
        if reply.created {
            self.created(reply);
        } else if reply.canceled {
            self.canceled(reply);
        } else if let Some(id) = self.ids.get(&reply.watch_id).copied() {
            self.deliver(id, reply, size, true);
        } else if reply.watch_id == -1 && reply.events.is_empty() {
            self.notify(&reply, size);
        }
        // Any other reply is for a watch that was just canceled.
    }

    /// Passes on a progress notification to the whole stream.
    fn notify(&mut self, reply: &WatchResponse, size: usize) {
        let mut live: Vec<_> = self.ids.values().copied().collect();
        // A replay ends at a notification, so that must not be older than its watch.
        if let Some((oldest, watch)) = self.watches.first_key_value()
            && watch.track.splits_responses()
        {
            if matches!(watch.at, State::Live(_)) && !watch.precedes_progress {
                // The watch is the first one on the next stream.
                return self.broke(None);
            }
            live.retain(|id| id == oldest);
        }
        for id in live {
            self.deliver(id, reply.clone(), size, self.trusts_progress());
        }
    }

    fn created(&mut self, reply: WatchResponse) {
        let asked = self.creating.iter().position(|(asked, _)| *asked == reply.watch_id);
        if reply.watch_id != -1 && self.echoes.is_none() {
            self.echoes = Some(asked.is_some());
        }
        let oldest = reply.watch_id == -1 || self.echoes == Some(false);
        let at = if oldest { Some(0) } else { asked };
        let Some((_, Some(id))) = at.and_then(|at| self.creating.remove(at)) else {
            if !reply.canceled {
                self.send_cancel(reply.watch_id);
            }
            return;
        };
        if reply.canceled {
            return self.rejected(id, reply);
        }
        self.breaks = 0;
        self.logins = 0;
        let Some(watch) = self.watches.get_mut(&id) else { return };
        watch.track.created(&reply);
        watch.gauge.is_proxied.store(self.echoes == Some(false), Ordering::Relaxed);
        watch.at = State::Live(reply.watch_id);
        watch.retried_denial = false;
        self.ids.insert(reply.watch_id, id);
        if let Some(done) = watch.done.take() {
            // If the receiver was dropped, a cancel command is already queued.
            let _ = done.send(Ok(reply));
        }
    }

    fn canceled(&mut self, reply: WatchResponse) {
        // Ignore a reply with an unknown ID, which only acknowledges the hub's own cancel request.
        let Some(id) = self.ids.remove(&reply.watch_id) else { return };
        self.rejected(id, reply);
    }

    fn rejected(&mut self, id: u64, reply: WatchResponse) {
        let Some(watch) = self.watches.get_mut(&id) else { return };
        watch.at = State::Waiting;
        if reply.compact_revision > 0 {
            let wanted = watch.track.resume();
            let compacted = reply.compact_revision;
            let reply = Box::new(reply);
            return self.end(id, WatchError::Compacted { wanted, compacted, reply });
        }
        let status = status_of(&reply.cancel_reason);
        let text = rpc_errors::bare(&status.message).to_owned();
        // Before 3.6, etcd reports an unknown token or an outdated JWT as "permission denied".
        // Retry once with a new token if the token is a JWT or may have expired, or if the server
        // has accepted this watch before.
        let may_be_stale =
            watch.done.is_none() || self.used.is_jwt() || self.used.may_have_expired();
        let stale = text == rpc_errors::DENIED && may_be_stale && !watch.retried_denial;
        watch.retried_denial |= stale;
        if (stale || rpc_errors::is_stale_token(&text)) && self.may_log_in() {
            // Reopen the stream, because a stream keeps the token it was opened with.
            self.log_in = true;
            return self.broke(None);
        }
        self.end(id, WatchError::Canceled { status, reply: Box::new(reply) });
    }

    fn deliver(&mut self, id: u64, reply: WatchResponse, size: usize, addressed_to_watch: bool) {
        let Some(watch) = self.watches.get_mut(&id) else { return };
        watch.precedes_progress |= !reply.events.is_empty();
        let Some((reply, size)) = watch.track.take(reply, size, addressed_to_watch) else { return };
        let queued = watch.gauge.bytes.fetch_add(size, Ordering::SeqCst) + size;
        let _ = watch.queue.send((Ok(reply), size));
        if queued <= MAX_QUEUED {
            return;
        }
        let State::Live(server_id) = watch.at else { return };
        watch.at = State::Parked;
        watch.track.broken();
        let gauge = watch.gauge.clone();
        self.ids.remove(&server_id);
        self.send_cancel(server_id);
        gauge.parked.store(true, Ordering::SeqCst);
        // Check the queue again, because the reader may have emptied it before `parked` was set.
        // The reader updates `bytes` and then checks `parked`. With `SeqCst`, either the reader or
        // the hub sees the other's write and unparks the watch.
        if gauge.bytes.load(Ordering::SeqCst) == 0 && gauge.parked.swap(false, Ordering::SeqCst) {
            self.command(Command::Unpark(id));
        }
    }
}

/// Returns whether a response may have exceeded the limit of the client, the server or a proxy.
fn is_too_large(error: &AttemptError) -> bool {
    match error {
        AttemptError::Reply { code, .. } => *code == Code::ResourceExhausted,
        AttemptError::Status(status) => status.upstream_code() == Code::ResourceExhausted,
        _ => false,
    }
}

/// Converts a cancel reason to a status. The reason is a message or a formatted gRPC error.
fn status_of(reason: &str) -> Status {
    let text = rpc_errors::description(reason);
    let named = reason
        .split_once("code = ")
        .and_then(|(_, rest)| Code::from_name(rest.split(' ').next().unwrap_or_default()));
    let code = rpc_errors::known(text).map(|known| known.code).or(named);
    Status::new(code.unwrap_or(Code::FailedPrecondition), text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cancel_reason_may_be_a_formatted_status() {
        let long = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
        let status = Status::new(Code::PermissionDenied, "etcdserver: permission denied");
        assert_eq!(status_of(long), status);
        assert_eq!(status_of("etcdserver: permission denied"), status);
        assert_eq!(status_of("x").code, Code::FailedPrecondition);
        let long = "rpc error: code = Unauthenticated desc = who are you";
        assert_eq!(status_of(long), Status::new(Code::Unauthenticated, "who are you"));
    }
}
