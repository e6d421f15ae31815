//! `verify` on data directories with valid checksums but invalid contents. Each test changes one
//! thing in data that etcd wrote. Its comment says what real servers do with the result.

use std::fs;

use etcdkit::inspect::members;
use etcdkit::inspect::verify::{Report, Severity};
use etcdkit::pb::raftpb::HardState;
use etcdkit::snap::Snap;
use etcdkit::wal::{Entry, EntryKind};
use prost::Message as _;

use super::verify::assert_found;
use crate::support::fixtures;
use crate::support::sandbox;
use crate::support::wal_records::{
    Field, Record, RewrittenWal, SEGMENT, entry, entry_position, message, purge, snapshot_record,
    state,
};

const DB: &str = "member/snap/db";

impl RewrittenWal {
    fn edit_db(&self, part: &[u8], to: &[u8]) -> &Self {
        let path = self.folder.path().join(DB);
        let mut bytes = fs::read(&path).unwrap();
        let at: Vec<_> =
            (0..bytes.len() - part.len()).filter(|at| bytes[*at..].starts_with(part)).collect();
        assert!(!at.is_empty(), "the file contains the bytes");
        for at in at {
            bytes[at..at + to.len()].copy_from_slice(to);
        }
        fs::write(path, bytes).unwrap();
        self
    }

    fn without_snaps(&self) -> &Self {
        for file in fs::read_dir(self.folder.path().join("member/snap")).unwrap() {
            let path = file.unwrap().path();
            if path.extension().is_some_and(|extension| extension == "snap") {
                fs::remove_file(path).unwrap();
            }
        }
        self
    }

    fn verify(&self) -> Report {
        etcdkit::testing::inspect::verify_files(self.folder.path())
    }

    #[track_caller]
    fn assert_found(&self, verdict: Severity, parts: &[&str]) {
        assert_found(&self.verify(), verdict, parts);
    }
}

fn last(records: &[Record], kind: u64) -> usize {
    records.iter().rposition(|record| record.kind == kind).unwrap()
}

#[test]
fn unchanged_rewritten_wal_is_sound() {
    for name in ["data-3.4", "data-3.5", "data-3.6", "data-3.7"] {
        assert_eq!(RewrittenWal::of(name, |_| ()).verify().findings, [], "{name}");
    }
}

/// etcd 3.4 to 3.6 fail with "wal: file not found". 3.7 starts.
#[test]
fn purged_wal_without_its_snap_is_damage_up_to_3_6() {
    let purged = RewrittenWal::of("data-3.6", |records| purge(records, 714));
    assert_eq!(purged.verify().findings, []);
    purged.without_snaps().assert_found(
        Severity::Damaged,
        &[SEGMENT, "begins at entry 715", "need a .snap", "index 714", "714 entries are missing"],
    );
}

/// A purged 3.4 WAL has no membership changes left, so the members come from the `.snap` file.
#[test]
fn members_of_a_purged_3_4_wal_come_from_the_snap() {
    const SNAP: &str = "0000000000000002-00000000000000cd.snap";
    let purged = RewrittenWal::of("data-3.4", |records| {
        purge(records, 205);
        let first = entry_position(records, 206);
        records.insert(first, snapshot_record(205, 2));
    });
    let kept = purged.wal().join("0000000000000002-00000000000000ce.wal");
    fs::rename(purged.wal().join(SEGMENT), kept).unwrap();
    let snap = fixtures::fixture("snap");
    let to = purged.folder.path().join("member/snap").join(SNAP);
    fs::copy(snap.join(format!("3.4.23-purged-{SNAP}")), to).unwrap();
    let report = members(purged.folder.path(), None, &Default::default()).unwrap();
    let log = report.log.unwrap();
    assert_eq!(log.index, 708);
    let member = 0xa759_d8e1_c4ee_b940;
    assert_eq!(log.members.keys().collect::<Vec<_>>(), [&member]);
    assert_eq!(log.members[&member].name.as_deref(), Some("purged"));
    assert!(!log.members[&member].is_learner);
}

/// Every release fails with "wal: slice bounds out of range".
#[test]
fn wal_without_its_first_entry_is_damage() {
    for name in ["data-3.4", "data-3.5", "data-3.7"] {
        let changed = RewrittenWal::of(name, |records| {
            let first = entry_position(records, 1);
            records.remove(first);
        });
        changed
            .assert_found(Severity::Damaged, &[SEGMENT, "begins at entry 2", "1 entry is missing"]);
    }
}

/// Every release panics with "unknown entry type; must be either EntryNormal or EntryConfChange".
#[test]
fn unknown_entry_type_is_reported() {
    let changed = RewrittenWal::of("data-3.6", |records| {
        let at = entry_position(records, 700);
        records[at] = entry(7, 2, 700, b"");
    });
    changed
        .assert_found(Severity::Damaged, &[SEGMENT, "byte ", "entry 700", "type 0 or 1, found 7"]);
}

/// Every release panics with "not implemented apply". Without a header or an ID, it panics with
/// "could not find a header" (3.4: a nil pointer). A request with an ID instead of a header, a
/// known request with an extra field, and a v2 request are all valid.
#[test]
fn unsupported_request_is_reported() {
    let header = message(&[Field::Number(1, 7)]);
    let put = message(&[Field::Bytes(1, b"k")]);
    let v2 = message(&[Field::Bytes(2, b"QGET"), Field::Bytes(3, b"/k")]);
    for (fields, parts) in [
        (
            vec![Field::Bytes(100, &header), Field::Bytes(2000, b"new")],
            Some("found unknown field 2000; etcd panics on this entry"),
        ),
        (vec![Field::Bytes(2000, b"new")], Some("unknown field 2000")),
        (vec![Field::Bytes(100, &header)], Some("found an empty request")),
        (vec![Field::Bytes(4, &put)], Some("a header or an ID, found neither")),
        (vec![Field::Number(1, 7), Field::Bytes(4, &put)], None),
        (vec![Field::Bytes(100, &header), Field::Bytes(4, &put), Field::Bytes(2000, b"new")], None),
        (vec![Field::Bytes(2, &v2)], None),
    ] {
        let changed = RewrittenWal::of("data-3.6", |records| {
            let at = entry_position(records, 700);
            records[at] = entry(0, 2, 700, &message(&fields));
        });
        match parts {
            Some(parts) => {
                changed.assert_found(
                    Severity::Damaged,
                    &[SEGMENT, "byte ", "entry 700: expected", parts],
                );
            }
            None => assert_eq!(changed.verify().findings, [], "{parts:?}"),
        }
    }
}

/// Every release skips this entry.
#[test]
fn entry_with_index_0_overwrites_nothing() {
    let changed = RewrittenWal::of("data-3.6", |records| {
        let at = entry_position(records, 700);
        records.insert(at, entry(0, 0, 0, b""));
    });
    let report = changed.verify();
    let [finding] = &report.findings[..] else { panic!("{:?}", report.findings) };
    assert!(finding.what.contains("found index 0"), "{finding}");
    assert_eq!(report.log.unwrap().last_index, Some(718));
}

/// Every release panics with "failed to unmarshal confChangeContext".
#[test]
fn member_with_invalid_json_is_reported() {
    let changed = RewrittenWal::of("data-3.6", |records| {
        let change = message(&[Field::Number(2, 0), Field::Number(3, 9), Field::Bytes(4, b"{x")]);
        let at = entry_position(records, 1);
        records[at] = entry(1, 1, 1, &change);
    });
    changed
        .assert_found(Severity::Damaged, &[SEGMENT, "byte ", "entry 1:", "as JSON, found 2 bytes"]);
}

/// etcd 3.4 to 3.6 never become ready. 3.7 starts.
#[test]
fn wal_without_a_hard_state_is_reported() {
    let changed = RewrittenWal::of("data-3.6", |records| records.retain(|record| record.kind != 3));
    changed.assert_found(
        Severity::Damaged,
        &["member/wal", "a hard state that commits entry 718", "none"],
    );
}

/// etcd 3.4, 3.5 and 3.7 apply the WAL a second time. 3.6 panics.
#[test]
fn zero_consistent_index_with_applied_rows_is_reported() {
    let changed = RewrittenWal::of("data-3.7", |_| ());
    let applied = changed.verify().database.unwrap().consistent_index.unwrap();
    let stored = [b"consistent_index", &applied.to_be_bytes()[..]].concat();
    changed.edit_db(&stored, b"consistent_index\0\0\0\0\0\0\0\0");
    changed.assert_found(Severity::Damaged, &[DB, "consistent_index", "found 0", "a second time"]);
}

/// A later release can have written this, so it is not damage.
#[test]
fn future_cluster_version_is_reported() {
    let changed = RewrittenWal::of("data-3.7", |_| ());
    changed.edit_db(b"clusterVersion3.7.0", b"clusterVersion3.9.0");
    changed.assert_found(Severity::Unread, &[DB, "byte ", "clusterVersion 3.9.0 is newer"]);
}

/// Every release starts. It looks the user up by the row's key, and shows the name in the value.
#[test]
fn user_stored_under_another_name_is_reported() {
    let changed = RewrittenWal::of("data-3.7", |_| ());
    changed.edit_db(b"\x0a\x05alice", b"\x0a\x05alicf");
    changed.assert_found(Severity::Damaged, &[DB, "byte ", "user \"alice\"", "the name \"alicf\""]);
}

/// Every release starts.
#[test]
fn decreasing_term_or_commit_and_changed_vote_are_reported() {
    let change = |change: fn(&mut Vec<Record>)| RewrittenWal::of("data-3.6", change);
    change(|records| {
        let at = entry_position(records, 700);
        records[at] = entry(0, 1, 700, b"");
    })
    .assert_found(Severity::Damaged, &[SEGMENT, "byte ", "entry 700 has term 1", "than term 2"]);
    let back = change(|records| records.push(state(2, 0, 3)));
    back.assert_found(Severity::Damaged, &[SEGMENT, "byte ", "from commit 718 to commit 3"]);
    let back = change(|records| records.push(state(1, 0, 718)));
    back.assert_found(Severity::Damaged, &[SEGMENT, "byte ", "from term 2 to term 1"]);
    let votes = change(|records| records.push(state(2, 0x7ff, 718)));
    votes.assert_found(Severity::Damaged, &[SEGMENT, "byte ", "a vote for 7ff in term 2"]);
}

/// Every release starts. A crash can leave a snapshot record above the commit index.
#[test]
fn snapshot_records_are_compared_with_the_entries() {
    let beyond = RewrittenWal::of("data-3.6", |records| records.push(snapshot_record(1718, 2)));
    beyond
        .assert_found(Severity::Note, &[SEGMENT, "byte ", "index 1718 is above commit index 718"]);
    let other = RewrittenWal::of("data-3.6", |records| {
        let at = last(records, 5);
        records[at] = snapshot_record(714, 1);
    });
    let parts = [SEGMENT, "byte ", "index 714 has term 1, but entry 714 has term 2"];
    other.assert_found(Severity::Damaged, &parts);
}

/// The ID of the member that wrote `data-3.6`.
const MEMBER_ID: u64 = 0x917_4365_267f_7af9;

/// Builds the WAL of a follower that received a snapshot at index 714 instead of entries 300 to
/// 714. The snapshot record is followed by `between`, and then by the entries from 715.
fn follower(between: &[Record]) -> RewrittenWal {
    let changed = RewrittenWal::of("data-3.6", |records| {
        let mark = records[last(records, 5)].clone();
        let rest = records.split_off(entry_position(records, 715));
        records.truncate(entry_position(records, 300));
        records
            .retain(|record| record.kind != 5 || record.data == self::snapshot_record(0, 0).data);
        records.push(state(2, MEMBER_ID, 299));
        records.push(mark);
        records.extend_from_slice(between);
        records.extend(rest);
    });
    let older = "member/snap/0000000000000002-0000000000000297.snap";
    fs::remove_file(changed.folder.path().join(older)).unwrap();
    changed
}

/// etcd 3.6.14 and 3.7.1 write such a WAL. With `--force-new-cluster`, they start on it and have
/// all keys.
#[test]
fn received_snapshot_is_not_a_gap() {
    // The hard state comes before the next entry, or after the entries of the same batch.
    for between in [&[state(2, MEMBER_ID, 714)][..], &[]] {
        let report = follower(between).verify();
        assert_eq!(report.findings, []);
        let log = report.log.unwrap();
        assert_eq!(
            (log.first_index, log.whole_from, log.last_index),
            (Some(1), Some(715), Some(718))
        );
    }
    // No entry follows the snapshot yet.
    let last = RewrittenWal::of("data-3.6", |records| {
        records.truncate(entry_position(records, 300));
        records.extend([snapshot_record(714, 2), state(2, MEMBER_ID, 714)]);
    });
    let parts = ["consistent_index 718 is beyond the last WAL entry, 714"];
    last.assert_found(Severity::Damaged, &parts);
    // Without the `.snap` file, etcd up to 3.6 starts from an older snapshot and fails with "wal:
    // slice bounds out of range".
    let parts = [SEGMENT, "from the leader replaced the entries up to 714: ", "need a .snap"];
    follower(&[state(2, MEMBER_ID, 714)]).without_snaps().assert_found(Severity::Damaged, &parts);
}

/// The WAL's membership is computed from the snapshot record onward, as if no entry were missing.
#[test]
fn members_are_read_after_a_received_snapshot() {
    let folder = follower(&[state(2, MEMBER_ID, 714)]).folder;
    let report = sandbox::run(folder.path(), "ekutl", &["members", "-w", "json", "."]).json();
    assert_eq!(
        (&report["log"]["index"], &report["log"]["members"][0]["ID"]),
        (&718.into(), &655_066_372_522_343_161_u64.into())
    );
    assert_eq!(report["disagreements"], serde_json::json!([]));
}

#[test]
fn gap_after_a_snapshot_record_is_reported() {
    // The gap is measured from the snapshot at 714, not from entry 299.
    let gap = |change: &dyn Fn(&mut Vec<Record>)| {
        let whole = follower(&[state(2, MEMBER_ID, 714)]).records();
        RewrittenWal::of("data-3.6", |records| {
            *records = whole;
            change(records);
        })
    };
    let next = gap(&|records| drop(records.remove(entry_position(records, 715))));
    next.assert_found(
        Severity::Damaged,
        &[SEGMENT, "byte ", "entry 716 follows entry 714: 1 missing"],
    );
    let batch = follower(&[]).records();
    let next = RewrittenWal::of("data-3.6", |records| {
        *records = batch;
        let position = entry_position(records, 715);
        records[position] = entry(0, 2, 716, &[]);
    });
    next.assert_found(Severity::Damaged, &[SEGMENT, "entry 716 follows entry 299: 416 missing"]);
    // A leader cannot send an entry below the snapshot's index after the snapshot.
    let below = gap(&|records| {
        let position = entry_position(records, 715);
        records.insert(position - 1, entry(0, 2, 500, &[]));
    });
    below.assert_found(Severity::Damaged, &["entry 500 follows entry 299: 200 missing"]);
    // After a crash before 714 is committed, no server starts from that snapshot, so entry 715
    // follows a gap.
    let crashed = gap(&|records| {
        records.retain(|record| {
            record.kind != 3 || HardState::decode(&*record.data).unwrap().commit() < 714
        });
    });
    crashed.assert_found(Severity::Damaged, &["entry 715 follows entry 299: 415 missing"]);
    // There is no gap if the leader sent the entries as well as the snapshot.
    let sent = RewrittenWal::of("data-3.6", |records| {
        let position = entry_position(records, 300);
        records.insert(position, snapshot_record(714, 2));
    });
    assert_eq!(sent.verify().findings, []);
}

/// A server that needs the file fails with "failed to open backend". Other servers never open it.
#[test]
fn invalid_received_database_is_reported() {
    let changed = RewrittenWal::of("data-3.6", |_| ());
    let received = changed.folder.path().join("member/snap/00000000000002ca.snap.db");
    fs::copy(changed.folder.path().join(DB), &received).unwrap();
    changed.assert_found(Severity::Note, &["2ca.snap.db", "not installed yet"]);
    fs::write(&received, vec![0x5a; 20_000]).unwrap();
    changed.assert_found(Severity::Note, &["2ca.snap.db", "is invalid", "byte"]);
    changed.edit_db(b"consistent_index", b"consistent_index\0\0\0\0\0\0\0\x05");
    changed.assert_found(Severity::Damaged, &["2ca.snap.db", "is invalid", "byte"]);
}

#[test]
fn entry_kinds_use_the_numbers_of_raft() {
    assert_eq!(Entry::decode(&entry(1, 2, 3, b"").data).unwrap().kind, EntryKind::ConfChange);
}

/// Rewrites the v2 store and the ConfState of each `.snap` file, with a valid checksum.
fn rewrite_snaps(
    changed: &RewrittenWal,
    store: impl Fn(String) -> String,
    conf: impl Fn(u64) -> Vec<u8>,
) {
    for file in fs::read_dir(changed.folder.path().join("member/snap")).unwrap() {
        let path = file.unwrap().path();
        if path.extension().is_none_or(|extension| extension != "snap") {
            continue;
        }
        let snap = Snap::read(&path).unwrap();
        let json = store(String::from_utf8(snap.json().to_vec()).unwrap());
        let conf = conf(snap.conf_state.voters[0]);
        use Field::{Bytes, Number};
        let head = message(&[Bytes(1, &conf), Number(2, snap.index), Number(3, snap.term)]);
        let raft = message(&[Bytes(1, json.as_bytes()), Bytes(2, &head)]);
        let crc = crc32c::crc32c(&raft).into();
        fs::write(path, message(&[Number(1, crc), Bytes(2, &raft)])).unwrap();
    }
}

fn voter(id: u64) -> Vec<u8> {
    message(&[Field::Number(1, id)])
}

fn learner(id: u64) -> Vec<u8> {
    message(&[Field::Number(2, id)])
}

fn unchanged(store: String) -> String {
    store
}

fn without_members(store: String) -> String {
    let cut = store.replace("\"members\":", "\"memberz\":");
    assert_ne!(cut, store);
    cut
}

fn as_learners(store: String) -> String {
    let changed = store.replace("{\\\"peerURLs\\\"", "{\\\"isLearner\\\":true,\\\"peerURLs\\\"");
    assert_ne!(changed, store);
    changed
}

/// etcd 3.6.14 and 3.7.1 fail with "failed to update; member unknown". Up to 3.5, an empty bucket
/// is normal.
#[test]
fn database_without_members_is_damage_from_3_6() {
    for (stored, verdict, parts) in [
        (&b"storageVersioX3.6.0"[..], Severity::Note, "bucket members is missing"),
        (b"storageVersion3.6.0", Severity::Damaged, "bucket members is empty, so etcd 3.6"),
    ] {
        let changed = RewrittenWal::of("data-3.6", |_| ());
        changed.edit_db(b"storageVersion3.6.0", stored);
        // Renaming the bucket removes all members.
        changed.edit_db(b"members", b"memberz");
        changed.assert_found(verdict, &[parts]);
    }
}

/// The behavior of each release on a directory that it wrote with `--snapshot-count=50`:
///
/// ```text
///                        3.4.23, 3.5.1                  3.6.14                   3.7.1
///  db: a learner         serves                         serves                   "removed all voters"
///  ConfState: none       never ready                    never ready              serves
///  ConfState: foreign    never ready                    never ready              serves
///  ConfState: a learner  "removed all voters"           "removed all voters"     serves
///  store: no members     "failed to update; member      serves                   serves
///                        unknown"
///  store: a learner      never ready                    serves                   serves
/// ```
#[test]
fn membership_that_prevents_a_start_is_damage() {
    use Severity::{Damaged, Note};
    type Store = fn(String) -> String;
    type Conf = fn(u64) -> Vec<u8>;
    const SNAP: &str = "2ca.snap";
    const NO_LEARNER: (&[u8], &[u8]) = (b"", b"");
    const LEARNER: (&[u8], &[u8]) = (b"\"name\":\"snapped\"", b"\"isLearner\":true");
    // The database edit, the two `.snap` edits, the verdicts for 3.5 to 3.7, and the finding's
    // text.
    type Case<'c> = ((&'c [u8], &'c [u8]), Store, Conf, [Severity; 3], [&'c str; 2]);
    let cases: [Case<'_>; 6] = [
        (LEARNER, unchanged, voter, [Note, Note, Damaged], [DB, "has no voter (learner 9174"]),
        (NO_LEARNER, unchanged, |_| vec![], [Damaged, Damaged, Note], [SNAP, "expected a voter"]),
        (NO_LEARNER, unchanged, |_| voter(9), [Damaged, Damaged, Note], [SNAP, "found voter 9:"]),
        (NO_LEARNER, unchanged, learner, [Damaged, Damaged, Note], [SNAP, "found learner 9174"]),
        (NO_LEARNER, without_members, voter, [Damaged, Note, Note], [SNAP, "in the v2 store"]),
        (NO_LEARNER, as_learners, voter, [Damaged, Note, Note], [SNAP, "as a learner"]),
    ];
    for (version, stored) in
        [&b"storageVersioX3.6.0"[..], b"storageVersion3.6.0", b"storageVersion3.7.0"]
            .into_iter()
            .enumerate()
    {
        for ((from, to), store, conf, verdicts, parts) in cases {
            let changed = RewrittenWal::of("data-3.6", |_| ());
            changed.edit_db(b"storageVersion3.6.0", stored);
            if !from.is_empty() {
                changed.edit_db(from, to);
            }
            rewrite_snaps(&changed, store, conf);
            changed.assert_found(verdicts[version], &parts);
        }
        let changed = RewrittenWal::of("data-3.6", |_| ());
        changed.edit_db(b"storageVersion3.6.0", stored);
        rewrite_snaps(&changed, unchanged, voter);
        assert_eq!(changed.verify().findings, [], "an unchanged rewrite is sound");
    }
}

/// The WAL's membership changes apply on top of the `.snap` file, or from the first entry if there
/// is no such file.
#[test]
fn membership_changes_in_the_wal_decide_the_voters() {
    let own = 0x9174365267f7af9;
    let add = |kind, promote| {
        use Field::{Bytes, Number};
        let urls = "[\"http://127.0.0.1:1\"]";
        let context = format!("{{\"id\":{own},\"peerURLs\":{urls},\"isPromote\":{promote}}}");
        message(&[Number(2, kind), Number(3, own), Bytes(4, context.as_bytes())])
    };
    // The member is a learner in the `.snap` file, and a later entry promotes it.
    let changed = RewrittenWal::of("data-3.6", |records| {
        let at = entry_position(records, 716);
        records[at] = entry(1, 2, 716, &add(0, true));
    });
    rewrite_snaps(&changed, as_learners, learner);
    assert!(changed.verify().verdict() < Severity::Damaged, "{:#?}", changed.verify().findings);
    // The first entry adds the member as a learner, and no entry promotes it.
    let changed = RewrittenWal::of("data-3.6", |records| {
        let at = entry_position(records, 1);
        records[at] = entry(1, 1, 1, &add(3, false));
    });
    changed.without_snaps();
    changed.assert_found(
        Severity::Damaged,
        &["member/wal", "ConfState of index 0", "found learner 9174"],
    );
    // etcd 3.7 takes the members from the database, where this one is a voter.
    changed.edit_db(b"storageVersion3.6.0", b"storageVersion3.7.0");
    changed.assert_found(Severity::Note, &["ConfState of index 0", "found learner 9174"]);
}

/// etcd 3.6 and 3.7 fail with "changing major storage version is not supported", and also reject
/// 3.4.0. They start on 3.5.0.
#[test]
fn unsupported_storage_version_is_reported() {
    for (version, verdict) in [
        ("2.7.0", Some(Severity::Damaged)),
        ("3.4.0", Some(Severity::Damaged)),
        ("7.6.0", Some(Severity::Damaged)),
        ("3.9.0", Some(Severity::Unread)),
        ("4.0.0", Some(Severity::Unread)),
        ("3.5.0", None),
        ("3.8.0", None),
    ] {
        let changed = RewrittenWal::of("data-3.6", |_| ());
        changed.edit_db(b"storageVersion3.6.0", format!("storageVersion{version}").as_bytes());
        if let Some(verdict) = verdict {
            changed.assert_found(verdict, &[DB, &format!("storageVersion {version}")]);
        } else {
            assert_eq!(changed.verify().findings, [], "{version}");
        }
    }
}

/// Two sources disagree about a member's role. This is only a note, because the server still
/// starts.
#[test]
fn conflicting_member_roles_are_noted() {
    let changed = RewrittenWal::of("data-3.6", |_| ());
    changed.edit_db(b"\"name\":\"snapped\"", b"\"isLearner\":true");
    let parts =
        [DB, "member 9174365267f7af9: learner in bucket members, but voter in the ConfState"];
    changed.assert_found(Severity::Note, &parts);
    let report = members(changed.folder.path(), None, &Default::default()).unwrap();
    assert!(report.disagreements[0].contains("role: the database says learner, the .snap voter"));
    let changed = RewrittenWal::of("data-3.6", |_| ());
    rewrite_snaps(&changed, unchanged, |_| voter(9));
    let report = members(changed.folder.path(), None, &Default::default()).unwrap();
    assert_eq!(
        report.disagreements,
        [
            "member 9: role: the .snap file has no member in its store but voter in its conf state",
            "member 9174365267f7af9: role: the .snap file has voter in its store but no member in \
             its conf state",
        ]
    );
}

#[test]
fn buffered_hard_states_do_not_make_a_torn_write_corruption() {
    for (later_batch, verdict) in [(false, Severity::Torn), (true, Severity::Damaged)] {
        let changed = RewrittenWal::of("data-3.6", |records| {
            records.extend(vec![state(2, MEMBER_ID, 718); 60]);
            records.push(entry(0, 2, 719, b""));
            if later_batch {
                records.extend([state(2, MEMBER_ID, 719), entry(0, 2, 720, b"")]);
            }
        });
        let segment = changed.wal().join(SEGMENT);
        let mut bytes = fs::read(&segment).unwrap();
        // Zero the body of one of the hard states.
        let is_state = |at: &usize| bytes[*at..].starts_with(&[8, 3, 0x10]);
        let start = (bytes.len() - 1600..).step_by(8).find(is_state).unwrap();
        let length = usize::from(bytes[start - 8]);
        bytes[start..start + length].fill(0);
        fs::write(&segment, bytes).unwrap();
        changed.assert_found(verdict, &[SEGMENT]);
    }
}
