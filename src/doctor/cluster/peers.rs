//! Checks that each voter can reach the leader, and that the members agree on who the members are.
//!
//! A status reply proves neither. A follower receives the leader's messages on connections that it
//! opened itself, so it can keep up while nothing that it sends arrives.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;

use super::activity::transfer;
use super::checks::{ClusterCheck, note_unchecked};
use super::finding::ClusterFinding;
use super::membership::without;
use super::survey::{ClusterSurvey, SurveyedMember, alternatives, names};
use crate::base::excerpt::Url;
use crate::client::Client;
use crate::client::members::display_name;
use crate::doctor::DoctorSeverity;
use crate::ops::survey::{Liveness, MemberEvidence};
use crate::pb::etcdserverpb as pb;

/// Lists that differ are requested again after this time, because a change may be in progress.
const LIST_RETRY_DELAY: Duration = Duration::from_millis(500);

/// What one member reports about its peers.
#[derive(Debug, Default)]
pub(super) struct PeerState {
    /// The result of a linearizable read. `None` for a learner or a member without a leader.
    pub(super) read: Option<Result<(), String>>,
    pub(super) probe: Option<Liveness>,
    /// The member's own list, if it served the read. The list of any other member may be outdated.
    pub(super) members: Option<Vec<pb::Member>>,
}

/// Fills in the `PeerState` of the reachable members.
pub(super) async fn examine(client: &Client, members: &mut [SurveyedMember]) {
    join_all(members.iter_mut().map(async |member| {
        let probe = member.probe(client);
        let Ok(state) = &mut member.state else { return };
        if !member.is_learner && state.status.leader != 0 {
            state.peers.read =
                Some(probe.read().await.required().map(drop).map_err(|gap| gap.reason));
        }
    }))
    .await;
    fetch_lists(client, members).await;
    if !list_differences(members).is_empty() {
        tokio::time::sleep(LIST_RETRY_DELAY).await;
        fetch_lists(client, members).await;
    }
}

async fn fetch_lists(client: &Client, members: &mut [SurveyedMember]) {
    join_all(members.iter_mut().map(async |member| {
        let probe = member.probe(client);
        let Ok(state) = &mut member.state else { return };
        if state.peers.read == Some(Ok(())) {
            state.peers.members = match probe.member_list(true).await {
                MemberEvidence::Found(list) => Some(list.into_reply().members),
                // `member_lists` names the members without a list.
                MemberEvidence::Missing(_) => None,
            };
        }
    }))
    .await;
}

pub(super) fn reads(survey: &ClusterSurvey) -> Vec<ClusterFinding> {
    let finding =
        |severity, message: String| ClusterFinding::new(ClusterCheck::Reads, severity, message);
    let mut findings = Vec::new();
    for (member, state) in survey.reachable() {
        let Some(Err(reason)) = &state.peers.read else { continue };
        if let Some(found) = transfer(survey, member, ClusterCheck::Reads) {
            findings.push(found);
            continue;
        }
        let message =
            format!("{} has a leader, but serves no linearizable read: {reason}", member.name);
        findings.push(finding(DoctorSeverity::Error, message).hint(format!(
            "keep clients away from it; check its disk, and that the other members can reach {}",
            Url::join(&member.peer_urls, ", ")
        )));
    }
    if findings.is_empty() {
        let served = current_voters(survey);
        let voters = survey.members.iter().filter(|member| !member.is_learner);
        findings.push(match served[..] {
            [] => finding(DoctorSeverity::Skipped, "no reachable voter has a leader".to_owned()),
            _ => note_unchecked(
                finding(
                    DoctorSeverity::Ok,
                    format!("linearizable reads work on {}", names(&served)),
                ),
                &without(voters, &served),
            ),
        });
    }
    findings
}

/// Reports the voters that serve reads, but have not completed the raft probe.
pub(super) fn writes(survey: &ClusterSurvey) -> Vec<ClusterFinding> {
    let mut stalled = Vec::new();
    let mut findings = Vec::new();
    for (member, state) in survey.reachable().filter(|(_, it)| it.peers.read == Some(Ok(()))) {
        match &state.peers.probe {
            Some(Liveness::Fails(reason)) => stalled.push((reason, member)),
            Some(Liveness::Unknown(gap)) => {
                findings.push(ClusterFinding::new(
                    ClusterCheck::Writes,
                    DoctorSeverity::Skipped,
                    gap.to_string(),
                ));
            }
            _ => {}
        }
    }
    // Say nothing if a lagging voter keeps the others from committing. The quorum check names that
    // voter.
    let has_commit = survey.reachable().any(|(_, it)| it.peers.probe == Some(Liveness::Works));
    let waits_for_lagging_voter =
        !has_commit && survey.members.iter().any(|member| survey.lag_of(member).is_some());
    if !waits_for_lagging_voter && let Some((reason, _)) = stalled.first() {
        let members: Vec<_> = stalled.iter().map(|(_, member)| *member).collect();
        let message = format!(
            "reads work on {}, but a request through raft fails: {reason}",
            names(&members)
        );
        findings
            .push(ClusterFinding::new(ClusterCheck::Writes, DoctorSeverity::Error, message).hint(
            "run `sudo ekutl doctor` on each of those nodes; a member skips new writes if it has \
             lost its WAL, or if its database is a copy of a later one",
        ));
    }
    findings
}

fn current_voters(survey: &ClusterSurvey) -> Vec<&SurveyedMember> {
    let served = survey.reachable().filter(|(_, state)| state.peers.read == Some(Ok(())));
    served.map(|(member, _)| member).collect()
}

pub(super) fn member_lists(survey: &ClusterSurvey) -> ClusterFinding {
    let finding = |severity, message: String| {
        ClusterFinding::new(ClusterCheck::Membership, severity, message)
    };
    let differences = list_differences(&survey.members);
    if !differences.is_empty() {
        let message = format!("the member lists differ: {}", differences.join("; "));
        return finding(DoctorSeverity::Error, message).hint(
            "the members may not agree on a quorum, so change no member and continue no upgrade; \
             `ekutl doctor DATA_DIR` shows what each one has stored",
        );
    }
    let listed = survey.reachable().filter(|(_, state)| state.peers.members.is_some());
    let listed: Vec<_> = listed.map(|(member, _)| member).collect();
    if listed.len() < 2 {
        return finding(
            DoctorSeverity::Skipped,
            "there is no second list to compare with".to_owned(),
        );
    }
    let mut message = format!("{} have the same members and peer URLs", names(&listed));
    if survey.zombie_gap.is_some() {
        message += &format!(
            "; cannot tell whether {} is a zombie member",
            alternatives(&survey.unreachable())
        );
    }
    note_unchecked(finding(DoctorSeverity::Ok, message), &without(&survey.members, &listed))
}

/// Describes each member that the lists disagree on.
pub(super) fn list_differences(members: &[SurveyedMember]) -> Vec<String> {
    let lists = members.iter().filter_map(|member| {
        Some((member.name.as_str(), member.state.as_ref().ok()?.peers.members.as_ref()?))
    });
    let all = lists.clone().flat_map(|(_, list)| list);
    let subjects: BTreeMap<_, _> = all.map(|member| (member.id, display_name(member))).collect();
    let mut differences = Vec::new();
    for (id, name) in subjects {
        let mut versions: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for (holder, list) in lists.clone() {
            let entry = list.iter().find(|member| member.id == id);
            versions.entry(describe_entry(entry)).or_default().push(holder);
        }
        if versions.len() > 1 {
            let parts = versions.iter().map(|(what, by)| format!("{what} on {}", by.join(", ")));
            let parts = parts.collect::<Vec<_>>().join(", but ");
            differences.push(format!("{name} ({id:x}) is {parts}"));
        }
    }
    differences
}

fn describe_entry(entry: Option<&pb::Member>) -> String {
    let Some(member) = entry else { return "missing".to_owned() };
    let role = if member.is_learner { "learner" } else { "voter" };
    let urls: BTreeSet<_> = member.peer_ur_ls.iter().map(|url| Url::new(url).to_string()).collect();
    format!("a {role} at {}", Vec::from_iter(urls).join(" and "))
}

/// Reports a running member whose recorded peer URL leads nowhere, as after a restore on a new host.
///
/// A firewall often keeps this machine from all peer URLs. A failure therefore counts only if
/// another peer URL works, or if no second voter shows that the members can reach each other.
pub(super) fn peer_urls(survey: &ClusterSurvey) -> ClusterFinding {
    let finding =
        |severity, message: &str| ClusterFinding::new(ClusterCheck::PeerUrls, severity, message);
    if survey.members.len() < 2 {
        return finding(DoctorSeverity::Skipped, "there is no second member");
    }
    let mut open = Vec::new();
    let mut closed = Vec::new();
    for (member, _) in survey.reachable() {
        match &member.peer_port.connection {
            Some(Ok(())) => open.push(member),
            Some(Err(why)) => closed.push(format!("{} ({why})", member.name)),
            None => {}
        }
    }
    if closed.is_empty() && !open.is_empty() {
        let found = finding(DoctorSeverity::Ok, &format!("{} accept connections", names(&open)));
        return note_unchecked(found, &without(&survey.members, &open));
    }
    let is_untried = closed.is_empty();
    if open.is_empty() && (is_untried || survey.is_outside() || current_voters(survey).len() > 1) {
        return finding(DoctorSeverity::Skipped, "this machine cannot reach the peer URLs");
    }
    let list = closed.join(", ");
    finding(DoctorSeverity::Warning, &format!("cannot connect to the peer URL of {list}")).hint(
        "unless a firewall blocks only this machine, no member can reach it either; if it \
         listens elsewhere now, run `ekctl member update NAME --peer-urls URL` for a \
         voter, or add a learner anew",
    )
}
