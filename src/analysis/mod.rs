//! The analyses that `ekutl` runs on files and `ekctl` runs on a cluster.
//!
//! Nothing here opens a database or a connection. `inspect::analysis` and `client::analysis` read
//! the data and pass it to these types, so both tools count and export in the same way.

mod churn;
pub(crate) mod export;
mod grouping;
pub(crate) mod json;
mod key_map;
mod ranking;
pub(crate) mod seed;
mod selection;
mod treemap;
mod usage;

pub(crate) use churn::{Churn, ChurnCounter, Writes};
pub(crate) use grouping::{Group, Grouping};
pub(crate) use key_map::{HashIndex, KeyList, KeyMap};
pub(crate) use ranking::Ranking;
pub(crate) use selection::{Query, Scope, Selection};
pub(crate) use treemap::{TreeNode, prefix_tree};
pub(crate) use usage::{LargeKey, Usage, UsageCounter, UsageSummary};

/// Receives the amount of work that is done and the total amount.
pub(crate) type OnProgress<'a> = &'a (dyn Fn(u64, u64) + Sync);
