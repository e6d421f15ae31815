//! `ekutl salvage` on members whose WAL is purged or has a gap.

use std::fs;

use etcdkit::pb::etcdserverpb::{AlarmRequest, PutRequest};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::WriteRequest;

use crate::recovery::workspace::{DB, PAGE, WAL, Workspace, compact, delete, guarded, listed};
use crate::support::data_dir::small_options;
use crate::support::database::set;
use crate::support::node::{put, serve};
use crate::support::runtime::block_on;

pub(in crate::recovery) fn puts(prefix: &str, count: usize, value: &str) -> Vec<WriteRequest> {
    (0..count).map(|n| put(&format!("{prefix}/{n}"), &format!("{value}-{n}-{:900}", ""))).collect()
}

fn lose_branches(work: &Workspace) {
    work.edit(DB, |db| {
        let pages = db.chunks_mut(PAGE).zip(0_u64..);
        let branches = pages.filter(|(page, id)| page[..8] == id.to_le_bytes() && page[8] == 1);
        assert_ne!(branches.map(|(page, _)| page.fill(0)).count(), 0);
    });
}

#[test]
fn value_that_was_repeated_in_a_gap_changes_nothing() {
    let full =
        Workspace::serving(puts("config", 30, "old").into_iter().chain([put("status", "up")]));
    let left = full.serve([]);
    full.serve([put("status", "down")]);
    let returned = full.serve(puts("config", 30, "new").into_iter().chain([put("status", "up")]));
    let work = full.caught_up(left, returned);
    work.salvage(0, "data");
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn value_that_was_repeated_with_ignore_lease_changes_nothing() {
    let full = Workspace::serving([put("first", "x")]);
    let start = full.serve([]);
    full.serve(
        puts("config", 5, "old").into_iter().chain([put("status", "up"), put("status", "down")]),
    );
    let again = PutRequest {
        key: "status".into(),
        value: "up".into(),
        ignore_lease: true,
        ..Default::default()
    };
    full.serve(puts("config", 5, "new").into_iter().chain([WriteRequest::Put(again), compact(15)]));
    let work = full.purged(start);
    work.salvage(0, "data");
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn entries_before_a_gap_neither_replace_rows_nor_revive_keys() {
    let full = Workspace::serving(puts("pods", 30, "old").into_iter().chain([put("gone", "x")]));
    let left = full.serve([]);
    let returned = full.serve(
        [delete("gone", "")].into_iter().chain(puts("pods", 30, "new")).chain([compact(63)]),
    );
    full.expect(0, "ekutl defrag --data-dir data");
    let work = full.caught_up(left, returned);
    lose_branches(&work);
    assert_eq!(listed(&work.salvage(1, "data")["missingKeys"]), ["gone"]);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn put_that_a_repeated_alarm_rejected_keeps_the_stored_value() {
    let [arm, disarm] =
        [1, 2].map(|action| WriteRequest::Alarm(AlarmRequest { action, member_id: 1, alarm: 1 }));
    let full = Workspace::serving(puts("pods", 20, "old"));
    let left = full.serve([arm.clone(), disarm]);
    let returned = full.serve([arm]);
    let (node, running) = serve(&small_options(&full.path(""), Release::V3_7));
    block_on(node.propose(put("pods/0", "rejected"))).unwrap_err();
    drop(node);
    running.stop().unwrap();
    let work = full.caught_up(left, returned);
    work.zero_pages_with(b"alarm");
    assert_eq!(listed(&work.salvage(1, "data")["uncertainKeys"]), ["pods/0"]);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn changed_value_between_puts_that_ignore_the_value_is_found() {
    let touch = |n| {
        let key = format!("old/{n}").into();
        WriteRequest::Put(PutRequest { key, ignore_value: true, ..Default::default() })
    };
    let full = Workspace::serving(puts("old", 20, "kept"));
    let start = full.serve([]);
    let writes = puts("new", 20, "value").into_iter().zip(0..).flat_map(|(put, n)| [put, touch(n)]);
    // The alarm may have been active before, so only the rows show that the puts succeeded.
    let arm = WriteRequest::Alarm(AlarmRequest { action: 1, member_id: 1, alarm: 1 });
    full.serve(writes.chain([arm]));
    let work = full.purged(start);
    work.expect(0, "ekutl verify data");
    work.edit_at(DB, b"value-10-", |db, at| db[at] ^= 1);
    let found = work.expect(1, "ekutl verify data").stdout;
    assert!(found.contains("key \"new/10\": the row differs from its WAL entry"), "{found}");
}

#[test]
fn rejected_delete_keeps_its_key() {
    let full = Workspace::serving(puts("pods", 20, "old"));
    let start = full.serve([put("volume", "one"), put("volume", "two")]);
    let updates =
        puts("pods", 5, "new").into_iter().zip(2..).map(|(put, revision)| guarded(revision, put));
    full.serve([guarded(22, delete("volume", ""))].into_iter().chain(updates).chain([compact(28)]));
    let work = full.purged(start);
    lose_branches(&work);
    work.salvage(1, "data");
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn comparison_on_a_lost_key_does_not_shift_later_writes() {
    let full = Workspace::serving(puts("pods", 30, "original").into_iter().chain([compact(31)]));
    let start = full.serve([]);
    let lagging = fs::read(full.path(DB)).unwrap();
    full.serve(
        [(12, "pods/10", "changed"), (0, "node", "1"), (33, "node", "2"), (34, "node", "3")]
            .map(|(revision, key, value)| guarded(revision, put(key, value))),
    );
    let work = full.purged(start);
    fs::write(work.path(DB), lagging).unwrap();
    work.zero_pages_with(b"original-10-");
    assert_eq!(listed(&work.salvage(1, "data")["uncertainKeys"]), ["node", "pods/10"]);
    let values = work.expect(0, "for key in node pods/10; do ekutl get $key out.db; done");
    assert_eq!(values.stdout, "node\n3\npods/10\nchanged\n");
}

#[test]
fn flipped_key_below_the_compaction_is_repaired() {
    let full = Workspace::serving([put("first", "x")]);
    let start = full.serve([]);
    full.serve(puts("secrets", 20, "value").into_iter().chain([compact(22), put("last", "x")]));
    let work = full.purged(start);
    work.edit_at(DB, b"secrets/10", |db, at| db[at] ^= 1);
    assert_eq!(listed(&work.salvage(1, "data")["correctedKeys"]), ["recrets/10", "secrets/10"]);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn writes_that_the_database_skipped_are_recovered() {
    let full = Workspace::serving([put("first", "x")]);
    let start = full.serve([]);
    full.serve(puts("early", 10, "x"));
    let earlier = fs::read(full.path(DB)).unwrap();
    let last = full.serve(puts("late", 2, "x"));
    let work = full.purged(start);
    fs::write(work.path(DB), earlier).unwrap();
    set(&work.path(DB), "meta", b"consistent_index", Some(&last.to_be_bytes()));
    assert_eq!(listed(&work.salvage(1, "data")["uncertainKeys"]), ["late/0", "late/1"]);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn zeroed_page_in_a_value_is_named_and_a_backup_repairs_it() {
    let value = format!("{{\"spec\":\"{0:010000}middle{0:010000}\"}}", 0);
    let full = Workspace::serving([put("big", &value), put("zeros", &"\0".repeat(20_000))]);
    let work = full.purged(full.serve([]));
    work.expect(0, "ekutl salvage data --out backup.db");
    work.zero_pages_with(b"middle");
    assert_eq!(
        listed(&work.json(1, "ekutl salvage data --out alone.db")["uncertainKeys"]),
        ["big"]
    );
    assert_eq!(listed(&work.salvage(0, "data --base backup.db")["correctedKeys"]), ["big"]);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn wal_that_started_over_does_not_replace_the_rows() {
    let work = Workspace::serving(puts("old", 10, "x").into_iter().chain(puts("new", 20, "x")));
    let other =
        Workspace::serving(puts("skipped", 10, "x").into_iter().chain(puts("new", 20, "x")));
    let keys = work.keys("data");
    fs::copy(other.path(WAL), work.path(WAL)).unwrap();
    assert_eq!(work.salvage(1, "data")["missingKeys"]["count"], 10);
    assert_eq!(work.keys("out.db"), keys);
}

#[test]
fn old_leaf_in_place_of_the_root_is_damage() {
    let work = Workspace::serving(puts("pods", 30, "x").into_iter().chain([compact(31)]));
    work.expect(0, "ekutl defrag --data-dir data");
    let keys = work.keys("data");
    work.edit(DB, |db| {
        let root = db.chunks(PAGE).position(|page| page[8..10] == [1, 0]).unwrap() * PAGE;
        let leaf = db.windows(7).position(|bytes| bytes == b"pods/10").unwrap() / PAGE * PAGE;
        db.copy_within(leaf + 8..leaf + PAGE, root + 8);
    });
    work.salvage(1, DB);
    assert_eq!(work.keys("out.db"), keys);
}
