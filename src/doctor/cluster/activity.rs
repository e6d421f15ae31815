//! Checks the elections, the links between the members and the load, from the metrics.

use super::checks::{ClusterCheck, note_unchecked};
use super::disk::{is_paused, slowness};
use super::finding::ClusterFinding;
use super::survey::{ClusterSurvey, State, SurveyedMember, names};
use crate::base::causes::CauseId;
use crate::base::excerpt::Url;
use crate::base::text::count;
use crate::base::text::size::humanize;
use crate::client::prometheus::Histogram;
use crate::deployment::server_log::MAX_TRANSFERS;
use crate::doctor::DoctorSeverity;
use crate::doctor::elections::many_elections;
use crate::ops::survey::Sample;

const LEADER_CHANGES: &str = "etcd_server_leader_changes_seen_total";
const ROUND_TRIP: &str = "etcd_network_peer_round_trip_time_seconds";
const MESSAGES_SENT: &str = "grpc_server_msg_sent_total";
const FAILED_TRANSFERS: &str = "etcd_network_snapshot_send_failures";
const RECENT: &str = "during the sample";

/// The limit of etcd's own alert, in seconds.
const MAX_ROUND_TRIP: f64 = 0.15;
/// With fewer round trips, a link is not judged. etcd records a moving average, whose first value
/// includes the wait for the peer to start.
const MIN_ROUND_TRIPS: u64 = 4;
const HEAVY_BYTES_PER_SECOND: f64 = 10e6;
const LARGE_REPLY_BYTES: u64 = 256 << 10;
const SNAPSHOT_CHUNK_BYTES: u64 = 32 << 10;
const MANY_SLOW_REQUESTS: u64 = 3;

/// Returns the finding of a check that found nothing in the samples.
fn passed(survey: &ClusterSurvey, check: ClusterCheck, message: &str) -> ClusterFinding {
    let missing: Vec<_> = survey.members.iter().filter(|it| it.sample().is_none()).collect();
    if missing.len() == survey.members.len() {
        return ClusterFinding::new(
            check,
            DoctorSeverity::Skipped,
            "there is no sample of the metrics",
        );
    }
    note_unchecked(ClusterFinding::new(check, DoctorSeverity::Ok, message), &missing)
}

pub(super) fn elections(survey: &ClusterSurvey, now: i64) -> ClusterFinding {
    let limit = many_elections(survey.voter_ids().len());
    let views =
        survey.reachable().filter_map(|(member, state)| leader_changes(member, state, limit, now));
    let finding =
        |severity, message: String| ClusterFinding::new(ClusterCheck::Elections, severity, message);
    let Some((is_frequent, _, message)) = views.max() else {
        return finding(DoctorSeverity::Skipped, "no member reports its leader changes".to_owned());
    };
    if is_frequent {
        return finding(DoctorSeverity::Warning, message).hint(
            "each election interrupts writes; unless maintenance explains them, look for disk \
             stalls, a CPU limit or packet loss at the times that the logs show",
        );
    }
    let is_unread = |member: &&SurveyedMember| member.state.is_err() || member.metrics.is_none();
    let unread: Vec<_> = survey.members.iter().filter(is_unread).collect();
    note_unchecked(finding(DoctorSeverity::Ok, message), &unread)
}

/// Returns whether the leader changes that a member saw reach `limit`, their number, and a message.
fn leader_changes(
    member: &SurveyedMember,
    state: &State,
    limit: u64,
    now: i64,
) -> Option<(bool, u64, String)> {
    let metrics = member.metrics.as_ref()?;
    // Cap the counter at the term. It also rises when a member that was cut off finds the same
    // leader again, which takes no new term. Then subtract the first leader, which it includes.
    let seen = (metrics.value(LEADER_CHANGES)? as u64).min(state.status.raft_term);
    let total = seen.saturating_sub(1);
    let recent = metrics.sample().map(|sample| (sample, sample.increase(LEADER_CHANGES, &[])));
    let (is_frequent, changes, period) = match (recent, metrics.uptime(now)) {
        (_, Some(uptime)) if uptime.per_day(total) >= limit => (true, total, uptime.period()),
        (Some((sample, changes)), _) if changes >= limit => (true, changes, sample.period()),
        (Some((sample, changes @ 1..)), _) => (false, changes, sample.period()),
        (_, Some(uptime)) => (false, total, uptime.period()),
        (_, None) => (false, total, "since its start".to_owned()),
    };
    let message = format!("{} saw {} {period}", member.name, count(changes, "leader change"));
    Some((is_frequent, changes, message))
}

/// Explains why `peer` does not serve, if another member was sending it a snapshot during the sample.
pub(super) fn transfer(
    survey: &ClusterSurvey,
    peer: &SurveyedMember,
    check: ClusterCheck,
) -> Option<ClusterFinding> {
    let id = format!("{:x}", peer.id);
    let name = &peer.name;
    let (_, sender) = survey.samples().find(|(_, sample)| sample.sends_snapshot_to(peer.id))?;
    // The counter covers the sender's whole uptime.
    let [_, failures] = sender.values(FAILED_TRANSFERS, &[("To", &id)]);
    Some(if failures < MAX_TRANSFERS.into() {
        let message = format!("{name} receives a snapshot, and serves no clients yet");
        let finding = ClusterFinding::new(check, DoctorSeverity::Warning, message);
        ClusterFinding { snapshot_receiver: Some(peer.id), ..finding }
            .caused_by(CauseId::LaggingMember)
            .hint("wait until the transfer has finished")
    } else {
        let message =
            format!("{name} receives a snapshot, but {failures} earlier transfers to it failed");
        ClusterFinding::new(check, DoctorSeverity::Error, message)
            .caused_by(CauseId::NotJoined)
            .hint(
                "wait for this transfer; if it also fails, check the member's free disk space and \
             its link to the leader",
            )
    })
}

/// Explains why `peer` does not serve, if it runs and the leader cannot connect to it.
///
/// Such a member gets the leader's messages on a connection that it opens itself. A snapshot needs a
/// connection from the leader, so it never arrives.
pub(super) fn closed_peer_port(
    survey: &ClusterSurvey,
    peer: &SurveyedMember,
) -> Option<ClusterFinding> {
    let leader = survey.member(survey.leader()?.1)?;
    let sample = leader.sample().filter(|it| it.is_never_linked(peer.id))?;
    let [_, failures] = sample.values(FAILED_TRANSFERS, &[("To", &format!("{:x}", peer.id))]);
    // A missing link is not enough, because a frozen member has none either. Require a closed port
    // or a message from the member, which a frozen one does not show.
    let is_closed = failures > 0.0 && matches!(peer.peer_port.connection, Some(Err(_)));
    if !is_closed && !sample.has_heard(peer.id) {
        return None;
    }
    let mut message = format!(
        "{} runs, but the leader {} cannot connect to its peer URL {}",
        peer.name,
        leader.name,
        Url::join(&peer.peer_urls, ", ")
    );
    if failures > 0.0 {
        message += &format!(", and {} to it failed", count(failures as u64, "snapshot transfer"));
    }
    let finding = ClusterFinding::new(ClusterCheck::Reachability, DoctorSeverity::Error, message);
    Some(finding.caused_by(CauseId::UnreachablePeer).hint(
        "open that port in the firewall for all members, and check its --listen-peer-urls and its \
         peer certificate; it then catches up by itself",
    ))
}

/// Returns the leader, if `member` fails and gets none of its heartbeats.
fn unheard_leader<'s>(
    survey: &'s ClusterSurvey,
    member: &SurveyedMember,
) -> Option<&'s SurveyedMember> {
    let leader = survey.member(survey.leader()?.1).filter(|leader| survey.is_active(leader))?;
    let sample = member.sample().filter(|sample| sample.seconds >= 1.0)?;
    if member.state.is_err() || survey.is_active(member) || sample.has_heard(leader.id) {
        return None;
    }
    Some(leader)
}

/// Returns the round trips to `peer`, and the period that they cover. etcd records one only every
/// 30 seconds, so a short sample usually has none.
fn round_trips(
    member: &SurveyedMember,
    peer: &SurveyedMember,
) -> Option<(Histogram, &'static str)> {
    let id = format!("{:x}", peer.id);
    let filter = [("To", id.as_str())];
    let all = member.metrics.as_ref()?.histogram(ROUND_TRIP, &filter);
    if all.count < MIN_ROUND_TRIPS {
        return None;
    }
    let recent = member.sample()?.histogram(ROUND_TRIP, &filter);
    if recent.count > 0 { Some((recent, RECENT)) } else { Some((all, "since the start")) }
}

fn slow_link(member: &SurveyedMember, peer: &SurveyedMember) -> Option<String> {
    let (trips, period) = round_trips(member, peer)?;
    // Require three quarters of the round trips to be in a slow bucket too, because one outage can
    // raise the mean.
    let is_steady = 4 * trips.count_above(MAX_ROUND_TRIP / 2.0) > 3 * trips.count;
    let seconds = trips.mean().filter(|mean| *mean > MAX_ROUND_TRIP)?;
    if !is_steady {
        return None;
    }
    Some(format!("{:.0} ms from {} to {} {period}", seconds * 1000.0, member.name, peer.name))
}

pub(super) fn peer_links(survey: &ClusterSurvey, now: i64) -> Vec<ClusterFinding> {
    if survey.reachable().count() < 2 {
        return vec![ClusterFinding::new(
            ClusterCheck::PeerLinks,
            DoctorSeverity::Skipped,
            "no second member is reachable",
        )];
    }
    // Ignore a member that has just started, because the others need a moment to dial it.
    let has_just_started = |member: &SurveyedMember| {
        let uptime = member.metrics.as_ref().and_then(|metrics| metrics.uptime(now));
        uptime.is_some_and(|uptime| uptime.is_under(15))
    };
    let mut missing = Vec::new();
    let mut slow = Vec::new();
    let mut has_recent_latency = true;
    for (member, sample) in survey.samples() {
        // Consider only the reachable peers. The reachability check covers the others.
        let peers = survey.reachable().map(|(peer, _)| peer).filter(|peer| peer.id != member.id);
        let peers = peers.filter(|peer| !has_just_started(member) && !has_just_started(peer));
        let (down, up): (Vec<_>, Vec<_>) = peers.partition(|it| sample.is_never_linked(it.id));
        if !down.is_empty() {
            missing.push(format!("{} has no peer connection to {}", member.name, names(&down)));
        } else if let Some(leader) = unheard_leader(survey, member) {
            missing
                .push(format!("{} receives nothing from the leader {}", member.name, leader.name));
        }
        has_recent_latency &= up
            .iter()
            .all(|peer| round_trips(member, peer).is_some_and(|(_, period)| period == RECENT));
        let running = up.iter().filter(|it| !is_paused(survey, member) && !is_paused(survey, it));
        slow.extend(running.filter_map(|peer| slow_link(member, peer)));
    }
    let warning =
        |message| ClusterFinding::new(ClusterCheck::PeerLinks, DoctorSeverity::Warning, message);
    let mut findings = Vec::new();
    if !missing.is_empty() {
        let hint = "check the firewalls, routes and certificates between their peer URLs";
        findings.push(warning(missing.join("; ")).hint(hint));
    }
    if !slow.is_empty() {
        let hint = "check the network between them, and the CPU of both ends";
        findings.push(warning(format!("round trips are slow: {}", slow.join(", "))).hint(hint));
    }
    if findings.is_empty() {
        let message = if has_recent_latency {
            "no member reports a missing or slow link"
        } else {
            "no member reports a missing link; the present latency needs --sample 35s"
        };
        findings.push(passed(survey, ClusterCheck::PeerLinks, message));
    }
    findings
}

pub(super) fn load(survey: &ClusterSurvey) -> ClusterFinding {
    // Do not report slow requests without a leader, or with a slow member. Either delays the
    // requests of all members, and another check names it.
    let has_known_delay = survey.leader().is_none()
        || survey.members.iter().any(|it| is_paused(survey, it) || slowness(it).is_some());
    let mut problems = Vec::new();
    let mut has_heavy_reads = false;
    for (member, sample) in survey.samples() {
        let mut problem = heavy_reads(sample);
        if problem.is_some() {
            has_heavy_reads = true;
        } else if !has_known_delay && survey.is_active(member) {
            problem = slow_requests(sample);
        }
        if let Some(problem) = problem {
            problems.push(format!("{} {problem} {}", member.name, sample.period()));
        }
    }
    if problems.is_empty() {
        return passed(survey, ClusterCheck::Load, "no heavy reads during the sample");
    }
    let hint = if has_heavy_reads {
        "the \"took too long\" lines of its log name the keys; if a longer --sample confirms \
         the load, make their clients read in pages, or watch instead"
    } else {
        "the metrics do not show why; `ekutl logs` on its log lists the slow requests by \
         method and client, and their waits for the leader"
    };
    ClusterFinding::new(ClusterCheck::Load, DoctorSeverity::Warning, problems.join("; ")).hint(hint)
}

fn heavy_reads(sample: Sample<'_>) -> Option<String> {
    let chunks = sample.increase(MESSAGES_SENT, &[("grpc_method", "Snapshot")]);
    let bytes = sample.increase("etcd_network_client_grpc_sent_bytes_total", &[]);
    let bytes = bytes.saturating_sub(chunks.saturating_mul(SNAPSHOT_CHUNK_BYTES));
    let replies = sample.increase(MESSAGES_SENT, &[]).saturating_sub(chunks);
    let is_slow = sample.increase("etcd_server_slow_apply_total", &[]) >= MANY_SLOW_REQUESTS;
    let is_heavy = bytes as f64 >= HEAVY_BYTES_PER_SECOND * sample.seconds.max(1.0);
    let has_large_replies = bytes / replies.max(1) >= LARGE_REPLY_BYTES;
    if is_heavy && (is_slow || has_large_replies) {
        return Some(format!("serves heavy reads: it sent {} to clients", humanize(bytes)));
    }
    None
}

/// Reports slow requests if they are a tenth of all. A single hiccup delays fewer.
fn slow_requests(sample: Sample<'_>) -> Option<String> {
    let slow = sample.increase("etcd_server_slow_apply_total", &[]);
    let all = ["etcd_mvcc_range_total", "etcd_server_proposals_applied_total"];
    let all = all.iter().map(|name| sample.increase(name, &[])).fold(0, u64::saturating_add);
    (slow >= MANY_SLOW_REQUESTS.max(all / 10)).then(|| format!("had {slow} slow requests"))
}
