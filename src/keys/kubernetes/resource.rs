//! Matches resources by the names that kubectl accepts.

use std::fmt;

use super::ObjectKey;

/// Common built-in resources, each with its short name if it has one.
const BUILT_IN: [(&str, Option<&str>); 33] = [
    ("certificatesigningrequests", Some("csr")),
    ("clusterrolebindings", None),
    ("clusterroles", None),
    ("configmaps", Some("cm")),
    ("controllerrevisions", None),
    ("cronjobs", Some("cj")),
    ("customresourcedefinitions", Some("crd")),
    ("daemonsets", Some("ds")),
    ("deployments", Some("deploy")),
    ("endpoints", Some("ep")),
    ("endpointslices", None),
    ("events", Some("ev")),
    ("horizontalpodautoscalers", Some("hpa")),
    ("ingresses", Some("ing")),
    ("jobs", None),
    ("leases", None),
    ("namespaces", Some("ns")),
    ("networkpolicies", Some("netpol")),
    ("nodes", Some("no")),
    ("persistentvolumeclaims", Some("pvc")),
    ("persistentvolumes", Some("pv")),
    ("poddisruptionbudgets", Some("pdb")),
    ("pods", Some("po")),
    ("replicasets", Some("rs")),
    ("replicationcontrollers", Some("rc")),
    ("resourcequotas", Some("quota")),
    ("rolebindings", None),
    ("roles", None),
    ("secrets", None),
    ("serviceaccounts", Some("sa")),
    ("services", Some("svc")),
    ("statefulsets", Some("sts")),
    ("storageclasses", Some("sc")),
];

/// The resources that exist only in the core group, which has no name.
const CORE: &str = "configmaps endpoints limitranges namespaces nodes persistentvolumeclaims \
    persistentvolumes pods podtemplates replicationcontrollers resourcequotas secrets \
    serviceaccounts services";

fn lists(plurals: &str, resource: &[u8]) -> bool {
    plurals.split(' ').any(|plural| plural.as_bytes() == resource)
}

/// The API groups of the resources in [`BUILT_IN`] that are not in [`CORE`].
const GROUPS: [(&str, &str); 12] = [
    ("apiextensions.k8s.io", "customresourcedefinitions"),
    ("apps", "controllerrevisions daemonsets deployments replicasets statefulsets"),
    ("autoscaling", "horizontalpodautoscalers"),
    ("batch", "cronjobs jobs"),
    ("certificates.k8s.io", "certificatesigningrequests"),
    ("coordination.k8s.io", "leases"),
    ("discovery.k8s.io", "endpointslices"),
    ("events.k8s.io", "events"),
    ("networking.k8s.io", "ingresses networkpolicies"),
    ("policy", "poddisruptionbudgets"),
    ("rbac.authorization.k8s.io", "clusterrolebindings clusterroles rolebindings roles"),
    ("storage.k8s.io", "storageclasses"),
];

/// Returns whether `group` can be the group of a resource whose keys omit it.
fn is_omitted_group(group: &str, resource: &[u8]) -> bool {
    match GROUPS.iter().find(|(_, plurals)| lists(plurals, resource)) {
        Some((own, _)) => group == *own,
        None if lists(CORE, resource) => false,
        None => group.ends_with(".k8s.io") || group.ends_with(".openshift.io"),
    }
}

pub(super) fn is_built_in(resource: &[u8]) -> bool {
    BUILT_IN.iter().any(|(plural, _)| plural.as_bytes() == resource)
}

/// A plural, singular or short name with an optional group, such as `deploy` or `widget.example.com`.
#[derive(Debug, Clone)]
pub(crate) struct ResourceName {
    name: String,
    group: Option<String>,
}

impl ResourceName {
    pub(crate) fn new(text: &str) -> Self {
        let text = text.to_ascii_lowercase();
        let (name, group) = match text.split_once('.') {
            Some((name, group)) => (name, Some(group.to_owned())),
            None => (&text[..], None),
        };
        let known = BUILT_IN.iter().find(|(_, short)| *short == Some(name));
        Self { name: known.map_or(name, |(plural, _)| plural).to_owned(), group }
    }

    pub(crate) fn has_group(&self) -> bool {
        self.group.is_some()
    }

    /// Returns the plural names of the common built-in resources.
    pub(crate) fn built_in() -> impl Iterator<Item = &'static str> {
        BUILT_IN.iter().map(|(plural, _)| *plural)
    }

    pub(super) fn has_plural(&self, plural: &[u8]) -> bool {
        let name = self.name.as_bytes();
        matches!(plural.strip_prefix(name), Some(b"" | b"s" | b"es"))
            || name.strip_suffix(b"y").is_some_and(|stem| plural.strip_suffix(b"ies") == Some(stem))
    }

    /// A name without a group matches the resources of that name in every group.
    pub(crate) fn matches(&self, key: &ObjectKey<'_>) -> bool {
        self.has_plural(key.resource)
            && match (&self.group, key.group) {
                (None, _) => true,
                (Some(group), Some(stored)) => group.as_bytes() == stored,
                // `pods.metrics.k8s.io` must not match Pods.
                (Some(group), None) => is_omitted_group(group, key.resource),
            }
    }
}

impl fmt::Display for ResourceName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)?;
        self.group.iter().try_for_each(|group| write!(f, ".{group}"))
    }
}
