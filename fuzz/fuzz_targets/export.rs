//! Fuzzes the export file reader.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| etcdkit::testing::fuzzing::export(bytes));
