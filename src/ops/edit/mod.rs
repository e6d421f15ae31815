//! Changes many keys without overwriting what other clients write.
//!
//! The `planners` of `cp`, `mv`, `revert` and `import` read the cluster and produce an
//! [`EditPlan`].
//! Every [`KeyEdit`] enters the plan through a [`Review`], which finds its [`EditRisk`]s. A change
//! records the mod revisions of its keys. The [`EditWriter`] applies it only if those revisions are
//! still current, so the review holds for the values that are replaced.
//!
//! The plan is finished before the first write. A retry never compares with a newer revision. Only
//! an import without `--prune` plans a rejected change again, with a new review.
//!
//! A value just under `--max-request-bytes` may not fit in a transaction. Of the editing commands,
//! only `import --overwrite` can write it.

mod change;
mod error;
mod plan;
mod planners;
mod review;
mod summary;
mod write;

pub(crate) use change::{EditAction, KeyEdit};
pub(crate) use error::EditError;
pub(crate) use plan::EditPlan;
pub(crate) use planners::{
    BackupMismatch, CopyOptions, Import, KeyLineage, PlanCoverage, Prune, Revert, Undo, Undone,
    common_prefix, find_mismatch, plan_copy, plan_revert, read_at,
};
pub(crate) use review::{
    Cutoff, EditRisk, Exposure, Goal, Review, ReviewOptions, Traces, UnreadableValue, VolumesAtRisk,
};
pub(crate) use summary::EditSummary;
pub(crate) use write::{EditWriter, PlanApplier, RevisionSet, WrittenRevisions};
