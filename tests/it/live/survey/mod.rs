//! `ekctl status` and the checks of `member`, against real etcd.
//!
//! Each script of this directory runs as the command of `ekd cluster`.

use crate::support::etcd;
use crate::support::fixtures::path_with_space;
use crate::support::layout::Layout;
use crate::support::sandbox::{self, EKD, Outcome};

/// Runs a script and its arguments, with the etcd and the etcdctl of `version`.
#[track_caller]
fn run(version: &str, flags: &[&str], script: &str) {
    run_in(Layout::Simple, version, flags, script);
}

/// Like [`run`], in a chosen layout. `common.sh` has the helpers that fit both.
#[track_caller]
pub(super) fn run_in(layout: Layout, version: &str, flags: &[&str], script: &str) {
    let home = tempfile::tempdir().unwrap();
    let scripts = path_with_space("tests/it/live/survey");
    let mut command = sandbox::command(home.path(), EKD);
    command
        .env("TMPDIR", home.path())
        .env("SCRIPTS", scripts)
        .env("LAYOUT", layout.name())
        .env("BIN", etcd::binary(version, "etcdctl").parent().unwrap())
        .args(["cluster", "--data-dir=cluster", "--etcd"])
        .arg(layout.program(&etcd::binary(version, "etcd"), home.path()))
        .args((layout == Layout::Production).then_some("--auto-mtls"))
        .args(flags)
        .args(["--", "bash", "-c", &format!(r#". "$SCRIPTS/common.sh"; . "$SCRIPTS"/{script}"#)]);
    let Outcome { stdout, stderr, code } = command.output().unwrap().into();
    assert_eq!(code, 0, "{script} on {version} with {layout:?}, {flags:?}:\n{stdout}{stderr}");
}

const SECURE: [&str; 3] = ["--auto-mtls", "--auto-auth", "--bcrypt-cost=4"];

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn status_agrees_with_etcd() {
    run(etcd::newest_version(), &[], "status.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn checks_tell_stopped_members_from_connected_ones() {
    run(etcd::newest_version(), &[], "member.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn user_without_a_role_sees_all_members_over_mutual_tls() {
    run(etcd::newest_version(), &SECURE, "secure.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_older_versions_give_the_same_results() {
    for (version, _) in etcd::servers_where(|version| version != etcd::newest_version()) {
        run(version, &[], "status.sh");
        run(version, &[], "member.sh");
        run(version, &SECURE, "secure.sh");
        run(version, &[], "links.sh");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn learner_neither_votes_nor_proves_a_leader() {
    run("3.5.1", &["--strict-reconfig-check=false"], "learner.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn voter_counts_only_after_it_has_caught_up() {
    run(etcd::newest_version(), &["--snapshot-count=200", "--unsafe-no-fsync"], "lagging.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn frozen_cut_off_or_stopping_member_does_not_count() {
    run(etcd::newest_version(), &[], "probe.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn probe_decides_although_3_4_names_no_sender() {
    run("3.4", &[], "probe.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn full_database_is_copied_only_if_that_is_enough() {
    for (version, _) in etcd::servers() {
        run(version, &["--size=1", "--unsafe-no-fsync"], "full.sh");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn named_member_uses_the_login_of_another() {
    let flags = ["--bcrypt-cost=4", "--strict-reconfig-check=false"];
    run(etcd::newest_version(), &flags, "login.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn silent_majority_is_a_lost_quorum() {
    run(etcd::newest_version(), &[], "silent.sh");
}

#[test]
#[ignore = "needs etcd 3.6 in ETCDKIT_LIVE"]
fn manual_probe_decides_behind_grpc_only_ports() {
    run_in(Layout::Production, "3.6", &[], "probe.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn member_without_its_wal_does_not_work() {
    run("3.5.1", &["--size=1", "--unsafe-no-fsync"], "lost_wal.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn endpoint_that_lags_does_not_hide_the_leader() {
    run(etcd::newest_version(), &["--election-timeout=10000"], "stale.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes a minute"]
fn manual_member_of_a_busy_cluster_can_stop() {
    for layout in Layout::BOTH {
        run_in(layout, etcd::newest_version(), &[], "busy.sh");
    }
    run(etcd::newest_version(), &SECURE, "busy.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn removal_of_the_last_old_member_only_warns() {
    run("3.4", &[], &format!("last_old.sh '{}'", etcd::binary("3.5.1", "etcd").display()));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn defragmentation_does_not_queue_behind_a_backup() {
    for layout in Layout::BOTH {
        run_in(layout, etcd::newest_version(), &["--size=1", "--unsafe-no-fsync"], "backup.sh");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn leader_cannot_stop_if_its_followers_have_no_link() {
    run_in(Layout::Production, etcd::newest_version(), &[], "links.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn certificate_of_root_hides_no_authorization_bypass() {
    run_in(Layout::Production, "3.4", &["--size=1"], "bypass.sh");
}

#[test]
#[ignore = "needs etcd 3.6 in ETCDKIT_LIVE"]
fn manual_checks_read_a_separate_metrics_listener() {
    run_in(Layout::Production, "3.6", &[], "only_grpc.sh");
}

#[test]
#[ignore = "needs etcd 3.6 in ETCDKIT_LIVE"]
fn manual_zombie_is_changed_only_with_force() {
    run("3.4", &["--size=1", "--snapshot-count=1"], "zombie.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, and takes minutes"]
fn manual_predicted_quorum_is_what_happens() {
    for (version, _) in etcd::servers() {
        for size in 1..=5 {
            // With its own check, etcd would reject most changes that lose the quorum.
            let flags =
                [&format!("--size={size}"), "--strict-reconfig-check=false", "--unsafe-no-fsync"];
            for stopped in 0..=size / 2 {
                let changes = [
                    ("add", true),
                    ("remove-running", size - stopped > 1),
                    ("remove-stopped", stopped > 0),
                ];
                for (change, _) in changes.iter().filter(|(_, is_possible)| *is_possible) {
                    run(version, &flags, &format!("quorum.sh {size} {stopped} {change}"));
                }
            }
        }
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn production_layout_has_its_own_listeners_wal_and_login() {
    run_in(Layout::Production, etcd::newest_version(), &[], "layout.sh");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE, unshare, nsenter and ip"]
fn manual_survivor_is_saved_if_the_other_hosts_refuse_connections() {
    let home = tempfile::tempdir().unwrap();
    let mut command = sandbox::command(home.path(), "unshare");
    command.env("ETCD", etcd::binary(etcd::newest_version(), "etcd"));
    command.args(["-rn", "bash"]).arg(path_with_space("tests/it/live/survey").join("survivor.sh"));
    Outcome::from(command.output().unwrap()).exits(0);
}
