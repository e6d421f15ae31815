//! The state of a cluster, as `ekd cluster status` shows it. These types are its JSON format.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::member::LocalMember;
use super::process::State;
use super::settle::Observation;
use super::supervisor::Supervisor;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Status {
    pub(crate) data_dir: PathBuf,
    /// The member that leads and can reach a majority.
    pub(crate) leader: Option<String>,
    pub(crate) members: Vec<MemberStatus>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct MemberStatus {
    pub(crate) name: String,
    pub(crate) id: Option<String>,
    /// `running`, `paused`, `stopped` by a command, or `exited` by itself.
    pub(crate) state: String,
    pub(crate) isolated: bool,
    /// `leader`, `follower`, `learner` or `leaderless`, if the member answers.
    pub(crate) role: Option<String>,
    pub(crate) revision: Option<i64>,
    pub(crate) version: String,
    pub(crate) endpoint: String,
    pub(crate) peer_url: String,
    pub(crate) pid: Option<u32>,
    pub(crate) data_dir: PathBuf,
    pub(crate) log: PathBuf,
    /// How the member exited by itself, with the relevant part of its log.
    pub(crate) error: Option<String>,
}

impl Status {
    pub(super) fn new(
        supervisor: &Supervisor,
        state: &[(LocalMember, Option<Observation>)],
    ) -> Self {
        let all: Vec<_> = state.iter().filter_map(|(_, seen)| seen.clone()).collect();
        let leader = all.iter().find(|seen| seen.metrics.is_leader && seen.has_quorum(&all));
        Self {
            data_dir: supervisor.root.clone(),
            leader: leader.map(|leader| leader.name.clone()),
            members: state
                .iter()
                .map(|(member, seen)| describe(supervisor, member, seen.as_ref()))
                .collect(),
        }
    }

    /// Returns the client URLs of all members. Those of members that are down come last.
    pub(crate) fn endpoints(&self) -> Vec<&str> {
        let mut members: Vec<_> = self.members.iter().collect();
        members.sort_by_key(|member| member.pid.is_none());
        members.into_iter().map(|member| &*member.endpoint).collect()
    }
}

fn describe(
    supervisor: &Supervisor,
    member: &LocalMember,
    seen: Option<&Observation>,
) -> MemberStatus {
    let process = member.process.as_deref();
    let exited = process.filter(|process| process.has_ended() && !process.was_told_to_end());
    let state = if exited.is_some() {
        "exited"
    } else {
        match process.map(|process| process.state()) {
            Some(State::Running) => "running",
            Some(State::Paused) => "paused",
            Some(State::Ended(_)) | None => "stopped",
        }
    };
    MemberStatus {
        name: member.name.clone(),
        id: member.id.map(|id| format!("{id:x}")),
        state: state.to_owned(),
        isolated: member.isolated,
        role: seen.map(|seen| role(seen).to_owned()),
        revision: seen.map(|seen| seen.metrics.revision),
        version: member.etcd.version.to_string(),
        endpoint: member.endpoint(&supervisor.options),
        peer_url: member.peer_url.clone(),
        pid: member.alive().map(|process| process.pid),
        data_dir: member.data_dir.clone(),
        log: member.log.clone(),
        error: exited.map(|process| process.exit_error(&member.name).to_string()),
    }
}

fn role(seen: &Observation) -> &'static str {
    if seen.metrics.is_leader {
        "leader"
    } else if !seen.metrics.has_leader {
        "leaderless"
    } else if seen.is_voter() {
        "follower"
    } else {
        "learner"
    }
}
