//! Which WAL the offline commands give to a database.

use std::fs;

use super::replay::{killed, parse, written};
use super::sandbox::OfflineSandbox;
use crate::support::sandbox::{EKD, Outcome};
use crate::support::shell::{bash, bash_command};

/// Returns a killed member whose WAL is in `disk`, and has 19 of its 20 keys.
async fn with_separate_wal() -> OfflineSandbox {
    let sandbox = killed(EKD.as_ref()).await;
    sandbox.succeeds("ekutl salvage input --out all.db");
    fs::rename(sandbox.path("input/member/wal"), sandbox.path("disk")).unwrap();
    sandbox
}

/// Runs `line` on a node whose unit names the directories `input` and `disk`.
fn on_node(sandbox: &OfflineSandbox, code: i32, line: &str) -> Outcome {
    let [data, wal] = ["input", "disk"].map(|name| sandbox.path(name).display().to_string());
    fs::create_dir_all(sandbox.path("etc/systemd/system")).unwrap();
    let unit = format!("[Service]\nExecStart=/usr/bin/etcd --data-dir {data} --wal-dir {wal}\n");
    sandbox.write("etc/systemd/system/etcd.service", unit);
    let script = "unshare -m bash -ec 'mount --bind etc /etc; eval \"$LINE\"'";
    let output = bash_command(&sandbox.path(""), script).env("LINE", line).output().unwrap();
    let outcome = Outcome::from(output);
    assert_eq!(outcome.code, code, "{line}: {outcome:?}");
    outcome
}

#[tokio::test]
#[ignore = "needs the right to mount a file system"]
async fn manual_every_command_finds_the_configured_wal() {
    let sandbox = with_separate_wal().await;
    let note = format!("using the WAL in {}", sandbox.path("disk").display());
    for line in [
        "ekutl export input",
        "ekutl export input/member",
        "ekutl export input/member/snap/db",
        "ekutl salvage input --out a.db >&2; ekutl export a.db",
        "ekutl snapshot restore input --data-dir b; ekutl export b",
        "echo secret | ekutl auth reset-root input --out c.db >&2; ekutl export c.db",
        "cp input/member/snap/db d; ekutl salvage d --base input --out d.db >&2; ekutl export d.db",
        "ekd run --from input -- ekctl export",
    ] {
        assert!(parse(&on_node(&sandbox, 0, line).stdout) == Some(written(20)), "{line}");
    }
    for line in [
        "ekutl get key19 input",
        "ekutl history key19 input --who --from-wal",
        "ekutl diff all.db input",
        "ekutl lease list input",
        "ekutl auth show input",
        "ekutl status input",
        "ekutl verify input",
        "ekutl members input",
        "ekutl snap input",
        "ekutl churn input",
        "ekutl report input",
        "ekutl check v2store --data-dir input",
        "ekutl doctor input",
        "ekutl migrate --data-dir input --target-version 3.7 --dry-run",
        "ekutl defrag --data-dir input",
        "ek-dump-logs input",
    ] {
        let stderr = on_node(&sandbox, 0, line).stderr;
        assert_eq!(stderr.matches(&note).count(), 1, "{line}: {stderr}");
    }
    let stderr = on_node(&sandbox, 0, "ekutl export input").stderr;
    assert!(stderr.contains("entries, which --replay=false leaves out"), "{stderr}");
    let alone = on_node(&sandbox, 0, "ekutl export input --replay=false");
    assert!(parse(&alone.stdout) == Some(written(1)) && !alone.stderr.contains(&note));
}

#[tokio::test]
#[ignore = "needs the right to mount a file system"]
async fn manual_configured_wal_belongs_only_to_the_member_without_one() {
    let sandbox = with_separate_wal().await;
    for (code, line) in [
        (1, "cp -R input copy; ekutl export copy"),
        (1, "cp -R input/member input/member.old; ekutl export input/member.old"),
        (1, "mkdir empty; ekutl export input --wal-dir empty"),
        (1, "exec -a etcd-dump-logs ek-dump-logs input"),
        (0, "cp -R disk input/member/wal; ekutl export input"),
    ] {
        let stderr = on_node(&sandbox, code, line).stderr;
        assert!(!stderr.contains("using the WAL"), "{line}: {stderr}");
    }
}

#[tokio::test]
#[ignore = "needs the right to mount a file system"]
async fn manual_plan_recreates_a_lost_configured_wal() {
    let sandbox = with_separate_wal().await;
    fs::remove_dir_all(sandbox.path("disk")).unwrap();
    let plan = on_node(&sandbox, 1, "ekutl doctor input").stdout;
    for line in plan.lines().map(str::trim) {
        if ["ekutl ", "(mkdir "].iter().any(|start| line.starts_with(start)) {
            on_node(&sandbox, 0, &line.replace("--on-loss stop", "--on-loss continue"));
        }
    }
    let export = sandbox.succeeds("ekutl export input --wal-dir disk").stdout;
    assert!(parse(&export) == Some(written(1)), "{plan}");
}

#[tokio::test]
async fn diff_takes_the_wal_of_its_one_data_directory() {
    let sandbox = with_separate_wal().await;
    sandbox.fails("ekutl diff all.db input", 2, "use --wal-dir");
    sandbox.succeeds("ekutl diff all.db input --wal-dir disk");
    sandbox.succeeds("ekutl diff input all.db --wal-dir disk");
    let added = sandbox.fails("ekutl diff input --rev-a 1 --wal-dir disk", 1, "").stdout;
    assert!(added.contains("key19"), "{added}");
    for inputs in ["input input", "all.db all.db"] {
        let line = format!("ekutl diff {inputs} --wal-dir disk");
        sandbox.fails(&line, 2, "exactly one data directory");
    }
}

/// Returns a member whose keys were deleted, with an earlier snapshot in the place of its database.
fn with_snapshot_as_database() -> OfflineSandbox {
    let sandbox = OfflineSandbox::new();
    let script = "ekd run --data-dir input -- sh -ec \
        'ekctl put k kept; ekctl snapshot save backup.db; ekctl del k; ekctl put later x'
        cp backup.db input/member/snap/db; tar cf input.tar input";
    bash(&sandbox.path(""), script);
    sandbox
}

#[test]
fn snapshot_in_the_place_of_the_database_gets_no_wal() {
    let sandbox = with_snapshot_as_database();
    let expected = Some([("k".to_owned(), "kept".to_owned())].into());
    for (number, input) in ["input/member/snap/db", "input", "input.tar"].into_iter().enumerate() {
        for script in [
            format!("ekutl export {input}"),
            format!("ekutl export {input} --replay --wal-dir input/member/wal"),
            format!("ekutl snapshot restore {input} --data-dir {number}; ekutl export {number}"),
            format!("ekd run --from {input} -- ekctl export"),
        ] {
            assert_eq!(parse(&bash(&sandbox.path(""), &script)), expected, "{script}");
        }
        let status =
            sandbox.fails(&format!("ekutl status {input} -w json"), 0, "no WAL is applied");
        assert_eq!(status.json_lines()[0]["revision"], 2);
    }
    sandbox.fails("ekutl doctor input", 0, "etcd would apply the WAL to it");
}

#[test]
fn salvage_of_such_a_directory_says_how_to_get_the_later_writes() {
    let sandbox = with_snapshot_as_database();
    sandbox.succeeds("ekutl salvage input/member/snap/db --out file.db");
    let report = sandbox.fails("ekutl salvage input --out directory.db", 1, "").stdout;
    assert!(report.contains("--base"), "{report}");
    for result in ["file.db", "directory.db"] {
        sandbox.succeeds(&format!("ekutl diff backup.db {result}"));
    }
    fs::rename(sandbox.path("input/member/snap/db"), sandbox.path("moved.db")).unwrap();
    sandbox.succeeds("ekutl salvage input --base moved.db --out newest.db");
    let keys = parse(&sandbox.succeeds("ekutl export newest.db").stdout);
    assert_eq!(keys, Some([("later".to_owned(), "x".to_owned())].into()));
}
