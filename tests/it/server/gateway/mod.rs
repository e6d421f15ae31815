//! Tests of `server::gateway`.
