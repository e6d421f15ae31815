//! The node doctor shows what it has read, also if no rule explains it.

use std::time::{Duration, SystemTime};

use serde_json::{Value, json};

use super::node::{
    DOCTOR, MANIFEST, POD_LOG, READY, START, fatal, kubeadm_node, program, write, write_log,
};
use crate::recovery::workspace::{DB, Workspace};
use crate::support::assertions::assert_has;

const STOP: &str = r#""level":"info","msg":"received signal; shutting down","signal":"terminated""#;

fn text(report: &Value, field: &str) -> String {
    report[field].to_string()
}

/// Writes `etcd.log`, with one record per second up to the present.
pub(super) fn write_recent_log(work: &Workspace, records: &[&str]) {
    let lines = records.iter().rev().zip(1..).map(|(fields, age)| {
        let time = humantime::format_rfc3339_millis(SystemTime::now() - Duration::from_secs(age));
        let (level, rest) = fields.split_once(',').unwrap();
        format!("{{{level},\"ts\":\"{time}\",\"caller\":\"etcdmain/etcd.go:1\",{rest}}}\n")
    });
    write(work, "etcd.log", &Vec::from_iter(lines).into_iter().rev().collect::<String>());
}

#[test]
fn ongoing_problems_and_unknown_warnings_are_shown() {
    let (work, _) = kubeadm_node();
    for (record, expected) in [
        (
            r#""rejected connection on client endpoint","remote-addr":"10.0.0.9:1","error":"x509: certificate has expired""#,
            "10.0.0.9",
        ),
        (r#""prober found high clock drift","remote-peer-id":"1","clock-drift":"1m30s""#, "clock"),
        (
            r#""failed to revoke lease","error":"some reason""#,
            "failed to revoke lease: some reason",
        ),
    ] {
        write_log(&work, &[START, READY, &format!(r#""level":"warn","msg":{record}"#)]);
        assert_has(&text(&work.json(0, DOCTOR), "warnings"), expected);
    }
}

#[test]
fn running_process_alone_proves_nothing() {
    let work = Workspace::fixture("data-3.5");
    let _files = work.lock_as_etcd();
    let doctor = "ekutl doctor data --log etcd.log";
    write_recent_log(&work, &[START, READY]);
    let report = work.expect(0, doctor).stdout;
    assert_has(&report, "etcd is running. No request was tried.");
    assert_has(&report, "ekctl doctor --endpoints http://127.0.0.1:21100");
    for turn in [&[START, READY, STOP][..], &[START, READY]] {
        write_recent_log(&work, &[&turn.repeat(4)[..], &[START, READY]].concat());
        let report = work.expect(2, doctor).stdout;
        assert_has(&report, "but was restarted repeatedly");
        assert_has(&report, "4 times");
    }
}

#[test]
fn member_that_is_down_without_a_cause_names_its_supervisor() {
    let work = Workspace::fixture("data-3.5");
    let data = work.path("data").display().to_string();
    write(
        &work,
        "etcd.service",
        &format!("[Service]\nExecStart={} --name m0 --data-dir {data}\n", program(&work)),
    );
    let doctor = "ekutl doctor --config etcd.service --log etcd.log";
    write_recent_log(&work, &[START, READY, STOP]);
    work.expect(0, doctor);

    let [old, new] = [10, 99].map(|count| format!(r#"{START},"snapshot-count":{count}"#));
    write_recent_log(&work, &[&old, READY, STOP, &new, READY]);
    let report = work.json(1, doctor);
    assert_eq!(report["causeIds"], json!(["member-down"]));
    assert_has(&text(&report, "steps"), "journalctl -u etcd.service");
    assert_has(&text(&report, "warnings"), "snapshot-count from");

    let error = "etcd.service: Failed at step EXEC spawning /bin/etcd: No such file or directory";
    write(&work, "etcd.log", &format!("2024-01-02T03:04:05+0000 host (etcd)[7]: {error}\n"));
    let report = work.json(1, doctor);
    assert_eq!(report["causeIds"], json!(["starter-failed"]));
    assert_has(&text(&report, "causes"), "EXEC");

    write(
        &work,
        MANIFEST,
        &format!("spec: {{containers: [{{command: [etcd, '--data-dir={data}']}}]}}"),
    );
    let report = work.json(1, &format!("ekutl doctor --config {MANIFEST}"));
    assert_has(&text(&report, "steps"), "journalctl -u kubelet");
}

#[test]
fn report_says_which_cluster_this_is() {
    let work = Workspace::fixture("data-3.6");
    let settings = "ETCD_INITIAL_CLUSTER=snapped=http://10.0.0.1:1,b=http://10.0.0.2:1\n\
        ETCD_LISTEN_PEER_URLS=http://10.0.0.1:1\n";
    write(&work, "etcd.env", settings);
    let report = work.json(0, "ekutl doctor data --config etcd.env");
    assert_eq!(
        report["node"]["cluster"],
        json!({"members": ["snapped"], "keys": 96, "revision": 711})
    );
    assert_has(&text(&report, "warnings"), "lists b, snapped, but this data has only had snapped");
    assert_has(&text(&report, "warnings"), "stored peer URL, http://127.0.0.1:21201");

    let config = "var/lib/rancher/k3s/server/db/etcd/config";
    write(&work, config, "listen-peer-urls: https://10.0.0.1:2380\n");
    let report = work.json(1, &format!("ekutl doctor data --config {config}"));
    assert_has(&text(&report, "steps"), "k3s server --cluster-reset");
}

#[test]
fn log_supplies_the_directories_of_its_own_member() {
    let work = Workspace::fixture("data-3.5");
    work.expect(0, "mkdir node; mv data/member/wal data; mv data node");
    let start = format!(r#"{START},"data-dir":"/data","wal-dir":"/data/wal""#);
    for (id, code, verdict) in [("706535fb64ef728f", 0, "sound"), ("1234", 2, "unknown")] {
        let restart =
            format!(r#""level":"info","msg":"restarting local member","local-member-id":"{id}""#);
        write_recent_log(&work, &[&start, &restart, READY, STOP]);
        assert_eq!(work.json(code, "ekutl doctor --root node --log etcd.log")["verdict"], verdict);
    }
    assert_eq!(work.json(0, "ekutl doctor node/data --log etcd.log")["verdict"], "sound");
}

#[test]
fn empty_member_keeps_the_cause_in_its_log() {
    let work = Workspace::archived("wiped-3.5");
    let mismatch = r#""level":"warn","msg":"request cluster ID mismatch""#;
    let removed = fatal("the member has been permanently removed from the cluster");
    for (record, cause) in [(mismatch, "cluster-id-mismatch"), (&removed, "removed-member")] {
        write_log(&work, &[START, record]);
        let report = work.json(1, &format!("ekutl doctor data --log {POD_LOG}"));
        assert_eq!(report["causeIds"], json!([cause]));
    }
}

#[test]
fn probe_must_reach_a_listener() {
    let (work, _) = kubeadm_node();
    let pod = std::fs::read_to_string(work.path(MANIFEST)).unwrap();
    let probe = "    ports: [{name: probe-port, containerPort: 2381}]
    livenessProbe: {httpGet: {host: 127.0.0.1, port: probe-port}}";
    for (address, code) in [
        ("127.0.0.1:2381", 0),
        ("0.0.0.0:2381", 0),
        ("$(IP):2381", 0),
        ("10.0.0.1:2381", 1),
        ("127.0.0.1:2382", 1),
    ] {
        write(
            &work,
            MANIFEST,
            &format!("{pod}    - --listen-metrics-urls=http://{address}\n{probe}"),
        );
        assert_eq!(work.json(code, DOCTOR)["causeIds"] == json!(["failed-probe"]), code == 1);
    }
}

const NOT_PUBLISHED: &str =
    r#""level":"warn","msg":"failed to publish local member to cluster through raft""#;

#[test]
fn member_that_receives_a_snapshot_has_not_lost_its_quorum() {
    let work = Workspace::fixture("data-3.5");
    let _files = work.lock_as_etcd();
    let doctor = "ekutl doctor data --log etcd.log";
    let receiving = r#""level":"info","msg":"receiving database snapshot""#;
    write_recent_log(&work, &[START, NOT_PUBLISHED, receiving, NOT_PUBLISHED]);
    let report = work.json(2, doctor);
    assert_eq!(report["causes"], json!([]));
    assert_has(&text(&report, "warnings"), "began to receive a snapshot");
    assert_eq!(work.json(0, "ekutl logs etcd.log")["problems"], json!([]));

    let inactive = r#""level":"warn","msg":"peer became inactive","peer-id":"1","error":"EOF""#;
    write_recent_log(&work, &[START, receiving, inactive, NOT_PUBLISHED]);
    let report = work.json(1, doctor);
    assert_eq!(report["causeIds"], json!(["lost-quorum"]));
    // The fault quotes the broken link, so no warning repeats it.
    assert_has(&text(&report, "causes"), "it cannot reach");
    assert!(!text(&report, "warnings").contains("could not reach"), "{report}");
    for transfers in [0, 5] {
        let attempts = [NOT_PUBLISHED, receiving].repeat(transfers);
        write_recent_log(&work, &[&[START], &attempts[..], &[NOT_PUBLISHED]].concat());
        assert_eq!(work.json(1, doctor)["causeIds"], json!(["not-joined"]));
    }
}

#[test]
fn later_commit_outranks_the_start_errors_of_a_quiet_log() {
    let work = Workspace::fixture("data-3.5");
    let _files = work.lock_as_etcd();
    let doctor = "ekutl doctor data --log etcd.log";
    write_recent_log(&work, &[NOT_PUBLISHED; 2]);
    let waiting = work.expect(1, &format!("touch -t 202001010000 {DB}; {doctor}"));
    assert_has(&waiting.stdout, "had no quorum at the end of its log");
    let joined = work.json(0, &format!("touch {DB}; {doctor}"));
    assert_eq!(joined["causes"], json!([]));
    assert_has(&text(&joined, "warnings"), "could not join a quorum after its start");
}

#[test]
fn handshake_that_times_out_points_to_the_network() {
    let (work, _) = kubeadm_node();
    let timeout = r#""level":"warn","msg":"rejected connection","remote-addr":"10.0.0.2:1","error":"read tcp 10.0.0.1:2380->10.0.0.2:1: i/o timeout""#;
    write_log(&work, &[&[START][..], &[timeout; 12]].concat());
    let report = work.json(1, DOCTOR);
    assert_eq!(report["causeIds"], json!(["stalled-handshake"]));
    assert_has(&text(&report, "steps"), "MTU");
    assert!(!report.to_string().contains("cipher"), "{report}");
}

#[test]
fn slow_requests_are_summarized_by_method() {
    let (work, _) = kubeadm_node();
    let call = |method: &str, host: &str, time: &str| {
        format!(
            r#""level":"warn","msg":"request stats","time spent":"{time}","remote":"{host}:1","response type":"{method}","response count":-1,"response size":-1,"request content":"""#
        )
    };
    let login = "/etcdserverpb.Auth/Authenticate";
    let mut records = vec![START.to_owned(), READY.to_owned(), call(login, "10.0.0.8", "4.2s")];
    records.extend(vec![call(login, "10.0.0.9", "900ms"); 20]);
    records.push(call("/v3lockpb.Lock/Lock", "10.0.0.9", "60s"));
    records.push(
        r#""level":"warn","msg":"apply request took too long","took":"200ms","request":"header:<ID:1 > lease_grant:<ttl:5-second id:1>","response":"size:9""#.to_owned(),
    );
    write_log(&work, &Vec::from_iter(records.iter().map(String::as_str)));
    let logs = work.json(0, &format!("ekutl logs {POD_LOG}"));
    let report = work.json(0, DOCTOR);
    for methods in [&logs["slowRequests"]["methods"], &report["node"]["slowRequests"]] {
        let row =
            |it: &Value| json!([it["method"], it["count"], it["longestSeconds"], it["mainClient"]]);
        assert_eq!(
            Value::from_iter(methods.as_array().unwrap().iter().map(row)),
            json!([["Authenticate", 21, 4.2, "10.0.0.9"], ["LeaseGrant", 1, 0.2, null]])
        );
    }
    assert_has(&text(&report, "warnings"), "22 slow requests");
    assert_has(&work.expect(0, DOCTOR).stdout, "up to 4.2 s, most from 10.0.0.9");
    assert_has(&work.expect(0, &format!("ekutl logs {POD_LOG}")).stdout, "Authenticate m0 21");
}

#[test]
fn setting_that_needs_an_unread_flag_leaves_the_start_open() {
    let work = Workspace::fixture("data-3.6");
    for (line, missing) in [
        ("ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379", "--advertise-client-urls"),
        ("ETCD_HEARTBEAT_INTERVAL=500", "--election-timeout"),
    ] {
        write(&work, "etcd.env", line);
        let report = work.json(2, "ekutl doctor data --config etcd.env");
        assert_eq!(report["start"], "unknown");
        assert_has(
            &text(&report, "warnings"),
            &format!("unless a flag or a script sets {missing}"),
        );
        let _files = work.lock_as_etcd();
        assert_eq!(work.json(0, "ekutl doctor data --config etcd.env")["warnings"], json!([]));
    }
}

#[test]
fn write_before_a_panic_does_not_prove_a_repair() {
    let work = Workspace::fixture("data-3.5");
    write_log(&work, &[START, READY]);
    work.expect(0, &format!("echo 'panic: page 3 already freed' >>{POD_LOG}"));
    let report = work.json(1, &format!("ekutl doctor data --log {POD_LOG}"));
    assert_eq!(report["causeIds"], json!(["damaged-database"]));
}

#[test]
fn recent_3_4_starts_on_the_data_of_3_5_with_its_flag() {
    let work = Workspace::fixture("data-3.5");
    for (flag, version, start) in [
        ("", "3.4.45", "fails"),
        ("--next-cluster-version-compatible", "3.4.45", "starts"),
        ("--next-cluster-version-compatible", "3.4.23", "fails"),
    ] {
        write(&work, "etcd.service", &format!("[Service]\nExecStart=etcd {flag}\n"));
        let line = format!("ekutl doctor data --config etcd.service --etcd-version {version}");
        assert_eq!(
            work.json(i32::from(start == "fails"), &line)["start"],
            start,
            "{flag} {version}"
        );
    }
}
