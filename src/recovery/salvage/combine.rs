//! Decides which parts of the WAL to replay, and merges the results into the recovered state.

use std::ops::RangeInclusive;
use std::path::Path;

use super::SalvageReport;
use super::align::{Match, align};
use super::replay::{Base, Replay, replay};
use crate::mvcc::Revision;
use crate::recovery::Error;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::Database;
use crate::recovery::log::Log;
use crate::recovery::rows::{END, START, Source};
use crate::recovery::scratch::replay_without_keys;
use crate::schema::Bucket;

/// Each replay reads the whole database, so only the newest runs of a shattered WAL are replayed.
const MAX_REPLAYED_RUNS: usize = 16;

/// How much of the recovered state the WAL accounts for.
pub(super) enum Coverage {
    /// The WAL reproduces everything from the cluster's first entry on.
    Full,
    /// The WAL is linked to the revisions at these points.
    Partial(Vec<Match>),
    /// There is no WAL that belongs to this database.
    None,
}

pub(super) struct Combiner<'a, 'i> {
    pub(super) database: &'a mut Database<'i>,
    pub(super) log: &'a Log,
    pub(super) report: &'a mut SalvageReport,
    /// The revision to recover to.
    pub(super) target: i64,
    pub(super) scratch: &'a Path,
}

impl Combiner<'_, '_> {
    pub(super) fn run(mut self) -> Result<Coverage, Error> {
        let (log, initial_run) = (self.log, self.log.initial_run_end());
        if self.is_other_cluster() {
            let mismatch = "the database and the WAL come from different clusters";
            let mut has_keys = false;
            log.each_request(1..=initial_run.unwrap_or(0), |_, request| {
                has_keys |= request.put.is_some() || request.txn.is_some();
            })?;
            if !has_keys {
                self.report.problems.push(format!("{mismatch}, so only the database was used"));
                return Ok(Coverage::None);
            }
            self.report.problems.push(format!(
                "{mismatch}, so only the WAL was used; to recover the database instead, salvage \
                 member/snap/db"
            ));
            *self.database = Database::lost(self.database.table.database);
        }
        let end_problem = log.end_problem(self.database.index, self.database.damaged);
        // The lost end of the WAL may have enabled auth.
        let auth_is_unknown = end_problem.is_some() && self.database.buckets.auth_is_damaged();
        let mut replayed = 0;
        if let Some(last) = initial_run
            && self.replay_from_start(last)?
        {
            replayed = last;
        }
        let reached_end = replayed == log.last_index() && self.database.index == Some(replayed);
        let coverage = if replayed > 0 && reached_end && self.database.table.holes.0.is_empty() {
            Coverage::Full
        } else {
            let mut matches = align(self.database, log)?;
            let runs: Vec<_> = log.runs().rev().take(MAX_REPLAYED_RUNS).collect();
            for run in runs.into_iter().rev().filter(|run| *run.start() > replayed) {
                self.replay_applied(run, &matches)?;
            }
            self.replay_unapplied(&mut matches)?;
            Coverage::Partial(matches)
        };
        if auth_is_unknown {
            self.database.buckets.damaged.insert(Bucket::Auth);
        }
        if self.target > self.database.last_revision() {
            self.report.problems.extend(end_problem);
        }
        Ok(coverage)
    }

    fn is_other_cluster(&self) -> bool {
        let buckets = &self.database.buckets;
        let Some(metadata) = self.log.summary.metadata else { return false };
        let own = format!("{:x}", metadata.node_id);
        let lacks_own = |bucket: Bucket| {
            !buckets.damaged.contains(&bucket) && !buckets.get(bucket).contains_key(own.as_bytes())
        };
        // etcd 3.4, which stores no term, keeps the old members after a restore.
        self.database.is_current
            && buckets.meta().term.is_some()
            && !buckets.get(Bucket::Members).is_empty()
            && lacks_own(Bucket::Members)
            && lacks_own(Bucket::MembersRemoved)
    }

    /// Runs a replay. An entry that cannot be applied is a problem, not an error.
    fn try_replay(
        &mut self,
        base: Base,
        entries: RangeInclusive<u64>,
    ) -> Result<Option<Replay>, Error> {
        match replay(self.database, self.log, base, entries, self.scratch) {
            Err(error @ Error::Replay { .. }) => {
                self.report.problems.push(error.to_string());
                Ok(None)
            }
            other => other.map(Some),
        }
    }

    /// Replays entries 1 to `last` on an empty store. Returns whether the result was used.
    fn replay_from_start(&mut self, last: u64) -> Result<bool, Error> {
        let Some(replay) = self.try_replay(Base::Empty, 1..=last)? else { return Ok(false) };
        if replay.agreement.diverged() {
            self.report.problems.push(
                "replaying the WAL gives a different history than the database holds, so the \
                 database was kept; to use only the WAL, salvage a copy of the directory without \
                 member/snap/db"
                    .to_owned(),
            );
            return Ok(false);
        }
        let revisions = replay.revision_at_index.zip(self.database.revision);
        let extra =
            !self.database.damaged && revisions.is_some_and(|(replayed, stored)| replayed > stored);
        if extra || replay.agreement.conflicting > 0 {
            self.report.problems.push(
                "the WAL and the database differ by more than corrupt bytes; the WAL was preferred"
                    .to_owned(),
            );
        }
        if self.database.index == Some(last) {
            let names = differing_buckets(&self.database.buckets, &replay.buckets).join(", ");
            if !names.is_empty() {
                self.report.notes.push(format!(
                    "the database disagrees with the WAL about {names}; the WAL was preferred"
                ));
            }
        }
        self.accept(replay);
        Ok(true)
    }

    /// Replays the part of a run that the database has already applied, to check and repair it.
    fn replay_applied(&mut self, run: RangeInclusive<u64>, matches: &[Match]) -> Result<(), Error> {
        // An index below the newest snapshot may itself be corrupt.
        let applied = self.database.index.filter(|index| *index >= self.log.snapshot_index());
        let last = applied.map_or(*run.end(), |index| index.min(*run.end()));
        let oldest = self.database.buckets.compacted().max(1);
        let usable = |point: &&Match| {
            point.unique && point.revision > oldest && (*run.start()..=last).contains(&point.index)
        };
        let points: Vec<_> = matches.iter().filter(usable).collect();
        let Some(newest) = points.len().checked_sub(1) else { return Ok(()) };
        // The earliest point repairs the most. A later one is less likely to be a false match.
        let mut attempts = vec![0, newest / 2, newest];
        attempts.dedup();
        for point in attempts.into_iter().map(|number| points[number]) {
            let base = Base::Revision(point.revision - 1);
            let Some(replay) = self.try_replay(base, point.index..=last)? else { break };
            let revisions = replay.revision_at_index.zip(self.database.revision);
            let exact = applied.is_some() && self.database.is_current;
            let shifted = exact && revisions.is_some_and(|(replayed, stored)| replayed != stored);
            if !shifted && !replay.agreement.diverged() && replay.agreement.conflicting == 0 {
                self.accept(replay);
                break;
            }
        }
        Ok(())
    }

    /// Applies the entries after the database's index. Those that cannot be replayed in order
    /// leave a hole at the end, for `infer` to fill.
    fn replay_unapplied(&mut self, matches: &mut Vec<Match>) -> Result<(), Error> {
        if let Some((index, revision)) = self.database.index.zip(self.database.revision)
            && let Some(last) = self.log.run_end(index + 1)
            && let Some(replay) = self.try_replay(Base::Revision(revision), index + 1..=last)?
        {
            self.accept(replay);
        }
        let database = &mut *self.database;
        if let Some((index, revision)) = database.index.zip(database.revision) {
            matches.push(Match { revision, index, unique: true });
            matches.sort_by_key(|point| (point.revision, point.index));
        }
        let (next, last) = (database.index.map_or(1, |index| index + 1), self.log.last_index());
        if next <= last.max(self.log.snapshot_index()) {
            let known = database.revision.unwrap_or(database.last_revision());
            database.table.holes.add_after(known);
            if self.log.run_end(next) != Some(last) {
                // A lost entry may have changed auth.
                database.buckets.damaged.insert(Bucket::Auth);
            }
            database.buckets =
                replay_without_keys(self.scratch, database.buckets.clone(), self.log, next..=last)?;
        }
        Ok(())
    }

    /// Merges a replay into the recovered state. Its rows replace those of the database.
    fn accept(&mut self, mut replay: Replay) {
        let database = &mut *self.database;
        let table = &mut database.table;
        table.spills.push(replay.spill);
        database.damaged |= replay.agreement.corrected.count > 0;
        self.report.corrected_keys.append(replay.agreement.corrected);
        let reaches_index = match database.index {
            Some(index) => index <= replay.last_index,
            None => table.rows[table.count_through(replay.last_revision)..]
                .iter()
                .all(|row| row.source != Source::Tree),
        };
        if !reaches_index && replay.last_revision < database.oldest.min(self.target) {
            // Compaction has removed the deletions that followed this replay. A put that the
            // intact tree lacks must not come back.
            replay.rows.retain(|row| {
                let stored =
                    table.rows.binary_search_by_key(&row.revision(), |other| other.revision());
                row.tombstone || stored.is_ok() || table.holes.contains(row)
            });
            return table.merge(replay.rows);
        }
        let mut later = table.rows.split_off(table.count_through(replay.last_revision));
        if reaches_index && database.is_current && database.index.is_some() {
            later.clear();
        } else if reaches_index && replay.last_index == self.log.last_index() {
            // Nothing confirms the revision of a tombstone in a damaged page.
            later.retain(|row| !row.tombstone || row.source != Source::DamagedPage);
        }
        let from = match replay.base {
            Base::Empty => {
                (table.rows, database.oldest) = (replay.rows, 0);
                START
            }
            Base::Revision(revision) => {
                table.rows.truncate(table.count_through(revision));
                table.rows.append(&mut replay.rows);
                Revision::new(revision + 1, 0)
            }
        };
        let is_newest = reaches_index && later.is_empty();
        table
            .holes
            .remove(from..if is_newest { END } else { Revision::new(replay.last_revision + 1, 0) });
        table.rows.append(&mut later);
        if !reaches_index {
            return;
        }
        if replay.base == Base::Empty {
            database.buckets = replay.buckets;
        } else if database.index < Some(replay.last_index)
            || database.buckets.damaged.contains(&Bucket::Lease)
        {
            replay
                .buckets
                .set_compacted(replay.buckets.compacted().max(database.buckets.compacted()));
            database.buckets = replay.buckets;
        }
        (database.index, database.revision) = (Some(replay.last_index), Some(replay.last_revision));
    }
}

/// Names the differences between stored and replayed buckets.
fn differing_buckets(stored: &Buckets, replayed: &Buckets) -> Vec<&'static str> {
    // By default, servers raise a shorter TTL to two seconds.
    let leases = |buckets: &Buckets| -> Vec<_> {
        buckets.leases().iter().map(|lease| (lease.id, lease.ttl.max(2))).collect()
    };
    // Password hashes may differ, because etcd 3.4 salts them when it applies the entry.
    let users = |buckets: &Buckets| -> Vec<_> {
        buckets.users().into_iter().map(|user| (user.name, user.roles)).collect()
    };
    let checks = [
        ("leases", leases(stored) != leases(replayed)),
        ("users", users(stored) != users(replayed)),
        ("roles", stored.roles() != replayed.roles()),
        ("whether auth is enabled", stored.auth_enabled() != replayed.auth_enabled()),
        ("the compacted revision", stored.compacted() != replayed.compacted()),
    ];
    checks.into_iter().filter_map(|(name, differs)| differs.then_some(name)).collect()
}
