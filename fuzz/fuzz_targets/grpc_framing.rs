//! Fuzzes the server's gRPC framing.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| etcdkit::testing::fuzzing::grpc_framing(bytes));
