//! Continuous backup, and restore to any revision or time.
//!
//! ```text
//!  cluster -> record -> storage -> catalog -> select -> restore -> snapshot
//!                                     \-> list, verify, prune
//! ```
//!
//! docs/reference/formats/backup.md specifies the stored files.
//!
//! # Invariants
//!
//! - **Chains are independent.** An unreadable chain affects only itself. `prune` counts only
//!   restorable chains, keeps the last chain of a replaced cluster or a longer earlier history, and
//!   harms nothing if it may not delete.
//! - **A gap is only what is lost.** A chain restores every revision that its snapshot has.
//! - **Encryption lies beneath the recorder.** Only `keyring` encodes and decodes encrypted files.
//!   A missing identity is never damage, and a location never returns to plaintext.
//! - A change file holds whole, consecutive revisions and the SHA-256 of its predecessor. It is
//!   never overwritten.

mod catalog;
mod chain;
mod error;
mod format;
mod incident;
mod input;
mod kept_snapshot;
mod keyring;
mod leftovers;
mod list;
mod monitor;
mod prune;
pub(crate) mod record;
mod restore;
mod retention;
mod rows;
mod select;
mod storage;
mod time;
mod verify;
mod write_times;

pub(crate) use catalog::BackupCatalog;
pub(crate) use error::Error;
pub(crate) use incident::IncidentSummary;
pub(crate) use input::{ChosenChain, is_backup, open_input, split_location};
pub(crate) use kept_snapshot::{KeptRank, ReplacedSnapshot, is_much_larger};
pub(crate) use keyring::BackupKeyring;
pub(crate) use list::BackupListing;
pub(crate) use restore::RestoreOptions;
pub(crate) use retention::BackupRetention;
pub(crate) use select::RestorePoint;
pub(crate) use storage::{RemoteFile, StorageEnvironment, is_url, reject_remote_path};
pub(crate) use time::BackupTime;
pub(crate) use write_times::{WritePeriod, WriteTimes};

/// Receives the finished and the total number of bytes.
type OnProgress<'a> = &'a dyn Fn(u64, u64);
