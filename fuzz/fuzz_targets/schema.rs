//! Fuzzes the bucket row decoders.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| etcdkit::testing::fuzzing::schema(bytes));
