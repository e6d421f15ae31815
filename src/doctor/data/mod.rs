//! Turns an assessment into a prediction, a risk assessment and commands to run.
//!
//! [`diagnose`] looks at one input. [`compare_members`] looks at several members of one cluster.
//!
//! The doctor advises a defragmentation or a compaction only if the assessment passed. It promises
//! no loss only if every quorum holds the highest committed index. No advice discards history while
//! a smaller step suffices.

pub(super) mod advice;
mod causes;
mod comparison;
mod comparison_advice;
pub(super) mod connection;
pub(super) mod diagnosis;
mod divergence;
pub(super) mod evidence;
mod live_keys;
mod logged_writes;
pub(super) mod misplaced;
pub(super) mod process;
mod ranking;
pub(super) mod rebuild;
mod risk;
mod start;
pub(crate) mod subject;
mod v2;
mod wal_content;
mod warnings;

pub(crate) use comparison::{ClusterDiagnosis, compare_members};
pub(crate) use diagnosis::diagnose;
pub(crate) use v2::V2Content;
