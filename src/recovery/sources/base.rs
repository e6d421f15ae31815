//! Adds a base to the sources, or rejects it if it is from another history.

use super::combine::Opened;
use super::lineage::{Fit, has_only_other_members, member_ids, removed_ids};
use super::overlap::Overlap;
use super::{Coverage, Logs, Sources};
use crate::bolt::trailer;
use crate::recovery::Error;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::{Database, Distrust, Tree};
use crate::recovery::log::Log;
use crate::recovery::rows::{Source, Table};
use crate::schema::quorum;
use crate::wal::ConfChangeType;

/// How a base relates to the sources before it.
enum Relation {
    /// Its raft index counts the same entries.
    SameLog,
    /// It has the same revisions, but the cluster was restored since.
    BeforeRestore,
    /// It is from another history, for this reason.
    Foreign(String),
}

impl<'i> Sources<'i> {
    pub(super) fn add_base(
        &mut self,
        (path, image, log): Opened<'i>,
        distrust: Distrust,
    ) -> Result<(), Error> {
        let reject = |reason: String| Error::OtherHistory { base: path.to_owned(), reason };
        let distrust = match distrust {
            Distrust::Damaged | Distrust::All => Distrust::Damaged,
            Distrust::None | Distrust::Compaction | Distrust::Rows => Distrust::None,
        };
        let mut base = Database::read(image, distrust);
        let log = log.filter(|log| log.last_index() > 0);
        if base.trees.is_empty() && base.rows.is_empty() && log.is_none() {
            return Err(Error::EmptyBase(path.to_owned()));
        }
        let name = path.display();
        match (trailer::matches(image)?, base.damaged) {
            (Some(true), false) => base.trees[0].checksummed = true,
            (None, false) => {}
            _ => self.problems.push(format!("the base {name} is damaged")),
        }
        let shares_entries = match &log {
            Some(log) => self.compare_log(log, &base.buckets)?.map_err(reject)? > 0,
            None => false,
        };
        let own = Table { rows: base.rows, files: vec![image], spill: None };
        let fit = base.trees.first().map(|tree| Fit::check(&self.logs, &own, tree)).transpose()?;
        let fit = fit.unwrap_or_default();
        let first = self.trees.len();
        let file = self.table.files.len() as u8;
        self.trees.extend(base.trees.into_iter().map(|tree| Tree { file, ..tree }));
        let mut overlap = self.merge_rows(own, first)?;
        let relation = match shares_entries {
            _ if overlap.diverges() => Relation::Foreign(overlap.describe()),
            true => Relation::SameLog,
            false => self.relate(first, &overlap, &fit),
        };
        let mut is_unproven = false;
        match relation {
            Relation::Foreign(reason) => return Err(reject(reason)),
            Relation::BeforeRestore => {
                self.notes.push(format!(
                    "{name} is from before a restore of the cluster, so its raft index was ignored"
                ));
                self.trees[first..].iter_mut().for_each(|tree| tree.index = None);
                self.first_revision = self.first_revision.max(self.trees[first].revision.low);
            }
            Relation::SameLog => {
                let index = self.trees[first..].iter().filter_map(|tree| tree.index).max();
                let before = self.last_index;
                self.last_index = before.max(index.unwrap_or(0));
                if let Some(log) = log {
                    let own_end = self.logs.all.iter().map(Log::last_index).max().unwrap_or(0);
                    let end_problem = log.end_problem(index, base.damaged);
                    let is_longest =
                        log.last_index() > own_end && log.last_index() >= self.last_index;
                    if is_longest {
                        self.is_open_ended = end_problem.is_some();
                    }
                    if end_problem.is_none() {
                        self.note_whole_log(&log, &base.buckets);
                    } else if is_longest {
                        self.end_problem = end_problem;
                    }
                    self.add_log(log, &base.buckets);
                }
                if self.last_index > before {
                    // Older writes show only a common past, and a damaged input contradicts little.
                    is_unproven = self.damaged && !shares_entries && fit.lacks_last_puts;
                    self.notes.push(format!(
                        "{name} is newer than the input, and its later writes are included"
                    ));
                }
            }
        }
        if overlap.equal == 0 && !shares_entries && !fit.confirms_history() {
            self.unconfirmed_bases.push(format!(
                "{name} has no write in common with the input, so it may be from another history"
            ));
        } else if is_unproven {
            self.unconfirmed_bases.push(format!(
                "{name} is newer than the input but lacks the last puts in the input's WAL; it may \
                 have compacted them, or be from another history"
            ));
        }
        self.conflicts.append(&mut overlap.conflicts);
        self.conflicts.sort_by_key(|(kept, _)| kept.revision());
        self.members.extend(member_ids(&base.buckets));
        if let Some(newest) = self.newest_tree() {
            self.buckets = self.trees[newest].buckets.clone();
        }
        Ok(())
    }

    /// Returns whether a tree is from a base that was saved before a restore of the cluster.
    pub(in crate::recovery) fn precedes_restore(&self, tree: &Tree) -> bool {
        let is_stranger = |own: &Tree| has_only_other_members(tree, &member_ids(&own.buckets));
        let own = self.trees.first().filter(|own| own.file == 0);
        // The WAL of a cluster that was restored from a snapshot cannot start at the first write.
        let has_other_log = tree.index.is_none() && !self.logs.starts_empty();
        tree.file > 0 && (has_other_log || own.is_some_and(is_stranger))
    }

    /// Records a base's WAL that has its end, and drops the doubt about the last writes if it can.
    ///
    /// One whole WAL may belong to a member that lagged behind. An acknowledged write is in the
    /// WALs of a quorum, so it is found only if the other voters cannot form one.
    fn note_whole_log(&mut self, log: &Log, buckets: &Buckets) {
        let voters = log.voters(buckets);
        self.whole_logs.extend(log.summary.metadata.map(|metadata| metadata.node_id));
        let others = voters.difference(&self.whole_logs).count();
        let ends =
            self.logs.all.iter().map(|log| log.summary.commit.max(log.summary.newest_snap_file));
        let known = ends.fold(self.last_index, u64::max);
        let reaches_end = log.last_index().max(self.logs.last_index()) >= known;
        // The only voter has no peer, so a base is just a copy from an unknown time.
        if voters.len() > 1 && others < quorum(voters.len()) && reaches_end {
            self.end_problem = None;
            self.is_open_ended = false;
        }
    }

    /// Relates the base whose newest tree has the number `first`.
    fn relate(&self, first: usize, overlap: &Overlap, fit: &Fit) -> Relation {
        let (earlier, [tree, ..]) = self.trees.split_at(first) else { return Relation::SameLog };
        // Only a restore replaces all members at once.
        let is_stranger = has_only_other_members(tree, &self.members);
        let is_older = earlier.iter().all(|other| tree.revision.low <= other.revision.high);
        let shares_rows = overlap.equal > 0 && (!is_stranger || overlap.is_nearly_equal());
        let precedes_wal = self.logs.starts_restored()
            && (!is_stranger || shares_rows || fit.has_expected_revisions());
        let reason = if overlap.equal == 0 && fit.contradicts_history() {
            "its keys have other revisions than the WAL's requests expect"
        } else if !is_stranger && index_applies(tree, earlier, fit, &self.logs) {
            if fit.wrote_last_put || !self.keeps_removed_member(tree, earlier) {
                return Relation::SameLog;
            }
            "it still has a member that the input had removed by then"
        } else if is_older && (precedes_wal || shares_rows && !earlier.is_empty()) {
            return Relation::BeforeRestore;
        } else if is_stranger {
            "they have no member in common"
        } else {
            "its raft index and its revision do not fit the input"
        };
        Relation::Foreign(reason.into())
    }

    /// Detects a backup of the members that `--force-new-cluster` left behind.
    fn keeps_removed_member(&self, base: &Tree, others: &[Tree]) -> bool {
        let older: Vec<_> = others
            .iter()
            .filter(|other| other.index.is_some() && other.index <= base.index)
            .collect();
        // etcd 3.4 and 3.5 can keep a removed member in the database, so a tree takes precedence.
        let after = others.iter().filter_map(|other| other.index).max();
        let logged = self.logs.all.iter().flat_map(Log::changes).filter(|change| {
            let index = Some(change.index);
            change.kind == ConfChangeType::RemoveNode
                && after < index
                && index <= base.index
                && change.index <= self.last_index
        });
        let mut removed = older
            .iter()
            .flat_map(|other| removed_ids(&other.buckets))
            .chain(logged.map(|change| change.node));
        removed.any(|id| {
            base.buckets.members().any(|member| member.id == id)
                && !removed_ids(&base.buckets).any(|other| other == id)
        })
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
    let is_fresh_restore = !fit.has_earlier_puts
        && index <= logs.last_index()
        && base.revision.low > index.cast_signed();
    others.iter().all(is_reachable)
        && !fit.contradicts_index
        && (!logs.starts_restored() || fit.shares_a_put || is_fresh_restore)
}
