//! What `member`, `defrag`, `snapshot save` and `downgrade` do about a fault, without any flag.

use std::fs;

use super::bench::{Bench, REMOTE_HOST};
use super::scripted_cluster::{Cluster, Loss, State};
use crate::support::fixtures::read_fixture;
use crate::support::sweep;

/// Returns a cluster in which the members from `first` on have this state.
fn cluster_with(state: State, first: usize) -> Cluster {
    let mut cluster = Cluster::healthy(3);
    cluster.members[first - 1..].iter_mut().for_each(|member| member.state = state);
    cluster
}

/// Returns a cluster in which m1 is cut off, and the others have this state.
fn cut_off(others: State) -> Cluster {
    let mut cluster = cluster_with(others, 2);
    cluster.members[0].state = State::CutOff;
    cluster
}

#[tokio::test]
async fn member_that_only_serves_reads_does_not_count() {
    let bench = Bench::new();
    for (command, text) in [
        ("status", "1 member stalled"),
        ("status --can-stop m2", "m3 is not completing requests"),
        ("member remove m2", "nothing was changed: m3 is not completing requests"),
        ("doctor --sample 0 --skip-hash", "reads work on m3, but a request through raft fails"),
    ] {
        let run = bench.run(cluster_with(State::Stalls, 3), &[1], command).await;
        assert!(run.code == 1 && run.says(text) && run.effects.is_empty(), "{command}: {run:?}");
    }
    for command in ["member remove m3", "member remove m2 --force"] {
        let run = bench.run(cluster_with(State::Stalls, 3), &[1], command).await;
        assert!(run.code == 0 && run.has("MemberRemove"), "{command}: {run:?}");
    }
}

#[tokio::test]
async fn refused_connection_proves_a_member_down_only_at_a_given_address() {
    let bench = Bench::new();
    for (endpoints, text) in [(&[1][..], "cannot tell whether m2"), (&[1, 3], "do not stop m2")] {
        let mut cluster = cluster_with(State::Down, 3);
        cluster.losses.extend(["/metrics", "/debug/vars"].map(|it| (0, it, Loss::Removed)));
        let run = bench.run(cluster, endpoints, "status --can-stop m2").await;
        assert!(run.code == 1 && run.says(text), "{endpoints:?}: {run:?}");
    }
}

#[tokio::test]
async fn rejected_probe_proves_nothing() {
    let mut cluster = Cluster::healthy(3);
    cluster.losses.push((3, "/Alarm", Loss::Removed));
    let run = Bench::new().run(cluster, &[1], "status").await;
    assert!(run.code == 0 && run.says("Not checked: whether m3 works"), "{run:?}");
}

#[tokio::test]
async fn dead_learner_is_not_promoted_even_if_the_quorum_holds() {
    let bench = Bench::new();
    for (flag, code) in [("", 1), ("--if-safe", 1), ("--wait 1s", 1), ("--force", 0)] {
        let mut cluster = cluster_with(State::Down, 3);
        cluster.members[2].is_listed_as_learner = true;
        let run = bench.run(cluster, &[1], &format!("member promote m3 {flag}")).await;
        assert_eq!(run.says("the learner m3 is down or behind"), code == 1, "{run:?}");
        assert_eq!((run.code, run.has("MemberPromote")), (code, code == 0), "{run:?}");
    }
}

#[tokio::test]
async fn corrupt_alarm_keeps_the_sound_voters_and_lets_the_corrupt_one_go() {
    let bench = Bench::new();
    // Only m3 is ever in doubt. Each digit is the hash of a member, and 0 is a member that is down.
    let clusters = [
        ("112", 3, "m3", true),
        ("112", 3, "m2", false),
        ("112", 3, "m1", false),
        ("111", 3, "m2", false),
        ("112", 1, "m3", true),
        ("112", 1, "m2", false),
        ("112", 1, "m1", false),
        ("101", 3, "m2", true),
        ("11211", 3, "m2", true),
        ("112", 0, "m2", false),
        ("112", 0, "m3", true),
    ];
    let commands = ["status --can-stop", "member remove"];
    for ((hashes, named, target, may_go), command) in sweep::pairs(clusters, commands) {
        let mut cluster = Cluster::healthy(hashes.len());
        (cluster.suspect, cluster.alarm) = (named, Some("CORRUPT"));
        for (member, hash) in cluster.members.iter_mut().zip(hashes.bytes()) {
            member.hash = hash.into();
            member.state = if hash == b'0' { State::Down } else { State::Works };
        }
        let run = bench.run(cluster, &[1], &format!("{command} {target}")).await;
        let outcome = (run.code == 0, run.says("m3, which a CORRUPT alarm puts in doubt"));
        assert_eq!(outcome, (may_go, !may_go), "{hashes}, {command} {target}: {run:?}");
    }
}

#[tokio::test]
async fn corrupt_learner_is_not_promoted() {
    let mut cluster = Cluster::healthy(3);
    cluster.alarm = Some("CORRUPT");
    cluster.suspect(3).is_listed_as_learner = true;
    let run = Bench::new().run(cluster, &[1], "member promote m3").await;
    assert!(run.code == 1 && run.says("m3, which a CORRUPT alarm puts in doubt"), "{run:?}");
}

#[tokio::test]
async fn lag_is_measured_before_the_probe() {
    let mut cluster = Cluster::healthy(3);
    (cluster.members[1].backlog, cluster.members[2].backlog) = (Some(0), Some(2));
    let run = Bench::new().run(cluster, &[1], "status -w json").await;
    let report: serde_json::Value = serde_json::from_str(&run.stdout).unwrap();
    let lags = [0, 1, 2].map(|at| report["members"][at]["lag_entries"].as_u64());
    assert_eq!(lags, [Some(0), Some(0), Some(2)], "{run:?}");
}

#[tokio::test]
async fn addition_during_a_downgrade_is_a_risk() {
    let bench = Bench::new();
    for (flag, code) in [("", 0), ("--if-safe", 1)] {
        let mut cluster = Cluster::healthy(3);
        cluster.is_downgrading = true;
        let command = format!("member add m4 --learner --peer-urls http://127.0.0.1:1 {flag}");
        let run = bench.run(cluster, &[1], &command).await;
        assert!(run.says("a downgrade is in progress, so a new member cannot start"), "{run:?}");
        assert_eq!((run.code, run.has("MemberAdd")), (code, code == 0), "{run:?}");
    }
}

#[tokio::test]
async fn downgrade_to_3_4_needs_force() {
    let bench = Bench::new();
    for (arguments, code) in [("3.4", 1), ("3.4.0", 1), ("3.4 --force", 0), ("3.5", 0)] {
        let command = format!("downgrade enable {arguments}");
        let run = bench.run(Cluster::healthy(3), &[1], &command).await;
        assert_eq!((run.code, run.says("Downgrade enable success")), (code, code == 0), "{run:?}");
    }
}

#[tokio::test]
async fn defragmentation_skips_a_member_that_does_not_work() {
    let bench = Bench::new();
    for (state, endpoints, flags, code, turns) in [
        (State::Down, &[3, 2, 1][..], "", 1, 2),
        (State::Down, &[1], "--cluster", 1, 2),
        (State::Lags, &[1], "--cluster --command-timeout 3s", 1, 2),
        (State::Lags, &[3], "--force", 0, 1),
    ] {
        let run = bench.run(cluster_with(state, 3), endpoints, &format!("defrag {flags}")).await;
        let count = run.effects.iter().filter(|it| *it == "Defragment").count();
        assert_eq!((run.code, count), (code, turns), "{state:?} with {flags}: {run:?}");
    }
}

#[tokio::test]
async fn doubtful_snapshot_succeeds_only_if_the_quorum_is_lost() {
    let bench = Bench::new();
    for (others, flag, code) in
        [(State::Works, "", 7), (State::Works, "--force", 0), (State::Down, "", 0)]
    {
        let file = bench.home.path().join("new.db");
        fs::write(&file, "").unwrap();
        let run = bench.run(cut_off(others), &[1], &format!("snapshot save new.db {flag}")).await;
        assert_eq!((run.code, &run.effects[..]), (code, &["Snapshot m1".into()][..]), "{run:?}");
        assert!(file.metadata().unwrap().len() > 0);
    }
}

#[tokio::test]
async fn snapshot_comes_from_another_voter_unless_the_member_was_chosen() {
    let bench = Bench::new();
    for (host, flag, code, sources) in [
        (REMOTE_HOST, "", 0, ["Snapshot m3"]),
        (REMOTE_HOST, "--member m1", 7, ["Snapshot m1"]),
        (REMOTE_HOST, "--force", 0, ["Snapshot m1"]),
        ("127.0.0.1", "", 7, ["Snapshot m1"]),
    ] {
        let mut cluster = cut_off(State::Works);
        cluster.members[1].state = State::Lags;
        cluster.advertised_host = host;
        let run = bench.run(cluster, &[1], &format!("snapshot save - {flag} >/dev/null")).await;
        assert!(run.code == code && run.effects == sources, "{host} {flag}: {run:?}");
        assert_eq!(run.says("no endpoint is a sound source"), sources == ["Snapshot m3"]);
    }
}

#[tokio::test]
async fn lost_quorum_does_not_excuse_an_older_survivor() {
    let mut cluster = cut_off(State::Down);
    (cluster.members[1].state, cluster.members[1].revision) = (State::CutOff, 51);
    let run = Bench::new().run(cluster, &[1], "snapshot save - >/dev/null").await;
    assert_eq!(run.code, 7, "{run:?}");
}

#[tokio::test]
async fn doubtful_snapshot_replaces_only_a_file_that_is_known_to_be_no_newer() {
    let bench = Bench::new();
    // etcdutl reports the revision 703 for this file.
    let snapshot = read_fixture("bolt/compacted-3.6.14.snapshot.db");
    let packed = zstd::encode_all(&snapshot[..], 1).unwrap();
    for (old, revision, is_kept) in [
        (&snapshot[..], 702, true),
        (&snapshot, 703, false),
        (&packed, 704, false),
        (b"unreadable", 705, true),
    ] {
        let path = |name: &str| bench.home.path().join(name);
        fs::write(path("old.db"), old).unwrap();
        let mut cluster = cut_off(State::Down);
        cluster.members[0].revision = revision;
        let run = bench.run(cluster, &[1], "snapshot save old.db").await;
        assert_eq!(run.code, if is_kept { 7 } else { 0 }, "{run:?}");
        assert!(!run.says("--force"), "that would replace the better file: {run:?}");
        assert_eq!(fs::read(path("old.db")).unwrap() == old, is_kept, "{run:?}");
        assert_eq!(path(&format!("old.db.doubtful-{revision}")).exists(), is_kept, "{run:?}");
    }
}
