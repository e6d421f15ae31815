//! Fuzzes the parsers of `ekctl txn`.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| etcdkit::testing::fuzzing::txn(bytes));
