//! The dry run, the token of several members, and the hints that replace a restore in place.

use std::fs::{self, File};

use super::{RESTORE, line_after, member, refused, restored_revision, write_manifest};
use crate::cli::utl::sandbox::{FIRST_SEGMENT, OfflineSandbox};
use crate::support::assertions::assert_has;
use crate::support::files::files;
use crate::support::sandbox::Outcome;
use crate::support::shell::{bash, bash_command};

const CONFIGURED: &str = "ekutl snapshot restore backup --config etcd.yaml";
const PAIR: &str = "--name a --initial-advertise-peer-urls http://a:1 \
    --initial-cluster a=http://a:1,b=http://b:1";

fn planned(sandbox: &OfflineSandbox, line: &str) -> String {
    line_after(&sandbox.succeeds(&format!("{line} --dry-run")).stdout, ":\n  ").to_owned()
}

fn document(sandbox: &OfflineSandbox, line: &str) -> serde_json::Value {
    sandbox.succeeds(&format!("{line} -w json")).json_lines().remove(0)
}

#[test]
fn dry_run_of_a_running_member_changes_nothing_and_predicts_the_restore() {
    let sandbox = member("data-3.5");
    write_manifest(&sandbox, "m0", 21101, "data");
    // A restore would remove this.
    fs::create_dir(sandbox.path("data/member.unfinished")).unwrap();
    let before = files(&sandbox.path(""));
    let database = File::open(sandbox.path("data/member/snap/db")).unwrap();
    database.lock().unwrap();
    // This timeout would wait forever.
    let plan = document(&sandbox, &format!("{CONFIGURED} --timeout 0 --dry-run"));
    let line = planned(&sandbox, CONFIGURED);
    refused(&sandbox, &line, 1, "the member is running");
    fs::create_dir_all(sandbox.path("data/member.unfinished")).unwrap();
    assert_eq!(planned(&sandbox, &line), line);
    assert!(files(&sandbox.path("")) == before && sandbox.path("data/member.unfinished").exists());
    database.unlock().unwrap();

    assert_eq!(plan["revision"], 1_000_000_703);
    assert_eq!(plan["initial_cluster"].as_str().unwrap().split(',').count(), 3);
    assert_eq!(document(&sandbox, plan["command"].as_str().unwrap()), plan);
    let members = sandbox.succeeds("ekutl members data").stdout;
    assert_has(&members, plan["members"][0]["id"].as_str().unwrap());
    sandbox.succeeds(plan["undo_command"].as_str().unwrap());
}

#[test]
fn dry_run_fails_where_the_restore_would() {
    let sandbox = member("data-3.5");
    write_manifest(&sandbox, "m0", 21101, "data");
    let dry_run = format!("{CONFIGURED} --dry-run");
    let huge = format!("{dry_run} --bump-revision {} --mark-compacted", i64::MAX);
    refused(&sandbox, &huge, 1, "would overflow");
    refused(&sandbox, "ekutl snapshot restore backup --data-dir data --dry-run", 1, "not empty");
    let line = planned(&sandbox, CONFIGURED);
    sandbox.succeeds("ekutl salvage data --out other");
    refused(
        &sandbox,
        &format!("{} --dry-run", line.replace("backup", "other")),
        1,
        "another backup",
    );
    sandbox.edit("backup", |bytes| *bytes.last_mut().unwrap() ^= 1);
    refused(&sandbox, &dry_run, 1, "SHA-256");
}

#[test]
fn planned_line_of_one_member_has_no_bump_and_that_of_several_always_has() {
    let sandbox = member("data-3.6");
    let line = planned(&sandbox, RESTORE);
    assert!(!line.contains("--bump-revision"), "{line}");
    assert_eq!(restored_revision(&sandbox, &line), 1_000_000_703);
    for target in
        [format!("--data-dir new {PAIR}"), "--out all --member a=http://a:1,b=http://b:1".into()]
    {
        let line = planned(&sandbox, &format!("ekutl snapshot restore backup {target}"));
        assert_eq!(restored_revision(&sandbox, &line), 1_000_000_703);
    }
    // The old data supplies the name and the peer URLs.
    let sandbox = member("data-3.5");
    let line = planned(&sandbox, RESTORE);
    assert!(!line.contains("--name"), "{line}");
    assert_has(&sandbox.succeeds(&line).stderr, "as member m0 ");
}

#[test]
fn token_accepts_copies_of_one_backup_and_refuses_other_data_even_with_force() {
    let sandbox = OfflineSandbox::new();
    let save =
        "ekctl put a 1; ekctl snapshot save a.db; ekctl lease grant 600; ekctl snapshot save b.db";
    bash(
        &sandbox.path(""),
        &format!("ekd run -- sh -ec '{save}'; gzip -k a.db; head -c -32 a.db >bare"),
    );
    let restore = |rest: &str| format!("ekutl snapshot restore {PAIR} --data-dir new {rest}");
    let token = |rest: &str| {
        let found = document(&sandbox, &restore(rest))["initial_cluster_token"].clone();
        fs::remove_dir_all(sandbox.path("new")).unwrap();
        found.as_str().unwrap().to_owned()
    };
    let first = token("a.db");
    let checked = format!("--initial-cluster-token {first}");
    for input in ["a.db", "a.db.gz", "a.db --force", "bare --skip-hash-check"] {
        assert_eq!(token(input), first, "{input}");
        assert_eq!(token(&format!("{input} {checked}")), first, "{input}");
    }
    // This file has other data under the SHA-256 of the first.
    bash(&sandbox.path(""), "(head -c -32 b.db; tail -c 32 a.db) >mixed");
    for input in ["b.db", "a.db --bump-revision 1 --mark-compacted", "mixed --skip-hash-check"] {
        assert_ne!(token(input), first, "{input}");
        let line = restore(&format!("{input} {checked} --force"));
        let stderr = sandbox.fails(&line, 1, "belongs to another backup").stderr;
        assert_eq!(line_after(&stderr, "use --initial-cluster-token "), "etcd-cluster");
        assert!(!sandbox.path("new").exists());
    }
    let all = format!(
        "ekutl snapshot restore b.db --out all --member a=http://a:1,b=http://b:1 {checked}"
    );
    sandbox.fails(&all, 1, "belongs to another backup");
}

#[test]
fn printed_token_fits_a_continuous_backup_whose_history_the_bump_drops() {
    let sandbox = member("data-3.5");
    write_manifest(&sandbox, "m0", 21101, "data");
    let record = "ekctl backup run b --once";
    let writes = format!("ekctl put a 1; {record}; ekctl put a 2; ekctl put a 3; {record}");
    bash(&sandbox.path(""), &format!("ekd run -- sh -ec '{writes}'"));
    let list = "--initial-cluster m0=http://127.0.0.1:21101,m2=http://127.0.0.1:21121";
    let line = format!("ekutl snapshot restore b --to-rev 4 --config etcd.yaml {list}");
    let stderr = refused(&sandbox, &line, 1, "the revision would go");
    let hinted = line_after(&stderr, "run:\n  ");
    assert_eq!(planned(&sandbox, &line), hinted);
    assert_eq!(restored_revision(&sandbox, hinted), 1_000_000_004);
}

#[test]
fn database_file_of_one_of_several_hosts_never_gets_its_wal() {
    let sandbox = OfflineSandbox::with_input("killed-3.7");
    fs::copy(sandbox.path("input/member/snap/db"), sandbox.path("copy")).unwrap();
    let restore = |input: &str, target: &str| {
        format!("ekutl snapshot restore {input} --skip-hash-check {PAIR} --data-dir {target}")
    };
    let id = |input: &str, target: &str| {
        document(&sandbox, &restore(input, target))["cluster_id"].clone()
    };
    let beside = "input/member/snap/db";
    let stderr = sandbox.fails(&restore(beside, "a"), 1, "its WAL goes on to").stderr;
    assert!(!sandbox.path("a").exists());
    sandbox.succeeds(stderr.split('`').nth(1).unwrap());
    sandbox.succeeds("ekutl diff recovered.db input");

    let of_copy = id("copy", "b");
    assert_eq!(id(&format!("{beside} --force"), "c"), of_copy);
    bash(&sandbox.path(""), "cp -r input/member/wal log; truncate -s 0 input/member/wal/*.wal");
    assert_eq!(id(beside, "d"), of_copy);

    // After a clean stop, the WAL adds nothing.
    bash(&sandbox.path(""), "cp log/* input/member/wal; ekd run --data-dir input -- ekctl put a 1");
    fs::copy(sandbox.path(beside), sandbox.path("copy")).unwrap();
    assert_eq!(id(beside, "e"), id("copy", "f"));
}

#[test]
fn note_for_etcdutl_gives_it_the_same_cluster() {
    let sandbox = member("data-3.6");
    bash(&sandbox.path(""), "gzip -k backup; cp data/member/snap/db db");
    for (input, file, words) in [
        ("backup.gz", "backup", "this backup, unpacked, and "),
        ("db --skip-hash-check", "db", "this backup and "),
    ] {
        let restore = format!("snapshot restore {PAIR} --data-dir");
        let stderr = sandbox.succeeds(&format!("ekutl {restore} {file}.a {input}")).stderr;
        let other = format!("etcdutl {restore} {file}.b {file} {}", line_after(&stderr, words));
        assert_has(&sandbox.succeeds(&other).stderr, line_after(&stderr, "-member cluster "));
    }
}

#[test]
fn new_member_can_have_its_wal_on_an_empty_volume() {
    let sandbox = member("data-3.6");
    fs::create_dir_all(sandbox.path("log/lost+found")).unwrap();
    let restore = "snapshot restore backup --wal-dir log --data-dir";
    sandbox.fails(&format!("etcdutl {restore} new"), 1, "exists");
    sandbox.succeeds(&format!("ekutl {restore} new"));
    assert_eq!(sandbox.path("log").read_dir().unwrap().count(), 2);
    assert_has(&sandbox.succeeds("ekutl verify new --wal-dir log").stdout, "entries 1 to 1,");
    sandbox.fails(&format!("ekutl {restore} other"), 1, "exists");
}

#[test]
fn automatic_bump_names_flags_that_keep_the_history() {
    let sandbox = member("data-3.6");
    bash(&sandbox.path(""), "ekd run --data-dir data -- sh -ec 'ekctl put a 1; ekctl put a 2'");
    let stderr = sandbox.succeeds(RESTORE).stderr;
    let flags = line_after(&stderr, "readable, restore with ");
    assert_eq!(restored_revision(&sandbox, &format!("{RESTORE} {flags}")), 703);
    let plain = sandbox.succeeds("ekutl snapshot restore backup --data-dir new").stderr;
    assert!(!plain.contains("--bump-revision"), "{plain}");
}

/// Runs the command that the error of `line` prints, and checks the result.
fn follow_by_hand(sandbox: &OfflineSandbox, line: &str, flag: &str) {
    let old = sandbox.succeeds(&format!("ekutl export data{flag}")).stdout;
    let outcome = Outcome::from(bash_command(&sandbox.path(""), line).output().unwrap());
    let stderr = outcome.exits(1).stderr;
    let command = line_after(&stderr, "user:\n  ");
    bash(&sandbox.path(""), &format!("{command}\n! ({command})"));
    assert_eq!(bash(&sandbox.path(""), "ls data"), "member\nmember.old\n");
    assert_eq!(bash(&sandbox.path(""), "find -L data ! -uid $(stat -c %u data)"), "");
    let served = sandbox.succeeds(&format!("ekd run --data-dir data{flag} -- ekctl get x -w json"));
    assert_eq!(served.json_lines()[0]["header"]["revision"], 1_000_000_703);
    let wal = if sandbox.path("disk").exists() { " --wal-dir disk/member.old" } else { "" };
    assert_eq!(sandbox.succeeds(&format!("ekutl export data/member.old{wal}")).stdout, old);
}

#[test]
fn hint_for_a_linked_directory_restores_with_the_bump_also_as_root() {
    for (layout, flag) in [
        ("mv data/member/snap s; ln -s ../../s data/member/snap", ""),
        ("mv data/member m; ln -s ../m data/member; mv m/wal disk", " --wal-dir disk"),
    ] {
        let sandbox = member("data-3.6");
        bash(&sandbox.path(""), &format!("{layout}; [ $(id -u) != 0 ] || chown -R 65534 ."));
        follow_by_hand(&sandbox, &format!("{RESTORE}{flag}"), flag);
    }
}

#[test]
#[ignore = "needs strace"]
fn hint_for_a_file_system_without_an_exchange_restores_with_the_bump() {
    for (layout, flag) in [("true", ""), ("mv data/member/wal disk", " --wal-dir disk")] {
        let sandbox = member("data-3.6");
        bash(&sandbox.path(""), layout);
        let strace = "strace -f -o /dev/null -e inject=renameat2:error=EINVAL";
        follow_by_hand(&sandbox, &format!("{strace} {RESTORE}{flag}"), flag);
    }
}

#[test]
fn configured_user_gets_the_files_and_the_directories_of_new_disks_also_as_root() {
    let sandbox = member("data-3.6");
    let [data, wal] = ["new", "log"].map(|name| sandbox.path(name).display().to_string());
    let unit =
        format!("[Service]\nUser=65534\nExecStart=/bin/etcd --data-dir {data} --wal-dir {wal}\n");
    sandbox.write("etcd.service", unit);
    let line = "ekutl snapshot restore backup --config etcd.service \
        --initial-cluster default=http://localhost:2380";
    let user = if rustix::process::geteuid().is_root() { "65534" } else { "$(id -u)" };
    // The disks are new, are missing, or have the files of another user.
    for layout in ["mkdir -p {new,log}/lost+found", "rm -r new log", "chown -R $(id -u) new log"] {
        bash(&sandbox.path(""), layout);
        let stderr = sandbox.succeeds(line).stderr;
        assert!(!stderr.contains("chown"), "{stderr}");
        let others = format!(
            "find new log -name lost+found -o -name '*.old' -prune -o ! -uid {user} -print"
        );
        assert_eq!(bash(&sandbox.path(""), &others), "", "{layout}");
    }
}

#[test]
#[ignore = "needs the right to mount a file system"]
fn manual_restore_finds_the_wal_and_the_user_in_the_settings_of_the_node() {
    let sandbox = member("data-3.6");
    let segment = FIRST_SEGMENT.trim_start_matches("member/wal/");
    let script = format!(
        r#"mkdir -p etc/systemd/system; mv data/member/wal log; mv data old
           printf 'ETCD_DATA_DIR=%s\nETCD_WAL_DIR=%s\n' $PWD/data $PWD/log >env
           printf '[Service]\nUser=65534\nEnvironmentFile=%s\nExecStart=/bin/etcd\n' $PWD/env \
             >etc/systemd/system/etcd.service
           mount --bind etc /etc
           plain='ekutl snapshot restore backup --data-dir data'
           if $plain 2>said; then exit 1; fi
           test ! -e data
           $plain --name default --initial-cluster default=http://localhost:2380 \
             $(grep -o -- '--config .*' said)
           ekutl verify data | grep 'entries 1 to 1,'
           rm -r data log/member.old
           ekutl snapshot restore backup --config env --name default \
             --initial-advertise-peer-urls http://a:1 --initial-cluster default=http://a:1
           test -z "$(find data log ! -uid 65534)"
           rm -r log/member.old
           {RESTORE}
           ekutl snapshot restore --undo data/member.old
           test -d log/member.undone

           # The unit is stale: etcd has gone on with a copy of the WAL.
           cp -a log newer; ekd run --data-dir data --wal-dir newer -- ekctl put a 1
           {RESTORE} 2>&1 | grep 'does not fit the old database'

           # An installer has emptied both directories, or removed them.
           for clear in 'log/*' log; do
             rm -r data $clear
             $plain
             test "$(ls data/member log | xargs)" = 'data/member: snap log: {segment}'
             ekutl verify data
           done
           mkdir data/member/wal; cp log/*.wal data/member/wal
           {RESTORE} 2>&1 | grep 'with the old WAL in'"#
    );
    let mut command = bash_command(&sandbox.path(""), r#"unshare -m bash -ec "$SCRIPT""#);
    Outcome::from(command.env("SCRIPT", script).output().unwrap()).ok();
}
