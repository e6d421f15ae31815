//! Continuous backup, and restore to any revision or time.
//!
//! ```text
//!  cluster -> record -> storage -> catalog -> select -> restore -> snapshot
//!                                     \-> list, verify, prune
//! ```
//!
//! docs/formats/backup.md specifies the stored files.

mod catalog;
mod chain;
mod error;
mod format;
mod incident;
mod input;
mod keyring;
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

pub(crate) use catalog::Backup;
pub(crate) use error::Error;
pub(crate) use incident::IncidentSummary;
pub(crate) use input::{Choice, is_backup, open_input, split_location};
pub(crate) use keyring::Keyring;
pub(crate) use list::Listing;
pub(crate) use restore::RestoreOptions;
pub(crate) use retention::Retention;
pub(crate) use select::Target;
pub(crate) use storage::{Environment, RemoteFile, is_url};
pub(crate) use time::Time;
pub(crate) use write_times::{WritePeriod, WriteTimes};

/// Receives the finished and the total number of bytes.
type OnProgress<'a> = &'a dyn Fn(u64, u64);
