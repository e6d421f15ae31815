//! Adds the bases to the sources, as far as they are trusted.

use std::path::{Path, PathBuf};

use super::combine::{Opened, read_database};
use super::members::Members;
use super::position::Position;
use super::trust::{PartialProof, Trust, judge};
use super::writes::AFTER_WAL;
use super::{CombinedSources, Logs, TreeCoverage, overlap};
use crate::format::bolt::{Metas, trailer};
use crate::format::schema::{Bucket, quorum};
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::recovery::Error;
use crate::recovery::buckets::{AUTH, Buckets};
use crate::recovery::database::{DatabaseDistrust, RecoveredDatabase, RecoveredTree};
use crate::recovery::log::WalIndex;
use crate::recovery::rows::{RowSource, Table};
use crate::recovery::span::{Span, union};
use crate::store::auth::AuthChange;

pub(super) struct Base<'i> {
    path: &'i Path,
    pub(super) table: Table<'i>,
    pub(super) trees: Vec<RecoveredTree>,
    pub(super) buckets: Buckets,
    pub(super) logs: Logs,
    /// A tool wrote the file in one transaction, so it may be from a continuous backup.
    pub(super) is_rebuilt: bool,
    damaged: bool,
}

/// A base that may be from another history.
pub(in crate::recovery) struct UnprovenBase {
    pub(in crate::recovery) path: PathBuf,
    /// The number of its file, or `None` if it was left out.
    pub(in crate::recovery) file: Option<u8>,
    /// The last proven revision, or 0 if the base shares no write.
    pub(in crate::recovery) proven: i64,
    pub(in crate::recovery) revision: i64,
    pub(in crate::recovery) is_newer: bool,
    /// Its raft index is after the input's last entry. An auth change adds no revision.
    pub(in crate::recovery) has_later_entries: bool,
    /// The members of the base and of the input, if the two share no write and no member ID.
    pub(in crate::recovery) other_members: Option<String>,
    /// The WAL supplies the writes after the shared put instead.
    pub(in crate::recovery) is_rewound: bool,
    /// It holds the requested revision on its own.
    pub(in crate::recovery) has_wanted: bool,
}

/// What the input and the proven bases hold. Each unproven base is compared with this, so that the
/// rows of one cannot vouch for another.
struct ProvenState {
    /// The checksums of a backup or of the WAL cover every write of the result.
    is_checksummed: bool,
    /// The input shows no damage, and gives the result on its own.
    is_healthy: bool,
    last_index: u64,
    last_revision: Option<i64>,
    members: Members,
}

impl<'i> Base<'i> {
    fn read((path, image, log): Opened<'i>, distrust: DatabaseDistrust) -> Result<Self, Error> {
        let distrust = match distrust {
            DatabaseDistrust::Damaged | DatabaseDistrust::All => DatabaseDistrust::Damaged,
            DatabaseDistrust::None | DatabaseDistrust::Compaction | DatabaseDistrust::Rows => {
                DatabaseDistrust::None
            }
        };
        let RecoveredDatabase { rows, mut trees, buckets, mut damaged, .. } =
            read_database(image, log.as_ref(), distrust);
        let mut logs = Logs::default();
        if let Some(log) = log.filter(|log| log.last_index() > 0) {
            logs.add(log, &buckets);
        } else if trees.is_empty() && rows.is_empty() {
            return Err(Error::EmptyBase(path.to_owned()));
        }
        match trailer::matches(image)? {
            Some(true) if !damaged => trees[0].checksummed = true,
            matches => damaged |= matches.is_some(),
        }
        let table = Table { rows, files: vec![image], spill: None };
        let is_rebuilt = Metas::read(image)?.pages.iter().flatten().all(|meta| meta.txid <= 2);
        Ok(Self { path, table, trees, buckets, logs, is_rebuilt, damaged })
    }

    pub(super) fn index(&self) -> u64 {
        self.trees.first().and_then(|tree| tree.index).unwrap_or(0)
    }

    /// A continuous backup keeps the index of its snapshot, which is only a lower bound.
    pub(super) fn highest_index(&self) -> u64 {
        if self.is_rebuilt { u64::MAX } else { self.index() }
    }

    pub(super) fn revision(&self) -> i64 {
        self.trees.first().map_or(0, |tree| tree.revision.low)
    }

    /// Returns whether the rows show every key as of `revision`.
    pub(super) fn holds(&self, revision: i64) -> bool {
        let intact = self.trees.first().filter(|tree| tree.is_intact);
        intact.is_some_and(|tree| (tree.compacted..=tree.revision.low).contains(&revision))
    }

    /// Marks the users, roles and leases as damaged, because they cannot be rewound like the keys.
    fn distrust_buckets(&mut self) {
        for RecoveredTree { buckets, .. } in &mut self.trees {
            for bucket in [Bucket::AuthUsers, Bucket::AuthRoles, Bucket::Lease] {
                if !buckets.get(bucket).is_empty() {
                    buckets.damaged.insert(bucket);
                }
            }
        }
    }

    /// Forgets the writes after `revision`, and replaces the index.
    fn move_to(&mut self, index: Option<u64>, revision: i64) {
        if revision < self.revision() {
            self.table.rows.retain(|row| row.main <= revision);
        }
        self.logs = Logs::default();
        for tree in &mut self.trees {
            tree.index = index;
            tree.is_recorded = index.is_some();
            tree.revision = Span::one(tree.revision.low.min(revision));
            tree.lost = union(tree.lost.iter().copied().chain([Span::at_least(revision + 1)]));
        }
    }
}

impl<'i> CombinedSources<'i> {
    /// Adds the proven bases first, because each of them can prove another.
    pub(super) fn add_bases(
        &mut self,
        opened: Vec<Opened<'i>>,
        distrust: DatabaseDistrust,
        wanted: Option<i64>,
    ) -> Result<(), Error> {
        let bases = opened.into_iter().map(|base| Base::read(base, distrust));
        let mut waiting = bases.collect::<Result<Vec<_>, _>>()?;
        // Sort the bases by their content, so that the result does not depend on the order of the
        // arguments.
        waiting.sort_by_key(|base| {
            let content = (base.revision(), base.index(), base.table.rows.len());
            (base.logs.all.is_empty(), content, base.path)
        });
        let proofs = self.add_proven_bases(&mut waiting, wanted)?;
        let proven = self.proven_state(wanted);
        for (base, proof) in waiting.into_iter().zip(proofs) {
            self.add_unproven_base(base, proof?, &proven, wanted)?;
        }

        let continues_tree = self.last_state().is_some_and(|state| self.reaches(state.index));
        if self.has_whole_wal() || continues_tree {
            // The replay finds the revision of each entry, so it needs no estimate.
            self.lowest_revisions.retain(|(index, _)| *index == 0);
        }
        // A base that may be newer than the WAL leaves the last revision open.
        self.is_open_ended |= self.lowest_revisions.iter().any(|(index, _)| *index == AFTER_WAL);
        Ok(())
    }

    /// Moves the proven bases out of `waiting`. Returns the verdict on each one that remains.
    fn add_proven_bases(
        &mut self,
        waiting: &mut Vec<Base<'i>>,
        wanted: Option<i64>,
    ) -> Result<Vec<Result<PartialProof, Error>>, Error> {
        let mut verdicts = Vec::new();
        while let Some(base) = waiting.get(verdicts.len()) {
            match judge(self, base, wanted)? {
                Trust::Proven(position) => {
                    self.add_base(waiting.remove(verdicts.len()), position)?;
                    // The new source can change the earlier verdicts, so start again.
                    verdicts.clear();
                }
                Trust::Unknown(proof) => verdicts.push(Ok(proof)),
                Trust::Contradicted(reason) => {
                    verdicts.push(Err(Error::OtherHistory { base: base.path.into(), reason }))
                }
            }
        }
        Ok(verdicts)
    }

    fn proven_state(&self, wanted: Option<i64>) -> ProvenState {
        let has_backup =
            self.trees.iter().any(|tree| tree.checksummed && self.suffices(tree, wanted));
        ProvenState {
            is_checksummed: has_backup || self.has_whole_wal(),
            is_healthy: !self.damaged && self.suffices(&self.trees[0], wanted),
            last_index: self.last_index,
            last_revision: self.table.rows.last().map(|row| row.main),
            members: Members::read(self.members.iter().copied(), &self.buckets, &self.logs),
        }
    }

    /// Records an unproven base for the report, and uses it only if the proven sources need it.
    fn add_unproven_base(
        &mut self,
        mut base: Base<'i>,
        proof: PartialProof,
        proven: &ProvenState,
        wanted: Option<i64>,
    ) -> Result<(), Error> {
        let PartialProof { position, through, fork } = proof;
        let revision = base.revision();
        let is_at_index = matches!(position, Position::Stored);
        let is_inside = is_at_index && base.index() <= proven.last_index;
        let mut record = UnprovenBase {
            path: base.path.to_owned(),
            file: None,
            proven: through,
            revision,
            is_newer: !is_inside && wanted.is_none() && Some(revision) > proven.last_revision,
            has_later_entries: is_at_index && !is_inside,
            other_members: None,
            is_rewound: fork.is_some_and(|put| put.revision < revision),
            has_wanted: wanted.is_some_and(|wanted| base.holds(wanted)),
        };
        if through == 0 {
            let members = Members::read([], &base.buckets, &base.logs);
            record.other_members = members.contrast(&proven.members);
        }

        // An unproven backup must not replace a whole result. The checksum of an older one can
        // still expose a changed byte in a database that looks healthy.
        let adds_nothing = proven.is_checksummed || (proven.is_healthy && !is_inside);
        // A result only seems whole if its WAL has lost its end. An earlier base's WAL can have
        // removed that doubt.
        let may_have_lost_end = record.is_newer && self.end_problem.is_some();
        // Another member's WAL can have acknowledged writes that the input never received.
        let has_own_wal = !base.logs.all.is_empty();
        if !adds_nothing || may_have_lost_end || has_own_wal {
            if fork.is_some() {
                base.distrust_buckets();
            }
            record.file = Some(self.table.files.len() as u8);
            self.add_base(base, fork.map_or(position, Position::Found))?;
            record.is_newer |= self.last_index > proven.last_index;
        }
        self.unproven_bases.push(record);
        Ok(())
    }

    fn add_base(&mut self, mut base: Base<'i>, position: Position) -> Result<(), Error> {
        let name = base.path.display();
        let before = self.last_index;
        if base.damaged {
            self.problems.push(format!("the base {name} is damaged"));
        }
        match position {
            Position::Stored => {}
            Position::Found(at) => {
                self.update_rules(&mut base.trees[0], at.index)?;
                base.move_to(Some(at.index), at.revision);
            }
            Position::Unplaced { revision, latest } => {
                base.move_to(None, revision);
                self.lowest_revisions.extend(latest.map(|index| (index, revision)));
            }
        }
        let index = base.trees.iter().filter_map(|tree| tree.index).max();
        self.last_index = before.max(index.unwrap_or(0));
        if let Some(log) = base.logs.all.pop() {
            let own_end = self.logs.all.iter().map(WalIndex::last_index).max().unwrap_or(0);
            let end_problem = log.end_problem(index, base.damaged);
            let is_longest = log.last_index() > own_end && log.last_index() >= self.last_index;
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
        if let Position::Unplaced { .. } = position {
            self.notes.push(format!(
                "the raft index of {name} was ignored, because the input does not confirm it"
            ));
        } else if self.last_index > before {
            self.notes
                .push(format!("{name} was taken as newer, so its keys replace those of the input"));
        }
        let first = self.trees.len();
        let file = self.table.files.len() as u8;
        self.trees.extend(base.trees.into_iter().map(|tree| RecoveredTree { file, ..tree }));
        for row in &mut base.table.rows {
            row.file = file;
            row.trees <<= first;
            row.source = row.source.max(RowSource::Base);
        }
        self.table.files.append(&mut base.table.files);
        let coverage = TreeCoverage::new(&self.trees);
        let trees = u32::MAX << first;
        self.conflicts.extend(overlap::merge(&mut self.table, &coverage, base.table.rows, trees)?);
        self.conflicts.sort_by_key(|(kept, _)| kept.revision());
        if let Some(newest) = self.newest_tree() {
            self.buckets = self.trees[newest].buckets.clone();
        }
        Ok(())
    }

    /// A continuous backup has the users and the alarms of its snapshot, not those of entry `index`.
    fn update_rules(&self, tree: &mut RecoveredTree, index: u64) -> Result<(), Error> {
        let stored = tree.index.unwrap_or(0);
        let buckets = &mut tree.buckets;
        let known = buckets.auth_revision();
        // Start without alarms, because an alarm would have rejected the put that placed the
        // backup.
        buckets.get_mut(Bucket::Alarm).clear();
        self.logs.each_request(stored.min(index) + 1..=stored.max(index), |_, request| {
            if AuthChange::is_in(request)
                || request.header.as_ref().is_some_and(|it| it.auth_revision > known)
            {
                buckets.damaged.extend(AUTH);
            }
            match request.alarm.map(|alarm| alarm.action()) {
                Some(AlarmAction::Activate) => _ = buckets.damaged.insert(Bucket::Alarm),
                Some(AlarmAction::Deactivate) => _ = buckets.damaged.remove(&Bucket::Alarm),
                _ => {}
            }
            Ok(())
        })
    }

    /// Records a base's WAL that has its end, and drops the doubt about the last writes if it can.
    ///
    /// One whole WAL may belong to a member that lagged behind. An acknowledged write is in the
    /// WALs of a quorum, so it is found only if the other voters cannot form one.
    fn note_whole_log(&mut self, log: &WalIndex, buckets: &Buckets) {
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
}
