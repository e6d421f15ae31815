//! Fuzzes the server's HPACK rewriter.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| etcdkit::testing::fuzzing::hpack(bytes));
