//! `ekutl salvage` on one known fault at a time.

use std::fs;

use serde_json::json;

use crate::recovery::workspace::{DB, PAGE, WAL, Workspace, compact, delete, pairs};
use crate::support::database::set;
use crate::support::etcd;
use crate::support::node::put;
use crate::support::sweep;

const FIXTURES: [&str; 6] =
    ["data-3.4", "data-3.5", "data-3.6", "data-3.7", "killed-3.5", "killed-3.7"];

#[test]
fn healthy_directories_are_complete() {
    for name in FIXTURES {
        let work = Workspace::fixture(name);
        let report = work.salvage(0, "data");
        assert_eq!(report["correctedKeys"]["count"], 0, "{name}");
        assert_eq!(work.keys("out.db"), work.keys("--replay data"), "{name}");
    }
}

#[test]
fn full_wal_replaces_a_deleted_database() {
    for name in FIXTURES {
        let work = Workspace::fixture(name);
        let (keys, auth) = (work.keys("--replay data"), work.json(0, "ekutl auth show data"));
        fs::remove_file(work.path(DB)).unwrap();
        // The fixtures are trimmed. A real last segment ends in preallocated zeros.
        work.edit(WAL, |wal| wal.extend([0; 512]));
        let report = work.salvage(0, "data");
        assert_eq!(report["rows"]["wal"], report["rows"]["total"], "{name}");
        assert_eq!(work.keys("out.db"), keys, "{name}");
        assert_eq!(work.json(0, "ekutl auth show out.db"), auth, "{name}");
    }
}

#[test]
fn wal_of_a_restored_cluster_is_not_its_full_history() {
    let work = Workspace::fixture("data-3.6");
    work.expect(0, &format!("ekutl snapshot restore {DB} --skip-hash-check --data-dir restored"));
    fs::remove_file(work.path("restored/member/snap/db")).unwrap();
    let ran = work.expect(2, "ekutl salvage restored --out out.db");
    assert!(ran.stderr.contains("no recoverable keys"), "{ran:?}");
    assert_eq!(work.expect(0, "ls -A").stdout, "data\nrestored\n");
}

#[test]
fn files_of_different_clusters_are_not_mixed() {
    let other = Workspace::fixture("data-3.6");
    let (written, unused) = (Workspace::serving([put("a", "1")]), Workspace::serving([]));
    for (keys, work) in [(written.keys("data"), written), (other.keys("data"), unused)] {
        fs::copy(other.path(DB), work.path(DB)).unwrap();
        assert!(work.salvage(1, "data")["problems"].to_string().contains("different clusters"));
        assert_eq!(work.keys("out.db"), keys);
    }
}

#[test]
fn rows_without_a_checksum_are_noted() {
    let work = Workspace::fixture("data-3.6");
    let notes = work.salvage(0, DB)["notes"].to_string();
    assert!(notes.contains("no checksum covers 712 of the 712 key revisions"), "{notes}");
    assert_eq!(work.json(0, "ekutl salvage out.db --out again.db")["notes"], json!([]));
}

#[test]
fn corrected_lease_ttl_is_noted() {
    let work = Workspace::mixed_workload();
    set(&work.path(DB), "lease", &2_i64.to_be_bytes(), Some(&[0x08, 2, 0x10, 99]));
    let notes = work.salvage(0, "data")["notes"].to_string();
    assert!(notes.contains("disagrees with the WAL about leases"), "{notes}");
}

#[test]
fn file_without_meta_pages_keeps_keys_and_auth() {
    let work = Workspace::fixture("data-3.7");
    let (keys, auth) = (work.keys("data"), work.json(0, "ekutl auth show data"));
    work.edit(DB, |db| db[..2 * PAGE].fill(0));
    work.salvage(1, DB);
    assert_eq!(work.keys("out.db"), keys);
    assert_eq!(work.json(0, "ekutl auth show out.db"), auth);
}

#[test]
fn wal_overrules_a_changed_value() {
    let full = Workspace::mixed_workload();
    let keys = full.keys("data");
    for (work, code) in [(full.purged(100), 1), (full, 0)] {
        work.edit_at(DB, b"value-160-", |db, at| db[at] = b'V');
        assert!(work.expect(1, "ekutl verify data").stdout.contains("differs from its WAL entry"));
        let report = work.salvage(code, "data");
        assert_eq!(report["correctedKeys"]["keys"][0]["key"], "b25jZS8xNjA=");
        assert_eq!(work.keys("out.db"), keys);
    }
}

#[test]
fn purged_wal_refills_lost_pages_exactly() {
    let healthy = Workspace::mixed_workload().purged(80);
    healthy.salvage(0, "data");
    for lost in ["value-122-", "value-152-", "value-199-"] {
        let work = Workspace::copy_of(&healthy.path("data"));
        work.zero_pages_with(lost.as_bytes());
        let report = work.salvage(1, "data");
        assert_eq!(report["unverifiedRevisions"], json!([]), "{lost}");
        assert_eq!(work.keys("out.db"), healthy.keys("data"), "{lost}");
    }
}

#[test]
fn purged_wal_supplies_values_below_the_compaction() {
    let work = Workspace::mixed_workload().purged(8);
    let keys = work.keys("data");
    work.zero_pages_with(b"value-20-");
    let report = work.salvage(1, "data");
    assert_ne!(report["rows"]["inferred"], 0);
    assert_eq!(pairs(&work.keys("out.db")), pairs(&keys));
}

#[test]
fn purged_wal_exposes_a_changed_value_below_the_compaction() {
    let puts = [("a", "old-1"), ("a", "old-2"), ("a", "first"), ("b", "middle"), ("c", "last")];
    let requests = puts.map(|(key, value)| put(key, value)).into_iter().chain([compact(6)]);
    let healthy = Workspace::serving(requests).purged(5);
    for value in ["first", "middle", "last"] {
        let work = Workspace::copy_of(&healthy.path("data"));
        work.edit_at(DB, value.as_bytes(), |db, at| db[at] = b'?');
        assert_eq!(work.salvage(1, "data")["uncertainKeys"]["count"], 1, "{value}");
        assert_eq!(pairs(&work.keys("out.db")), pairs(&healthy.keys("data")), "{value}");
    }
}

#[test]
fn healthy_directory_is_complete_wherever_its_wal_starts() {
    let full = Workspace::mixed_workload();
    let keys = full.keys("data");
    for index in sweep::choose((5..210).step_by(17), |index| [(index / 70).to_string()]) {
        let work = full.purged(index);
        work.salvage(0, "data");
        assert_eq!(work.keys("out.db"), keys, "{index}");
    }
}

#[test]
fn rows_survive_a_destroyed_element_table() {
    let work = Workspace::mixed_workload();
    let keys = work.keys("data");
    work.edit_at(DB, b"value-140-", |db, at| db[at / PAGE * PAGE..][..32].fill(0xff));
    let report = work.salvage(1, DB);
    assert_ne!(report["rows"]["damagedPages"], 0);
    assert_eq!(work.keys("out.db"), keys);
}

#[test]
fn lost_revisions_are_listed_and_compacted_away() {
    let work = Workspace::serving(["a", "b", "c", "d"].map(|key| put(key, "1")));
    for main in [3, 4] {
        set(&work.path(DB), "key", &etcdkit::mvcc::Revision::new(main, 0).encode(), None);
    }
    work.expect(0, "ekutl defrag --force --data-dir data");
    let report = work.salvage(1, DB);
    assert_eq!(report["missingRevisions"], json!([{"from": 3, "to": 4}]));
    assert_eq!([&report["keys"], &report["compacted"], &report["revision"]], [2, 4, 5]);
}

#[test]
fn deleted_key_in_a_free_page_is_ignored_or_reported() {
    let large = "x".repeat(1500);
    let old = Workspace::serving([put("gone", &large)]);
    let stale = fs::read(old.path(DB)).unwrap();
    let stale =
        stale.chunks(PAGE).find(|page| page.windows(4).any(|word| word == b"gone")).unwrap();
    let work = Workspace::serving([
        put("gone", &large),
        delete("gone", ""),
        put("kept", &large),
        compact(4),
    ]);
    work.salvage(0, "data");
    fs::rename(work.path("out.db"), work.path(DB)).unwrap();
    work.edit(DB, |db| {
        db.truncate(db.len() - 32);
        db.extend(((db.len() / PAGE) as u64).to_le_bytes());
        db.extend(&stale[8..]);
        db[..2 * PAGE].fill(0);
    });
    assert_eq!(work.salvage(1, DB)["keys"], 1, "the tree still covers the stale row");

    fs::remove_file(work.path("out.db")).unwrap();
    work.zero_pages_with(b"consistent_index");
    let report = work.salvage(1, DB);
    assert_eq!(report["keys"], 2);
    assert_eq!(report["uncertainKeys"]["keys"], json!([{"key": "Z29uZQ==", "revision": 2}]));
}

#[test]
fn damaged_auth_flag_does_not_disable_auth() {
    for offset in [0, "authEnabled".len()] {
        let work = Workspace::fixture("data-3.7");
        work.edit_at(DB, b"authEnabled", |db, at| db[at + offset] ^= 2);
        assert_eq!(work.salvage(1, DB)["authEnabled"], true);
    }
}

#[test]
fn to_rev_undoes_deletes_and_lease_revocation() {
    let work = Workspace::mixed_workload();
    let report = work.salvage(0, "data --to-rev 80");
    assert_eq!([&report["revision"], &report["leases"]], [80, 4]);
    assert_eq!(work.keys("out.db"), work.keys("--rev 80 data"));

    // Only the WAL reaches below the compaction.
    assert_eq!(work.json(0, "ekutl salvage data --to-rev 4 --out early.db")["keys"], 3);
    for revision in [4, 9999] {
        let ran = work.expect(2, &format!("ekutl salvage {DB} --to-rev {revision} --out no.db"));
        assert!(ran.stderr.contains("the input holds revisions 60 to "), "{ran:?}");
    }
}

#[test]
fn output_never_replaces_a_file_or_enters_the_input() {
    let work = Workspace::fixture("data-3.6");
    fs::write(work.path("out.db"), "precious").unwrap();
    for (out, message) in [
        ("out.db", "already exists"),
        ("data/member/snap/new.db", "inside the input"),
        ("none/new.db", "cannot write to"),
    ] {
        let ran = work.expect(2, &format!("ekutl salvage data --out {out}"));
        assert!(ran.stderr.contains(message), "{ran:?}");
    }
    assert_eq!(fs::read(work.path("out.db")).unwrap(), b"precious");
    work.expect(128, "ekutl salvage data");
    work.expect(128, "ekutl salvage data --out new.db --to-rev 0");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcd_restores_the_result() {
    let work = Workspace::fixture("data-3.4");
    let keys = work.keys("data");
    work.edit(DB, |db| db[..2 * PAGE].fill(0));
    work.salvage(0, "data");
    work.expect(
        0,
        &format!(
            "'{}' snapshot restore out.db --data-dir new",
            etcd::binary("3.4", "etcdctl").display()
        ),
    );
    assert_eq!(work.keys("new"), keys);
}
