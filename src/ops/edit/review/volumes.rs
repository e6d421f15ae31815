//! Names the volumes that a write could make Kubernetes erase.
//!
//! Any controller can react to a change by deleting a claim, and a review cannot predict them all.
//! A volume is therefore at risk if its reclaim policy erases it, and a write deletes or replaces an
//! object other than plain data in the namespace of its claim. The same applies to a cluster-scoped
//! custom resource that owns such an object, or the Namespace. If some objects cannot be read, that
//! resource counts as an owner in every namespace.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use bytes::Bytes;
use tokio::runtime::Runtime;

use super::survey::EditSurvey;
use crate::client::{Client, prefix_end};
use crate::keys::analysis::{Fetch, KeySelector, SourceError};
use crate::keys::kubernetes::{
    Binding, ClaimRelation, Inspection, KubernetesRoot, ObjectDecoder, ObjectLocation,
};

/// Calico's own datastore. Its keys and values look like custom resources, but it has no volumes.
const CALICO_ROOT: &[u8] = b"/calico/resources/v3/";

#[derive(Debug, Default)]
pub(crate) struct VolumesAtRisk {
    /// The volumes that already have such a policy, by name.
    pub(crate) live: BTreeMap<String, Binding>,
    /// The volumes that get it from the plan.
    pub(crate) planned: BTreeMap<String, Binding>,
    /// A volume is encrypted or damaged, or the user may not read the volumes.
    pub(crate) has_unread: bool,
}

impl VolumesAtRisk {
    pub(crate) fn is_empty(&self) -> bool {
        self.live.is_empty() && self.planned.is_empty() && !self.has_unread
    }

    /// Finds the volumes at risk from deleting the keys from `start` up to `end`. `end` has the
    /// meaning of etcd's `range_end`.
    ///
    /// It lists the keys of the range only if a volume can be erased.
    pub(crate) fn of_range(
        client: &Client,
        runtime: &Runtime,
        known: &KubernetesRoot,
        [start, end]: [&[u8]; 2],
    ) -> Result<Self, SourceError> {
        let decoder = ObjectDecoder::default();
        let mut survey = EditSurvey::new(client, runtime, &decoder);
        let is_key = end.is_empty();
        let shared = start.iter().zip(end).take_while(|(a, b)| a == b).count();
        let enclosing =
            if is_key || end == &prefix_end(start)[..] { start } else { &start[..shared] };
        let location = ObjectLocation::of(known, enclosing);
        if location.is_some_and(|it| it.is_plain_data()) {
            return Ok(Self::default());
        }
        let is_before_end = |key: &[u8]| is_key || end == b"\0" || key < end;
        let overlaps = |root: &&[u8]| start < &prefix_end(root)[..] && is_before_end(root);
        let roots = if is_key {
            BTreeSet::from_iter(location.map(|it| it.root.to_vec()))
        } else {
            let defaults = KubernetesRoot::default();
            let listed = known.prefixes().chain(defaults.prefixes());
            let listed = listed.filter(overlaps).map(<[u8]>::to_vec);
            listed.chain(find_roots(&survey, known, [start, end])?).collect()
        };
        let mut exposure = Exposure::default();
        for root in &roots {
            if !may_erase_volumes(&survey, root, [start, end])? {
                continue;
            }
            let selector = if is_key {
                KeySelector::key(start)
            } else if enclosing.starts_with(root) {
                KeySelector::prefix(enclosing)
            } else {
                KeySelector::prefix(root)
            };
            survey.scan(&selector, Fetch::Keys, &mut |pair| {
                if !is_before_end(&pair.key) {
                    return ControlFlow::Break(());
                }
                if pair.key >= start {
                    exposure.add(known, &pair.key);
                }
                ControlFlow::Continue(())
            })?;
        }
        exposure.volumes(&mut survey)
    }
}

/// Returns whether the volumes of `root` can be at risk from deleting a range.
fn may_erase_volumes(
    survey: &EditSurvey<'_>,
    root: &[u8],
    [start, end]: [&[u8]; 2],
) -> Result<bool, SourceError> {
    if let Some(volumes) = read_volumes(survey, &volume_prefix(root))? {
        return Ok(!volumes.is_empty());
    }
    // The user may not read the volumes. Other applications have keys of the same shape, so the
    // first value decides. A value that is too large to read must not fail the deletion.
    let Ok(first) = survey.first([start.max(root), end], Fetch::Values) else { return Ok(true) };
    Ok(first.is_some_and(|it| match Inspection::of(survey.decoder, &it.key, &it.value) {
        Inspection::Object(object) => !object.uid.is_empty(),
        Inspection::Encrypted | Inspection::Damaged => true,
        Inspection::Foreign => false,
    }))
}

/// Returns the possible roots at the start of a range, up to the first one that lacks the
/// Namespace `default`. It reads no value, because a large one can exceed the client's limits.
fn find_roots(
    survey: &EditSurvey<'_>,
    known: &KubernetesRoot,
    [start, end]: [&[u8]; 2],
) -> Result<Vec<Vec<u8>>, SourceError> {
    let mut roots = Vec::new();
    let mut start = start.to_vec();
    while (end == b"\0" || &start[..] < end)
        && let Some(pair) = survey.first([&start, end], Fetch::Keys)?
        && let Some(ObjectLocation { root, .. }) = ObjectLocation::of(known, &pair.key)
    {
        start = prefix_end(root).to_vec();
        roots.push(root.to_vec());
        if survey.first([&[root, b"namespaces/default"].concat(), b""], Fetch::Keys)?.is_none() {
            break;
        }
    }
    Ok(roots)
}

/// What a write deletes or replaces under one root.
#[derive(Debug, Default)]
struct Changed {
    namespaces: BTreeSet<Vec<u8>>,
    /// The keys of the cluster-scoped custom resources.
    owners: Vec<Vec<u8>>,
}

/// The namespaces in which a write deletes or replaces more than plain data.
#[derive(Debug, Default)]
pub(crate) struct Exposure {
    roots: BTreeMap<Vec<u8>, Changed>,
    /// The erasable volumes that the write stores, by key.
    pub(super) planned: BTreeMap<Bytes, Binding>,
}

impl Exposure {
    /// Records that the object under `key` is deleted or replaced.
    pub(crate) fn add(&mut self, known: &KubernetesRoot, key: &[u8]) {
        let can_affect_claims =
            |it: &ObjectLocation<'_>| !it.is_plain_data() && it.root != CALICO_ROOT;
        let Some(location) = ObjectLocation::of(known, key).filter(can_affect_claims) else {
            return;
        };
        let root = location.root;
        if location.is_cluster_custom_resource() {
            self.roots.entry(root.to_vec()).or_default().owners.push(key.to_vec());
        } else if let Some(namespace) = location.affected_namespace()
            && !self.roots.get(root).is_some_and(|it| it.namespaces.contains(namespace))
        {
            self.roots.entry(root.to_vec()).or_default().namespaces.insert(namespace.to_vec());
        }
    }

    /// Reads the volumes of the recorded namespaces. Encrypted volumes count as unread.
    pub(crate) fn read(
        &self,
        client: &Client,
        runtime: &Runtime,
    ) -> Result<VolumesAtRisk, SourceError> {
        self.volumes(&mut EditSurvey::new(client, runtime, &ObjectDecoder::default()))
    }

    pub(super) fn volumes(
        &self,
        survey: &mut EditSurvey<'_>,
    ) -> Result<VolumesAtRisk, SourceError> {
        let mut found = VolumesAtRisk::default();
        for (root, Changed { namespaces, owners }) in &self.roots {
            let prefix = volume_prefix(root);
            let unread = VolumesAtRisk { has_unread: true, ..VolumesAtRisk::default() };
            let all = read_volumes(survey, &prefix)?.unwrap_or(unread);
            let mut namespaces = namespaces.clone();
            let mut has_unknown_owners = false;
            let mut bindings = all.live.values().chain(self.planned.values());
            // The dependents cost a scan of the root, so they are read only if they can add a volume.
            if !owners.is_empty()
                && bindings.any(|it| !namespaces.contains(it.namespace.as_bytes()))
            {
                let objects = survey.objects(root, None)?;
                has_unknown_owners = !objects.has_all_owners();
                namespaces.extend(objects.cluster_owners.namespaces(owners));
            }
            let is_exposed = |binding: &Binding| {
                has_unknown_owners || namespaces.contains(binding.namespace.as_bytes())
            };
            found.has_unread |= all.has_unread;
            found.live.extend(all.live.into_iter().filter(|(_, binding)| is_exposed(binding)));
            for (key, binding) in self.planned.iter().filter(|(_, binding)| is_exposed(binding)) {
                let name = name_under(&prefix, key).filter(|name| !found.live.contains_key(name));
                found.planned.extend(name.map(|name| (name, binding.clone())));
            }
        }
        Ok(found)
    }
}

/// Returns the prefix of the volumes that the objects under `root` can use.
fn volume_prefix(root: &[u8]) -> Vec<u8> {
    // OpenShift keeps its own kinds and those of Kubernetes under different roots.
    let root = if root == b"/openshift.io/" { b"/kubernetes.io/" } else { root };
    [root, b"persistentvolumes/"].concat()
}

fn name_under(prefix: &[u8], key: &[u8]) -> Option<String> {
    Some(String::from_utf8_lossy(key.strip_prefix(prefix)?).into_owned())
}

/// Reads the erasable volumes of all namespaces. Returns `None` if the user may not read them.
fn read_volumes(
    survey: &EditSurvey<'_>,
    prefix: &[u8],
) -> Result<Option<VolumesAtRisk>, SourceError> {
    let mut found = VolumesAtRisk::default();
    let is_readable = survey.scan(&KeySelector::prefix(prefix), Fetch::Values, &mut |pair| {
        match Inspection::of(survey.decoder, &pair.key, &pair.value) {
            Inspection::Object(object) => {
                if let ClaimRelation::Erasable(binding) = object.storage {
                    found.live.extend(name_under(prefix, &pair.key).map(|name| (name, binding)));
                }
            }
            Inspection::Encrypted | Inspection::Damaged => found.has_unread = true,
            Inspection::Foreign => {}
        }
        ControlFlow::Continue(())
    })?;
    Ok(is_readable.then_some(found))
}
