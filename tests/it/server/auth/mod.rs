//! Tests of `server::auth`.
