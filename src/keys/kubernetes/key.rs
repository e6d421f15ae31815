//! Parses the keys of Kubernetes objects.
//!
//! ```text
//! /registry/PLURAL/[NAMESPACE/]NAME          built-in resources
//! /registry/GROUP/PLURAL/[NAMESPACE/]NAME    custom resources; a group contains a dot
//! ```

use super::layout::skip_root;
use super::resource::is_built_in;

/// The storage prefixes of Kubernetes and OpenShift.
const ROOTS: [&[u8]; 3] = [b"/registry/", b"/kubernetes.io/", b"/openshift.io/"];

/// The prefixes under which API servers store objects: their `--etcd-prefix`.
#[derive(Debug, Clone, Default)]
pub(crate) struct KubernetesRoot {
    /// Replaces the default roots unless it is empty. Longest first.
    custom: Vec<Vec<u8>>,
    /// Key prefixes under which the actual root may be longer than the listed one.
    uncertain: Vec<Vec<u8>>,
}

impl KubernetesRoot {
    /// Adds missing slashes at both ends of each root, as the API server does.
    pub(crate) fn new(mut custom: Vec<Vec<u8>>) -> Self {
        for root in &mut custom {
            if !root.starts_with(b"/") {
                root.insert(0, b'/');
            }
            if !root.ends_with(b"/") {
                root.push(b'/');
            }
        }
        custom.sort_by_key(|root| std::cmp::Reverse(root.len()));
        Self { custom, uncertain: Vec::new() }
    }

    /// Returns the default roots, plus the roots that the key prefixes suggest.
    ///
    /// A prefix does not show where its root ends, so [`KubernetesRoot::parse`] decides that for
    /// each key.
    pub(crate) fn for_prefixes(prefixes: &[Vec<u8>]) -> Self {
        let guessed: Vec<_> = prefixes.iter().filter_map(|prefix| Self::guess(prefix)).collect();
        let defaults = if guessed.is_empty() { &[][..] } else { &ROOTS };
        let roots = guessed.iter().chain(defaults).map(|root| root.to_vec());
        let is_broad = |prefix: &[u8]| ROOTS.iter().any(|root| root.starts_with(prefix));
        let uncertain = prefixes.iter().filter(|prefix| !is_broad(prefix)).cloned().collect();
        Self { uncertain, ..Self::new(roots.collect()) }
    }

    /// Returns whether all keys that start with `object.collection` belong to its resource.
    pub(crate) fn is_certain(&self, object: &ObjectKey<'_>) -> bool {
        self.uncertain.is_empty() || object.is_api_object()
    }

    /// Guesses the root of a key prefix: the part before a resource or a group, or all of it.
    ///
    /// Returns `None` if the prefix overlaps a default root.
    pub(crate) fn guess(prefix: &[u8]) -> Option<&[u8]> {
        if ROOTS.iter().any(|root| root.starts_with(prefix) || prefix.starts_with(root)) {
            return None;
        }
        let mut segments = prefix.strip_prefix(b"/")?.split(|byte| *byte == b'/');
        let first = segments.next()?;
        let rest = segments.take_while(|name| !name.contains(&b'.') && !is_built_in(plural(name)));
        prefix.get(..rest.chain([first]).map(|name| name.len() + 1).sum())
    }

    pub(crate) fn prefixes(&self) -> impl Iterator<Item = &[u8]> {
        let defaults: &[&[u8]] = if self.custom.is_empty() { &ROOTS } else { &[] };
        self.custom.iter().map(Vec::as_slice).chain(defaults.iter().copied())
    }

    /// Returns whether `prefix` is one of OpenShift's roots, and is in use only by default.
    pub(crate) fn is_fallback(&self, prefix: &[u8]) -> bool {
        self.custom.is_empty() && ROOTS[1..].contains(&prefix)
    }

    /// Returns `None` if the key does not belong to Kubernetes.
    pub(crate) fn parse<'k>(&self, key: &'k [u8]) -> Option<ObjectKey<'k>> {
        ObjectKey::under(self.start_of(key)?, key)
    }

    /// Returns the start of `key` that is its root.
    pub(super) fn start_of<'k>(&self, key: &'k [u8]) -> Option<&'k [u8]> {
        let root = self.prefixes().find(|root| key.starts_with(root))?;
        let mut rest = key.get(root.len()..)?;
        if let Some(prefix) = self.uncertain.iter().find(|prefix| key.starts_with(prefix)) {
            // Directly under a default root, a name with a dot is always an API group.
            let typed = if ROOTS.contains(&root) { 0 } else { prefix.len() + 1 };
            rest = skip_root(rest, typed.saturating_sub(root.len())).unwrap_or(rest);
        }
        key.strip_suffix(rest)
    }
}

/// Removes the first segment of a path. Returns `None` if it is the only one.
fn take_segment<'k>(path: &mut &'k [u8]) -> Option<&'k [u8]> {
    let (segment, rest) = path.split_at(path.iter().position(|byte| *byte == b'/')?);
    *path = rest.strip_prefix(b"/")?;
    Some(segment)
}

pub(super) fn plural(stored: &[u8]) -> &[u8] {
    match stored {
        b"minions" => b"nodes",
        b"controllers" => b"replicationcontrollers",
        b"ingress" => b"ingresses",
        other => other,
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ObjectKey<'k> {
    /// The plural name that kubectl uses.
    pub(crate) resource: &'k [u8],
    /// The API group, which the keys of built-in resources omit.
    pub(crate) group: Option<&'k [u8]>,
    pub(crate) namespace: Option<&'k [u8]>,
    pub(crate) name: &'k [u8],
    /// The prefix that all keys of the resource share.
    pub(crate) collection: &'k [u8],
}

impl<'k> ObjectKey<'k> {
    /// Parses a key under the default roots.
    pub(crate) fn parse(key: &'k [u8]) -> Option<Self> {
        Self::under(ROOTS.iter().find(|root| key.starts_with(root))?, key)
    }

    /// Parses a key that starts with `root`.
    pub(super) fn under(root: &[u8], key: &'k [u8]) -> Option<Self> {
        let mut rest = key.get(root.len()..)?;
        let (resource, group): (&[u8], _) = match take_segment(&mut rest)? {
            b"services" | b"oauth" => match take_segment(&mut rest)? {
                b"specs" => (b"services", None),
                resource => (resource, None),
            },
            group if group.contains(&b'.') => (take_segment(&mut rest)?, Some(group)),
            resource => (plural(resource), None),
        };
        let collection = key.get(..key.len() - rest.len())?;
        let namespace = take_segment(&mut rest);
        Some(Self { resource, group, namespace, name: rest, collection })
    }

    /// Returns whether the key is known to hold an object that the API serves under this name.
    ///
    /// The API server's internal records, such as `ranges` and `masterleases`, are not such objects.
    pub(super) fn is_api_object(&self) -> bool {
        self.group.is_some() || is_built_in(self.resource)
    }

    /// Returns whether the object is a Secret.
    pub(crate) fn is_secret(&self) -> bool {
        self.resource == b"secrets" && self.group.is_none()
    }

    /// Returns whether the objects of this resource only hold data, and rarely have finalizers.
    pub(crate) fn is_plain_data(&self) -> bool {
        self.group.is_none() && matches!(self.resource, b"secrets" | b"configmaps" | b"events")
    }

    /// Returns whether the object is itself a Namespace.
    pub(crate) fn is_namespace(&self) -> bool {
        self.resource == b"namespaces" && self.group.is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_give_resource_group_and_namespace() {
        for (key, resource, group, namespace) in [
            ("/registry/pods/shop/web", "pods", None, Some("shop")),
            ("/registry/minions/node.example", "nodes", None, None),
            ("/registry/services/specs/shop/web", "services", None, Some("shop")),
            ("/kubernetes.io/services/endpoints/shop/web", "endpoints", None, Some("shop")),
            ("/registry/example.test/widgets/a", "widgets", Some("example.test"), None),
        ] {
            let group = group.map(str::as_bytes);
            let namespace = namespace.map(str::as_bytes);
            let found = ObjectKey::parse(key.as_bytes()).unwrap();
            assert_eq!(
                (found.resource, found.group, found.namespace),
                (resource.as_bytes(), group, namespace)
            );
        }
        assert_eq!(ObjectKey::parse(b"compact_rev_key"), None);
        assert_eq!(ObjectKey::parse(b"/registry/health"), None);
    }
}
