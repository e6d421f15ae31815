//! Diagnoses a live cluster without changing it.
//!
//! [`survey()`] collects facts from all members concurrently. [`diagnose`] turns the facts into
//! findings, and does no I/O.
//!
//! The advice follows three rules:
//!
//! - A member's data is wrong only if a majority agrees on other data. An alarm is not proof.
//! - A report has at most one plan that removes members, and that plan keeps the quorum.
//! - Compaction is not advised if defragmentation suffices, or if the members' data may differ.

mod checks;
mod client_urls;
mod compare;
mod finding;
mod integrity;
mod membership;
mod peers;
mod space;
mod survey;
#[cfg(test)]
mod tests;
mod upgrade;

pub(crate) use checks::diagnose;
pub(crate) use finding::{Command, Finding, Severity};
pub(crate) use survey::{Member, Survey, SurveyOptions, survey};
pub(crate) use upgrade::Release;
#[cfg(test)]
pub(crate) use upgrade::removed_flag_names;
