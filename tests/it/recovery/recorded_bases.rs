//! `ekutl salvage --base` with a backup that has only the raft index of an earlier snapshot.

use std::fs;

use super::aged::puts;
use super::workspace::{DB, Workspace, compact, delete};
use crate::support::database::set;
use crate::support::node::put;

/// Saves the database with the older index that a continuous backup has.
pub(super) fn record(work: &Workspace, snapshot_index: u64, name: &str) -> String {
    fs::copy(work.path(DB), work.path("copy")).unwrap();
    set(&work.path("copy"), "meta", b"consistent_index", Some(&snapshot_index.to_be_bytes()));
    work.expect(0, &format!("ekutl salvage copy --out {name}"));
    format!("--base '{}'", work.path(name).display())
}

#[test]
fn two_newer_continuous_backups_give_the_latest_state() {
    let full = Workspace::serving(puts("own", 9, "x"));
    let work = Workspace::copy_of(&full.path("data"));
    let bases = ["first", "second"].map(|name| {
        full.serve(puts(name, 9, "x"));
        record(&full, 4, name)
    });
    work.salvage(0, &format!("data {}", bases.join(" ")));
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn compacted_prefix_delete_does_not_hide_the_shared_puts() {
    let full = Workspace::serving([put("old", "x")]);
    let start = full.serve([]);
    full.serve(puts("batch", 40, "x"));
    let snapshot = full.serve([delete("batch/", "batch0"), put("done", "x"), compact(44)]);
    full.serve(puts("recorded", 5, "x"));
    let base = record(&full, snapshot, "backup.db");
    full.serve([put("last", "x")]);
    let work = full.purged(start);
    fs::remove_file(work.path(DB)).unwrap();
    work.salvage(0, &format!("data {base}"));
    assert_eq!(work.keys("out.db"), full.keys("data"));
}
