//! A server that runs inside a Rust program.
