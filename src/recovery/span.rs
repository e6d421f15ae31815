//! Inclusive ranges of revisions.

use std::ops::Range;

use crate::format::mvcc::Revision;

/// Stands for a missing upper bound. It exceeds every valid row, and adding two cannot overflow.
pub(super) const UNBOUNDED: i64 = i64::MAX / 2;

/// The numbers from `low` to `high`. A span with `low > high` is empty.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Span {
    pub(super) low: i64,
    pub(super) high: i64,
}

impl Span {
    pub(super) const fn new(low: i64, high: i64) -> Self {
        Self { low, high }
    }

    pub(super) const fn one(number: i64) -> Self {
        Self::new(number, number)
    }

    pub(super) const fn at_least(low: i64) -> Self {
        Self::new(low, UNBOUNDED)
    }

    pub(super) const fn at_most(high: i64) -> Self {
        Self::new(0, high)
    }

    /// Returns the revisions that a range of rows overlaps.
    pub(super) fn overlapping(rows: &Range<Revision>) -> Self {
        let last = if rows.end.sub == 0 { rows.end.main - 1 } else { rows.end.main };
        Self::new(rows.start.main, last.min(UNBOUNDED))
    }

    pub(super) fn is_empty(self) -> bool {
        self.low > self.high
    }

    /// Returns the only number in the span.
    pub(super) fn exact(self) -> Option<i64> {
        (self.low == self.high).then_some(self.low)
    }

    pub(super) fn contains(self, number: i64) -> bool {
        self.low <= number && number <= self.high
    }

    pub(super) fn intersect(self, other: Self) -> Self {
        Self::new(self.low.max(other.low), self.high.min(other.high))
    }

    /// Returns the part above `number`.
    pub(super) fn after(self, number: i64) -> Self {
        self.intersect(Self::at_least(number + 1))
    }

    /// Returns the possible sums of a number from each span.
    pub(super) fn plus(self, other: Self) -> Self {
        Self::new(self.low + other.low, (self.high + other.high).min(UNBOUNDED))
    }

    /// Returns the possible differences.
    pub(super) fn minus(self, other: Self) -> Self {
        let high = if self.high == UNBOUNDED { UNBOUNDED } else { self.high - other.low };
        Self::new(self.low - other.high, high)
    }

    pub(super) fn nearest(self, number: i64) -> i64 {
        number.min(self.high).max(self.low)
    }

    /// Returns the parts of sorted spans that lie inside this one.
    pub(super) fn parts_of(self, sorted: &[Self]) -> impl Iterator<Item = Self> {
        let rest = &sorted[sorted.partition_point(|other| other.high < self.low)..];
        rest.iter().map(move |other| other.intersect(self)).take_while(|part| !part.is_empty())
    }
}

/// Sorts spans, and joins those that overlap or touch.
pub(super) fn union(spans: impl IntoIterator<Item = Span>) -> Vec<Span> {
    let mut spans: Vec<_> = spans.into_iter().filter(|span| !span.is_empty()).collect();
    spans.sort_unstable_by_key(|span| span.low);
    spans.dedup_by(|next, kept| {
        let touches = next.low <= kept.high + 1;
        if touches {
            kept.high = kept.high.max(next.high);
        }
        touches
    });
    spans
}
