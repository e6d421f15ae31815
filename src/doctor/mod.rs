//! Finds out what is wrong with a cluster or a member, and recommends a repair.
//!
//! | Module | Job |
//! |---|---|
//! | [`cluster`] | Asks a running cluster, for `ekctl doctor` |
//! | [`data`] | Judges data directories and snapshots, for `ekutl doctor` |
//! | [`node`] | Adds a member's settings, certificates, host and log to that judgment |
//! | [`repair`] | Writes the steps that both doctors print |
//!
//! None of them changes anything. Every cause is a [`DoctorFinding`], and every repair is a
//! [`repair::Procedure`]. The other modules hold the rules that several checks use, and do no I/O.

mod agreement;
mod certificate;
pub(crate) mod cluster;
pub(crate) mod data;
mod diagnosis;
mod elections;
mod finding;
#[cfg(test)]
mod model;
pub(crate) mod node;
pub(crate) mod repair;
pub(crate) mod upgrade;

pub(crate) use diagnosis::Diagnosis;
pub(crate) use finding::{DoctorFinding, DoctorSeverity, StartForecast};
