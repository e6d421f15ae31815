//! Searches for a reading of the WAL that agrees with the stored rows.
//!
//! Otherwise, the rows win. The steps that contradict them then prove nothing, and their
//! keys are reported.

use std::collections::BTreeSet;

use super::align::{Anchors, MIN_MATCHES};
use super::bounds::{Bounds, Open};
use super::deduce::use_final_states;
use super::journal::Checkpoint;
use super::replay::Settings;
use super::request::{Action, Op, digest};
use super::{Journal, KeyId, StateOrigin, TimelineReplay};
use crate::recovery::Error;
use crate::recovery::span::Span;

/// Further passes only prove a little more. Stopping early is safe.
const MAX_PASSES: usize = 8;
/// After this many rounds of disputes, no step that a tree reflects is trusted.
const MAX_DISPUTE_ROUNDS: usize = 4;
/// The number of rows that may differ from the WAL in a way that does not look like corruption.
const MAX_REWRITTEN_ROWS: u64 = 2;
/// Shorter rows resemble each other too easily to tell corruption from a repeated request.
const MIN_DISTINCT_BYTES: u32 = 96;

pub(in crate::recovery) struct Timeline<'j> {
    pub(in crate::recovery) replay: TimelineReplay<'j>,
    /// The keys of the steps that contradict the stored rows.
    pub(in crate::recovery) disputed_keys: BTreeSet<KeyId>,
    /// The first and the last index of these steps.
    pub(in crate::recovery) disputed_entries: Option<(u64, u64)>,
    /// The trees whose index does not match their revision.
    pub(in crate::recovery) misplaced_trees: Vec<usize>,
    /// The WAL contradicts the rows, and a damaged tree may be the reason.
    pub(in crate::recovery) doubts_damaged_trees: bool,
}

impl<'j> Timeline<'j> {
    /// Returns whether a tree with a wrong index may have kept a checksummed base from being used.
    pub(in crate::recovery) fn may_waste_a_backup(&self) -> bool {
        let trees = &self.replay.journal.sources.trees;
        !self.misplaced_trees.is_empty()
            && !self.replay.checksummed
            && trees.iter().any(|tree| tree.checksummed)
    }

    /// Returns whether a damaged tree has a wrong index, as an old root that names reused pages does.
    /// Such a tree makes the rows that it lacks seem compacted, even in an exact replay.
    pub(in crate::recovery) fn has_reused_pages(&self) -> bool {
        let trees = &self.replay.journal.sources.trees;
        self.misplaced_trees.iter().any(|tree| !trees[*tree].is_intact)
    }

    /// Returns whether the WAL has writes that the rows do not reflect, and no exact replay makes
    /// up for them.
    pub(in crate::recovery) fn finds_lost_rows(&self) -> bool {
        let replay = &self.replay;
        self.disputed_entries.is_some() || (!replay.checksummed && has_disputed_key(replay))
    }

    /// Replays again, up to `revision`.
    pub(in crate::recovery) fn rewind(self, revision: i64) -> Result<Self, Error> {
        let TimelineReplay { journal, bounds, settings, findings, .. } = { self.replay };
        let settings = Settings { limit: Some(revision), ..settings };
        let mut replay = TimelineReplay::run(journal, bounds, settings)?;
        replay.findings.disputed_rows.extend(findings.disputed_rows);
        replay.findings.buckets = findings.buckets;
        Ok(Self { replay, ..self })
    }
}

pub(in crate::recovery) fn solve<'j>(journal: &'j Journal<'j>) -> Result<Timeline<'j>, Error> {
    let mut timeline = journal.find_timeline()?;
    if timeline.replay.estimates.are_off() {
        let TimelineReplay { bounds, settings, findings, .. } = { timeline.replay };
        let settings = Settings { distrust_estimates: true, ..settings };
        timeline.replay = TimelineReplay::run(journal, bounds, settings)?;
        #[cfg(test)]
        if !findings.disputed_rows.is_empty() {
            cov_mark::hit!(row_is_disputed_under_wrong_estimates);
        }
        // Keep the rows that the first pass disputed, because the second pass proves less and may
        // miss them.
        timeline.replay.findings.disputed_rows.extend(findings.disputed_rows);
        journal.find_unexplained(&mut timeline.replay);
    }
    timeline.replay.findings.buckets.extend(&journal.admission.differences);
    let is_misplaced =
        || !timeline.misplaced_trees.is_empty() || journal.damaged_tree_is_ahead(&timeline.replay);
    timeline.doubts_damaged_trees = journal.sources.trees.iter().any(|tree| !tree.is_intact)
        && (timeline.disputed_entries.is_some()
            || (!timeline.replay.checksummed && is_misplaced()));
    Ok(timeline)
}

/// Like [`solve`], but needs more evidence that the WAL has begun, and resolves no contradiction.
///
/// Naming the request behind a row must not mistake a failed repetition for the original.
pub(in crate::recovery) fn solve_strictly<'j>(
    journal: &'j Journal<'j>,
) -> Result<Option<Timeline<'j>>, Error> {
    let (bounds, misplaced) = journal.initial_bounds(&|_| false, Open::default());
    if !misplaced.is_empty() {
        return Ok(None);
    }
    let replay = journal.converge(bounds, Settings::default(), Anchors::Strict)?;
    let is_consistent = agrees(&replay) && replay.findings.rewritten == 0;
    if !is_consistent {
        return Ok(None);
    }
    Ok(Some(journal.build_timeline(replay, misplaced, [])))
}

impl Journal<'_> {
    fn find_timeline(&self) -> Result<Timeline<'_>, Error> {
        if let Some(timeline) = self.with_all_trees()? {
            return Ok(timeline);
        }
        for point in self.checkpoints.iter().rev() {
            let (mut bounds, mut misplaced) =
                self.initial_bounds(&|other| other.number == point.number, Open::default());
            self.align(&mut bounds, Anchors::Any);
            let settings = Settings { ignored_tree: Some(point.number), ..Settings::default() };
            let replay = self.converge(bounds, settings, Anchors::Any)?;
            let at = &replay.bounds.at;
            let revision = point.tree.revision;
            if at[point.position].intersect(revision).is_empty()
                && replay.findings.rewritten == 0
                && agrees(&replay)
            {
                // The tree claims to reflect these steps, but lacks their rows.
                let skipped =
                    at[1..].partition_point(|after| after.high <= revision.low)..point.position;
                let is_in_doubt = point.tree.is_intact || !replay.checksummed;
                let skipped = if is_in_doubt { skipped } else { 0..0 };
                misplaced.push(point.number);
                return Ok(self.build_timeline(replay, misplaced, skipped));
            }
        }
        // Try an open end, because the rows may go on after the WAL has ended.
        let (bounds, misplaced) = self.initial_bounds(&|_| false, Open { start: false, end: true });
        if self.sources.damaged {
            let replay = self.converge(bounds, Settings::default(), Anchors::Strong)?;
            if agrees(&replay) {
                return Ok(self.build_timeline(replay, misplaced, []));
            }
        }
        self.prefer_rows()
    }

    /// Looks for a reading in which every tree is where its index says.
    fn with_all_trees(&self) -> Result<Option<Timeline<'_>>, Error> {
        let rows = &self.sources.table.rows;
        let mut established = BTreeSet::<usize>::new();
        for anchors in [Anchors::Any, Anchors::Strong] {
            let (bounds, misplaced) = self.initial_bounds(&|_| false, Open::default());
            let mut replay = self.converge(bounds, Settings::default(), anchors)?;
            // `Anchors::Any` can mistake a failed repetition of a request for the original.
            let is_established = |row: &usize| self.follows_matches(*row, &replay.bounds);
            let is_trusted = anchors == Anchors::Strong
                || replay
                    .findings
                    .overruled
                    .iter()
                    .all(|row| rows[*row].length >= MIN_DISTINCT_BYTES || is_established(row));
            let is_shifted = !misplaced.is_empty() && replay.findings.rewritten > 0;
            if is_trusted && !is_shifted && agrees(&replay) {
                // This reading may agree only because it proves less than the previous one.
                let findings = &mut replay.findings;
                established
                    .retain(|row| !findings.confirmed[*row] && !findings.overruled.contains(row));
                findings.disputed_rows.extend(&established);
                let mut timeline = self.build_timeline(replay, misplaced, []);
                for row in established {
                    timeline
                        .disputed_keys
                        .extend(self.keys_with_value_of(row, &timeline.replay.bounds)?);
                }
                return Ok(Some(timeline));
            }
            let differing = replay.findings.overruled.union(&replay.findings.disputed_rows);
            let is_unlogged = |row: &usize| self.is_unexplained(*row, &replay.bounds);
            established = differing.copied().filter(is_unlogged).filter(is_established).collect();
        }
        Ok(None)
    }

    /// Returns the keys that can have got the value of a row at its revision. If the key of the row
    /// is corrupt, one of these is the real one.
    fn keys_with_value_of(&self, row: usize, bounds: &Bounds) -> Result<Vec<KeyId>, Error> {
        let table = &self.sources.table;
        let value = table.read(&table.rows[row], |kv| digest(kv.value))?;
        let mut keys = Vec::new();
        for step in bounds.writers(table.rows[row].main) {
            let Action::Write(op) = &self.steps[step].action else { continue };
            op.each_leaf(&mut |leaf| match leaf {
                Op::Put(put) if put.digest == value => keys.push(put.key),
                _ => {}
            });
        }
        Ok(keys)
    }

    /// Returns whether many more rows match the WAL if the damaged trees do not fix its position.
    ///
    /// An old root can lead to pages that now hold later rows. Its index then places those rows
    /// before their own entries. Nothing disagrees, because the entries just seem to repeat them.
    fn damaged_tree_is_ahead(&self, replay: &TimelineReplay<'_>) -> bool {
        let points = &self.checkpoints;
        let is_damaged = |point: &Checkpoint<'_>| !point.tree.is_intact;
        let last = self.steps.len() - 1;
        if !points.iter().any(|point| is_damaged(point) && point.position < last) {
            return false;
        }
        let (mut bounds, _) = self.initial_bounds(&is_damaged, Open::default());
        // An open end of the WAL can have written every row, so nothing would match. Keep the weaker
        // claim that the rows of each tree were written by the last known entry.
        for point in points.iter().filter(|point| is_damaged(point)) {
            bounds.restrict(last, Span::at_least(point.tree.revision.low));
        }
        self.align(&mut bounds, Anchors::Any);
        let is_ahead =
            |point: &Checkpoint<'_>| point.tree.revision.low > bounds.at[point.position].high;
        points.iter().any(|point| is_damaged(point) && is_ahead(point))
            && self.count_matches(&bounds) >= self.count_matches(&replay.bounds) + MIN_MATCHES
    }

    /// Aligns the rows first, and distrusts every step that contradicts them.
    fn prefer_rows(&self) -> Result<Timeline<'_>, Error> {
        let (mut bounds, misplaced) =
            self.initial_bounds(&|_| false, Open { start: true, end: false });
        self.align(&mut bounds, Anchors::Any);
        let mut settings = Settings { prefer_trees: true, ..Settings::default() };
        let mut reported = BTreeSet::new();
        let mut round = 0;
        loop {
            round += 1;
            let replay = self.converge(bounds.clone(), settings.clone(), Anchors::Any)?;
            if replay.findings.disputed_steps.is_empty() || round > MAX_DISPUTE_ROUNDS {
                reported.extend(&replay.findings.disputed_steps);
                for row in &replay.findings.disputed_rows {
                    reported.extend(replay.bounds.writers(self.sources.table.rows[*row].main));
                }
                return Ok(self.build_timeline(replay, misplaced, reported));
            }
            for &step in &replay.findings.disputed_steps {
                // Distrust every step back to the last revision that the rows fix, because the
                // mistake can be in any of them.
                for earlier in (0..=step).rev() {
                    if !reported.insert(earlier) || bounds.at[earlier].exact().is_some() {
                        break;
                    }
                }
            }
            settings.disputed.extend(&reported);
            if round == MAX_DISPUTE_ROUNDS {
                let last_row = self.sources.table.rows.last().map_or(0, |row| row.main);
                let last_tree = self.checkpoints.last().map_or(0, |point| point.position);
                reported.extend(reported.first().map_or(0..0, |first| *first..last_tree));
                settings.disputed.extend(0..last_tree.max(bounds.writers(last_row).end));
            }
        }
    }

    /// Returns the bounds that the trees give, and the trees that contradict the others.
    fn initial_bounds(
        &self,
        ignored: &dyn Fn(&Checkpoint<'_>) -> bool,
        open: Open,
    ) -> (Bounds, Vec<usize>) {
        let sources = self.sources;
        let mut bounds = Bounds::new(self, open);
        let mut misplaced = Vec::new();
        let last_row = sources.table.rows.iter().rfind(|row| row.is_evidence() || row.length == 0);
        if !bounds.restrict(self.steps.len(), Span::at_least(last_row.map_or(1, |row| row.main))) {
            return self.initial_bounds(ignored, Open { end: true, ..open });
        }
        let mut points: Vec<_> = self.checkpoints.iter().filter(|point| !ignored(point)).collect();
        // Apply the checksummed trees first, so that they win a contradiction.
        points.sort_by_key(|point| (!point.tree.checksummed, point.number));
        for point in points {
            if !bounds.restrict(point.position, point.tree.revision) {
                if !open.end && sources.damaged {
                    let (wider, none) = self.initial_bounds(ignored, Open { end: true, ..open });
                    if none.is_empty() {
                        return (wider, none);
                    }
                }
                misplaced.push(point.number);
            }
        }
        let unplaced = sources.trees.iter().filter(|tree| tree.index.is_none());
        let ends = unplaced.map(|tree| (u64::MAX, tree.revision.low));
        for (index, revision) in sources.lowest_revisions.iter().copied().chain(ends) {
            let position = self.steps.partition_point(|step| step.index <= index);
            bounds.restrict(position, Span::at_least(revision));
        }
        (bounds, misplaced)
    }

    /// Alternates between replay and alignment until neither learns anything.
    fn converge(
        &self,
        bounds: Bounds,
        settings: Settings,
        anchors: Anchors,
    ) -> Result<TimelineReplay<'_>, Error> {
        let mut before = bounds.at.clone();
        let mut replay = TimelineReplay::run(self, bounds, settings.clone())?;
        for _ in 1..MAX_PASSES {
            let is_gap = |step: &usize| matches!(self.steps[*step].action, Action::Gap(_));
            if !replay.findings.disputed_steps.is_empty()
                || (replay.unproven.iter().all(is_gap) && replay.checksummed)
            {
                break;
            }
            let mut bounds = replay.bounds.clone();
            use_final_states(&replay, &mut bounds);
            self.align(&mut bounds, anchors);
            if bounds.at == before && bounds.adds == replay.bounds.adds {
                break;
            }
            before.clone_from(&bounds.at);
            drop(replay);
            replay = TimelineReplay::run(self, bounds, settings.clone())?;
        }
        self.find_unexplained(&mut replay);
        Ok(replay)
    }

    fn find_unexplained(&self, replay: &mut TimelineReplay<'_>) {
        let findings = &mut replay.findings;
        for (number, row) in self.sources.table.rows.iter().enumerate() {
            let is_row_decided = findings.confirmed[number] || findings.overruled.contains(&number);
            if !is_row_decided && row.is_evidence() && self.is_unexplained(number, &replay.bounds) {
                findings.disputed_rows.insert(number);
            }
        }
    }

    fn build_timeline<'j>(
        &self,
        replay: TimelineReplay<'j>,
        misplaced_trees: Vec<usize>,
        disputed: impl IntoIterator<Item = usize>,
    ) -> Timeline<'j> {
        let mut disputed_keys = BTreeSet::new();
        let mut disputed_entries = None;
        for number in disputed {
            let step = &self.steps[number];
            let Action::Write(_) = &step.action else { continue };
            disputed_entries.get_or_insert((step.index, step.index)).1 = step.index;
            disputed_keys.extend(step.action.written_keys());
            let start = |step| replay.writes.partition_point(|write| (write.step as usize) < step);
            let writes = &replay.writes[start(number)..start(number + 1)];
            disputed_keys.extend(writes.iter().map(|write| write.key));
        }
        Timeline {
            replay,
            disputed_keys,
            disputed_entries,
            misplaced_trees,
            doubts_damaged_trees: false,
        }
    }
}

/// Returns whether a replay contradicts no stored row, apart from the corrupt ones that it repaired.
fn agrees(replay: &TimelineReplay<'_>) -> bool {
    let findings = &replay.findings;
    let rows = &replay.journal.sources.table.rows;
    let overruled = findings.overruled.iter().filter(|row| rows[**row].is_evidence()).count();
    // Allow only a few differences, because damage is local. Many mean that the WAL describes
    // another history.
    findings.rewritten <= MAX_REWRITTEN_ROWS
        && overruled <= 1 + findings.confirmed.iter().filter(|is| **is).count()
        && findings.disputed_steps.is_empty()
        && findings.disputed_rows.is_empty()
        && (replay.checksummed || !has_disputed_key(replay))
}

/// Returns whether a tree disagrees with the final state of a key, other than by a corrupt row.
fn has_disputed_key(replay: &TimelineReplay<'_>) -> bool {
    replay.journal.keys.all().map(|key| replay.state(key)).any(|state| {
        let is_repaired = matches!(
            state.origin,
            StateOrigin::Write(write) if replay.findings.replaced.contains_key(&write)
        );
        state.is_disputed && !is_repaired
    })
}
