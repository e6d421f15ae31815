//! A check that could not look never counts as passed.
//!
//! Each case gives a guard a cluster with one danger. The test then removes each source of evidence
//! in turn, and also swaps its sender. The guard must still refuse. Where released scripts need it to
//! go on, it must say what it did not check.

use std::collections::BTreeSet;

use futures_util::stream::{self, StreamExt};

use super::bench::{Bench, Run};
use super::scripted_cluster::{Cluster, Loss, State};
use crate::support::sweep;

/// The ends of the paths that every guard may request.
const SOURCES: [&str; 6] =
    ["/Status", "/Alarm", "/Range", "/MemberList", "/metrics", "/debug/vars"];
/// Most of a run is waiting for a silent member.
const CONCURRENT_RUNS: usize = 8;
const BACKUP: &str = "grpc_server_started_total{grpc_method=\"Snapshot\"} 1\n";
const RAFT_SNAPSHOT: &str = "etcd_network_snapshot_send_inflights_total{To=\"3\"} 1\n";

struct Case {
    name: &'static str,
    /// The arguments of `ekctl`.
    command: &'static str,
    /// The IDs of the members in `--endpoints`.
    endpoints: &'static [u64],
    size: usize,
    danger: fn(&mut Cluster),
    /// Sources that only this case needs.
    more_sources: &'static [&'static str],
    /// What the output says about the danger if no evidence is missing.
    finding: &'static str,
    /// Whether the guard gave the answer for a healthy cluster.
    passes: fn(&Run) -> bool,
    /// It may pass if its output has one of these admissions.
    admissions: &'static [&'static str],
}

const CASE: Case = Case {
    name: "",
    command: "",
    endpoints: &[1],
    size: 3,
    danger: |_| {},
    more_sources: &[],
    finding: "",
    passes: |run| run.code == 0,
    admissions: &[],
};

/// Returns the losses to try. The ID 0 stands for all members.
fn losses(case: &Case, cluster: &Cluster) -> Vec<(u64, &'static str, Loss)> {
    // Only the suspect and the leader know of the danger.
    let witness =
        if cluster.suspect > 0 && cluster.runs(cluster.suspect) { cluster.suspect } else { 1 };
    let all = BTreeSet::from([0, 1, witness]);
    let mut losses = Vec::from_iter(all.iter().map(|id| (*id, "", Loss::Balanced)));
    for source in SOURCES.iter().chain(case.more_sources) {
        losses.extend(all.iter().map(|id| (*id, *source, Loss::Removed)));
        losses.extend(all.iter().map(|id| (*id, *source, Loss::Swapped)));
    }
    losses
}

async fn check(cases: &[Case]) {
    let bench = &Bench::new();
    let (mut results, mut cells) = (Vec::new(), Vec::new());
    for case in cases {
        let mut cluster = Cluster::healthy(case.size);
        (case.danger)(&mut cluster);
        let run = bench.run(cluster.clone(), case.endpoints, case.command).await;
        let is_found = !(case.passes)(&run) && run.says(case.finding);
        results.push((!is_found).then(|| format!("{} with all evidence: {run:?}", case.name)));
        cells.extend(losses(case, &cluster).into_iter().map(|loss| (case, cluster.clone(), loss)));
    }
    let cells = sweep::choose(cells, |(case, _, (id, source, loss))| {
        [case.name.to_owned(), id.to_string(), (*source).to_owned(), format!("{loss:?}")]
    });
    let runs = stream::iter(cells).map(|(case, mut cluster, loss)| async move {
        cluster.losses.push(loss);
        let run = bench.run(cluster, case.endpoints, case.command).await;
        let admits = case.admissions.iter().any(|text| run.says(text));
        let is_right = (!(case.passes)(&run) || admits) && !run.says("panicked");
        (!is_right).then(|| format!("{} with {loss:?}: {run:?}", case.name))
    });
    results.extend(runs.buffer_unordered(CONCURRENT_RUNS).collect::<Vec<_>>().await);
    let failures: Vec<_> = results.iter().flatten().map(String::as_str).collect();
    let (failed, count) = (failures.len(), results.len());
    assert!(failed == 0, "{failed} of {count} cells failed:\n{}", failures.join("\n"));
}

fn break_link(cluster: &mut Cluster) {
    cluster.suspect(3).unlinked = Some(2);
}

fn mislist(cluster: &mut Cluster) {
    cluster.set_version("3.6.1");
    cluster.suspect(3).is_mislisted = true;
}

fn add_zombie(cluster: &mut Cluster) {
    cluster.suspect(4).state = State::Zombie;
}

#[tokio::test]
async fn can_stop() {
    let case = Case { command: "status --can-stop m2", finding: "do not stop m2", ..CASE };
    check(&[
        Case { name: "cut-off voter", danger: |it| it.suspect(3).state = State::CutOff, ..case },
        Case { name: "lagging voter", danger: |it| it.suspect(3).state = State::Lags, ..case },
        Case {
            name: "cut-off voter behind gRPC ports",
            danger: |it| {
                it.suspect(3).state = State::CutOff;
                it.losses.extend(["/metrics", "/debug/vars"].map(|it| (0, it, Loss::Removed)));
            },
            finding: "m3 is not completing requests",
            ..case
        },
        Case {
            name: "voter that learns",
            danger: mislist,
            admissions: &["warning: not checked: whether `member update` has left m3 a learner"],
            ..case
        },
        Case {
            name: "broken link",
            command: "status --can-stop m1",
            danger: break_link,
            finding: "cannot elect a leader, because m2 has no peer connection to m3",
            ..case
        },
        Case {
            name: "status of a voter that learns",
            command: "status",
            danger: mislist,
            finding: "reports that it is a learner",
            admissions: &["Not checked: whether `member update` has left"],
            ..case
        },
    ])
    .await;
}

#[tokio::test]
async fn membership_changes() {
    const UNCHECKED: &str = "not checked: whether the change was safe";
    const NO_LEADER: &str = "no endpoint has a working leader";
    let zombie = Case {
        name: "zombie",
        command: "member remove 4",
        size: 4,
        danger: add_zombie,
        finding: "the leader's raft status lacks it",
        passes: |run| run.has("MemberRemove"),
        admissions: &["if m4 is a zombie member, the change can crash", UNCHECKED],
        ..CASE
    };
    check(&[
        Case {
            name: "zombie, if safe",
            command: "member remove 4 --if-safe",
            admissions: &[],
            ..zombie
        },
        Case {
            name: "lost quorum",
            command: "member remove 2",
            danger: |it| it.suspect(3).state = State::Down,
            finding: "the change leaves 1 of 2 voters running",
            passes: |run| run.has("MemberRemove"),
            admissions: &["cannot tell whether the change is safe", UNCHECKED],
            ..CASE
        },
        Case {
            name: "dead learner",
            command: "member promote 2",
            size: 2,
            danger: |it| {
                (it.suspect(2).state, it.suspect(2).is_listed_as_learner) = (State::Down, true)
            },
            finding: "nothing was changed: the change leaves 1 of 2 voters running",
            passes: |run| run.has("MemberPromote"),
            admissions: &["cannot tell whether the change is safe", UNCHECKED],
            ..CASE
        },
        Case {
            name: "leader with a broken link",
            command: "member remove 1 --dry-run",
            danger: break_link,
            finding: "m2 has no peer connection to m3",
            passes: |run| {
                run.says("Quorum: ") && !run.says("cannot elect a leader") && !run.says(NO_LEADER)
            },
            admissions: &[
                "Not checked: whether the other voters can reach each other",
                "Not checked: cannot ask the leader",
            ],
            ..CASE
        },
        Case {
            name: "last old member",
            command: "member remove 3 --if-safe",
            danger: |it| (it.suspect(3).state, it.cluster_version) = (State::Down, "3.5"),
            more_sources: &["/version"],
            finding: "finishes the upgrade from etcd 3.5 to 3.6",
            passes: |run| run.has("MemberRemove") && !run.says("finishes the upgrade"),
            admissions: &["whether the removal finishes an upgrade"],
            ..CASE
        },
        Case {
            name: "learner beside an old release",
            command: "member update 4 --peer-urls http://127.0.0.1:1 --dry-run",
            size: 4,
            danger: |it| {
                (it.suspect(3).version, it.members[3].is_listed_as_learner) = ("3.6.1", true)
            },
            finding: "would list it as a voter that never votes",
            passes: |run| run.says("Quorum: ") && !run.says("never votes") && !run.says(NO_LEADER),
            admissions: &["whether every member's release keeps m4 a learner"],
            ..CASE
        },
        zombie,
    ])
    .await;
}

#[tokio::test]
async fn defragmentation() {
    let transfer = Case {
        command: "defrag --if 'size>1'",
        endpoints: &[2],
        finding: "waiting for it to end",
        passes: |run| run.has("Defragment during a transfer"),
        admissions: &["warning: not checked: whether a backup is running"],
        ..CASE
    };
    check(&[
        Case { name: "backup", danger: |it| it.suspect(2).transfer = Some(BACKUP), ..transfer },
        Case {
            name: "raft snapshot",
            danger: |it| it.suspect(2).transfer = Some(RAFT_SNAPSHOT),
            ..transfer
        },
        Case {
            name: "successor with a broken link",
            command: "defrag --move-leader",
            danger: break_link,
            finding: "would be cut off from a voter, because m2 has no peer connection to m3",
            passes: |run| run.has("MoveLeader m2") || run.has("MoveLeader m3"),
            admissions: &["warning: not checked: whether the new leader m"],
            ..CASE
        },
        Case {
            name: "cut-off successor",
            command: "defrag --move-leader",
            danger: |it| it.suspect(2).state = State::CutOff,
            finding: "to m3",
            passes: |run| run.has("MoveLeader m2"),
            ..CASE
        },
    ])
    .await;
}

#[tokio::test]
async fn snapshots() {
    let case = Case {
        command: "snapshot save - >/dev/null",
        endpoints: &[1, 2, 3],
        passes: |run| run.has("Snapshot m1"),
        admissions: &["warning: the snapshot may be", "warning: not checked: "],
        ..CASE
    };
    let raise_alarm = |it: &mut Cluster| (it.suspect, it.alarm) = (1, Some("CORRUPT"));
    check(&[
        Case { name: "alarm", danger: raise_alarm, ..case },
        Case { name: "lost writes", danger: |it| it.suspect(1).revision -= 1, ..case },
        Case { name: "cut-off member", danger: |it| it.suspect(1).state = State::CutOff, ..case },
        Case {
            name: "alarm on the only endpoint",
            endpoints: &[1],
            danger: raise_alarm,
            finding: "warning: the snapshot may be corrupt: a CORRUPT alarm names https://",
            passes: |run| run.has("Snapshot m1") && !run.says("may be corrupt"),
            ..case
        },
    ])
    .await;
}

#[tokio::test]
async fn doctor() {
    const PARTIAL: &str = "checked only the given endpoints";
    let case =
        Case { command: "doctor --sample 0 --skip-hash -w json", admissions: &[PARTIAL], ..CASE };
    check(&[
        Case {
            name: "broken link",
            danger: break_link,
            finding: "m2 has no peer connection to m3, so the cluster stops if its leader fails",
            passes: |run| run.is_ok("quorum"),
            ..case
        },
        Case {
            name: "voter that learns",
            danger: mislist,
            finding: "reports that it is a learner",
            passes: |run| run.is_ok("quorum"),
            ..case
        },
        Case {
            name: "zombie",
            size: 4,
            danger: add_zombie,
            finding: "the cluster lists zombie members",
            passes: |run| run.says("ekctl member remove 4"),
            admissions: &["The removal can crash every member if m4 is a zombie member"],
            ..case
        },
        Case {
            name: "authorization bypass",
            danger: |it| {
                it.set_version("3.4.23");
                it.has_authentication = true;
            },
            more_sources: &["/Authenticate"],
            finding: "authentication is on, but 3.4.23 has known authorization bypasses",
            passes: |run| run.is_ok("versions"),
            ..case
        },
        Case {
            name: "elections",
            danger: |it| it.suspect(2).leader_changes = 800,
            finding: "m2 saw 799 leader changes",
            passes: |run| run.is_ok("elections"),
            ..case
        },
        Case {
            name: "leases",
            danger: |it| it.leases = 20_000,
            more_sources: &["/LeaseLeases"],
            finding: "\"check\":\"leases\",\"status\":\"warning\"",
            passes: |run| run.is_ok("leases"),
            ..case
        },
        Case {
            name: "backup before a defragmentation",
            danger: |it| {
                (it.suspect(2).transfer, it.suspect(2).transfer_readings) =
                    (Some(BACKUP), u64::MAX);
                it.db_size = 500_000_000;
            },
            finding: "End the snapshot transfer from m2",
            passes: |run| run.says("ekctl defrag") && !run.says("End the snapshot transfer"),
            // The plan leaves out a member that the doctor does not reach.
            admissions: &[
                "may be running, which the doctor sees only with --metrics-urls",
                "\"role\":\"unreachable\"",
                PARTIAL,
            ],
            ..case
        },
    ])
    .await;
}

#[tokio::test]
async fn healthy_cluster_gets_no_warning() {
    let bench = Bench::new();
    let commands = [
        "status",
        "status --can-stop m1",
        "status --can-stop m2",
        "member remove m1 --dry-run",
        "defrag --cluster --move-leader --dry-run",
        "snapshot save - >/dev/null",
    ];
    for (version, command) in sweep::pairs(["3.5.1", "3.6.14"], commands) {
        let mut cluster = Cluster::healthy(3);
        cluster.set_version(version);
        let run = bench.run(cluster, &[1, 2, 3], command).await;
        let is_quiet = !run.says("ot checked") && !run.says("may be");
        assert!(run.code == 0 && is_quiet, "{command} on {version}: {run:?}");
    }
}

#[tokio::test]
async fn grpc_ports_stop_only_the_leader_from_stopping() {
    let bench = Bench::new();
    for (command, code, first_line) in [
        ("status --can-stop m2", 0, None),
        ("member remove m2 --dry-run", 0, None),
        ("status --can-stop m1", 1, Some("Error: cannot tell whether m1 can stop: it leads")),
        ("defrag --cluster --move-leader=false", 0, Some("warning: not checked: ")),
    ] {
        let mut cluster = Cluster::healthy(3);
        cluster.losses.extend(["/metrics", "/debug/vars"].map(|it| (0, it, Loss::Removed)));
        let run = bench.run(cluster, &[1], command).await;
        let is_right = match first_line {
            Some(start) => run.stderr.starts_with(start) && run.says("--metrics-urls"),
            None => run.stderr.is_empty(),
        };
        assert!(run.code == code && is_right, "{command}: {run:?}");
    }
}

#[tokio::test]
async fn balancer_does_not_hide_a_healthy_member() {
    let mut cluster = Cluster::healthy(3);
    cluster.losses.extend(["/metrics", "/debug/vars"].map(|it| (0, it, Loss::Balanced)));
    let run = Bench::new().run(cluster, &[1], "status --can-stop m2").await;
    assert_eq!((run.code, run.stderr.as_str()), (0, ""), "{run:?}");
}

#[tokio::test]
async fn snapshot_avoids_the_leader_if_an_alarm_names_a_follower() {
    let mut cluster = Cluster::healthy(3);
    (cluster.suspect, cluster.alarm) = (2, Some("CORRUPT"));
    let run = Bench::new().run(cluster, &[1, 2, 3], "snapshot save - >/dev/null").await;
    assert_eq!(run.effects, ["Snapshot m3"]);
    assert!(run.says("note: a CORRUPT alarm names "), "{run:?}");
}

#[tokio::test]
async fn snapshot_during_an_alarm_is_never_silent() {
    let (bench, warning) = (Bench::new(), "warning: the snapshot may be corrupt: a CORRUPT alarm");
    for (endpoints, source, text) in [
        (&[1][..], "Snapshot m1", warning),
        (&[2, 1], "Snapshot m1", warning),
        (&[3], "Snapshot m3", "note: a CORRUPT alarm names another member"),
    ] {
        let mut cluster = Cluster::healthy(3);
        (cluster.suspect, cluster.alarm) = (2, Some("CORRUPT"));
        let run = bench.run(cluster, endpoints, "snapshot save - >/dev/null").await;
        assert!(run.effects == [source] && run.says(text), "{endpoints:?}: {run:?}");
    }
}

#[tokio::test]
async fn higher_revision_is_no_clean_source_without_a_majority() {
    let bench = Bench::new();
    for (endpoints, takes_m3) in
        [(&[1, 2, 3][..], false), (&[3, 2, 1], false), (&[1, 3], true), (&[3, 1], true)]
    {
        let mut cluster = Cluster::healthy(3);
        cluster.suspect(3).revision += 3;
        let run = bench.run(cluster, endpoints, "snapshot save - >/dev/null").await;
        assert_eq!(run.has("Snapshot m3"), takes_m3, "{endpoints:?}: {run:?}");
        assert!(run.says("warning: the snapshot may be corrupt"), "{endpoints:?}: {run:?}");
    }
}

#[tokio::test]
async fn defragmentation_does_not_blame_the_metrics_urls_of_other_members() {
    let mut cluster = Cluster::healthy(3);
    cluster.losses.push((1, "/metrics", Loss::Removed));
    let run = Bench::new().run(cluster, &[1], "defrag --metrics-urls $M2").await;
    assert!(run.says("not checked: whether a backup") && !run.says("no member of"), "{run:?}");
}
