//! Assigns keys to groups: prefixes, Kubernetes resources or namespaces.

use std::borrow::Cow;

use serde::Serialize;

use super::{KeyList, KeySelector, Ranking, json};

const NOT_KUBERNETES: &[u8] = b"(not Kubernetes)";
const CLUSTER_SCOPED: &[u8] = b"(cluster-scoped)";

#[derive(Debug, Clone, Copy)]
pub(crate) enum Grouping {
    /// The selected prefix, and up to `depth` further segments that end in `delimiter`.
    Prefix {
        depth: usize,
        delimiter: u8,
    },
    Resource,
    Namespace,
}

impl Grouping {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Prefix { .. } => "prefix",
            Self::Resource => "resource",
            Self::Namespace => "namespace",
        }
    }

    /// Returns the name of the key's group.
    pub(crate) fn group_of<'k>(self, key: &'k [u8], selector: &KeySelector) -> Cow<'k, [u8]> {
        if let Self::Prefix { depth, delimiter } = self {
            let skip =
                selector.without_patterns().scope_of(key).map_or(0, |scope| scope.start().len());
            let (head, tail) = key.split_at(skip);
            let length = prefixes(tail, delimiter).take(depth).last().map_or(0, <[u8]>::len);
            return key[..head.len() + length].into();
        }
        let Some(object) = selector.root().parse(key) else { return NOT_KUBERNETES.into() };
        match (self, object.group) {
            (Self::Namespace, _) => object.namespace.unwrap_or(CLUSTER_SCOPED).into(),
            (_, Some(group)) => [object.resource, group].join(&b'.').into(),
            (_, None) => object.resource.into(),
        }
    }
}

/// Returns the prefixes that end in `delimiter`, shortest first. Ignores a leading delimiter.
pub(super) fn prefixes(key: &[u8], delimiter: u8) -> impl Iterator<Item = &[u8]> {
    (1..key.len()).filter(move |end| key[*end] == delimiter).map(|end| &key[..=end])
}

/// The totals of one group.
#[derive(Debug, Serialize)]
pub(crate) struct KeyGroup<T> {
    #[serde(flatten, serialize_with = "json::name")]
    pub(crate) name: Vec<u8>,
    #[serde(flatten)]
    pub(crate) totals: T,
}

impl<T: Ord + Copy> KeyGroup<T> {
    /// Returns the `limit` groups with the highest scores. Ties are in name order.
    pub(crate) fn rank(groups: &KeyList<T>, limit: usize, score: fn(&T) -> u64) -> Vec<Self> {
        let mut ranking = Ranking::new(limit);
        for (name, totals) in groups.iter() {
            ranking.offer(score(totals), || (name, totals));
        }
        ranking.finish().map(|(name, &totals)| Self { name: name.to_vec(), totals }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_map_to_groups() {
        let prefix = |skip, depth| (skip, Grouping::Prefix { depth, delimiter: b'/' });
        for ((skip, grouping), key, group) in [
            (prefix(0, 2), "/registry/pods/shop/web", "/registry/pods/"),
            (prefix(0, 2), "app/name", "app/"),
            (prefix(0, 2), "flat", ""),
            (prefix(14, 1), "/registry/pods/shop/web", "/registry/pods/shop/"),
            (prefix(15, 1), "/registry/pods/shop/web", "/registry/pods/shop/"),
            ((0, Grouping::Resource), "/registry/example.test/widgets/a/b", "widgets.example.test"),
            ((0, Grouping::Namespace), "/registry/minions/a", "(cluster-scoped)"),
            ((0, Grouping::Namespace), "flat", "(not Kubernetes)"),
        ] {
            let selector = KeySelector::prefix(&key.as_bytes()[..skip]);
            assert_eq!(grouping.group_of(key.as_bytes(), &selector), group.as_bytes(), "{key}");
        }
    }
}
