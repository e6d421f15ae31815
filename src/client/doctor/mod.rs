//! Diagnoses a live cluster without changing it.
//!
//! [`survey()`] collects facts from all members concurrently. [`diagnose`] turns them into findings,
//! and does no I/O.

mod checks;
mod finding;
mod prometheus;
mod survey;
#[cfg(test)]
mod tests;

pub(crate) use checks::diagnose;
pub(crate) use finding::{Finding, Fix, Severity};
pub(crate) use survey::{Member, Survey, survey};
