//! One pass over all steps, which records every write that happened or may have happened.

use std::collections::{BTreeMap, HashSet};

use super::KeyId;
use super::belief::Belief;
use super::bounds::Bounds;
use super::budget::Budget;
use super::candidates::Candidates;
use super::compare::Estimates;
use super::journal::Journal;
use super::leases::Leases;
use super::reconcile::Findings;
use super::request::Action;
use super::state::{Record, Slot, UnlistedDeletes, ValueCache};
use crate::format::schema::Bucket;
use crate::recovery::Error;
use crate::recovery::buckets::{AUTH, Buckets};
use crate::recovery::span::{Span, UNBOUNDED};
use crate::store::auth::Ambiguity;

/// A revision in a request is not trusted as an estimate above this limit.
pub(super) const MAX_ESTIMATE: i64 = 1 << 48;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::recovery) enum WriteCertainty {
    /// The key has this state after the step.
    Proven,
    /// The write probably happened, and it may be used.
    Guessed,
    /// The write may have happened, but it is not used.
    Possible,
}

/// A put or a delete of one key.
#[derive(Debug, Clone, Copy)]
pub(in crate::recovery) struct ReplayedWrite {
    pub(in crate::recovery) step: u32,
    pub(in crate::recovery) key: KeyId,
    /// The sub revision. It is valid if `is_exact`.
    pub(in crate::recovery) sub: u32,
    pub(in crate::recovery) outcome: WriteCertainty,
    /// The write created a row. A delete does not if the key was absent.
    pub(in crate::recovery) has_row: bool,
    /// The main and the sub revision are proven.
    pub(in crate::recovery) is_exact: bool,
    /// The table holds the row.
    pub(in crate::recovery) is_stored: bool,
    /// `None` for a delete.
    pub(in crate::recovery) record: Option<Record>,
}

/// The choices that one pass is run with.
#[derive(Clone, Default)]
pub(super) struct Settings {
    /// The tree whose index is ignored.
    pub(super) ignored_tree: Option<usize>,
    /// The steps whose evaluation contradicted the stored rows, and therefore proves nothing.
    pub(super) disputed: HashSet<usize>,
    /// No reading of the WAL agrees with the trees, so its checksums do not make it right.
    pub(super) prefer_trees: bool,
    /// The estimated revisions are too far off to decide comparisons.
    pub(super) distrust_estimates: bool,
    /// The revision at which the pass stops.
    pub(super) limit: Option<i64>,
}

pub(in crate::recovery) struct TimelineReplay<'j> {
    pub(in crate::recovery) journal: &'j Journal<'j>,
    /// In the order of the WAL.
    pub(in crate::recovery) writes: Vec<ReplayedWrite>,
    pub(in crate::recovery) findings: Findings,
    /// The possible revisions at the current position.
    pub(in crate::recovery) now: Span,
    pub(in crate::recovery) compacted: i64,
    /// The state derives only from checksummed input: the WAL, and a snapshot with its hash.
    pub(in crate::recovery) checksummed: bool,
    pub(super) settings: Settings,
    pub(super) bounds: Bounds,
    /// The most likely revision at each position so far.
    pub(super) estimated: Vec<i64>,
    pub(super) estimates: Estimates,
    pub(super) compacted_is_known: bool,
    pub(super) slots: Vec<Slot>,
    /// The gaps so far whose rows the table may lack, each with its revisions.
    pub(super) gaps: Vec<(usize, Span)>,
    /// From this revision on, every key that a gap left behind has a stored row.
    pub(super) gap_horizon: i64,
    pub(super) candidates: Candidates<'j>,
    pub(super) unlisted: UnlistedDeletes,
    pub(super) budget: Budget,
    /// The values of the last request that was compared with a differing row.
    pub(super) values: ValueCache,
    pub(super) leases: Leases,
    /// The steps whose outcome or revision is not proven.
    pub(super) unproven: Vec<usize>,
    /// The steps whose permission depends on etcd's patch release.
    pub(super) ambiguous: Vec<(usize, Ambiguity)>,
}

impl<'j> TimelineReplay<'j> {
    pub(super) fn run(
        journal: &'j Journal<'j>,
        bounds: Bounds,
        settings: Settings,
    ) -> Result<Self, Error> {
        let confirmed = vec![false; journal.sources.table.rows.len()];
        let mut replay = Self {
            journal,
            writes: Vec::new(),
            findings: Findings { confirmed, ..Findings::default() },
            now: Span::one(1),
            compacted: 0,
            checksummed: true,
            settings,
            bounds,
            estimated: vec![1],
            estimates: Estimates::default(),
            compacted_is_known: true,
            slots: vec![Slot::default(); journal.keys.all().len()],
            gaps: Vec::new(),
            gap_horizon: 0,
            candidates: Candidates::new(&journal.keys),
            unlisted: UnlistedDeletes::default(),
            budget: Budget::new(journal),
            values: ValueCache::default(),
            leases: Leases::new(journal.sources),
            unproven: Vec::new(),
            ambiguous: journal.admission.ambiguous.clone(),
        };
        for step in 0..journal.steps.len() {
            if replay.now.low >= replay.limit() {
                break;
            }
            replay.consult_trees(step);
            let estimate = replay.step(step)?;
            replay.bounds.forward(step);
            replay.now = replay.bounds.at[step + 1];
            replay.estimated.push(replay.now.nearest(estimate));
        }
        let last_row = journal.sources.table.rows.last().map_or(1, |row| row.main);
        replay.now = match replay.settings.limit {
            Some(limit) => Span::one(limit),
            // Rows from damaged pages do not narrow the bounds, but they are part of the result.
            None => Span::new(replay.now.nearest(last_row), replay.now.high),
        };
        replay.bounds.propagate();
        Ok(replay)
    }

    pub(super) fn limit(&self) -> i64 {
        self.settings.limit.unwrap_or(UNBOUNDED)
    }

    /// Returns the most likely revision at the current position.
    pub(in crate::recovery) fn revision(&self) -> i64 {
        self.now.nearest(self.estimated.last().copied().unwrap_or(1))
    }

    /// Returns the revisions that the row of a write can have.
    pub(in crate::recovery) fn span_of(&self, write: &ReplayedWrite) -> Span {
        self.bounds.written(write.step as usize, write.step as usize)
    }

    /// Returns the most likely revision of a write.
    pub(in crate::recovery) fn revision_of(&self, write: &ReplayedWrite) -> i64 {
        self.span_of(write).nearest(self.estimated[write.step as usize] + 1)
    }

    /// Returns the revisions that no proven step accounts for.
    pub(in crate::recovery) fn unproven_revisions(&self) -> impl Iterator<Item = Span> {
        let spans = self.unproven.iter().map(|step| self.bounds.written(*step, *step));
        spans.map(|span| span.intersect(Span::at_most(self.limit())))
    }

    /// Returns the revisions that no WAL covers and whose rows the table may lack.
    pub(in crate::recovery) fn unlogged_revisions(&self) -> impl Iterator<Item = Span> {
        self.gaps.iter().map(|(_, span)| *span)
    }

    /// Returns the part of [`Self::unlogged_revisions`] that is proven to exist and to be unlogged.
    pub(in crate::recovery) fn proven_unlogged_revisions(&self) -> impl Iterator<Item = Span> {
        let at = &self.bounds.at;
        self.journal.gaps.chunk_by(|a, b| a + 1 == *b).map(|steps| {
            Span::new(at[steps[0]].high + 1, at[steps[steps.len() - 1] + 1].low.min(self.limit()))
        })
    }

    /// Returns whether a gap that can hide changes follows a write.
    pub(in crate::recovery) fn has_gap_after(&self, write: &ReplayedWrite) -> bool {
        self.gaps.last().is_some_and(|gap| gap.0 > write.step as usize)
    }

    /// Returns the index of the last delete that [`Self::writes`] does not list for each key.
    pub(in crate::recovery) fn last_unlisted_delete(&self) -> Option<u64> {
        self.unlisted.steps.map(|(_, last)| self.journal.index_of(last))
    }

    /// Returns whether a write may have created a row that the table lacks.
    pub(in crate::recovery) fn may_be_unstored(&self, number: usize) -> bool {
        let write = &self.writes[number];
        let rows = &self.journal.sources.table.rows;
        let span = self.span_of(write);
        // A stored row in the revision of an exact write is a later write of that transaction.
        let before = if write.is_exact { span.low - 1 } else { span.low };
        let trees = self.last_row(write.key, before).map_or(0, |row| rows[row].trees);
        self.findings.replaced.contains_key(&number)
            || (!write.is_stored
                && self.bounds.adds[write.step as usize].high > 0
                && !self.journal.coverage.shows_successor(trees, span))
    }

    /// Describes the requests whose outcome the WAL does not determine, unless a tree shows it.
    pub(in crate::recovery) fn ambiguous_permissions(&self) -> impl Iterator<Item = String> {
        let first = self.journal.checkpoints.last().map_or(0, |point| point.position);
        let open = self.ambiguous.iter().filter(move |(step, _)| *step >= first);
        let open: BTreeMap<_, _> = open.map(|(step, ambiguity)| (step, ambiguity)).collect();
        open.into_iter().map(|(step, ambiguity)| {
            let index = self.journal.steps[*step].index;
            let advice = match ambiguity {
                Ambiguity::Patch(_) => "; --etcd-version can settle this",
                Ambiguity::GrantOrder { .. } => "",
            };
            format!("WAL entry {index}: {ambiguity}{advice}")
        })
    }

    /// Returns all buckets except `key`, as of the last step.
    pub(in crate::recovery) fn buckets(&self) -> Buckets {
        let mut buckets = self.journal.admission.buckets.clone();
        if self.settings.prefer_trees && !self.journal.admission.differences.is_empty() {
            buckets.copy_from(&self.journal.sources.buckets, &AUTH);
        }
        buckets.set_compacted(self.compacted);
        self.leases.store(&mut buckets);
        buckets
    }

    /// Evaluates a step, and returns the most likely revision after it.
    fn step(&mut self, step: usize) -> Result<i64, Error> {
        let gate = self.journal.admission.gates[step];
        match &self.journal.steps[step].action {
            Action::Gap(entries) => {
                self.cross_gap(step);
                // Most entries are successful writes. That says nothing about the WAL's start.
                let is_bounded_gap = self.now.high < UNBOUNDED && *entries < UNBOUNDED;
                return Ok(self.revision() + if is_bounded_gap { *entries } else { 0 });
            }
            Action::Write(op) => {
                self.admit_rows()?;
                let wrote = self.write(step, op)?;
                return Ok(if wrote { self.revision() + 1 } else { self.revision() });
            }
            Action::Grant { lease, ttl } => {
                let existed = self.leases.exists(self.journal, step, *lease);
                self.leases.grant(*lease, *ttl, gate, existed);
            }
            Action::Checkpoint(checkpoints) => self.leases.checkpoint(checkpoints),
            Action::Compact(revision) => self.compact(step, *revision, gate),
            Action::Auth { .. } | Action::Alarm(_) | Action::Version => {}
        }
        Ok(self.revision())
    }

    fn cross_gap(&mut self, step: usize) {
        if self.bounds.adds[step].high == 0 {
            return;
        }
        self.bounds.forward(step);
        self.checksummed = false;
        self.compacted_is_known = false;
        if step + 1 < self.journal.steps.len() {
            self.leases.forget();
            self.candidates.reopen();
        }
        self.unproven.push(step);
        for old in self.journal.discarded.iter().filter(|old| old.step == step) {
            old.keys.iter().for_each(|key| self.doubt(*key, step as u32));
        }
        let span = self.bounds.written(step, step).intersect(Span::at_most(self.limit()));
        let horizon = self.journal.coverage.horizon(span);
        if horizon > 0 {
            self.gaps.push((step, span));
            self.gap_horizon = self.gap_horizon.max(horizon);
        }
    }

    fn compact(&mut self, step: usize, revision: i64, gate: Belief) {
        if gate == Belief::FALSE || revision <= self.compacted || revision > self.now.high {
            return;
        }
        self.compacted_is_known &= gate.is_proven() && revision <= self.now.low;
        if self.now.high == UNBOUNDED {
            self.raise_estimate(step, revision);
        }
        if gate.likely && revision <= self.revision() {
            self.compacted = revision;
        }
    }

    /// Notes that a client had seen `revision` before this step.
    pub(super) fn raise_estimate(&mut self, step: usize, revision: i64) {
        if revision <= self.now.high.min(MAX_ESTIMATE) {
            self.estimated[step] = self.estimated[step].max(revision);
        }
    }

    /// Compares the leases and the compacted revision with the trees at a position.
    fn consult_trees(&mut self, position: usize) {
        for point in self.journal.checkpoints_at(position) {
            if self.settings.ignored_tree == Some(point.number) {
                continue;
            }
            self.checksummed |= point.tree.checksummed && !self.settings.prefer_trees;
            if point.tree.is_recorded {
                self.leases.fill(&point.tree.buckets);
                if !self.compacted_is_known {
                    self.compacted = self.compacted.max(point.tree.compacted);
                }
                continue;
            }
            let stored = &point.tree.buckets;
            let keep_own = self.checksummed && !point.tree.checksummed;
            // etcd 3.4 can apply an entry before either file records that it is committed.
            let is_comparable = !point.tree.index_may_lag();
            if !self.leases.take(self.journal, point, keep_own) && is_comparable {
                self.findings.buckets.insert("leases");
            }
            if stored.are_intact(&[Bucket::Meta]) {
                let later = &self.journal.steps[position..point.reach];
                let may_be_ahead =
                    later.iter().any(|step| matches!(step.action, Action::Compact(_)));
                let differs = self.compacted_is_known
                    && !may_be_ahead
                    && stored.compacted() != self.compacted;
                if differs && is_comparable {
                    self.findings.buckets.insert("the compacted revision");
                }
                let keeps_replayed =
                    (differs && keep_own) || (may_be_ahead && self.compacted_is_known);
                if !keeps_replayed {
                    self.compacted = stored.compacted();
                    self.compacted_is_known = true;
                }
            }
        }
    }
}
