//! The state that all tasks of a cluster share, and the steps that they have in common.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures_util::future::join_all;
use rustix::process::Signal;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use super::binary::Etcd;
use super::data::Facts;
use super::directory::{Layout, Stage};
use super::error::Error;
use super::member::LocalMember;
use super::process::Process;
use super::relay::{self, Route, Routes};
use super::settle::{Observation, Settling};
use super::watchdog::Watchdog;
use super::{flags, probe};
use crate::base::tls::MutualTlsFiles;
use crate::client::Tls;

/// How long a member may take to load its data.
const START_TIMEOUT: Duration = Duration::from_secs(600);
/// How long the members may take to react. etcd's longest election timeout is 100 s.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(120);
/// A refused connection costs little, but a metrics page takes a member milliseconds to build.
const START_POLL: Duration = Duration::from_millis(10);
const SETTLE_POLL: Duration = Duration::from_millis(50);
const MAX_PORT_ATTEMPTS: usize = 5;

/// The settings that all members share.
pub(crate) struct ClusterOptions {
    pub(crate) etcd: Etcd,
    pub(crate) flags: Vec<String>,
    /// The client port of `m0`, if the user chose it.
    pub(crate) first_port: Option<u16>,
    /// The certificates, if clients must use mutual TLS.
    pub(crate) tls: Option<MutualTlsFiles>,
    /// The inherited variables that etcd must not see.
    pub(crate) hidden_variables: Vec<OsString>,
    /// Called when a member ends by itself or cannot be started, while the cluster keeps running.
    pub(crate) report: fn(&Error),
}

pub(super) struct Supervisor {
    pub(super) options: ClusterOptions,
    pub(super) root: PathBuf,
    pub(super) watchdog: Arc<Watchdog>,
    /// Held while a control command changes a member. It holds the members that `leader` has
    /// named, oldest first.
    pub(super) turn: tokio::sync::Mutex<Vec<String>>,
    layout: Layout,
    members: Mutex<Vec<LocalMember>>,
    routes: watch::Sender<Routes>,
}

impl Supervisor {
    pub(super) fn new(
        options: ClusterOptions,
        root: PathBuf,
        layout: Layout,
        watchdog: Arc<Watchdog>,
    ) -> Self {
        Self {
            options,
            root,
            watchdog,
            layout,
            turn: Default::default(),
            members: Mutex::default(),
            routes: watch::Sender::default(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, Vec<LocalMember>> {
        self.members.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn members(&self) -> Vec<LocalMember> {
        self.lock().clone()
    }

    pub(super) fn member(&self, name: &str) -> Result<LocalMember, Error> {
        let members = self.lock();
        members.iter().find(|member| member.name == name).cloned().ok_or_else(|| {
            let known = members.iter().map(|member| member.name.clone()).collect();
            Error::UnknownMember { name: name.to_owned(), known }
        })
    }

    /// Adds or replaces a member. A `heal` may have run since the caller read it, so the stored
    /// isolation stays.
    pub(super) fn store(&self, member: &LocalMember) {
        let isolated = self.member(&member.name).map_or(member.isolated, |known| known.isolated);
        self.store_with_isolation(member, isolated);
    }

    /// Adds or replaces a member, and tells the relays.
    pub(super) fn store_with_isolation(&self, member: &LocalMember, isolated: bool) {
        let member = &LocalMember { isolated, ..member.clone() };
        // A new member asks each peer for the membership before it serves its own. Members that start
        // together would wait a second for each other, so the relay refuses until the ID is known.
        let port = member.id.map(|_| member.peer_port.number);
        let route = Route { port, id: member.id, isolated: member.isolated };
        self.routes.send_modify(|routes| {
            routes.insert(member.name.clone(), route);
        });
        let mut members = self.lock();
        match members.iter_mut().find(|known| known.name == member.name) {
            Some(known) => *known = member.clone(),
            None => members.push(member.clone()),
        }
    }

    /// Records the members for the next run in this directory.
    pub(super) fn save(&self, stage: Stage) -> Result<(), Error> {
        let mut layout = self.layout.clone();
        layout.stage = stage;
        layout.members = self.lock().iter().map(|member| member.seat(&self.root)).collect();
        layout.save(&self.root)
    }

    pub(super) fn start_relay(
        &self,
        name: &str,
        listener: std::net::TcpListener,
    ) -> Result<(), Error> {
        let listener = listener.set_nonblocking(true).and_then(|()| listener.try_into());
        let listener = listener.map_err(Error::system("start a relay"))?;
        tokio::spawn(relay::serve(listener, name.to_owned(), self.routes.subscribe()));
        Ok(())
    }

    /// Starts a member's process, and waits until it has loaded its data.
    ///
    /// `membership` holds the flags that describe the cluster. `extra` overrides all other flags,
    /// and its paths are relative to `directory`.
    pub(super) async fn start_process(
        &self,
        member: &mut LocalMember,
        membership: &[String],
        extra: &[String],
        directory: Option<&Path>,
    ) -> Result<(), Error> {
        let quota = self.layout.quota_bytes.map(|bytes| format!("--quota-backend-bytes={bytes}"));
        let flags = [membership, quota.as_slice(), &self.options.flags, extra].concat();
        check_version(member, &flags)?;
        let has_run = member.process.is_some();
        let mut attempt = 1;
        loop {
            let mut command = member.command(&self.options, &flags);
            if let Some(directory) = directory {
                command.current_dir(directory);
            }
            let process = Arc::new(Process::spawn(command, &member.log, &self.watchdog)?);
            member.process = Some(Arc::clone(&process));
            self.store(member);
            if let Some(id) = wait_for_id(member, &process).await? {
                member.id = Some(id);
                self.store(member);
                return Ok(());
            }
            let lost_port =
                process.read_log().is_ok_and(|log| log.contains("address already in use"));
            if !lost_port || attempt == MAX_PORT_ATTEMPTS {
                return Err(process.exit_error(&member.name));
            }
            let keep_client_port = has_run || self.options.first_port.is_some();
            member.change_ports(keep_client_port).map_err(Error::system("open a port"))?;
            attempt += 1;
        }
    }

    /// Reports the member's current process if it ends without being told to.
    pub(super) fn monitor(&self, member: &LocalMember) {
        let Some(process) = member.process.clone() else { return };
        let name = member.name.clone();
        let report = self.options.report;
        tokio::spawn(async move {
            process.ended().await;
            if !process.was_told_to_end() {
                report(&process.exit_error(&name));
            }
        });
    }

    /// Returns whether the member's process has answered a client. Waits for at most `patience`.
    pub(super) async fn serves(&self, member: &LocalMember, patience: Duration) -> bool {
        let Some(process) = member.alive() else { return false };
        let tls = self.options.tls.as_ref().map_or_else(Tls::default, |files| Tls {
            ca: Some(files.ca.clone()),
            cert: Some(files.client.cert.clone()),
            key: Some(files.client.key.clone()),
            ..Tls::default()
        });
        let serves = process.has_served.load(Ordering::Relaxed)
            || probe::serves(member.endpoint(&self.options), tls, patience).await;
        process.has_served.fetch_or(serves, Ordering::Relaxed);
        serves
    }

    /// Returns each member, with what it reports if it answers.
    pub(super) async fn observe(&self) -> Vec<(LocalMember, Option<Observation>)> {
        let members = self.members();
        let observations = join_all(members.iter().map(LocalMember::observe)).await;
        members.into_iter().zip(observations).collect()
    }

    /// Waits until the cluster has [settled](super::settle), and returns that state.
    pub(super) async fn settle(&self) -> Result<Vec<(LocalMember, Option<Observation>)>, Error> {
        let deadline = Instant::now() + SETTLE_TIMEOUT;
        let mut settling = Settling::default();
        loop {
            let state = self.observe().await;
            let Some(reason) = self.pending(&state, &mut settling).await else { return Ok(state) };
            if Instant::now() >= deadline {
                return Err(Error::Timeout { seconds: SETTLE_TIMEOUT.as_secs(), reason });
            }
            sleep(SETTLE_POLL).await;
        }
    }

    async fn pending(
        &self,
        state: &[(LocalMember, Option<Observation>)],
        settling: &mut Settling,
    ) -> Option<String> {
        let silent = state.iter().find(|(member, seen)| member.is_running() && seen.is_none());
        if let Some((member, _)) = silent {
            return Some(format!("{} does not answer; see {}", member.name, member.log.display()));
        }
        let all: Vec<_> = state.iter().filter_map(|(_, seen)| seen.clone()).collect();
        if let Some(reason) = settling.pending(&all) {
            return Some(reason);
        }
        for (member, seen) in state {
            let must_serve = seen.as_ref().is_some_and(|seen| seen.has_quorum(&all));
            if must_serve && !self.serves(member, Duration::from_secs(5)).await {
                return Some(format!("{} does not serve clients", member.name));
            }
        }
        None
    }
}

/// Fails if the member's data is too new for its etcd.
fn check_version(member: &LocalMember, flags: &[String]) -> Result<(), Error> {
    // Skip the check, because with this flag etcd 3.4 joins a cluster of version 3.5.
    if flags::is_given(flags, "next-cluster-version-compatible") {
        return Ok(());
    }
    // Pass if the database cannot be read. etcd reports damage itself, and a new member has none.
    Facts::of_path(&member.data_dir)
        .map_or(Ok(()), |facts| facts.check(&member.data_dir, &member.etcd))
}

/// Waits until the member reports its ID. Returns `None` if the process ends first.
async fn wait_for_id(member: &LocalMember, process: &Process) -> Result<Option<u64>, Error> {
    let answer = async {
        loop {
            if let Some(metrics) = probe::metrics(member.metrics_port.number).await {
                return metrics.id;
            }
            sleep(START_POLL).await;
        }
    };
    tokio::select! {
        () = process.ended() => Ok(None),
        id = timeout(START_TIMEOUT, answer) => id.map(Some).map_err(|_| {
            process.signal(Signal::KILL);
            let reason = format!("{} did not start; see {}", member.name, member.log.display());
            Error::Timeout { seconds: START_TIMEOUT.as_secs(), reason }
        }),
    }
}

/// Asks a process to shut down, and kills it after `grace`. Returns whether it ended in time.
pub(super) async fn stop(process: &Process, grace: Duration) -> bool {
    process.signal(Signal::TERM);
    process.signal(Signal::CONT);
    let in_time = timeout(grace, process.ended()).await.is_ok();
    process.signal(Signal::KILL);
    process.ended().await;
    in_time
}
