//! Snapshots, backups, hashes and automatic compaction.

pub(crate) mod auto_compact;
pub(crate) mod backup;
pub(crate) mod hashes;
pub(crate) mod snapshot;
pub(crate) mod workers;
