//! What the control commands do.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use rustix::process::Signal;
use serde::{Deserialize, Serialize};

use super::binary::Etcd;
use super::control::{Reply, Request};
use super::data::has_data;
use super::directory::{self, Seat, Stage};
use super::error::Error;
use super::flags;
use super::member::LocalMember;
use super::ports::Port;
use super::process::State;
use super::status::Status;
use super::supervisor::{self, Supervisor};
use crate::format::schema;

/// The word that selects the current leader in place of a name.
const LEADER: &str = "leader";
/// etcd waits up to 7 s for a successor, and as long again for open requests.
const STOP_GRACE: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum Action {
    Status,
    Kill,
    Stop,
    Start(StartOptions),
    Pause,
    Resume,
    Isolate,
    Heal,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct StartOptions {
    /// The program that the member runs from now on.
    pub(crate) etcd: Option<PathBuf>,
    /// Flags for this start. A `--data-dir` among them also applies to later starts.
    pub(crate) flags: Vec<String>,
    /// The directory that paths in `flags` are relative to.
    pub(crate) current_dir: PathBuf,
}

impl Supervisor {
    /// Carries out a control command.
    pub(super) async fn handle(self: &Arc<Self>, request: Request) -> Result<Reply, Error> {
        let names = match request.action {
            Action::Status => Vec::new(),
            _ => self.act(&request).await?,
        };
        let state = if request.wait { self.settle().await? } else { self.observe().await };
        if matches!(request.action, Action::Start(_)) {
            for name in &names {
                if let Some(process) = self.member(name)?.process
                    && process.has_ended()
                {
                    return Err(process.exit_error(name));
                }
            }
        }
        Ok(Reply { affected: names, status: Status::new(self, &state) })
    }

    /// Applies the action, and returns the names of the members that it selected.
    async fn act(self: &Arc<Self>, request: &Request) -> Result<Vec<String>, Error> {
        // These do not wait for their turn, so that they can end a `start` or `stop` that hangs.
        let is_urgent = matches!(request.action, Action::Kill | Action::Heal | Action::Resume);
        let mut turn = match request.member.as_deref() {
            member if is_urgent && member != Some(LEADER) => None,
            _ => Some(self.turn.lock().await),
        };
        let names = match (request.member.as_deref(), &mut turn) {
            (Some(LEADER), Some(former)) => {
                vec![self.select_leader(&request.action, former).await?]
            }
            (Some(name), _) => vec![name.to_owned()],
            (None, _) => self.select_all(&request.action).await,
        };
        // Continue after an error, so that one member that fails to start does not keep the others
        // down.
        let mut outcome = Ok(());
        for name in &names {
            outcome = outcome.and(match &request.action {
                Action::Start(options) => self.start(name, options).await,
                action => self.disturb(self.member(name)?, action).await,
            });
        }
        outcome.map(|()| names)
    }

    /// Selects every member with the fault that `action` ends. A removed member stays down.
    async fn select_all(&self, action: &Action) -> Vec<String> {
        let mut members = self.members();
        members.retain(|member| undoes(action, member));
        if matches!(action, Action::Start(_))
            && let Some(listed) = self.membership().await
        {
            members
                .retain(|member| listed.iter().any(|it| it.peer_urls.contains(&member.peer_url)));
        }
        members.into_iter().map(|member| member.name).collect()
    }

    /// A member that is down, paused or isolated no longer leads. So that `resume leader` undoes
    /// `pause leader`, such a command selects the latest former leader that has that fault.
    async fn select_leader(
        &self,
        action: &Action,
        former: &mut Vec<String>,
    ) -> Result<String, Error> {
        if matches!(action, Action::Start(_) | Action::Resume | Action::Heal) {
            let has_fault = |name: &&String| self.member(name).is_ok_and(|it| undoes(action, &it));
            return former.iter().rfind(has_fault).cloned().ok_or(Error::NoFormerLeader);
        }
        // Wait for the cluster to settle, because an election may be in progress.
        let leader = Status::new(self, &self.settle().await?).leader.ok_or(Error::NoLeader)?;
        former.retain(|name| *name != leader);
        former.push(leader.clone());
        Ok(leader)
    }

    async fn disturb(&self, member: LocalMember, action: &Action) -> Result<(), Error> {
        match (action, member.alive()) {
            (Action::Isolate | Action::Heal, _) => {
                self.store_with_isolation(&member, matches!(action, Action::Isolate));
            }
            (Action::Pause | Action::Resume, None) => return Err(Error::NotRunning(member.name)),
            (Action::Pause, Some(process)) => {
                process.signal(Signal::STOP);
                process.leaves(State::Running).await;
            }
            (Action::Resume, Some(process)) => process.signal(Signal::CONT),
            (Action::Kill, Some(process)) => {
                process.signal(Signal::KILL);
                process.ended().await;
            }
            (Action::Stop, Some(process)) => {
                if !supervisor::stop(process, STOP_GRACE).await {
                    let reason = format!("{} did not shut down, and was killed", member.name);
                    return Err(Error::Timeout { seconds: STOP_GRACE.as_secs(), reason });
                }
            }
            (Action::Kill | Action::Stop, None) | (Action::Status | Action::Start(_), _) => {}
        }
        Ok(())
    }

    async fn start(self: &Arc<Self>, name: &str, options: &StartOptions) -> Result<(), Error> {
        flags::check_for_member(&options.flags)?;
        let mut member = match self.member(name) {
            Ok(member) if member.alive().is_some() => {
                return Err(Error::AlreadyRunning(member.name));
            }
            Ok(member) => member,
            Err(unknown) => self.adopt(name).await?.ok_or(unknown)?,
        };
        if let Some(path) = options.etcd.clone() {
            let shared = Arc::clone(self);
            let probe =
                move || Etcd::probe(path, &shared.options.hidden_variables, &shared.watchdog);
            member.etcd =
                tokio::task::spawn_blocking(probe).await.map_err(|_| Error::NoReply)??;
        }
        if let Some(path) = flags::value(&options.flags, "data-dir") {
            member.data_dir = options.current_dir.join(path);
        }
        self.check_overrides(&member, &options.flags)?;
        let membership =
            if has_data(&member.data_dir) || flags::is_given(&options.flags, "initial-cluster") {
                Vec::new()
            } else {
                self.join(&mut member).await?
            };
        let directory = (!options.flags.is_empty()).then_some(&*options.current_dir);
        let before = self.member(name).ok();
        let started = self.start_process(&mut member, &membership, &options.flags, directory).await;
        if let (Err(_), Some(before)) = (&started, before) {
            // Restore the old program and directory, so that a plain `start` brings the member
            // back.
            let current = self.member(name)?;
            self.store(&LocalMember { etcd: before.etcd, data_dir: before.data_dir, ..current });
        }
        started?;
        self.monitor(&member);
        self.save(Stage::Started)
    }

    /// Rejects flags with which the start would hang.
    fn check_overrides(&self, member: &LocalMember, given: &[String]) -> Result<(), Error> {
        let refuse = |name: &str, reason| Err(Error::ManagedFlag { name: name.to_owned(), reason });
        let own_url = member.endpoint(&self.options);
        if flags::value(given, "listen-client-urls")
            .is_some_and(|urls| urls.split(',').all(|url| url != own_url))
        {
            return refuse(
                "listen-client-urls",
                "it lacks the endpoint that `ekd cluster status` shows",
            );
        }
        let path = std::fs::canonicalize(&member.data_dir).ok();
        let uses_path = |other: &LocalMember| {
            other.alive().is_some() && other.data_dir.canonicalize().ok() == path
        };
        if path.is_some() && self.members().iter().any(uses_path) {
            return refuse("data-dir", "another member is running in that directory");
        }
        Ok(())
    }

    /// Returns the membership as the leader knows it, or else as any running member does.
    async fn membership(&self) -> Option<Vec<schema::Member>> {
        let seen = self.observe().await.into_iter().filter_map(|(_, seen)| seen);
        let best = seen.max_by_key(|seen| (!seen.isolated, seen.metrics.is_leader));
        best.map(|seen| seen.membership.members)
    }

    /// Finds the member that was added with a new peer URL, and starts a relay there for `name`.
    fn relay_added(&self, name: &str, listed: &[schema::Member]) -> Result<Option<String>, Error> {
        let known = self.members();
        let unstarted = listed.iter().filter(|member| member.name.is_empty());
        let mut urls = unstarted.filter_map(|member| member.peer_urls.first());
        let mut next = || urls.find(|url| known.iter().all(|known| known.peer_url != **url));
        match (next(), next()) {
            (None, _) => Ok(None),
            (Some(url), None) => {
                self.start_relay(name, directory::listen(name, url)?)?;
                Ok(Some(url.clone()))
            }
            (Some(_), Some(_)) => Err(Error::SeveralAdded(name.to_owned())),
        }
    }

    /// Takes on the member that `member add` has announced, if there is one.
    async fn adopt(&self, name: &str) -> Result<Option<LocalMember>, Error> {
        // Allow only plain characters, because the name becomes part of two file names and of
        // `--initial-cluster`.
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        if name.is_empty() || name == "fixtures" || !name.bytes().all(is_plain) {
            return Err(Error::InvalidName(name.to_owned()));
        }
        let port = Port::assigned(self.options.first_port, name)?;
        let listed = self.membership().await.unwrap_or_default();
        let Some(peer_url) = self.relay_added(name, &listed)? else { return Ok(None) };
        let seat =
            Seat { name: name.to_owned(), peer_url, client_port: None, data_dir: name.into() };
        let member = LocalMember::new(seat, port, &self.root, &self.options.etcd);
        let member = member.map_err(Error::system("open a port"))?;
        self.store(&member);
        Ok(Some(member))
    }

    /// Returns the flags with which a member without data joins the running members.
    async fn join(&self, member: &mut LocalMember) -> Result<Vec<String>, Error> {
        let refuse = |member: &LocalMember, reason| Error::CannotJoin {
            name: member.name.clone(),
            data_dir: member.data_dir.clone(),
            peer_url: member.peer_url.clone(),
            reason,
        };
        let listed =
            self.membership().await.ok_or_else(|| refuse(member, "no member is running"))?;
        let find = |url: &String| listed.iter().find(|entry| entry.peer_urls.contains(url));
        if find(&member.peer_url).is_none()
            && let Some(url) = self.relay_added(&member.name, &listed)?
        {
            member.peer_url = url;
            self.store(&LocalMember {
                peer_url: member.peer_url.clone(),
                ..self.member(&member.name)?
            });
        }
        let own = find(&member.peer_url).ok_or_else(|| refuse(member, "is not a member"))?;
        // Raft would expect this member to have the entries that it has acknowledged.
        if !own.name.is_empty() {
            return Err(refuse(
                member,
                "is still a member; check the path, or remove the member first",
            ));
        }
        member.id = Some(own.id);
        let pairs = listed.iter().flat_map(|entry| {
            // Names in this flag only group URLs, so the others can go by their IDs.
            let name =
                if entry.id == own.id { member.name.clone() } else { format!("{:x}", entry.id) };
            entry.peer_urls.iter().map(move |url| format!("{name}={url}"))
        });
        let cluster = format!("--initial-cluster={}", pairs.collect::<Vec<_>>().join(","));
        Ok(vec![cluster, "--initial-cluster-state=existing".to_owned()])
    }
}

/// Returns whether `action` ends a fault that `member` has.
fn undoes(action: &Action, member: &LocalMember) -> bool {
    match action {
        Action::Start(_) => member.alive().is_none(),
        Action::Resume => member.alive().is_some() && !member.is_running(),
        Action::Heal => member.isolated,
        _ => false,
    }
}
