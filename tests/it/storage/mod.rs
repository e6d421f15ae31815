//! Tests of the file formats and the store.

mod bolt;
mod bolt_check;
mod bolt_multi_get;
mod bolt_write;
mod fuzzed;
mod snap_write;
mod store;
mod wal;
mod wal_damaged;
mod wal_replay;
mod wal_write;
