//! One `defrag` command makes a full cluster writable.

use super::scene::run_at;
use crate::support::cluster::Cluster;
use crate::support::etcd::sampled_servers;
use crate::support::process::eventually;

const FILL: &str = "while head -c 200000 /dev/zero | ekctl put k 2>error; do :; done
                    grep -q 'space exceeded' error";
const RECLAIM: &str = "ekctl defrag --cluster --compact --disarm --move-leader --if 'quota>50%'";

/// Returns the member's last change of role before each defragmentation, from its log.
fn roles_when_defragmented(log: &str) -> Vec<&'static str> {
    let mut role = "unknown";
    let mut roles = Vec::new();
    for line in log.lines() {
        let changes = ["became leader at term", "became follower at term"];
        role = changes.into_iter().find(|change| line.contains(change)).unwrap_or(role);
        if line.contains("starting defragment") {
            roles.push(role);
        }
    }
    roles
}

fn start(etcd: &std::path::Path) -> Cluster {
    let flags = ["--unsafe-no-fsync", "--quota-backend-bytes=3000000", "--logger=zap"];
    Cluster::launch(etcd, 3, &flags)
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn full_cluster_becomes_writable_and_no_leader_is_defragmented() {
    for (version, etcd) in sampled_servers() {
        let cluster = start(&etcd);
        let run = |script: &str| run_at(&cluster, &cluster.url(0), script);
        run(FILL).ok();
        let plan = run(&format!("{RECLAIM} --dry-run")).ok();
        assert_eq!(plan.lines().filter(|line| line.starts_with("Would")).count(), 6, "{plan}");

        // The condition skips every member, so nothing makes room.
        let full = run("ekctl defrag --cluster --disarm --if 'size<1'");
        let stays = full.code == 1 && full.stderr.contains("the NOSPACE alarm stays active");
        assert!(stays || full.stderr.contains("may raise the alarm again"), "{full:?}");
        run(FILL).ok();

        run(RECLAIM).ok();
        run("head -c 200000 /dev/zero | ekctl put k; [ -z \"$(ekctl alarm list)\" ]").ok();
        for at in 0..3 {
            let roles = roles_when_defragmented(&cluster.log(at));
            assert_eq!(roles, ["became follower at term"], "etcd {version}, m{at}");
        }
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn leadership_does_not_move_to_a_dead_member() {
    let cluster = start(&crate::support::etcd::newest());
    let leader = cluster.leader().unwrap();
    let (dead, alive) = ((leader + 1) % 3, (leader + 2) % 3);
    cluster.control(&["kill", &format!("m{dead}")]);
    let done = run_at(&cluster, &cluster.url(leader), "ekctl defrag --move-leader").ok();
    assert_eq!(cluster.leader(), Some(alive), "{done}");
    assert_eq!(roles_when_defragmented(&cluster.log(leader)), ["became follower at term"]);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn run_stops_if_a_member_dies_between_two_turns() {
    assert_stops_after_one_turn(|cluster, leader| {
        cluster.control(&["kill", &format!("m{leader}")]);
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn run_stops_if_a_member_is_cut_off_between_two_turns() {
    assert_stops_after_one_turn(|cluster, leader| {
        cluster.control(&["isolate", &format!("m{leader}")]);
        eventually("the member has stepped down", || {
            let status = run_at(cluster, &cluster.url(leader), "ekctl endpoint status -w fields");
            status.stdout.contains("\"Leader\" : 0\n")
        });
    });
}

/// Applies `fault` to the leader once the first member is defragmented.
fn assert_stops_after_one_turn(fault: fn(&Cluster, usize)) {
    let cluster = start(&crate::support::etcd::newest());
    let leader = cluster.leader().unwrap();
    let dir = tempfile::tempdir().unwrap();
    let go = dir.path().join("go");
    // The full pipe holds the command at its first line of output.
    let script = format!(
        "{{ head -c 65536 /dev/zero; ekctl defrag --cluster; }} |
         {{ until [ -e {go:?} ]; do sleep 0.05; done; cat >/dev/null; }}"
    );
    let outcome = std::thread::scope(|scope| {
        let run = scope.spawn(|| run_at(&cluster, &cluster.url(0), &script));
        eventually("one member is done", || defragmentations(&cluster) == [true, false]);
        fault(&cluster, leader);
        std::fs::write(&go, "").unwrap();
        run.join().unwrap()
    });
    outcome.warns("stopped early").warns(&cluster.url(leader));
    assert_eq!(defragmentations(&cluster), [true, false]);
}

/// Returns the command of the systemd unit, with a condition.
fn scheduled(condition: &str) -> String {
    let unit = include_str!("../../../../packaging/etcdkit-defrag.service");
    let command = unit.lines().find_map(|line| line.strip_prefix("ExecStart=")).unwrap();
    command.replace("/usr/bin/", "").replace("${DEFRAG_IF}", &format!("'{condition}'"))
}

/// Returns the starts (`true`) and ends of all defragmentations, in the order of their times.
fn defragmentations(cluster: &Cluster) -> Vec<bool> {
    let logs = String::from_iter((0..3).map(|at| cluster.log(at)));
    let mut events = Vec::from_iter(logs.lines().filter_map(|line| {
        let record: serde_json::Value = serde_json::from_str(line).ok()?;
        let is_start = record["msg"] == "starting defragment";
        (is_start || record["msg"] == "finished defragment")
            .then(|| (record["ts"].to_string(), is_start))
    }));
    events.sort();
    events.into_iter().map(|event| event.1).collect()
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn scheduled_runs_take_turns_and_report_an_unhealthy_cluster() {
    let cluster = start(&crate::support::etcd::newest());
    let run = |at: usize, script: &str| run_at(&cluster, &cluster.url(at), script);
    assert_eq!(run(0, &scheduled("free>100MiB")).ok().matches("Skipped").count(), 3);
    let always = scheduled("size>1");
    let runs =
        (0..3).map(|at| format!("ETCDCTL_ENDPOINTS={} {always} & p{at}=$!\n", cluster.url(at)));
    run(0, &format!("{}wait $p0; wait $p1; wait $p2", String::from_iter(runs))).ok();
    let expected = [true, false].repeat(9);
    assert_eq!(defragmentations(&cluster), expected);

    let leader = cluster.leader().unwrap();
    cluster.kill((leader + 1) % 3);
    let impatient = format!("ETCDCTL_DIAL_TIMEOUT=5s ETCDCTL_COMMAND_TIMEOUT=5s {always}");
    assert_ne!(run(leader, &impatient).warns("was not reached").code, 0);
    let expected = [true, false].repeat(11);
    assert_eq!(defragmentations(&cluster), expected);
    run(leader, FILL).ok();
    assert_ne!(run(leader, &always).warns("space exceeded").code, 0);
    assert_eq!(defragmentations(&cluster), expected);
}
