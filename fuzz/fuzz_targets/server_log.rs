//! Fuzzes the reader of server logs.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| etcdkit::testing::fuzzing::server_log(bytes));
