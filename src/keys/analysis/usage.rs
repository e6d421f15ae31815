//! Totals the space that keys use. A revision's size is the length of its key and value.

use std::ops::AddAssign;

use serde::Serialize;

use super::{
    Fetch, KeyGroup, KeyList, KeyMap, KeySource, OnProgress, Ranking, SourceError, UsageQuery, json,
};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct UsageTotals {
    /// Keys that exist.
    pub(crate) keys: u64,
    /// The size of their newest revisions.
    pub(crate) live_bytes: u64,
    /// The size of all other revisions, which compaction removes.
    pub(crate) history_bytes: u64,
    /// All stored revisions, including the newest ones and tombstones.
    pub(crate) revisions: u64,
    pub(crate) tombstones: u64,
}

impl UsageTotals {
    pub(crate) fn bytes(&self) -> u64 {
        self.live_bytes + self.history_bytes
    }
}

impl AddAssign for UsageTotals {
    fn add_assign(&mut self, other: Self) {
        self.keys += other.keys;
        self.live_bytes += other.live_bytes;
        self.history_bytes += other.history_bytes;
        self.revisions += other.revisions;
        self.tombstones += other.tombstones;
    }
}

/// The newest revision of a key that exists.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct LargeKey {
    #[serde(flatten, serialize_with = "json::key")]
    pub(crate) key: Vec<u8>,
    pub(crate) live_bytes: u64,
    /// The number of writes since the key was created.
    pub(crate) version: i64,
}

#[derive(Debug, Serialize)]
pub(crate) struct UsageSummary {
    pub(crate) total: UsageTotals,
    pub(crate) by: &'static str,
    /// The number of groups before the limit is applied.
    pub(crate) group_count: usize,
    pub(crate) groups: Vec<KeyGroup<UsageTotals>>,
    pub(crate) largest: Vec<LargeKey>,
    #[serde(skip)]
    pub(crate) all_groups: KeyList<UsageTotals>,
}

/// Adds up revisions in any order. Memory use grows only with the number of groups.
#[derive(Debug)]
pub(crate) struct UsageCounter<'q> {
    query: &'q UsageQuery,
    groups: KeyMap<UsageTotals>,
    largest: Ranking<LargeKey>,
}

impl<'q> UsageCounter<'q> {
    pub(crate) fn new(query: &'q UsageQuery) -> Self {
        Self { query, groups: KeyMap::default(), largest: Ranking::new(query.limit) }
    }

    /// Counts the newest revision of a key that exists.
    pub(crate) fn add_live(&mut self, key: &[u8], live_bytes: u64, version: i64) {
        self.add(key, UsageTotals { keys: 1, live_bytes, revisions: 1, ..UsageTotals::default() });
        self.largest.offer(live_bytes, || LargeKey { key: key.to_vec(), live_bytes, version });
    }

    /// Counts an older revision or a tombstone.
    pub(crate) fn add_history(&mut self, key: &[u8], history_bytes: u64, tombstone: bool) {
        let tombstones = tombstone.into();
        self.add(
            key,
            UsageTotals { history_bytes, revisions: 1, tombstones, ..UsageTotals::default() },
        );
    }

    fn add(&mut self, key: &[u8], usage: UsageTotals) {
        *self.groups.entry(&self.query.grouping.group_of(key, &self.query.selector)) += usage;
    }

    pub(crate) fn finish(self) -> UsageSummary {
        let all_groups = self.groups.into_list();
        let group_count = all_groups.iter().len();
        let mut total = UsageTotals::default();
        all_groups.iter().for_each(|(_, usage)| total += *usage);
        UsageSummary {
            total,
            by: self.query.grouping.name(),
            group_count,
            groups: KeyGroup::rank(&all_groups, self.query.limit, UsageTotals::bytes),
            largest: self.largest.finish().collect(),
            all_groups,
        }
    }
}

/// Measures the keys that exist, without their history. Also returns the keys with the highest
/// versions.
pub(crate) fn live_usage(
    source: &dyn KeySource,
    query: &UsageQuery,
    progress: OnProgress<'_>,
) -> Result<(UsageSummary, Vec<LargeKey>), SourceError> {
    let mut counter = UsageCounter::new(query);
    let mut rewritten = Ranking::new(query.limit);
    for pair in source.scan(&query.selector, Fetch::Values, progress)? {
        let pair = pair?;
        let live_bytes = (pair.key.len() + pair.value.len()) as u64;
        let version = pair.version;
        counter.add_live(&pair.key, live_bytes, version);
        if version > 1 {
            let key = || LargeKey { key: pair.key.to_vec(), live_bytes, version };
            rewritten.offer(version.unsigned_abs(), key);
        }
    }
    Ok((counter.finish(), rewritten.finish().collect()))
}
