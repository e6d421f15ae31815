//! An outdated root page that etcd has written to since.

use std::fs;

use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::testing::server::WriteRequest;
use serde_json::Value;

use super::aged::puts;
use super::assessment::replace_root;
use crate::recovery::workspace::{DB, Workspace, compact, guarded, listed};
use crate::support::node::put;
use crate::support::requests;

fn updates(numbers: std::ops::Range<usize>) -> impl Iterator<Item = WriteRequest> {
    numbers.map(|n| put(&format!("pods/{}", 899 - n), &format!("changed-{n}")))
}

/// Returns a member that has lost nearly all of its 900 keys and then taken 30 writes, and the
/// index from before its last 60 intact writes. `old.db` is from that index, and `new.db` is later.
fn restarted() -> (Workspace, u64) {
    let batch = |first: usize| {
        let put = |n| Request::RequestPut(requests::put(&format!("pods/{n}"), &"x".repeat(60)));
        WriteRequest::Txn(Box::new(requests::txn((first..first + 6).map(put))))
    };
    let work = Workspace::serving((0..900).step_by(6).map(batch));
    let start = work.serve([]);
    work.expect(0, "ekutl salvage data --out old.db");
    work.serve(updates(0..21).chain([compact(172)]).chain(updates(21..60)));
    work.expect(0, "ekutl salvage data --out new.db; ekutl defrag --data-dir data");
    replace_root(&work, &[false]);
    work.serve((0..30).map(|n| put(&format!("leases/{}", n % 10), &format!("renewed-{n}"))));
    (work, start)
}

fn purged_with_backups(full: &Workspace, index: u64) -> Workspace {
    let work = full.purged(index);
    for backup in ["old.db", "new.db"] {
        fs::copy(full.path(backup), work.path(backup)).unwrap();
    }
    work
}

#[test]
fn lost_puts_are_damage_and_salvage_finds_the_old_leaves() {
    let (full, start) = restarted();
    let work = purged_with_backups(&full, start);
    assert!(work.keys("data --force").as_array().unwrap().len() < 60);
    assert!(work.expect(1, "ekutl verify data").stdout.contains("WAL"));
    let report = work.salvage(1, "data");
    assert!(report["keys"].as_u64() > Some(700), "{report}");
    assert_eq!(report["estimatedLostKeys"], Value::Null);
    assert!(listed(&report["uncertainKeys"]).contains(&"pods/840".to_owned()));
    assert_eq!(work.expect(0, "ekutl get leases/9 out.db").stdout, "leases/9\nrenewed-29\n");
}

#[test]
fn backup_restores_the_keys_and_the_wal_adds_the_later_writes() {
    let (full, start) = restarted();
    let work = purged_with_backups(&full, start);
    for (input, arguments) in [(&full, ""), (&work, "--base old.db"), (&work, "--base new.db")] {
        input.expect(0, "rm -f out.db");
        assert_eq!(input.salvage(1, &format!("data {arguments}"))["keys"], 910, "{arguments}");
        let values = input.expect(0, "ekutl get pods/840 out.db; ekutl get leases/9 out.db");
        assert_eq!(values.stdout, "pods/840\nchanged-59\nleases/9\nrenewed-29\n");
    }
}

#[test]
fn write_that_relied_on_the_damage_is_named() {
    let (full, start) = restarted();
    full.serve([guarded(0, put("pods/500", "created again"))]);
    let work = purged_with_backups(&full, start);
    let report = work.salvage(1, "data --base new.db");
    assert_eq!(listed(&report["uncertainKeys"]), ["pods/500"]);
}

#[test]
fn loss_is_unknown_once_the_old_leaves_are_gone() {
    let (full, start) = restarted();
    let work = purged_with_backups(&full, start + 10);
    work.expect(1, "ekutl defrag --data-dir data").warns("lacks a write");
    work.expect(0, "ekutl defrag --force --data-dir data");
    let text = work.expect(1, "ekutl salvage data --out alone.db").stdout;
    assert!(text.lines().next().unwrap().contains("an unknown number lost"), "{text}");
    // The WAL does not reach back to this backup.
    assert!(work.salvage(1, "data --base old.db")["keys"].as_u64() > Some(800));
}

#[test]
fn wal_of_another_cluster_gives_an_unknown_loss() {
    let work = Workspace::serving([put("k", "x")]);
    fs::copy(Workspace::fixture("data-3.6").path(DB), work.path(DB)).unwrap();
    let text = work.expect(1, "ekutl salvage data --out out.db").stdout;
    assert!(text.starts_with("out.db: partial: 1 key recovered, an unknown number lost"), "{text}");
}

#[test]
fn wal_exposes_an_outdated_root_of_a_restored_cluster() {
    let work = Workspace::serving(puts("pods", 100, "x"));
    work.expect(0, "ekutl salvage data --out old.db; rm -r data");
    work.expect(0, "ekutl snapshot restore old.db --data-dir data");
    work.serve([put("pods/99", "changed"), compact(102)]);
    work.expect(0, "ekutl defrag --data-dir data");
    let keys = work.keys("data");
    replace_root(&work, &[false]);
    work.expect(1, "ekutl verify data");
    work.salvage(1, "data");
    assert_eq!(work.keys("out.db"), keys);
}
