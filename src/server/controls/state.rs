//! The controls of one server. Its runtimes share them, and they outlive a restart.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use tokio::sync::{mpsc, oneshot};

use super::delay::Delay;
use super::fault::{Fault, PendingFault};
use super::restart::{OpenConnection, Restart, Restarts};
use crate::server::error::Refused;
use crate::server::grpc::TransportStop;
use crate::server::grpc::transport::injection::Injection;
use crate::server::lessor::MAX_EXPIRED_PER_SCAN;
use crate::server::node::ServerNode;
use crate::server::request_log::RequestSink;
use crate::server::sync::lock;
use crate::server::write::propose::Unanswered;
use crate::store::ApplyRefusal;

const MAX_PENDING_FAULTS: usize = 1024;

#[derive(Debug)]
pub(crate) struct Controls {
    /// The oldest fault comes first.
    faults: Mutex<Vec<PendingFault>>,
    /// Asks each runtime to drop its streams and to reply with their number.
    runtimes: Mutex<Vec<mpsc::Sender<oneshot::Sender<usize>>>>,
    restarts: Restarts,
    request_sink: Option<RequestSink>,
}

impl Controls {
    /// `restart` must shut the server down without blocking, and start it again.
    pub(crate) fn new(
        request_sink: Option<RequestSink>,
        restart: impl Fn(Restart) + Send + Sync + 'static,
    ) -> Self {
        Self {
            faults: Mutex::default(),
            runtimes: Mutex::default(),
            restarts: Restarts::new(restart),
            request_sink,
        }
    }

    /// Forgets the runtimes of the previous run. Must run before each start.
    pub(crate) fn begin_run(&self) {
        lock(&self.runtimes).clear();
        self.restarts.finish();
    }

    /// Registers a connection, or a runtime that accepts connections.
    pub(crate) fn track(&self) -> OpenConnection {
        self.restarts.track()
    }

    /// Restarts the server for a client. Returns once no later request can reach the old server.
    pub(super) async fn restart(
        &self,
        restart: Restart,
        caller: &OpenConnection,
    ) -> Result<(), &'static str> {
        if !self.restarts.request(restart) {
            return Err("a different restart or reset is in progress");
        }
        if restart == Restart::InitialData {
            self.clear_faults();
        }
        self.restarts.others_closed(caller).await;
        Ok(())
    }

    /// Returns whether any restart so far has closed another client's connection, or the port.
    pub(super) fn has_disrupted_clients(&self) -> bool {
        self.restarts.has_disrupted()
    }

    /// Ages every lease. Returns how many expired, once their keys are deleted.
    pub(crate) async fn advance_leases(
        &self,
        node: &ServerNode,
        by: Duration,
    ) -> Result<usize, Refused> {
        let expired = node.lessor().advance(Instant::now(), by);
        let sink = self.request_sink.as_ref();
        for batch in expired.chunks(MAX_EXPIRED_PER_SCAN) {
            for revoked in join_all(batch.iter().map(|id| node.revoke_expired(*id, sink))).await {
                match revoked {
                    // Accept a missing lease, because a client or the expiry task may have revoked
                    // it first.
                    Ok(()) | Err(Unanswered::Refused(ApplyRefusal::LeaseNotFound)) => {}
                    Err(error) => return Err(error.into()),
                }
            }
        }
        Ok(expired.len())
    }

    /// Ends all open streams and returns their number.
    pub(crate) async fn drop_streams(&self) -> usize {
        let runtimes = lock(&self.runtimes).clone();
        let mut dropped = 0;
        for runtime in runtimes {
            let (reply, count) = oneshot::channel();
            // A runtime that has stopped has no streams.
            let _ = runtime.send(reply).await;
            dropped += count.await.unwrap_or(0);
        }
        dropped
    }

    /// Registers a runtime, and returns the task that drops its streams on request.
    pub(crate) fn attach(&self, stop: TransportStop) -> impl Future<Output = ()> + use<> {
        let (sender, mut requests) = mpsc::channel(1);
        lock(&self.runtimes).push(sender);
        async move {
            while let Some(reply) = requests.recv().await {
                let _ = reply.send(stop.streams().close_open());
            }
        }
    }

    pub(crate) fn fail_next(&self, fault: Fault) -> Result<(), String> {
        self.queue(fault.validate()?)
    }

    pub(crate) fn delay_next(&self, delay: Delay) -> Result<(), String> {
        self.queue(delay.validate()?)
    }

    /// Queues a fault behind the pending ones.
    fn queue(&self, fault: PendingFault) -> Result<(), String> {
        let mut faults = lock(&self.faults);
        if faults.len() >= MAX_PENDING_FAULTS {
            return Err(format!("{MAX_PENDING_FAULTS} faults are pending; clear them first"));
        }
        faults.push(fault);
        Ok(())
    }

    /// Removes the pending faults, and returns how many more calls they would have affected.
    pub(crate) fn clear_faults(&self) -> u64 {
        lock(&self.faults).drain(..).map(|fault| u64::from(fault.remaining)).sum()
    }

    /// Counts a call against the oldest fault that matches its method.
    pub(crate) fn take_fault(&self, path: &'static str) -> Option<Injection> {
        let mut faults = lock(&self.faults);
        let fault = faults.iter_mut().find(|fault| fault.paths.contains(&path))?;
        fault.remaining -= 1;
        let injection = fault.injection.clone();
        faults.retain(|fault| fault.remaining > 0);
        Some(injection)
    }
}
