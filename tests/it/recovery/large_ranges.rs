//! Many deletes of one range or lease, in a WAL that does not reach the cluster's first write.

use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::{AlarmRequest, LeaseGrantRequest, LeaseRevokeRequest, PutRequest};
use etcdkit::testing::server::WriteRequest;

use super::workspace::{DB, Workspace, compact, delete, guarded, pairs};
use crate::support::assertions::assert_has;
use crate::support::node::put;
use crate::support::requests;

const ROUNDS: usize = 500;
const BATCH: usize = 12;
/// Recording every key for each delete takes about twice this many kB.
const MEMORY_LIMIT: &str = "ulimit -d 100000";
/// Reads the database without another comparison with its WAL.
const STORED: &str = "data --replay=false";

/// Returns a restored directory at revision 2, whose server has then taken these requests.
fn restored(requests: impl IntoIterator<Item = WriteRequest>) -> Workspace {
    let work = Workspace::serving([put("color", "green")]);
    work.expect(0, "ekutl snapshot restore data --data-dir new && rm -r data && mv new data");
    work.serve(requests);
    work
}

/// Writes new keys under `q/a/` and `q/b/` in each round, and then sends the round's deletes.
fn rounds(lease: i64, deletes: impl Fn(usize) -> Vec<WriteRequest>) -> Vec<WriteRequest> {
    let mut all = Vec::new();
    for round in 0..ROUNDS {
        if lease != 0 {
            all.push(WriteRequest::LeaseGrant(LeaseGrantRequest { id: lease, ttl: 9000 }));
        }
        let puts = (0..BATCH).map(|n| {
            let key = format!("q/{}/{round}-{n}", ["a", "b"][n % 2]);
            Request::RequestPut(PutRequest { lease, ..requests::put(&key, "job") })
        });
        all.push(WriteRequest::Txn(Box::new(requests::txn(puts))));
        all.extend(deletes(round));
    }
    all
}

fn clear() -> WriteRequest {
    delete("q/", "q0")
}

fn revoke() -> WriteRequest {
    WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 1 })
}

/// Raises and clears an alarm. Without rows, nothing then proves that an earlier request succeeded.
fn alarm() -> [WriteRequest; 2] {
    [1, 2].map(|action| WriteRequest::Alarm(AlarmRequest { action, member_id: 1, alarm: 1 }))
}

/// Compacts the revisions of [`rounds`] with one delete each, and writes more keys.
fn compacted() -> impl Iterator<Item = WriteRequest> {
    let later = (0..20).map(|n| put(&format!("later/{n}"), &format!("value-{n}-")));
    [compact(2 + 2 * ROUNDS as i64)].into_iter().chain(later)
}

#[track_caller]
fn assert_is_sound_within_the_limit(work: &Workspace) {
    let verdict = work.expect(0, &format!("{MEMORY_LIMIT}; ekutl verify data")).stdout;
    assert_has(&verdict, "sound");
    work.expect(0, &format!("{MEMORY_LIMIT}; ekutl salvage data --out out.db"));
    assert_eq!(work.keys("out.db"), work.keys(STORED));
}

#[test]
fn deletes_of_nested_and_overlapping_ranges_need_little_memory() {
    let deletes = |round| match round % 3 {
        0 => vec![clear()],
        1 => vec![delete("q/a/", "q/a0"), delete("q", "r")],
        _ => vec![delete("q/", "q/b/5"), delete("q/a/5", "\0")],
    };
    assert_is_sound_within_the_limit(&restored(rounds(0, deletes)));
}

#[test]
fn revocations_of_one_lease_need_little_memory() {
    assert_is_sound_within_the_limit(&restored(rounds(1, |_| vec![revoke()])));
}

#[test]
fn changed_value_is_found_after_compacted_deletes_with_an_unknown_outcome() {
    let writes = rounds(0, |_| vec![guarded(0, clear())]);
    let work = restored(writes.into_iter().chain(alarm()).chain(compacted()));
    assert_is_sound_within_the_limit(&work);
    work.edit_at(DB, b"value-15-", |db, at| db[at] ^= 1);
    let found = work.expect(1, "ekutl verify data").stdout;
    assert_has(&found, "key \"later/15\": the row differs from its WAL entry");
}

#[test]
fn likely_deletes_remove_their_keys_without_a_database() {
    let work = restored(rounds(0, |_| vec![clear()]).into_iter().chain([put("q/a/last", "job")]));
    let expected = work.keys(STORED);
    work.expect(0, &format!("rm {DB}"));
    work.salvage(1, "data");
    // The first key is older than the WAL.
    assert_eq!(pairs(&work.keys("out.db")), pairs(&expected)[1..]);
}

#[test]
fn limit_of_the_comparison_stops_no_other_command() {
    let work =
        restored(rounds(1, |_| vec![revoke()]).into_iter().chain(alarm()).chain(compacted()));
    let limit = "the comparison with the WAL is incomplete from entry";
    let verdict = work.expect(2, &format!("{MEMORY_LIMIT}; ekutl verify data")).stdout;
    assert_has(&verdict, "cannot tell");
    assert_has(&verdict, limit);

    let read = work.expect(0, "ekutl get color data");
    assert_eq!(read.stdout, "color\ngreen\n");
    assert_has(&read.stderr, limit);
    let history = work.expect(0, "ekutl history q/a/7-0 --from-wal data");
    assert_has(&history.stderr, "too many deletes of the same keys have an unknown outcome");

    let keys = work.keys(STORED);
    work.salvage(0, "data");
    work.expect(0, "ekutl snapshot restore data --data-dir new && ekutl defrag --data-dir data");
    for copy in ["out.db", "new", STORED] {
        assert_eq!(work.keys(copy), keys, "{copy}");
    }
}
