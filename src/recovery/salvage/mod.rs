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
//! Database pages have no checksums. If any file is damaged, the result therefore counts as
//! complete only if checksummed input reproduces it all.
//!
//! # Invariants
//!
//! A WAL entry records neither its outcome nor its revision. `recovery::timeline` replays the WAL
//! on a partly known state, and keeps what is proven apart from what is a guess.
//!
//! - **Healthy input.** A healthy input comes out unchanged, with exit code 0, whatever its
//!   history.
//! - **Intact rows.** A guess never replaces or deletes an intact row of the input. Only an exact
//!   replay from a known index may. A later write is applied over such a row only if the row is
//!   outdated whether or not the write's comparison held. Nothing is matched across a gap in the WAL.
//! - **More sources.** Adding a source never makes the result worse than the database alone: every
//!   row that was right stays. An old backup can still bring back a deleted key from a lost page,
//!   and that key is named.
//! - **More evidence.** A put that the WAL alone recovers is also recovered with a damaged database
//!   or a backup. There are three exceptions, and each names the key. An intact row of the input
//!   outranks a guess. More rows can change a guess about a comparison or a later request. A put in
//!   a range that the tree has mostly compacted counts as probably deleted.
//! - **Named doubt.** Every key that the inputs show may be wrong is named, including keys behind a
//!   comparison that cannot be evaluated. Loss that cannot be named is reported as a revision
//!   range. The report never says "none known to be lost" if the WAL shows that the tree lacks
//!   rows.
//! - **Disagreement.** A disagreement between sources is always reported. A reading that proves
//!   less, or a source that may be older, never cancels a disagreement or a warning.
//!
//! Two assumptions remain. Three consecutive rows that match the WAL show that the last of them was
//! written by it. Lost entries did not raise an alarm or change a permission, unless another entry
//! suggests so; the keys that depend on this are named.
//!
//! # Known limits
//!
//! - The estimate assumes that the lost pages resembled the readable ones.
//! - A changed byte in the first eight rows that the WAL wrote can need a backup to be found.
//! - If etcd kept writing to outdated pages, a valid backup that the WAL does not reach can be
//!   rejected.
//! - A continuous backup can lack a lease without keys. A put with an unknown lease is applied and
//!   named. If etcd rejected it, the later revisions are too high.

mod assemble;
mod estimate;
mod hidden_keys;
mod history;
mod implausible;
mod output;
mod problems;
mod repair;
mod report;
mod run;
mod uncommitted;
mod verdict;

pub(super) use repair::ensure_root;
pub(crate) use repair::infer_auth_flag;
pub(crate) use report::{ListedKey, ReportedKeys, RevisionRange, SalvageReport};
pub(super) use run::salvage_with;
pub(crate) use run::{SalvageOptions, salvage};
pub(crate) use uncommitted::UncommittedWrite;
