//! The causes that only the files of a node show. `repo::causes` reads the snapshot.

use std::fs;

use serde_json::json;

use super::node::{DOCTOR, MANIFEST, START, kubeadm_node, write, write_log};
use crate::recovery::workspace::{WAL, Workspace};

/// Asserts that the doctor reports exactly these causes, and returns the first with its message.
#[track_caller]
fn diagnose(work: &Workspace, doctor: &str, causes: &str) -> String {
    let report = work.json(1, doctor);
    let causes: Vec<_> = causes.split(' ').collect();
    assert_eq!(report["causeIds"], json!(causes), "{report:#}");
    let directory = fs::canonicalize(work.path("")).unwrap();
    let message =
        report["causes"][0].as_str().unwrap().replace(directory.to_str().unwrap(), "$PWD");
    format!("{}: {message}\n", causes[0])
}

fn faults_of_a_pod() -> String {
    let (work, _) = kubeadm_node();
    let pod = fs::read_to_string(work.path(MANIFEST)).unwrap();
    let probe = "- --listen-metrics-urls=http://127.0.0.1:2382
    livenessProbe: {httpGet: {host: 127.0.0.1, port: 2381}}";
    let mut text = String::new();
    for (addition, cause) in [
        ("- --data-dir=/restored", "no-volume"),
        ("- --wal-dir=/etcd/new", "wrong-wal-dir"),
        ("- --force-new-cluster", "leftover-force-flag"),
        (probe, "failed-probe"),
    ] {
        write(&work, MANIFEST, &format!("{pod}    {addition}\n"));
        text += &diagnose(&work, DOCTOR, cause);
    }

    write(&work, MANIFEST, &pod);
    write(&work, &format!("{MANIFEST}.bak"), &pod.replace("3.5.21", "3.5.9"));
    text += &diagnose(&work, DOCTOR, "second-manifest");

    let (work, _) = kubeadm_node();
    let timeout = r#""level":"warn","msg":"rejected connection","remote-addr":"10.0.0.2:1","error":"read tcp 10.0.0.1:2380->10.0.0.2:1: i/o timeout""#;
    write_log(&work, &[&[START][..], &[timeout; 12]].concat());
    text + &diagnose(&work, DOCTOR, "stalled-handshake")
}

fn faults_of_a_unit() -> String {
    let work = Workspace::fixture("data-3.5");
    let doctor = "ekutl doctor --root . --config etcd.service --log etcd.log";
    let write_unit = |flags: &str| {
        write(
            &work,
            "etcd.service",
            &format!("[Service]\nExecStart=/bin/etcd --data-dir /data {flags}\n"),
        );
    };
    write_unit("--name m0");
    let error = "etcd.service: Failed at step EXEC spawning /bin/etcd: No such file or directory";
    write(&work, "etcd.log", &format!("2024-01-02T03:04:05+0000 host (etcd)[7]: {error}\n"));
    let text = diagnose(&work, doctor, "starter-failed");

    write(&work, "etcd.log", "");
    let url = "http://127.0.0.1:21121";
    write_unit(&format!("--name m2 --listen-peer-urls {url} --initial-advertise-peer-urls {url}"));
    text + &diagnose(&work, doctor, "foreign-data")
}

fn faults_of_the_data() -> String {
    let work = Workspace::fixture("data-3.6");
    work.edit("data/member/snap/0000000000000002-00000000000002ca.snap", |snap| snap[3000] ^= 4);
    let text = diagnose(&work, "ekutl doctor data", "damaged-snap-file");

    let work = Workspace::fixture("data-3.6");
    work.edit(WAL, |wal| wal.truncate(90_000));
    text + &diagnose(&work, "ekutl doctor data", "inconsistent-data damaged-wal")
}

/// The member has a separate WAL directory, which the restore has emptied.
fn faults_of_a_restore() -> String {
    let work = Workspace::fixture("data-3.6");
    write(&work, "etcd.yml", "name: m0\ndata-dir: /data\nwal-dir: /log\n");
    fs::create_dir(work.path("log")).unwrap();
    let doctor = "ekutl doctor --root . --config etcd.yml";
    let check = || {
        let steps = work.json(1, doctor)["steps"].to_string();
        assert!(
            steps.contains("same `ekutl snapshot restore`") && !steps.contains("WAL"),
            "{steps}"
        );
        work.expect(2, "ekutl doctor data").warns("run that restore again");
        diagnose(&work, doctor, "interrupted-restore")
    };
    fs::rename(work.path("data/member"), work.path("data/member.unfinished")).unwrap();
    let text = check();
    fs::rename(work.path("data/member.unfinished"), work.path("data/member.old")).unwrap();
    write(&work, "data/member", r#"{"note": "", "old": "member.old", "wal": "/log"}"#);
    let text = text + &check();
    let undo = r#"{"note": "", "old": "member.old", "undone": "member.undone"}"#;
    write(&work, "data/member", undo);
    let steps = work.json(1, doctor)["steps"].to_string();
    assert!(steps.contains("restore --undo ") && steps.contains("data/member.old"), "{steps}");
    text
}

#[test]
fn each_fault_has_its_cause() {
    let text =
        faults_of_a_pod() + &faults_of_a_unit() + &faults_of_the_data() + &faults_of_a_restore();
    insta::assert_snapshot!("causes", text);
}
