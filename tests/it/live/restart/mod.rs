//! `ekctl member restart` against real etcd.
//!
//! Each script of this directory runs as the command of `ekd cluster`, as those of `survey` do.

use super::survey::run_in;
use crate::support::etcd;
use crate::support::layout::Layout;
use crate::support::process::free_ports;

#[track_caller]
fn run(layout: Layout, version: &str, flags: &[&str], script: &str) {
    run_in(layout, version, flags, &format!("../restart/{script}"));
}

fn upgrade(layout: Layout, old: &str, new: &str) {
    run(layout, old, &[], &format!("upgrade.sh '{}'", etcd::binary(new, "etcd").display()));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn upgrade_loses_no_write() {
    upgrade(Layout::Simple, "3.4", "3.5.1");
}

#[test]
#[ignore = "needs etcd 3.5, 3.6 and 3.7 in ETCDKIT_LIVE"]
fn manual_newer_upgrades_lose_no_write() {
    upgrade(Layout::Simple, "3.5", "3.6");
    upgrade(Layout::Production, "3.6", "3.7");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn faulty_hook_or_second_run_takes_no_second_member() {
    run(Layout::Simple, etcd::newest_version(), &["--unsafe-no-fsync"], "faults.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn full_single_member_needs_force_and_must_keep_its_data() {
    run(Layout::Simple, etcd::newest_version(), &["--size=1", "--unsafe-no-fsync"], "single.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn learner_restarts_and_must_belong_to_the_cluster() {
    let flags = ["--size=1", "--strict-reconfig-check=false", "--unsafe-no-fsync"];
    run(
        Layout::Simple,
        etcd::newest_version(),
        &flags,
        &format!("learner.sh {}", free_ports(1)[0]),
    );
}

#[test]
#[ignore = "needs etcd 3.6 in ETCDKIT_LIVE, and takes a minute"]
fn manual_faults_are_caught_without_metrics() {
    run(Layout::Production, "3.6", &[], "faults.sh");
}

#[test]
#[ignore = "needs etcd 3.6 in ETCDKIT_LIVE, and takes a minute"]
fn manual_member_that_still_drains_a_listener_is_not_back() {
    let ports = free_ports(3);
    let script = format!("listeners.sh {} {} {}", ports[0], ports[1], ports[2]);
    run(Layout::Simple, "3.6", &["--size=1"], &script);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and waits for 30 seconds"]
fn manual_slow_restart_of_the_only_member_leaves_no_lock() {
    run(Layout::Simple, etcd::newest_version(), &["--size=1"], "slow_single.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and waits for 15 seconds"]
fn manual_member_that_was_down_must_stay_up() {
    run(Layout::Simple, etcd::newest_version(), &[], "late_stop.sh");
}
