//! Analyzes a running cluster, and exports and imports its keys.
//!
//! The client handle's time limit applies to each request, not to a whole analysis.

#[cfg(feature = "browse")]
pub(crate) mod browse;
mod churn;
mod error;
mod history;
mod import;
mod scan;
mod source;

pub(crate) use churn::watch_writes;
pub(crate) use error::AnalysisError;
pub(crate) use import::{ImportOptions, ImportSummary, import};
pub(crate) use source::ClusterSource;
