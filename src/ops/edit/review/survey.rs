//! Reads what a review needs to know about the keys outside its plan.
//!
//! Each answer is read on first use, at the cluster's current revision, and is then cached.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::hash::Hash;
use std::ops::ControlFlow;

use tokio::runtime::Runtime;

use super::cluster_owners::ClusterOwners;
use super::locks::is_held;
use crate::client::{Client, Code, Error, Pipeline};
use crate::keys::analysis::{
    Fetch, KeySelector, KeySource, NO_PROGRESS, ObjectFilter, SourceError,
};
use crate::keys::kubernetes::{
    ClaimRelation, Inspection, KeyName, KubernetesRoot, Lifecycle, ObjectDecoder, ObjectLocation,
};
use crate::ops::analysis::{AnalysisError, ClusterSource, granted_ttls};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

/// After this many namespaces, one scan of the whole root replaces the scans of single namespaces.
const MAX_NAMESPACE_SCANS: usize = 8;

/// The live objects of a namespace or a root.
#[derive(Debug, Default)]
pub(super) struct Objects {
    pub(super) uids: HashSet<String>,
    /// The UIDs of the direct and indirect owners of the objects that need protection.
    pub(super) protected_owners: HashSet<String>,
    /// The names of the CRDs of those objects and owners, and of the objects that cannot be decoded.
    pub(super) protected_definitions: HashSet<Vec<u8>>,
    /// The claims that are bound or cannot be decoded, by [`claim_path`].
    pub(super) claims: BTreeMap<Vec<u8>, BoundClaim>,
    pub(super) cluster_owners: ClusterOwners,
    /// False if the user may not read the objects, or if a claim cannot be decoded.
    pub(super) is_complete: bool,
    /// An object that can own a claim cannot be decoded, so `uids` may lack an owner.
    pub(super) has_unread_owner: bool,
}

impl Objects {
    /// Returns whether `uids` has every object that is a claim or can own one.
    pub(super) fn has_all_owners(&self) -> bool {
        self.is_complete && !self.has_unread_owner
    }

    /// Returns whether there is certainly no object. No controller watches such a root.
    pub(super) fn is_empty(&self) -> bool {
        self.has_all_owners() && self.uids.is_empty()
    }

    /// Records the claims that a Pod mounts, and returns whether one of them is terminating. In key
    /// order, claims precede Pods.
    fn add_mounts(&mut self, location: ObjectLocation<'_>, object: &Lifecycle) -> bool {
        let ClaimRelation::Pod { claims, is_active } = &object.storage else { return false };
        let mut is_terminating = false;
        for name in claims {
            if let Some(claim) = self.claims.get_mut(&claim_path(location, name.as_bytes())) {
                claim.pods.push((object.uid.clone(), *is_active));
                is_terminating |= claim.is_terminating;
            }
        }
        is_terminating
    }
}

#[derive(Debug, Default)]
pub(super) struct BoundClaim {
    pub(super) is_terminating: bool,
    /// The UID of each Pod that mounts the claim, and whether that Pod is active.
    pub(super) pods: Vec<(String, bool)>,
}

/// Returns `NAMESPACE/NAME` for a claim in the namespace of `neighbor`.
pub(super) fn claim_path(neighbor: ObjectLocation<'_>, name: &[u8]) -> Vec<u8> {
    [neighbor.key.namespace.unwrap_or_default(), b"/", name].concat()
}

/// A root, and optionally one of its namespaces.
type Area = (Vec<u8>, Option<String>);

pub(in crate::ops::edit) struct EditSurvey<'a> {
    pub(in crate::ops::edit) client: &'a Client,
    pub(in crate::ops::edit) runtime: &'a Runtime,
    pub(super) decoder: &'a ObjectDecoder,
    pipeline: Pipeline,
    leases: HashMap<i64, bool>,
    /// Whether a lock is held, by the prefix of its keys.
    locks: HashMap<Vec<u8>, bool>,
    objects: HashMap<Area, Objects>,
    /// The answers of [`EditSurvey::is_unused`], by the prefix of a resource.
    encryption_keys: BTreeMap<(Vec<u8>, Option<KeyName>), Option<bool>>,
}

impl<'a> EditSurvey<'a> {
    pub(super) fn new(
        client: &'a Client,
        runtime: &'a Runtime,
        decoder: &'a ObjectDecoder,
    ) -> Self {
        Self {
            client,
            runtime,
            decoder,
            pipeline: Pipeline::default(),
            leases: HashMap::new(),
            locks: HashMap::new(),
            objects: HashMap::new(),
            encryption_keys: BTreeMap::new(),
        }
    }

    pub(in crate::ops::edit) fn has_lease(&mut self, id: i64) -> Result<bool, Error> {
        self.read_leases([id])?;
        Ok(self.leases[&id])
    }

    /// Records the lease of a key that was just read from the cluster, which needs no lookup.
    pub(in crate::ops::edit) fn add_live_lease(&mut self, id: i64) {
        self.leases.insert(id, true);
    }

    /// Reads the missing answers of [`EditSurvey::has_lease`] concurrently.
    pub(in crate::ops::edit) fn read_leases(
        &mut self,
        ids: impl IntoIterator<Item = i64>,
    ) -> Result<(), Error> {
        let ids = missing_from(&self.leases, ids);
        if !ids.is_empty() {
            let ttls = self.runtime.block_on(granted_ttls(self.client, &self.pipeline, &ids))?;
            self.leases.extend(ids.into_iter().zip(ttls.iter().map(Option::is_some)));
        }
        Ok(())
    }

    /// Returns whether the cluster has a key of the lock with this prefix, or may have one.
    pub(super) fn is_lock_held(&mut self, prefix: &[u8]) -> Result<bool, Error> {
        self.read_locks([prefix.to_vec()])?;
        Ok(self.locks[prefix])
    }

    /// Reads the missing answers of [`EditSurvey::is_lock_held`] concurrently.
    pub(super) fn read_locks(
        &mut self,
        prefixes: impl IntoIterator<Item = Vec<u8>>,
    ) -> Result<(), Error> {
        let prefixes = missing_from(&self.locks, prefixes);
        if !prefixes.is_empty() {
            let held = self
                .runtime
                .block_on(self.pipeline.call_each(&prefixes, |it| is_held(self.client, it)))?;
            self.locks.extend(prefixes.into_iter().zip(held));
        }
        Ok(())
    }

    /// Returns whether no live object of the same resource is encrypted with `name`. `None` stands
    /// for no encryption. The result is `None` if the user may not read those objects, or if there
    /// are none and no other object is encrypted.
    ///
    /// Key names are unique only within a resource. The other resources count only if this one has
    /// no objects. An empty root has no API server, so none of its keys is unused. Most resources are
    /// not encrypted, so only the resource's own objects can show that it must be.
    pub(super) fn is_unused(
        &mut self,
        location: ObjectLocation<'_>,
        name: &Option<KeyName>,
    ) -> Result<Option<bool>, SourceError> {
        let entry = (location.key.collection.to_vec(), name.clone());
        if let Some(is_unused) = self.encryption_keys.get(&entry) {
            return Ok(*is_unused);
        }
        let mut has_objects = false;
        let mut has_evidence = false;
        let mut is_used = false;
        let mut is_readable = true;
        for prefix in
            [location.key.collection].into_iter().chain(name.as_ref().map(|_| location.root))
        {
            if !has_objects {
                is_readable &=
                    self.scan(&KeySelector::prefix(prefix), Fetch::Values, &mut |pair| {
                        has_objects = true;
                        let key = self.decoder.encryption_key(&pair.value);
                        has_evidence |= key.is_some() || prefix == location.key.collection;
                        is_used = key == *name;
                        if is_used { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
                    })?;
            }
        }
        let is_use_known = has_evidence || (!has_objects && (is_readable || name.is_none()));
        let is_unused = is_use_known.then_some(has_objects && !is_used);
        Ok(*self.encryption_keys.entry(entry).or_insert(is_unused))
    }

    /// Returns the objects under `root`. With a `namespace`, the result may omit all others.
    pub(super) fn objects(
        &mut self,
        root: &[u8],
        namespace: Option<&str>,
    ) -> Result<&Objects, SourceError> {
        let mut area = (root.to_vec(), namespace.map(str::to_owned));
        if !self.objects.contains_key(&area) && self.objects.len() >= MAX_NAMESPACE_SCANS {
            area.1 = None;
        }
        if !self.objects.contains_key(&area) {
            let objects = self.read_objects(&area)?;
            self.objects.insert(area.clone(), objects);
        }
        Ok(&self.objects[&area])
    }

    fn read_objects(&self, (root, namespace): &Area) -> Result<Objects, SourceError> {
        let filter = ObjectFilter {
            root: KubernetesRoot::new(vec![root.clone()]),
            namespaces: namespace.iter().cloned().collect(),
            ..ObjectFilter::default()
        };
        let selector = KeySelector::new(vec![root.clone()], Vec::new(), filter);
        let mut objects = Objects::default();
        let mut owners = HashMap::new();
        let mut pending = Vec::new();
        let mut has_unread_claim = false;
        let mut custom_resources = HashMap::<_, Vec<String>>::new();
        let is_readable = self.scan(&selector, Fetch::Values, &mut |pair| {
            // Skip the keys with a lease. Only Events and the API server's own records have one.
            if pair.lease != 0 {
                return ControlFlow::Continue(());
            }
            let location = selector.root().parse(&pair.key).map(|key| ObjectLocation { root, key });
            let definition = location.and_then(|it| it.definition());
            let claim = location.filter(|it| it.key.resource == b"persistentvolumeclaims");
            let claim = claim.map(|it| claim_path(it, it.key.name));
            match Inspection::of(self.decoder, &pair.key, &pair.value) {
                Inspection::Object(object) => {
                    objects.uids.insert(object.uid.clone());
                    if let Some(location) = location {
                        objects.cluster_owners.add(&pair.key, location, &object);
                    }
                    if object.is_bound
                        && let Some(claim) = claim
                    {
                        objects.claims.entry(claim).or_default().is_terminating =
                            object.is_terminating;
                    }
                    let holds_claim = location.is_some_and(|it| objects.add_mounts(it, &object));
                    if object.needs_protection() || holds_claim {
                        objects.protected_definitions.extend(definition);
                        pending.extend(object.owners);
                        return ControlFlow::Continue(());
                    }
                    if let Some(definition) = definition {
                        custom_resources.entry(definition).or_default().push(object.uid.clone());
                    }
                    if !object.owners.is_empty() {
                        owners.insert(object.uid, object.owners);
                    }
                }
                Inspection::Encrypted | Inspection::Damaged => {
                    has_unread_claim |= claim.is_some();
                    objects.claims.extend(claim.map(|claim| (claim, BoundClaim::default())));
                    objects.protected_definitions.extend(definition);
                    objects.has_unread_owner |= location.is_some_and(|it| !it.is_plain_data());
                }
                Inspection::Foreign => {}
            }
            ControlFlow::Continue(())
        })?;
        while let Some(uid) = pending.pop() {
            pending.extend(owners.remove(&uid).unwrap_or_default());
            objects.protected_owners.insert(uid);
        }
        custom_resources
            .retain(|_, uids| uids.iter().any(|it| objects.protected_owners.contains(it)));
        objects.protected_definitions.extend(custom_resources.into_keys());
        Ok(Objects { is_complete: is_readable && !has_unread_claim, ..objects })
    }

    /// Returns the first pair from `start` up to `end`, if the user may read that range.
    pub(super) fn first(
        &self,
        [start, end]: [&[u8]; 2],
        fetch: Fetch<'_>,
    ) -> Result<Option<KeyValue>, SourceError> {
        let [key, range_end] = [start, end].map(|it| it.to_vec().into());
        let keys_only = matches!(fetch, Fetch::Keys);
        let request = RangeRequest { key, range_end, keys_only, limit: 1, ..Default::default() };
        match self.runtime.block_on(async { self.client.range(request).await }) {
            Ok(mut reply) => Ok(reply.kvs.pop()),
            Err(error) if error.code() == Code::PermissionDenied => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// Returns false if the user may not read the selected keys.
    pub(super) fn scan(
        &self,
        selector: &KeySelector,
        fetch: Fetch<'_>,
        visit: &mut dyn FnMut(KeyValue) -> ControlFlow<()>,
    ) -> Result<bool, SourceError> {
        let mut scan = || {
            let cluster = ClusterSource::open(self.client.clone(), self.runtime, selector, 0)?;
            for pair in cluster.scan(selector, fetch, NO_PROGRESS)? {
                if visit(pair?).is_break() {
                    break;
                }
            }
            Ok(true)
        };
        scan().or_else(|error| if is_denied(&error) { Ok(false) } else { Err(error) })
    }
}

/// Returns the distinct keys that `cache` lacks.
fn missing_from<K: Ord + Hash>(
    cache: &HashMap<K, bool>,
    keys: impl IntoIterator<Item = K>,
) -> Vec<K> {
    Vec::from_iter(BTreeSet::from_iter(keys.into_iter().filter(|key| !cache.contains_key(key))))
}

fn is_denied(error: &SourceError) -> bool {
    let SourceError::Read(error) = error else { return false };
    matches!(error.downcast_ref(), Some(AnalysisError::Rpc(error)) if error.code() == Code::PermissionDenied)
}
