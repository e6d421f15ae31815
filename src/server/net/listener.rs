//! Configures the listeners, and starts and stops the runtime threads.

use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use tokio::sync::{Semaphore, mpsc, watch};
use tokio::task::LocalSet;

use super::context::Rules;
use super::listener_kind::ListenerKind;
use super::runtime::{Balancer, Runtime};
use super::socket::Socket;
use super::tls::{Security, TlsListener};
use crate::disk::{InheritOwner, OnDisk, Storage, Unsynced};
use crate::os::parallel;
use crate::server::bootstrap::error::Error;
use crate::server::controls::Controls;
use crate::server::grpc::Limits;
use crate::server::maintenance::auto_compact::Retention;
use crate::server::node::Node;
use crate::server::request_log::RequestSink;
use crate::server::write::threads::Running;

/// How long open calls have to finish at shutdown. The value is etcd's.
pub(crate) const GRACE: Duration = Duration::from_secs(7);

/// The file descriptors reserved for uses other than connections. The value is etcd's.
pub(crate) const RESERVED_FILES: u64 = 150;

/// The sockets and request limits of a server.
#[derive(Debug)]
pub struct Listen {
    pub sockets: Vec<(ListenerKind, Socket)>,
    /// The number of runtime threads. Zero means one.
    pub runtimes: usize,
    pub limits: Limits,
    pub rules: Rules,
    /// The automatic compaction policy, if any.
    pub retention: Option<Retention>,
}

impl Listen {
    /// Uses etcd's defaults and one runtime per core.
    pub fn new(sockets: Vec<(ListenerKind, Socket)>) -> Self {
        Self {
            sockets,
            runtimes: parallel::cores(usize::MAX),
            limits: Limits::default(),
            rules: Rules::default(),
            retention: None,
        }
    }
}

/// Returns disk storage. `syncs` enables fsync, and `locks` locks the database in RAM.
///
/// A file that root creates gets the owner of its directory.
pub(crate) fn on_disk(syncs: bool, locks: bool) -> Arc<dyn Storage> {
    let disk = InheritOwner(OnDisk { locks, ..OnDisk::default() });
    if syncs { Arc::new(disk) } else { Arc::new(Unsynced(disk)) }
}

/// Serves the plaintext sockets of `listen`. Fails if a thread or a runtime cannot be created.
pub fn serve(listen: Listen, node: Node, running: Running) -> Result<Serving, Error> {
    let mut builder = ServerBuilder::new(listen);
    let sockets = std::mem::take(&mut builder.sockets);
    builder.serve(sockets, None, node, running)
}

/// Extends [`Listen`] with TLS listeners, the gateway switch and the request log.
#[derive(Debug)]
pub(crate) struct ServerBuilder {
    listen: Listen,
    pub(super) sockets: Vec<(ListenerKind, Socket, Security)>,
    gateway: bool,
    pub(super) request_sink: Option<RequestSink>,
}

impl ServerBuilder {
    /// Starts with the plaintext sockets of `listen` and the JSON gateway enabled.
    pub(crate) fn new(mut listen: Listen) -> Self {
        let plaintext = |(kind, socket)| (kind, socket, Security::Plaintext);
        let sockets = listen.sockets.drain(..).map(plaintext).collect();
        Self { listen, sockets, gateway: true, request_sink: None }
    }

    /// Adds an `https` or `unixs` listener.
    pub(crate) fn tls_socket(
        mut self,
        kind: ListenerKind,
        socket: Socket,
        tls: TlsListener,
    ) -> Self {
        self.sockets.push((kind, socket, Security::Tls(tls)));
        self
    }

    /// Adds a listener that accepts both TLS and plaintext.
    pub(crate) fn mixed_socket(
        mut self,
        kind: ListenerKind,
        socket: Socket,
        tls: TlsListener,
    ) -> Self {
        self.sockets.push((kind, socket, Security::Mixed(tls)));
        self
    }

    pub(crate) fn gateway(mut self, enabled: bool) -> Self {
        self.gateway = enabled;
        self
    }

    /// Sends an entry for every call to `sink`.
    pub(crate) fn log_requests(self, sink: Option<RequestSink>) -> Self {
        Self { request_sink: sink, ..self }
    }

    /// Starts the runtime threads, which accept from `sockets`.
    pub(super) fn serve(
        &self,
        mut sockets: Vec<(ListenerKind, Socket, Security)>,
        controls: Option<&Arc<Controls>>,
        node: Node,
        running: Running,
    ) -> Result<Serving, Error> {
        let listen = &self.listen;
        node.lessor().promote(Instant::now(), listen.rules.election_timeout);
        let (stop, shutdown) = watch::channel(None);
        let (senders, queues): (Vec<_>, Vec<_>) =
            (0..listen.runtimes.max(1)).map(|_| mpsc::unbounded_channel()).unzip();
        let balancer = Arc::new(Balancer::new(senders, max_connections()));
        let mut serving = Serving { node, running, runtimes: Vec::new(), stop };
        for (index, queue) in queues.into_iter().enumerate() {
            let (node, inbox) = serving.node.join();
            let runtime = Runtime {
                node,
                inbox,
                index,
                sockets: std::mem::take(&mut sockets),
                limits: listen.limits.clone(),
                rules: listen.rules.clone(),
                retention: listen.retention,
                gateway: self.gateway,
                request_sink: self.request_sink.clone(),
                controls: controls.cloned(),
                balancer: Arc::clone(&balancer),
                queue,
                shutdown: shutdown.clone(),
            };
            let failed = |source| Error::Thread { name: "a runtime", source };
            let executor = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()
                .map_err(failed)?;
            let run = move || LocalSet::new().block_on(&executor, runtime.run());
            let thread = std::thread::Builder::new().name(format!("runtime {index}"));
            serving.runtimes.push(thread.spawn(run).map_err(failed)?);
        }
        Ok(serving)
    }
}

/// A running server.
#[derive(Debug)]
pub struct Serving {
    node: Node,
    running: Running,
    runtimes: Vec<JoinHandle<()>>,
    stop: watch::Sender<Option<Instant>>,
}

impl Serving {
    pub fn node(&self) -> &Node {
        &self.node
    }

    /// Stops the server. Streams end at once and unary calls get [`GRACE`] to finish. The WAL and
    /// the database close last. Fails if the server had already failed or could not close its
    /// files.
    pub fn stop(self) -> Result<(), Error> {
        self.stop_within(GRACE)
    }

    /// Stops the server and drops the connections that are still open after `grace`.
    pub(crate) fn stop_within(self, grace: Duration) -> Result<(), Error> {
        let Self { node, running, runtimes, stop } = self;
        stop.send_replace(Some(Instant::now() + grace));
        let mut panicked = false;
        for runtime in runtimes {
            panicked |= runtime.join().is_err();
        }
        drop(node);
        running.stop()?;
        if panicked {
            return Err(Error::Failed { reason: "a runtime panicked".to_owned() });
        }
        Ok(())
    }
}

/// Returns the process's limit on open files.
pub(crate) fn file_limit() -> u64 {
    let limit = rustix::process::getrlimit(rustix::process::Resource::Nofile).current;
    limit.unwrap_or(u64::MAX)
}

fn max_connections() -> usize {
    let limit = file_limit().saturating_sub(RESERVED_FILES).max(1);
    usize::try_from(limit).unwrap_or(usize::MAX).min(Semaphore::MAX_PERMITS)
}
