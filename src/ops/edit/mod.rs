//! Changes many keys without overwriting what other clients write.
//!
//! `copy`, `revert` and `import` read the cluster and produce a [`Plan`]. Every [`Change`] enters
//! the plan through a [`Review`], which finds its [`Risk`]s. A change records the mod revisions of
//! its keys. The [`Writer`] applies it only if those revisions are still current, so the review
//! holds for the values that are replaced.
//!
//! The plan is finished before the first write. A retry never compares with a newer revision. Only
//! an import without `--prune` plans a rejected change again, with a new review.

mod apply;
mod batches;
mod change;
mod cluster_owners;
mod copy;
mod cover;
mod coverage;
mod cutoff;
mod encryption;
mod error;
mod import;
mod lineage;
mod locks;
mod object_review;
mod origin;
mod orphans;
mod plan;
mod revert;
mod review;
mod revisions;
mod risk;
mod summary;
mod survey;
mod undo;
mod volumes;
mod writer;

pub(crate) use apply::Applier;
pub(crate) use change::{Action, Change};
pub(crate) use copy::{CopyOptions, plan_copy};
use cover::Cover;
pub(crate) use cover::common_prefix;
pub(crate) use coverage::Coverage;
pub(crate) use cutoff::Cutoff;
pub(crate) use encryption::Unreadable;
pub(crate) use error::EditError;
pub(crate) use import::{Import, Prune};
pub(crate) use lineage::Lineage;
pub(crate) use origin::{Mismatch, find_mismatch, read_at};
pub(crate) use plan::Plan;
pub(crate) use revert::{Revert, plan_revert};
pub(crate) use review::{Review, ReviewOptions};
pub(crate) use revisions::Revisions;
pub(crate) use risk::Risk;
pub(crate) use summary::Summary;
pub(crate) use undo::{Undo, Undone};
pub(crate) use volumes::{Exposure, VolumesAtRisk};
pub(crate) use writer::{Writer, Written};
