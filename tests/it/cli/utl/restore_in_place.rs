//! `snapshot restore --in-place`.

use std::fs::{self, File};
use std::os::unix::fs::{MetadataExt, chown};

use super::sandbox::{FIRST_SEGMENT, OfflineSandbox, SNAPSHOT};
use crate::support::assertions::assert_has;
use crate::support::files::files;
use crate::support::fixtures::fixture;
use crate::support::shell::bash;

const RESTORE: &str = "ekutl snapshot restore backup --in-place --data-dir data";

fn member(name: &str) -> OfflineSandbox {
    let sandbox = OfflineSandbox::with_data(name);
    sandbox.write("backup", fs::read(fixture(SNAPSHOT)).unwrap());
    sandbox
}

/// Asserts that the command fails without changing the data directory, and returns its stderr.
#[track_caller]
fn refused(sandbox: &OfflineSandbox, line: &str, code: i32, message: &str) -> String {
    let before = files(&sandbox.path("data"));
    let outcome = sandbox.fails(line, code, message);
    assert!(files(&sandbox.path("data")) == before);
    outcome.stderr
}

fn line_after<'a>(text: &'a str, start: &str) -> &'a str {
    text.split_once(start).unwrap().1.lines().next().unwrap()
}

#[test]
fn single_member_keeps_its_identity_and_owner_and_can_go_back_also_as_root() {
    let sandbox = member("data-3.6");
    if rustix::process::geteuid().is_root() {
        chown(sandbox.path("data/member"), Some(65534), Some(65534)).unwrap();
    }
    let before = files(&sandbox.path("data/member"));
    let stderr = sandbox.succeeds(RESTORE).stderr;
    sandbox.succeeds("ekutl diff backup data");
    let members = sandbox.succeeds("ekutl members data").stdout;
    assert_has(&members, "snapped");
    assert_has(&members, "http://127.0.0.1:21201");
    let owner = |name: &str| sandbox.path(name).metadata().unwrap().uid();
    assert_eq!(owner("data/member/snap/db"), owner("data/member.old"));

    // etcd never ran the first restore, so both ways back lead to the original data.
    let repeated = sandbox.succeeds(RESTORE).stderr;
    assert_eq!(line_after(&repeated, "run:\n"), line_after(&stderr, "run:\n"));
    bash(&sandbox.path(""), line_after(&repeated, "run:\n"));
    assert!(files(&sandbox.path("data/member")) == before);
}

#[test]
fn way_back_leads_to_an_earlier_restore_that_has_run() {
    let sandbox = member("data-3.6");
    sandbox.succeeds(RESTORE);
    sandbox.succeeds("ekd run --data-dir data -- ekctl put later 1");
    assert_has(&sandbox.succeeds(RESTORE).stderr, "the old data is in data/member.2.old");
}

#[test]
fn occupied_directory_of_several_members_gets_no_advice_to_restore_in_place() {
    let sandbox = member("data-3.6");
    let members = "--member a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    let restore = format!("ekutl snapshot restore backup {members} --out");
    sandbox.succeeds(&format!("{restore} out"));
    let refusal = sandbox.fails(&format!("{restore} out"), 1, "empty directory for --out");
    assert!(!refusal.stderr.contains("--in-place"), "{refusal:?}");
    sandbox.succeeds(&format!("{restore} other"));
}

#[test]
fn member_with_peers_needs_the_flags_that_the_error_prints() {
    let sandbox = member("data-3.5");
    let stderr = refused(&sandbox, RESTORE, 128, "every member needs the same restore");
    let flags = line_after(&stderr, "hint: the old data has ");
    assert_has(flags, "--name m0 ");
    assert_has(&sandbox.succeeds(&format!("{RESTORE} {flags}")).stderr, "of the 3-member cluster");
}

#[test]
fn unknown_member_needs_the_flags() {
    let sandbox = member("data-3.6");
    refused(&sandbox, &format!("{RESTORE} --name other"), 128, "together or not at all");
    sandbox.write("data/member/snap/db", "");
    sandbox.write(&format!("data/{FIRST_SEGMENT}"), "");
    refused(&sandbox, RESTORE, 128, "does not show which member");
}

#[test]
fn running_member_and_damaged_backup_are_refused() {
    let sandbox = member("data-3.6");
    let database = File::open(sandbox.path("data/member/snap/db")).unwrap();
    database.lock().unwrap();
    refused(&sandbox, RESTORE, 1, "the member is running");
    database.unlock().unwrap();
    sandbox.edit("backup", |bytes| *bytes.last_mut().unwrap() ^= 1);
    refused(&sandbox, RESTORE, 1, "SHA-256");
}

#[test]
fn wal_that_may_be_elsewhere_is_refused() {
    let sandbox = member("data-3.6");
    fs::rename(sandbox.path("data/member/wal"), sandbox.path("log")).unwrap();
    refused(&sandbox, &format!("{RESTORE} --wal-dir log"), 1, "a separate WAL directory");
    let stderr = refused(&sandbox, RESTORE, 1, "may keep its WAL elsewhere");
    sandbox.succeeds(&format!("{RESTORE} {}", line_after(&stderr, "has no --wal-dir, add ")));
}

#[test]
fn revision_of_kubernetes_data_must_rise() {
    let sandbox = OfflineSandbox::with_data("data-3.6");
    let save = "ekctl put /registry/pods/default/web x && ekctl snapshot save backup";
    bash(&sandbox.path(""), &format!("ekd run -- sh -c '{save}'"));
    let bump = "--bump-revision 1000000000 --mark-compacted";
    refused(&sandbox, RESTORE, 1, bump);
    let bumped = format!("{RESTORE} {bump}");
    assert_has(&sandbox.succeeds(&bumped).stderr, "restored revision 1000000002");
    // Clients see the bumped revision only when a server runs.
    sandbox.succeeds(&bumped);
    sandbox.succeeds("ekd run --data-dir data -- ekctl get a");
    refused(&sandbox, &bumped, 1, "--bump-revision 2000000000 ");
}

#[test]
fn bump_that_falls_short_gets_a_warning_with_one_that_suffices() {
    let sandbox = member("data-3.6");
    let bumped = format!("{RESTORE} --bump-revision 1000000000 --mark-compacted");
    for _ in 0..2 {
        let stderr = sandbox.succeeds(&bumped).stderr;
        assert!(!stderr.contains("warning"), "{stderr}");
    }
    // The old database has neither of these writes, as after a crash before its commit.
    let before = fs::read(sandbox.path("data/member/snap/db")).unwrap();
    bash(&sandbox.path(""), "ekd run --data-dir data -- sh -c 'ekctl put a 1; ekctl put a 2'");
    sandbox.write("data/member/snap/db", before);
    let stderr = sandbox.succeeds(&bumped).stderr;
    assert_has(&stderr, "warning: the revision falls from 1000000705 to 1000000703");
    assert_has(&sandbox.succeeds(&bumped).stderr, "the revision falls from 1000000705");
    let stderr =
        sandbox.succeeds(&format!("{RESTORE} {}", line_after(&stderr, "again with "))).stderr;
    assert!(stderr.contains("revision 2000000703") && !stderr.contains("warning"), "{stderr}");

    sandbox.edit("data/member/snap/db", |bytes| bytes.fill(0));
    assert_has(&sandbox.succeeds(&bumped).stderr, "cannot read the revision of the old data");
}

#[test]
fn flags_of_another_member_get_a_warning() {
    let sandbox = member("data-3.5");
    let stderr = refused(&sandbox, RESTORE, 128, "every member needs the same restore");
    let own = line_after(&stderr, "hint: the old data has ");
    let cluster = own.split(' ').nth(3).unwrap();
    let other = cluster.split(',').find(|entry| !entry.starts_with("m0=")).unwrap();
    let (name, url) = other.split_once('=').unwrap();
    let wrong = format!("{RESTORE} {own} --name {name} --initial-advertise-peer-urls {url}");
    let stderr = sandbox.succeeds(&wrong).stderr;
    assert_has(&stderr, &format!("the old data belongs to m0, but this directory is now {name}"));
    let corrected = format!("{RESTORE} {own} {}", line_after(&stderr, "restore again with "));
    let stderr = sandbox.succeeds(&corrected).stderr;
    assert!(stderr.contains("as member m0 ") && !stderr.contains("warning"), "{stderr}");
    assert_has(&sandbox.succeeds(&wrong).stderr, "the old data belongs to m0");

    // A member keeps its host if only its name changes.
    let renamed = member("data-3.5");
    let stderr = renamed.succeeds(&format!("{RESTORE} {}", own.replace("m0", "first"))).stderr;
    assert!(!stderr.contains("belongs to"), "{stderr}");
}
