//! Analyzes a running cluster, and exports and imports its keys.
//!
//! The client handle's time limit applies to each request, not to a whole analysis.

mod error;
mod export;
mod history;
mod import;
mod scan;
mod top;

pub(crate) use error::AnalysisError;
pub(crate) use export::export;
pub(crate) use history::key_history;
pub(crate) use import::{ImportOptions, ImportSummary, import};
pub(crate) use top::{LiveTop, top, watch_writes};
