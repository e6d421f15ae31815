//! Describes which keys a command covers.

use std::fmt;

use super::Grouping;
use crate::kubernetes::{ObjectKey, ResourceName, Root};

/// A contiguous set of keys.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Scope {
    Key(Vec<u8>),
    /// The empty prefix matches every key.
    Prefix(Vec<u8>),
}

impl Scope {
    pub(crate) fn start(&self) -> &[u8] {
        let (Self::Key(start) | Self::Prefix(start)) = self;
        start
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        match self {
            Self::Key(only) => key == only,
            Self::Prefix(prefix) => prefix.is_empty() || key.starts_with(prefix),
        }
    }

    /// Returns the part of the scope that starts with `prefix`.
    pub(crate) fn within(&self, prefix: &[u8]) -> Option<Self> {
        if self.start().starts_with(prefix) {
            return Some(self.clone());
        }
        self.contains(prefix).then(|| Self::Prefix(prefix.to_vec()))
    }

    /// Sorts scopes, and drops those that another one contains.
    pub(crate) fn disjoint(mut scopes: Vec<Self>) -> Vec<Self> {
        let is_key = |scope: &Self| matches!(scope, Self::Key(_));
        scopes.sort_by(|a, b| (a.start(), is_key(a)).cmp(&(b.start(), is_key(b))));
        scopes.dedup_by(|later, earlier| earlier.contains(later.start()));
        scopes
    }
}

/// Selects Kubernetes objects by their keys. An empty list accepts everything.
#[derive(Debug, Clone, Default)]
pub(crate) struct ObjectFilter {
    pub(crate) root: Root,
    pub(crate) namespaces: Vec<String>,
    pub(crate) resources: Vec<ResourceName>,
}

impl ObjectFilter {
    pub(crate) fn is_set(&self) -> bool {
        !self.namespaces.is_empty() || !self.resources.is_empty()
    }

    fn has_resource(&self, object: &ObjectKey<'_>) -> bool {
        self.resources.is_empty() || self.resources.iter().any(|name| name.matches(object))
    }

    fn accepts(&self, key: &[u8]) -> bool {
        let Some(object) = self.root.parse(key) else { return false };
        let namespace = object.namespace.or(object.is_namespace().then_some(object.name));
        self.has_resource(&object)
            && (self.namespaces.is_empty()
                || self.namespaces.iter().any(|name| namespace == Some(name.as_bytes())))
    }

    /// Returns the scopes that hold the objects of `object`'s resource that pass this filter.
    pub(crate) fn scopes_of_resource(&self, object: &ObjectKey<'_>) -> Vec<Scope> {
        if !self.has_resource(object) {
            return Vec::new();
        }
        if self.namespaces.is_empty() {
            return vec![Scope::Prefix(object.collection.to_vec())];
        }
        let scopes = self.namespaces.iter().flat_map(|namespace| {
            let key = [object.collection, namespace.as_bytes()].concat();
            let contents = Scope::Prefix([&key[..], b"/"].concat());
            object.is_namespace().then_some(Scope::Key(key)).into_iter().chain([contents])
        });
        scopes.collect()
    }
}

/// The exact keys, plus the keys that have one of the prefixes and pass the object filter.
#[derive(Debug, Clone)]
pub(crate) struct Selector {
    prefixes: Vec<Vec<u8>>,
    /// Sorted.
    keys: Vec<Vec<u8>>,
    objects: ObjectFilter,
    scopes: Vec<Scope>,
}

impl Selector {
    /// Creates a selector. Without prefixes, the object filter applies to all keys. If all three
    /// arguments are empty, every key is selected.
    pub(crate) fn new(
        prefixes: Vec<Vec<u8>>,
        mut keys: Vec<Vec<u8>>,
        objects: ObjectFilter,
    ) -> Self {
        keys.sort();
        keys.dedup();
        let mut scopes: Vec<_> = prefixes.iter().cloned().map(Scope::Prefix).collect();
        if scopes.is_empty() && (keys.is_empty() || objects.is_set()) {
            scopes.push(Scope::Prefix(Vec::new()));
        }
        if objects.is_set() {
            let roots = objects.root.prefixes();
            scopes = roots
                .flat_map(|root| scopes.iter().filter_map(|scope| scope.within(root)))
                .collect();
        }
        scopes.extend(keys.iter().cloned().map(Scope::Key));
        Self { prefixes, keys, objects, scopes: Scope::disjoint(scopes) }
    }

    pub(crate) fn all() -> Self {
        Self::prefix(b"")
    }

    pub(crate) fn prefix(prefix: &[u8]) -> Self {
        Self::new(vec![prefix.to_vec()], Vec::new(), ObjectFilter::default())
    }

    pub(crate) fn key(key: &[u8]) -> Self {
        Self::new(Vec::new(), vec![key.to_vec()], ObjectFilter::default())
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        self.scope_of(key).is_some()
            && (!self.objects.is_set() || self.objects.accepts(key) || self.names(key))
    }

    /// Returns whether `key` is one of the exact keys.
    pub(crate) fn names(&self, key: &[u8]) -> bool {
        self.keys.binary_search_by(|each| each[..].cmp(key)).is_ok()
    }

    pub(crate) fn is_all(&self) -> bool {
        matches!(&self.scopes[..], [Scope::Prefix(prefix)] if prefix.is_empty())
    }

    pub(crate) fn exact_keys(&self) -> &[Vec<u8>] {
        &self.keys
    }

    /// Returns one selector for each prefix, namespace and resource.
    pub(crate) fn terms(&self) -> Vec<Self> {
        let ObjectFilter { root, namespaces, resources } = &self.objects;
        let objects = |namespaces, resources| {
            let filter = ObjectFilter { root: root.clone(), namespaces, resources };
            Self::new(Vec::new(), Vec::new(), filter)
        };
        let mut terms: Vec<_> = self.prefixes.iter().map(|prefix| Self::prefix(prefix)).collect();
        terms.extend(namespaces.iter().map(|name| objects(vec![name.clone()], Vec::new())));
        terms.extend(resources.iter().map(|name| objects(Vec::new(), vec![name.clone()])));
        terms
    }

    /// Returns sorted, disjoint scopes that hold all selected keys. The scopes may also hold keys
    /// that the object filter rejects.
    pub(crate) fn scopes(&self) -> &[Scope] {
        &self.scopes
    }

    /// Limits the selector to `scopes`, which must be sorted and lie within the current scopes.
    #[cfg(feature = "browse")]
    pub(crate) fn restricted_to(&self, scopes: Vec<Scope>) -> Self {
        Self { scopes, ..self.clone() }
    }

    pub(crate) fn scope_of(&self, key: &[u8]) -> Option<&Scope> {
        let candidate = match &self.scopes[..] {
            [only] => only,
            scopes => scopes[..scopes.partition_point(|scope| scope.start() <= key)].last()?,
        };
        candidate.contains(key).then_some(candidate)
    }

    /// Returns a scope that holds the selected key `key`, and only selected keys.
    pub(crate) fn exact_scope_of(&self, key: &[u8]) -> Scope {
        let widest = || {
            let outer = self.scope_of(key)?;
            let object = self.root().parse(key).filter(|object| self.root().is_certain(object))?;
            let mut scopes = self.objects.scopes_of_resource(&object).into_iter();
            outer.within(
                scopes
                    .find(|scope| matches!(scope, Scope::Prefix(_)) && scope.contains(key))?
                    .start(),
            )
        };
        widest().unwrap_or_else(|| Scope::Key(key.to_vec()))
    }

    /// Limits the selector to one Kubernetes resource.
    #[cfg(feature = "browse")]
    pub(crate) fn with_resource(&self, name: ResourceName) -> Self {
        let objects = ObjectFilter { resources: vec![name], ..self.objects.clone() };
        let within = |root| self.scopes.iter().filter_map(move |scope| scope.within(root));
        let scopes = Scope::disjoint(self.root().prefixes().flat_map(within).collect());
        Self { prefixes: self.prefixes.clone(), keys: Vec::new(), objects, scopes }
    }

    /// Returns whether a scope is included only because the cluster might be OpenShift.
    pub(crate) fn is_speculative(&self, scope: &Scope) -> bool {
        self.prefixes.is_empty()
            && self.objects.root.is_fallback(scope.start())
            && !self.keys.iter().any(|key| scope.contains(key))
    }

    pub(crate) fn objects(&self) -> &ObjectFilter {
        &self.objects
    }

    pub(crate) fn root(&self) -> &Root {
        &self.objects.root
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_all() {
            return f.write_str("all keys");
        }
        let part = |label: &str, text: &[u8]| format!("{label} \"{}\"", text.escape_ascii());
        let ObjectFilter { namespaces, resources, .. } = &self.objects;
        let mut parts: Vec<_> = self.prefixes.iter().map(|prefix| part("prefix", prefix)).collect();
        parts.extend(namespaces.iter().map(|name| part("namespace", name.as_bytes())));
        parts.extend(resources.iter().map(|name| part("resource", name.to_string().as_bytes())));
        parts.extend(self.keys.iter().map(|key| part("key", key)));
        f.write_str(&parts.join(", "))
    }
}

/// The keys to count, and how to summarize them.
#[derive(Debug, Clone)]
pub(crate) struct Query {
    pub(crate) selector: Selector,
    pub(crate) grouping: Grouping,
    /// The maximum length of each ranked list.
    pub(crate) limit: usize,
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;

    use super::*;

    proptest::proptest! {
        #[test]
        fn a_selected_key_is_in_exactly_one_scope(
            prefixes in vec(vec(0..2u8, 0..4), 0..4),
            keys in vec(vec(0..2u8, 1..4), 1..4),
            key in vec(0..2u8, 1..5),
        ) {
            let expected = keys.contains(&key) || prefixes.iter().any(|prefix| key.starts_with(prefix));
            let selector = Selector::new(prefixes, keys, ObjectFilter::default());
            assert_eq!(selector.contains(&key), expected);
            let scopes = selector.scopes().iter().filter(|scope| scope.contains(&key));
            assert_eq!(scopes.count(), usize::from(expected));
        }
    }
}
