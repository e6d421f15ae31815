//! The checks of a restore's target, and the printed commands that must pass them.

use std::os::unix::fs::chown;

use super::sandbox::{OfflineSandbox, SNAPSHOT};
use crate::support::assertions::assert_has;
use crate::support::files::files;
use crate::support::fixtures::read_fixture;
use crate::support::sandbox::Outcome;
use crate::support::shell::{bash, bash_command};

const RESTORE: &str = "ekutl snapshot restore backup";
const MEMBER: &str = "--name default --initial-cluster default=http://localhost:2380 \
    --initial-advertise-peer-urls http://localhost:2380";

fn member() -> OfflineSandbox {
    let sandbox = OfflineSandbox::with_data("data-3.6");
    sandbox.write("backup", read_fixture(SNAPSHOT));
    sandbox
}

#[test]
fn directory_above_or_below_the_data_directory_is_refused() {
    let sandbox = member();
    bash(&sandbox.path(""), "mkdir lib; mv data lib/default");
    let before = files(&sandbox.path("lib"));
    for target in ["lib", "lib/", "lib/default/member", "lib/default/member/snap/.."] {
        for flags in ["", " --in-place"] {
            let line = format!("{RESTORE} --data-dir {target} {MEMBER}{flags}");
            let stderr = sandbox.fails(&line, 1, "which is probably ").stderr;
            assert!(stderr.lines().any(|line| line.ends_with("lib/default")), "{stderr}");
        }
    }
    sandbox.fails(&format!("{RESTORE} --member lib=http://a:2380 --out ."), 1, "lib/default");
    sandbox.fails("etcdutl snapshot restore backup --data-dir lib", 1, "not empty");
    assert!(files(&sandbox.path("lib")) == before);

    // An old copy inside a data directory is no obstacle.
    bash(&sandbox.path(""), "cp -r lib/default copy; mv copy lib/default");
    sandbox.succeeds(&format!("{RESTORE} --in-place --data-dir lib/default"));
    let stderr = sandbox.succeeds(&format!("{RESTORE} --data-dir new/member")).stderr;
    assert_has(&stderr, "warning: the data is in new/member/member");
}

#[test]
fn directory_of_a_running_ekd_is_refused_until_the_hint_stops_it() {
    let sandbox = member();
    let script = format!(
        "trap 'kill -CONT $pid || true; ekd stop --data-dir served || true' EXIT
         ekd start --data-dir served --port 0
         # A server exits once it notices that its `member` is gone.
         pid=$(ekd status --data-dir served -w json | jq .pid)
         kill -STOP $pid
         mv served/member member.old
         for flags in '' --in-place; do
           if {RESTORE} --data-dir served {MEMBER} $flags 2>said; then exit 1; fi
           grep 'a running ekd uses served' said
         done
         test ! -e served/member
         kill -CONT $pid
         eval \"$(cut -s -d'`' -f2 said)\"
         {RESTORE} --data-dir served"
    );
    bash(&sandbox.path(""), &script);
}

#[test]
fn owner_hint_covers_every_new_directory_also_as_root() {
    let sandbox = member();
    let is_root = rustix::process::geteuid().is_root();
    if is_root {
        // Only the old data beside the target shows etcd's user.
        chown(sandbox.path("data/member"), Some(65534), Some(65534)).unwrap();
    }
    let stderr = sandbox.succeeds(&format!("{RESTORE} --data-dir new --wal-dir disk/a/log")).stderr;
    assert_eq!(stderr.contains("chown"), is_root, "{stderr}");
    if is_root {
        bash(&sandbox.path(""), stderr.split('`').nth(1).unwrap());
        assert_eq!(bash(&sandbox.path(""), "find new disk ! -uid 65534"), "");
    }
}

/// Salvages `data`, and runs the commands at the end of the report. Returns that part.
fn follow_salvage(sandbox: &OfflineSandbox, flags: &str) -> String {
    let report = sandbox.run(&format!("ekutl salvage data --out saved.db{flags}")).stdout;
    let next = report.split_once("\nNext:\n").unwrap().1;
    for command in next.lines().filter_map(|line| line.strip_prefix("    ")) {
        let outcome = Outcome::from(bash_command(&sandbox.path(""), command).output().unwrap());
        assert_eq!(outcome.code, 0, "{command}: {outcome:?}");
    }
    Vec::from_iter(next.split_whitespace()).join(" ")
}

#[test]
fn restore_that_salvage_prints_passes_each_obstacle() {
    for (change, flags, expected) in [
        ("true", "", "--in-place --data-dir data --name"),
        ("mkdir data/member.unfinished", "", "--in-place --data-dir data --name"),
        ("rm -r data/member/wal", "", "Check that etcd has no --wal-dir"),
        ("mv data/member/wal log", " --wal-dir log", "--in-place --data-dir data --wal-dir log"),
        ("mv data/member/wal log; ln -s ../../log data/member/wal", "", "--in-place"),
        ("mv data/member/snap s; ln -s ../../s data/member/snap", "", "the link or mount point"),
    ] {
        let sandbox = OfflineSandbox::new();
        sandbox.write("pod", r#"{"apiVersion":"v1","kind":"Pod"}"#);
        let fill = "ekd run --data-dir data -- ekctl put /registry/pods/default/web <pod";
        bash(&sandbox.path(""), &format!("{fill}; {change}"));
        let next = follow_salvage(&sandbox, flags);
        assert_has(&next, expected);
        // The restore raises the revision of Kubernetes data by itself.
        assert!(!next.contains("--bump-revision"), "{next}");
    }
}

#[test]
fn linked_wal_directory_stays_on_its_disk() {
    for (flag, leftover) in [("log", "true"), ("log/", "cp -r disk data/member/wal")] {
        let sandbox = OfflineSandbox::new();
        let fill =
            "ekd run --data-dir data -- ekctl put a 1; mv data/member/wal disk; ln -s disk log";
        bash(&sandbox.path(""), &format!("{fill}; {leftover}"));
        assert_has(&follow_salvage(&sandbox, &format!(" --wal-dir {flag}")), "--in-place");
        assert!(sandbox.path("log").is_symlink() && !sandbox.path("data/member/wal").exists());
        // The WAL of a restore has only the entry that adds the member.
        assert_has(&sandbox.succeeds("ekutl verify data --wal-dir disk").stdout, "entries 1 to 1,");
        let served = sandbox.succeeds("ekd run --data-dir data --wal-dir log -- ekctl get a");
        assert_eq!(served.stdout, "a\n1\n");
        sandbox.succeeds("ekutl verify data/member.old --wal-dir disk/member.old");
    }
}

#[test]
fn salvage_prints_no_restore_for_one_of_several_members() {
    let next = follow_salvage(&OfflineSandbox::with_data("data-3.5"), "");
    assert_has(&next, "The data has several members");
    assert!(!next.contains("snapshot restore"), "{next}");
}

#[test]
fn doctor_sends_a_backup_of_several_members_to_the_guide() {
    let sandbox = OfflineSandbox::with_data("data-3.5");
    sandbox.succeeds("ekutl salvage data --out backup");
    sandbox.edit("backup", |bytes| *bytes.last_mut().unwrap() ^= 1);
    let report = sandbox.run("ekutl doctor backup").exits(1).stdout;
    assert_has(&report, "The data has several members");
    assert!(!report.contains("snapshot restore"), "{report}");
}
