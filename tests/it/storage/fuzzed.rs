//! Runs each fuzz target a bounded number of times, on random bytes and on mutated files.

use etcdkit::testing::fuzzing;
use proptest::prelude::*;

use crate::support::effort::quick_or_long;
use crate::support::fixtures::read_fixture;

/// One mutation of a file.
#[derive(Debug, Clone)]
enum Change {
    Set(usize, u8),
    Number(usize, u64),
    Zero(usize, usize),
    Move(usize, usize, usize),
    Cut(usize),
}

fn change() -> impl Strategy<Value = Change> {
    let numbers = prop_oneof![
        Just(u64::MAX),
        Just(1 << 56),
        Just(1 << 40),
        Just(0xffff_ffff),
        0..300u64,
        any::<u64>()
    ];
    prop_oneof![
        4 => (any::<usize>(), any::<u8>()).prop_map(|(at, byte)| Change::Set(at, byte)),
        3 => (any::<usize>(), numbers).prop_map(|(at, number)| Change::Number(at, number)),
        1 => (any::<usize>(), 1..5000usize).prop_map(|(at, length)| Change::Zero(at, length)),
        1 => (any::<usize>(), any::<usize>(), 1..5000usize)
            .prop_map(|(from, to, length)| Change::Move(from, to, length)),
        1 => any::<usize>().prop_map(Change::Cut),
    ]
}

fn apply(bytes: &mut Vec<u8>, change: &Change) {
    let length = bytes.len();
    if length == 0 {
        return;
    }
    match *change {
        Change::Set(at, byte) => bytes[at % length] = byte,
        Change::Number(at, number) => {
            // Length fields and page IDs are aligned to 4 bytes.
            let at = (at % length) & !3;
            for (place, byte) in bytes[at..].iter_mut().zip(number.to_le_bytes()) {
                *place = byte;
            }
        }
        Change::Zero(at, count) => {
            let at = at % length;
            let end = (at + count).min(length);
            bytes[at..end].fill(0);
        }
        Change::Move(from, to, count) => {
            let (from, to) = (from % length, to % length);
            let count = count.min(length - from).min(length - to);
            bytes.copy_within(from..from + count, to);
        }
        Change::Cut(at) => bytes.truncate(at % length),
    }
}

/// Runs `body` on mutated copies of fixtures.
fn mutate_fixtures(files: &[&str], cases: u32, body: fn(&[u8])) {
    let files: Vec<Vec<u8>> = files.iter().map(|name| read_fixture(name)).collect();
    mutate(&files, cases, body);
}

fn mutate(files: &[Vec<u8>], cases: u32, body: fn(&[u8])) {
    let cases = quick_or_long(cases / 5, cases);
    let config = ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() };
    let mut runner = proptest::test_runner::TestRunner::new(config);
    let input = (0..files.len(), prop::collection::vec(change(), 1..6));
    runner
        .run(&input, |(file, changes)| {
            let mut bytes = files[file].clone();
            changes.iter().for_each(|change| apply(&mut bytes, change));
            body(&bytes);
            Ok(())
        })
        .unwrap();
}

#[test]
fn mutated_databases_do_not_panic() {
    mutate_fixtures(
        &["bolt/compacted-3.6.14.snapshot.db", "data-3.7/member/snap/db"],
        3000,
        fuzzing::bolt,
    );
}

#[test]
fn mutated_wal_segments_do_not_panic() {
    let first = "member/wal/0000000000000000-0000000000000000.wal";
    mutate_fixtures(
        &[&format!("data-3.7/{first}"), &format!("data-3.5/{first}")],
        1500,
        fuzzing::wal,
    );
}

#[test]
fn mutated_snap_files_do_not_panic() {
    mutate_fixtures(
        &["data-3.6/member/snap/0000000000000002-00000000000002ca.snap"],
        300,
        fuzzing::snap,
    );
}

#[test]
fn mutated_transactions_do_not_panic() {
    let lines = b"mod(\"a\\x00\") > \"0\"\n\nput a \"b c\" --lease=1f\n\nget a --prefix\n\n";
    mutate(&[lines.to_vec()], 500, fuzzing::txn);
}

#[test]
fn mutated_kubernetes_values_do_not_panic() {
    let pod =
        b"k8s\0\x0a\x09\x0a\x02v1\x12\x03Pod\x12\x0c\x0a\x03\x0a\x01a\x12\x05\x12\x03\x0a\x01c";
    let cbor = b"\xd9\xd9\xf7\xa2\x44kind\x41A\x44spec\x82\x01\xf9\x3e\x00";
    mutate(&[pod.to_vec(), cbor.to_vec()], 500, fuzzing::kubernetes);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    #[test]
    fn random_bytes_do_not_panic(bytes in prop::collection::vec(any::<u8>(), 0..600)) {
        fuzzing::bolt(&bytes);
        fuzzing::wal(&bytes);
        fuzzing::snap(&bytes);
        fuzzing::schema(&bytes);
        fuzzing::grpc_framing(&bytes);
        fuzzing::hpack(&bytes);
        fuzzing::txn(&bytes);
        fuzzing::kubernetes(&bytes);
        fuzzing::export(&bytes);
        fuzzing::server_log(&bytes);
    }
}
