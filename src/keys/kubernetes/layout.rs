//! Knows the shape of each built-in resource's keys, and finds where a key's root ends from it.

use super::key::plural;
use super::{ObjectKey, ResourceName};

/// The namespaced built-in resources, as their keys name them.
const NAMESPACED: &str = "configmaps controllerrevisions controllers cronjobs csistoragecapacities \
    daemonsets deployments endpointslices events horizontalpodautoscalers ingress jobs \
    leasecandidates leases limitranges networkpolicies persistentvolumeclaims \
    poddisruptionbudgets podcertificaterequests pods podtemplates replicasets resourceclaims \
    resourceclaimtemplates resourcequotas rolebindings roles secrets serviceaccounts statefulsets";
/// The cluster-scoped built-in resources, and the API server's own records.
const CLUSTER_SCOPED: &str = "certificatesigningrequests clusterrolebindings clusterroles \
    clustertrustbundles csidrivers csinodes deviceclasses flowschemas ingressclasses ipaddresses \
    masterleases minions mutatingadmissionpolicies mutatingadmissionpolicybindings \
    mutatingwebhookconfigurations namespaces peerserverleases persistentvolumes \
    podsecuritypolicy priorityclasses prioritylevelconfigurations ranges resourceslices \
    runtimeclasses servicecidrs storageclasses storageversions validatingadmissionpolicies \
    validatingadmissionpolicybindings validatingwebhookconfigurations volumeattachments \
    volumeattributesclasses";
/// The endings of API groups that are known to reuse the names of built-in resources.
const GROUP_ENDINGS: [&[u8]; 2] = [b".k8s.io/", b".projectcalico.org/"];

/// Returns whether the key is known to belong to a resource of the API.
pub(super) fn is_served(key: &ObjectKey<'_>) -> bool {
    let is_record = matches!(key.resource, b"masterleases" | b"peerserverleases" | b"ranges");
    key.is_api_object()
        || has(NAMESPACED, key.resource)
        || has(CLUSTER_SCOPED, key.resource) && !is_record
}

/// Returns whether a built-in kind is known to need a namespace.
pub(super) fn is_namespaced_kind(kind: &str) -> bool {
    let kind = ResourceName::new(kind);
    let mut resources = NAMESPACED.split(' ').chain(["services", "endpoints"]);
    resources.any(|stored| kind.has_plural(plural(stored.as_bytes())))
}

fn has(list: &str, name: &[u8]) -> bool {
    list.split(' ').any(|each| each.as_bytes() == name)
}

/// Returns the part of `path` after the root, or `None` if no part has the shape of an object.
///
/// `a.b/pods/shop/web` is either a Pod under a root that ends in `a.b`, or a custom resource of the
/// group `a.b`. It counts as a Pod if `a.b/` is within the first `trusted` bytes.
pub(super) fn skip_root(path: &[u8], trusted: usize) -> Option<&[u8]> {
    let splits = || {
        let starts = [0].into_iter().chain(memchr::memchr_iter(b'/', path).map(|at| at + 1));
        starts.filter_map(|start| path.split_at_checked(start))
    };
    let is_group = |root: &[u8]| GROUP_ENDINGS.iter().any(|ending| root.ends_with(ending));
    let built_in = splits()
        .take_while(|(root, _)| root.len() <= trusted)
        .filter(|(root, rest)| !is_group(root) && is_built_in_path(rest))
        .last();
    let any = || splits().find(|(_, rest)| is_built_in_path(rest) || is_custom_path(rest));
    built_in.or_else(any).map(|(_, rest)| rest)
}

fn segments(path: &[u8]) -> [Option<&[u8]>; 5] {
    let mut segments = path.split(|byte| *byte == b'/');
    std::array::from_fn(|_| segments.next())
}

fn is_built_in_path(path: &[u8]) -> bool {
    match segments(path) {
        [Some(b"services"), Some(b"specs" | b"endpoints"), Some(_), Some(_), None] => true,
        [Some(resource), Some(_), Some(_), None, _] => has(NAMESPACED, resource),
        [Some(resource), Some(_), None, ..] => has(CLUSTER_SCOPED, resource),
        _ => false,
    }
}

fn is_custom_path(path: &[u8]) -> bool {
    let [Some(group), Some(plural), Some(_), _, None] = segments(path) else { return false };
    group.contains(&b'.') && !plural.contains(&b'.')
}
