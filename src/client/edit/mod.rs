//! Changes many keys without overwriting what other clients write.
//!
//! `copy` and `revert` read the cluster at one revision and produce a [`Plan`]. Each [`Change`]
//! records the mod revisions of its keys. The [`Writer`] applies a change only if those revisions
//! are still current.

mod batches;
mod change;
mod copy;
mod cutoff;
mod error;
mod import;
mod lineage;
mod plan;
mod revert;
mod summary;
mod writer;

pub(crate) use change::{Action, Change};
pub(crate) use copy::{CopyOptions, plan_copy};
pub(crate) use cutoff::Cutoff;
pub(crate) use error::EditError;
pub(crate) use import::{ImportOptions, import};
pub(crate) use lineage::Lineage;
pub(crate) use plan::Plan;
pub(crate) use revert::{Revert, RevertOptions, plan_revert};
pub(crate) use summary::Summary;
pub(crate) use writer::Writer;
