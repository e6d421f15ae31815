//! Damage that leaves every structure well formed, and healthy data that resembles it.

use std::fs;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use etcdkit::mvcc::Revision;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::testing::server::WriteRequest;

use super::aged::puts;
use crate::recovery::workspace::{DB, PAGE, WAL, Workspace, compact, delete, guarded, listed};
use crate::support::database::set;
use crate::support::node::put;
use crate::support::requests;

/// Returns a defragmented member with 900 keys in three levels of pages, and then these requests.
fn three_levels(later: impl IntoIterator<Item = WriteRequest>) -> Workspace {
    let batch = |first: usize| {
        let put = |n| Request::RequestPut(requests::put(&format!("pods/{n}"), &"x".repeat(900)));
        WriteRequest::Txn(Box::new(requests::txn((first..first + 6).map(put))))
    };
    let work = Workspace::serving((0..900).step_by(6).map(batch).chain(later));
    work.expect(0, "ekutl defrag --data-dir data");
    work
}

fn number(bytes: &[u8], at: usize) -> usize {
    u64::from_le_bytes(bytes[at..at + 8].try_into().unwrap()) as usize
}

/// Overwrites the root of bucket `key` with the page that `path` leads to. True is the last child.
pub(super) fn replace_root(work: &Workspace, path: &[bool]) {
    work.edit(DB, |db| {
        let meta = [0, PAGE].into_iter().max_by_key(|at| number(db, at + 64)).unwrap();
        let top = number(db, meta + 32) * PAGE;
        let elements = (0..usize::from(db[top + 10])).map(|index| top + 16 + 16 * index);
        let name =
            elements.map(|at| at + (number(db, at) >> 32)).find(|at| db[*at..].starts_with(b"key"));
        let root = number(db, name.unwrap() + 3) * PAGE;
        let page = path.iter().fold(root, |page, is_last| {
            let index = if *is_last { usize::from(db[page + 10]) - 1 } else { 0 };
            number(db, page + 24 + 16 * index) * PAGE
        });
        db.copy_within(page + 8..page + PAGE, root + 8);
    });
}

/// Checks that all three commands see the damage, and that salvage finds the hidden keys.
#[track_caller]
fn assert_stale_root(work: &Workspace, path: &[bool]) {
    let keys = work.keys("data");
    replace_root(work, path);
    for input in ["data", DB] {
        work.expect(1, &format!("ekutl verify {input}"));
        let report = work.expect(1, &format!("ekutl doctor {input}")).stdout;
        assert!(report.contains("ekutl salvage") && !report.contains("ekutl defrag"), "{report}");
    }
    assert!(!work.expect(1, "ekutl doctor --quorum-lost data").stdout.contains("is intact"));
    work.salvage(1, DB);
    assert_eq!(work.keys("out.db"), keys);
}

#[test]
fn root_that_ends_before_the_compaction_is_damage() {
    assert_stale_root(&three_levels([compact(151)]), &[false, false]);
}

#[test]
fn root_that_ends_far_before_the_index_is_damage() {
    assert_stale_root(&three_levels([]), &[false, false]);
}

#[test]
fn old_branch_in_place_of_the_root_is_damage() {
    assert_stale_root(&three_levels([compact(151), put("pods/1", "new")]), &[true]);
}

#[test]
fn root_that_starts_after_the_previous_commit_is_damage() {
    let work = three_levels([compact(151)]);
    // The row of a revision bump makes one more commit that rewrites the root.
    set(&work.path(DB), "key", &Revision::new(152, 0).encode(), Some(b""));
    replace_root(&work, &[true]);
    assert!(work.expect(1, &format!("ekutl verify {DB}")).stdout.contains("the previous commit"));
    assert_eq!(work.salvage(1, DB)["keys"], 900);
}

#[test]
fn stale_root_of_the_previous_commit_hides_no_leaf() {
    for later in [vec![delete("pods/1", ""), compact(152), put("later", "x")], Vec::new()] {
        let work = three_levels(later);
        let keys = work.keys("data");
        // This commit shares the root of bucket `key` with the previous one.
        set(&work.path(DB), "meta", b"consistent_index", Some(&9000_u64.to_be_bytes()));
        replace_root(&work, &[false, false]);
        work.salvage(1, DB);
        assert_eq!(work.keys("out.db"), keys);
    }
}

#[test]
fn later_commit_does_not_excuse_a_root_that_lacks_earlier_rows() {
    let work = three_levels([delete("pods/1", ""), compact(152), put("later", "x")]);
    let keys = work.keys("data");
    work.expect(0, "cp -r data peer");
    // Both meta pages miss the last commit, so it looks interrupted.
    let before = fs::read(work.path(DB)).unwrap();
    set(&work.path(DB), "meta", b"consistent_index", Some(&9000_u64.to_be_bytes()));
    work.edit(DB, |db| db[..2 * PAGE].copy_from_slice(&before[..2 * PAGE]));
    work.expect(0, &format!("ekutl verify {DB}"));
    replace_root(&work, &[false, false]);
    assert!(work.expect(1, &format!("ekutl verify {DB}")).stdout.contains("is outdated"));
    for arguments in [DB.to_owned(), format!("{DB} --base peer"), format!("peer --base {DB}")] {
        work.expect(0, "rm -f out.db");
        work.salvage(1, &arguments);
        assert_eq!(work.keys("out.db"), keys, "{arguments}");
    }
}

#[test]
fn old_branch_that_ends_at_the_compaction_is_damage() {
    let work = three_levels([compact(151)]);
    let before = fs::read(work.path(DB)).unwrap();
    // This row creates the key `k` at revision 152. Its commit rewrites the root.
    let row = b"\x0a\x01k\x10\x98\x01\x18\x98\x01\x20\x01";
    set(&work.path(DB), "key", &Revision::new(152, 0).encode(), Some(row));
    work.edit(DB, |db| db[..2 * PAGE].copy_from_slice(&before[..2 * PAGE]));
    work.expect(0, &format!("ekutl verify {DB}"));
    replace_root(&work, &[true]);
    assert!(work.expect(1, &format!("ekutl verify {DB}")).stdout.contains("a later page"));
    assert_eq!(work.salvage(1, DB)["keys"], 901);
}

#[test]
fn pages_of_a_history_that_a_restore_abandoned_are_not_damage() {
    let work = Workspace::archived("restored-3.7.1");
    work.expect(0, "ekutl verify data");
    assert_eq!(work.salvage(0, "data")["keys"], 0);
}

#[test]
fn mass_deletion_is_sound() {
    for (start, end) in [("pods/", "pods0"), ("pods/1", "pods0"), ("pods/", "pods/899")] {
        let work = three_levels([]);
        work.serve([delete(start, end), compact(152)]);
        for command in ["verify", "doctor", "salvage --out out.db"] {
            work.expect(0, &format!("rm -f out.db; ekutl {command} data"));
            work.expect(0, &format!("rm -f out.db; ekutl {command} {DB}"));
        }
    }
}

#[test]
fn rows_of_an_interrupted_commit_are_not_damage() {
    let work = Workspace::archived("lost-page-writes");
    work.expect(0, "ekutl verify interrupted/db");
    assert_eq!(work.json(0, "ekutl salvage interrupted/db --out out.db")["keys"], 30);
}

#[test]
fn commit_that_ends_before_its_root_page_is_not_damage() {
    for name in ["one-leaf", "many-leaves"] {
        let work = Workspace::archived("interrupted-commit-3.6.14");
        let served = work.run(&format!("cat {name}.json")).json()["kvs"].take();
        work.expect(0, &format!("mv {name} data; ekutl verify data"));
        work.expect(0, "ekutl doctor data");
        work.expect(0, "ekutl snapshot restore data --data-dir new");
        assert_eq!(work.keys("new"), served);
        work.salvage(0, "data");
        assert_eq!(work.keys("out.db"), served);
    }
}

#[test]
fn entries_after_the_index_do_not_excuse_an_outdated_root() {
    for path in [&[false, false][..], &[false]] {
        let work = three_levels([]);
        let before = fs::read(work.path(DB)).unwrap();
        // These entries can explain every revision that the outdated root hides.
        work.serve(puts("later", 160, "x"));
        let keys = work.keys("data");
        fs::write(work.path(DB), before).unwrap();
        replace_root(&work, path);
        work.expect(1, "ekutl verify data");
        work.expect(1, "ekutl snapshot restore data --data-dir new").warns("is damaged");
        work.salvage(1, "data");
        assert_eq!(work.keys("out.db"), keys);
    }
}

/// Appends a leaf that no tree uses, with a put that creates the key `k` at `revision`.
fn add_unreachable_row(work: &Workspace, revision: u8) {
    let before = fs::read(work.path(DB)).unwrap();
    let row = &[0x0a, 1, b'k', 0x10, revision, 0x18, revision, 0x20, 1];
    set(&work.path(DB), "key", &Revision::new(revision.into(), 0).encode(), Some(row));
    // The leaf goes to the end, because the pages that a commit reuses depend on the server's timing.
    work.edit(DB, |db| {
        let start = db.windows(row.len()).position(|bytes| bytes == row).unwrap() / PAGE * PAGE;
        let id = (before.len() / PAGE) as u64;
        *db = [&before[..], &id.to_le_bytes(), &db[start + 8..start + PAGE]].concat();
    });
}

#[test]
fn rows_beyond_the_index_are_not_damage() {
    let requests = puts("keep", 30, "x").into_iter();
    let work = Workspace::serving(requests.chain([put("k", "x"), delete("k", ""), compact(33)]));
    // Older releases remove the tombstone of the compacted revision.
    set(&work.path(DB), "key", &[&Revision::new(33, 0).encode()[..], b"t"].concat(), None);
    add_unreachable_row(&work, 75);
    work.expect(0, &format!("ekutl verify {DB}"));
    assert_eq!(work.salvage(0, DB)["keys"], 30);
}

#[test]
fn root_that_ends_before_the_previous_commit_is_damage() {
    let work = Workspace::archived("lost-page-writes");
    let text = work.expect(1, "ekutl verify key-root/db").stdout;
    assert!(text.contains("the previous commit ends at 658"), "{text}");
    assert_eq!(work.json(1, "ekutl salvage key-root/db --out out.db")["keys"], 263);
}

#[test]
fn later_rows_in_a_damaged_file_leave_the_end_open() {
    let work = Workspace::archived("lost-page-writes");
    let text = work.expect(1, "ekutl salvage top-root/db --out out.db").stdout;
    assert!(text.contains("later writes may be missing"), "{text}");
}

#[test]
fn writes_that_are_lost_between_consecutive_revisions_are_damage() {
    let transactions = puts("lost", 6, "x").into_iter().map(|put| guarded(0, put)).collect();
    for (compaction, lost) in [(Some(compact(9)), vec![put("lost", "x")]), (None, transactions)] {
        let work = Workspace::serving(puts("first", 8, "x").into_iter().chain(compaction));
        let old = fs::read(work.path(DB)).unwrap();
        let index = work.serve(lost);
        fs::write(work.path(DB), old).unwrap();
        set(&work.path(DB), "meta", b"consistent_index", Some(&index.to_be_bytes()));
        work.serve(puts("later", 3, "x"));
        assert!(work.expect(1, "ekutl verify data").stdout.contains("WAL"));
    }
}

#[test]
fn one_lost_conditional_write_is_damage() {
    let losses = || {
        [
            guarded(0, put("new", "x")),
            guarded(2, put("old", "y")),
            guarded(2, delete("old", "")),
            delete("old", ""),
        ]
    };
    for is_compacted in [false, true] {
        for lost in losses() {
            let full = Workspace::serving([put("old", "x")]);
            let start = full.serve(puts("before", 5, "x"));
            full.serve(puts("first", 12, "x"));
            let old = fs::read(full.path(DB)).unwrap();
            let index = full.serve([lost]);
            fs::write(full.path(DB), old).unwrap();
            set(&full.path(DB), "meta", b"consistent_index", Some(&index.to_be_bytes()));
            // The overwritten puts leave gaps, in which the lost write could have been compacted.
            let later = (0..4).map(|_| put("later", "x"));
            full.serve(later.chain(is_compacted.then(|| compact(23))));
            assert!(full.expect(1, "ekutl verify data").stdout.contains("WAL"));
            let work = full.purged(start);
            let [verify, doctor] =
                ["verify", "doctor"].map(|command| work.run(&format!("ekutl {command} data")).code);
            assert_eq!(verify, doctor);
        }
    }
}

#[test]
#[cfg(target_os = "linux")]
fn replay_needs_no_temporary_directory() {
    let work = Workspace::serving([put("k", "x"), delete("a", "b")]);
    for command in ["verify", "doctor"] {
        work.expect(0, &format!("TMPDIR=missing ekutl {command} data"));
    }
}

#[test]
fn changed_value_is_found_with_auth_and_a_later_user() {
    let full = Workspace::archived("denied-txn-3.6.14");
    // etcd 3.7 needs no `.snap` file for a purged WAL.
    set(&full.path(DB), "meta", b"storageVersion", Some(b"3.7.0"));
    let work = full.purged(18);
    work.expect(0, "ekutl verify data; ekutl doctor data");
    work.edit_at(DB, b"replicas=1,service=40;", |db, at| db[at + 9] = b'9');
    for command in ["verify", "doctor"] {
        assert!(work.expect(1, &format!("ekutl {command} data")).stdout.contains("/config/40"));
    }
    assert_eq!(listed(&work.salvage(1, "data")["correctedKeys"]), ["/config/40"]);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn old_index_over_later_rows_does_not_replay_the_wal_twice() {
    let full = Workspace::serving(puts("first", 8, "x"));
    let start = full.serve([]);
    let old = full.serve(puts("config", 4, "old"));
    full.serve(puts("config", 40, "new"));
    let work = full.purged(start);
    set(&work.path(DB), "meta", b"consistent_index", Some(&old.to_be_bytes()));
    work.expect(1, "ekutl verify data");
    work.zero_pages_with(b"old-1-");
    let report = work.salvage(1, "data");
    assert_eq!(report["revision"], 53);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn base_with_an_old_index_over_later_rows_replaces_no_row() {
    for arguments in ["data --base peer", "uncompacted/data --base uncompacted/peer"] {
        let work = Workspace::archived("base-ahead-3.7.1");
        work.salvage(1, arguments);
        // etcd wrote `config/N` at revision 15 + N.
        let rows = work.json(0, "ekutl get config/ --prefix out.db")["kvs"].take();
        for number in 0..40 {
            let key = BASE64_STANDARD.encode(format!("config/{number}"));
            let row = rows.as_array().unwrap().iter().find(|row| row["key"] == key).unwrap();
            assert_eq!((&row["mod_revision"], &row["version"]), (&(15 + number).into(), &1.into()));
        }
    }
}

#[test]
fn lost_last_segment_is_reported_with_an_older_database() {
    let work = Workspace::serving(puts("early", 150, "x"));
    let old = fs::read(work.path(DB)).unwrap();
    work.serve(puts("late", 150, "x"));
    work.expect(0, "ekutl verify data");
    fs::write(work.path(DB), old).unwrap();
    work.expect(0, "rm data/member/wal/0000000000000002-*.wal; rm -f data/member/snap/*.snap");
    // A full segment alone can also be the result of a crash.
    assert!(work.expect(2, "ekutl verify data").stdout.contains("with a full segment"));
    assert_eq!(work.json(2, "ekutl doctor data")["verdict"], "unknown");
    assert!(
        work.salvage(1, "data")["problems"][0].to_string().contains("last writes may be missing")
    );

    let snap = "0000000000000002-00000000000002ca.snap";
    fs::copy(
        Workspace::fixture("data-3.6").path("data/member/snap").join(snap),
        work.path("data/member/snap").join(snap),
    )
    .unwrap();
    assert!(work.expect(1, "ekutl doctor data").stdout.contains(".snap file has index 714"));
}

#[test]
fn zeroed_sectors_in_a_value_are_damage_for_every_command() {
    let json = format!("{{\"spec\":\"{0:010000}marker{0:010000}\"}}", 0);
    let text = format!("{}marker", "certificate\n".repeat(900));
    for value in [json, text] {
        let full = Workspace::serving([put("big", &value)]);
        let work = full.purged(full.serve([]));
        work.zero_pages_with(b"marker");
        for command in ["verify", "doctor"] {
            assert!(work.expect(1, &format!("ekutl {command} data")).stdout.contains("\"big\""));
        }
        assert_eq!(
            listed(&work.json(1, "ekutl salvage data --out out.db")["uncertainKeys"]),
            ["big"]
        );
    }
}

#[test]
fn one_zeroed_sector_in_a_kubernetes_value_is_damage() {
    for head in ["k8s\0\n\x02v1", "k8s:enc:aescbc:v1:key1:\x01"] {
        let value = format!("{head}{0}marker{0}", "\x12\0\x03ab".repeat(400));
        let full = Workspace::serving([put("/registry/secrets/a/b", &value)]);
        let work = full.purged(full.serve([]));
        work.expect(0, &format!("ekutl verify {DB}"));
        work.edit_at(DB, b"marker", |db, at| db[at / 512 * 512..][..512].fill(0));
        for command in ["verify", "doctor"] {
            assert!(
                work.expect(1, &format!("ekutl {command} data")).stdout.contains("secrets/a/b")
            );
        }
        let report = work.json(1, "ekutl salvage data --out out.db");
        assert_eq!(listed(&report["uncertainKeys"]), ["/registry/secrets/a/b"]);
    }
}

#[test]
fn put_that_a_restore_abandoned_at_the_compacted_revision_is_not_damage() {
    let requests = puts("keep", 30, "x").into_iter();
    let work = Workspace::serving(requests.chain([put("k", "x"), delete("k", ""), compact(33)]));
    // Older releases remove the tombstone of the compacted revision. A restore lowers the index.
    set(&work.path(DB), "key", &[&Revision::new(33, 0).encode()[..], b"t"].concat(), None);
    set(&work.path(DB), "meta", b"consistent_index", Some(&5_u64.to_be_bytes()));
    add_unreachable_row(&work, 33);
    work.expect(0, &format!("cp {DB} db; ekutl verify db"));
    assert_eq!(work.salvage(0, "db")["keys"], 30);
}

#[test]
fn text_that_clients_pad_with_zeros_is_sound() {
    // One of these lengths ends at a sector, wherever the values start.
    let padded = |n: usize| put(&format!("{n}"), &format!("{:\0<700}", "x".repeat(100 + n % 520)));
    let work = Workspace::serving((0..1100).map(padded));
    work.expect(0, &format!("ekutl verify {DB}"));
    work.salvage(0, DB);
}

#[test]
fn running_member_is_sound() {
    let work = Workspace::serving([put("k", "x")]);
    let script = "
        (while [ ! -e done ]; do ekctl put k \"$(printf %050000d 0)\" >/dev/null; done) &
        trap 'touch done; wait' EXIT
        for n in 1 2 3; do
            ekutl verify data; ekutl salvage data --out $n.db && exit 9; ekutl history k --from-wal data >/dev/null
        done";
    fs::write(work.path("script"), script).unwrap();
    let ran = work.expect(0, "ekd run --data-dir data -- sh -e script");
    assert!(!ran.stderr.contains("damaged") && !ran.stdout.contains("damaged"), "{ran:?}");
    assert_eq!(ran.stdout.matches("the member is running").count(), 3, "{ran:?}");
}

#[test]
fn real_damage_in_the_wal_of_a_running_member_is_reported() {
    let work = Workspace::serving(puts("pods", 9, "x"));
    let script = format!(
        "printf Y | dd of={WAL} bs=1 seek=5000 conv=notrunc; ekutl history pods/1 --from-wal data"
    );
    fs::write(work.path("script"), script).unwrap();
    let ran = work.run("ekd run --data-dir data -- sh -e script");
    assert!(ran.stderr.contains("the WAL is damaged"), "{ran:?}");
}

#[test]
fn term_of_the_snapshot_is_not_damage_before_the_first_start() {
    let work = Workspace::serving([put("k", "v")]);
    work.salvage(0, "data");
    work.expect(0, "rm -r data; ekutl snapshot restore out.db --data-dir data");
    // A restore by etcdctl 3.4 leaves the term unchanged.
    let set_term = |term: u64| set(&work.path(DB), "meta", b"term", Some(&term.to_be_bytes()));
    set_term(7);
    work.expect(0, "ekutl verify data");
    work.serve([put("k", "w")]);
    set_term(99);
    assert!(work.expect(1, "ekutl verify data").stdout.contains("term 99 is greater"));
}
