//! The WAL entries as a sequence of steps, and the positions of the trees between them.
//!
//! Position `n` is the state before step `n`. The first and the last step are gaps, for whatever
//! came before and after the WAL. They are empty if the WAL is known to be whole at that end.

use std::collections::HashMap;
use std::ops::Range;
use std::path::Path;
use std::sync::OnceLock;

use super::admission::{self, Admission};
use super::keys::{KeyId, Keys};
use super::patterns::PatternIndex;
use super::request::{Action, Converter, Op, Target};
use crate::format::schema::Version;
use crate::format::wal::EntryPayload;
use crate::recovery::Error;
use crate::recovery::database::RecoveredTree;
use crate::recovery::links::{NEVER, link};
use crate::recovery::sources::{CombinedSources, TreeCoverage};
use crate::recovery::span::UNBOUNDED;

pub(super) struct Step {
    /// The index of the entry, or of the last entry of a gap.
    pub(super) index: u64,
    pub(super) action: Action,
}

/// Entries that `--force-new-cluster` overwrote, and that the database may have applied.
pub(super) struct Discarded {
    /// The gap that stands for them.
    pub(super) step: usize,
    /// If the database applied them, it skipped the new entries with these indexes.
    pub(super) indexes: Range<u64>,
    pub(super) keys: Vec<KeyId>,
}

/// A position at which a tree recorded the state.
#[derive(Clone, Copy)]
pub(super) struct Checkpoint<'s> {
    pub(super) position: usize,
    /// The buckets may reflect the steps up to this position too.
    pub(super) reach: usize,
    pub(super) number: usize,
    pub(super) tree: &'s RecoveredTree,
}

pub(in crate::recovery) struct Journal<'s> {
    pub(in crate::recovery) sources: &'s CombinedSources<'s>,
    pub(in crate::recovery) coverage: TreeCoverage<'s>,
    pub(in crate::recovery) keys: Keys,
    pub(super) steps: Vec<Step>,
    /// The number of puts in all steps.
    pub(super) puts: usize,
    /// The index of all steps. Only a row that the replay has not confirmed needs it.
    pub(super) patterns: OnceLock<PatternIndex>,
    /// The steps that are gaps.
    pub(super) gaps: Vec<usize>,
    /// Sorted by position.
    pub(super) checkpoints: Vec<Checkpoint<'s>>,
    /// The steps that grant or revoke each lease.
    pub(super) lease_steps: HashMap<i64, Vec<usize>>,
    pub(super) admission: Admission,
    pub(super) discarded: Vec<Discarded>,
    /// The patch release that applied the entries, if the user has named it.
    pub(super) release: Option<Version>,
}

impl<'s> Journal<'s> {
    /// `scratch` is a directory for temporary files.
    pub(in crate::recovery) fn read(
        sources: &'s CombinedSources<'s>,
        scratch: &Path,
        release: Option<Version>,
    ) -> Result<Self, Error> {
        let mut converter = Converter::default();
        let (steps, discarded) = read_steps(sources, &mut converter)?;
        converter.keys.index_rows(&sources.table, &converter.leases)?;
        let mut gaps = Vec::new();
        let mut lease_steps = HashMap::<_, Vec<_>>::new();
        for (number, step) in steps.iter().enumerate() {
            match step.action {
                Action::Gap(_) => gaps.push(number),
                Action::Grant { lease, .. } | Action::Write(Op::Delete(Target::Lease(lease))) => {
                    lease_steps.entry(lease).or_default().push(number);
                }
                _ => {}
            }
        }
        let mut journal = Self {
            sources,
            coverage: TreeCoverage::new(&sources.trees),
            keys: converter.keys,
            puts: converter.total_puts,
            patterns: OnceLock::new(),
            steps,
            gaps,
            checkpoints: Vec::new(),
            lease_steps,
            admission: Admission::default(),
            discarded,
            release,
        };
        for (number, tree) in sources.trees.iter().enumerate() {
            let Some(index) = tree.index else { continue };
            let position = journal.steps.partition_point(|step| step.index <= index);
            let reach = if tree.index_may_lag() { journal.run_end(position) } else { position };
            journal.checkpoints.push(Checkpoint { position, reach, number, tree });
        }
        // At one position, the input's newest tree comes last, so its buckets are the ones kept.
        journal.checkpoints.sort_by_key(|point| (point.position, !point.number));
        journal.admission = admission::evaluate(&journal, scratch)?;
        Ok(journal)
    }

    /// Returns the position after the previous gap.
    pub(super) fn run_start(&self, position: usize) -> usize {
        let earlier = &self.gaps[..self.gaps.partition_point(|gap| *gap < position)];
        earlier.last().map_or(0, |gap| gap + 1)
    }

    /// Returns the position of the next gap.
    pub(super) fn run_end(&self, position: usize) -> usize {
        let next = self.gaps.get(self.gaps.partition_point(|gap| *gap < position));
        next.copied().unwrap_or(position)
    }

    /// Returns the checkpoints from `position` up to the next gap.
    pub(super) fn checkpoints_ahead(
        &self,
        position: usize,
    ) -> impl Iterator<Item = &Checkpoint<'s>> {
        let run = position..=self.run_end(position);
        self.checkpoints.iter().filter(move |point| run.contains(&point.position))
    }

    pub(super) fn checkpoints_at(&self, position: usize) -> impl Iterator<Item = &Checkpoint<'s>> {
        self.checkpoints.iter().filter(move |point| point.position == position)
    }

    /// Returns the row of each key that no request affects, if the key exists at revision `at`.
    pub(in crate::recovery) fn unlogged_puts(
        &self,
        at: i64,
    ) -> Result<impl Iterator<Item = usize>, Error> {
        let table = &self.sources.table;
        let next = link(table, &table.rows[..table.count_through(at)])?.next;
        let last = (0..next.len()).filter(move |row| next[*row] == NEVER);
        Ok(last.filter(|row| !table.rows[*row].tombstone && self.keys.key_of_row(*row).is_none()))
    }

    pub(in crate::recovery) fn index_of(&self, step: u32) -> u64 {
        self.steps[step as usize].index
    }
}

fn read_steps(
    sources: &CombinedSources<'_>,
    converter: &mut Converter,
) -> Result<(Vec<Step>, Vec<Discarded>), Error> {
    let gap = |index, revisions| Step { index, action: Action::Gap(revisions) };
    let mut steps = vec![gap(0, if sources.logs.starts_empty() { 0 } else { UNBOUNDED })];
    let mut indexes: Vec<_> = sources.trees.iter().filter_map(|tree| tree.index).collect();
    indexes.sort_unstable();
    // Adds the gap after entry `from` up to entry `to`, split at each tree.
    let skip = |steps: &mut Vec<Step>, mut from: u64, to: u64| {
        for end in indexes.iter().copied().filter(|index| *index < to).chain([to]) {
            if end > from {
                steps.push(gap(end, (end - from).cast_signed().min(UNBOUNDED)));
                from = end;
            }
        }
    };
    let mut last = 0;
    let mut discarded = Vec::new();
    sources.logs.each_entry(0..=u64::MAX, |entry| {
        // An entry that cannot be decoded becomes part of a gap.
        let Ok(payload) = EntryPayload::decode(entry) else { return Ok(()) };
        if entry.index > last + 1 {
            skip(&mut steps, last, entry.index - 1);
        }
        last = entry.index;
        if payload.cluster_version().is_some() {
            steps.push(Step { index: entry.index, action: Action::Version });
            return Ok(());
        }
        let action = match &payload {
            EntryPayload::V3(request) => converter.action(request),
            EntryPayload::ConfChange => {
                let mut requests = Vec::new();
                for log in &sources.logs.all {
                    requests.append(&mut log.discarded_at(entry.index)?);
                }
                let actions: Vec<_> = requests
                    .iter()
                    .flatten()
                    .filter_map(|request| converter.action(request))
                    .collect();
                if actions.is_empty() {
                    return Ok(());
                }
                let keys = actions.iter().flat_map(Action::written_keys).collect();
                let indexes = entry.index..entry.index + requests.len() as u64;
                discarded.push(Discarded { step: steps.len(), indexes, keys });
                Some(Action::Gap(actions.len() as i64))
            }
            _ => None,
        };
        steps.extend(action.map(|action| Step { index: entry.index, action }));
        Ok(())
    })?;
    skip(&mut steps, last, sources.last_index);
    steps.push(gap(u64::MAX, if sources.is_open_ended { UNBOUNDED } else { 0 }));
    Ok((steps, discarded))
}
