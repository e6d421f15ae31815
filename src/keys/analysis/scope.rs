//! A contiguous set of keys.

use crate::format::mvcc::range_order::prefix_end;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum KeyScope {
    Key(Vec<u8>),
    /// The empty prefix matches every key.
    Prefix(Vec<u8>),
    /// The first key, and the excluded end. `None` is the end of the key space.
    Range(Vec<u8>, Option<Vec<u8>>),
}

impl KeyScope {
    /// Returns `None` if the range is empty.
    pub(crate) fn range(start: &[u8], end: Option<Vec<u8>>) -> Option<Self> {
        end.as_deref().is_none_or(|end| start < end).then(|| Self::Range(start.to_vec(), end))
    }

    pub(crate) fn start(&self) -> &[u8] {
        let (Self::Key(start) | Self::Prefix(start) | Self::Range(start, _)) = self;
        start
    }

    /// Returns the first key after the scope, if there is one.
    pub(crate) fn end(&self) -> Option<Vec<u8>> {
        match self {
            Self::Key(key) => Some([&key[..], b"\0"].concat()),
            Self::Prefix(prefix) => prefix_end(prefix),
            Self::Range(_, end) => end.clone(),
        }
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        match self {
            Self::Key(only) => key == only,
            Self::Prefix(prefix) => prefix.is_empty() || key.starts_with(prefix),
            Self::Range(start, end) => {
                key >= &start[..] && end.as_deref().is_none_or(|end| key < end)
            }
        }
    }

    /// Returns the part of the scope that starts with `prefix`.
    pub(crate) fn within(&self, prefix: &[u8]) -> Option<Self> {
        self.intersect(&Self::Prefix(prefix.to_vec()))
    }

    /// Returns the keys in both scopes. If one scope contains the other, that is the inner one.
    fn intersect(&self, other: &Self) -> Option<Self> {
        let start = self.start().max(other.start());
        let end = self.end().into_iter().chain(other.end()).min();
        let inner = [self, other].into_iter().find(|it| it.start() == start && it.end() == end);
        inner.cloned().or_else(|| Self::range(start, end))
    }

    /// Returns the keys in both lists. The lists and the result are sorted and disjoint.
    pub(crate) fn intersect_all(a: &[Self], b: &[Self]) -> Vec<Self> {
        let mut both = Vec::new();
        let mut rest = b;
        for scope in a {
            let ends_before = |it: &Self| it.end().is_some_and(|end| &end[..] <= scope.start());
            rest = &rest[rest.partition_point(ends_before)..];
            both.extend(rest.iter().map_while(|other| scope.intersect(other)));
        }
        both
    }

    /// Returns the ranges before, between and after sorted, disjoint scopes.
    pub(super) fn complement(scopes: &[Self]) -> Vec<Self> {
        let mut ranges = Vec::new();
        let mut start = Vec::new();
        for scope in scopes {
            ranges.extend(Self::range(&start, Some(scope.start().to_vec())));
            let Some(end) = scope.end() else { return ranges };
            start = end;
        }
        ranges.push(Self::Range(start, None));
        ranges
    }

    /// Sorts keys and prefixes, and drops those that another one contains.
    pub(crate) fn disjoint(mut scopes: Vec<Self>) -> Vec<Self> {
        let is_key = |scope: &Self| matches!(scope, Self::Key(_));
        scopes.sort_by(|a, b| (a.start(), is_key(a)).cmp(&(b.start(), is_key(b))));
        scopes.dedup_by(|later, earlier| earlier.contains(later.start()));
        scopes
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn scopes() -> impl Strategy<Value = Vec<KeyScope>> {
        let scope = prop_oneof![key().prop_map(KeyScope::Key), key().prop_map(KeyScope::Prefix)];
        vec(scope, 0..6).prop_map(KeyScope::disjoint)
    }

    fn key() -> impl Strategy<Value = Vec<u8>> {
        vec(prop::sample::select(vec![0, 1, 255]), 1..4)
    }

    proptest! {
        #[test]
        fn intersection_and_complement_hold_each_key_once(
            a in scopes(),
            b in scopes(),
            keys in vec(key(), 30),
        ) {
            let both = KeyScope::intersect_all(&a, &b);
            let only_a = KeyScope::intersect_all(&a, &KeyScope::complement(&b));
            for key in keys {
                let times = |scopes: &[KeyScope]| scopes.iter().filter(|it| it.contains(&key)).count();
                assert_eq!(times(&both), times(&a) * times(&b));
                assert_eq!(times(&only_a), times(&a) - times(&both));
            }
        }
    }
}
