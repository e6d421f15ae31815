//! Combines a damaged database, its WAL and any bases into a new snapshot.
//!
//! ```text
//!  sources    the rows of all databases, and the entries of all WALs
//!  timeline   what each entry did, with proofs kept apart from guesses
//!  verdict    the final state of each key, and the list that names it if it may be wrong
//!  assemble   the rows that give those states
//!  history    compacts away whatever history is still inconsistent
//!  estimate   about how many keys are lost
//!  output     writes the snapshot and its SHA-256
//! ```
//! `docs/architecture.md` states the invariants. Database pages have no checksums. If any file is
//! damaged, the result therefore counts as complete only if checksummed input reproduces it all.

mod assemble;
mod estimate;
mod hidden_keys;
mod history;
mod output;
mod problems;
mod repair;
mod report;
mod run;
mod uncommitted;
mod verdict;

pub(super) use repair::{ensure_root, infer_auth_flag};
pub(crate) use report::{KeyList, ListedKey, Revisions, SalvageReport};
pub(super) use run::salvage_with;
pub(crate) use run::{SalvageOptions, salvage};
pub(crate) use uncommitted::UncommittedWrite;
