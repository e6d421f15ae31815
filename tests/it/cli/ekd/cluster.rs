//! The errors of `ekd cluster` that need no real etcd. See also `live::ekd_cluster`.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};

use tempfile::TempDir;

use crate::support::sandbox::{EKD, Outcome};
use crate::support::shell::{bash, bash_command};

/// Creates a directory with `./etcd`, a script that reports `version` and fails to serve.
fn with_fake_etcd(version: &str) -> TempDir {
    // With a long TMPDIR, all tests would share one directory of sockets.
    let dir = tempfile::tempdir_in("/tmp").unwrap();
    let script = format!(
        "#!/bin/sh\n[ \"$1\" = --version ] && echo 'etcd Version: {version}' && exit\n\
         env >variables; echo 'the disk is on fire' >&2; exit 7"
    );
    // A file that this process has open for writing could leak into another test's child.
    bash(dir.path(), &format!("cat >etcd <<'END'\n{script}\nEND\nchmod +x etcd"));
    dir
}

fn run(dir: &TempDir, script: &str) -> Outcome {
    bash_command(dir.path(), script).env("TMPDIR", dir.path()).output().unwrap().into()
}

#[test]
fn unusable_etcd_is_rejected_before_anything_is_created() {
    let dir = with_fake_etcd("3.3.27");
    fs::create_dir(dir.path().join("links")).unwrap();
    symlink(EKD, dir.path().join("links/etcd")).unwrap();
    for (path, flags, message) in [
        ("/nonexistent", "", "cannot find etcd in PATH"),
        ("links", "", "links/etcd is ekd, which cannot form a cluster"),
        ("links", "--etcd ./missing", "cannot find ./missing\n"),
        ("links", "--etcd ./links", "it is a directory"),
        ("links", "--etcd ./etcd", "is etcd 3.3.27, but only 3.4 to 3.8 are supported"),
    ] {
        let line = format!("PATH={path} '{EKD}' cluster --data-dir data {flags} -- true");
        run(&dir, &line).exits(1).warns(message).warns("hint: install etcd 3.4 to 3.8");
        assert!(!dir.path().join("data").exists());
    }
}

#[test]
fn newer_data_is_rejected_under_its_own_name() {
    let dir = with_fake_etcd("3.5.1");
    run(&dir, "ekd run -- ekctl snapshot save new.db; gzip new.db").ok();
    for (input, message) in [
        ("new.db.gz", "new.db.gz has data of etcd 3.7, which is too new for etcd 3.5.1"),
        ("$FIXTURES/data-3.6", "data-3.6 has data of etcd 3.6, which is too new"),
    ] {
        let line = format!("ekd cluster --etcd ./etcd --from \"{input}\" -- true");
        run(&dir, &line).exits(1).warns(message).warns("or later with --etcd");
    }
}

#[test]
fn damaged_backup_is_rejected_and_the_next_run_starts_over() {
    let dir = with_fake_etcd("3.7.1");
    let damage = "ekd run -- ekctl snapshot save good.db; head -c 9000 good.db >short.db
        { head -c -32 good.db; head -c 32 /dev/zero; } >changed.db";
    run(&dir, damage).ok();
    let from = |input| run(&dir, &format!("ekd cluster --etcd ./etcd --data-dir d --from {input}"));
    from("short.db").exits(1).warns("short.db is truncated").warns("ekutl doctor short.db");
    from("changed.db").exits(1).warns("changed.db is damaged").warns("SHA-256");
    from("good.db").exits(1).warns("the disk is on fire");
    assert!(dir.path().join("d/m2/member/snap/db").exists());
}

#[test]
fn failed_member_is_reported_with_its_log_and_inherits_no_settings() {
    let dir = with_fake_etcd("3.5.1");
    let line = "ETCD_NAME=prod HTTP_PROXY=x https_proxy=x GOGC=50 ekd cluster --size 1 --etcd ./etcd -- touch ran";
    run(&dir, line).exits(1).warns("m0 exited with status 7").warns("  the disk is on fire\n");
    let variables = fs::read_to_string(dir.path().join("variables")).unwrap().to_lowercase();
    assert!(variables.contains("gogc=50"), "{variables}");
    assert!(!variables.contains("etcd_name") && !variables.contains("_proxy"), "{variables}");
    let left = run(
        &dir,
        "find . -mindepth 1 ! -name 'ekd-clusters-*' ! '(' -path './.local*' -type d ')' | sort",
    )
    .ok();
    assert_eq!(left, "./etcd\n./variables\n");
}

#[test]
fn invalid_arguments_are_explained() {
    let dir = with_fake_etcd("3.5.1");
    run(&dir, "cp -R \"$FIXTURES\"/data-3.5 old; mkdir -p other/m1").ok();
    for (arguments, code, message) in [
        ("--size 0", 2, "--size must be a number from 1 to 9"),
        ("--port 70000", 2, "--port must be a number"),
        ("--etcd ./etcd --port 65535", 1, "the client port of m1, 65536, is unavailable"),
        ("--from ''", 2, "--from needs a value"),
        ("--", 2, "missing command"),
        ("stauts", 2, "did you mean `status`?"),
        ("cargo test", 2, "put it after --"),
        ("kill", 2, "<MEMBER>"),
        ("start -- --force-new-cluster", 2, "<MEMBER>"),
        ("--listen-client-urls http://127.0.0.1:1", 1, "each member needs its own value"),
        ("--auto-auth --from old", 1, "--auto-auth applies only to a new store"),
        ("--etcd ./etcd --data-dir old", 1, "`--from old` starts a cluster with a copy"),
        ("--etcd ./etcd --data-dir other", 1, "other/m1 already exists, but has no WAL"),
        ("--etcd ./etcd --from old --data-dir old/new", 1, "must stay unchanged"),
        ("status", 1, "no cluster is running\n"),
        ("kill m0 --data-dir old", 1, "no cluster is running in old"),
    ] {
        let outcome = run(&dir, &format!("ekd cluster {arguments}")).exits(code).warns(message);
        assert_eq!(outcome.stdout, "");
    }
    run(&dir, "diff -r \"$FIXTURES\"/data-3.5 old").ok();
}

#[test]
fn run_that_stored_nothing_does_not_fix_the_size() {
    let dir = with_fake_etcd("3.5.1");
    for size in [3, 1] {
        let line = format!("ekd cluster --etcd ./etcd --data-dir d --size {size}");
        run(&dir, &line).exits(1).warns("the disk is on fire");
    }
}

#[test]
fn completion_offers_only_the_flags_of_the_command() {
    let dir = tempfile::tempdir().unwrap();
    let offered = |words| bash(dir.path(), &format!("ekd __complete {words} | cut -f1 | xargs"));
    assert_eq!(offered("cluster --s"), "--seed --size :4\n");
    assert_eq!(offered("cluster kill --"), "--data-dir --help --no-wait --write-out :4\n");
}

#[test]
fn socket_directory_must_be_private() {
    let dir = with_fake_etcd("3.5.1");
    let registry = dir.path().join(format!("ekd-clusters-{}", rustix::process::geteuid().as_raw()));
    fs::create_dir(&registry).unwrap();
    fs::set_permissions(&registry, fs::Permissions::from_mode(0o777)).unwrap();
    for arguments in ["--etcd ./etcd", "status"] {
        run(&dir, &format!("ekd cluster {arguments}")).exits(1).warns("only you can access");
    }
}

#[test]
fn command_of_ekd_run_inherits_no_other_cluster() {
    let dir = tempfile::tempdir().unwrap();
    let script = "export ETCDCTL_DISCOVERY_SRV=a.invalid ETCDCTL_MEMBER=a
        ekd run -- env | grep ^ETCDCTL_ | grep -v _TIMEOUT= | cut -d= -f1";
    assert_eq!(run(&dir, script).ok(), "ETCDCTL_ENDPOINTS\n");
}

#[test]
fn command_of_ekd_run_keeps_the_file_limit() {
    let dir = tempfile::tempdir().unwrap();
    let script = "ulimit -Sn 300; ekd run -- sh -c 'ulimit -Sn'";
    assert_eq!(run(&dir, script).ok(), "300\n");
}

#[test]
fn rerun_after_a_failed_start_deletes_no_file() {
    let dir = with_fake_etcd("3.7.1");
    let start = "ekd cluster --etcd ./etcd --size 1 --data-dir data";
    run(&dir, &format!("{start} -- true")).exits(1).warns("the disk is on fire");
    run(&dir, "mkdir data/m0; ekd run -- ekctl snapshot save data/m0/backup.db").ok();
    run(&dir, &format!("{start} --from data/m0/backup.db -- true"))
        .exits(1)
        .warns("data/m0 already exists, but has no WAL");
    assert!(dir.path().join("data/m0/backup.db").exists());
}

#[test]
fn other_entry_of_an_archive_is_other_data() {
    let dir = with_fake_etcd("3.7.1");
    run(&dir, "ekd run -- ekctl snapshot save a.db; cp a.db b.db; tar cf both.tar a.db b.db").ok();
    let start = "ekd cluster --etcd ./etcd --size 1 --data-dir data --from both.tar --archive-path";
    run(&dir, &format!("{start} a.db -- true")).exits(1).warns("the disk is on fire");
    run(&dir, &format!("{start} b.db -- true")).exits(1).warns("a cluster with other data");
}

#[test]
fn data_directory_inside_a_continuous_backup_is_rejected() {
    let dir = with_fake_etcd("3.7.1");
    run(&dir, "ekd run -- ekctl backup run b --once").ok();
    run(&dir, "ekd cluster --etcd ./etcd --from b@1 --data-dir b/in").exits(1).warns("is inside");
}
