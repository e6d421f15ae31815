//! `snapshot restore --undo`.

use std::fs::{self, File};

use super::{RESTORE, line_after, member, refused, restored_revision};
use crate::support::assertions::assert_has;
use crate::support::files::files;
use crate::support::shell::bash;

const UNDO: &str = "ekutl snapshot restore --undo data/member.old";

#[test]
fn undo_needs_a_stopped_member_and_never_hits_a_later_restore() {
    let sandbox = member("data-3.6");
    let before = files(&sandbox.path("data/member"));
    assert_eq!(line_after(&sandbox.succeeds(RESTORE).stderr, "run:\n  "), UNDO);
    sandbox.succeeds("ekd run --data-dir data -- ekctl put later 1");
    let database = File::open(sandbox.path("data/member/snap/db")).unwrap();
    database.lock().unwrap();
    refused(&sandbox, UNDO, 1, "the member is running");
    database.unlock().unwrap();

    assert_has(&sandbox.succeeds(UNDO).stderr, "the revision falls from 1000000704 to ");
    assert!(files(&sandbox.path("data/member")) == before);
    assert_eq!(sandbox.succeeds("ekutl get later data/member.undone").stdout, "later\n1\n");
    refused(&sandbox, UNDO, 0, "nothing was changed");

    // Clients have seen the revisions of the undone data.
    let bumped = format!("{RESTORE} --bump-revision 1000000000 --mark-compacted");
    refused(&sandbox, &bumped, 1, "would go from 1000000704 to 1000000703");
    assert_eq!(restored_revision(&sandbox, RESTORE), 2_000_000_703);
    refused(&sandbox, UNDO, 0, "nothing was changed");
    sandbox.succeeds("ekutl snapshot restore --undo data/member.2.old/");
    assert!(files(&sandbox.path("data/member")) == before);
}

#[test]
fn undo_refuses_what_it_cannot_bring_back() {
    let sandbox = member("data-3.6");
    refused(&sandbox, UNDO, 1, "data/member.old: ");
    refused(&sandbox, "ekutl snapshot restore --undo data", 128, "such as DATA_DIR/member.old");
    refused(&sandbox, &format!("{UNDO} backup"), 128, "takes no backup");
    refused(&sandbox, &format!("{UNDO} --dry-run"), 128, "--dry-run cannot be used with --undo");

    fs::rename(sandbox.path("data/member/wal"), sandbox.path("log")).unwrap();
    sandbox.succeeds(&format!("{RESTORE} --wal-dir log"));
    refused(&sandbox, UNDO, 1, "may keep its WAL elsewhere");
    fs::rename(sandbox.path("log/member.old"), sandbox.path("moved")).unwrap();
    refused(&sandbox, &format!("{UNDO} --wal-dir log"), 1, "the WAL of data/member.old is missing");
    fs::rename(sandbox.path("moved"), sandbox.path("log/member.old")).unwrap();

    let [data, log] = ["data", "log"].map(|name| sandbox.path(name).display().to_string());
    sandbox.write("env", format!("ETCD_DATA_DIR={data}\nETCD_WAL_DIR={log}\n"));
    let report = sandbox.succeeds(&format!("{UNDO} --config env -w json")).json_lines();
    assert_eq!(report[0]["undone_data"], "data/member.undone");
    sandbox.succeeds("ekutl verify data --wal-dir log");
}

#[test]
fn printed_undo_brings_back_a_member_that_had_no_wal_and_keeps_earlier_undone_data() {
    let sandbox = member("data-3.5");
    let stderr = refused(&sandbox, RESTORE, 128, "the old data has ");
    let flags = line_after(&stderr, "hint: the old data has ");
    fs::remove_dir_all(sandbox.path("data/member/wal")).unwrap();
    let before = files(&sandbox.path("data/member"));
    let stderr = sandbox.succeeds(&format!("{RESTORE} {flags} --wal-dir data/member/wal")).stderr;
    bash(&sandbox.path(""), "mkdir data/member.undone; touch data/member.undone/kept");
    assert_has(&sandbox.succeeds(line_after(&stderr, "run:\n  ")).stderr, "on every host");
    assert!(files(&sandbox.path("data/member")) == before);
    assert_eq!(bash(&sandbox.path(""), "ls data"), "member\nmember.2.undone\nmember.undone\n");
}

#[test]
fn undo_does_not_install_a_restore_that_was_killed_before_its_exchange() {
    let sandbox = member("data-3.6");
    sandbox.succeeds("ekutl snapshot restore backup --data-dir new");
    bash(&sandbox.path(""), "mv new/member data/member.old; touch -d '1 hour ago' data/member");
    refused(&sandbox, UNDO, 1, "the old data is still in data/member");
    sandbox.succeeds(&format!("{UNDO} --force"));
}
