//! Combines the input and its bases into one set of rows and one sequence of WAL entries.
//!
//! A row and a committed entry never change, so the sources of one cluster can only differ in what
//! they still have. Any other difference is corruption, or a base from another history.

mod base;
mod combine;
mod coverage;
mod logs;
mod members;
mod overlap;
mod position;
mod trust;
mod writes;

pub(super) use combine::CombinedSources;
pub(crate) use combine::MAX_BASES;
pub(super) use coverage::TreeCoverage;
pub(super) use logs::Logs;
