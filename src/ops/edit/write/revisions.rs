//! A set of revisions, which is written as in `11,13-20`. A range such as `11-` has no end.

use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;

/// The ranges are sorted, and have gaps between them.
#[derive(Debug, Clone, Default)]
pub(crate) struct RevisionSet(Vec<RangeInclusive<i64>>);

impl RevisionSet {
    /// Adds a range that does not start before any earlier one.
    pub(crate) fn push(&mut self, range: RangeInclusive<i64>) {
        match self.0.last_mut() {
            Some(last) if range.start() - 1 <= *last.end() => {
                *last = *last.start()..=*range.end().max(last.end());
            }
            _ => self.0.push(range),
        }
    }

    pub(crate) fn ranges(&self) -> impl Iterator<Item = RangeInclusive<i64>> {
        self.0.iter().cloned()
    }

    pub(crate) fn contains(&self, revision: i64) -> bool {
        let index = self.0.partition_point(|range| *range.end() < revision);
        self.0.get(index).is_some_and(|range| range.contains(&revision))
    }

    /// Returns whether the last range has no end.
    pub(crate) fn is_open(&self) -> bool {
        self.0.last().is_some_and(|range| *range.end() == i64::MAX)
    }

    /// Returns the lowest and the highest revision.
    pub(crate) fn bounds(&self) -> Option<(i64, i64)> {
        Some((*self.0.first()?.start(), *self.0.last()?.end()))
    }
}

impl FromIterator<RangeInclusive<i64>> for RevisionSet {
    fn from_iter<I: IntoIterator<Item = RangeInclusive<i64>>>(ranges: I) -> Self {
        let mut ranges = Vec::from_iter(ranges);
        ranges.sort_unstable_by_key(|range| *range.start());
        let mut all = Self::default();
        ranges.into_iter().for_each(|range| all.push(range));
        all
    }
}

impl FromStr for RevisionSet {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let all: Option<Self> = text.split(',').map(parse_range).collect();
        all.ok_or("expected revisions, such as 11 or 11,13-20")
    }
}

/// Parses `N`, `N-M`, or the open range `N-`.
fn parse_range(item: &str) -> Option<RangeInclusive<i64>> {
    let (start, end) = item.split_once('-').unwrap_or((item, item));
    let start: i64 = start.parse().ok()?;
    let end = if end.is_empty() { i64::MAX } else { end.parse().ok()? };
    (1..=end).contains(&start).then_some(start..=end)
}

impl fmt::Display for RevisionSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, range) in self.0.iter().enumerate() {
            write!(f, "{}{}", if index == 0 { "" } else { "," }, range.start())?;
            if *range.end() == i64::MAX {
                f.write_str("-")?;
            } else if range.end() > range.start() {
                write!(f, "-{}", range.end())?;
            }
        }
        Ok(())
    }
}
