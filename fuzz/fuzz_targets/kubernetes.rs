//! Fuzzes the Kubernetes decoder.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| etcdkit::testing::fuzzing::kubernetes(bytes));
