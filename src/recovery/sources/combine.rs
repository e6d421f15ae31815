//! Opens the input and its bases, and rejects a base that does not belong to the input.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use super::lineage::{Fit, member_ids};
use super::overlap::Overlap;
use super::{Coverage, Logs};
use crate::bolt::trailer;
use crate::disk::Image;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::{Database, Loss, MAX_TREES, Tree};
use crate::recovery::log::{Log, Tail};
use crate::recovery::rows::{Row, Source, Table};
use crate::recovery::{Error, Input};
use crate::schema::Bucket;

/// A row has one bit for each tree.
pub(in crate::recovery) const MAX_BASES: usize = u32::BITS as usize / MAX_TREES - 1;

/// Everything that the input and its bases hold.
pub(in crate::recovery) struct Sources<'i> {
    pub(in crate::recovery) table: Table<'i>,
    /// The trees of the input, newest first, and then those of the bases.
    pub(in crate::recovery) trees: Vec<Tree>,
    pub(in crate::recovery) logs: Logs,
    /// The buckets of the newest source.
    pub(in crate::recovery) buckets: Buckets,
    /// The lowest revision at which the WAL can start.
    pub(in crate::recovery) first_revision: i64,
    /// The last entry that any source reflects.
    pub(in crate::recovery) last_index: u64,
    /// Why there may have been writes after that entry.
    pub(in crate::recovery) end_problem: Option<String>,
    /// The log and the indexes of the entries that are not known to be committed.
    pub(in crate::recovery) uncommitted: Option<(usize, RangeInclusive<u64>)>,
    /// Each row that was kept, with a different copy that another source has.
    pub(in crate::recovery) conflicts: Vec<(Row, Row)>,
    /// These three describe the database of the input.
    pub(in crate::recovery) damaged: bool,
    pub(in crate::recovery) losses: Vec<Loss>,
    pub(in crate::recovery) free_rows: Vec<Row>,
    pub(in crate::recovery) problems: Vec<String>,
    pub(in crate::recovery) notes: Vec<String>,
    /// A message for each base that nothing links to the input.
    pub(in crate::recovery) unconfirmed_bases: Vec<String>,
    members: BTreeSet<u64>,
}

/// The path, database and WAL of one source.
type Opened<'i> = (&'i Path, &'i dyn Image, Option<Log>);
type Reader<'r, T> = Box<dyn for<'i> FnOnce(Vec<Opened<'i>>) -> Result<T, Error> + 'r>;

impl<'i> Sources<'i> {
    /// Calls `read` while all files are open.
    pub(in crate::recovery) fn open<T>(
        input: Input<'_>,
        bases: &[PathBuf],
        read: impl FnOnce(Sources<'_>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        if bases.len() > MAX_BASES {
            return Err(Error::TooManyBases);
        }
        input.open(|image, log| {
            let combine: Reader<'_, T> = Box::new(|bases| {
                let mut sources = Sources::new(image, log)?;
                for base in bases {
                    sources.add_base(base)?;
                }
                sources.find_uncommitted()?;
                read(sources)
            });
            open_bases(input, bases, Vec::new(), combine)
        })
    }

    /// Treats the entries that are not known to be committed as committed.
    pub(in crate::recovery) fn include_uncommitted(&mut self) {
        if let Some((number, entries)) = self.uncommitted.take() {
            self.last_index = *entries.end();
            self.logs.extend(number, entries);
        }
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

    fn new(image: &'i dyn Image, mut log: Option<Log>) -> Result<Self, Error> {
        let (mut database, mut problems) = (Database::read(image), Vec::new());
        if let Some(other) = log.take_if(|log| is_other_cluster(&database, log)) {
            let mismatch = "the database and the WAL come from different clusters";
            let mut has_keys = false;
            other.each_request(1..=other.initial_run_end().unwrap_or(0), |_, request| {
                has_keys |= request.put.is_some() || request.txn.is_some();
            })?;
            problems.push(if has_keys {
                (database, log) = (Database::lost(), Some(other));
                format!(
                    "{mismatch}, so only the WAL was used; to recover the database instead, \
                     salvage member/snap/db"
                )
            } else {
                format!("{mismatch}, so only the database was used")
            });
        }
        let Database { rows, trees, buckets, losses, free_rows, is_current, damaged } = database;
        let index = trees.iter().filter_map(|tree| tree.index).max();
        let mut sources = Self {
            table: Table { rows, files: vec![image], spill: None },
            trees,
            logs: Logs::default(),
            buckets: buckets.clone(),
            first_revision: 1,
            last_index: index.unwrap_or(0),
            end_problem: (!is_current).then(|| {
                "the last commit of the database cannot be identified, so the last writes may be \
                 missing"
                    .to_owned()
            }),
            uncommitted: None,
            conflicts: Vec::new(),
            damaged,
            losses,
            free_rows,
            problems,
            notes: Vec::new(),
            unconfirmed_bases: Vec::new(),
            members: member_ids(&buckets),
        };
        if let Some(log) = log {
            if let voters @ 2.. = log.voters(&buckets).len() {
                sources.notes.push(format!(
                    "this member is one of {voters} voters; another one may have newer data"
                ));
            }
            if log.summary.tail == Tail::Torn {
                sources.notes.push("the last WAL record is incomplete and was discarded".into());
            }
            sources.end_problem = log.end_problem(index, damaged);
            sources.add_log(log, &buckets);
        }
        Ok(sources)
    }

    fn add_log(&mut self, log: Log, buckets: &Buckets) {
        self.members.extend(log.summary.metadata.map(|metadata| metadata.node_id));
        self.members.extend(log.voters(buckets));
        let (committed, snapshot) = (log.committed(buckets), log.snapshot_index());
        self.logs.add(log, committed);
        self.last_index = self.last_index.max(self.logs.last_index()).max(snapshot);
    }

    fn add_base(&mut self, (path, image, log): Opened<'i>) -> Result<(), Error> {
        let reject = |reason: String| Err(Error::OtherHistory { base: path.to_owned(), reason });
        let (mut base, log) = (Database::read(image), log.filter(|log| log.last_index() > 0));
        if base.trees.is_empty() && base.rows.is_empty() && log.is_none() {
            return Err(Error::EmptyBase(path.to_owned()));
        }
        let hash = trailer::read(image)?.zip(trailer::offset(image.len()));
        let hash = hash.map(|(hash, end)| trailer::digest(image, end).map(|found| found == hash));
        match (hash.transpose()?, base.damaged) {
            (Some(true), false) => base.trees[0].checksummed = true,
            (None, false) => {}
            _ => self.problems.push(format!("the base {} is damaged", path.display())),
        }
        let shared_entries = match &log {
            Some(log) => match self.compare_log(log, &base.buckets)? {
                Ok(count) => count,
                Err(reason) => return reject(reason),
            },
            None => 0,
        };
        let own = Table { rows: base.rows, files: vec![image], spill: None };
        let fit = base.trees.first().map(|tree| Fit::check(&self.logs, &own, tree)).transpose()?;
        let (fit, first) = (fit.unwrap_or_default(), self.trees.len());
        self.trees.append(&mut base.trees);
        let mut overlap = self.merge_rows(own, first)?;
        if overlap.diverges() {
            return reject(overlap.describe());
        }
        self.conflicts.append(&mut overlap.conflicts);
        self.conflicts.sort_by_key(|(kept, _)| kept.revision());

        let members = member_ids(&base.buckets);
        if overlap.equal + shared_entries == 0 && !fit.confirms_history() {
            if fit.contradicts_history() {
                return reject(
                    "its keys have other revisions than the WAL's requests expect".into(),
                );
            }
            if members.is_disjoint(&self.members) && !members.is_empty() && !self.members.is_empty()
            {
                return reject("they have no member and no write in common".into());
            }
            self.unconfirmed_bases.push(format!(
                "{} has no write in common with the input, so it may be from another history",
                path.display()
            ));
        }
        self.members.extend(members);
        let (earlier, trees) = self.trees.split_at_mut(first);
        if let Some(tree) = trees.first()
            && shared_entries == 0
            && !index_applies(tree, earlier, &fit, &self.logs)
        {
            let last = tree.revision.low;
            let is_older = earlier.iter().all(|other| last <= other.revision.high);
            let is_confirmed = overlap.equal > 0 && !earlier.is_empty();
            if !is_older || !is_confirmed && !self.logs.starts_restored() {
                return reject("its raft index and its revision do not fit the input".into());
            }
            self.notes.push(format!(
                "{} is from before a restore of the cluster, so its raft index was ignored",
                path.display()
            ));
            trees.iter_mut().for_each(|tree| tree.index = None);
            self.first_revision = self.first_revision.max(last);
        } else {
            let index = trees.iter().filter_map(|tree| tree.index).max();
            self.last_index = self.last_index.max(index.unwrap_or(0));
            if let Some(log) = log {
                let own_end = self.logs.all.iter().map(Log::last_index).max().unwrap_or(0);
                if log.last_index() > own_end && log.last_index() >= self.last_index {
                    self.end_problem = log.end_problem(index, base.damaged);
                }
                self.add_log(log, &base.buckets);
            }
        }
        if let Some(newest) = self.newest_tree() {
            self.buckets = self.trees[newest].buckets.clone();
        }
        Ok(())
    }

    /// Returns the number of entries that `log` shares with the others, or how it differs.
    fn compare_log(&self, log: &Log, buckets: &Buckets) -> Result<Result<u64, String>, Error> {
        let cluster = |log: &Log| log.summary.metadata.map(|metadata| metadata.cluster_id);
        if let Some((own, other)) = self.logs.all.iter().find_map(cluster).zip(cluster(log))
            && own != other
        {
            return Ok(Err(format!("its cluster ID is {other:x}, not {own:x}")));
        }
        let shared = self.logs.compare(log, 0..=log.committed(buckets))?;
        Ok(shared.map_err(|index| format!("WAL entry {index} differs")))
    }

    /// Adds the rows of a base whose trees start at number `first`.
    fn merge_rows(&mut self, mut base: Table<'i>, first: usize) -> Result<Overlap, Error> {
        for row in &mut base.rows {
            (row.file, row.trees) = (self.table.files.len() as u8, row.trees << first);
            row.source = row.source.max(Source::Base);
        }
        self.table.files.append(&mut base.files);
        Overlap::merge(&mut self.table, &Coverage::new(&self.trees), base.rows, u32::MAX << first)
    }

    /// Finds the entries after `last_index` in the log that raft would prefer in an election.
    fn find_uncommitted(&mut self) -> Result<(), Error> {
        let logs = self.logs.all.iter().enumerate().rev();
        let term = self
            .trees
            .iter()
            .filter(|tree| tree.index.is_some())
            .filter_map(|tree| tree.buckets.meta().term)
            .max();
        if let Some((number, log)) = logs.max_by_key(|(_, log)| (log.summary.term, log.last_index()))
            && log.last_index() > self.last_index
            // A later leader has replaced the uncommitted entries of earlier terms.
            && term.is_none_or(|term| term <= log.summary.term)
            && self.logs.compare(log, self.last_index..=self.last_index)?.is_ok()
        {
            self.uncommitted = Some((number, self.last_index + 1..=log.last_index()));
        }
        Ok(())
    }
}

fn open_bases<T>(
    input: Input<'_>,
    paths: &[PathBuf],
    opened: Vec<Opened<'_>>,
    read: Reader<'_, T>,
) -> Result<T, Error> {
    let Some((path, rest)) = paths.split_first() else { return read(opened) };
    Input { path, wal_dir: None, ..input }.open(|image, log| {
        let mut opened: Vec<Opened<'_>> = opened;
        opened.push((path, image, log));
        open_bases(input, rest, opened, read)
    })
}

/// Returns whether the raft index of a base counts the same entries as those of the input.
fn index_applies(base: &Tree, others: &[Tree], fit: &Fit, logs: &Logs) -> bool {
    let Some(index) = base.index.filter(|_| !fit.wrote_last_put) else { return true };
    // An entry adds at most one revision.
    let is_reachable = |other: &Tree| {
        other.index.is_none_or(|other_index| {
            let (from, to) = if other_index < index { (other, base) } else { (base, other) };
            let added = to.revision.minus(from.revision);
            added.high >= 0 && added.low <= index.abs_diff(other_index).cast_signed()
        })
    };
    // Only a restored database has more revisions than entries.
    let is_fresh_restore = !fit.has_earlier_writes && base.revision.low > index.cast_signed();
    let is_newer =
        others.iter().any(|other| other.index.is_some() && other.revision.high < base.revision.low);
    others.iter().all(is_reachable)
        && !fit.contradicts_index
        && (!logs.starts_restored() || fit.shares_a_put || is_fresh_restore || is_newer)
}

fn is_other_cluster(database: &Database, log: &Log) -> bool {
    let (buckets, members) = (&database.buckets, member_ids(&database.buckets));
    // etcd 3.4, which stores no term, keeps the old members after a restore.
    database.is_current
        && buckets.meta().term.is_some()
        && buckets.are_intact(&[Bucket::Members, Bucket::MembersRemoved])
        && !members.is_empty()
        && log.summary.metadata.is_some_and(|metadata| !members.contains(&metadata.node_id))
        // A database from before this member joined has only the other voters.
        && (log.voters(&Database::lost().buckets).is_disjoint(&members))
}
