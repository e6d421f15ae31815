//! Assesses damaged data directories and recovers their data.
//!
//! - [`assess()`] decides whether a database and its WAL are sound.
//! - [`salvage()`] writes everything that is recoverable to a new snapshot.
//! - [`source`] opens and checks the input of a command that reads or rewrites keys.
//! - [`preflight`] checks the target of a restore.
//! - [`with_wal_history`] finds the writes that compaction removed from the database, and the
//!   request behind each change.
//! - [`overview`] summarizes an input that may be damaged.
//! - [`auth`] lists users and roles, and replaces a lost root password.
//!
//! The `database` and `log` readers continue past damage and record what they skipped. Nothing
//! here modifies its input.

mod assess;
mod attribution;
pub(crate) mod auth;
mod buckets;
mod database;
mod error;
mod input;
mod links;
mod log;
mod logged_requests;
mod matching;
pub(crate) mod overview;
pub(crate) mod preflight;
mod rows;
mod salvage;
mod scratch;
pub(crate) mod source;
mod sources;
mod span;
#[cfg(test)]
mod tests;
mod timeline;
pub(crate) mod v2_keys;
mod wal_history;

#[cfg(feature = "test-util")]
pub(crate) use assess::compare_with_wal;
pub use assess::verify;
pub(crate) use assess::{Depth, assess, assess_and_scan};
pub(crate) use attribution::{ReceivingMember, RequestAttribution, Unattributed};
pub(crate) use buckets::Buckets;
pub(crate) use database::read_buckets;
pub(crate) use error::Error;
pub(crate) use input::{RecoveryInput, SalvageBase};
pub(crate) use log::{Summary as WalSummary, WalIndex};
pub(crate) use logged_requests::{LoggedRequests, RequestedWrite};
pub(crate) use salvage::{
    ListedKey, ReportedKeys, RevisionRange, SalvageOptions, SalvageReport, UncommittedWrite,
    infer_auth_flag, salvage,
};
pub(crate) use sources::MAX_BASES;
pub(crate) use timeline::RequestKind;
pub(crate) use wal_history::{WalChange, WalHistory, WalUse, with_wal_history};
