//! What a salvage recovered, from where, and what is missing.

use std::collections::HashSet;
use std::hash::BuildHasher;
use std::path::PathBuf;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde::{Serialize, Serializer};

use super::uncommitted::UncommittedWrites;
use crate::recovery::rows::RowSource;
use crate::recovery::span::{Span, UNBOUNDED};

/// The number of keys that a report names per list. The rest are only counted.
pub(super) const MAX_LISTED_KEYS: usize = 1_000_000;

/// The result of a salvage. Its serialized form is the `-w json` output.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SalvageReport {
    pub(crate) revision: i64,
    /// The compacted revision of the snapshot, or 0.
    pub(crate) compacted: i64,
    pub(crate) keys: u64,
    /// About how many keys the snapshot lacks, up to its revision. `None` if that is unknown.
    pub(crate) estimated_lost_keys: Option<u64>,
    /// The keys beyond `uncertain_keys` that a lost revision may have changed or deleted.
    pub(crate) possibly_outdated_keys: u64,
    /// The most v2 keys that the input can have. No snapshot holds them.
    pub(crate) omitted_v2_keys: u64,
    pub(crate) leases: usize,
    pub(crate) users: usize,
    pub(crate) roles: usize,
    pub(crate) auth_enabled: bool,
    pub(crate) rows: RowCounts,
    /// Revisions that existed and were not found.
    pub(crate) missing_revisions: Vec<RevisionRange>,
    /// Revisions that neither the tree nor an exact replay covers.
    pub(crate) unverified_revisions: Vec<RevisionRange>,
    /// Keys for which a more reliable source overruled another.
    pub(crate) corrected_keys: ReportedKeys,
    /// Keys whose value may be wrong, outdated or deleted.
    pub(crate) uncertain_keys: ReportedKeys,
    /// Keys that the snapshot lacks, but that may have existed.
    pub(crate) missing_keys: ReportedKeys,
    /// Keys from orphaned pages that nothing confirms or contradicts.
    pub(crate) unconfirmed_keys: ReportedKeys,
    /// Keys with the right value, whose revision or version is an estimate.
    pub(crate) renumbered_keys: ReportedKeys,
    pub(crate) uncommitted_writes: UncommittedWrites,
    /// The reasons why the result is partial or unverified, the most important first.
    pub(crate) problems: Vec<String>,
    pub(crate) notes: Vec<String>,
    /// Writes after the snapshot's revision may be missing.
    #[serde(skip)]
    pub(crate) may_end_early: bool,
    /// The input is a database file, and the WAL beside it may have later writes.
    #[serde(skip)]
    pub(crate) has_unread_wal: bool,
    /// A server was using the input.
    #[serde(skip)]
    pub(crate) is_running: bool,
    /// Rows are lost or were replaced without proof, and no lost page suggests how many.
    #[serde(skip)]
    pub(super) lacks_rows: bool,
    /// Clients may have seen keys or revisions that the snapshot lacks or numbers differently.
    #[serde(skip)]
    pub(crate) needs_bump: bool,
    /// A backup that the WAL reaches back to would improve or confirm the result.
    #[serde(skip)]
    pub(crate) needs_base: bool,
    /// An unproven base that holds the requested revision on its own.
    #[serde(skip)]
    pub(crate) base_with_revision: Option<PathBuf>,
    /// The weight of each problem.
    #[serde(skip)]
    weights: Vec<Weight>,
}

/// How much a problem matters, from most to least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Weight {
    /// A base is probably from another cluster.
    OtherCluster,
    /// The keys may be those of another cluster.
    Unrelated,
    /// The restored cluster may be open to anyone.
    Exposure,
    /// Writes are missing, and their keys cannot be named.
    Loss,
    /// The sources contradict each other.
    Conflict,
    /// Named keys may be wrong.
    Keys,
    /// Leases, users or roles may be wrong.
    Metadata,
    /// Old revisions or the numbering are not exact.
    History,
    /// Nothing is known to be wrong, but no checksum shows that.
    Unconfirmed,
}

impl SalvageReport {
    pub(crate) fn is_complete(&self) -> bool {
        self.problems.is_empty()
    }

    /// Returns whether keys may be missing, outdated or exposed. Lesser doubts do not count.
    pub(crate) fn has_loss(&self) -> bool {
        self.estimated_lost_keys != Some(0)
            || self.may_end_early
            || self.missing_keys.count > self.missing_keys.probably_deleted
            || self.uncertain_keys.count + self.possibly_outdated_keys + self.omitted_v2_keys > 0
            || self.weights.first().is_some_and(|worst| *worst <= Weight::Loss)
    }

    /// Returns whether a key may differ from what clients have seen.
    pub(super) fn may_differ(&self) -> bool {
        self.has_loss() || self.weights.first().is_some_and(|worst| *worst <= Weight::Keys)
    }

    /// Records that only the snapshot in a data directory was read.
    pub(crate) fn mark_snapshot_of_directory(&mut self) {
        self.may_end_early = true;
        self.add_problem(
            Weight::Loss,
            "the member's database is a snapshot, so its WAL was not used; for the later writes, \
             move the snapshot out of the directory, and pass it with --base",
        );
    }

    /// Records that a server is using the input. Its later writes cannot change a chosen revision.
    pub(super) fn mark_running(&mut self, to_revision: Option<i64>) {
        self.is_running = true;
        if to_revision.is_none() {
            self.may_end_early = true;
            let text = "the member is running, so the snapshot lacks its later writes";
            self.add_problem(Weight::Loss, text);
        }
    }

    pub(super) fn add_problem(&mut self, weight: Weight, text: impl Into<String>) {
        let at = self.weights.partition_point(|other| *other <= weight);
        self.weights.insert(at, weight);
        self.problems.insert(at, text.into());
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
    pub(crate) base: u64,
}

impl RowCounts {
    pub(super) fn add(&mut self, source: RowSource, confirmed: bool) {
        self.total += 1;
        if confirmed {
            self.confirmed_by_wal += 1;
        }
        *match source {
            RowSource::Tree => &mut self.tree,
            RowSource::OlderTree => &mut self.older_tree,
            RowSource::OrphanPage => &mut self.orphaned_pages,
            RowSource::DamagedPage => &mut self.damaged_pages,
            RowSource::Base => &mut self.base,
            RowSource::Wal => &mut self.wal,
            RowSource::Inferred => &mut self.inferred,
        } += 1;
    }
}

/// An inclusive range of revisions.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct RevisionRange {
    pub(crate) from: i64,
    /// `None` if the last revision is unknown.
    pub(crate) to: Option<i64>,
}

impl From<Span> for RevisionRange {
    fn from(span: Span) -> Self {
        // Revision 1 has no row, so a loss from revision 2 on is a loss from the start.
        let from = if span.low <= 2 { 1 } else { span.low };
        Self { from, to: (span.high != UNBOUNDED).then_some(span.high) }
    }
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct ReportedKeys {
    pub(crate) count: u64,
    pub(crate) keys: Vec<ListedKey>,
    /// The number of keys that are marked as probably deleted.
    #[serde(skip)]
    pub(crate) probably_deleted: u64,
    #[serde(skip)]
    hashes: HashSet<u64>,
}

#[derive(Debug, Serialize)]
pub(crate) struct ListedKey {
    #[serde(serialize_with = "as_base64")]
    pub(crate) key: Vec<u8>,
    pub(crate) revision: i64,
    /// The key is missing, but most likely because a client deleted it.
    #[serde(rename = "probablyDeleted", skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_probably_deleted: bool,
}

impl ReportedKeys {
    pub(super) fn contains(&self, key: &[u8]) -> bool {
        self.hashes.contains(&self.hashes.hasher().hash_one(key))
    }

    /// Adds a key unless the list has it.
    pub(super) fn add(&mut self, key: &[u8], revision: i64) {
        self.add_marked(key, revision, false);
    }

    pub(super) fn add_marked(&mut self, key: &[u8], revision: i64, is_probably_deleted: bool) {
        if !self.hashes.insert(self.hashes.hasher().hash_one(key)) {
            return;
        }
        self.count += 1;
        if is_probably_deleted {
            self.probably_deleted += 1;
        }
        if self.keys.len() < MAX_LISTED_KEYS {
            self.keys.push(ListedKey { key: key.to_vec(), revision, is_probably_deleted });
        }
    }
}

pub(super) fn as_base64<S: Serializer>(key: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&BASE64_STANDARD.encode(key))
}
