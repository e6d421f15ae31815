//! Tests of `server::concurrency`.
