//! `lock --on-loss stop` while members fail.

use std::fs;
use std::thread::sleep;
use std::time::Duration;

use super::scene::run_at;
use crate::support::cluster::Cluster;
use crate::support::etcd::newest;
use crate::support::process::{Server, eventually};
use crate::support::sandbox;

/// Ignores SIGTERM, and holds a file lock until it is killed. A second job fails to get that lock.
const JOB: &str = "trap '' TERM; exec 9>running; flock -n 9 || echo $0 >>overlaps
                   echo $0 >>starts; sleep 600 & wait";

fn contender(cluster: &Cluster, name: &str, endpoints: &str, ttl: &str) -> Server {
    let mut command = sandbox::tool(cluster.directory(), "ekctl");
    command.args(["--endpoints", endpoints, "lock", "job", "--on-loss", "stop", "--ttl", ttl]);
    command.args(["--", "sh", "-c", JOB, name]);
    Server::spawn(&mut command, String::new(), cluster.directory().join(format!("{name}.err")))
}

fn read(cluster: &Cluster, file: &str) -> String {
    fs::read_to_string(cluster.directory().join(file)).unwrap_or_default()
}

/// Deletes the holder's key, so that its job does not outlive the test.
fn release(cluster: &Cluster, mut holder: Server) {
    run_at(cluster, &cluster.endpoints().join(","), "ekctl del job/ --prefix").ok();
    assert_eq!(holder.child.wait().unwrap().code(), Some(7), "{}", holder.read_log());
}

/// The holder reaches only the member that fails, and the waiter reaches only the others.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes two minutes"]
fn manual_contenders_never_overlap() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync"]);
    for (fault, repair) in [("isolate", "heal"), ("pause", "resume"), ("kill", "start")] {
        for offset in [0, 1] {
            let at = (cluster.leader().unwrap() + offset) % 3;
            let others = format!("{},{}", cluster.url((at + 1) % 3), cluster.url((at + 2) % 3));
            let [first, second] =
                ["holder", "waiter"].map(|role| format!("{role}-{fault}-{offset}"));
            let mut holder = contender(&cluster, &first, &cluster.url(at), "4");
            eventually("the holder runs", || read(&cluster, "starts").contains(&first));
            let mut waiter = contender(&cluster, &second, &others, "10");
            let queue = || run_at(&cluster, &others, "ekctl lock ls").ok();
            eventually("the waiter has joined", || queue().lines().count() == 2);
            cluster.inject(fault, at);
            waiter.wait_until("the waiter runs", |_| read(&cluster, "starts").find(&second));
            assert_eq!(holder.child.wait().unwrap().code(), Some(7), "{}", holder.read_log());
            assert_eq!(read(&cluster, "overlaps"), "");
            cluster.control(&[repair, &format!("m{at}")]);
            release(&cluster, waiter);
        }
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes a minute"]
fn manual_election_stops_no_contender() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync"]);
    let all = cluster.endpoints().join(",");
    let mut holder = contender(&cluster, "holder", &all, "10");
    eventually("the holder runs", || read(&cluster, "starts") == "holder\n");
    let mut waiter = contender(&cluster, "waiter", &all, "10");
    let queue = || run_at(&cluster, &all, "ekctl lock ls").ok();
    eventually("the waiter has joined", || queue().lines().count() == 2);
    for (fault, repair) in
        [("kill", "start"), ("stop", "start"), ("isolate", "heal"), ("pause", "")]
    {
        cluster.control(&[fault, "leader"]);
        // A contender that got no renewal has given up by now.
        sleep(Duration::from_secs(10));
        for each in [&mut holder, &mut waiter] {
            assert_eq!(each.child.try_wait().unwrap(), None, "{fault}: {}", each.read_log());
        }
        // A leader that resumes can revoke the leases that expired on its own clock.
        if !repair.is_empty() {
            cluster.control(&[repair, "leader"]);
        }
    }
    assert_eq!(read(&cluster, "starts"), "holder\n");
    drop(waiter);
    release(&cluster, holder);
}
