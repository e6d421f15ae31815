//! `ekutl salvage` on members whose WAL is purged or has a gap.

use std::fs;

use etcdkit::pb::etcdserverpb::PutRequest;
use etcdkit::server::Checked;
use serde_json::json;

use super::workspace::{DB, PAGE, Workspace, compact, delete, guarded, listed, pairs};
use crate::server::node::put;
use crate::server::recover::set;

fn puts(prefix: &str, count: usize, value: &str) -> Vec<Checked> {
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
    full.serve(puts("config", 5, "new").into_iter().chain([Checked::Put(again), compact(15)]));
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

/// Returns a member and its purged copy. `a` had the value 2 at revision 5, which is compacted.
/// The copy has `backup.db` from revision 4.
fn with_backup() -> (Workspace, Workspace) {
    let full = Workspace::serving([put("old", "purged")]);
    let start = full.serve([]);
    full.serve([put("old", "kept"), put("a", "1")]);
    full.expect(0, "ekutl salvage data --out backup.db");
    full.serve([
        guarded(4, put("a", "2")),
        guarded(4, put("a", "rejected")),
        guarded(5, delete("a", "")),
        put("b", "1"),
        compact(7),
    ]);
    let work = full.purged(start);
    fs::copy(full.path("backup.db"), work.path("backup.db")).unwrap();
    (full, work)
}

#[test]
fn compressed_backup_replaces_a_lost_database() {
    let (full, work) = with_backup();
    work.expect(0, &format!("gzip backup.db; rm {DB}"));
    assert_eq!(work.salvage(0, "data --base backup.db.gz")["rows"]["base"], 1);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn backup_reaches_a_compacted_revision() {
    let (_, work) = with_backup();
    assert!(work.expect(2, "ekutl salvage data --to-rev 5 --out out.db").stderr.contains("--base"));
    work.salvage(0, "data --to-rev 5 --base backup.db");
    assert_eq!(work.expect(0, "ekutl get '' --prefix out.db").stdout, "a\n2\nold\nkept\n");
}

#[test]
fn every_base_is_used() {
    let (full, work) = with_backup();
    full.serve([put("newer", "1")]);
    let other = full.purged(full.serve([]));
    let bases = format!("--base backup.db --base '{}'", other.path("data").display());
    work.salvage(0, &format!("data {bases}"));
    assert_eq!(pairs(&work.keys("out.db")), pairs(&full.keys("data")));
    assert_eq!(
        work.json(0, &format!("ekutl salvage data {bases} --to-rev 5 --out old.db"))["keys"],
        2
    );
}

#[test]
fn base_from_another_history_is_rejected() {
    let (_, work) = with_backup();
    let fork = Workspace::serving([put("old", "kept")]);
    fork.serve(puts("other", 20, "x"));
    let fixture = Workspace::fixture("data-3.6");
    fs::write(work.path("notes.txt"), "not a database").unwrap();
    for (base, message) in [
        (fork.path(DB), "another history"),
        (fork.path("data"), "another history"),
        (fixture.path(DB), "another history"),
        (work.path("notes.txt"), "notes.txt"),
        (work.path("absent.db"), "absent.db"),
    ] {
        let ran =
            work.expect(2, &format!("ekutl salvage data --base '{}' --out out.db", base.display()));
        assert!(ran.stderr.contains(message), "{ran:?}");
    }
    assert!(!work.path("out.db").exists());
}

#[test]
fn compacted_value_is_found_in_the_wal() {
    let (_, work) = with_backup();
    for command in ["get a --deleted", "history a", "export --deleted"] {
        let ran = work.expect(0, &format!("ekutl {command} data"));
        assert!(ran.stderr.contains("--from-wal"), "{ran:?}");
        let ran = work.expect(1, &format!("ekutl {command} --from-wal backup.db"));
        assert!(ran.stderr.contains("has no WAL"), "{ran:?}");
    }
    let ran = work.expect(0, "ekutl get a --deleted --from-wal data");
    assert_eq!(
        [ran.stdout, ran.stderr],
        ["# deleted at revision 6, last written at revision 5\na\n2\n", ""]
    );
    let history = work.json(0, "ekutl history a --from-wal data");
    let events = history["events"].as_array().unwrap().iter();
    let events: Vec<_> =
        events.map(|event| json!([event["revision"], event["kv"]["value"]])).collect();
    assert_eq!(events, [json!([4, "MQ=="]), json!([5, "Mg=="]), json!([6, null])]);
    work.expect(128, "ekutl get a --from-wal data");
    work.expect(128, "ekutl export --deleted --from-wal --rev 4 data");
}

#[test]
fn request_with_an_unknown_outcome_is_marked() {
    let full = Workspace::serving([put("a", "1"), put("a", "2"), put("a", "3")]);
    let start = full.serve([]);
    full.serve([guarded(3, put("a", "rejected")), delete("a", ""), put("b", "1"), compact(6)]);
    let work = full.purged(start);
    assert_eq!(
        work.json(0, "ekutl get a --deleted --from-wal data")["kvs"][0]["outcome_unknown"],
        true
    );
    assert!(
        work.expect(0, "ekutl history a --from-wal data")
            .stdout
            .contains("outcome unknown)\nrejected\n")
    );
    let ran = work.expect(0, "ekutl export --deleted --from-wal data | tee a.ndjson");
    assert!(
        ran.stdout.contains(r#""outcome_unknown":true"#) && ran.stderr.contains("on a is unknown"),
        "{ran:?}"
    );
    let imported = work.expect(0, "ekd run -- sh -c 'ekctl import a.ndjson >&2 && ekctl get a'");
    assert_eq!(imported.stdout, "a\nrejected\n");
}
