//! When a command hashes a member, moves the leadership or repeats its probe.

use super::bench::Bench;
use super::scripted_cluster::Cluster;

const ONE_HASH_EACH: [&str; 3] = ["HashKV m1", "HashKV m2", "HashKV m3"];

fn with_size(bytes: i64) -> Cluster {
    let mut cluster = Cluster::healthy(3);
    cluster.db_size = bytes;
    cluster.db_size_in_use = bytes;
    cluster
}

#[tokio::test]
async fn doctor_hashes_one_member_at_a_time_and_a_large_one_only_on_request() {
    let bench = Bench::new();
    for (bytes, flag, alarm, is_hashed) in [
        (200_000_000, "", None, true),
        (200_000_001, "", None, false),
        (200_000_001, "--compare-hashes", None, true),
        (200_000_001, "", Some("CORRUPT"), true),
        (1_000_000, "--skip-hash", Some("CORRUPT"), false),
    ] {
        let mut cluster = with_size(bytes);
        cluster.alarm = alarm;
        let run = bench.run(cluster, &[1], &format!("doctor --sample 0 -w json {flag}")).await;
        let (status, work) =
            if is_hashed { ("ok", &ONE_HASH_EACH[..]) } else { ("skipped", &[][..]) };
        assert_eq!(run.findings("hashes").unwrap()[0]["status"], status, "{run:?}");
        assert_eq!(run.work, work, "{bytes} {flag}");
    }
    let run = bench.run(with_size(1), &[1], "doctor --compare-hashes --skip-hash").await;
    assert!(run.code != 0 && run.says("cannot be used with --skip-hash"), "{run:?}");
}

#[tokio::test]
async fn command_of_the_skipped_check_finds_the_corrupt_member() {
    let bench = Bench::new();
    let corrupt = || {
        let mut cluster = with_size(900_000_000);
        cluster.suspect(3).hash = 2;
        cluster
    };
    let run = bench.run(corrupt(), &[1], "doctor --sample 0 -w json").await;
    let finding = &run.findings("hashes").unwrap()[0];
    let command = finding["commands"][0].as_str().unwrap().strip_prefix("ekctl ").unwrap();
    let (command, _) = command.split_once(" --endpoints").unwrap();
    let run = bench.run(corrupt(), &[1], &format!("{command} --sample 0")).await;
    assert!(run.code == 1 && run.says("the data of m3 differs from the majority"), "{run:?}");
}

#[tokio::test]
async fn guards_hash_one_member_at_a_time_during_a_corrupt_alarm() {
    let mut cluster = with_size(900_000_000);
    cluster.alarm = Some("CORRUPT");
    cluster.suspect(3).hash = 2;
    let run = Bench::new().run(cluster, &[1], "status --can-stop m3").await;
    assert_eq!((run.code, &run.work), (0, &ONE_HASH_EACH.map(String::from).to_vec()), "{run:?}");
}

#[tokio::test]
async fn leadership_moves_only_on_request_or_before_a_long_pause() {
    let bench = Bench::new();
    for (bytes, flags, moves) in [
        (20_000, "", false),
        (20_000, "--cluster", false),
        (20_000, "--move-leader", true),
        (900_000_000, "", true),
        (900_000_000, "--move-leader=false", false),
    ] {
        let run = bench.run(with_size(bytes), &[1], &format!("defrag {flags}")).await;
        assert!(run.code == 0 && run.has("Defragment"), "{run:?}");
        let outcome = (run.has("MoveLeader m2"), run.says("A move renews every lease"));
        assert_eq!(outcome, (moves, moves), "{bytes} {flags}: {run:?}");
    }
}

#[tokio::test]
async fn corrupt_member_never_becomes_the_leader() {
    let bench = Bench::new();
    // Each digit is the hash of a member. The alarm can name a sound member, or none.
    for (hashes, named, flag, leader) in [
        ("121", 2, "", None),
        ("121", 2, "--move-leader", Some("MoveLeader m3")),
        ("121", 3, "--move-leader", Some("MoveLeader m3")),
        ("121", 0, "--move-leader", Some("MoveLeader m3")),
        ("211", 2, "--move-leader", Some("MoveLeader m2")),
        ("123", 0, "--move-leader", None),
    ] {
        let mut cluster = with_size(900_000_000);
        cluster.suspect = named;
        cluster.alarm = Some("CORRUPT");
        for (member, hash) in cluster.members.iter_mut().zip(hashes.bytes()) {
            member.hash = hash.into();
        }
        let run = bench.run(cluster, &[1], &format!("defrag {flag}")).await;
        let moved = run.effects.iter().find(|it| it.starts_with("MoveLeader"));
        assert_eq!(moved.map(String::as_str), leader, "{hashes} {named} {flag}: {run:?}");
        assert_eq!(run.says("stays the leader: a CORRUPT alarm"), leader.is_none(), "{run:?}");
    }
}

#[tokio::test]
async fn condition_costs_one_rejected_compaction_only_if_that_can_change_the_result() {
    let bench = Bench::new();
    for (flags, work, is_open) in [
        ("--if 'free>30%'", &["Compact m2", "Compact m3", "Compact m1"][..], false),
        ("--if 'free>30%' --dry-run", &[], true),
        ("--if 'free>100MiB'", &[], false),
        ("--if 'free>100MiB' --dry-run", &[], false),
    ] {
        let run = bench.run(with_size(1_000_000), &[1], &format!("defrag --cluster {flags}")).await;
        assert_eq!(run.work, work, "{flags}: {run:?}");
        assert_eq!((run.code, run.says("a dry run cannot tell")), (0, is_open), "{run:?}");
    }
}

#[tokio::test]
async fn lost_probe_is_sent_again() {
    let mut cluster = Cluster::healthy(3);
    cluster.lost_probes = 1;
    let run = Bench::new().run(cluster, &[1], "status").await;
    assert!(run.code == 0 && !run.says("stalled") && !run.says("Not checked"), "{run:?}");
}
