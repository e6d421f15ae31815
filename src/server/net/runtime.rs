//! The runtime threads that accept and serve connections.
//!
//! Each core runs one single-threaded runtime. Runtime 0 also accepts connections and passes each
//! to the runtime with the fewest. A connection then stays on that thread with its calls and
//! watchers. One `SO_REUSEPORT` socket per runtime would spread a few connections unevenly, and
//! would let a second server bind the same port unnoticed.

use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, watch};
use tokio::task::JoinSet;

use super::background;
use super::context::{Local, LocalRules};
use super::frontend::Frontend;
use super::socket::{BoundSocket, Stream};
use super::tls::Security;
use crate::server::controls::Controls;
use crate::server::error::texts;
use crate::server::grpc::{PingAcks, Served, TransportLimits, TransportStop};
use crate::server::maintenance::auto_compact::{self, CompactionRetention};
use crate::server::net::listener_kind::ListenerKind;
use crate::server::net::routes::table;
use crate::server::node::ServerNode;
use crate::server::request_log::{CallRecorder, RequestSink};
use crate::server::state::Inbox;

/// The pause after a failed `accept`, which usually means that no file descriptor is free.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(20);

/// A connection on its way to the runtime that will serve it.
pub(super) struct Accepted {
    stream: Stream,
    kind: ListenerKind,
    security: Security,
    permit: OwnedSemaphorePermit,
}

/// Spreads connections over the runtimes and limits their total number.
pub(super) struct Balancer {
    queues: Vec<mpsc::UnboundedSender<Accepted>>,
    loads: Vec<AtomicUsize>,
    permits: Arc<Semaphore>,
}

impl Balancer {
    pub(super) fn new(
        queues: Vec<mpsc::UnboundedSender<Accepted>>,
        max_connections: usize,
    ) -> Self {
        let loads = queues.iter().map(|_| AtomicUsize::new(0)).collect();
        Self { queues, loads, permits: Arc::new(Semaphore::new(max_connections)) }
    }

    async fn accept(self: Arc<Self>, kind: ListenerKind, socket: BoundSocket, security: Security) {
        let listener = match socket.into_listener() {
            Ok(listener) => listener,
            Err(error) => return tracing::error!(%error, "failed to start a listener"),
        };
        while let Ok(permit) = Arc::clone(&self.permits).acquire_owned().await {
            let stream = match listener.accept().await {
                Ok(stream) => stream,
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a connection; will retry");
                    tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
                    continue;
                }
            };
            let load = |index: &usize| self.loads[*index].load(Ordering::Relaxed);
            let index = (0..self.loads.len()).min_by_key(load).unwrap_or(0);
            self.loads[index].fetch_add(1, Ordering::Relaxed);
            let accepted = Accepted { stream, kind, security: security.clone(), permit };
            if self.queues[index].send(accepted).is_err() {
                return;
            }
        }
    }
}

pub(super) struct Runtime {
    pub(super) node: ServerNode,
    pub(super) inbox: Inbox,
    pub(super) index: usize,
    pub(super) sockets: Vec<(ListenerKind, BoundSocket, Security)>,
    pub(super) limits: TransportLimits,
    pub(super) rules: LocalRules,
    pub(super) retention: Option<CompactionRetention>,
    pub(super) gateway: bool,
    pub(super) request_sink: Option<RequestSink>,
    pub(super) controls: Option<Arc<Controls>>,
    pub(super) balancer: Arc<Balancer>,
    pub(super) queue: mpsc::UnboundedReceiver<Accepted>,
    /// Receives the shutdown deadline.
    pub(super) shutdown: watch::Receiver<Option<Instant>>,
}

impl Runtime {
    pub(super) async fn run(self) {
        let Self { node, inbox, index, balancer, mut queue, mut shutdown, .. } = self;
        let accepting = self.controls.as_deref().map(Controls::track);
        let mut listeners = JoinSet::new();
        for (kind, socket, security) in self.sockets {
            listeners.spawn_local(Arc::clone(&balancer).accept(kind, socket, security));
        }
        if index == 0
            && let Some(retention) = self.retention
        {
            listeners.spawn_local(auto_compact::compact(node.clone(), retention));
        }
        let (lost, leaderless) = watch::channel(false);
        let state = Rc::new(Local::new(node, self.rules, inbox.interest(), leaderless));
        // These tasks run during shutdown too, because open calls wait for their outcomes.
        let mut tasks = JoinSet::new();
        tasks.spawn_local(background::deliver_batches(Rc::clone(&state), inbox));
        tasks.spawn_local(background::catch_up_watchers(Rc::clone(&state)));
        tasks.spawn_local(background::track_leader(Rc::clone(&state), lost));
        if index == 0 {
            let sink = self.request_sink.clone();
            tasks.spawn_local(background::expire_leases(Rc::clone(&state), shutdown.clone(), sink));
        }
        let stop = TransportStop::default();
        let answers = PingAcks::default();
        if let Some(controls) = &self.controls {
            tasks.spawn_local(controls.attach(stop.clone()));
        }
        let served = ListenerKind::ALL.map(|kind| {
            let table = match self.controls.clone() {
                Some(controls) => {
                    table(kind).with_injections(move |path| controls.take_fault(path))
                }
                None => table(kind),
            };
            let table = match self.request_sink.clone() {
                Some(sink) => table.with_log(CallRecorder { local: Rc::clone(&state), sink }),
                None => table,
            };
            let state = Rc::clone(&state);
            let limits = self.limits.clone();
            let stop = stop.clone();
            let answers = answers.clone();
            Rc::new(Served { table, state, limits, stop, answers })
        });
        let gateway = self.gateway.then(|| Rc::clone(&served[ListenerKind::Client as usize]));
        let mut connections = JoinSet::new();
        let mut shutdown = pin!(async move {
            let deadline = shutdown.wait_for(Option::is_some).await;
            deadline.ok().and_then(|at| *at).unwrap_or_else(Instant::now)
        });
        let deadline = loop {
            tokio::select! {
                Some(Accepted { stream, kind, security, permit }) = queue.recv() => {
                    let served = Rc::clone(&served[kind as usize]);
                    let gateway = gateway.clone();
                    let controls = (self.controls.as_ref())
                        .map(|controls| Rc::new((Arc::clone(controls), controls.track())));
                    let frontend = Frontend { kind, security, served, gateway, controls };
                    let balancer = Arc::clone(&balancer);
                    connections.spawn_local(async move {
                        let peer = stream.peer().map(tracing::field::display);
                        if let Err(error) = frontend.serve(stream).await {
                            tracing::debug!(peer, error, "connection closed with an error");
                        }
                        balancer.loads[index].fetch_sub(1, Ordering::Relaxed);
                        drop(permit);
                    });
                }
                Some(Err(error)) = tasks.join_next() => {
                    state.node.fail(&format!("a background task failed: {error}"));
                }
                Some(ended) = connections.join_next() => {
                    if let Err(error) = ended {
                        tracing::error!(%error, "a connection task failed");
                    }
                }
                deadline = shutdown.as_mut() => break deadline,
            }
        };
        stop.begin(texts::STOPPED);
        listeners.shutdown().await;
        drop((queue, accepting));
        // Connections that are still open at the deadline are dropped.
        let drained = async { while connections.join_next().await.is_some() {} };
        let _ = tokio::time::timeout_at(deadline.into(), drained).await;
    }
}
