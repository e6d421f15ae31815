//! The catalog of what can go wrong with etcd. Both doctors and `ekutl logs` name these causes.
//!
//! `CONTRIBUTING.md` says how to add one.

mod catalog;
mod entry;

pub(crate) use catalog::CauseId;
pub(crate) use entry::CauseGroup;
#[cfg(test)]
pub(crate) use entry::Reference;
