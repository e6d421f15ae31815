//! Tests of `server::embedded`.
