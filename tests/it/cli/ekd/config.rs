//! Flags, environment variables and the config file.

use std::fs;

use rustix::process::Signal;

use crate::support::ekd::{ekd, rejected, start_ekd, text};
use crate::support::process::start_command;

#[test]
fn invalid_flags_have_the_messages_of_etcd() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    let log = rejected(dir, &["--nope=1"], 2);
    assert!(log.starts_with("ekd: flag provided but not defined: -nope\n"), "{log}");
    let log = rejected(dir, &["--max-wals=x"], 2);
    assert!(log.starts_with("ekd: invalid value \"x\" for flag -max-wals: parse error\n"), "{log}");
    let log = rejected(dir, &["--log-level=foo"], 2);
    assert_eq!(log, "ekd: unrecognized level: \"foo\"\n");
    let failed = |args: &[&str], error: &str| {
        let log = rejected(dir, args, 1);
        let line: serde_json::Value = serde_json::from_str(&log).unwrap();
        assert_eq!(line["msg"], "failed to verify flags");
        assert_eq!(line["error"], error);
    };
    failed(&["--name=a", "stray"], "\"stray\" is not a valid flag");
    failed(&["--config-file=/nope"], "open /nope: no such file or directory");
    failed(&["--log-format=foo"], "unknown log format: foo, supported values json, console");
    failed(
        &["--listen-client-urls=http://127.0.0.1:1"],
        "--advertise-client-urls is required when --listen-client-urls is set explicitly",
    );
    failed(&["--cert-file=x"], "--cert-file requires --key-file");
    assert_eq!(fs::read_dir(dir).unwrap().count(), 1, "only tmp exists");
}

#[test]
fn variables_set_flags_and_conflicts_are_errors() {
    let dir = tempfile::tempdir().unwrap();
    let mut command = ekd(dir.path());
    let output = command.env("ETCD_NAME", "a").arg("--name=b").output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    let log = text(&output.stderr);
    assert!(log.contains("conflicting environment variable is shadowed"), "{log}");
    assert!(log.contains("ETCD_NAME"), "{log}");
    let mut command = ekd(dir.path());
    let output = command.env("ETCD_MAX_WALS", "abc").output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert!(text(&output.stderr).contains("for ETCD_MAX_WALS: parse error"));
    // Kubernetes sets ETCD_PORT when a service is named etcd. zap accepts upper-case levels.
    let mut command = ekd(dir.path());
    command.env("ETCD_PORT", "tcp://10.0.0.1:2379").env("ETCD_LOG_LEVEL", "INFO");
    let output = command.args(["run", "--", "true"]).output().unwrap();
    let log = text(&output.stderr);
    assert!(output.status.success(), "{log}");
    assert!(log.contains("unrecognized environment variable"), "{log}");
}

#[test]
fn joining_a_cluster_creates_no_member() {
    let dir = tempfile::tempdir().unwrap();
    let flags = ["--data-dir=d", "--port=0", "--initial-cluster-state=existing"];
    let log = rejected(dir.path(), &flags, 1);
    let error = "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs";
    assert!(log.contains("\"level\":\"fatal\"") && log.contains(error), "{log}");
    let log = rejected(dir.path(), &["--data-dir=d", "--port=0", "--name="], 1);
    assert!(log.contains("couldn't find local name"), "{log}");
    let server = start_ekd(dir.path(), &["--data-dir=d"]);
    assert_eq!(server.stdout(&["put", "a", "1"]), "OK\n");
    drop(server);
    // As in etcd, the bootstrap flags do not apply to an existing directory.
    let again = [flags[0], flags[2], "--initial-cluster=other=http://x:1"];
    let server = start_ekd(dir.path(), &again);
    assert_eq!(server.stdout(&["get", "a"]), "a\n1\n");
}

#[test]
fn config_file_replaces_flags() {
    let dir = tempfile::tempdir().unwrap();
    let config = dir.path().join("etcd.yml");
    let data = dir.path().join("from the config");
    fs::write(&config, format!("name: filed\ndata-dir: {}\n", data.display())).unwrap();
    let server = start_ekd(dir.path(), &["--config-file", "etcd.yml", "--name", "not this one"]);
    let list = server.stdout(&["member", "list"]);
    assert!(list.contains(", filed, "), "{list}");
    drop(server);
    assert!(data.join("member/wal").exists());
}

#[test]
fn open_permissions_cause_a_warning() {
    use std::os::unix::fs::PermissionsExt as _;
    let dir = tempfile::tempdir().unwrap();
    let start = || start_ekd(dir.path(), &["--data-dir=d"]).stop_with(Signal::TERM);
    assert!(!start().contains("permission"));
    let open = std::fs::Permissions::from_mode(0o755);
    std::fs::set_permissions(dir.path().join("d"), open).unwrap();
    let line = "\"msg\":\"check file permission\",\"error\":\"d has mode 0755; use 0700 to keep other users out\"";
    let log = start();
    assert_eq!(log.matches(line).count(), 1, "{log}");
}

#[test]
fn deprecated_flags_have_the_warnings_of_etcd() {
    let dir = tempfile::tempdir().unwrap();
    let flags =
        ["--ephemeral", "--max-snapshots=10", "--bootstrap-defrag-threshold-megabytes=1000"];
    let log = start_ekd(dir.path(), &flags).stop_with(Signal::TERM);
    let line = "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.";
    assert!(log.contains(line) && log.contains("\"msg\":\"Skipping defragmentation\""), "{log}");
    assert!(!log.contains("--v2-deprecation"), "{log}");
}

#[test]
fn every_ignored_setting_is_reported() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("etcd.yml"), "\u{feff}snapshot-count: '5000'\r\nmax_wals: 1\r\n")
        .unwrap();
    let mut command = ekd(dir.path());
    command.env("ETCD_MAX_WALS", "9").env("ETCD_BCRYPT_COST", "4");
    let flags = ["--config-file=etcd.yml", "--name=a", "--name=b", "--enable-v2", "--ephemeral"];
    let log = start_command(command, dir.path(), &flags).stop_with(Signal::TERM);
    for warning in [
        "etcd.yml:2: max_wals is not a known setting and is ignored; did you mean max-wals?",
        "ignoring --name, ETCD_BCRYPT_COST, ETCD_MAX_WALS: the config file replaces",
        "--name is repeated",
        "--enable-v2 is ignored",
    ] {
        assert!(log.contains(warning), "{warning}: {log}");
    }
}

#[test]
fn literal_quotes_are_removed_unless_that_path_exists() {
    let dir = tempfile::tempdir().unwrap();
    for (literal_exists, expected) in [(false, "d"), (true, "\"d\"")] {
        if literal_exists {
            fs::create_dir(dir.path().join(expected)).unwrap();
        }
        let mut command = ekd(dir.path());
        command.envs([
            ("ETCD_DATA_DIR", "\"d\""),
            ("ETCD_NAME", "'a'\r"),
            ("ETCD_WAL_DIR", "\"\""),
        ]);
        let server =
            start_command(command, dir.path(), &["--advertise-client-urls=\"http://a:1\""]);
        let members = server.stdout(&["member", "list"]);
        assert!(members.contains(", a, http://localhost:2380, http://a:1, "), "{members}");
        assert!(dir.path().join(expected).join("member/wal").exists());
        assert!(server.stop_with(Signal::TERM).contains("removed literal quotes from ETCD_NAME"));
    }
}

#[test]
fn wal_dir_may_be_the_root_of_a_volume() {
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir_all(dir.path().join("disk/lost+found")).unwrap();
    let start = || start_ekd(dir.path(), &["--data-dir=d", "--wal-dir=disk"]);
    start().stdout(&["put", "a", "1"]);
    assert_eq!(start().stdout(&["get", "a"]), "a\n1\n");
    assert!(dir.path().join("disk/lost+found").exists());
}

#[test]
fn gateway_and_host_flags_reach_the_server() {
    let dir = tempfile::tempdir().unwrap();
    let status =
        |flag| start_ekd(dir.path(), &["--ephemeral", flag]).http("/v3/kv/range")[9..12].to_owned();
    assert_eq!(status("--enable-grpc-gateway"), "501", "the route exists, but not for GET");
    assert_eq!(status("--enable-grpc-gateway=false"), "404");
    assert_eq!(status("--host-whitelist=other"), "421");
}
