//! [`Watcher`] and the methods that create one.

use std::collections::HashMap;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use futures_util::Stream;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, timeout_at};

use super::hub::{Command, Done, Hub};
use super::track::Track;
use crate::client::Client;
use crate::client::error::{Error, Status};
use crate::client::state::core::{Core, HandleOptions};
use crate::pb::etcdserverpb::{RangeRequest, WatchCreateRequest, WatchResponse};

/// Why a watch ended.
#[derive(Debug, Clone, thiserror::Error)]
pub enum WatchError {
    /// Undelivered events were compacted. Read the keys again, then start a new watch at the
    /// revision of that read plus one.
    #[error(
        "revisions {wanted} to {} are gone: required revision has been compacted; the oldest available revision is {compacted}",
        .compacted - 1
    )]
    Compacted {
        /// The first revision that was not delivered.
        wanted: i64,
        /// The store's compact revision.
        compacted: i64,
        /// The server's response.
        reply: Box<WatchResponse>,
    },
    /// The server rejected or canceled the watch.
    #[error("the watch was canceled: {}", .status.message)]
    Canceled { status: Status, reply: Box<WatchResponse> },
    /// The stream could not be opened, or failed permanently.
    #[error(transparent)]
    Failed(#[from] Error),
}

impl WatchError {
    /// Returns whether the caller can continue by reading the keys again.
    pub(crate) fn needs_new_read(&self) -> bool {
        matches!(self, Self::Compacted { .. } | Self::Failed(Error::HistoryChanged { .. }))
    }
}

/// An active watch, returned by [`Client::watch`]. Dropping it cancels the watch.
///
/// Events arrive once each and in revision order, even across reconnects. The events of one
/// revision arrive together. If 32 MiB of events are unread, the watch pauses until the reader
/// catches up.
///
/// If the cluster is restored from a backup, the watch fails. For the limits, see
/// [`ClientBuilder::detect_restores`](crate::client::ClientBuilder::detect_restores).
///
/// A `Watcher` is also a [`Stream`], which ends after its first error. [`Watcher::next`] behaves
/// like `TryStreamExt::try_next`. It hides `StreamExt::next`, unless the watcher is boxed or pinned.
#[derive(Debug)]
pub struct Watcher {
    id: u64,
    created: WatchResponse,
    queue: mpsc::UnboundedReceiver<(Result<WatchResponse, WatchError>, usize)>,
    gauge: Arc<Gauge>,
    hub: mpsc::UnboundedSender<Command>,
    /// Keeps the connections open for as long as the watch exists.
    _core: Arc<Core>,
}

/// The size of a watcher's queue, and whether the watch is parked because the queue is full.
#[derive(Debug, Default)]
pub(super) struct Gauge {
    pub(super) bytes: AtomicUsize,
    pub(super) parked: AtomicBool,
    /// Whether the server of the current stream assigns its own watch IDs, as a gRPC proxy does.
    pub(super) is_proxied: AtomicBool,
    /// The bytes that have arrived on a replay's stream, including those of an incomplete response.
    pub(super) received: Arc<AtomicUsize>,
}

/// What a watch is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Follow,
    Replay,
}

/// The settings that apply to a whole stream. Watches with equal settings share a stream.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Kind {
    leader: bool,
    named: Option<String>,
    number: u32,
}

#[derive(Debug, Default)]
pub(in crate::client) struct Hubs {
    running: Mutex<HashMap<Kind, mpsc::UnboundedSender<Command>>>,
    last_id: AtomicU64,
}

impl Client {
    /// Starts a watch, and returns when the server has created it.
    ///
    /// This `Client`'s deadline applies only to creating the watch. By default, the watch moves
    /// away from a member that has no leader. The client overrides the request's `watch_id`.
    ///
    /// Fragments cost etcd quadratic time. Unless the request sets `fragment`, the client asks for
    /// them only after a response has exceeded a size limit. It always joins them.
    ///
    /// # Errors
    ///
    /// Fails if the cluster is unreachable or the server rejects the watch.
    ///
    /// # Examples
    ///
    /// ```no_run
    /// use etcdkit::pb::etcdserverpb::WatchCreateRequest;
    ///
    /// # async fn example(client: etcdkit::client::Client) -> Result<(), etcdkit::client::WatchError> {
    /// let mut watcher = client.watch(WatchCreateRequest::prefix("config/")).await?;
    /// while let Some(response) = watcher.next().await? {
    ///     println!("{:?}", response.events);
    /// }
    /// # Ok(()) }
    /// ```
    pub async fn watch(&self, request: WatchCreateRequest) -> Result<Watcher, WatchError> {
        self.watch_for(request, Purpose::Follow).await
    }

    /// Like [`Client::watch`], for reading past events.
    ///
    /// The watch has a stream of its own, so a progress notification proves that it has caught up.
    /// A very large response arrives in parts, so that it need not fit in memory.
    pub(crate) async fn replay(&self, request: WatchCreateRequest) -> Result<Watcher, WatchError> {
        self.watch_for(request, Purpose::Replay).await
    }

    async fn watch_for(
        &self,
        request: WatchCreateRequest,
        purpose: Purpose,
    ) -> Result<Watcher, WatchError> {
        let began = Instant::now();
        let by = self.limit();
        let leader = self.options.require_leader.unwrap_or(true);
        let begin = self.begin_watch(request, leader, purpose);
        match by {
            None => begin.await,
            Some(by) => match timeout_at(by, begin).await {
                Ok(result) => result,
                Err(_) => Err(WatchError::Failed(Error::Deadline {
                    after: began.elapsed(),
                    failures: self.core.channel_failures(&self.options),
                    outcome: crate::client::error::Outcome::NotApplied,
                })),
            },
        }
    }

    async fn begin_watch(
        &self,
        request: WatchCreateRequest,
        leader: bool,
        purpose: Purpose,
    ) -> Result<Watcher, WatchError> {
        let now = if request.start_revision == 0 {
            self.revision_before(&request, leader).await?
        } else {
            None
        };
        let (queue_sender, queue) = mpsc::unbounded_channel();
        let (done, created) = oneshot::channel();
        let gauge = Arc::new(Gauge::default());
        let wait = self.options.wait_for_ready.unwrap_or(self.core.config.wait_for_ready);
        let id = self.core.hubs.last_id.fetch_add(1, Ordering::Relaxed);
        let mut add = Command::Add {
            id,
            track: Track::new(request, now).splitting_responses(purpose == Purpose::Replay).into(),
            queue: queue_sender,
            gauge: gauge.clone(),
            done: Some(done),
            wait,
        };
        let named = self.options.endpoint.as_ref().map(|channel| channel.endpoint.text.clone());
        let kind = Kind { leader, named, number: self.options.watch_stream };
        let hub = loop {
            self.core.open_for_calls()?;
            let hub = match purpose {
                Purpose::Follow => self.shared_hub(&kind),
                Purpose::Replay => self.spawn_hub(leader),
            };
            match hub.send(add) {
                Ok(()) => break hub,
                // Try again, because the hub stopped after it was looked up.
                Err(back) => add = back.0,
            }
        };
        // Create the watcher first, so that dropping this future cancels the watch.
        let reply = WatchResponse::default();
        let core = self.core.clone();
        let mut watcher = Watcher { id, created: reply, queue, gauge, hub, _core: core };
        match created.await {
            Ok(Ok(created)) => {
                watcher.created = created;
                Ok(watcher)
            }
            Ok(Err(error)) => Err(error),
            Err(_) => Err(WatchError::Failed(Error::Closed)),
        }
    }

    fn shared_hub(&self, kind: &Kind) -> mpsc::UnboundedSender<Command> {
        let mut hubs = self.core.hubs.running.lock().expect("no panic while it is held");
        if let Some(hub) = hubs.get(kind)
            && !hub.is_closed()
        {
            return hub.clone();
        }
        let hub = self.spawn_hub(kind.leader);
        hubs.insert(kind.clone(), hub.clone());
        hub
    }

    /// Starts a hub, which runs until the last sender is dropped.
    fn spawn_hub(&self, leader: bool) -> mpsc::UnboundedSender<Command> {
        let options = HandleOptions {
            endpoint: self.options.endpoint.clone(),
            require_leader: Some(leader),
            wait_for_ready: Some(false),
            ..HandleOptions::default()
        };
        let (sender, commands) = mpsc::unbounded_channel();
        let hub = Hub::new(Arc::downgrade(&self.core), options, commands);
        self.core.balancer.shared.tasks.spawn(hub.run());
        sender
    }

    /// Returns the store's revision, or `None` if the server rejects the read.
    async fn revision_before(
        &self,
        request: &WatchCreateRequest,
        leader: bool,
    ) -> Result<Option<i64>, Error> {
        let empty = request.key.is_empty();
        let key = if empty { Bytes::from_static(b"\0") } else { request.key.clone() };
        let read = RangeRequest {
            key,
            count_only: true,
            // If no leader is required, use a serializable read. A member without a leader would
            // block a linearizable read for 7 s.
            serializable: !leader,
            ..Default::default()
        };
        match self.require_leader(leader).range(read).await {
            Ok(reply) => Ok(reply.header.map(|header| header.revision)),
            Err(Error::Status { .. } | Error::Reply { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }
}

impl Watcher {
    /// Returns the server's response to the creation request.
    pub fn created(&self) -> &WatchResponse {
        &self.created
    }

    /// Returns the next events, or a progress notification without events. This method is cancel
    /// safe.
    ///
    /// # Errors
    ///
    /// Fails if the watch cannot continue. Later calls return `None`.
    pub async fn next(&mut self) -> Result<Option<WatchResponse>, WatchError> {
        poll_fn(|cx| Pin::new(&mut *self).poll_next(cx)).await.transpose()
    }

    /// Requests a progress notification for all watches on this stream.
    ///
    /// The server sends the notification only if all of those watches are up to date.
    pub fn request_progress(&self) {
        let _ = self.hub.send(Command::Progress);
    }

    /// Returns a future that completes once the server has begun to serve its unsynced watches
    /// anew. Its result is a revision that the store had reached before that pass.
    ///
    /// It adds a watch of `key` that starts below every compact revision. Releases without ordered
    /// progress notifications cancel such a watch in that pass, through the queue of the events.
    pub(crate) fn next_sync_pass(
        &self,
        key: Bytes,
    ) -> impl Future<Output = Result<i64, WatchError>> + use<> {
        // Start at -2, which is below any compact revision. A store that was never compacted has
        // -1.
        let request = WatchCreateRequest { key, start_revision: -2, ..Default::default() };
        let (done, created) = oneshot::channel();
        let mut marker = self.add_to_stream(Track::new(request, None), Some(done));
        async move {
            let created = created.await.map_err(|_| Error::Closed)??;
            loop {
                match marker.next().await {
                    Ok(Some(_)) => {}
                    Ok(None) => return Err(Error::Closed.into()),
                    Err(WatchError::Failed(error)) => return Err(error.into()),
                    Err(_) => return Ok(created.header.unwrap_or_default().revision),
                }
            }
        }
    }

    /// Adds a watch to the stream of this [replay](Client::replay), and so to the same member.
    ///
    /// This does not wait for the server, so a rejection is the new watcher's first message. Only
    /// the oldest watcher of the stream receives progress notifications.
    pub(crate) fn add_to_replay(&self, request: WatchCreateRequest) -> Self {
        self.add_to_stream(Track::new(request, None).splitting_responses(true), None)
    }

    fn add_to_stream(&self, track: Track, done: Option<Done>) -> Self {
        let id = self._core.hubs.last_id.fetch_add(1, Ordering::Relaxed);
        let (sender, queue) = mpsc::unbounded_channel();
        let gauge = Arc::new(Gauge { received: self.gauge.received.clone(), ..Gauge::default() });
        let track = Box::new(track);
        let add =
            Command::Add { id, track, queue: sender, gauge: gauge.clone(), done, wait: false };
        let _ = self.hub.send(add);
        let created = WatchResponse::default();
        Self { id, created, queue, gauge, hub: self.hub.clone(), _core: self._core.clone() }
    }

    /// Returns whether the watch runs through `etcd grpc-proxy`, which ignores progress requests.
    pub(crate) fn is_proxied(&self) -> bool {
        self.gauge.is_proxied.load(Ordering::Relaxed)
    }

    /// Returns the number of bytes that have arrived for a [replay](Client::replay) since the last
    /// call. It includes those of an incomplete response.
    pub(crate) fn take_received_bytes(&self) -> usize {
        self.gauge.received.swap(0, Ordering::Relaxed)
    }

    /// Requests a progress notification that also advances the revision at which the watch resumes.
    ///
    /// Call this periodically. It has no effect unless the watch is alone on its stream, and the
    /// server is known to send such notifications in order.
    pub(crate) fn request_checkpoint(&self) {
        let _ = self.hub.send(Command::Checkpoint);
    }
}

impl Stream for Watcher {
    type Item = Result<WatchResponse, WatchError>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let Some((message, bytes)) = ready!(self.queue.poll_recv(cx)) else {
            return Poll::Ready(None);
        };
        let left = self.gauge.bytes.fetch_sub(bytes, Ordering::SeqCst) - bytes;
        if left == 0 && self.gauge.parked.swap(false, Ordering::SeqCst) {
            let _ = self.hub.send(Command::Unpark(self.id));
        }
        if message.is_err() {
            self.queue.close();
        }
        Poll::Ready(Some(message))
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        let _ = self.hub.send(Command::Cancel(self.id));
    }
}
