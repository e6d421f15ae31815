//! Writes a plan in transactions, and records their revisions.

mod apply;
mod batches;
mod revisions;
mod writer;

pub(crate) use apply::PlanApplier;
pub(crate) use revisions::RevisionSet;
pub(super) use writer::next_batch;
pub(crate) use writer::{EditWriter, WrittenRevisions};
