//! Diagnoses a live cluster without changing a key.
//!
//! [`survey()`] collects facts from all members concurrently. [`diagnose`] turns the facts into
//! findings, and does no I/O. If no member answers, [`explain_outage`] reports what the ports show.
//!
//! An `ok` finding states only what was checked, and names the members that were not.
//!
//! The advice follows three rules:
//!
//! - A member's data is wrong only if a majority agrees on other data. An alarm is not proof.
//! - A report has at most one plan that removes members, and that plan keeps the quorum.
//! - Compaction is not advised if defragmentation suffices, or if the members' data may differ.

mod activity;
mod certificates;
mod checks;
mod client_urls;
mod compare;
mod disk;
mod downgrade;
mod finding;
mod for_repair;
mod gateway;
mod integrity;
mod membership;
mod metrics;
mod outage;
mod peer_certificates;
mod peers;
mod ports;
mod reachability;
mod readiness;
mod revision;
mod space;
mod survey;
#[cfg(test)]
pub(super) mod tests;
mod upgrade;
mod versions;

pub(crate) use certificates::LocalCertificates;
pub(crate) use checks::{ClusterCheck, diagnose, most_urgent, urgency};
pub(crate) use compare::HashPolicy;
pub(crate) use finding::ClusterFinding;
pub(crate) use outage::explain_outage;
pub(crate) use revision::check_revision;
pub(crate) use survey::{ClusterSurvey, SurveyOptions, SurveyedMember, survey};
