//! The union of a user's permitted key ranges.

use std::collections::BTreeSet;
use std::ops::Bound;

use crate::store::{End, KeyRange};

/// A set of keys, stored as sorted intervals that neither overlap nor touch.
#[derive(Debug, Default)]
pub(crate) struct KeyIntervals(Vec<Interval>);

#[derive(Debug)]
struct Interval {
    start: Vec<u8>,
    /// Exclusive. `None` is unbounded.
    end: Option<Vec<u8>>,
}

impl Interval {
    fn new(range: KeyRange<'_>) -> Self {
        let end = match range.end {
            End::One => Some([range.start, &[0]].concat()),
            End::Before(end) => Some(end.to_vec()),
            End::Open => None,
        };
        Self { start: range.start.to_vec(), end }
    }

    fn ends_after(&self, key: &[u8]) -> bool {
        self.end.as_deref().is_none_or(|end| key < end)
    }

    fn reaches(&self, bound: &[u8]) -> bool {
        self.end.as_deref().is_none_or(|end| bound <= end)
    }
}

impl<'a> FromIterator<KeyRange<'a>> for KeyIntervals {
    fn from_iter<I: IntoIterator<Item = KeyRange<'a>>>(ranges: I) -> Self {
        let mut intervals: Vec<_> = ranges.into_iter().map(Interval::new).collect();
        // Old etcd releases stored inverted ranges and empty keys. Neither grants anything.
        intervals.retain(|each| !each.start.is_empty() && each.ends_after(&each.start));
        intervals.sort_by(|a, b| a.start.cmp(&b.start));
        let mut merged: Vec<Interval> = Vec::new();
        for next in intervals {
            match merged.last_mut() {
                Some(last) if last.reaches(&next.start) => {
                    last.end = last.end.take().zip(next.end).map(|(a, b)| a.max(b));
                }
                _ => merged.push(next),
            }
        }
        Self(merged)
    }
}

impl KeyIntervals {
    fn interval_of(&self, key: &[u8]) -> Option<&Interval> {
        let after = self.0.partition_point(|interval| interval.start.as_slice() <= key);
        self.0[..after].last().filter(|interval| interval.ends_after(key))
    }

    /// Returns whether the set contains every key in `range`. For an empty range, the set must
    /// contain `range.start`.
    pub(crate) fn covers(&self, range: KeyRange<'_>) -> bool {
        self.interval_of(range.start).is_some_and(|interval| match range.end {
            End::One => true,
            End::Before(end) => interval.reaches(end),
            End::Open => interval.end.is_none(),
        })
    }

    /// Returns whether the set contains all of `keys`.
    ///
    /// Only one key per interval is looked up, so checking a lease with many keys stays cheap.
    pub(super) fn covers_all(&self, keys: &BTreeSet<Box<[u8]>>) -> bool {
        let mut next = keys.first();
        while let Some(key) = next {
            let Some(interval) = self.interval_of(key) else { return false };
            let Some(end) = interval.end.as_deref() else { return true };
            next = keys.range::<[u8], _>((Bound::Included(end), Bound::Unbounded)).next();
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::{btree_set, vec};
    use proptest::prelude::*;

    use super::*;

    /// Returns all keys of 1 to 3 bytes with values below 4. The generated range bounds have at
    /// most 2 bytes with values below 3, so every gap between two bounds contains a returned key.
    fn universe() -> impl Iterator<Item = Vec<u8>> {
        (0..64u8).flat_map(|n| (1..=3).map(move |len| [n / 16, n / 4 % 4, n % 4][..len].to_vec()))
    }

    fn range() -> impl Strategy<Value = (Vec<u8>, Vec<u8>)> {
        (vec(0..3u8, 1..3), vec(0..3u8, 0..3))
    }

    proptest! {
        #[test]
        fn coverage_matches_a_key_by_key_check(
            granted in vec(range(), 0..6),
            (start, end) in range(),
            keys in btree_set(vec(0..3u8, 1..3).prop_map(Vec::into_boxed_slice), 0..4),
        ) {
            let granted = || granted.iter().map(|(start, end)| KeyRange::new(start, end));
            let permitted = |key: &[u8]| granted().any(|range| range.holds(key));
            let set: KeyIntervals = granted().collect();
            let wanted = KeyRange::new(&start, &end);
            let all = universe().all(|key| !wanted.holds(&key) || permitted(&key));
            prop_assert_eq!(set.covers(wanted), all && permitted(&start));
            prop_assert_eq!(set.covers_all(&keys), keys.iter().all(|key| permitted(key)));
        }
    }
}
