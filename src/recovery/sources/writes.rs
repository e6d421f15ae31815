//! Finds the writes that a database shares with the WAL of another source.

use std::collections::{BTreeSet, HashSet};
use std::hash::BuildHasher;
use std::ops::RangeInclusive;

use super::Logs;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::recovery::Error;
use crate::recovery::database::RecoveredTree;
use crate::recovery::rows::{Row, Table};
use crate::store::RequestOperation;

/// Stands for any entry after the end of the WAL.
pub(super) const AFTER_WAL: u64 = u64::MAX;

/// The hashes of a key and its value. A delete has the value 0.
type Digest = [u64; 2];

fn digest(key: &[u8], value: Option<&[u8]>) -> Digest {
    let hash = |bytes| foldhash::quality::FixedState::default().hash_one(bytes);
    [hash(key), value.map_or(0, hash)]
}

fn digest_row(table: &Table<'_>, row: &Row) -> Result<Digest, Error> {
    table.read(row, |kv| digest(kv.key, (!row.tombstone).then_some(kv.value)))
}

/// Returns whether the client of a request had seen a later revision than `revision`.
fn is_after(request: &InternalRaftRequest, revision: i64) -> bool {
    let mut compares = request.txn.iter().flat_map(|txn| &txn.compare);
    request.compaction.is_some_and(|it| it.revision > revision)
        || compares.any(|it| it.expected_revision() > Some(revision))
}

/// An entry, and the revision that it wrote.
#[derive(Debug, Clone, Copy)]
pub(super) struct Match {
    pub(super) index: u64,
    pub(super) revision: i64,
}

impl Match {
    /// An entry adds at most one revision, which exposes most matches by chance.
    pub(super) fn can_follow(&self, other: &Self) -> bool {
        self.revision - other.revision <= self.index.saturating_sub(other.index).cast_signed()
    }
}

pub(super) struct Writes<'a> {
    table: &'a Table<'a>,
    logs: &'a Logs,
    /// The digest of each row.
    digests: Vec<Digest>,
    /// Whether each row is a put that no other row and no second request repeats.
    pub(super) is_unrepeated: Vec<bool>,
    /// The number of each unrepeated row that the WAL has too, with the index of its entry.
    shared: Vec<(usize, u64)>,
    /// The sorted digests of the requests, each with its index.
    logged: Vec<(Digest, u64)>,
}

impl<'a> Writes<'a> {
    /// Reads `table`, and the rows and the WAL of the other side.
    pub(super) fn read(table: &'a Table, other: &Table, logs: &'a Logs) -> Result<Self, Error> {
        let mut logged = Vec::new();
        logs.each_request(0..=u64::MAX, |index, request| {
            RequestOperation::of(request).each_write(&mut |op| match op {
                RequestOperation::Put(put) => {
                    logged.push((digest(&put.key, Some(&put.value)), index))
                }
                RequestOperation::DeleteRange(delete) => {
                    logged.push((digest(&delete.key, None), index))
                }
                RequestOperation::LeaseRevoke(_) => logged.push(([0, 0], index)),
                _ => {}
            });
            Ok(())
        })?;
        let digests: Vec<_> =
            table.rows.iter().map(|row| digest_row(table, row)).collect::<Result<_, _>>()?;
        let mut stored: Vec<_> = digests.iter().copied().zip(0..).collect();
        // A row of `other` can repeat a put too. `usize::MAX` marks it as absent from `table`.
        for row in other.rows.iter().filter(|row| row.copy_in(&table.rows).is_none()) {
            stored.push((digest_row(other, row)?, usize::MAX));
        }
        stored.sort_unstable_by_key(|it| it.0);
        logged.sort_unstable();
        let mut is_unrepeated = vec![false; digests.len()];
        let mut shared = Vec::new();
        let mut requests = logged.chunk_by(|a, b| a.0 == b.0).peekable();
        for same in stored.chunk_by(|a, b| a.0 == b.0) {
            let [(digest, number)] = *same else { continue };
            while requests.next_if(|it| it[0].0 < digest).is_some() {}
            let entries = requests.next_if(|it| it[0].0 == digest).unwrap_or_default();
            let is_put = |row: &Row| row.is_evidence() && !row.tombstone;
            if entries.len() <= 1 && table.rows.get(number).is_some_and(is_put) {
                is_unrepeated[number] = true;
                shared.extend(entries.first().map(|it| (number, it.1)));
            }
        }
        shared.sort_unstable();
        Ok(Self { table, logs, digests, is_unrepeated, shared, logged })
    }

    /// Returns the unrepeated puts that both sides have in some entries, the newest first.
    pub(super) fn shared(&self, entries: RangeInclusive<u64>) -> impl Iterator<Item = Match> {
        let inside = self.shared.iter().rev().filter(move |it| entries.contains(&it.1));
        inside.map(|&(row, index)| Match { index, revision: self.table.rows[row].main })
    }

    /// Returns the number of requests after `at`, up to entry `last`, that can write.
    pub(super) fn count_after(&self, at: Match, last: u64) -> usize {
        let indexes = self.logged.iter().map(|it| it.1);
        indexes.filter(|index| (at.index + 1..=last).contains(index)).collect::<HashSet<_>>().len()
    }

    /// Returns the first entry after `index` that can write.
    pub(super) fn next_after(&self, index: u64) -> Option<u64> {
        self.logged.iter().map(|it| it.1).filter(|it| *it > index).min()
    }

    /// Returns the number of different puts in some entries.
    pub(super) fn count_puts(&self, entries: RangeInclusive<u64>) -> usize {
        let puts = self.logged.chunk_by(|a, b| a.0 == b.0).filter(|same| same[0].0[1] != 0);
        puts.filter(|same| same.iter().any(|it| entries.contains(&it.1))).count()
    }

    /// Returns the entry before the first request that the rows lack, or else [`AFTER_WAL`].
    pub(super) fn latest_end(&self, tree: &RecoveredTree) -> Result<u64, Error> {
        let (row, shared) = self.shared.last().map_or((0, 0), |it| (it.0 + 1, it.1));
        let after = shared.max(tree.index.unwrap_or(0));
        let end = tree.revision.low;
        let mut rows = self.digests[row..].iter();
        let has_history = tree.compacted < end;
        // Without a history, a put from after the WAL can have replaced any other.
        let may_be_replaced = !has_history && self.is_unrepeated[row..].contains(&true);
        let stored = rows.clone().collect::<HashSet<_>>();
        let mut latest = AFTER_WAL;
        let tombstones = self.table.rows[row..].iter().filter(|row| row.tombstone);
        let deleted = tombstones.map(|row| self.table.read(row, |kv| kv.key.to_vec()));
        let deleted = deleted.collect::<Result<BTreeSet<_>, _>>()?;
        self.logs.each_request(after + 1..=u64::MAX, |index, request| {
            // Only one branch of a transaction runs, so one write with a row is enough.
            let mut has_row = None;
            RequestOperation::of(request).each_write(&mut |op| {
                has_row = has_row.max(Some(match op {
                    RequestOperation::Put(put) if !put.ignore_value => {
                        match digest(&put.key, Some(&put.value)) {
                            // Outside a transaction, each repetition needs its own row.
                            it if has_history && request.put.is_some() => {
                                rows.any(|row| *row == it)
                            }
                            it => may_be_replaced || stored.contains(&it),
                        }
                    }
                    RequestOperation::DeleteRange(delete) if !may_be_replaced => {
                        let next = deleted.range(delete.key.to_vec()..).next();
                        next.is_some_and(|key| delete.range().holds(key))
                    }
                    RequestOperation::LeaseRevoke(revoke) => !tree.buckets.has_lease(revoke.id),
                    _ => true,
                }));
            });
            if has_row == Some(false) || is_after(request, end) {
                latest = latest.min(index - 1);
            }
            Ok(())
        })?;
        Ok(latest)
    }

    /// Returns whether most requests that name a revision name a later one than `tree` allows at
    /// their entry. A few can come from clients that remember an abandoned history.
    pub(super) fn names_later_revisions(&self, tree: &RecoveredTree) -> Result<bool, Error> {
        let mut named = 0_u64;
        let mut later = 0_u64;
        self.logs.each_request(0..=u64::MAX, |index, request| {
            let added = index.saturating_sub(tree.index.unwrap_or(0));
            let highest = tree.revision.high.saturating_add_unsigned(added);
            if is_after(request, 0) {
                named += 1;
            }
            if is_after(request, highest) {
                later += 1;
            }
            Ok(())
        })?;
        Ok(later > named / 2)
    }

    /// Returns whether a match is the last write up to entry `index`.
    pub(super) fn is_last(&self, at: Match, index: u64) -> bool {
        at.index <= index && self.count_after(at, index) == 0
    }

    /// Returns whether every request between two matches added a revision.
    pub(super) fn is_unbroken(&self, from: Match, to: Match) -> bool {
        self.count_after(from, to.index) as i64 == to.revision - from.revision
    }

    /// Returns whether the rows reflect most puts in some entries. A key needs only one of its
    /// logged values, or a delete, because the other requests may have failed or been compacted.
    pub(super) fn has_most_puts(&self, entries: RangeInclusive<u64>) -> bool {
        let writes: Vec<_> = self.logged.iter().filter(|it| entries.contains(&it.1)).collect();
        let mut lacking: HashSet<_> = writes.iter().map(|it| it.0[0]).collect();
        let deletes = writes.iter().map(|it| &it.0).filter(|it| it[1] == 0);
        let is_logged = |digest| self.logged.binary_search_by_key(digest, |it| it.0).is_ok();
        for digest in self.digests.iter().chain(deletes) {
            if lacking.contains(&digest[0]) && is_logged(digest) {
                lacking.remove(&digest[0]);
            }
        }
        writes.iter().filter(|it| lacking.contains(&it.0[0])).count() < self.shared(entries).count()
    }

    /// Matches each revision after `at` to the next entry that can have written it, up to entry
    /// `last`. Returns the last match.
    pub(super) fn follow(&self, mut at: Match, last: u64) -> Result<Match, Error> {
        let table = self.table;
        let first = at.index + 1;
        if table.rows_of(at.revision + 1).is_empty() {
            return Ok(at);
        }
        self.logs.each_request(first..=last, |index, request| {
            let rows = table.rows_of(at.revision + 1);
            let mut matches = !rows.is_empty() && self.logs.run_start(index) <= Some(first);
            for row in &table.rows[rows.clone()] {
                matches = matches && table.is_written_by(row, request)?;
            }
            // Only the previous row of a key shows which revocation deletes it.
            if matches && let Some(revoke) = request.lease_revoke {
                let key = self.digests[rows.start][0];
                let previous = self.digests[..rows.start].iter().rposition(|it| it[0] == key);
                let previous = &table.rows[previous.unwrap_or(rows.start)];
                matches = table.read(previous, |kv| kv.lease == revoke.id)?;
            }
            if matches {
                at = Match { index, revision: at.revision + 1 };
            }
            Ok(())
        })?;
        Ok(at)
    }
}
