//! Checks whether a base belongs to the WAL of the input.
//!
//! Member IDs do not settle this. Two clusters with the same flags have the same IDs. A restore
//! keeps the revisions, but restarts the raft index and can change the IDs.

use std::collections::{BTreeSet, HashMap};

use super::Logs;
use crate::recovery::Error;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::Tree;
use crate::recovery::requests::{Access, each_access, expected_revision};
use crate::recovery::rows::Table;
use crate::schema::{Bucket, Row};

/// The number of entries on each side of the base's index that are read first.
const NEARBY_ENTRIES: u64 = 200;
/// Fewer observations than this could all come from failed requests.
const MIN_OBSERVATIONS: usize = 8;

/// What the logged requests say about a base.
#[derive(Default)]
pub(super) struct Fit {
    /// One of the consecutive entries up to the base's index writes the base's newest put.
    pub(super) wrote_last_put: bool,
    /// The base holds the key and the value of some logged put.
    pub(super) shares_a_put: bool,
    /// The base is newer than the WAL, and holds none of its last puts. Repeated puts do not count.
    pub(super) lacks_last_puts: bool,
    /// Some entry up to the base's index puts a key.
    pub(super) has_earlier_puts: bool,
    /// Entries up to the base's index must have written rows that the base lacks.
    pub(super) contradicts_index: bool,
    /// Comparisons that name a revision of the base, for the key that it has there.
    matching: usize,
    /// Comparisons that name such a revision for another key.
    mismatching: usize,
}

impl Fit {
    /// `rows` holds only the rows of the base.
    pub(super) fn check(logs: &Logs, rows: &Table<'_>, tree: &Tree) -> Result<Self, Error> {
        let index = tree.index.unwrap_or(0);
        let nearby = index.saturating_sub(NEARBY_ENTRIES)..=index + NEARBY_ENTRIES;
        match Self::scan(logs, rows, tree, nearby)? {
            fit if fit.wrote_last_put => Ok(fit),
            _ => Self::scan(logs, rows, tree, 0..=u64::MAX),
        }
    }

    pub(super) fn confirms_history(&self) -> bool {
        self.wrote_last_put || self.has_expected_revisions()
    }

    pub(super) fn has_expected_revisions(&self) -> bool {
        self.matching > self.mismatching
    }

    pub(super) fn contradicts_history(&self) -> bool {
        !self.wrote_last_put && self.mismatching >= MIN_OBSERVATIONS.max(4 * self.matching)
    }

    fn scan(
        logs: &Logs,
        table: &Table<'_>,
        tree: &Tree,
        entries: std::ops::RangeInclusive<u64>,
    ) -> Result<Self, Error> {
        let (mut fit, index) = (Self::default(), tree.index.unwrap_or(0));
        let last_put = table.rows.iter().rfind(|row| row.is_evidence() && !row.tombstone);
        // Compaction or damage may have removed a later put.
        let is_newest = last_put.is_some_and(|row| {
            row.main >= tree.compacted
                && tree
                    .lost
                    .iter()
                    .all(|lost| lost.high < row.main || lost.low > tree.revision.high)
        });
        let last_put = last_put
            .map(|row| table.read(row, |kv| (kv.key.to_vec(), kv.value.to_vec())))
            .transpose()?;
        let run = logs.run_start(index).unwrap_or(u64::MAX)..=index;
        let accepts_all =
            !tree.buckets.auth_enabled() && tree.buckets.get(Bucket::Alarm).is_empty();
        // The entry of each put, unless several entries have it.
        let (mut puts, mut must_have_put) = (HashMap::new(), false);
        // Comparisons before the base's index, with revisions up to and beyond its last one.
        let (mut past, mut future) = (0, 0);
        logs.each_request(entries, |at, request| {
            let is_plain = request
                .put
                .as_ref()
                .is_some_and(|put| put.lease == 0 && !put.ignore_value && !put.ignore_lease);
            must_have_put |= accepts_all && is_plain && run.contains(&at);
            if at <= index && (request.alarm.is_some() || request.auth_disable.is_some()) {
                must_have_put = false;
            }
            let mut expected = Vec::new();
            each_access(request, &mut |access| match access {
                Access::Put(put) if at <= index => {
                    fit.has_earlier_puts = true;
                    puts.entry(digest(&put.key, &put.value))
                        .and_modify(|it| *it = None)
                        .or_insert(Some(at));
                    fit.wrote_last_put |= run.contains(&at)
                        && last_put.as_ref().is_some_and(|(key, value)| {
                            put.key == key && (put.ignore_value || put.value == value)
                        });
                }
                Access::Compare(compare) => {
                    expected.extend(expected_revision(compare).map(|main| (&compare.key, main)));
                }
                _ => {}
            });
            for (key, main) in expected {
                if at <= index {
                    *if main > tree.revision.high { &mut future } else { &mut past } += 1;
                }
                let (rows, mut matches) = (&table.rows[table.rows_of(main)], false);
                for row in rows {
                    matches |= table.read(row, |kv| kv.key == key)?;
                }
                fit.matching += usize::from(matches);
                fit.mismatching += usize::from(!matches && !rows.is_empty());
            }
            Ok(())
        })?;
        fit.shares_a_put = fit.wrote_last_put
            || !puts.is_empty() && has_put(table, |put| puts.contains_key(&put))?;
        if index > logs.last_index() && !puts.is_empty() {
            let mut unique: Vec<_> =
                puts.iter().filter_map(|(put, at)| at.zip(Some(*put))).collect();
            unique.sort_unstable();
            let last = &unique[unique.len().saturating_sub(MIN_OBSERVATIONS)..];
            fit.lacks_last_puts = !has_put(table, |put| last.iter().any(|it| it.1 == put))?;
        }
        fit.contradicts_index = !fit.wrote_last_put
            && (must_have_put && is_newest || future >= MIN_OBSERVATIONS.max(past));
        Ok(fit)
    }
}

fn digest(key: &[u8], value: &[u8]) -> (u32, u32) {
    (crc32c::crc32c(key), crc32c::crc32c(value))
}

/// Returns whether `is_wanted` accepts the [`digest`] of some stored put.
fn has_put(table: &Table<'_>, is_wanted: impl Fn((u32, u32)) -> bool) -> Result<bool, Error> {
    for row in table.rows.iter().rev().filter(|row| !row.tombstone) {
        if table.read(row, |kv| is_wanted(digest(kv.key, kv.value)))? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the IDs of the current and the removed members.
pub(super) fn member_ids(buckets: &Buckets) -> BTreeSet<u64> {
    buckets.members().map(|member| member.id).chain(removed_ids(buckets)).collect()
}

/// Returns whether `tree` shares no member with `known`. An empty set on either side proves nothing.
pub(super) fn has_only_other_members(tree: &Tree, known: &BTreeSet<u64>) -> bool {
    let members = member_ids(&tree.buckets);
    members.is_disjoint(known) && !members.is_empty() && !known.is_empty()
}

pub(super) fn removed_ids(buckets: &Buckets) -> impl Iterator<Item = u64> {
    buckets.decoded(Bucket::MembersRemoved).filter_map(|row| match row {
        Row::RemovedMember(id) => Some(id),
        _ => None,
    })
}
