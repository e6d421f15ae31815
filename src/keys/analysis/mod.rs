//! The analyses that `ekutl` runs on files and `ekctl` runs on a cluster.
//!
//! Nothing here opens a database or a connection. `inspect::analysis` and `ops::analysis` each
//! implement [`Source`], and a [`Selector`] says which keys to read.

pub(crate) mod audit;
#[cfg(feature = "browse")]
pub(crate) mod browse;
mod churn;
mod decode;
mod diff;
mod exclusion_search;
mod glob;
mod glob_set;
mod grep;
mod grouping;
mod hash_index;
pub(crate) mod json;
mod key_map;
pub(crate) mod kubernetes_client;
mod lease_space;
pub(crate) mod manifests;
mod pairs;
mod ranking;
mod scope;
mod search_budget;
mod selection;
mod source;
mod tree;
mod treemap;
mod undelete;
mod usage;

pub(crate) use crate::format::mvcc::range_order::sort_and_limit;
pub(crate) use churn::{Churn, ChurnCounter, Writes};
pub(crate) use decode::decode_under;
pub(crate) use diff::{DiffTotals, Unmatched, differences, is_unchanged, join};
pub(crate) use exclusion_search::{Evidence, ExclusionSearch, Keys, Miss, Recording, Suspect};
pub(crate) use glob::{Glob, GlobError, Patterns};
pub(crate) use glob_set::GlobSet;
pub(crate) use grep::{Found, MatchOptions, Matcher};
pub(crate) use grouping::{Group, Grouping};
pub(crate) use hash_index::HashIndex;
pub(crate) use key_map::{KeyList, KeyMap};
pub(crate) use lease_space::LeaseSpace;
pub(crate) use pairs::map_pairs;
pub(crate) use ranking::Ranking;
pub(crate) use scope::Scope;
pub(crate) use search_budget::Limit;
pub(crate) use selection::{ObjectFilter, Query, Selector};
pub(crate) use source::{
    Deletion, Deletions, Fetch, KeyHistory, PastValue, Predicate, Recent, Source, SourceError,
    Stream,
};
pub(crate) use tree::{AddedKey, KeyNode, KeyTree};
pub(crate) use treemap::{TreeNode, prefix_tree};
pub(crate) use undelete::{Choice, undelete};
pub(crate) use usage::{LargeKey, Usage, UsageCounter, UsageSummary, live_usage};

/// Receives the amount of work that is done and the total amount.
pub(crate) type OnProgress<'a> = &'a (dyn Fn(u64, u64) + Sync);

pub(crate) const NO_PROGRESS: OnProgress<'static> = &|_, _| {};
