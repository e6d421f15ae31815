//! Starts the write path's threads and stops them in pipeline order.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::mpsc;
use std::thread::JoinHandle;

use crate::base::disk::Storage;
use crate::store::{self, Background};

use super::apply_worker::{ApplyStage, SharedApplyStage, SnapshotStage};
use super::persist_worker::PersistThread;
use crate::server::bootstrap::error::Error;
use crate::server::bootstrap::start::ServerParts;
use crate::server::node::{ApplyMessage, PersistMessage, ServerNode};
use crate::server::state::RunState;
use crate::server::sync::lock;

/// The maximum number of batches that are queued for the apply thread.
const MAX_QUEUED_BATCHES: usize = 4;

/// The running threads of the write path.
#[derive(Debug)]
pub struct WriteThreads {
    node: ServerNode,
    persist: JoinHandle<()>,
    apply: JoinHandle<()>,
}

impl ServerParts {
    /// Starts the commit, apply and persist threads.
    pub fn run(self, storage: Arc<dyn Storage>) -> Result<(ServerNode, WriteThreads), Error> {
        let Self { state, persister, applier, committer, snapshots } = self;
        let shared = Arc::clone(&state);
        let failed = move |error: &store::Error| shared.fail(&error.to_string());
        let background = Background::start(committer, failed)
            .map_err(|source| Error::Thread { name: "commit", source })?;
        let (persist_tx, persist_rx) = mpsc::channel();
        let (apply_tx, apply_rx) = mpsc::channel();
        let (in_flight_tx, in_flight_rx) = mpsc::sync_channel(MAX_QUEUED_BATCHES);
        let node = ServerNode {
            state,
            persist_tx,
            apply_tx: apply_tx.clone(),
            commits: background.commits(),
            storage,
            runtime: None,
        };
        let apply = Arc::new(SharedApplyStage::new(ApplyStage {
            node: node.clone(),
            applier,
            wake_at: None,
            background,
            snapshots: Some(snapshots),
            snapshot: SnapshotStage::None,
            next_version: None,
            force_snapshot: false,
            stopping: false,
        }));
        let persist = PersistThread {
            node: node.clone(),
            persister,
            persist_rx,
            apply: Arc::clone(&apply),
            apply_tx,
            in_flight_tx,
            abandoned: Vec::new(),
        };
        let apply = spawn_stage(&node, "apply", move || apply.run(&apply_rx, &in_flight_rx))?;
        let persist = spawn_stage(&node, "persist", move || persist.run())?;
        Ok((node.clone(), WriteThreads { node, persist, apply }))
    }
}

/// Starts a thread. If it panics, the server fails.
fn spawn_stage(
    node: &ServerNode,
    name: &'static str,
    run: impl FnOnce() + Send + 'static,
) -> Result<JoinHandle<()>, Error> {
    let state = Arc::clone(&node.state);
    let apply_tx = node.apply_tx.clone();
    let run = move || {
        if catch_unwind(AssertUnwindSafe(run)).is_err() {
            state.fail(&format!("the {name} thread panicked"));
            // Stop the apply thread here too, because the persist thread does not do so after a
            // panic.
            let _ = apply_tx.send(ApplyMessage::Stop);
        }
    };
    let thread = std::thread::Builder::new().name(name.to_owned());
    thread.spawn(run).map_err(|source| Error::Thread { name, source })
}

impl WriteThreads {
    /// Stops the threads after every queued proposal is written, applied, answered and committed.
    /// Fails if the server had already failed, or fails during shutdown.
    pub fn stop(self) -> Result<(), Error> {
        let Self { node, persist, apply } = self;
        // Finish the last snapshot first, because it must queue its WAL record before the persist
        // thread stops.
        let (reply, finished) = mpsc::sync_channel(1);
        node.state.run_state.send_if_modified(|state| {
            // Queue the request under this lock, so that `Stopping` implies that it is queued.
            let _ = node.apply_tx.send(ApplyMessage::Drain(reply));
            let serving = *state == RunState::Serving;
            if serving {
                *state = RunState::Stopping;
            }
            serving
        });
        // This returns at once if the apply thread has stopped.
        let _ = finished.recv();
        // Sending fails only if the persist thread has stopped and has already reported why.
        let _ = node.persist_tx.send(PersistMessage::Stop);
        let join = |thread: JoinHandle<()>| {
            if thread.join().is_err() {
                node.state.fail("a thread of the server panicked");
            }
        };
        join(persist);
        join(apply);
        node.state.workers.take().into_iter().for_each(join);
        lock(&node.state.runtimes).clear();
        match node.run_state() {
            RunState::Failed(reason) => Err(Error::Failed { reason: reason.to_string() }),
            _ => Ok(()),
        }
    }
}
