//! Checks the disks, and tells a slow disk from a process that does not get to run.
//!
//! The limits are bucket bounds of etcd's histograms, in seconds.

use super::checks::{ClusterCheck, METRICS_HINT, names_where, note_unchecked};
use super::finding::ClusterFinding;
use super::survey::{ClusterSurvey, State, SurveyedMember};
use crate::base::causes::CauseId;
use crate::base::text::count;
use crate::doctor::DoctorSeverity;
use crate::ops::survey::{FSYNC, Liveness, Sample};

const COMMIT: &str = "etcd_disk_backend_commit_duration_seconds";
const COMMITTED: &str = "etcd_server_proposals_committed_total";
const LATE_HEARTBEATS: &str = "etcd_server_heartbeat_send_failures_total";

const MAX_FSYNC_P99: f64 = 0.010;
/// With fewer samples, the 99th percentile is just the maximum.
const MIN_P99_SAMPLES: u64 = 100;
const MAX_MEDIAN_FSYNC: f64 = 0.016;
/// A shorter fsync cannot make a heartbeat late with etcd's default interval.
const NOTICEABLE_FSYNC: f64 = 0.064;
/// The limit of etcd's own alert for commits.
const LONG_WRITE: f64 = 0.256;
/// etcd's default election timeout.
const STALL: f64 = 1.024;
/// A sample with less disk time than this is too small to call the disk slow.
const MIN_BUSY_SECONDS: f64 = 0.5;
/// In a long sample, rarer delays than one in this many seconds are ignored.
const RECURRENCE_SECONDS: f64 = 30.0;
/// etcd sends a keepalive on each of its two streams to a peer at this interval, in seconds.
const KEEPALIVE_INTERVAL: f64 = 5.0 / 3.0;
/// The size of a keepalive in etcd 3.4. Later releases send less.
const KEEPALIVE_BYTES: f64 = 30.0;

const DISK_HINT: &str = "slow fsyncs delay writes and cause elections; give etcd a faster disk, or \
                         move other I/O off it";

fn recurs(events: u64, sample: Sample<'_>) -> bool {
    events >= 2 && events as f64 * RECURRENCE_SECONDS >= sample.seconds
}

/// Returns how often the member was late as the leader. etcd counts once for each follower.
fn late_heartbeats(survey: &ClusterSurvey, sample: Sample<'_>) -> u64 {
    sample.increase(LATE_HEARTBEATS, &[]).div_ceil(survey.members.len().max(2) as u64 - 1)
}

/// Returns whether the member's heartbeats are late although its disk is fast.
///
/// A pause that begins during an fsync counts toward that fsync, so a few long ones prove nothing.
pub(super) fn is_paused(survey: &ClusterSurvey, member: &SurveyedMember) -> bool {
    member.sample().is_some_and(|sample| {
        let late = late_heartbeats(survey, sample);
        let fsyncs = sample.histogram(FSYNC, &[]);
        let long = fsyncs.count_above(NOTICEABLE_FSYNC);
        recurs(late, sample) && 2 * long <= late.min(fsyncs.count)
    })
}

/// Describes what is slow about the member's disk during the sample.
pub(super) fn slowness(member: &SurveyedMember) -> Option<String> {
    let sample = member.sample()?;
    let slow = [
        describe_slow_writes(sample, FSYNC, "WAL fsync", MAX_MEDIAN_FSYNC),
        describe_slow_writes(sample, COMMIT, "database commit", LONG_WRITE),
    ];
    let slow = slow.into_iter().flatten().reduce(|a, b| format!("{a} and {b}"))?;
    Some(format!("on {}, {slow} on average {}", member.name, sample.period()))
}

/// Describes the writes in the histogram `metric`, if they were slow during the sample.
fn describe_slow_writes(
    sample: Sample<'_>,
    metric: &str,
    noun: &str,
    max_median: f64,
) -> Option<String> {
    let writes = sample.histogram(metric, &[]);
    let is_slow = 2 * writes.count_above(max_median) > writes.count
        || recurs(writes.count_above(LONG_WRITE), sample)
        || writes.count_above(STALL) > 0;
    let is_busy = writes.sum >= MIN_BUSY_SECONDS;
    if !is_slow || !is_busy {
        return None;
    }
    Some(format!("{} took {:.0} ms", count(writes.count, noun), writes.mean()? * 1000.0))
}

/// Returns whether the member sent a raft message during the sample.
///
/// The loop that syncs the WAL also sends the messages, so a member with a stuck disk does not even
/// answer heartbeats. One that answers them and syncs nothing has received no entries.
fn takes_part_in_raft(survey: &ClusterSurvey, member: &SurveyedMember, sample: Sample<'_>) -> bool {
    let is_heard =
        survey.samples().any(|(peer, it)| peer.id != member.id && it.has_heard(member.id));
    // Also look at the sender's counter, because the messages may be lost on their way. That
    // counter includes the keepalives, so it must exceed them.
    let keepalives = 2.0 * (sample.seconds / KEEPALIVE_INTERVAL).ceil() * KEEPALIVE_BYTES;
    let has_sent_to = |peer: &SurveyedMember| {
        let id = format!("{:x}", peer.id);
        sample.increase("etcd_network_peer_sent_bytes_total", &[("To", &id)]) as f64 > keepalives
    };
    is_heard || survey.members.iter().any(has_sent_to)
}

/// Returns whether writes made no progress. etcd records an fsync only when it ends.
fn is_stuck(survey: &ClusterSurvey, member: &SurveyedMember, state: &State) -> bool {
    let Some(sample) = member.sample() else { return false };
    // Pending proposals alone prove nothing: one that gets no reply stays pending until its
    // timeout, also on an idle member. A linearizable read or a raft message rules out a stuck
    // disk, because both need the loop that syncs the WAL.
    if state.peers.read == Some(Ok(())) || takes_part_in_raft(survey, member, sample) {
        return false;
    }
    has_waiting_writes(sample) && sample.histogram(FSYNC, &[]).count == 0
}

fn has_waiting_writes(sample: Sample<'_>) -> bool {
    let stays_positive = |name| sample.values(name, &[]).iter().all(|value| *value > 0.0);
    sample.seconds >= STALL
        && stays_positive("etcd_server_has_leader")
        && stays_positive("etcd_server_proposals_pending")
        && sample.increase(COMMITTED, &[]) == 0
}

/// Returns whether the member fails and writes nothing, although the cluster has moved on and its
/// connections were stable.
fn is_hung(survey: &ClusterSurvey, member: &SurveyedMember, state: &State) -> bool {
    let Some(sample) = member.sample() else { return false };
    let has_synced = |sample: Sample<'_>| sample.histogram(FSYNC, &[]).count > 0;
    let others = || survey.samples().filter(|(other, _)| survey.is_active(other)).map(|(_, it)| it);
    let id = format!("{:x}", member.id);
    let is_stable = |other: Sample<'_>| {
        other.is_always_linked(member.id)
            && other.increase("etcd_network_disconnected_peers_total", &[("Remote", &id)]) == 0
    };
    let is_deposed = survey.leader().is_some_and(|(term, _)| state.status.raft_term < term);
    matches!(state.peers.read, Some(Err(_)))
        && !has_synced(sample)
        && !takes_part_in_raft(survey, member, sample)
        && (is_deposed || others().any(has_synced))
        && others().all(is_stable)
        && survey.members.iter().any(|peer| survey.is_active(peer) && sample.has_heard(peer.id))
}

fn p99(member: &SurveyedMember) -> Option<f64> {
    let fsyncs = member.metrics.as_ref()?.histogram(FSYNC, &[]);
    if fsyncs.count < MIN_P99_SAMPLES {
        return None;
    }
    fsyncs.quantile(0.99)
}

/// Describes the stalls since the start, and returns whether there is at least one per day.
fn stalls(member: &SurveyedMember, now: i64) -> Option<(String, bool)> {
    let metrics = member.metrics.as_ref()?;
    let stalls = metrics.histogram(FSYNC, &[]).count_above(STALL);
    if stalls == 0 {
        return None;
    }
    let uptime = metrics.uptime(now);
    let period = uptime.map_or_else(|| "since its start".to_owned(), |uptime| uptime.period());
    let text = format!("{} had {} of over 1 s {period}", member.name, count(stalls, "fsync stall"));
    Some((text, uptime.is_some_and(|uptime| uptime.per_day(stalls) >= 1)))
}

/// Reports the disks that are slow or stuck now, and then those that were slow earlier.
pub(super) fn fsync(survey: &ClusterSurvey, now: i64) -> Vec<ClusterFinding> {
    let warning =
        |message| ClusterFinding::new(ClusterCheck::Fsync, DoctorSeverity::Warning, message);
    // Leave out the paused members. A pause lengthens the fsyncs too, so they say nothing about the
    // disk.
    let judged: Vec<_> =
        survey.members.iter().filter(|member| !is_paused(survey, member)).collect();
    let mut findings = Vec::new();
    let mut history = Vec::new();
    for member in &judged {
        match slowness(member) {
            Some(message) => findings.push(warning(message).hint(DISK_HINT)),
            None => history.extend(past_slowness(member, now)),
        }
    }
    findings.extend(hung_disks(survey));
    findings.extend(waiting_writes(survey).or_else(|| stalled_replication(survey)));
    if !history.is_empty() {
        let hint = format!("{DISK_HINT}; a CPU limit can also lengthen some fsyncs");
        findings.push(warning(history.join("; ")).hint(hint));
    }
    if findings.is_empty() {
        findings.push(summary(survey, &judged, now));
    }
    findings
}

/// Describes the slow fsyncs since the start. Stalls come first, because they can cause elections.
fn past_slowness(member: &SurveyedMember, now: i64) -> Option<String> {
    if let Some((text, is_frequent)) = stalls(member, now)
        && is_frequent
    {
        return Some(text);
    }
    let seconds = p99(member).filter(|seconds| *seconds > MAX_FSYNC_P99)?;
    Some(format!("p99 is {:.1} ms on {} since its start", seconds * 1000.0, member.name))
}

/// Reports the members that write nothing while the others make progress.
fn hung_disks(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    let names = names_where(survey, |member, state| is_hung(survey, member, state))?;
    let message = format!(
        "the disk of {names} may be stuck: no fsync ended there, while the cluster went on"
    );
    Some(ClusterFinding::new(ClusterCheck::Fsync, DoctorSeverity::Error, message).hint(
        "check its volume and the kernel's log for I/O errors; if they are fine, check the network",
    ))
}

/// Reports the members whose writes wait. This is only a warning, because the cause can be on
/// another member.
fn waiting_writes(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    let names = names_where(survey, |member, state| is_stuck(survey, member, state))?;
    let message =
        format!("writes are waiting on {names}, and no fsync ended there during the sample");
    let hint = "a disk is stuck there or on the leader, or the peers are unreachable";
    Some(ClusterFinding::new(ClusterCheck::Fsync, DoctorSeverity::Warning, message).hint(hint))
}

/// Reports a cluster that commits nothing, although its members run and no disk is stuck.
fn stalled_replication(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    // A working raft probe rules this out. The metrics alone look the same for an idle cluster with
    // an unanswered proposal.
    if survey.voter_ids().len() < 2
        || survey.reachable().any(|(_, state)| state.peers.probe == Some(Liveness::Works))
        || survey.samples().any(|(_, sample)| sample.increase(COMMITTED, &[]) > 0)
    {
        return None;
    }
    let names = names_where(survey, |member, _| member.sample().is_some_and(has_waiting_writes))?;
    let message =
        format!("writes are waiting on {names}, and none was committed during the sample");
    let finding = ClusterFinding::new(ClusterCheck::Fsync, DoctorSeverity::Warning, message);
    Some(finding.caused_by(CauseId::BadPeerLink).hint(
        "the entries may not reach a quorum; check that the peer network passes large packets (MTU), \
         and then the followers' disks",
    ))
}

/// States what was measured, given that nothing is slow.
fn summary(survey: &ClusterSurvey, judged: &[&SurveyedMember], now: i64) -> ClusterFinding {
    let finding =
        |severity, message: String| ClusterFinding::new(ClusterCheck::Fsync, severity, message);
    let failed =
        survey.reachable().find_map(|(it, state)| Some((it, state.metrics_error.as_ref()?)));
    if let Some((member, reason)) = failed {
        let message = format!("cannot read the metrics of {}: {reason}", member.name);
        return finding(DoctorSeverity::Skipped, message).hint(METRICS_HINT);
    }
    let mean = |member: &SurveyedMember| member.sample()?.histogram(FSYNC, &[]).mean();
    let present = describe_highest(survey, mean, "the mean", "during the sample");
    let past = describe_highest(survey, p99, "p99", "since the start");
    let severity = if present.is_some() || past.is_some() {
        DoctorSeverity::Ok
    } else {
        DoctorSeverity::Skipped
    };
    let mut parts =
        vec![present.unwrap_or_else(|| "no fsync was seen during the sample".to_owned())];
    parts.extend(past);
    parts.extend(judged.iter().filter_map(|member| Some(stalls(member, now)?.0)));
    finding(severity, parts.join("; "))
}

/// States the highest time that `measure` gives for a member that is not paused, and names the
/// members without a value.
fn describe_highest(
    survey: &ClusterSurvey,
    measure: impl Fn(&SurveyedMember) -> Option<f64>,
    name: &str,
    period: &str,
) -> Option<String> {
    let value =
        |member: &SurveyedMember| if is_paused(survey, member) { None } else { measure(member) };
    let seconds = survey.members.iter().filter_map(value).reduce(f64::max)?;
    let missing: Vec<_> = survey.members.iter().filter(|member| value(member).is_none()).collect();
    let text = format!("{name} is at most {:.1} ms {period}", (seconds * 1000.0).max(0.1));
    Some(
        note_unchecked(
            ClusterFinding::new(ClusterCheck::Fsync, DoctorSeverity::Ok, text),
            &missing,
        )
        .message,
    )
}

pub(super) fn heartbeats(survey: &ClusterSurvey) -> ClusterFinding {
    let finding = |severity, message: String| {
        ClusterFinding::new(ClusterCheck::Heartbeats, severity, message)
    };
    let counts = survey.samples().map(|(it, sample)| (it, sample, late_heartbeats(survey, sample)));
    let leaders = counts.filter(|(member, _, late)| member.is_leader() || *late > 0);
    let Some((member, sample, late)) = leaders.max_by_key(|(.., late)| *late) else {
        return finding(
            DoctorSeverity::Skipped,
            "there is no sample of a leader's metrics".to_owned(),
        );
    };
    let message =
        format!("{} sent {} {}", member.name, count(late, "late heartbeat"), sample.period());
    if is_paused(survey, member) {
        let message =
            format!("{message}; its disk does not explain that, so its process was not running");
        return finding(DoctorSeverity::Warning, message)
            .hint("check its CPU limit, the load and swapping on its host, and pauses of its VM");
    }
    if recurs(late, sample) {
        return finding(
            DoctorSeverity::Warning,
            format!("{message}, while it waited for its disk"),
        )
        .hint(DISK_HINT);
    }
    finding(DoctorSeverity::Ok, message)
}
