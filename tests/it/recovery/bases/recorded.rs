//! `ekutl salvage --base` with a backup that has only the raft index of an earlier snapshot.

use std::fs;

use etcdkit::pb::etcdserverpb::compare::CompareResult;
use etcdkit::pb::etcdserverpb::{LeaseGrantRequest, LeaseRevokeRequest, PutRequest};
use etcdkit::testing::server::WriteRequest;
use fastrand::Rng;
use serde_json::Value;

use crate::recovery::salvage::aged::puts;
use crate::recovery::workspace::{DB, PAGE, Workspace, compact, delete, guarded, listed, pairs};
use crate::support::database::set;
use crate::support::node::put;
use crate::support::sweep::seeds;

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

fn beats(count: usize) -> impl Iterator<Item = WriteRequest> {
    (0..count).map(|beat| put(&format!("node/{}", beat % 4), "alive"))
}

/// Salvages a copy of `own` that has no database, and whose WAL starts after entry `start`.
/// Returns the uncertain keys and all keys.
fn salvage_wal(own: &Workspace, start: u64, base: &str) -> (Vec<String>, Value) {
    let work = own.purged(start);
    fs::remove_file(work.path(DB)).unwrap();
    (listed(&work.salvage(1, &format!("data {base}"))["uncertainKeys"]), work.keys("out.db"))
}

#[test]
fn repeated_puts_are_applied_once_wherever_the_backup_ends() {
    for seed in 0..seeds(2) {
        let (mut random, full) = (Rng::with_seed(seed), Workspace::serving([]));
        let mut write = |count| {
            let mut flip = || put(&format!("flag/{}", random.u8(..3)), &random.bool().to_string());
            full.serve((0..count).map(|_| flip()))
        };
        let snapshot = write(5);
        let start = write(5);
        write(150);
        let older = record(&full, snapshot, "older.db");
        write(100);
        let own = Workspace::copy_of(&full.path("data"));
        write(20);
        let newer = record(&full, snapshot, "newer.db");
        assert_eq!(salvage_wal(&own, start, &older).1, own.keys("data"), "seed {seed}");
        let (uncertain, keys) = salvage_wal(&own, start, &newer);
        assert_eq!(keys, full.keys("data"), "seed {seed}");
        assert_eq!(uncertain, ["flag/0", "flag/1", "flag/2"], "seed {seed}");
    }
}

#[test]
fn backup_of_heartbeats_does_not_overrule_a_healthy_database() {
    let full = Workspace::serving([put("config", "x")]);
    let snapshot = full.serve(beats(8));
    let start = full.serve(beats(8));
    full.serve(beats(40));
    let base = record(&full, snapshot, "backup.db");
    full.serve(beats(8));
    let work = full.purged(start);
    work.salvage(0, &format!("data {base}"));
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn one_change_among_heartbeats_shows_where_the_backup_ends() {
    let new = || put("config", "new");
    let revoke = WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 7 });
    for change in [new(), guarded(42, new()), delete("config", ""), delete("c", "d"), revoke] {
        let grant = WriteRequest::LeaseGrant(LeaseGrantRequest { id: 7, ttl: 9000 });
        let full = Workspace::serving([grant]);
        let snapshot = full.serve(beats(40));
        let old = PutRequest { key: "config".into(), lease: 7, ..PutRequest::default() };
        let start = full.serve([WriteRequest::Put(old)]);
        full.serve(beats(20));
        let base = record(&full, snapshot, "backup.db");
        full.serve([change].into_iter().chain(beats(8)));
        assert_eq!(salvage_wal(&full, start, &base).1, full.keys("data"));
    }
}

#[test]
fn old_backup_of_heartbeats_does_not_overrule_a_snapshot() {
    let full = Workspace::serving([]);
    let base = record(&full, full.serve(beats(80)), "backup.db");
    let start = full.serve(beats(20));
    full.expect(0, "ekd run --data-dir data -- ekctl snapshot save snapshot.db");
    full.serve(beats(20));
    let bases = format!("{base} --base '{}'", full.path("snapshot.db").display());
    assert_eq!(salvage_wal(&full, start, &bases).1, full.keys("data"));
}

#[test]
fn current_backup_of_heartbeats_fills_lost_pages() {
    let full = Workspace::serving(puts("config", 10, "x"));
    let start = full.serve(beats(200));
    full.serve(beats(40));
    let (base, work) = (record(&full, start, "backup.db"), full.purged(start));
    work.zero_pages_with(b"config/");
    let is_branch = |page: &&mut [u8]| page[8..10] == [1, 0];
    work.edit(DB, |db| db.chunks_mut(PAGE).filter(is_branch).for_each(|page| page.fill(0)));
    work.salvage(1, &format!("data {base}"));
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn newer_backup_without_history_keeps_its_deletes() {
    let full = Workspace::serving([put("config", "x")]);
    let start = full.serve([]);
    full.serve(puts("kept", 5, "x").into_iter().chain(puts("job", 10, "x")));
    let own = Workspace::copy_of(&full.path("data"));
    full.serve([delete("job/", "job0"), put("done", "x"), compact(19)]);
    assert_eq!(salvage_wal(&own, start, &record(&full, start, "backup.db")).1, full.keys("data"));
}

#[test]
fn later_revision_in_a_request_shows_that_a_backup_without_history_is_older() {
    for request in [compact(5), guarded(5, put("last", "new"))] {
        let full = Workspace::serving([put("config", "x")]);
        let start = full.serve([compact(2)]);
        let base = record(&full, start, "backup.db");
        full.serve(puts("job", 2, "x").into_iter().chain([put("last", "old"), request]));
        assert_eq!(pairs(&salvage_wal(&full, start, &base).1), pairs(&full.keys("data")));
    }
}

#[test]
fn restored_backup_with_a_higher_index_does_not_replace_a_purged_wal() {
    // The restored backup is at revision 61.
    for request in [compact(63), guarded(62, put("first", "changed"))] {
        let full = Workspace::serving(puts("old", 60, "x"));
        let base = record(&full, full.serve([]), "backup.db");
        full.expect(0, "rm -r data; ekutl snapshot restore backup.db --data-dir data");
        let start = full.serve([]);
        full.serve([put("first", "x")].into_iter().chain(puts("new", 5, "x")).chain([request]));
        assert_eq!(pairs(&salvage_wal(&full, start, &base).1), pairs(&full.keys("data")));
    }
}

#[test]
fn stale_comparison_without_a_majority_is_ignored() {
    let full = Workspace::serving([put("config", "x")]);
    let start = full.serve([]);
    full.serve([guarded(900, put("config", "stale")), guarded(2, put("config", "old"))]);
    let own = Workspace::copy_of(&full.path("data"));
    let base = record(&full, full.serve([put("config", "new"), compact(4)]), "backup.db");
    assert_eq!(salvage_wal(&own, start, &base).1, full.keys("data"));
}

#[test]
fn upper_limit_in_a_comparison_does_not_date_a_backup() {
    let full = Workspace::serving([put("config", "x")]);
    let start = full.serve([]);
    // The STM of etcd's Go client sends this comparison if a transaction reads nothing.
    let WriteRequest::Txn(mut txn) = guarded(i64::MAX, put("config", "old")) else {
        unreachable!()
    };
    txn.compare[0].set_result(CompareResult::Less);
    full.serve([WriteRequest::Txn(txn)]);
    let own = Workspace::copy_of(&full.path("data"));
    let base = record(&full, full.serve([put("config", "new"), compact(4)]), "backup.db");
    assert_eq!(salvage_wal(&own, start, &base).1, full.keys("data"));
}

#[test]
fn restored_backup_with_a_lower_index_does_not_limit_the_revisions() {
    let full = Workspace::serving(puts("old", 60, "x").into_iter().chain([put("lock", "old")]));
    let base = record(&full, full.serve([]), "backup.db");
    full.expect(0, "rm -r data; ekutl snapshot restore backup.db --data-dir data");
    let swap = |revision: i64| guarded(revision, put("lock", &format!("after-{revision}")));
    let start = full.serve((62..140).map(swap));
    full.serve((140..150).map(swap));
    assert_eq!(pairs(&salvage_wal(&full, start, &base).1), pairs(&full.keys("data")));
}

#[test]
fn location_supplies_its_snapshot_if_there_is_room() {
    let full = Workspace::serving([put("config", "x")]);
    let start = full.serve(beats(8));
    for _ in 0..2 {
        full.serve(beats(20));
        full.expect(0, "ekd run --data-dir data -- ekctl backup run location --once");
    }
    full.serve(beats(20));
    let base = format!("--base '{}' ", full.path("location").display());
    assert_eq!(salvage_wal(&full, start, &base).1, full.keys("data"));
    // A whole WAL needs none of these unproven bases.
    let work = Workspace::copy_of(&full.path("data"));
    fs::remove_file(work.path(DB)).unwrap();
    work.salvage(0, &format!("data {}", base.repeat(8)));
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn whole_wal_does_not_hide_a_newer_unproven_backup() {
    let full = Workspace::serving(beats(8));
    let record = "ekd run --data-dir data -- ekctl backup run location --once";
    full.expect(0, record);
    let work = Workspace::copy_of(&full.path("data"));
    // This snapshot has a later entry at the same revision.
    let save = "ekctl role add app && ekctl snapshot save role.db";
    full.expect(0, &format!("cp -r data copy && ekd run --data-dir copy -- sh -c '{save}'"));
    // The location has later revisions, but its raft index is inside the WAL.
    full.serve(beats(12));
    full.expect(0, record);
    for base in ["role.db", "location"] {
        work.expect(0, &format!("rm -f out.db {DB}"));
        let report = work.salvage(1, &format!("data --base '{}'", full.path(base).display()));
        assert!(report["problems"][0].as_str().unwrap().contains("it was left out"), "{report}");
    }
}
