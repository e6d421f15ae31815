//! Parses the keys of Kubernetes objects.
//!
//! ```text
//! /registry/PLURAL/[NAMESPACE/]NAME          built-in resources
//! /registry/GROUP/PLURAL/[NAMESPACE/]NAME    custom resources; a group contains a dot
//! ```

/// The storage prefixes of Kubernetes and OpenShift.
const ROOTS: [&[u8]; 3] = [b"/registry/", b"/kubernetes.io/", b"/openshift.io/"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ObjectKey<'k> {
    /// The plural name that kubectl uses.
    pub(crate) resource: &'k [u8],
    /// The API group, which the keys of built-in resources omit.
    pub(crate) group: Option<&'k [u8]>,
    pub(crate) namespace: Option<&'k [u8]>,
}

impl<'k> ObjectKey<'k> {
    /// Returns `None` if the key does not belong to Kubernetes.
    pub(crate) fn parse(key: &'k [u8]) -> Option<Self> {
        let path = ROOTS.iter().find_map(|root| key.strip_prefix(*root))?;
        let mut segments = path.split(|byte| *byte == b'/');
        let (resource, group): (&[u8], _) = match segments.next()? {
            b"minions" => (b"nodes", None),
            b"controllers" => (b"replicationcontrollers", None),
            b"ingress" => (b"ingresses", None),
            b"services" | b"oauth" => match segments.next()? {
                b"specs" => (b"services", None),
                resource => (resource, None),
            },
            group if group.contains(&b'.') => (segments.next()?, Some(group)),
            resource => (resource, None),
        };
        let first = segments.next()?;
        Some(Self { resource, group, namespace: segments.next().map(|_name| first) })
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
            let (group, namespace) = (group.map(str::as_bytes), namespace.map(str::as_bytes));
            let expected = ObjectKey { resource: resource.as_bytes(), group, namespace };
            assert_eq!(ObjectKey::parse(key.as_bytes()), Some(expected));
        }
        assert_eq!(ObjectKey::parse(b"compact_rev_key"), None);
        assert_eq!(ObjectKey::parse(b"/registry/health"), None);
    }
}
