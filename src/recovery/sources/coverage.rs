//! Says what the absence of a row proves.

use crate::recovery::database::RecoveredTree;
use crate::recovery::rows::Row;
use crate::recovery::span::{Span, UNBOUNDED};

/// The revisions that the trees cover, and how far each range is compacted.
pub(in crate::recovery) struct TreeCoverage<'s> {
    trees: &'s [RecoveredTree],
    /// Adjacent ranges from revision 2 on, each with its horizon.
    pieces: Vec<(Span, i64)>,
}

impl<'s> TreeCoverage<'s> {
    pub(in crate::recovery) fn new(trees: &'s [RecoveredTree]) -> Self {
        let mut starts = vec![2, UNBOUNDED + 1];
        for tree in trees {
            starts.push(tree.compacted + 1);
            starts.extend(tree.lost.iter().flat_map(|span| [span.low, span.high + 1]));
        }
        starts.retain(|start| *start >= 2);
        starts.sort_unstable();
        starts.dedup();
        let mut pieces: Vec<(Span, i64)> = Vec::new();
        for pair in starts.windows(2) {
            let span = Span::new(pair[0], pair[1] - 1);
            let covering = trees.iter().filter(|tree| tree.covers(span.low));
            let compacted = covering.map(|tree| tree.compacted).min().unwrap_or(UNBOUNDED);
            let horizon = if compacted < span.low { 0 } else { compacted };
            match pieces.last_mut() {
                Some((last, same)) if *same == horizon => last.high = span.high,
                _ => pieces.push((span, horizon)),
            }
        }
        Self { trees, pieces }
    }

    /// Splits `span` into ranges that each have one horizon.
    pub(in crate::recovery) fn pieces(&self, span: Span) -> impl Iterator<Item = (Span, i64)> {
        let rest = &self.pieces[self.pieces.partition_point(|(piece, _)| piece.high < span.low)..];
        let parts = rest.iter().map(move |(piece, horizon)| (piece.intersect(span), *horizon));
        parts.take_while(|(part, _)| !part.is_empty())
    }

    /// Returns the revision by which every row of `span` that the trees lack was superseded.
    ///
    /// It is 0 if they hold every row, and `UNBOUNDED` if they may lack a current one.
    pub(in crate::recovery) fn horizon(&self, span: Span) -> i64 {
        let mut highest = 0;
        for (_, horizon) in self.pieces(span) {
            highest = highest.max(horizon);
            if highest == UNBOUNDED {
                break;
            }
        }
        highest
    }

    /// Returns the revision by which `row` was superseded, according to the trees that lack it.
    pub(in crate::recovery) fn superseded_by(&self, row: &Row) -> i64 {
        let lacking = self.select(!row.trees).filter(|tree| tree.covers(row.main));
        lacking.map(|tree| tree.compacted).min().unwrap_or(UNBOUNDED)
    }

    /// Returns whether the table would hold a write in `span` that replaced a row of these trees.
    ///
    /// Compaction deletes rows in order, so a tree that holds a row also holds its successor.
    pub(in crate::recovery) fn shows_successor(&self, trees: u32, span: Span) -> bool {
        self.select(trees).any(|tree| {
            span.after(tree.finished).parts_of(&tree.lost).all(|part| self.horizon(part) == 0)
        }) || self.horizon(span) == 0
    }

    pub(in crate::recovery) fn select(&self, bits: u32) -> impl Iterator<Item = &RecoveredTree> {
        (0..self.trees.len()).filter(move |bit| bits >> bit & 1 == 1).map(|bit| &self.trees[bit])
    }
}
