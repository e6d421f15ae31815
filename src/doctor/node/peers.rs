//! Explains from the log why a member that starts does not reach its peers.

use std::collections::BTreeMap;
use std::net::IpAddr;

use super::findings::Findings;
use super::log::{Log, cite, on};
use super::member::ExaminedMember;
use super::membership::replace;
use crate::base::causes::{CauseGroup, CauseId};
use crate::base::excerpt::Url;
use crate::base::text::shell::quote_path;
use crate::client::Endpoint;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::{LogProblem, LogSpan};
use crate::doctor::StartForecast;
use crate::doctor::repair::{Fix, Procedure, RepairPlan, rescue};
use crate::format::schema::quorum;

pub(super) fn check(member: &ExaminedMember<'_>, log: &Log<'_>, found: &mut Findings) {
    let name = member.name;
    let mismatch = log.find(CauseId::ClusterIdMismatch);
    let is_alone = member.data().is_some() && !member.has_peers();
    if let Some(problem) = mismatch
        && (is_alone || log.lacks_quorum())
    {
        return other_cluster(member, problem, is_alone, found);
    }
    if is_alone && let Some(span) = log.misaddressed_message() {
        return same_cluster_id(member, span, found);
    }
    if member.is_running()
        && let Some(problem) = log.find(CauseId::LockedData)
    {
        let mut text = format!("{name} waits, because {} {}", problem.meaning, cite(problem));
        if let Some(process) = &member.lock_holder {
            text += &format!("; {process} holds the lock");
        }
        return found.fault(
            problem.kind,
            StartForecast::Hangs,
            text,
            Procedure::new(problem.next_step, []),
        );
    }
    if let Some(time) = log.receiving_since() {
        found.is_starting = true;
        found.warnings.push(format!(
            "{name} began to receive a snapshot from the leader{}, and serves no clients until it \
             has caught up",
            on(time)
        ));
    }
    let mut handshakes = log.ongoing().filter(|it| it.kind.is_in(CauseGroup::Tls));
    if log.lacks_quorum()
        && let Some(problem) = handshakes.find(|it| is_with_peer(member, log, it))
    {
        failed_tls(member, problem, found);
    } else if let Some(problem) = log.ongoing().find(|it| is_stalled_peer(member, it))
        && is_cut_off(member, log)
    {
        bad_network(member, problem, found);
    } else if log.lacks_quorum() {
        no_quorum(member, log, found);
    }
}

/// Returns the hosts in the peer URLs of the other voters.
fn peer_hosts(member: &ExaminedMember<'_>) -> Vec<String> {
    let peers = member.data().map(|data| data.other_voters()).unwrap_or_default();
    let urls = peers.iter().flat_map(|peer| &peer.peer_urls).flatten();
    urls.map(|url| Endpoint::parse(url, false).name).collect()
}

/// Returns whether the problem has `host` among its addresses. etcd logs an IPv6 address in
/// brackets.
fn is_from(problem: &LogProblem, host: &str) -> bool {
    problem.addresses.iter().any(|address| address.trim_matches(['[', ']']) == host)
}

/// Returns whether a peer connects, but its handshake never finishes. A peer that is down or frozen
/// makes no connection.
fn is_stalled_peer(member: &ExaminedMember<'_>, problem: &LogProblem) -> bool {
    // The log has only addresses. For a peer with a host name, accept any address that keeps
    // trying.
    let may_be_sender = |host: &String| {
        is_from(problem, host) || (host.parse::<IpAddr>().is_err() && problem.span.count > 2)
    };
    problem.kind == CauseId::StalledHandshake
        && !problem.on_client_port
        && peer_hosts(member).iter().any(may_be_sender)
}

/// Returns whether the member has lost the quorum, or its links to all peers. Small packets can
/// still pass, so the member may keep its leader, and log no lost quorum.
fn is_cut_off(member: &ExaminedMember<'_>, log: &Log<'_>) -> bool {
    if let Some(view) = member.state.cluster.view {
        return !view.has_quorum;
    }
    let peers = member.data().map_or(0, |data| data.other_voters().len());
    log.lacks_quorum() || broken_links(log).len() >= peers
}

fn bad_network(member: &ExaminedMember<'_>, problem: &LogProblem, found: &mut Findings) {
    let name = member.name;
    let text = format!(
        "the network cuts {name} off: its peers connect from {}, but their TLS handshakes stall {}",
        problem.addresses.join(", "),
        found.cite(problem)
    );
    let repair = format!(
        "Keep the data, and restart no member. Check the network path between {name} and its \
         peers for a wrong MTU, packet loss or a firewall. Then run the doctor again."
    );
    found.fault(problem.kind, StartForecast::Unknown, text, Procedure::new(repair, []).complete());
}

/// Returns the latest error of each peer that the member cannot reach.
fn broken_links<'a>(log: &Log<'a>) -> BTreeMap<&'a str, &'a LogProblem> {
    let mut errors: Vec<_> = log
        .ongoing()
        .filter(|it| it.kind.is_in(CauseGroup::Tls) || it.kind == CauseId::UnreachablePeer)
        .collect();
    errors.sort_by_key(|problem| problem.span.last);
    errors.into_iter().filter_map(|problem| Some((problem.peer.as_deref()?, problem))).collect()
}

/// Tells a peer's failed handshake from that of a client or a port scanner.
fn is_with_peer(member: &ExaminedMember<'_>, log: &Log<'_>, problem: &LogProblem) -> bool {
    /// Fewer failures are not from a peer, which dials ten times a second.
    const MIN_ATTEMPTS: u64 = 10;
    if problem.peer.is_some() {
        return true;
    }
    if problem.span.count < MIN_ATTEMPTS || problem.on_client_port {
        return false;
    }
    // Before the member has joined, every handshake is a peer's, because the client port makes none
    // yet.
    log.never_joined() || peer_hosts(member).iter().any(|host| is_from(problem, host))
}

fn other_cluster(
    member: &ExaminedMember<'_>,
    problem: &LogProblem,
    is_alone: bool,
    found: &mut Findings,
) {
    let name = member.name;
    if member.is_empty {
        let text = format!(
            "{name} has no data, and derives another cluster ID than its peers {}",
            cite(problem)
        );
        let compare = Procedure::new(
            "Compare --initial-cluster and --initial-cluster-token on all members. If the \
             cluster is new, make them equal, rename this member's `member` directory, restart \
             it, and skip the rest. If the others have served without it, replace it.",
            [],
        );
        return found.fault(
            problem.kind,
            StartForecast::Hangs,
            text,
            compare.then(replace(member, problem.kind)),
        );
    }
    let (effect, state) = if is_alone {
        (
            StartForecast::Starts,
            "forms its own cluster, and members of another cluster still dial it",
        )
    } else {
        (StartForecast::Hangs, "and its peers belong to different clusters")
    };
    let text = format!("{name} {state} {}", cite(problem));
    found.fault(problem.kind, effect, text, join_other_cluster(member));
}

/// Reports a split in which both clusters have the same ID. A cluster's first member derives that
/// ID again if it starts without its data.
fn same_cluster_id(member: &ExaminedMember<'_>, span: &LogSpan, found: &mut Findings) {
    let text = format!(
        "{} forms its own cluster, and another cluster with the same ID still dials it ({}:{})",
        member.name, span.file, span.line
    );
    found.fault(CauseId::SplitCluster, StartForecast::Starts, text, join_other_cluster(member));
}

fn join_other_cluster(member: &ExaminedMember<'_>) -> Procedure {
    let name = member.name;
    let decide = format!(
        "Keep clients away from {name}. If you have just restored all members, their backups or \
         flags differed. If the others have a quorum, restore {name} again from the same backup \
         file, with the same flags, and skip the rest. If none has a quorum, do that on every host. \
         If you restored only {name} on purpose, keep it and replace the others instead."
    );
    Procedure::new(decide, []).then(replace(member, CauseId::ClusterIdMismatch))
}

fn failed_tls(member: &ExaminedMember<'_>, problem: &LogProblem, found: &mut Findings) {
    let ExaminedMember { name, settings, .. } = member;
    let is_valid = found.ruled_out.contains(&CauseId::OwnCertificateRejected);
    let is_renewed =
        member.tls_files().iter().any(|file| member.has_changed(file, problem.span.last));
    if is_valid && is_renewed {
        return found.warnings.push(format!(
            "{name}'s certificates have changed since its last failed handshake{}; restart it if \
             it has not joined",
            on(problem.span.last)
        ));
    }
    let peer = problem.peer.clone().unwrap_or_else(|| problem.addresses.join(", "));
    let is_distrust = problem.kind == CauseId::OwnCertificateRejected
        || problem.detail.as_ref().is_some_and(|it| it.contains("unknown authority"));
    let (text, repair) = match settings.path(Flag::PeerTrustedCaFile) {
        Ok(Some(ca)) if is_valid && is_distrust => (
            format!(
                "{name} probably has another CA than its peers: its peer certificate is valid \
                 under {}, but handshakes with {peer} fail",
                ca.display()
            ),
            Procedure::new(
                "Compare this checksum on all nodes.",
                [format!("sha256sum {}", quote_path(&ca))],
            )
            .then(Procedure::new(
                "Give the node that differs the cluster's CA certificate, reissue its peer \
                 and server certificates from that CA, and restart it. Keep its data. If none \
                 differs, restart the members one at a time, because etcd reads its CA files \
                 only at its start.",
                [],
            )),
        ),
        _ => (
            format!("{name} cannot connect with {peer}: {}", problem.meaning),
            Procedure::new(problem.next_step, []),
        ),
    };
    found.fault(problem.kind, StartForecast::Hangs, format!("{text} {}", cite(problem)), repair);
}

/// Reports a member whose only error is a timeout while joining. That does not show whether the
/// others have a quorum, so the repair asks them.
fn not_joined(member: &ExaminedMember<'_>, problem: &LogProblem, found: &mut Findings) {
    let start = member.log.as_ref().and_then(|log| log.member.last_start.as_ref());
    let seen = match start.map_or(0, |start| start.transfers) {
        0 | 1 => "no broken link or election".to_owned(),
        count => format!("that it began to receive a snapshot {count} times"),
    };
    let text = format!(
        "{} has not joined its cluster, and its log shows {seen} {}",
        member.name,
        cite(problem)
    );
    let repair = RepairPlan::note(
        "Keep this member's data. If it was just added or was down for long, it may still be \
         catching up.",
    )
    .then(open_peer_port(member))
    .then(RepairPlan::ekctl(
        "Ask the other members whether they have a quorum and reach its peer URL.",
        [Fix::Diagnose],
    ));
    let repair = member.connection().via_peers(repair).complete();
    found.fault(CauseId::NotJoined, StartForecast::Unknown, text, repair);
}

/// Asks the user to check the way from the peers to this member, because its own log does not show
/// that they cannot connect.
fn open_peer_port(member: &ExaminedMember<'_>) -> RepairPlan {
    let urls = member.peer_urls();
    if urls.is_empty() {
        return RepairPlan::empty();
    }
    RepairPlan::manual(format!(
        "Check that --listen-peer-urls and the firewall let the other members connect to {}. The \
         leader sends a snapshot only to that address.",
        Url::join(&urls, ", ")
    ))
}

fn no_quorum(member: &ExaminedMember<'_>, log: &Log<'_>, found: &mut Findings) {
    if let Some(problem) = log.find(CauseId::NotJoined)
        && log.ongoing().all(|it| it.kind == problem.kind || !it.kind.is_in(CauseGroup::Peers))
    {
        return not_joined(member, problem, found);
    }
    let mut text = format!("{} had no quorum{}", member.name, on(log.member.last));
    let voters = member.data().map(|data| data.voters()).unwrap_or_default();
    if !voters.is_empty() {
        text += &format!(": it needs {} of {} voters", quorum(voters.len()), voters.len());
    }
    for (peer, problem) in broken_links(log) {
        text += &format!("; it cannot reach {peer} at its peer URL {}", found.cite(problem));
    }
    let unnamed = voters.iter().filter(|voter| voter.name.as_ref().is_none_or(String::is_empty));
    for urls in unnamed.map(|voter| voter.peer_url_list()).filter(|urls| !urls.is_empty()) {
        text += &format!("; the voter at {} was added, but has not started", Url::join(&urls, ","));
    }
    if member.is_running()
        && let Some(plan) = rescue(&member.for_repair().site)
    {
        let repair = member.connection().via_member(plan).complete();
        return found.fault(CauseId::LostQuorum, StartForecast::Unknown, text, repair);
    }
    let mut repair = String::from(
        "Keep this member's data. Start the other members; `sudo ekutl doctor` on their nodes \
         says why they are down. If they run, open the network between the peer URLs in both \
         directions.",
    );
    if member.data().is_some() {
        repair += " Only if no majority can ever start, because data is lost or an added peer URL \
                               is wrong, run `ekutl doctor --quorum-lost DIR...` on all data directories that \
                               are left.";
    }
    found.fault(CauseId::LostQuorum, StartForecast::Unknown, text, Procedure::new(repair, []));
}
