//! Combines a damaged database and its WAL into a new snapshot.
//!
//! ```text
//!  database   rows from trees and orphaned pages, and holes where the tree is lost
//!  combine    replays the WAL over them, from its first entry or from a point found by `align`
//!  infer      fills the remaining holes with the last logged write of each key
//!  history    compacts away whatever history is still inconsistent
//!  output     writes the snapshot and its SHA-256
//! ```
//! Database pages have no checksums. If any file is damaged, the result therefore counts as complete
//! only if the WAL reproduces it all. Each reason for doubt is a problem in the report.

mod align;
mod combine;
mod compare;
mod history;
mod infer;
mod output;
mod repair;
mod replay;
mod report;
mod run;

pub(super) use repair::{ensure_root, infer_auth_flag};
pub(crate) use report::{KeyList, Revisions, SalvageReport};
pub(crate) use run::salvage;
pub(super) use run::salvage_with;
