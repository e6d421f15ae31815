//! What the report of `ekutl salvage` says first, and what it says last.

use std::fs;

use etcdkit::pb::etcdserverpb::Request;
use prost::Message;
use serde_json::Value;

use super::aged::puts;
use crate::recovery::workspace::{DB, PAGE, Workspace, compact, delete, guarded, listed};
use crate::support::node::put;
use crate::support::wal_records::{decoded, entry, state};

/// Returns a defragmented member with 100 keys that are older than its WAL.
fn aged() -> Workspace {
    let full = Workspace::serving(puts("pods", 100, "x").into_iter().chain([compact(101)]));
    let last_index = full.serve([]);
    let work = full.purged(last_index);
    work.expect(0, "ekutl defrag --data-dir data");
    work
}

#[test]
fn first_line_tells_a_small_loss_from_a_disaster() {
    for lost in [0..0, 50..51, 10..90] {
        let work = aged();
        work.edit(DB, |db| db[..PAGE].fill(0));
        work.edit(DB, |db| {
            let holds = |page: &[u8], n| {
                let text = format!("x-{n}-");
                page.windows(text.len()).any(|bytes| bytes == text.as_bytes())
            };
            let pages = db.chunks_mut(PAGE).filter(|page| lost.clone().any(|n| holds(page, n)));
            pages.for_each(|page| page.fill(0));
        });
        let report = work.salvage(1, "data");
        let keys = report["keys"].as_u64().unwrap();
        let estimate = report["estimatedLostKeys"].as_u64().unwrap();
        assert!(estimate.abs_diff(100 - keys) <= (100 - keys).div_ceil(4), "{report}");
        let text = work.expect(1, "ekutl salvage data --out text.db").stdout;
        let headline = if lost.is_empty() {
            "text.db: unverified: 100 keys recovered, none known to be lost".to_owned()
        } else {
            format!("text.db: partial: {keys} keys recovered, about {estimate} lost")
        };
        assert!(text.starts_with(&headline), "{text}");
        let first = if lost.is_empty() { "no checksum covers" } else { "may be lost" };
        assert!(report["problems"][0].as_str().unwrap().contains(first), "{report}");
        work.expect(0, text.lines().last().unwrap());
        assert_eq!(work.keys("data"), work.keys("out.db"));
    }
}

#[test]
fn loss_is_unknown_without_a_meta_page() {
    let work = aged();
    work.edit(DB, |db| {
        db[..2 * PAGE].fill(0);
        db.truncate(6 * PAGE);
    });
    let text = work.expect(1, &format!("ekutl salvage {DB} --out out.db")).stdout;
    assert!(text.contains("an unknown number lost"), "{text}");
}

#[test]
fn probable_deletes_are_listed_apart_from_lost_keys() {
    let full = Workspace::serving(puts("live", 20, "x").into_iter().chain([put("pod", "x")]));
    let start = full.serve([]);
    full.serve([guarded(22, delete("pod", "")), put("later", "x"), compact(24)]);
    let work = full.purged(start);
    work.zero_pages_with(b"x-18-");
    let missing = work.salvage(1, "data")["missingKeys"].take();
    assert_eq!(listed(&missing), ["pod"]);
    assert_eq!(missing["keys"][0]["probablyDeleted"], true);
    let text = work.expect(1, "ekutl salvage data --out text.db").stdout;
    assert!(text.contains("probably deleted:\n  pod"), "{text}");
    assert!(!text.contains("Keys that may be missing"), "{text}");
}

#[test]
fn backup_that_ends_before_the_wal_is_called_too_old() {
    let full = Workspace::serving(puts("a", 5, "x"));
    full.expect(0, "ekutl salvage data --out monday.db");
    let start = full.serve(puts("b", 5, "x"));
    full.serve([put("c", "x")]);
    let work = full.purged(start);
    fs::remove_file(work.path(DB)).unwrap();
    fs::copy(full.path("monday.db"), work.path("monday.db")).unwrap();
    let report = work.salvage(1, "data --base monday.db");
    let problems = report["problems"].to_string();
    let wal = format!("(revision 6), and the WAL is unbroken from entry {}", start + 1);
    for part in ["the database is missing", "monday.db ends at entry", &wal] {
        assert!(problems.contains(part), "{problems}");
    }
    assert_eq!(report["estimatedLostKeys"], Value::Null);
}

#[test]
fn patch_release_settles_a_permission() {
    let work = Workspace::archived("denied-txn-3.6.14");
    let keys = work.keys("data");
    fs::remove_file(work.path(DB)).unwrap();
    assert!(work.expect(1, "ekutl salvage data --out guess.db").stdout.contains("--etcd-version"));
    work.salvage(0, "data --etcd-version 3.6.14");
    assert_eq!(work.keys("out.db"), keys);
    work.expect(0, "ekutl salvage data --etcd-version 3.6.10 --out old.db");
    assert_eq!(work.expect(0, "ekutl get /app/denied old.db").stdout, "/app/denied\nx\n");
    work.expect(128, "ekutl salvage data --etcd-version 3.6 --out none.db");
}

#[test]
fn zeroed_end_gets_an_estimate_of_the_right_order() {
    let sizes = [200, 800, 6000, 800, 200, 6000, 800];
    let writes = (0..300).map(|n| put(&format!("config/{n}"), &"x".repeat(sizes[n % sizes.len()])));
    let work = Workspace::serving(writes);
    work.expect(0, "ekutl salvage data --out backup.db");
    let backup = fs::read(work.path("backup.db")).unwrap();
    let pages = backup.len() / PAGE;
    for first in pages / 2..pages / 2 + 8 {
        let mut damaged = backup[..first * PAGE].to_vec();
        damaged.resize(pages * PAGE, 0);
        fs::write(work.path("db"), damaged).unwrap();
        let report = work.json(1, &format!("ekutl salvage db --out {first}.db"));
        let lost = 300 - report["keys"].as_u64().unwrap();
        let estimate = report["estimatedLostKeys"].as_u64().unwrap();
        assert!((lost / 2..lost * 2).contains(&estimate), "{estimate} for {lost} lost keys");
    }
}

#[test]
fn first_line_counts_the_keys_that_a_lost_revision_may_have_changed() {
    let changes = puts("pods", 10, "new").into_iter().chain(puts("later", 20, "y"));
    let full = Workspace::serving(puts("pods", 40, "x").into_iter().chain(changes));
    let work = full.purged(full.serve([]));
    work.expect(0, "ekutl defrag --data-dir data");
    work.zero_pages_with(b"new-5-");
    let report = work.salvage(1, "data");
    let [right, found] = [full.keys("data"), work.keys("out.db")];
    let is_outdated = |kv: &&Value| !right.as_array().unwrap().contains(kv);
    assert_ne!(found.as_array().unwrap().iter().filter(is_outdated).count(), 0);
    // These are all `pods` keys that were not written again after the lost leaf.
    let count = report["possiblyOutdatedKeys"].as_u64().unwrap();
    assert!((30..40).contains(&count), "{report}");
    let text = work.expect(1, "ekutl salvage data --out text.db").stdout;
    assert!(text.lines().next().unwrap().ends_with(&format!("{count} may be outdated or deleted")));
}

#[test]
fn v2_keys_are_counted_as_not_carried_over() {
    let work = Workspace::fixture("data-3.5");
    let keys = work.keys("data");
    let work = work.rewritten(|records| {
        let last = records.iter().rev().find_map(decoded).map(|entry| (entry.term, entry.index));
        let (term, mut index) = last.unwrap();
        for (method, path) in
            [("PUT", "/1/a"), ("PUT", "/1/b"), ("PUT", "/1/c"), ("DELETE", "/1/b")]
        {
            let (method, path) = (Some(method.into()), Some(path.into()));
            let request = Request { id: Some(index), method, path, ..Request::default() };
            index += 1;
            records.push(entry(0, term, index, &request.encode_to_vec()));
        }
        records.push(state(term, 0, index));
    });
    let restore = work.expect(1, "ekutl snapshot restore data --data-dir new").stderr;
    assert!(restore.contains("the restore leaves out up to 2 v2 keys"), "{restore}");
    let refusal = work.run("ekd run --from data -- true").stderr;
    assert!(refusal.contains("pass its member/snap/db to --from"), "{refusal}");
    work.expect(0, "ekd run --from data/member/snap/db -- true");

    work.edit(DB, |db| db[..2 * PAGE].fill(0));
    let risk = work.json(1, "ekutl doctor data")["risk"].to_string();
    assert!(risk.contains("up to 2 v2 keys") && !risk.contains("none"), "{risk}");
    let text = work.run("ekutl salvage data --out out.db").stdout;
    assert!(text.lines().next().unwrap().ends_with("; up to 2 v2 keys not carried over"), "{text}");
    assert_eq!(work.keys("out.db"), keys);
}
