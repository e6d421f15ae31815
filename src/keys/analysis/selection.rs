//! Describes which keys a command covers.

use std::fmt;

use super::{Glob, GlobSet, Grouping, KeyScope, Patterns};
use crate::keys::kubernetes::{KubernetesRoot, ObjectKey, ResourceName};

/// Selects Kubernetes objects by their keys. An empty list accepts everything.
#[derive(Debug, Clone, Default)]
pub(crate) struct ObjectFilter {
    pub(crate) root: KubernetesRoot,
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
    pub(crate) fn scopes_of_resource(&self, object: &ObjectKey<'_>) -> Vec<KeyScope> {
        if !self.has_resource(object) {
            return Vec::new();
        }
        if self.namespaces.is_empty() {
            return vec![KeyScope::Prefix(object.collection.to_vec())];
        }
        let scopes = self.namespaces.iter().flat_map(|namespace| {
            let key = [object.collection, namespace.as_bytes()].concat();
            let contents = KeyScope::Prefix([&key[..], b"/"].concat());
            object.is_namespace().then_some(KeyScope::Key(key)).into_iter().chain([contents])
        });
        scopes.collect()
    }
}

/// The exact keys, plus the keys that have one of the prefixes and pass the object filter.
/// Patterns narrow all of them.
#[derive(Debug, Clone)]
pub(crate) struct KeySelector {
    prefixes: Vec<Vec<u8>>,
    /// Sorted.
    keys: Vec<Vec<u8>>,
    objects: ObjectFilter,
    scopes: Vec<KeyScope>,
    patterns: Patterns,
    /// The selector before the patterns narrowed it, if there are any.
    base: Option<Box<Self>>,
}

impl KeySelector {
    /// Creates a selector. Without prefixes, the object filter applies to all keys. If all three
    /// arguments are empty, every key is selected.
    pub(crate) fn new(
        prefixes: Vec<Vec<u8>>,
        mut keys: Vec<Vec<u8>>,
        objects: ObjectFilter,
    ) -> Self {
        keys.sort();
        keys.dedup();
        let mut scopes: Vec<_> = prefixes.iter().cloned().map(KeyScope::Prefix).collect();
        if scopes.is_empty() && (keys.is_empty() || objects.is_set()) {
            scopes.push(KeyScope::Prefix(Vec::new()));
        }
        if objects.is_set() {
            let roots = objects.root.prefixes();
            scopes = roots
                .flat_map(|root| scopes.iter().filter_map(|scope| scope.within(root)))
                .collect();
        }
        scopes.extend(keys.iter().cloned().map(KeyScope::Key));
        let scopes = KeyScope::disjoint(scopes);
        Self { prefixes, keys, objects, scopes, patterns: Patterns::default(), base: None }
    }

    /// Selects the keys from `start` up to `end`, or to the end of the key space.
    pub(crate) fn range(start: &[u8], end: Option<Vec<u8>>) -> Self {
        let scopes = Vec::from_iter(KeyScope::range(start, end));
        Self { prefixes: Vec::new(), scopes, ..Self::all() }
    }

    /// Selects the keys of a request. `range_end` has etcd's meaning.
    pub(crate) fn of_request(key: &[u8], range_end: &[u8]) -> Self {
        match (key, range_end) {
            (_, b"") => Self::key(key),
            (b"\0", b"\0") => Self::all(),
            (_, b"\0") => Self::range(key, None),
            _ => Self::range(key, Some(range_end.to_vec())),
        }
    }

    /// Sets the Kubernetes root of a selector that has no object filter.
    pub(crate) fn under(mut self, root: KubernetesRoot) -> Self {
        self.objects.root = root;
        self
    }

    /// Narrows a selector that has no patterns yet.
    pub(crate) fn matching(mut self, patterns: Patterns) -> Self {
        if patterns.is_empty() {
            return self;
        }
        let base = Some(Box::new(self.clone()));
        self.keys.retain(|key| patterns.accepts(key));
        Self { scopes: patterns.narrow(self.scopes), patterns, base, ..self }
    }

    pub(crate) fn patterns(&self) -> &Patterns {
        &self.patterns
    }

    pub(crate) fn without_patterns(&self) -> &Self {
        self.base.as_deref().unwrap_or(self)
    }

    pub(crate) fn without_exclusions(&self) -> Self {
        let globs = Patterns { globs: self.patterns.globs.clone(), ..Patterns::default() };
        self.without_patterns().clone().matching(globs)
    }

    /// Limits the selector to some keys and prefixes.
    pub(crate) fn within(&self, starts: Vec<KeyScope>) -> Self {
        let scopes = KeyScope::intersect_all(&self.scopes, &KeyScope::disjoint(starts));
        Self { scopes, ..self.clone() }
    }

    /// Returns whether the scopes can hold keys that are not selected.
    pub(crate) fn has_filter(&self) -> bool {
        self.objects.is_set() || self.base.is_some()
    }

    pub(crate) fn all() -> Self {
        Self::prefix(b"")
    }

    pub(crate) fn prefix(prefix: &[u8]) -> Self {
        Self::new(vec![prefix.to_vec()], Vec::new(), ObjectFilter::default())
    }

    pub(crate) fn glob(glob: Glob) -> Self {
        Self::all().matching(Patterns { globs: GlobSet::from_iter([glob]), ..Patterns::default() })
    }

    pub(crate) fn key(key: &[u8]) -> Self {
        Self::new(Vec::new(), vec![key.to_vec()], ObjectFilter::default())
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        self.scope_of(key).is_some()
            && (!self.objects.is_set() || self.objects.accepts(key) || self.names(key))
            && (self.base.is_none() || self.patterns.accepts(key))
    }

    /// Returns whether `key` is one of the exact keys.
    pub(crate) fn names(&self, key: &[u8]) -> bool {
        self.keys.binary_search_by(|each| each[..].cmp(key)).is_ok()
    }

    pub(crate) fn is_all(&self) -> bool {
        self.base.is_none()
            && matches!(&self.scopes[..], [KeyScope::Prefix(prefix)] if prefix.is_empty())
    }

    pub(crate) fn prefixes(&self) -> &[Vec<u8>] {
        &self.prefixes
    }

    pub(crate) fn exact_keys(&self) -> &[Vec<u8>] {
        &self.keys
    }

    /// Returns one selector for each prefix, namespace, resource and glob.
    pub(crate) fn terms(&self) -> Vec<Self> {
        let ObjectFilter { root, namespaces, resources } = &self.objects;
        let objects = |namespaces, resources| {
            let filter = ObjectFilter { root: root.clone(), namespaces, resources };
            Self::new(Vec::new(), Vec::new(), filter)
        };
        let mut terms: Vec<_> = self.prefixes.iter().map(|prefix| Self::prefix(prefix)).collect();
        terms.extend(namespaces.iter().map(|name| objects(vec![name.clone()], Vec::new())));
        terms.extend(resources.iter().map(|name| objects(Vec::new(), vec![name.clone()])));
        terms.extend(self.patterns.globs.iter().cloned().map(Self::glob));
        terms
    }

    /// Returns sorted, disjoint scopes that hold all selected keys. The scopes may also hold keys
    /// that the object filter or a pattern rejects.
    pub(crate) fn scopes(&self) -> &[KeyScope] {
        &self.scopes
    }

    /// Limits the selector to `scopes`, which must be sorted and lie within the current scopes.
    #[cfg(feature = "browse")]
    pub(crate) fn restricted_to(&self, scopes: Vec<KeyScope>) -> Self {
        Self { scopes, ..self.clone() }
    }

    pub(crate) fn scope_of(&self, key: &[u8]) -> Option<&KeyScope> {
        let candidate = match &self.scopes[..] {
            [only] => only,
            scopes => scopes[..scopes.partition_point(|scope| scope.start() <= key)].last()?,
        };
        candidate.contains(key).then_some(candidate)
    }

    /// Returns a scope that holds the selected key `key`, and only selected keys. The selector
    /// must have no patterns.
    pub(crate) fn exact_scope_of(&self, key: &[u8]) -> KeyScope {
        self.widest_exact_scope(key).unwrap_or_else(|| KeyScope::Key(key.to_vec()))
    }

    /// Like [`Self::exact_scope_of`], but returns `None` instead of falling back to the key itself.
    fn widest_exact_scope(&self, key: &[u8]) -> Option<KeyScope> {
        let outer = self.scope_of(key)?;
        if !self.objects.is_set() {
            return Some(outer.clone());
        }
        let object = self.root().parse(key).filter(|object| self.root().is_certain(object))?;
        let mut scopes = self.objects.scopes_of_resource(&object).into_iter();
        let inner =
            scopes.find(|scope| matches!(scope, KeyScope::Prefix(_)) && scope.contains(key))?;
        outer.within(inner.start())
    }

    /// Limits the selector to one Kubernetes resource.
    #[cfg(feature = "browse")]
    pub(crate) fn with_resource(&self, name: ResourceName) -> Self {
        let objects = ObjectFilter { resources: vec![name], ..self.objects.clone() };
        let within = |root| self.scopes.iter().filter_map(move |scope| scope.within(root));
        let scopes = KeyScope::disjoint(self.root().prefixes().flat_map(within).collect());
        Self { keys: Vec::new(), objects, scopes, ..self.clone() }
    }

    /// Returns whether a scope is included only because the cluster might be OpenShift.
    pub(crate) fn is_speculative(&self, scope: &KeyScope) -> bool {
        let scope = self.without_patterns().scope_of(scope.start()).unwrap_or(scope);
        self.objects.is_set()
            && self.prefixes.is_empty()
            && self.objects.root.is_fallback(scope.start())
            && !self.keys.iter().any(|key| scope.contains(key))
    }

    pub(crate) fn objects(&self) -> &ObjectFilter {
        &self.objects
    }

    pub(crate) fn root(&self) -> &KubernetesRoot {
        &self.objects.root
    }
}

impl fmt::Display for KeySelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(base) = &self.base {
            let Patterns { globs, exclusions } = &self.patterns;
            let mut parts = Vec::new();
            if !base.is_all() {
                parts.push(base.to_string());
            }
            parts.extend(globs.iter().map(|glob| format!("glob {glob}")));
            f.write_str(&if parts.is_empty() { "keys".to_owned() } else { parts.join(", ") })?;
            let excluded = Vec::from_iter(exclusions.iter().map(Glob::to_string)).join(" and ");
            return if excluded.is_empty() { Ok(()) } else { write!(f, " except {excluded}") };
        }
        if self.is_all() {
            return f.write_str("all keys");
        }
        let part = |label: &str, text: &[u8]| format!("{label} \"{}\"", text.escape_ascii());
        if let [KeyScope::Range(start, end)] = &self.scopes[..] {
            let end = end.as_ref().map(|end| part(" up to", end)).unwrap_or_default();
            return write!(f, "{}{end}", part("range from", start));
        }
        let ObjectFilter { namespaces, resources, .. } = &self.objects;
        let mut parts: Vec<_> = self.prefixes.iter().map(|prefix| part("prefix", prefix)).collect();
        parts.extend(namespaces.iter().map(|name| part("namespace", name.as_bytes())));
        parts.extend(resources.iter().map(|name| part("resource", name.to_string().as_bytes())));
        parts.extend(self.keys.iter().map(|key| part("key", key)));
        if parts.is_empty() {
            return f.write_str("empty range");
        }
        f.write_str(&parts.join(", "))
    }
}

/// The keys to count, and how to summarize them.
#[derive(Debug, Clone)]
pub(crate) struct UsageQuery {
    pub(crate) selector: KeySelector,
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
            let selector = KeySelector::new(prefixes, keys, ObjectFilter::default());
            assert_eq!(selector.contains(&key), expected);
            let scopes = selector.scopes().iter().filter(|scope| scope.contains(&key));
            assert_eq!(scopes.count(), usize::from(expected));
        }
    }
}
