//! `ekctl wait`.

use std::process::Stdio;

use rustix::process::Signal;

use crate::editing::harness::{EmbeddedServer, shell};
use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::process::{eventually, http_get, send_signal, wait_until};
use crate::support::sandbox::Outcome;

#[test]
fn wait_returns_at_once_or_times_out() {
    let etcd = EmbeddedServer::with("/job=running");
    assert_eq!(etcd.ok("ekctl wait /job --timeout 0s"), "running\n");
    assert_eq!(etcd.ok("ekctl wait /none --absent --timeout 0s"), "");
    for condition in ["/none", "/job --absent", "/job --value run"] {
        assert_eq!(
            etcd.exits(&format!("ekctl wait {condition} --timeout 10ms"), 7, "timed out"),
            ""
        );
    }
    etcd.exits("ekctl wait /job --absent --value x", 128, "cannot be used");
}

#[test]
#[ignore = "needs etcd"]
fn wait_survives_a_failover_and_a_compaction() {
    let cluster = Cluster::launch(&etcd::newest(), 3, &["--unsafe-no-fsync"]);
    let command = |script: &str| shell(cluster.directory(), &cluster.endpoints().join(","), script);
    let mut waiter = command("exec ekctl wait /job --value done --timeout 120s");
    let waiter = waiter.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let has_watcher = |at: &usize| {
        let metrics = http_get(cluster.endpoint(*at).parse().unwrap(), "/metrics");
        metrics.is_ok_and(|text| text.contains("mvcc_watcher_total 1"))
    };
    let member = wait_until("the watch exists", || (0..3).find(has_watcher));
    // While the command is stopped, its member dies and the awaited change is compacted.
    send_signal(&waiter, Signal::STOP);
    cluster.kill(member);
    let script = "ekctl put /job done; ekctl put /x 1; ekctl put /x 2; ekctl compaction 4";
    eventually("the others accept writes", || command(script).output().unwrap().status.success());
    send_signal(&waiter, Signal::CONT);
    assert_eq!(Outcome::from(waiter.wait_with_output().unwrap()).ok(), "done\n");
}

/// Old releases drop a deletion at the compact revision, and accept a watch from there.
#[test]
#[ignore = "needs etcd"]
fn wait_notices_a_deletion_at_the_compact_revision() {
    let cluster = Cluster::launch(&etcd::binary("3.5.1", "etcd"), 1, &["--unsafe-no-fsync"]);
    let command = |script: &str| shell(cluster.directory(), &cluster.url(0), script);
    let run = |script| Outcome::from(command(script).output().unwrap());
    run("ekctl put /job v").ok();
    let mut waiter = command("exec ekctl wait /job --absent --timeout 60s");
    let waiter = waiter.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    eventually("the watch exists", || {
        let metrics = http_get(cluster.endpoint(0).parse().unwrap(), "/metrics");
        metrics.is_ok_and(|text| text.contains("mvcc_watcher_total 1"))
    });
    send_signal(&waiter, Signal::STOP);
    cluster.control(&["stop", "m0"]);
    cluster.control(&["start", "m0"]);
    run("ekctl del /job; ekctl compaction 3 --physical").ok();
    send_signal(&waiter, Signal::CONT);
    assert_eq!(Outcome::from(waiter.wait_with_output().unwrap()).ok(), "");
}
