//! Tests of the file formats and the store.

pub(crate) mod bolt;
pub(crate) mod bolt_check;
pub(crate) mod bolt_multi_get;
pub(crate) mod bolt_write;
pub(crate) mod fuzzed;
pub(crate) mod snap_write;
pub(crate) mod store;
pub(crate) mod wal;
pub(crate) mod wal_damaged;
pub(crate) mod wal_replay;
pub(crate) mod wal_write;
