//! `ekutl doctor` on a host where etcd runs as another user than root.

use std::os::unix::fs::MetadataExt as _;

use serde_json::{Value, json};

use super::node::{POD_LOG, READY, START, fatal, kubeadm_node, program, write, write_log};
use crate::recovery::workspace::Workspace;
use crate::support::sandbox::Outcome;

/// This user owns no file, so the modes for other users apply to it.
const USER: u32 = 23790;
const UNIT: &str = "--config etcd.service";

/// Returns a host where every user can use the data in `disk/data`.
fn host() -> Workspace {
    let work = Workspace::public_fixture("data-3.5");
    work.expect(0, "mkdir disk; mv data disk; chmod -R a+rwX disk; chmod 755 . disk");
    write_unit(&work, "", "--data-dir disk/data");
    work
}

fn write_unit(work: &Workspace, lines: &str, flags: &str) {
    let unit = format!(
        "[Service]\nUser={USER}\nWorkingDirectory={}\nExecStart={} --name m0 {flags}\n{lines}\n",
        work.path("").display(),
        program(work)
    );
    write(work, "etcd.service", &unit);
}

#[track_caller]
fn doctor(work: &Workspace, code: i32, flags: &str) -> Value {
    work.json(code, &format!("ekutl doctor {flags}"))
}

/// Runs the doctor on the unit, with a log that ends with `error`.
#[track_caller]
fn after_failure(work: &Workspace, code: i32, error: &str) -> Value {
    write_log(work, &[START, &fatal(error)]);
    doctor(work, code, &format!("{UNIT} --log {POD_LOG}"))
}

fn denial(work: &Workspace, path: &str) -> String {
    format!("open {}: permission denied", work.path(path).display())
}

#[track_caller]
fn assert_has(value: &Value, text: &str) {
    assert!(value.to_string().contains(text), "{text:?} is missing from {value:#}");
}

/// Runs the doctor as an ordinary owner of the files, while `path` has mode 0.
fn doctor_without(work: &Workspace, path: &str, flags: &str) -> Outcome {
    let owner = if rustix::process::geteuid().is_root() {
        "setpriv --bounding-set -dac_override,-dac_read_search"
    } else {
        ""
    };
    work.expect(0, &format!("chmod 0 {path}"));
    let outcome = work.run(&format!("{owner} ekutl doctor {flags}"));
    work.expect(0, &format!("chmod 777 {path}"));
    outcome
}

#[track_caller]
fn assert_asks_for_sudo(outcome: &Outcome, path: &str) {
    let text = format!("{path}: permission denied; run the command with sudo");
    assert!(outcome.stdout.contains(&text), "{outcome:?}");
}

#[test]
fn member_with_an_unreadable_database_is_not_called_stopped() {
    let work = host();
    write_unit(&work, "User=0", "--data-dir disk/data");
    for path in ["disk/data/member/snap", "disk/data/member/snap/db"] {
        let outcome = doctor_without(&work, path, &format!("{UNIT} -w json"));
        assert_asks_for_sudo(&outcome, "member/snap/db");
        assert!(outcome.code == 2 && !outcome.stdout.contains("is not running"), "{outcome:?}");
    }
}

#[test]
fn log_in_a_closed_directory_is_not_called_empty() {
    let (work, _) = kubeadm_node();
    let flags = "--root node -w json";
    assert_asks_for_sudo(&doctor_without(&work, "node/var/log/pods", flags), "log/pods");
    let pod = "node/var/log/pods/kube-system_etcd-m0_1";
    assert_asks_for_sudo(&doctor_without(&work, pod, flags), "m0_1/etcd");

    work.expect(0, &format!("rm -r node/etc; mv {POD_LOG} node/var/log/etcd.log"));
    let variables = "ETCD_DATA_DIR=/var/lib/etcd\nETCD_LOG_OUTPUTS=/var/log/etcd.log";
    write(&work, "node/etc/etcd.env", variables);
    assert_asks_for_sudo(&doctor_without(&work, "node/var/log", flags), "etcd.log");
}

#[test]
fn closed_drop_in_directory_is_an_error() {
    let work = host();
    work.expect(0, "mkdir etcd.service.d");
    let outcome = doctor_without(&work, "etcd.service.d", UNIT);
    assert_eq!(outcome.code, 2, "{outcome:?}");
    assert!(outcome.stderr.contains("etcd.service.d: permission denied"), "{outcome:?}");
}

#[test]
fn closed_directory_is_not_called_another_configuration() {
    let (work, _) = kubeadm_node();
    work.expect(0, "mkdir node/etc/etcd");
    let report = doctor_without(&work, "node/etc/etcd", "--root node -w json").stdout;
    assert!(report.contains("etcd.conf: permission denied"), "{report}");
    assert!(!report.contains("pass --config"), "{report}");
}

#[test]
fn unit_that_prepares_paths_may_correct_the_owner() {
    let work = host();
    work.expect(0, "chmod 700 disk/data");
    let text = |flags: &str| work.expect(1, &format!("ekutl doctor {UNIT} {flags}")).stdout;
    assert!(text("").contains("would not start"));
    for line in ["StateDirectory=etcd", "ExecStartPre=+/bin/prepare"] {
        write_unit(&work, line, "--data-dir disk/data");
        assert!(text("").contains("may or may not start"), "{line}");
    }
    write_log(&work, &[START, &fatal(&denial(&work, "disk/data/.touch"))]);
    assert!(text(&format!("--log {POD_LOG}")).contains("would not start"));
}

#[test]
fn dangling_link_is_not_a_new_data_directory() {
    let work = host();
    work.expect(0, "ln -s gone link; mkdir -m 777 new; ln -s gone new/member");
    for (data_dir, link) in [("link", "link"), ("link/m0", "link"), ("new", "new/member")] {
        write_unit(&work, "", &format!("--data-dir {data_dir}"));
        let report = doctor(&work, 2, UNIT);
        assert_has(&report["node"]["skipped"], &format!("{link} is a link to a missing path"));
        assert_eq!([&report["causes"], &report["warnings"]], [&json!([]); 2]);
    }
}

#[test]
fn closed_parent_directory_is_a_cause_until_it_is_opened() {
    let work = host();
    doctor(&work, 0, UNIT);
    work.expect(0, "chmod 700 disk; ln -s disk/data link");
    let error = denial(&work, "disk/data/.touch");
    for report in [doctor(&work, 1, UNIT), after_failure(&work, 1, &error)] {
        assert_eq!(report["causeIds"], json!(["permission-denied"]));
        assert_has(&report["causes"], "/disk belongs to user");
        assert!(!report["steps"].to_string().contains("chown"), "{report:#}");
    }
    write_unit(&work, "", "--data-dir link");
    assert_has(&doctor(&work, 1, UNIT)["causes"], "/disk belongs to user");

    write_unit(&work, "", "--data-dir disk/data");
    work.expect(0, "chmod 711 disk");
    doctor(&work, 0, UNIT);
    assert_has(&after_failure(&work, 2, &error)["warnings"], "only a start shows");
}

#[test]
fn closed_parent_directory_is_no_cause_if_etcd_can_pass_it() {
    let work = host();
    work.expect(0, "chmod 700 disk");
    for line in ["User=0", "BindPaths=/a", "AmbientCapabilities=CAP_DAC_OVERRIDE"] {
        write_unit(&work, line, "--data-dir disk/data");
        assert_eq!(doctor(&work, 0, UNIT)["causeIds"], json!([]), "{line}");
    }
    let pod = json!({"kind": "Pod", "spec": {
        "securityContext": {"runAsUser": USER},
        "volumes": [{"name": "data", "hostPath": {"path": work.path("disk/data")}}],
        "containers": [{
            "command": ["etcd", "--name=m0", "--data-dir=/data"],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }],
    }});
    write(&work, "pod.json", &pod.to_string());
    write_log(&work, &[START, READY, r#""level":"info","msg":"received signal; shutting down""#]);
    let report = work.run(&format!("ekutl doctor --config pod.json --log {POD_LOG} -w json"));
    assert!(report.stdout.contains("causeIds") && !report.stdout.contains("permission-denied"));
}

#[test]
fn group_of_a_parent_directory_counts_if_the_user_is_in_it() {
    let work = host();
    work.expect(0, "chmod 750 disk");
    // The groups of a user without an account are unknown.
    doctor(&work, 0, UNIT);
    let error = denial(&work, "disk/data/.touch");
    assert_has(&after_failure(&work, 2, &error)["warnings"], "only a start shows");

    write_unit(&work, "User=daemon", "--data-dir disk/data");
    let group = work.path("disk").metadata().unwrap().gid();
    // So are the members of a group without an entry.
    let is_local = work.run(&format!("cut -d: -f3 /etc/group | grep -qx {group}")).code == 0;
    doctor(&work, is_local.into(), UNIT);
    write_unit(&work, &format!("User=daemon\nSupplementaryGroups={group}"), "--data-dir disk/data");
    doctor(&work, 0, UNIT);
}

#[test]
fn logged_denial_is_over_only_after_a_start() {
    let work = host();
    write(&work, "disk/other", "");
    for error in [
        denial(&work, "disk/data/.touch"),
        denial(&work, "disk/other"),
        denial(&work, "disk/data/.touch").replace("permission denied", "operation not permitted"),
    ] {
        assert_has(&after_failure(&work, 2, &error)["warnings"], "only a start shows");
    }
    let stop = r#""level":"info","msg":"received signal; shutting down""#;
    write_log(&work, &[START, &fatal(&denial(&work, "disk/data/.touch")), START, READY, stop]);
    doctor(&work, 0, &format!("{UNIT} --log {POD_LOG}"));
}

#[test]
fn owner_of_a_linked_wal_is_changed_at_its_target() {
    let work = host();
    work.expect(
        0,
        "mv disk/data/member/wal disk; ln -s ../../wal disk/data/member; chmod 700 disk/wal",
    );
    assert_has(&doctor(&work, 1, UNIT)["steps"], "/disk/wal\"");
}

#[test]
fn unit_needs_its_program_its_user_and_its_paths() {
    let work = host();
    let (flags, absent) = ("--data-dir disk/data", work.path("absent").display().to_string());
    let run = |program: &str| format!("ExecStart=\nExecStart={program} {flags}");
    write(&work, "plain/etcd", "");
    for (line, cause) in [
        ("User=no-such-user".to_owned(), "no-such-user in User does not exist"),
        ("Group=no-such-group".to_owned(), "no-such-group in Group does not exist"),
        (format!("ReadWritePaths=-/optional {absent}"), "absent in ReadWritePaths does not"),
        (format!("LoadCredential=key:{absent}"), "absent in LoadCredential does not"),
        (run(&format!("{absent}/etcd")), "absent/etcd in ExecStart is not an executable"),
        (run(&work.path("plain/etcd").display().to_string()), "is not an executable"),
        (run(&format!("/bin/sh -c \"A=1 {absent}/etcd")) + "\"", "absent/etcd in ExecStart"),
    ] {
        write_unit(&work, &line, flags);
        let report = doctor(&work, 1, UNIT);
        assert_eq!(report["causeIds"], json!(["starter-failed"]), "{line}");
        assert_has(&report["causes"], cause);
    }
    for line in [
        "User=no-such-user\nDynamicUser=yes".to_owned(),
        "StateDirectory=absent\nReadWritePaths=/var/lib/absent".to_owned(),
        run(&format!("@{} another-name", program(&work))),
    ] {
        write_unit(&work, &line, flags);
        doctor(&work, 0, UNIT);
    }
    write_unit(&work, &(run(&format!("{absent}/etcd")) + "\nExecStartPre=/bin/true"), flags);
    assert_has(&doctor(&work, 2, UNIT)["warnings"], "unless the unit provides it");

    let flags = format!("--data-dir {}", work.path("disk/data").display());
    write_unit(&work, &format!("WorkingDirectory=-{absent}"), &flags);
    doctor(&work, 0, UNIT);
    write_unit(&work, &format!("WorkingDirectory={absent}"), &flags);
    assert_has(&doctor(&work, 1, UNIT)["causes"], "absent in WorkingDirectory does not exist");
    write_unit(&work, "WorkingDirectory=/absent", "--data-dir /disk/data");
    let copy = doctor(&work, 0, &format!("{UNIT} --root ."));
    assert_has(&copy["node"]["skipped"], "/absent in WorkingDirectory: it is missing here");
}

#[test]
fn certificate_error_is_over_only_if_the_doctor_checks_for_it() {
    let (work, _) = kubeadm_node();
    let pki = work.path(super::node::PKI).display().to_string();
    let flags = format!(
        "--data-dir node/var/lib/etcd --cert-file '{pki}/server.crt' --key-file '{pki}/server.key'"
    );
    write_unit(&work, "User=0", &flags);
    let report = after_failure(&work, 0, "tls: private key does not match public key");
    assert_has(&report["warnings"], "is gone");
    let report = after_failure(&work, 2, "x509: negative serial number");
    assert_has(&report["warnings"], "only a start shows");
}

#[test]
fn configuration_file_and_log_file_need_access() {
    let work = host();
    write_unit(&work, "", "--config-file etcd.yml");
    write(&work, "etcd.yml", "name: m0\ndata-dir: disk/data\n");
    work.expect(0, "chmod 600 etcd.yml");
    assert_has(&doctor(&work, 1, UNIT)["causes"], "etcd.yml belongs to user");
    let error = denial(&work, "etcd.yml");
    let record = format!(r#""level":"warn","msg":"failed to verify flags","error":"{error}""#);
    write_log(&work, &[&record]);
    let report = doctor(&work, 1, &format!("{UNIT} --log {POD_LOG}"));
    assert_eq!(report["causeIds"], json!(["permission-denied"]));

    let flags = "--data-dir disk/data --log-outputs disk/etcd.log";
    write_unit(&work, "", flags);
    assert_has(&doctor(&work, 1, UNIT)["causes"], "to create files in it");
    write_unit(&work, "ExecStartPre=+/bin/prepare", flags);
    doctor(&work, 0, UNIT);
}

#[test]
fn credential_of_a_stopped_unit_is_not_checked() {
    let work = host();
    let directory = "/run/credentials/absent.service";
    let flags = format!(
        "--data-dir disk/data --cert-file {directory}/crt --key-file {directory}/key \
         --listen-client-urls https://127.0.0.1:1 --advertise-client-urls https://127.0.0.1:1"
    );
    write_unit(&work, "LoadCredential=key:/etc/passwd", &flags);
    assert_has(&doctor(&work, 0, UNIT)["node"]["skipped"], "only while the unit runs");
}

#[test]
fn replacement_names_the_parent_of_the_wal_before_the_removal() {
    let work = host();
    work.expect(0, "mkdir ssd; mv disk/data/member/wal ssd");
    write_unit(&work, "User=0", "--data-dir disk/data --wal-dir ssd/wal");
    let error = "found data inconsistency with peers";
    let request = format!("can write to {}.", work.path("ssd").display());
    assert!(!after_failure(&work, 1, error)["steps"].to_string().contains(&request));
    work.expect(0, "chmod 555 ssd");
    let plan = after_failure(&work, 1, error)["steps"][0].to_string();
    work.expect(0, "chmod 755 ssd");
    assert!(plan.find(&request).expect(&plan) < plan.find("member remove").expect(&plan));
}

#[test]
fn log_of_another_etcd_is_not_applied_to_the_installed_one() {
    let work = Workspace::fixture("data-3.5");
    work.expect(0, "mkdir node; mv data node");
    let unit = "[Service]\nExecStart=/bin/etcd --name m0 --data-dir /data\n";
    write(&work, "node/etc/systemd/system/etcd.service", unit);
    let start = format!(r#"{},"data-dir":"/other""#, START.replace("m0", "other"));
    write_log(&work, &[&start, &fatal("invalid database")]);
    let report = doctor(&work, 1, &format!("--root node --log {POD_LOG}"));
    assert_has(&report["causes"], "other failed to start");
    assert_has(&report["node"]["skipped"], "has another name and data directory");

    // The user has named both files, and the unit may have lost its settings.
    write_unit(&work, "User=0", "--data-dir node/data");
    let report = doctor(&work, 0, &format!("{UNIT} --log {POD_LOG}"));
    assert_has(&report["warnings"][0], "the log is from other, and etcd.service has another name");
    assert_has(&report["warnings"][1], "other failed to start");
    assert_has(&report["warnings"][1], "but the doctor has not checked that member's files");
    write_log(&work, &[&start, &fatal("an error of no known kind")]);
    let report = doctor(&work, 1, &format!("{UNIT} --log {POD_LOG}"));
    assert_has(&report["causes"], "other failed to start");
    assert_eq!(report["start"], "unknown");
}
