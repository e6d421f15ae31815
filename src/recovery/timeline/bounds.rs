//! The possible revisions at each position, and the revisions that each step can add.
//!
//! After [`Bounds::propagate`], every remaining value is part of some consistent assignment. Any
//! single bound can then be narrowed to a nonempty span without causing a contradiction.

use super::journal::Journal;
use super::request::{Action, Op};
use crate::recovery::span::Span;

/// The ends of the WAL beyond which any number of revisions is allowed, even if it looks whole.
#[derive(Clone, Copy, Default)]
pub(super) struct Open {
    pub(super) start: bool,
    pub(super) end: bool,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Bounds {
    /// The possible revisions between the steps: `at[n]` is before step n, and `at[n + 1]` after it.
    pub(super) at: Vec<Span>,
    /// The possible number of revisions that each step adds.
    pub(super) adds: Vec<Span>,
}

impl Bounds {
    pub(super) fn new(journal: &Journal<'_>, open: Open) -> Self {
        let adds = journal.steps.iter().map(|step| match &step.action {
            Action::Gap(revisions) => Span::at_most(*revisions),
            Action::Write(op) => {
                let mut writes = false;
                op.each_leaf(&mut |leaf| writes |= !matches!(leaf, Op::Read(_)));
                Span::at_most(if writes { 1 } else { 0 })
            }
            _ => Span::one(0),
        });
        let mut bounds = Self { at: vec![Span::at_least(1); adds.len() + 1], adds: adds.collect() };
        bounds.at[0] = Span::one(1);
        if open.start {
            bounds.adds[0] = Span::at_least(0);
        }
        if open.end
            && let Some(last) = bounds.adds.last_mut()
        {
            *last = Span::at_least(0);
        }
        bounds.propagate();
        bounds
    }

    /// Narrows the revision at a position. Returns false, and changes nothing, on a contradiction.
    pub(super) fn restrict(&mut self, position: usize, span: Span) -> bool {
        let narrowed = self.at[position].intersect(span);
        if !narrowed.is_empty() && narrowed != self.at[position] {
            self.at[position] = narrowed;
            self.propagate();
        }
        !narrowed.is_empty()
    }

    pub(super) fn propagate(&mut self) {
        (0..self.adds.len()).for_each(|step| self.forward(step));
        (0..self.adds.len()).rev().for_each(|step| self.backward(step));
    }

    pub(super) fn forward(&mut self, step: usize) {
        self.at[step + 1] = self.at[step + 1].intersect(self.at[step].plus(self.adds[step]));
    }

    pub(super) fn backward(&mut self, step: usize) {
        self.at[step] = self.at[step].intersect(self.at[step + 1].minus(self.adds[step]));
    }

    /// Returns how many revisions a step can add, given the bounds around it.
    pub(super) fn room(&self, step: usize) -> Span {
        self.adds[step].intersect(self.at[step + 1].minus(self.at[step]))
    }

    /// Returns the revisions that the rows of the steps from `first` to `last` can have.
    pub(super) fn written(&self, first: usize, last: usize) -> Span {
        Span::new(self.at[first].low + 1, self.at[last + 1].high)
    }

    /// Returns the steps that can have written `revision`, judging by the bounds alone.
    pub(super) fn writers(&self, revision: i64) -> std::ops::Range<usize> {
        let first = self.at[1..].partition_point(|after| after.high < revision);
        first..self.at[..self.adds.len()].partition_point(|before| before.low < revision)
    }
}
