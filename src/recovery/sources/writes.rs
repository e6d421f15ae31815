//! Matches the rows of a database to the logged requests that can have written them.

use std::collections::HashSet;
use std::hash::BuildHasher;

use super::Logs;
use crate::recovery::Error;
use crate::recovery::database::Tree;
use crate::recovery::requests::{Access, changes_auth, decode, each_access};
use crate::recovery::rows::{Row, Table};
use crate::schema::Bucket;
use crate::store::End;
use crate::wal::Entry;

/// The bits of a [`digest`] that depend only on the key. Alone, they stand for a put of any value.
const KEY_BITS: u64 = !0 << 40;
/// The digest of a range delete or a lease revocation.
const ANY_DELETE: u64 = 1;
/// The number of requests before a match that are compared too.
const LOOKBACK: usize = 1000;

/// Identifies a put, or a delete if there is no value.
fn digest(key: &[u8], value: Option<&[u8]>) -> u64 {
    let state = foldhash::quality::FixedState::default();
    state.hash_one(key) & KEY_BITS | state.hash_one((key, value)) & !KEY_BITS
}

pub(super) fn digest_row(table: &Table<'_>, row: &Row) -> Result<u64, Error> {
    table.read(row, |kv| digest(kv.key, (!row.tombstone).then_some(kv.value)))
}

pub(super) fn count(sorted: &[u64], digest: u64) -> usize {
    sorted.partition_point(|it| *it <= digest) - sorted.partition_point(|it| *it < digest)
}

/// A logged request that can add a revision.
#[derive(Default)]
pub(super) struct Request {
    index: u64,
    /// The sorted digests of the writes in all branches.
    writes: Vec<u64>,
    /// The digest of its first put.
    pub(super) put: Option<u64>,
    /// It is a committed put that nothing can have rejected.
    is_certain: bool,
}

/// The rows of a database, and the requests of another source.
pub(super) struct Writes<'a> {
    table: &'a Table<'a>,
    rows: &'a [Row],
    tree: &'a Tree,
    logs: &'a Logs,
    /// The digest of each row.
    pub(super) digests: Vec<u64>,
    /// The sorted digests of the rows, and of the requests.
    stored: Vec<u64>,
    logged: Vec<u64>,
    requests: Vec<Request>,
}

/// An entry, and the revision that it wrote.
#[derive(Debug, Clone, Copy)]
pub(super) struct Match {
    pub(super) index: u64,
    pub(super) revision: i64,
}

/// An unrepeated put that both sides have, and the earliest matches for the writes after it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Trace {
    pub(super) start: Match,
    pub(super) end: Match,
    /// The last revision that follows the put without a compacted one in between.
    pub(super) through: i64,
    /// No later entry can have written the last revision instead.
    pub(super) has_exact_end: bool,
    /// The next revision, if the two sides have different writes there.
    pub(super) difference: Option<i64>,
}

/// How the requests before an index compare with the rows before a revision.
#[derive(Debug, Clone, Copy)]
pub(super) struct Agreement {
    pub(super) matched: usize,
    /// The matching revisions that have an unrepeated put.
    pub(super) unrepeated: usize,
    /// The distinct puts without a row.
    pub(super) skipped: usize,
    /// Those of them that compaction does not explain.
    pub(super) missed: usize,
    /// Most requests added a revision. Matches by chance lie much further apart.
    pub(super) is_dense: bool,
}

impl<'a> Writes<'a> {
    pub(super) fn read(
        table: &'a Table<'_>,
        tree: &'a Tree,
        logs: &'a Logs,
    ) -> Result<Self, Error> {
        let mut requests = Vec::new();
        let mut may_reject =
            tree.buckets.auth_enabled() || !tree.buckets.get(Bucket::Alarm).is_empty();
        let mut visit = |entry: &Entry<'_>| {
            let Some(message) = decode(entry) else { return Ok(()) };
            // Action 0 only lists the alarms.
            may_reject |= changes_auth(&message) || message.alarm.is_some_and(|it| it.action != 0);
            let mut request = Request { index: entry.index, ..Request::default() };
            each_access(&message, &mut |access| match access {
                Access::Put(put) => {
                    let mask = if put.ignore_value { KEY_BITS } else { !0 };
                    request.writes.push(digest(&put.key, Some(&put.value)) & mask);
                    request.put = request.put.or(request.writes.last().copied());
                    request.is_certain = message.put.is_some()
                        && (put.lease, put.ignore_value, put.ignore_lease) == (0, false, false);
                }
                Access::Delete(range) if matches!(range.end, End::One) => {
                    request.writes.push(digest(range.start, None));
                }
                Access::Delete(_) | Access::Revoke { .. } => request.writes.push(ANY_DELETE),
                Access::Grant { .. } => {}
            });
            request.writes.sort_unstable();
            requests.extend((!request.writes.is_empty()).then_some(request));
            Ok(())
        };
        logs.each_entry(0..=u64::MAX, &mut visit)?;
        // A backup can hold a write whose commit this member has not recorded.
        if let Some((_, log)) = logs.newest() {
            log.each_entry(logs.last_index() + 1..=u64::MAX, &mut visit)?;
        }
        for request in &mut requests {
            request.is_certain &=
                tree.is_intact && !may_reject && request.index <= logs.last_index();
        }
        let digests = table.rows.iter().map(|row| digest_row(table, row));
        let digests = digests.collect::<Result<Vec<_>, _>>()?;
        let mut stored = digests.clone();
        let mut logged: Vec<_> = requests.iter().flat_map(|it| &it.writes).copied().collect();
        stored.sort_unstable();
        logged.sort_unstable();
        Ok(Self { table, rows: &table.rows, tree, logs, digests, stored, logged, requests })
    }

    /// Returns whether a row is a put that no other row and no second request repeats.
    pub(super) fn is_unrepeated(&self, number: usize) -> bool {
        let (row, digest) = (&self.rows[number], self.digests[number]);
        row.is_evidence()
            && !row.tombstone
            && count(&self.stored, digest) == 1
            && count(&self.logged, digest) + count(&self.logged, digest & KEY_BITS) <= 1
    }

    /// Returns the requests after entry `from`, up to entry `to`.
    pub(super) fn between(&self, from: u64, to: u64) -> &[Request] {
        let [from, to] = [from, to].map(|at| self.requests.partition_point(|it| it.index <= at));
        &self.requests[from.min(to)..to]
    }

    pub(super) fn count_puts(&self, from: u64, to: u64) -> usize {
        self.between(from, to).iter().filter(|request| request.put.is_some()).count()
    }

    /// Returns whether an entry after `index` can have written `revision`.
    pub(super) fn is_written_after(&self, index: u64, revision: i64) -> bool {
        self.between(index, u64::MAX).iter().any(|request| self.can_write(request, revision))
    }

    fn rows_of(&self, main: i64) -> std::ops::Range<usize> {
        let end = |main| self.rows.partition_point(|row| row.main <= main);
        end(main - 1)..end(main)
    }

    fn can_write(&self, request: &Request, revision: i64) -> bool {
        self.rows_of(revision).all(|row| {
            let exact = self.digests[row];
            let loose = if self.rows[row].tombstone { ANY_DELETE } else { exact & KEY_BITS };
            [exact, loose].iter().any(|digest| request.writes.binary_search(digest).is_ok())
        })
    }

    /// Checks a match in which the request does not name the key or the value of a row.
    fn explains(&self, request: &Request, row: usize) -> Result<bool, Error> {
        let digest = self.digests[row];
        if request.writes.binary_search(&digest).is_ok() {
            return Ok(true);
        }
        let previous = self.digests[..row].iter().rposition(|it| (it ^ digest) & KEY_BITS == 0);
        let Some(previous) = previous else { return Ok(false) };
        let mut explains = self.digests[previous] == digest;
        self.logs.each_request(request.index..=request.index, |_, message| {
            self.table.read(&self.rows[previous], |kv| {
                each_access(message, &mut |access| match access {
                    Access::Delete(range) => explains |= range.holds(kv.key),
                    Access::Revoke { lease } => explains |= lease == kv.lease,
                    _ => {}
                });
            })
        })?;
        Ok(explains)
    }

    fn lacks(&self, request: &Request) -> bool {
        request.is_certain && count(&self.stored, request.writes[0]) == 0
    }

    /// Returns a trace from each shared put, the newest first.
    pub(super) fn traces(&self) -> impl Iterator<Item = Result<Trace, Error>> {
        let is_logged = |row: &usize| count(&self.logged, self.digests[*row]) == 1;
        let rows = (0..self.rows.len()).rev().filter(is_logged);
        rows.filter(|row| self.is_unrepeated(*row)).filter_map(|row| {
            let writer =
                self.requests.iter().rfind(|it| count(&it.writes, self.digests[row]) > 0)?;
            Some(self.trace_from(row, writer))
        })
    }

    fn trace_from(&self, row: usize, writer: &Request) -> Result<Trace, Error> {
        let start = Match { index: writer.index, revision: self.rows[row].main };
        let (mut end, mut through) = (start, start.revision);
        let (mut all_certain, mut difference) = (true, None);
        for request in self.between(start.index, u64::MAX) {
            let (index, revision) = (request.index, end.revision + 1);
            if revision > self.tree.revision.low || self.logs.run_start(index) > Some(start.index) {
                break;
            } else if self.can_write(request, revision) {
                let mut rows = self.rows_of(revision);
                let is_proof = if start.revision < self.tree.compacted {
                    // Compaction has removed the rows that show which keys a request affected.
                    !rows.is_empty()
                        && rows.all(|row| count(&request.writes, self.digests[row]) > 0)
                } else if rows.is_empty() || self.explains(request, rows.start)? {
                    !rows.is_empty()
                } else {
                    continue;
                };
                through += i64::from(is_proof && through == end.revision);
                all_certain &= request.is_certain;
                end = Match { index, revision };
            } else if start.revision >= self.tree.compacted && self.lacks(request) {
                difference = Some(revision);
                break;
            }
        }
        let has_exact_end = all_certain || !self.is_written_after(end.index, end.revision);
        Ok(Trace { start, end, through, has_exact_end, difference })
    }

    /// Returns `None` if a put that cannot have failed has no row.
    pub(super) fn look_back(&self, index: u64, revision: i64) -> Option<Agreement> {
        let logs = self.logs;
        let before = |main| self.rows[..self.rows_of(main).start].last().map(|row| row.main);
        let start = logs.run_start(index.min(logs.last_index())).map_or(index, |start| start - 1);
        let (mut next, mut matched, mut unrepeated) = (before(revision + 1), 0, 0);
        let (mut missed, mut skipped, mut later) = (0, HashSet::new(), HashSet::new());
        let is_last = revision == self.tree.revision.low && index <= logs.last_index();
        for request in self.between(start, index).iter().rev().take(LOOKBACK) {
            let lowest = (revision - (index - request.index).cast_signed()).max(1);
            let may_be_compacted = |put: &u64| {
                lowest <= self.tree.compacted
                    && (!is_last
                        || later.contains(&(put & KEY_BITS))
                        || later.contains(&(ANY_DELETE & KEY_BITS)))
            };
            if let Some(main) = next.filter(|main| self.can_write(request, *main)) {
                (next, matched) = (before(main), matched + 1);
                unrepeated += usize::from(self.rows_of(main).any(|row| self.is_unrepeated(row)));
            } else if request.put.is_some_and(|put| skipped.insert(put) && !may_be_compacted(&put))
            {
                if self.lacks(request) {
                    return None;
                }
                missed += 1;
            }
            later.extend(request.writes.iter().map(|digest| digest & KEY_BITS));
        }
        let is_dense = ((matched + skipped.len()) as i64) < 2 * (revision - next.unwrap_or(1));
        Some(Agreement { matched, unrepeated, skipped: skipped.len(), missed, is_dense })
    }
}
