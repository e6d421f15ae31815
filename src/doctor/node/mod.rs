//! Diagnoses a member on its node, from its settings, certificates, host, data and log.
//!
//! The files show the present, and the log shows the past. The checks of the files therefore run
//! first. A logged failure becomes a cause only if none of them explains it, and if nothing shows
//! that it is over. A value that is unknown is never a fault: its checks are listed as skipped.
//! Whatever the log shows about the present is at least a warning.

mod access;
mod answer;
mod certificates;
mod diagnosis;
mod directories;
mod failure;
mod findings;
mod flags;
mod host;
mod identity;
mod listeners;
mod log;
mod lost_data;
mod member;
mod membership;
mod open_files;
mod peers;
mod pod;
pub(super) mod presence;
mod process;
mod procfs;
pub(super) mod reissue;
mod runtime;
mod slowness;
mod supervisor;
mod unexplained;
mod unit;

pub(crate) use answer::{MemberAnswer, MemberReply, RequestOutcome};
pub(crate) use diagnosis::{NodeEvidence, NodeReport, diagnose_node};
pub(crate) use identity::ClusterSummary;
