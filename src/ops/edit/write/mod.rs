//! Writes a plan in transactions, and records their revisions.

mod apply;
mod batches;
mod revisions;
mod writer;

pub(crate) use apply::Applier;
pub(crate) use revisions::Revisions;
pub(super) use writer::next_batch;
pub(crate) use writer::{Writer, Written};
