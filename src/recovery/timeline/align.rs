//! Matches stored rows to the steps that can have written them.
//!
//! Equal content proves nothing, because clients repeat values. A row only bounds the revisions:
//! its writer is no later than the last possible step, and no earlier than the first. A gap can
//! have written anything, so it is always a possible writer, and no match reaches across it.

use std::ops::Range;

use super::admission::any_in;
use super::bounds::Bounds;
use super::deduce::pin_swapped_revisions;
use super::journal::Journal;
use super::patterns::{Pattern, PatternIndex};
use super::request::{Action, Op};
use crate::recovery::span::Span;

/// The number of consecutive rows that must match before a row counts as written by the WAL.
const MIN_STREAK: usize = 3;
/// The number of matching puts that repeated requests do not produce by chance.
pub(super) const MIN_MATCHES: usize = 8;

/// Which matches can show that the WAL has begun.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Anchors {
    Any,
    /// Only requests that a client does not repeat after they succeeded.
    Strong,
    /// Like `Strong`, and the streak must have [`MIN_MATCHES`] of them.
    Strict,
}

impl Journal<'_> {
    /// Returns the first and the last entry among `steps` that can have written a row.
    pub(super) fn writers(
        &self,
        row: usize,
        steps: Range<usize>,
        bounds: &Bounds,
    ) -> Option<(usize, usize)> {
        let index = self.patterns.get_or_init(|| PatternIndex::new(&self.steps, |_| true));
        let patterns = self.patterns_of(row);
        enclose(patterns.map(|pattern| index.find(&pattern?, steps.clone(), bounds)))
    }

    /// Returns the exact pattern of a row, and the looser one.
    fn patterns_of(&self, row: usize) -> [Option<Pattern>; 2] {
        let keys = &self.keys;
        match (keys.key_of_row(row), self.sources.table.rows[row].tombstone) {
            (key, true) => [key.map(Pattern::Delete), Some(Pattern::AnyDelete)],
            (key, false) => {
                [key.map(|key| Pattern::Put(key, keys.digest(row))), key.map(Pattern::AnyPut)]
            }
        }
    }

    /// Like `writers`, but a gap counts too.
    ///
    /// A row without a matching entry narrows nothing, because it may be corrupt. A put with
    /// `ignore_value` matches every value, so it cannot show that a row is intact.
    fn writers_or_gaps(
        &self,
        index: &PatternIndex,
        row: usize,
        steps: Range<usize>,
        bounds: &Bounds,
    ) -> Option<(usize, usize)> {
        let [exact, loose] =
            self.patterns_of(row).map(|pattern| index.find(&pattern?, steps.clone(), bounds));
        if exact.is_none() && !self.sources.table.rows[row].tombstone {
            #[cfg(test)]
            if loose.is_some() {
                cov_mark::hit!(row_matches_only_a_put_without_a_value);
            }
            return None;
        }
        let entries = enclose([exact, loose])?;
        let gaps = &self.gaps;
        let gaps = &gaps[gaps.partition_point(|gap| *gap < steps.start)
            ..gaps.partition_point(|gap| *gap < steps.end)];
        let mut open = gaps.iter().copied().filter(|gap| bounds.adds[*gap].high > 0);
        enclose([Some(entries), open.clone().next().zip(open.next_back())])
    }

    /// Returns the first row of each revision that an entry can have written.
    fn samples(&self, bounds: &Bounds) -> impl DoubleEndedIterator<Item = (usize, i64)> + use<'_> {
        let rows = &self.sources.table.rows;
        let first = self.steps.iter().position(|step| matches!(step.action, Action::Write(_)));
        let start = first
            .map_or(rows.len(), |step| rows.partition_point(|row| row.main <= bounds.at[step].low));
        let is_first = |row: &usize| *row == 0 || rows[row - 1].main < rows[*row].main;
        (start..rows.len())
            .filter(is_first)
            .filter(|row| rows[*row].is_evidence())
            .map(|row| (row, rows[row].main))
    }

    /// Narrows the bounds by all stored rows.
    pub(super) fn align(&self, bounds: &mut Bounds, anchors: Anchors) {
        if bounds.at.iter().all(|revision| revision.exact().is_some()) {
            return;
        }
        // Index only the steps that can have written. Each row would otherwise search past the same
        // failed requests.
        let index = PatternIndex::new(&self.steps, |step| bounds.adds[step].high > 0);
        for (position, revision) in self.raise(&index, bounds, anchors) {
            bounds.restrict(position, Span::at_most(revision - 1));
        }
        self.lower(&index, bounds);
        pin_swapped_revisions(self, bounds);
    }

    /// Raises the lower bounds, from the newest row to the oldest.
    ///
    /// By logic alone, every conditional request could have failed, and every matching row could be
    /// older than the WAL. A streak of matches rules that out in practice. For each run, this
    /// returns its start and the oldest revision that follows such a streak.
    fn raise(
        &self,
        index: &PatternIndex,
        bounds: &mut Bounds,
        anchors: Anchors,
    ) -> Vec<(usize, i64)> {
        let mut starts = Vec::<(usize, i64)>::new();
        let mut streak = Vec::new();
        let min_streak = if anchors == Anchors::Strict { MIN_MATCHES } else { MIN_STREAK };
        // The steps from `end` on start at or above the current revision.
        let mut end = bounds.adds.len();
        let mut run = 0;
        for (row, revision) in self.samples(bounds).rev() {
            while end > 0 {
                bounds.backward(end - 1);
                if bounds.at[end - 1].low < revision {
                    break;
                }
                end -= 1;
            }
            let first = bounds.at[1..].partition_point(|after| after.high < revision);
            let Some((_, last)) = self.writers_or_gaps(index, row, first..end, bounds) else {
                // A match with a put that has `ignore_value` neither extends nor ends a streak.
                let [_, loose] = self.patterns_of(row);
                if loose.and_then(|loose| index.find(&loose, first..end, bounds)).is_none() {
                    streak.clear();
                }
                continue;
            };
            for position in last + 1..=end {
                bounds.at[position].low = bounds.at[position].low.max(revision);
            }
            end = last + 1;
            let start = self.run_start(last + 1);
            if std::mem::replace(&mut run, start) != start || start > last {
                streak.clear();
            }
            if self.is_anchor(row, last, anchors) {
                streak.push(revision);
            }
            if let Some(oldest) = streak.len().checked_sub(min_streak) {
                starts.pop_if(|(position, _)| *position == start);
                starts.push((start, streak[oldest]));
            }
        }
        bounds.propagate();
        starts
    }

    fn is_anchor(&self, row: usize, step: usize, anchors: Anchors) -> bool {
        if self.sources.table.rows[row].tombstone {
            return false;
        }
        let is_strong = match &self.steps[step].action {
            Action::Write(Op::Txn(txn)) => {
                txn.compares.iter().any(|compare| compare.expected_revision().is_some())
            }
            Action::Write(_) => false,
            _ => return false,
        };
        is_strong || anchors == Anchors::Any
    }

    /// Lowers the upper bounds, from the oldest row to the newest.
    fn lower(&self, index: &PatternIndex, bounds: &mut Bounds) {
        // The steps before `start` end below the current revision.
        let mut start = 0;
        let count = bounds.adds.len();
        for (row, revision) in self.samples(bounds) {
            while start < count {
                bounds.forward(start);
                if bounds.at[start + 1].high >= revision {
                    break;
                }
                start += 1;
            }
            let end = bounds.at[..count].partition_point(|before| before.low < revision);
            let Some((first, _)) = self.writers_or_gaps(index, row, start..end, bounds) else {
                continue;
            };
            for position in start..=first {
                bounds.at[position].high = bounds.at[position].high.min(revision - 1);
            }
            start = first;
        }
        bounds.propagate();
    }

    /// Returns whether an entry that can have the revision of a row has its content.
    fn has_writer(&self, row: usize, bounds: &Bounds) -> bool {
        let steps = bounds.writers(self.sources.table.rows[row].main);
        self.writers(row, steps, bounds).is_some()
    }

    /// Returns the number of revisions whose first row matches an entry.
    pub(super) fn count_matches(&self, bounds: &Bounds) -> usize {
        self.samples(bounds).filter(|(row, _)| self.has_writer(*row, bounds)).count()
    }

    /// Returns whether the puts just before a row match their entries, so that the WAL has
    /// certainly begun by then. A few of them may be corrupt too.
    pub(super) fn follows_matches(&self, row: usize, bounds: &Bounds) -> bool {
        let rows = &self.sources.table.rows;
        let puts = (0..row).rev().filter(|row| !rows[*row].tombstone).take(MIN_MATCHES * 3 / 2);
        puts.filter(|row| self.has_writer(*row, bounds)).count() >= MIN_MATCHES
    }

    /// Returns whether the WAL covers the revision of a row, but no entry can have written it.
    pub(super) fn is_unexplained(&self, row: usize, bounds: &Bounds) -> bool {
        let steps = bounds.writers(self.sources.table.rows[row].main);
        let entries = steps.start..steps.end.min(bounds.adds.len() - 1);
        let at_open_end = entries.end < steps.end && bounds.adds[entries.end].high > 0;
        !at_open_end
            && !any_in(&self.gaps, entries.clone())
            && self.writers(row, entries, bounds).is_none()
    }
}

/// Returns the first and the last step of both matches.
fn enclose(matches: [Option<(usize, usize)>; 2]) -> Option<(usize, usize)> {
    matches.into_iter().flatten().reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))
}
