//! The checks that compare two readings of the metrics.

use std::time::Duration;

use tokio::time::Instant;

use super::{ClusterSurvey, DAY, NOW, cluster, diagnose, lines, problem_lines};
use crate::doctor::cluster::most_urgent;
use crate::ops::survey::{Liveness, MemberMetrics};

/// What a member has counted since its start.
#[derive(Clone)]
pub(super) struct Counters {
    pub(super) uptime: i64,
    /// Durations in seconds, as are the next two fields.
    fsyncs: Vec<f64>,
    commits: Vec<f64>,
    trips_to_m2: Vec<f64>,
    pub(super) leaders_seen: u64,
    pub(super) peers: Vec<u64>,
    /// From each of `peers`.
    pub(super) received_bytes: u64,
    /// The one of `peers` from which nothing arrives, or 0.
    unheard: u64,
    /// To m1.
    sent_bytes: u64,
    pub(super) other_lines: &'static str,
}

impl Counters {
    fn page(&self) -> String {
        let mut page = format!(
            "process_start_time_seconds {}\netcd_server_has_leader 1\n\
             etcd_server_leader_changes_seen_total {}\n{}\n",
            NOW - self.uptime,
            self.leaders_seen,
            self.other_lines
        );
        page += &format!("etcd_network_peer_sent_bytes_total{{To=\"1\"}} {}\n", self.sent_bytes);
        for peer in &self.peers {
            let bytes = if *peer == self.unheard { 0 } else { self.received_bytes };
            page += &format!("etcd_network_peer_received_bytes_total{{From=\"{peer}\"}} {bytes}\n");
            page += &format!("etcd_network_active_peers{{Local=\"0\",Remote=\"{peer}\"}} 1\n");
        }
        for (name, labels, first_bound, values) in [
            ("etcd_disk_wal_fsync_duration_seconds", "", 0.001, &self.fsyncs),
            ("etcd_disk_backend_commit_duration_seconds", "", 0.001, &self.commits),
            ("etcd_network_peer_round_trip_time_seconds", "To=\"2\",", 0.0001, &self.trips_to_m2),
        ] {
            for bound in (0..14).map(|power| first_bound * f64::from(1 << power)) {
                let count = values.iter().filter(|value| **value <= bound).count();
                page += &format!("{name}_bucket{{{labels}le=\"{bound}\"}} {count}\n");
            }
            page += &format!("{name}_sum{{{labels}}} {}\n", values.iter().sum::<f64>());
            page += &format!("{name}_count{{{labels}}} {}\n", values.len());
        }
        page
    }
}

type Change = fn(&mut Counters);

/// Returns the metrics of a member that was healthy for a month, except for `past`. Then
/// `present` happens during a sample of two seconds.
pub(super) fn sampled(past: impl Fn(&mut Counters), present: Change) -> MemberMetrics {
    let mut counters = Counters {
        uptime: 30 * DAY,
        fsyncs: vec![0.001; 2000],
        commits: Vec::new(),
        trips_to_m2: vec![0.001; 100],
        leaders_seen: 1,
        peers: vec![1, 2, 3],
        received_bytes: 0,
        unheard: 0,
        sent_bytes: 0,
        other_lines: "",
    };
    past(&mut counters);
    let start = Instant::now();
    let mut metrics = MemberMetrics::new(counters.page(), start);
    counters.received_bytes += 900;
    present(&mut counters);
    metrics.advance(MemberMetrics::new(counters.page(), start + Duration::from_secs(2)));
    metrics
}

fn with_leader(past: Change, present: Change) -> ClusterSurvey {
    let mut survey = cluster("aaa");
    survey.members[0].metrics = Some(sampled(past, present));
    survey.members[0].state.as_mut().unwrap().status.raft_term = 50;
    survey
}

const FOUR_LATE_HEARTBEATS: &str = "etcd_server_heartbeat_send_failures_total 8";

#[test]
fn present_trouble_is_not_hidden_by_a_healthy_past() {
    let cases: [(Change, _); 8] = [
        (
            |m| m.fsyncs.extend([0.7; 3]),
            "warning fsync: on m1, 3 WAL fsyncs took 700 ms on average in the last 2.0 s",
        ),
        (
            |m| m.commits.extend([0.4; 2]),
            "warning fsync: on m1, 2 database commits took 400 ms on average in the last 2.0 s",
        ),
        (|m| m.fsyncs.extend([0.001, 0.6, 0.001]), ""),
        (|m| m.other_lines = "etcd_server_heartbeat_send_failures_total 2", ""),
        (
            |m| m.trips_to_m2.push(0.3),
            "warning peer-links: round trips are slow: 300 ms from m1 to m2 during the sample",
        ),
        (
            |m| m.other_lines = "etcd_network_client_grpc_sent_bytes_total 8e7",
            "warning load: m1 serves heavy reads: it sent 80 MB to clients in the last 2.0 s",
        ),
        (
            |m| {
                m.other_lines = "etcd_network_client_grpc_sent_bytes_total 8e7\n\
                                 grpc_server_msg_sent_total{grpc_method=\"Snapshot\"} 2441"
            },
            "",
        ),
        (
            |m| m.other_lines = "etcd_server_slow_apply_total 5\netcd_mvcc_range_total 9",
            "warning load: m1 had 5 slow requests in the last 2.0 s",
        ),
    ];
    for (present, expected) in cases {
        assert_eq!(problem_lines(&with_leader(|_| {}, present)), expected);
    }
}

#[test]
fn past_trouble_is_relative_to_the_uptime() {
    let cases: [(Change, _); 11] = [
        (|m| m.fsyncs.push(7.0), ""),
        (
            |m| (m.uptime, m.fsyncs[0]) = (600, 7.0),
            "warning fsync: m1 had 1 fsync stall of over 1 s in 10 minutes of uptime",
        ),
        (|m| m.fsyncs = vec![0.05; 100], "warning fsync: p99 is 63.7 ms on m1 since its start"),
        (|m| m.leaders_seen = 20, ""),
        (|m| (m.uptime, m.leaders_seen) = (60, 4), ""),
        (
            |m| (m.uptime, m.leaders_seen) = (60, 6),
            "warning elections: m1 saw 5 leader changes in 60 seconds of uptime",
        ),
        (|m| m.trips_to_m2 = vec![0.9, 0.3, 0.1, 0.04], ""),
        (|m| m.trips_to_m2 = vec![0.4], ""),
        (
            |m| m.trips_to_m2 = vec![0.2; 4],
            "warning peer-links: round trips are slow: 200 ms from m1 to m2 since the start",
        ),
        (|m| m.peers = vec![2], "warning peer-links: m1 has no peer connection to m3"),
        (
            |m| m.other_lines = "etcd_server_proposals_pending 3",
            "warning fsync: writes are waiting on m1, and none was committed during the sample",
        ),
    ];
    for (past, expected) in cases {
        assert_eq!(problem_lines(&with_leader(past, |_| {})), expected);
    }
}

#[test]
fn late_heartbeats_blame_the_disk_only_if_it_is_slow() {
    let paused = problem_lines(&with_leader(
        |_| {},
        |m| {
            m.other_lines = FOUR_LATE_HEARTBEATS;
            m.fsyncs.extend([0.001, 0.5, 0.001, 0.5, 0.001]);
        },
    ));
    assert_eq!(
        paused,
        "warning heartbeats: m1 sent 4 late heartbeats in the last 2.0 s; its disk does not \
         explain that, so its process was not running"
    );
    let slow = problem_lines(&with_leader(
        |_| {},
        |m| {
            m.other_lines = FOUR_LATE_HEARTBEATS;
            m.fsyncs.extend([0.5; 4]);
        },
    ));
    assert!(slow.contains("4 WAL fsyncs took 500 ms") && slow.ends_with("for its disk"), "{slow}");
}

#[test]
fn ok_says_what_was_measured() {
    let report = lines(&with_leader(|m| m.fsyncs.push(7.0), |m| m.fsyncs.push(0.002)));
    let expected = "ok fsync: the mean is at most 2.0 ms during the sample (not checked: m2, m3); \
                    p99 is at most 1.0 ms since the start; m1 had 1 fsync stall of over 1 s in 30 \
                    days of uptime";
    assert!(report.contains(expected), "{report}");
    let restarted = lines(&with_leader(|_| {}, |m| m.uptime = 1));
    assert!(restarted.contains("reads during the sample (not checked: m1)"), "{restarted}");
}

/// Returns a cluster that goes on while m3 serves no read and syncs nothing. No message of m3 arrives.
fn with_silent_follower() -> ClusterSurvey {
    let mut survey = cluster("aaa");
    survey.members[0].metrics = Some(sampled(|m| m.unheard = 3, |m| m.fsyncs.push(0.001)));
    survey.members[1].metrics = Some(sampled(|m| m.unheard = 3, |_| {}));
    survey.members[2].state.as_mut().unwrap().peers.read = Some(Err("timeout".into()));
    survey
}

#[test]
fn member_that_answers_heartbeats_has_no_stuck_disk() {
    let blames_disk = |survey: &ClusterSurvey| problem_lines(survey).contains("no fsync ended");
    let mut survey = with_silent_follower();
    let pending: Change = |m| m.other_lines = "etcd_server_proposals_pending 3";
    survey.members[2].metrics = Some(sampled(pending, |m| m.sent_bytes = 120));
    assert!(problem_lines(&survey).contains("the disk of m3 may be stuck"), "only keepalives");
    assert!(problem_lines(&survey).contains("writes are waiting on m3"));

    survey.members[2].metrics = Some(sampled(pending, |m| m.sent_bytes = 900));
    assert!(!blames_disk(&survey), "its answers are lost");

    survey.members[2].metrics = Some(sampled(pending, |_| {}));
    survey.members[0].metrics = Some(sampled(|_| {}, |m| m.fsyncs.push(0.001)));
    assert!(!blames_disk(&survey), "the leader hears it");
}

#[test]
fn waiting_writes_are_a_warning_unless_a_probe_is_committed() {
    let mut survey = with_leader(|m| m.other_lines = "etcd_server_proposals_pending 1", |_| {});
    assert_eq!(super::causes(&survey), ["bad-peer-link"]);
    survey.members[0].state.as_mut().unwrap().peers.probe = Some(Liveness::Works);
    assert_eq!(problem_lines(&survey), "");
}

#[test]
fn hung_disk_is_fixed_before_the_reads_that_it_blocks() {
    let mut survey = with_silent_follower();
    let first = |survey: &ClusterSurvey| most_urgent(&diagnose(survey)).unwrap().message.clone();
    assert!(first(&survey).starts_with("the disk of m3 may be stuck"));
    survey.members[2].metrics = Some(sampled(|_| {}, |m| m.received_bytes = 0));
    assert_eq!(first(&survey), "m3 receives nothing from the leader m1");
    assert!(!lines(&survey).contains("stuck"));
    survey.members[2].metrics = Some(sampled(|_| {}, |_| {}));
    survey.members[0].metrics = Some(sampled(|m| m.peers = vec![2], |m| m.fsyncs.push(0.001)));
    assert_eq!(first(&survey), "m1 has no peer connection to m3");
    assert!(!lines(&survey).contains("stuck"));
}

#[test]
fn leader_that_was_just_cut_off_has_no_hung_disk() {
    let mut survey = with_leader(|_| {}, |m| m.received_bytes = 0);
    survey.members[0].state.as_mut().unwrap().peers.read = Some(Err("timeout".into()));
    survey.members[1].metrics = Some(sampled(|_| {}, |m| m.fsyncs.push(0.001)));
    assert!(!lines(&survey).contains("stuck"));
}

#[test]
fn snapshot_transfer_ends_before_a_defragmentation() {
    let both = "grpc_server_started_total{grpc_method=\"Snapshot\"} 1\n\
                grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Snapshot\"} 1";
    for (lines, expected) in
        [(both, "Release"), (both.lines().next().unwrap(), "End the snapshot transfer from m3")]
    {
        let mut survey = cluster("aaa");
        survey.members[2].state.as_mut().unwrap().status.db_size_in_use = 1;
        survey.members[2].metrics = Some(sampled(|m| m.other_lines = lines, |_| {}));
        let found = diagnose(&survey).into_iter().find(|it| it.check_name() == "fragmentation");
        let repair = found.unwrap().repair.unwrap().finish(&|_, _| Default::default());
        let first = &repair.steps().next().unwrap().description;
        assert!(first.starts_with(expected), "{first}");
    }
}
