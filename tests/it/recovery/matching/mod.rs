//! `verify` skips the solver if it can match a WAL to its database. These tests check that the match
//! accepts healthy data, and nothing in which the solver finds a difference.

mod control_plane;
mod workload;

use std::cell::Cell;
use std::fs;

use etcdkit::pb::etcdserverpb::compare::CompareResult;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::{LeaseGrantRequest, LeaseRevokeRequest, PutRequest};
use etcdkit::pb::mvccpb::KeyValue;
use etcdkit::testing::disk::simulator::each_seed;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::recovery::{matches_wal, solver_findings};
use etcdkit::testing::server::WriteRequest;
use etcdkit::testing::wal::EntryKind;
use fastrand::Rng;
use prost::Message;

use self::control_plane::ControlPlane;
use self::workload::{UNIQUE_PUT_INTERVAL, Workload};
use super::workspace::{DB, WAL, Workspace, compact, delete, guarded};
use crate::support::data_dir::{append, disk, small_options};
use crate::support::database::{rows_of, set};
use crate::support::node::put;
use crate::support::requests;
use crate::support::sweep::seeds;
use crate::support::wal_records::{entry, entry_position, term_of};

const ENTRIES: u64 = 80;

fn is_matched(work: &Workspace) -> bool {
    matches_wal(&work.path("data"), None)
}

/// Returns a member that has applied a workload, and the index of the workload's first entry.
fn run(workload: &mut Workload) -> (Workspace, u64) {
    let mut entries = workload.setup();
    entries.extend((0..ENTRIES).map(|_| workload.entry()));
    apply(&entries)
}

/// Returns a member that has applied these entries, and the index of the first of the last [`ENTRIES`].
fn apply(entries: &[Vec<u8>]) -> (Workspace, u64) {
    let work = Workspace::serving([]);
    let entries: Vec<_> = entries.iter().map(Vec::as_slice).collect();
    let options = small_options(&work.path(""), Release::V3_7);
    let last = append(&options, Release::V3_7, EntryKind::Normal, &entries);
    work.serve([]);
    (work, last - ENTRIES + 1)
}

/// Changes or removes one row, and leaves the pages well formed.
fn change_row(work: &Workspace, random: &mut Rng) {
    let path = work.path(DB);
    let bucket = random.choice(["key", "key", "key", "lease", "authUsers", "authRoles"]).unwrap();
    let mut rows = rows_of(&*disk(), &path);
    rows.retain(|(name, key, _)| name == bucket && !key.is_empty());
    let Some((_, key, value)) = random.choice(rows) else { return };
    if bucket != "key" || random.u8(..3) == 0 {
        return set(&path, bucket, &key, None);
    }
    let mut pair = KeyValue::decode(&value[..]).unwrap();
    match random.u8(..5) {
        0 => pair.key = format!("k{:02}", random.u8(..50)).into(),
        1 => pair.lease = random.i64(0..4),
        2 => pair.version += 1,
        _ => pair.value = "x".repeat(pair.value.len()).into(),
    }
    set(&path, bucket, &key, Some(&pair.encode_to_vec()));
}

/// Adds the row of a new key, like one that a compaction should have removed. It may replace a row.
fn add_row(work: &Workspace, random: &mut Rng) {
    let revision = random.i64(2..40);
    let pair = KeyValue {
        key: format!("k{:02}", random.u8(..24)).into(),
        create_revision: revision,
        mod_revision: revision,
        version: 1,
        ..KeyValue::default()
    };
    let key = [&revision.to_be_bytes()[..], b"_", &[0; 8]].concat();
    set(&work.path(DB), "key", &key, Some(&pair.encode_to_vec()));
}

/// Returns a copy of `healthy` that is damaged, or whose files have diverged.
fn spoil(healthy: &Workspace, other: &Workspace, first: u64, random: &mut Rng) -> Workspace {
    let index = first + random.u64(..ENTRIES);
    let kind = random.u8(..11);
    let work = healthy.rewritten(|records| {
        let (term, at) = (term_of(records, index), entry_position(records, index));
        match kind {
            0 | 1 => records[at] = entry(0, term, index, &Workload::new(random.u64(..)).entry()),
            2 => records[at] = entry(0, term, index, b""),
            _ => {}
        }
    });
    match kind {
        0..3 => {}
        3 => drop(fs::copy(other.path(DB), work.path(DB)).unwrap()),
        4 => set(&work.path(DB), "meta", b"consistent_index", Some(&index.to_be_bytes())),
        5 => add_row(&work, random),
        _ => change_row(&work, random),
    }
    work
}

#[test]
fn match_is_tried_only_within_its_limit() {
    let puts = (0..40).map(|n| Request::RequestPut(requests::put(&format!("k{n}"), "x")));
    let many_rows = Workspace::serving([WriteRequest::Txn(Box::new(requests::txn(puts)))]);
    assert!(matches_wal(&many_rows.path("data"), Some(40)));
    assert!(!matches_wal(&many_rows.path("data"), Some(39)));

    let deletes = (0..40).map(|_| delete("missing", ""));
    let many_entries = Workspace::serving(deletes.chain([put("k", "x")]));
    assert!(matches_wal(&many_entries.path("data"), Some(60)));
    assert!(!matches_wal(&many_entries.path("data"), Some(40)));
}

#[test]
fn match_accepts_nothing_in_which_the_solver_finds_a_difference() {
    let (other, _) = run(&mut Workload::new(u64::MAX));
    let partial_matches = Cell::new(0);
    let differences = Cell::new(0);
    each_seed(0..seeds(8), |seed| {
        let mut random = Rng::with_seed(seed);
        let (healthy, first) = run(&mut Workload::new(seed));
        assert!(is_matched(&healthy), "a whole WAL leaves no doubt");
        for round in 0..20 {
            let is_spoiled = round >= 8;
            let is_partial = round % 4 != 0;
            let mut work = if is_spoiled {
                spoil(&healthy, &other, first, &mut random)
            } else {
                Workspace::copy_of(&healthy.path("data"))
            };
            if is_partial {
                let mut purged = random.u64(..ENTRIES * 3 / 4);
                if round % 4 != 1 {
                    purged -= purged % UNIQUE_PUT_INTERVAL;
                }
                work = work.purged(first + purged - 1);
            }
            let findings = solver_findings(&work.path("data"));
            if is_matched(&work) {
                assert!(findings.is_empty(), "round {round}: {findings:#?}");
                if is_partial {
                    partial_matches.set(partial_matches.get() + 1);
                }
            } else if is_spoiled && !findings.is_empty() {
                differences.set(differences.get() + 1);
            }
        }
    });
    assert!(partial_matches.get() >= seeds(8), "{partial_matches:?}");
    assert!(differences.get() >= 2 * seeds(8), "{differences:?}");
}

#[test]
fn wal_from_before_the_compaction_matches_only_if_the_solver_finds_no_difference() {
    let (other, _) = apply(&ControlPlane::entries(u64::MAX, ENTRIES));
    let healthy_matches = Cell::new(0);
    let differences = Cell::new(0);
    each_seed(0..seeds(8), |seed| {
        let mut random = Rng::with_seed(seed);
        let (healthy, first) = apply(&ControlPlane::entries(seed, ENTRIES));
        for round in 0..16 {
            let is_spoiled = round >= 4;
            let purged = first + random.u64(..ENTRIES / 2);
            let work = if is_spoiled {
                spoil(&healthy, &other, first, &mut random).purged(purged)
            } else {
                healthy.purged(purged)
            };
            let findings = solver_findings(&work.path("data"));
            if is_matched(&work) {
                assert!(findings.is_empty(), "round {round}: {findings:#?}");
                if !is_spoiled {
                    healthy_matches.set(healthy_matches.get() + 1);
                }
            } else if is_spoiled && !findings.is_empty() {
                differences.set(differences.get() + 1);
            }
        }
    });
    assert!(healthy_matches.get() >= 2 * seeds(8), "{healthy_matches:?}");
    assert!(differences.get() >= 2 * seeds(8), "{differences:?}");
}

#[test]
fn requests_on_lost_keys_get_the_outcome_that_the_revisions_show() {
    let leased = WriteRequest::Put(PutRequest { lease: 1, ..requests::put("event", "") });
    let grant = |id| WriteRequest::LeaseGrant(LeaseGrantRequest { id, ttl: 9000 });
    let revoke = |id| WriteRequest::LeaseRevoke(LeaseRevokeRequest { id });
    let work = Workspace::serving([grant(1), grant(2)]);
    let purged = work.serve([put("a", "1"), put("b", "1"), put("c", "1"), leased]);
    work.serve([
        guarded(2, put("a", "revision-6")),
        revoke(2),
        put("d", "revision-7"),
        revoke(1),
        put("e", "revision-9"),
        guarded(2, put("b", "conflict")),
        put("f", "revision-10"),
        delete("c", ""),
        guarded(3, put("b", "revision-12")),
        delete("absent", ""),
        put("g", "revision-13"),
        compact(13),
    ]);
    let work = work.purged(purged);
    assert!(is_matched(&work));
    for value in ["revision-6", "revision-12"] {
        let copy = Workspace::copy_of(&work.path("data"));
        copy.edit_at(DB, value.as_bytes(), |db, at| db[at] = b'x');
        assert!(!is_matched(&copy), "{value}");
    }
}

#[test]
fn delete_of_a_lost_key_is_not_blamed_for_the_next_request_that_wrote_nothing() {
    let work = Workspace::serving([]);
    let purged = work.serve([put("a", "1"), put("b", "1"), put("c", "1"), put("b", "2")]);
    work.serve([
        put("x", "revision-6"),
        guarded(2, delete("a", "")),
        guarded(3, put("b", "conflict")),
        put("y", "revision-8"),
        guarded(5, put("b", "revision-9")),
        WriteRequest::LeaseGrant(LeaseGrantRequest { id: 1, ttl: 9000 }),
        guarded(4, delete("c", "")),
        WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 1 }),
        put("z", "revision-11"),
        compact(11),
    ]);
    assert!(is_matched(&work.purged(purged)));
}

#[test]
fn wal_may_begin_with_requests_that_wrote_nothing() {
    let grant = WriteRequest::LeaseGrant(LeaseGrantRequest { id: 1, ttl: 9000 });
    let work = Workspace::serving([grant]);
    let purged = work.serve([put("a", "1"), put("untouched", "1")]);
    work.serve([
        WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 1 }),
        guarded(0, put("a", "exists")),
        put("a", "revision-4"),
        put("b", "revision-5"),
        put("c", "revision-6"),
        compact(6),
    ]);
    let work = work.purged(purged);
    assert!(is_matched(&work));
    work.edit_at(DB, b"revision-4", |db, at| db[at] = b'x');
    assert!(!is_matched(&work));
}

#[test]
fn create_of_a_live_key_does_not_count_as_a_write() {
    let grant = WriteRequest::LeaseGrant(LeaseGrantRequest { id: 1, ttl: 9000 });
    let event = WriteRequest::Put(PutRequest { lease: 1, ..requests::put("event", "") });
    let work = Workspace::serving([grant]);
    let purged = work.serve([put("untouched", "1")]);
    work.serve([
        guarded(0, put("a", "revision-3")),
        guarded(0, event),
        guarded(3, put("a", "revision-5")),
        guarded(0, put("a", "exists")),
        guarded(5, put("a", "revision-6")),
        WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 1 }),
        guarded(0, put("event", "revision-8")),
        put("b", "revision-9"),
        compact(9),
    ]);
    let work = work.purged(purged);
    assert!(is_matched(&work));
    work.edit_at(DB, b"revision-6", |db, at| db[at] = b'x');
    assert!(!is_matched(&work));
}

#[test]
fn create_counts_as_a_write_after_an_update_of_a_missing_key() {
    let work = Workspace::serving([]);
    let purged = work.serve([put("a", "1"), delete("a", ""), put("untouched", "1")]);
    work.serve([
        guarded(2, put("a", "stale")),
        put("b", "revision-5"),
        guarded(0, put("a", "revision-6")),
        guarded(6, put("a", "revision-7")),
        put("c", "revision-8"),
        compact(8),
    ]);
    assert!(is_matched(&work.purged(purged)));
}

#[test]
fn torn_tail_leaves_no_doubt() {
    let work = Workspace::serving([put("a", "1"), put("b", "1")]).rewritten(|_| {});
    work.edit(WAL, |wal| {
        let end = wal.len() - 512;
        wal[end..end + 8].copy_from_slice(&2048_u64.to_le_bytes());
        wal[end + 8..end + 24].fill(0xff);
        wal.extend([0; 4096]);
    });
    assert!(work.run("ekutl verify data").stdout.contains("torn"));
    assert!(is_matched(&work));
}

#[test]
fn directories_of_etcd_match() {
    for name in ["data-3.4", "data-3.5", "data-3.6", "data-3.7"] {
        assert!(is_matched(&Workspace::fixture(name)), "{name}");
    }
}

#[test]
fn restored_member_matches_before_and_after_a_compaction() {
    let work = Workspace::serving([put("a", "1"), put("b", "1"), put("c", "1")]);
    work.expect(0, &format!("mv {DB} old.db && rm -r data"));
    work.expect(0, "ekutl snapshot restore old.db --skip-hash-check --data-dir data");
    work.serve([guarded(2, put("a", "2")), guarded(2, put("a", "3")), delete("b", "d")]);
    assert!(is_matched(&work));
    work.serve([put("d", "1"), compact(7)]);
    assert!(is_matched(&work));
    work.expect(0, "ekutl verify data");
}

#[test]
fn retry_of_a_failed_first_write_is_not_taken_for_the_start() {
    let lock = |owner| guarded(0, put("lock", owner));
    let creates = |prefix: &'static str| {
        (0..20)
            .map(move |n| guarded(0, put(&format!("{prefix}/{n}"), &format!("{prefix}-{n:0100}"))))
    };
    let work = Workspace::serving(creates("a"));
    let purged = work.serve([lock("first")]);
    // The deletion puts many tombstones between the hidden puts and the retry.
    let unlock = guarded(22, delete("lock", "lock0"));
    let later = [guarded(2, delete("a/0", "a0")), unlock, lock("second")];
    work.serve([lock("second")].into_iter().chain(creates("b")).chain(later));
    let work = work.purged(purged);
    work.expect(0, "ekutl verify data");
    work.edit_at(DB, format!("b-{:0100}", 15).as_bytes(), |db, at| db[at + 50] = b'x');
    assert!(!is_matched(&work));
    work.expect(1, "ekutl verify data");
}

#[test]
fn match_gives_up_on_many_comparisons_of_a_large_range() {
    let puts = (0..400).map(|n| put(&format!("a/{n}"), ""));
    let work = Workspace::serving(puts);
    let WriteRequest::Txn(mut txn) = guarded(0, put("a/", "")) else { unreachable!() };
    txn.compare[0].range_end = "a0".into();
    txn.compare[0].set_result(CompareResult::Greater);
    txn.compare = vec![txn.compare[0].clone(); 100];
    work.serve([WriteRequest::Txn(txn.clone())]);
    assert!(is_matched(&work));
    work.serve([WriteRequest::Txn(txn.clone()), WriteRequest::Txn(txn)]);
    assert!(!is_matched(&work));
}

#[test]
fn compacted_deletion_does_not_excuse_a_key_that_is_back() {
    let work = Workspace::serving([put("a", "1"), put("b", "1")]);
    let rows = rows_of(&*disk(), &work.path(DB));
    let (_, key, value) = rows.iter().find(|row| row.0 == "key" && !row.1.is_empty()).unwrap();
    work.serve([delete("a", ""), put("c", "1"), compact(5)]);
    assert!(is_matched(&work));
    set(&work.path(DB), "key", key, Some(value));
    assert!(!is_matched(&work));
    work.expect(1, "ekutl verify data");
}
