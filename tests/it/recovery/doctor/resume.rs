//! What a second run of the doctor says about the files that an interrupted repair leaves.

use serde_json::json;

use super::node::{DOCTOR, MANIFEST, START, fatal, kubeadm_node, write, write_log};
use crate::recovery::workspace::Workspace;
use crate::support::advice::offline_commands;
use crate::support::assertions::assert_has;

const SET_ASIDE: &str = "mv node/var/lib/etcd/member{,.old}";

#[test]
fn renamed_data_leads_to_the_guide() {
    let (work, _) = kubeadm_node();
    work.expect(0, SET_ASIDE);
    assert_has(&work.expect(2, "ekutl doctor node/var/lib/etcd").stderr, "Resume a replacement");
}

#[test]
fn half_undone_restore_leads_to_the_way_back() {
    let work = Workspace::fixture("data-3.6");
    work.expect(0, "cp -R data/member{,.old} && mv data/member{,.undone}");
    let error = work.expect(2, "ekutl doctor data").stderr;
    assert_has(&error, "if you were undoing a restore, see \"Restore in place\"");
    assert!(!error.contains("has renamed"), "{error}");
}

#[test]
#[cfg(target_os = "linux")]
fn first_kubeadm_node_joins_after_an_interruption_with_parked_manifests() {
    let (work, _) = kubeadm_node();
    let parked = "node/etc/kubernetes/etcd.yaml";
    write(&work, "node/etc/kubernetes/kube-apiserver.yaml", "");
    work.expect(
        0,
        &format!("sed s/ignored=/m0=/ {MANIFEST} >{parked}; rm -r {MANIFEST} node/var/log"),
    );
    work.expect(0, SET_ASIDE);
    assert_has(&work.expect(2, DOCTOR).stderr, "/etc/kubernetes/etcd.yaml");

    let plan = offline_commands(&work.json(1, &format!("{DOCTOR} --config {parked}"))["steps"][0]);
    for command in plan.iter().filter(|it| !it.starts_with("sleep")) {
        work.expect(0, command);
    }
    work.expect(0, &format!("grep -e --initial-cluster-state=existing {MANIFEST}"));
    assert!(work.path(&MANIFEST.replace("etcd.yaml", "kube-apiserver.yaml")).exists());
}

#[test]
fn only_member_gets_its_renamed_data_before_a_backup() {
    let work = Workspace::fixture("data-3.6");
    work.expect(0, "mv data/member{,.old}; echo ETCD_DATA_DIR=$PWD/data >etcd.env");
    let restore = work.json(1, "ekutl doctor --config etcd.env")["steps"][1].take();
    assert_has(restore["description"].as_str().unwrap(), "first put it back as `member`");
}

#[test]
fn restored_member_names_the_members_that_are_still_missing() {
    let work = Workspace::fixture("data-3.5");
    let warnings = || work.json(0, "ekutl doctor data")["warnings"].to_string();
    assert!(!warnings().contains("before its restore"));
    let plan = offline_commands(&work.json(0, "ekutl doctor --quorum-lost data")["steps"][0]);
    work.expect(0, &plan.join(" && "));
    assert_has(&warnings(), "the cluster had m2, m3 before its restore");
    work.expect(0, "rm -r data/member.old");
    assert!(!warnings().contains("before its restore"));
}

/// The path `.` has no file name to which the search for `member.old` could add a number.
#[test]
fn doctor_ends_when_it_runs_inside_the_member_directory() {
    let work = Workspace::fixture("data-3.6");
    assert_eq!(work.json(0, "cd data/member && ekutl doctor .")["verdict"], "sound");
}

#[test]
fn parked_api_server_is_moved_back() {
    let (work, _) = kubeadm_node();
    write(&work, "node/etc/kubernetes/kube-apiserver.yaml", "");
    let report = work.json(0, DOCTOR);
    work.expect(0, report["warnings"][0].as_str().unwrap().split('`').nth(1).unwrap());
    assert!(work.path(&MANIFEST.replace("etcd.yaml", "kube-apiserver.yaml")).exists());
    assert_eq!(work.json(0, DOCTOR)["warnings"], json!([]));
}

#[test]
fn rejected_new_member_is_told_to_use_the_version_of_the_others() {
    let (work, _) = kubeadm_node();
    work.expect(
        0,
        &format!("{SET_ASIDE}; sed -i.bak 's|ignored=|m1=https://m1:2380,m0=|' {MANIFEST}; rm {MANIFEST}.bak"),
    );
    write_log(&work, &[START, &fatal("incompatible with current running cluster")]);
    let report = work.json(1, DOCTOR);
    assert_eq!(report["causeIds"], json!(["wrong-version"]));
    assert_has(&report["steps"].to_string(), "the minor version that the other members run");
    assert_has(
        &report["steps"].to_string(),
        "member promote m0 --wait=10m --endpoints CLIENT_URLS",
    );
}

#[test]
fn member_without_a_wal_compares_the_index_in_its_database() {
    let work = Workspace::fixture("data-3.5");
    let report = work.json(1, "rm -r data/member/wal; ekutl doctor data");
    assert_has(&report["steps"][0].to_string(), "a raft index of at least 105.");
}

#[test]
fn rebuild_leaves_out_a_voter_that_never_started() {
    let work = Workspace::serving([]);
    let add = "ekctl member add m1 --peer-urls http://127.0.0.1:1 --force";
    work.expect(0, &format!("ekd run --guard-membership=false --data-dir data -- {add}"));
    let plan = work.json(0, "ekutl doctor --quorum-lost data")["steps"][0].to_string();
    assert_has(&plan, "leaves out the member at http://127.0.0.1:1,");
    assert!(!plan.contains("member add"), "{plan}");
}

#[test]
fn repeated_addition_says_how_to_continue() {
    let work = Workspace::serving([]);
    let add = "ekctl member add m1 --peer-urls http://127.0.0.1:1 --learner --if-safe";
    let error = work.expect(1, &format!("ekd run -- sh -c '{add} && {add}'")).stderr;
    assert_has(&error, "has not started; start it, or remove it");
}
