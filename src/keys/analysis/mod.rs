//! The analyses that `ekutl` runs on files and `ekctl` runs on a cluster.
//!
//! Nothing here opens a database or a connection. `inspect::analysis` and `ops::analysis` each
//! implement [`KeySource`], and a [`KeySelector`] says which keys to read.

pub(crate) mod audit;
#[cfg(feature = "browse")]
pub(crate) mod browse;
mod churn;
mod close_spelling;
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
mod level;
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
pub(crate) use churn::{Churn, ChurnCounter, WriteTotals};
pub(crate) use decode::decode_under;
pub(crate) use diff::{DiffTotals, Unmatched, differences, is_unchanged, join};
pub(crate) use exclusion_search::{
    CandidateKeys, ExclusionEvidence, ExclusionSearch, Miss, Recording, Suspect,
};
pub(crate) use glob::{Glob, GlobError, Patterns};
pub(crate) use glob_set::GlobSet;
pub(crate) use grep::{GrepMatcher, GrepMatches, MatchOptions};
pub(crate) use grouping::{Grouping, KeyGroup};
pub(crate) use hash_index::HashIndex;
pub(crate) use key_map::{KeyList, KeyMap};
pub(crate) use lease_space::LeaseSpace;
pub(crate) use level::Level;
pub(crate) use pairs::map_pairs;
pub(crate) use ranking::Ranking;
pub(crate) use scope::KeyScope;
pub(crate) use search_budget::SearchLimit;
pub(crate) use selection::{KeySelector, ObjectFilter, UsageQuery};
pub(crate) use source::{
    Deletions, Fetch, KeyDeletion, KeyHistory, KeySource, PastValue, Predicate, Recent,
    SourceError, SourceStream,
};
pub(crate) use tree::{AddedKey, KeyNode, KeyTree};
pub(crate) use treemap::{TreeNode, prefix_tree};
pub(crate) use undelete::{ChosenValue, undelete};
pub(crate) use usage::{LargeKey, UsageCounter, UsageSummary, UsageTotals, live_usage};

/// Receives the amount of work that is done and the total amount.
pub(crate) type OnProgress<'a> = &'a (dyn Fn(u64, u64) + Sync);

pub(crate) const NO_PROGRESS: OnProgress<'static> = &|_, _| {};
