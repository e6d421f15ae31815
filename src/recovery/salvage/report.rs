//! What a salvage recovered, from where, and what is missing.

use std::ops::Range;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde::{Serialize, Serializer};

use crate::mvcc::Revision;
use crate::recovery::rows::{END, Source};

/// The number of keys that a report names per list. The rest are only counted.
const MAX_LISTED_KEYS: usize = 10_000;

/// The result of a salvage. Its serialized form is the `-w json` output.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SalvageReport {
    pub(crate) revision: i64,
    /// The compacted revision of the snapshot, or 0.
    pub(crate) compacted: i64,
    pub(crate) keys: u64,
    pub(crate) leases: usize,
    pub(crate) users: usize,
    pub(crate) roles: usize,
    pub(crate) auth_enabled: bool,
    pub(crate) rows: RowCounts,
    /// Revisions that existed and were not found.
    pub(crate) missing_revisions: Vec<Revisions>,
    /// Revisions that neither the tree nor an exact replay covers.
    pub(crate) unverified_revisions: Vec<Revisions>,
    /// Keys for which the WAL overruled the database.
    pub(crate) corrected_keys: KeyList,
    /// Recovered keys that may have been changed or deleted later.
    pub(crate) uncertain_keys: KeyList,
    /// The reasons why the result is partial or unverified.
    pub(crate) problems: Vec<String>,
    pub(crate) notes: Vec<String>,
}

impl SalvageReport {
    pub(crate) fn is_complete(&self) -> bool {
        self.problems.is_empty()
    }
}

/// The number of rows in the snapshot, by source.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RowCounts {
    pub(crate) total: u64,
    pub(crate) confirmed_by_wal: u64,
    pub(crate) tree: u64,
    pub(crate) older_tree: u64,
    pub(crate) orphaned_pages: u64,
    pub(crate) damaged_pages: u64,
    pub(crate) wal: u64,
    pub(crate) inferred: u64,
}

impl RowCounts {
    pub(super) fn add(&mut self, source: Source, confirmed: bool) {
        self.total += 1;
        self.confirmed_by_wal += u64::from(confirmed);
        *match source {
            Source::Tree => &mut self.tree,
            Source::OlderTree => &mut self.older_tree,
            Source::OrphanPage => &mut self.orphaned_pages,
            Source::DamagedPage => &mut self.damaged_pages,
            Source::Wal => &mut self.wal,
            Source::Inferred => &mut self.inferred,
        } += 1;
    }
}

/// An inclusive range of revisions.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Revisions {
    pub(crate) from: i64,
    /// `None` if the last revision is unknown.
    pub(crate) to: Option<i64>,
}

impl Revisions {
    /// Returns every revision that `range` overlaps.
    pub(super) fn overlapping(range: &Range<Revision>) -> Self {
        let to = range.end.main - i64::from(range.end.sub == 0);
        Self { from: range.start.main.max(1), to: (range.end != END).then_some(to) }
    }

    /// Returns the revisions that certainly lack a row. The one before a gap may be whole.
    pub(super) fn missing_in(gap: &Range<Revision>) -> Self {
        let from = (gap.start.main + i64::from(gap.start.sub > 0)).min(gap.end.main);
        Self { from, ..Self::overlapping(gap) }
    }
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct KeyList {
    pub(crate) count: u64,
    pub(crate) keys: Vec<ListedKey>,
}

#[derive(Debug, Serialize)]
pub(crate) struct ListedKey {
    #[serde(serialize_with = "as_base64")]
    pub(crate) key: Vec<u8>,
    pub(crate) revision: i64,
}

impl KeyList {
    pub(super) fn add(&mut self, key: &[u8], revision: i64) {
        self.count += 1;
        if self.keys.len() < MAX_LISTED_KEYS {
            self.keys.push(ListedKey { key: key.to_vec(), revision });
        }
    }

    pub(super) fn append(&mut self, mut other: Self) {
        self.count += other.count;
        self.keys.append(&mut other.keys);
        self.keys.truncate(MAX_LISTED_KEYS);
    }
}

fn as_base64<S: Serializer>(key: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&BASE64_STANDARD.encode(key))
}
