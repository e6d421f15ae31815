//! Plans the changes of each command, and finds the evidence of a wrong input.

mod copy;
mod cover;
mod coverage;
mod import;
mod lineage;
mod moves;
mod origin;
mod revert;
mod states;
mod undo;

pub(crate) use copy::{CopyOptions, plan_copy};
pub(crate) use cover::common_prefix;
pub(crate) use coverage::PlanCoverage;
pub(crate) use import::{Import, Prune};
pub(crate) use lineage::KeyLineage;
pub(crate) use origin::{BackupMismatch, find_mismatch, read_at};
pub(crate) use revert::{Revert, plan_revert};
pub(crate) use undo::{Undo, Undone};
