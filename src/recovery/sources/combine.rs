//! Opens the input and its bases, and finds where their committed entries end.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::Path;

use super::Logs;
use super::base::UnprovenBase;
use super::writes::Match;
use crate::base::disk::Image;
use crate::format::schema::Bucket;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::{
    DatabaseDistrust, LostPages, MAX_TREES, RecoveredDatabase, RecoveredTree,
};
use crate::recovery::log::{Tail, WalIndex};
use crate::recovery::rows::{Row, Table};
use crate::recovery::span::Span;
use crate::recovery::{Error, RecoveryInput, SalvageBase};
use crate::store::RequestOperation;

/// A row has one bit for each tree.
pub(crate) const MAX_BASES: usize = u32::BITS as usize / MAX_TREES - 1;

/// Everything that the input and its bases hold.
#[derive(Default)]
pub(in crate::recovery) struct CombinedSources<'i> {
    pub(in crate::recovery) table: Table<'i>,
    /// The trees of the input, newest first, and then those of the bases.
    pub(in crate::recovery) trees: Vec<RecoveredTree>,
    pub(in crate::recovery) logs: Logs,
    /// The buckets of the newest source.
    pub(in crate::recovery) buckets: Buckets,
    /// Entries, each with the revision that a base without an index had reached by then.
    pub(in crate::recovery) lowest_revisions: Vec<(u64, i64)>,
    /// The last entry that any source reflects.
    pub(in crate::recovery) last_index: u64,
    /// Why there may have been writes after that entry.
    pub(in crate::recovery) end_problem: Option<String>,
    /// The sources may hold rows from after that entry. Unlike `end_problem`, this depends only on
    /// the longest WAL.
    pub(in crate::recovery) is_open_ended: bool,
    /// The log and the indexes of the entries that are not known to be committed.
    pub(in crate::recovery) uncommitted: Option<(usize, RangeInclusive<u64>)>,
    /// Each row that was kept, with a different copy that another source has.
    pub(in crate::recovery) conflicts: Vec<(Row, Row)>,
    /// These four are the fields of the input's [`RecoveredDatabase`].
    pub(in crate::recovery) damaged: bool,
    pub(in crate::recovery) losses: Vec<LostPages>,
    pub(in crate::recovery) free_rows: Vec<Row>,
    pub(in crate::recovery) spanned: Vec<Span>,
    /// The input's database was left out, because it belongs to another cluster than the WAL.
    pub(in crate::recovery) omits_database: bool,
    pub(in crate::recovery) problems: Vec<String>,
    pub(in crate::recovery) notes: Vec<String>,
    pub(in crate::recovery) unproven_bases: Vec<UnprovenBase>,
    /// The ID of every member that a source mentions.
    pub(in crate::recovery) members: BTreeSet<u64>,
    /// The members whose WAL shows no sign of a lost end.
    pub(super) whole_logs: BTreeSet<u64>,
}

/// The path, database and WAL of one source.
pub(super) type Opened<'i> = (&'i Path, &'i dyn Image, Option<WalIndex>);

impl<'i> CombinedSources<'i> {
    /// Calls `read` while all files are open. The bases need proof up to the `wanted` revision.
    pub(in crate::recovery) fn open<T>(
        input: RecoveryInput<'_>,
        bases: &[SalvageBase],
        distrust: DatabaseDistrust,
        wanted: Option<i64>,
        read: impl FnOnce(CombinedSources<'_>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        if bases.len() > MAX_BASES {
            return Err(Error::TooManyBases);
        }
        input.open(|image, log| {
            open_bases(input, bases, Vec::new(), |bases| {
                let mut sources = CombinedSources::new(image, log, distrust)?;
                sources.add_bases(bases, distrust, wanted)?;
                sources.find_uncommitted()?;
                read(sources)
            })
        })
    }

    /// Treats the entries that are not known to be committed as committed.
    pub(in crate::recovery) fn include_uncommitted(&mut self) {
        if let Some((number, entries)) = self.uncommitted.take() {
            self.last_index = *entries.end();
            self.logs.extend(number, entries);
        }
    }

    /// Returns whether the WALs have every entry after `index`.
    pub(in crate::recovery) fn reaches(&self, index: u64) -> bool {
        self.logs.run_start(self.last_index).map_or(self.last_index, |start| start - 1) <= index
    }

    /// Returns whether the WALs have every entry since the key space was empty.
    pub(super) fn has_whole_wal(&self) -> bool {
        self.logs.starts_empty() && self.reaches(0)
    }

    /// Returns whether no row is newer than `revision`.
    pub(super) fn ends_by(&self, revision: i64) -> bool {
        self.table.rows.last().is_none_or(|row| row.main <= revision)
    }

    /// Returns whether a tree and the WAL after it hold the `wanted` revision, or else the last one.
    pub(in crate::recovery) fn suffices(&self, tree: &RecoveredTree, wanted: Option<i64>) -> bool {
        tree.index.is_some_and(|index| self.reaches(index))
            && wanted.is_none_or(|wanted| tree.compacted <= wanted)
    }

    /// Returns whether a row replaced a different copy of itself.
    pub(in crate::recovery) fn has_conflict(&self, row: usize) -> bool {
        let revision = self.table.rows[row].revision();
        self.conflicts.binary_search_by_key(&revision, |(kept, _)| kept.revision()).is_ok()
    }

    /// Returns the number of the tree with the latest state.
    pub(in crate::recovery) fn newest_tree(&self) -> Option<usize> {
        let rank = |number: &usize| (self.trees[*number].index, self.trees[*number].revision.low);
        (0..self.trees.len()).rev().max_by_key(rank)
    }

    /// Returns the index and the revision of the newest tree, if both are known.
    pub(super) fn last_state(&self) -> Option<Match> {
        let tree = &self.trees[self.newest_tree()?];
        Some(Match { index: tree.index?, revision: tree.revision.exact()? })
    }

    fn new(
        image: &'i dyn Image,
        mut log: Option<WalIndex>,
        distrust: DatabaseDistrust,
    ) -> Result<Self, Error> {
        let mut database = read_database(image, log.as_ref(), distrust);
        let mut problems = Vec::new();
        let mut omits_database = false;
        if let Some(other) = log.take_if(|log| is_other_cluster(&database, log)) {
            let mismatch = "the database and the WAL come from different clusters";
            let mut has_keys = false;
            other.each_request(1..=other.initial_run_end().unwrap_or(0), |_, request| {
                has_keys |= request.put.is_some() || request.txn.is_some();
            })?;
            omits_database = has_keys;
            if has_keys {
                database = RecoveredDatabase::lost();
                log = Some(other);
                problems.push(format!(
                    "{mismatch}, so only the WAL was used; to recover the database instead, \
                     salvage member/snap/db"
                ));
            } else {
                problems.push(format!("{mismatch}, so only the database was used"));
            }
        }
        let RecoveredDatabase {
            rows,
            trees,
            buckets,
            losses,
            free_rows,
            spanned,
            is_current,
            damaged,
        } = database;
        let index = trees.iter().filter_map(|tree| tree.index).max();
        let end_problem = if is_current {
            None
        } else {
            let text = "the last commit of the database cannot be identified, so the last writes \
                        may be missing";
            Some(text.to_owned())
        };
        let mut sources = Self {
            table: Table { rows, files: vec![image], spill: None },
            trees,
            buckets: buckets.clone(),
            last_index: index.unwrap_or(0),
            end_problem,
            is_open_ended: !is_current,
            damaged,
            losses,
            free_rows,
            spanned,
            omits_database,
            problems,
            members: member_ids(&buckets),
            ..Self::default()
        };
        if let Some(log) = log {
            let voters = log.voters(&buckets).len();
            if voters > 1 {
                sources.notes.push(format!(
                    "this member is one of {voters} voters; another one may have newer data"
                ));
            }
            if log.summary.tail == Tail::Torn {
                sources.notes.push("the last WAL record is incomplete and was discarded".into());
            }
            sources.end_problem = log.end_problem(index, damaged);
            sources.is_open_ended = sources.end_problem.is_some();
            if sources.end_problem.is_none() {
                sources.whole_logs.extend(log.summary.metadata.map(|writer| writer.node_id));
            }
            sources.add_log(log, &buckets);
        }
        Ok(sources)
    }

    pub(super) fn add_log(&mut self, log: WalIndex, buckets: &Buckets) {
        self.members.extend(log.summary.metadata.map(|metadata| metadata.node_id));
        self.members.extend(log.voters(buckets));
        self.members.extend(log.summary.changes.iter().map(|change| change.node));
        let snapshot = log.snapshot_index();
        self.logs.add(log, buckets);
        self.last_index = self.last_index.max(self.logs.last_index()).max(snapshot);
    }

    /// Returns whether the entry of `log` at `last_index` can have written the last row. etcd 3.4
    /// stores no term, so nothing else shows that a database continues this log.
    fn ends_like(&self, log: &WalIndex) -> Result<bool, Error> {
        let Some(row) = self.table.rows.last() else { return Ok(true) };
        let mut matches = Ok(true);
        log.each_request(self.last_index..=self.last_index, |_, request| {
            let mut has_write = false;
            RequestOperation::of(request).each_write(&mut |_| has_write = true);
            if has_write {
                matches = self.table.is_written_by(row, request);
            }
        })?;
        matches
    }

    /// Finds the entries after `last_index` in the log that raft would prefer in an election.
    fn find_uncommitted(&mut self) -> Result<(), Error> {
        let term = self
            .trees
            .iter()
            .filter(|tree| tree.index.is_some() && !tree.index_may_lag())
            .filter_map(|tree| tree.buckets.meta().term)
            .max();
        if let Some((number, log)) = self.logs.newest()
            && log.last_index() > self.last_index
            // A later leader has replaced the uncommitted entries of earlier terms.
            && term.is_none_or(|term| term <= log.summary.term)
            && self.logs.compare(log, self.last_index..=self.last_index)?.is_ok()
            && (term.is_some() || self.logs.last_index() == self.last_index || self.ends_like(log)?)
        {
            self.uncommitted = Some((number, self.last_index + 1..=log.last_index()));
        }
        Ok(())
    }
}

/// Reads the database of a source whose WAL is `log`.
///
/// If the file is missing, a failed start of etcd 3.4 creates an empty one. That file does not show
/// that a restored snapshot had no keys.
pub(super) fn read_database(
    image: &dyn Image,
    log: Option<&WalIndex>,
    distrust: DatabaseDistrust,
) -> RecoveredDatabase {
    let database = RecoveredDatabase::read(image, log.map(WalIndex::last_index), distrust);
    let is_new =
        database.rows.is_empty() && database.trees.first().is_some_and(|it| it.index == Some(0));
    if is_new && log.is_some_and(|log| log.summary.restored) {
        RecoveredDatabase::lost()
    } else {
        database
    }
}

fn open_bases<T>(
    input: RecoveryInput<'_>,
    bases: &[SalvageBase],
    opened: Vec<Opened<'_>>,
    read: impl FnOnce(Vec<Opened<'_>>) -> Result<T, Error>,
) -> Result<T, Error> {
    let Some((base, rest)) = bases.split_first() else { return read(opened) };
    base.input(input.opening).open(|image, log| {
        let mut opened: Vec<Opened<'_>> = opened;
        opened.push((&base.path, image, log));
        open_bases(input, rest, opened, read)
    })
}

/// Returns the IDs of the current and the removed members.
fn member_ids(buckets: &Buckets) -> BTreeSet<u64> {
    buckets.members().map(|member| member.id).chain(buckets.removed_members()).collect()
}

fn is_other_cluster(database: &RecoveredDatabase, log: &WalIndex) -> bool {
    let buckets = &database.buckets;
    let members = member_ids(&database.buckets);
    // etcd 3.4, which stores no term, keeps the old members after a restore.
    database.is_current
        && buckets.meta().term.is_some()
        && buckets.are_intact(&[Bucket::Members, Bucket::MembersRemoved])
        && !members.is_empty()
        && log.summary.metadata.is_some_and(|metadata| !members.contains(&metadata.node_id))
        // A database from before this member joined has only the other voters.
        && (log.voters(&RecoveredDatabase::lost().buckets).is_disjoint(&members))
}
