//! Starts a cluster on its own thread, and shuts it down.

use std::net::TcpListener;
use std::sync::{Arc, mpsc};
use std::thread::JoinHandle;
use std::time::Duration;

use futures_util::future::{join_all, select_all, try_join_all};
use rustix::process::Signal;
use tokio::sync::oneshot;

use super::control::{self, ControlSocket};
use super::data::has_data;
use super::directory::{ClusterDirectory, Layout, Stage};
use super::error::Error;
use super::member::LocalMember;
use super::ports::Port;
use super::status::Status;
use super::supervisor::{self, ClusterOptions, Supervisor};
use super::watchdog::Watchdog;

/// How long a start waits for the first answers to clients before it polls the members instead.
const FIRST_ELECTION: Duration = Duration::from_secs(3);
/// How long a member has to shut down when the cluster ends. A kill loses no acknowledged write.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(3);

/// A running cluster. Dropping it ends the members and waits for them.
#[derive(Debug)]
pub(crate) struct RunningCluster {
    shutdown: Option<oneshot::Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl RunningCluster {
    /// Starts the members, and returns when each follows a leader and serves clients.
    ///
    /// With `keep_data`, the members finally get the time to shut down cleanly.
    pub(crate) fn start(
        directory: ClusterDirectory,
        options: ClusterOptions,
        socket: ControlSocket,
        watchdog: Arc<Watchdog>,
        keep_data: bool,
    ) -> Result<(Self, Status), Error> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(Error::system("start a runtime"))?;
        let (shutdown, ended) = oneshot::channel();
        let (ready, outcome) = mpsc::sync_channel(1);
        let run = async move {
            let ClusterDirectory { root, layout, relays, lock } = directory;
            let supervisor = Arc::new(Supervisor::new(options, root, layout.clone(), watchdog));
            let launched = launch(&supervisor, layout, relays).await;
            let is_up = launched.is_ok();
            // The receiver waits for this message.
            let _ = ready.send(launched);
            if is_up {
                tokio::select! {
                    () = control::serve(socket, Arc::clone(&supervisor)) => {}
                    _ = ended => {}
                }
            }
            shut_down(&supervisor, keep_data && is_up).await;
            drop(lock);
        };
        // This thread starts every member, and outlives them all.
        let thread = std::thread::Builder::new().name("cluster".to_owned());
        let thread = thread.spawn(move || {
            runtime.block_on(run);
            // Do not wait for an `etcd --version` that hangs. The watchdog ends it.
            runtime.shutdown_background();
        });
        let thread = thread.map_err(Error::system("start a thread"))?;
        let cluster = Self { shutdown: Some(shutdown), thread: Some(thread) };
        Ok((cluster, outcome.recv().map_err(|_| Error::NoReply)??))
    }
}

impl Drop for RunningCluster {
    fn drop(&mut self) {
        drop(self.shutdown.take());
        // After a panic in the thread, the watchdog ends the members.
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

async fn launch(
    supervisor: &Supervisor,
    layout: Layout,
    relays: Vec<TcpListener>,
) -> Result<Status, Error> {
    let membership = [format!("--initial-cluster={}", layout.initial_cluster())];
    // Reserve these first, so that the kernel does not hand them out as free ports.
    let first_port = supervisor.options.first_port;
    let ports = layout.members.iter().map(|seat| Port::assigned(first_port, &seat.name));
    let ports = ports.collect::<Result<Vec<_>, _>>()?;
    for ((seat, relay), port) in layout.members.into_iter().zip(relays).zip(ports) {
        let member = LocalMember::new(seat, port, &supervisor.root, &supervisor.options.etcd);
        let member = member.map_err(Error::system("open a port"))?;
        supervisor.store(&member);
        supervisor.start_relay(&member.name, relay)?;
    }
    // An earlier run may have removed a member, or a user its data. The others can do without it.
    let is_rerun = layout.stage == Stage::Started;
    if !is_rerun {
        supervisor.save(Stage::Loaded)?;
    } else if !supervisor.members().iter().any(|member| has_data(&member.data_dir)) {
        return Err(Error::NoData(supervisor.root.clone()));
    }
    let starts = supervisor.members().into_iter().map(async |mut member| {
        if is_rerun && !has_data(&member.data_dir) {
            let LocalMember { name, data_dir, peer_url, .. } = member;
            return Ok(Some(Error::CannotJoin {
                name,
                data_dir,
                peer_url,
                reason: "stays stopped",
            }));
        }
        match supervisor.start_process(&mut member, &membership, &[], None).await {
            // The exit is reported below.
            Err(Error::Exited { .. } | Error::Removed(_)) if is_rerun => Ok(None),
            outcome => outcome.map(|()| None),
        }
    });
    let mut failures: Vec<_> = try_join_all(starts).await?.into_iter().flatten().collect();

    let members = supervisor.members();
    let settled = async {
        join_all(members.iter().map(|member| supervisor.serves(member, FIRST_ELECTION))).await;
        supervisor.settle().await
    };
    let state = tokio::select! {
        biased;
        error = first_exit(&members), if !is_rerun => return Err(error),
        state = settled => state?,
    };
    let status = Status::new(supervisor, &state);
    for member in &members {
        match &member.process {
            Some(process) if process.has_ended() => failures.push(process.exit_error(&member.name)),
            _ => supervisor.monitor(member),
        }
    }
    let only_lacks_data = failures.iter().all(|error| matches!(error, Error::CannotJoin { .. }));
    if is_rerun
        && status.leader.is_none()
        && only_lacks_data
        && let Some(member) = members.iter().find(|member| has_data(&member.data_dir))
    {
        return Err(Error::NoQuorum(member.data_dir.clone()));
    }
    let fatal = failures.pop_if(|_| status.leader.is_none() || !is_rerun);
    if let Some(error) = fatal.or_else(|| status.leader.is_none().then_some(Error::NoLeader)) {
        return Err(error);
    }
    failures.iter().for_each(supervisor.options.report);
    supervisor.save(Stage::Started)?;
    Ok(status)
}

async fn first_exit(members: &[LocalMember]) -> Error {
    let exits = members.iter().map(|member| {
        Box::pin(async move {
            let Some(process) = &member.process else { return std::future::pending().await };
            process.ended().await;
            process.exit_error(&member.name)
        })
    });
    select_all(exits).await.0
}

async fn shut_down(supervisor: &Supervisor, cleanly: bool) {
    if cleanly {
        // The leader stops last. Otherwise it would wait for a stopping member to take over.
        let state = supervisor.observe().await;
        for leaders in [false, true] {
            let group = state.iter().filter(|(_, seen)| {
                seen.as_ref().is_some_and(|seen| seen.metrics.is_leader) == leaders
            });
            let processes = group.filter_map(|(member, _)| member.alive());
            join_all(processes.map(|process| supervisor::stop(process, SHUTDOWN_GRACE))).await;
        }
    }
    // List the processes again after each wait, because a control command that is still running may
    // start another one.
    loop {
        let alive: Vec<_> =
            supervisor.members().iter().filter_map(LocalMember::alive).cloned().collect();
        if alive.is_empty() {
            return;
        }
        alive.iter().for_each(|process| process.signal(Signal::KILL));
        join_all(alive.iter().map(|process| process.ended())).await;
    }
}
