//! `ekutl salvage --base`.

use std::fs;

use super::recorded::record;
use crate::recovery::salvage::aged::puts;
use crate::recovery::workspace::{DB, PAGE, Workspace, compact, delete, guarded, listed, pairs};
use crate::support::database::set;
use crate::support::node::put;
use crate::support::sweep;

/// Returns a member and its purged copy. `a` had the value 2 at revision 5, which is compacted.
/// The copy has `backup.db` from revision 4.
pub(in crate::recovery) fn with_backup() -> (Workspace, Workspace) {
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
fn old_root_that_names_reused_pages_costs_no_history() {
    let [intact, work] = [(); 2].map(|()| Workspace::archived("reused-root-3.5.1"));
    work.edit(DB, |db| db[..30 * PAGE].fill(0));
    let report = work.salvage(0, "data --include-uncommitted --base backup.db");
    assert_eq!(listed(&report["correctedKeys"]), [""; 0]);
    for revision in sweep::choose(256..=281, |revision| [(revision / 10).to_string()]) {
        let keys = |file| format!("{file} --rev {revision}");
        assert_eq!(work.keys(&keys("out.db")), intact.keys(&keys(DB)), "{revision}");
    }
}

#[test]
fn newer_backup_does_not_hide_a_revision_of_an_old_root() {
    let work = Workspace::archived("reused-root-purged-3.5.1");
    work.salvage(1, "data --base backup.db --to-rev 93");
    assert_eq!(work.keys("out.db"), work.keys("intact.db --rev 93"));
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
fn backup_of_writes_that_a_restore_abandoned_is_not_trusted() {
    let work = Workspace::serving(puts("pods", 5, "x"));
    work.expect(0, "ekutl salvage data --out good.db");
    work.serve([delete("pods/1", "")]);
    work.expect(0, "ekutl salvage data --out latest.db");
    for (flags, code) in [("", 1), ("--bump-revision 1000 --mark-compacted", 0)] {
        work.expect(
            0,
            &format!("rm -r data; ekutl snapshot restore good.db --data-dir data {flags}"),
        );
        let ran =
            work.expect(code, &format!("ekutl salvage data --base latest.db --out {code}.db 2>&1"));
        assert!(ran.stdout.contains("another history"), "{ran:?}");
        assert_eq!(work.keys(&format!("{code}.db")), work.keys("good.db"));
        work.salvage(0, "data --base good.db");
        assert_eq!(work.keys("out.db"), work.keys("good.db"));
        fs::remove_file(work.path("out.db")).unwrap();
    }
}

#[test]
fn revision_that_a_restore_may_have_abandoned_is_not_complete() {
    let beats = |value: &'static str, count: i64| {
        (0..count).map(move |beat| guarded(6 + beat, put("beat", &format!("{value}-{beat}"))))
    };
    let work = Workspace::serving(puts("config", 4, "x").into_iter().chain([put("beat", "first")]));
    work.expect(0, "ekutl salvage data --out good.db");
    work.serve(beats("abandoned", 4));
    work.expect(0, "ekutl salvage data --out abandoned.db");
    work.expect(0, "rm -r data; ekutl snapshot restore good.db --data-dir data");
    work.serve(beats("kept", 2));
    work.expect(0, "ekutl salvage data --out later.db");
    work.serve(beats("kept", 20).skip(2).chain([compact(24)]));

    let report = work.salvage(1, "data --base abandoned.db --to-rev 9");
    let problem = report["problems"][0].as_str().unwrap();
    assert!(problem.contains("abandoned.db is proven only up to revision 5"), "{report}");
    work.expect(0, report["baseCommand"].as_str().unwrap());
    assert_eq!(work.expect(0, "ekutl get beat out.base.db").stdout, "beat\nabandoned-2\n");
    for (arguments, beat) in [
        ("--base abandoned.db --to-rev 5", ""),
        ("--base abandoned.db --to-rev 25", "kept-18\n"),
        ("--base good.db --base later.db --to-rev 6", "first\n"),
    ] {
        fs::remove_file(work.path("out.db")).unwrap();
        work.salvage(0, &format!("data {arguments}"));
        assert_eq!(work.expect(0, "ekutl get beat out.db --print-value-only").stdout, beat);
    }
}

#[test]
fn second_backup_does_not_confirm_abandoned_writes() {
    for arguments in [
        "data --base lost2.db --base post.db --to-rev 58",
        "moved/data --base moved/src.db --base moved/lost2.db --to-rev 32",
    ] {
        let report = Workspace::archived("abandoned-3.6.14").salvage(1, arguments);
        assert!(report["problems"].to_string().contains("lost2.db is proven only"), "{report}");
    }
}

#[test]
fn wal_from_before_a_restore_does_not_confirm_abandoned_writes() {
    let work = Workspace::serving(puts("config", 4, "x"));
    work.expect(0, "ekutl salvage data --out good.db");
    work.serve([put("beat", "abandoned")]);
    let restore = "ekutl snapshot restore good.db --data-dir data --initial-cluster-token moved";
    work.expect(0, &format!("mv data old; {restore}"));
    // Failed transactions let the raft index catch up with that of `old`.
    work.serve((0..20).map(|_| guarded(1, put("beat", "rejected"))));
    work.serve([put("beat", "kept"), put("beat", "last"), compact(7)]);
    let report = work.salvage(1, &format!("{DB} --base good.db --base old --to-rev 6"));
    assert!(report["problems"][0].as_str().unwrap().contains("old is proven only"), "{report}");
}

#[test]
fn full_wal_rules_out_abandoned_writes() {
    let beats = (0..20).map(|beat| put("beat", &beat.to_string()));
    let work = Workspace::serving(puts("config", 4, "x").into_iter().chain(beats.clone().take(8)));
    record(&work, 5, "backup.db");
    work.serve(beats.skip(8).chain([compact(24)]));
    work.salvage(0, "data --base backup.db --to-rev 9");
    assert_eq!(work.expect(0, "ekutl get beat out.db --print-value-only").stdout, "3\n");
}

#[test]
fn lost_page_does_not_prove_a_newer_backup_of_another_history() {
    let own = Workspace::serving(puts("config", 40, &"x".repeat(300)));
    own.serve([put("config/z", "shared")]);
    let other = Workspace::copy_of(&own.path("data"));
    let beats = |count: usize| (0..count).map(|beat| put("beat", &beat.to_string()));
    other.serve([put("config/z", "other")].into_iter().chain(beats(40)).chain([compact(83)]));
    other.expect(0, "ekutl salvage data --out backup.db");
    let work = own.purged(own.serve(beats(10).chain([compact(52)])));
    work.expect(0, "ekutl defrag --data-dir data");
    work.zero_pages_with(b"config/0");
    let base = other.path("backup.db");
    for input in ["data", DB] {
        let report = work.salvage(1, &format!("{input} --base '{}'", base.display()));
        assert!(
            report["problems"].to_string().contains("proven only up to revision 41"),
            "{report}"
        );
        assert_eq!(listed(&report["uncertainKeys"]), ["config/z"]);
        fs::remove_file(work.path("out.db")).unwrap();
    }
}

#[test]
fn newer_backup_must_hold_the_last_writes_of_a_damaged_input() {
    let own = Workspace::serving(puts("config", 40, &"x".repeat(300)));
    let start = own.serve([]);
    let other = Workspace::copy_of(&own.path("data"));
    let beat = || put("beat", "alive");
    own.serve([guarded(1, put("owner", "rejected")), put("owner", "own"), beat(), beat()]);
    let work = own.purged(start);
    work.expect(0, "ekutl defrag --data-dir data");
    work.zero_pages_with(b"owner");
    for (cluster, compacted, code) in [(&other, 60, 1), (&own, 42, 0), (&own, 60, 1)] {
        cluster.serve((0..20).map(|_| beat()).chain([compact(compacted)]));
        cluster.expect(0, "rm -f backup.db; ekutl salvage data --out backup.db");
        let base = cluster.path("backup.db");
        let report = work.salvage(code, &format!("data --base '{}'", base.display()));
        let first = report["problems"][0].as_str().unwrap_or_default();
        assert_eq!(first.contains("is proven only"), code == 1, "{report}");
        assert!(report["problems"][1].is_null(), "{report}");
        fs::remove_file(work.path("out.db")).unwrap();
    }
}

#[test]
fn same_heartbeat_does_not_make_two_clusters_one() {
    let [own, other] = ["prod", "test"].map(|name| Workspace::serving(puts(name, 3, "x")));
    let start = own.serve([]);
    other.serve([]);
    for cluster in [&own, &other] {
        cluster.serve((0..9).map(|_| put("health", "ok")));
    }
    let member = other.expect(0, &format!("ek-dump-db keys {DB} members")).stdout;
    set(&other.path(DB), "members", member.trim().as_bytes(), None);
    set(&other.path(DB), "members", b"7", Some(br#"{"id":7}"#));
    let work = own.purged(start);
    let salvage = format!("ekutl salvage data --base '{}' --out out.db", other.path(DB).display());
    assert!(work.expect(2, &salvage).stderr.contains("differ from revision 2 on"));
    let report = work.json(1, &format!("rm {DB}; {salvage}"));
    assert!(report["problems"][0].as_str().unwrap().contains("no write in common"), "{report}");
}

#[test]
fn old_backup_does_not_undo_a_mass_deletion() {
    let full = Workspace::serving(
        [puts("a", 6, "first"), puts("gone", 40, "x"), puts("z", 12, "x")].into_iter().flatten(),
    );
    full.expect(0, "ekutl salvage data --out backup.db");
    let work = full.purged(full.serve([delete("gone", "gonf"), put("last", "x"), compact(61)]));
    work.expect(0, "ekutl defrag --data-dir data");
    work.zero_pages_with(b"first-5-");
    let report = work.salvage(1, &format!("data --base '{}'", full.path("backup.db").display()));
    assert!(listed(&report["missingKeys"]).contains(&"a/5".into()));
    assert_eq!(work.expect(0, "ekutl get gone --prefix out.db").stdout, "");
}

#[test]
fn backup_from_before_a_move_repairs_a_flipped_bit() {
    let work = Workspace::serving(puts("pods", 20, "value"));
    work.expect(0, "ekutl salvage data --out backup.db; rm -r data");
    work.expect(
        0,
        "ekutl snapshot restore backup.db --data-dir data --initial-cluster-token moved",
    );
    work.edit_at(DB, b"value-7-", |db, at| db[at] ^= 1);
    assert_eq!(listed(&work.salvage(1, "data --base backup.db")["uncertainKeys"]), ["pods/7"]);
    assert_eq!(work.keys("out.db"), work.keys("backup.db"));
}

#[test]
fn flipped_key_does_not_reject_a_newer_backup() {
    let full = Workspace::serving([put("k1", "a"), put("k3", "a"), put("k1", "flipped")]);
    let work = Workspace::copy_of(&full.path("data"));
    full.serve([put("k1", "b"), compact(5)]);
    work.edit_at(DB, b"k1\x10\x02\x18\x04", |db, at| db[at + 1] ^= 2);
    let report = work.salvage(0, &format!("data --base '{}'", full.path("data").display()));
    assert_eq!(listed(&report["correctedKeys"]), ["k1", "k3"]);
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn backups_from_before_a_restore_are_accepted_in_both_orders() {
    let work = Workspace::serving(puts("keys", 5, "monday"));
    work.expect(0, "ekutl salvage data --out monday.db");
    work.serve(puts("keys", 5, "tuesday"));
    work.expect(0, "ekutl salvage data --out tuesday.db; rm -r data");
    work.expect(0, "ekutl snapshot restore tuesday.db --data-dir data");
    work.serve(puts("keys", 3, "wednesday"));
    let keys = work.keys("data");
    for bases in ["monday.db --base tuesday.db", "tuesday.db --base monday.db"] {
        work.expect(0, &format!("rm -f out.db {DB}"));
        work.salvage(1, &format!("data --base {bases}"));
        assert_eq!(pairs(&work.keys("out.db")), pairs(&keys));
    }
}

#[test]
fn repeated_put_does_not_move_an_old_backup_into_the_wal() {
    let switch_on = || (0..5).map(|_| put("beat", "alive")).chain([put("mode", "on")]);
    let full = Workspace::serving(puts("config", 5, "x").into_iter().chain(switch_on()));
    full.expect(0, "ekutl salvage data --out backup.db");
    let start = full.serve([put("mode", "off"), put("purged", "x")]);
    full.serve(switch_on().chain([put("last", "x")]));
    let work = full.purged(start);
    fs::remove_file(work.path(DB)).unwrap();
    let report = work.salvage(1, &format!("data --base '{}'", full.path("backup.db").display()));
    assert!(report["problems"][0].as_str().unwrap().contains("no write in common"), "{report}");
}

#[test]
fn other_range_delete_does_not_prove_an_abandoned_one() {
    let work = Workspace::serving([puts("app", 3, "x"), puts("tmp", 3, "x")].into_iter().flatten());
    work.expect(0, "cp -r data disk");
    work.serve([delete("app/", "app0")]);
    work.expect(0, "ekutl salvage data --out bad.db; rm -r data; mv disk data");
    work.serve([delete("tmp/", "tmp0"), put("last", "x")]);
    let ran = work.expect(2, "ekutl salvage data --base bad.db --out out.db");
    assert!(ran.stderr.contains("differ from revision 8 on"), "{ran:?}");
    let keys = work.keys("data");
    fs::remove_file(work.path(DB)).unwrap();
    let report = work.salvage(0, "data --base bad.db");
    assert!(report["notes"][0].as_str().unwrap().contains("only up to revision 7"), "{report}");
    assert_eq!(work.keys("out.db"), keys);
}

#[test]
fn unrelated_newer_backup_does_not_replace_a_whole_result() {
    let (full, work) = with_backup();
    let other =
        Workspace::serving((0..40).map(|n| put("other", &n.to_string())).chain([compact(41)]));
    for damage in [String::new(), format!("rm out.db {DB}")] {
        work.expect(0, &damage);
        let report = work
            .salvage(1, &format!("data --base backup.db --base '{}'", other.path(DB).display()));
        assert!(report["problems"][0].as_str().unwrap().contains("it was left out"), "{report}");
        assert!(report["estimatedLostKeys"].is_null(), "{report}");
        assert_eq!(work.keys("out.db"), full.keys("data"));
    }
}

#[test]
fn omitted_newer_backup_makes_the_loss_unknown() {
    let work = Workspace::serving(puts("app", 10, "old"));
    work.expect(0, "cp -r data stale; rm stale/member/snap/db");
    work.serve(puts("app", 30, "new").into_iter().chain([compact(41)]));
    let ran = work.expect(1, &format!("ekutl salvage stale --base {DB} --out out.db"));
    let headline = "out.db: partial: 10 keys recovered, an unknown number lost\n";
    assert!(ran.stdout.starts_with(headline), "{ran:?}");
}

#[test]
fn put_that_is_repeated_after_a_restore_does_not_prove_the_abandoned_revisions() {
    let beats = |name: &'static str| (0..9).map(move |n| put("beat", &format!("{name}-{n}")));
    let work = Workspace::serving(puts("config", 40, "x"));
    work.expect(0, "ekutl salvage data --out good.db");
    work.serve(beats("abandoned").chain([put("mode", "on"), put("beat", "last")]));
    work.expect(0, &format!("mv {DB} bad.db; rm -r data"));
    work.expect(0, "ekutl snapshot restore good.db --data-dir data");
    work.serve([put("mode", "on")].into_iter().chain(beats("kept")));
    fs::remove_file(work.path(DB)).unwrap();
    let report = work.salvage(1, "data --base bad.db --to-rev 45");
    assert!(report["problems"][0].as_str().unwrap().contains("no write in common"), "{report}");
}

#[test]
fn failed_requests_at_the_end_of_the_input_do_not_hide_a_newer_backup() {
    let rejected = (0..5).map(|n| guarded(1, put("lock", &n.to_string())));
    let full = Workspace::serving(puts("config", 9, "x").into_iter().chain(rejected));
    let work = Workspace::copy_of(&full.path("data"));
    full.serve([put("newer", "x")]);
    work.salvage(0, &format!("data --base '{}'", full.path(DB).display()));
    assert_eq!(work.keys("out.db"), full.keys("data"));
}

#[test]
fn proof_does_not_skip_a_write_of_the_input() {
    let own = Workspace::serving([put("old", "x"), put("session", "x")]);
    let start = own.serve([]);
    own.serve(puts("shared", 5, "x"));
    let other = Workspace::copy_of(&own.path("data"));
    other.serve([delete("session", "")].into_iter().chain(puts("abandoned", 9, "x")));
    other.expect(0, "ekutl salvage data --out backup.db");
    own.serve([delete("old", ""), delete("session", "")]);
    let work = own.purged(start);
    fs::remove_file(work.path(DB)).unwrap();
    let report = work.salvage(1, &format!("data --base '{}'", other.path("backup.db").display()));
    assert!(report["problems"].to_string().contains("proven only up to revision 8"), "{report}");
}

/// etcd 3.6.14 wrote `data` as a leader that lost its peers with four puts in flight.
#[test]
fn discarded_puts_of_a_former_leader_do_not_hide_a_newer_backup() {
    let work = Workspace::archived("former-leader-3.6.14");
    assert_eq!(work.salvage(0, "data --base backup.db")["revision"], 46);
    assert_eq!(work.keys("out.db"), work.keys("backup.db"));
}
