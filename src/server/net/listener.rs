//! Configures the listeners, and starts and stops the runtime threads.

use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use tokio::sync::{Semaphore, mpsc, watch};
use tokio::task::LocalSet;

use super::context::LocalRules;
use super::listener_kind::ListenerKind;
use super::runtime::{Balancer, Runtime};
use super::socket::BoundSocket;
use super::tls::Security;
use crate::base::disk::{InheritOwner, OnDisk, Storage, Unsynced};
use crate::base::os::parallel;
use crate::server::bootstrap::error::Error;
use crate::server::controls::Controls;
use crate::server::grpc::TransportLimits;
use crate::server::maintenance::auto_compact::CompactionRetention;
use crate::server::node::ServerNode;
use crate::server::request_log::RequestSink;
use crate::server::write::threads::WriteThreads;

/// How long open calls have to finish at shutdown. The value is etcd's.
pub(crate) const GRACE: Duration = Duration::from_secs(7);

/// The file descriptors reserved for uses other than connections. The value is etcd's.
pub(crate) const RESERVED_FILES: u64 = 150;

/// Returns disk storage. `syncs` enables fsync, and `locks` locks the database in RAM.
///
/// A file that root creates gets the owner of its directory.
pub(crate) fn on_disk(syncs: bool, locks: bool) -> Arc<dyn Storage> {
    let disk = InheritOwner(OnDisk { locks, ..OnDisk::default() });
    if syncs { Arc::new(disk) } else { Arc::new(Unsynced(disk)) }
}

/// The sockets and request limits of a server. The default has etcd's limits and no socket.
#[derive(Debug)]
pub struct ServerBuilder {
    pub sockets: Vec<(ListenerKind, BoundSocket, Security)>,
    /// The number of runtime threads. Zero means one.
    pub runtimes: usize,
    pub limits: TransportLimits,
    pub rules: LocalRules,
    /// The automatic compaction policy, if any.
    pub(crate) retention: Option<CompactionRetention>,
    /// Whether to serve the JSON API.
    pub(crate) gateway: bool,
    /// Gets an entry for every call.
    pub(crate) request_sink: Option<RequestSink>,
    pub(crate) controls: Option<Arc<Controls>>,
}

impl Default for ServerBuilder {
    fn default() -> Self {
        Self {
            sockets: Vec::new(),
            runtimes: parallel::cores(usize::MAX),
            limits: TransportLimits::default(),
            rules: LocalRules::default(),
            retention: None,
            gateway: true,
            request_sink: None,
            controls: None,
        }
    }
}

impl ServerBuilder {
    /// Starts the runtime threads, which take the sockets. Fails if a thread cannot be created.
    pub fn serve(&mut self, node: ServerNode, running: WriteThreads) -> Result<Serving, Error> {
        node.lessor().promote(Instant::now(), self.rules.election_timeout);
        let (stop, shutdown) = watch::channel(None);
        let (senders, queues): (Vec<_>, Vec<_>) =
            (0..self.runtimes.max(1)).map(|_| mpsc::unbounded_channel()).unzip();
        let balancer = Arc::new(Balancer::new(senders, max_connections()));
        let mut serving = Serving { node, running, runtimes: Vec::new(), stop };
        for (index, queue) in queues.into_iter().enumerate() {
            let (node, inbox) = serving.node.join();
            let runtime = Runtime {
                node,
                inbox,
                index,
                sockets: std::mem::take(&mut self.sockets),
                limits: self.limits.clone(),
                rules: self.rules.clone(),
                retention: self.retention,
                gateway: self.gateway,
                request_sink: self.request_sink.clone(),
                controls: self.controls.clone(),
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
    node: ServerNode,
    running: WriteThreads,
    runtimes: Vec<JoinHandle<()>>,
    stop: watch::Sender<Option<Instant>>,
}

impl Serving {
    pub fn node(&self) -> &ServerNode {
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
