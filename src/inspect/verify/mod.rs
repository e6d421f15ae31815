//! Checks a data directory or one of etcd's files for damage.
//!
//! [`verify`] reports every finding with its file and offset. It never modifies its input.
//!
//! | input | checks |
//! |---|---|
//! | database or snapshot | SHA-256, page structure, an outdated root page, rows, key history, leases, users and roles |
//! | WAL segment | frames, checksums, entry order and requests |
//! | `.snap` file | checksum and v2 store |
//! | data directory | all of the above, that indexes and membership agree between files, and that rows equal their WAL entries |
//!
//! These are the checks of `ekutl verify`.
//!
//! The database of a running server is copied before the WAL is read. In the other order, the server
//! could apply more entries between the two reads, and the WAL would appear to lack them.
//!
//! # Examples
//!
//! ```no_run
//! use etcdkit::inspect::Opening;
//! use etcdkit::inspect::verify::{Severity, verify};
//!
//! let report = verify("backup.db".as_ref(), None, None, &Opening::default())?;
//! if report.verdict() == Severity::Damaged {
//!     for finding in &report.findings {
//!         eprintln!("{finding}");
//!     }
//! }
//! # Ok::<(), etcdkit::inspect::verify::VerifyError>(())
//! ```

mod cross_check;
mod database;
mod findings;
mod history;
mod key_scan;
mod report;
mod rows;
mod run;
mod single_file;
mod voters;
mod zeros;

// Some checks need the recovery code, so the function is defined a layer higher.
pub use crate::recovery::verify;
pub(crate) use cross_check::StartFiles;
pub(crate) use database::find_wrong_hash;
pub(crate) use findings::FindingCause;
pub(crate) use key_scan::KeyScan;
pub use report::{As, DatabaseFacts, Finding, Kind, LogFacts, Place, Report, Severity};
pub use run::VerifyError;
pub(crate) use run::{Examination, MatchWal, examine};
pub(crate) use zeros::{ZeroScan, Zeros};
