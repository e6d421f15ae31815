//! Analyzes a running cluster.
//!
//! The `Client`'s timeout applies to each request, not to a whole analysis.

mod access;
#[cfg(feature = "browse")]
pub(crate) mod browse;
mod churn;
mod deleted_values;
mod error;
mod history;
mod leases;
mod load;
mod lookahead;
mod merged_watch;
mod recent;
mod replay;
mod scan;
mod source;
mod watch_group;

pub(crate) use access::readable_keys;
pub(crate) use churn::watch_writes;
pub(crate) use error::AnalysisError;
pub(crate) use history::{deleted_between, visit_changes, visit_deletions};
pub(crate) use leases::granted_ttls;
pub(crate) use load::{LongReplay, MAX_SHORT_REPLAY, long_replay_warning};
pub(crate) use merged_watch::MergedWatch;
pub(crate) use scan::{may_read, range_of, readable_scopes, scopes_to_watch};
pub(crate) use source::{ClusterSource, is_denied};
