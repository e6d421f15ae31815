//! Reads what a review needs to know about the keys outside its plan.
//!
//! Each answer is read on first use, at the cluster's current revision, and is then cached.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::ControlFlow;

use tokio::runtime::Runtime;

use crate::analysis::{Fetch, NO_PROGRESS, ObjectFilter, Selector, Source, SourceError};
use crate::client::{Client, Code, Error};
use crate::kubernetes::{Decoder, Inspection, KeyName, Location, Root};
use crate::ops::analysis::{AnalysisError, ClusterSource};
use crate::pb::etcdserverpb::LeaseTimeToLiveRequest;
use crate::pb::mvccpb::KeyValue;

/// After this many namespaces, one scan of the whole root replaces the scans of single namespaces.
const MAX_NAMESPACE_SCANS: usize = 8;

/// The live objects of a namespace or a root.
#[derive(Debug, Default)]
pub(super) struct Objects {
    pub(super) uids: HashSet<String>,
    /// The UIDs of the direct and indirect owners of the objects that need protection.
    pub(super) protected_owners: HashSet<String>,
    /// False if the user may not read the objects, or if a claim cannot be decoded.
    pub(super) is_complete: bool,
    /// An object that can own a claim cannot be decoded, so `uids` may lack an owner.
    pub(super) has_unread_owner: bool,
}

/// A root, and optionally one of its namespaces.
type Area = (Vec<u8>, Option<String>);

pub(super) struct Survey<'a> {
    pub(super) client: &'a Client,
    pub(super) runtime: &'a Runtime,
    decoder: &'a Decoder,
    leases: HashMap<i64, bool>,
    objects: HashMap<Area, Objects>,
    /// Whether an encryption key is retired, by the prefix of a resource.
    encryption_keys: BTreeMap<(Vec<u8>, KeyName), bool>,
}

impl<'a> Survey<'a> {
    pub(super) fn new(client: &'a Client, runtime: &'a Runtime, decoder: &'a Decoder) -> Self {
        Self {
            client,
            runtime,
            decoder,
            leases: HashMap::new(),
            objects: HashMap::new(),
            encryption_keys: BTreeMap::new(),
        }
    }

    pub(super) fn has_lease(&mut self, id: i64) -> Result<bool, Error> {
        if let Some(exists) = self.leases.get(&id) {
            return Ok(*exists);
        }
        let request = LeaseTimeToLiveRequest { id, keys: false };
        let reply =
            self.runtime.block_on(async { self.client.lease_time_to_live(request).await })?;
        Ok(*self.leases.entry(id).or_insert(reply.granted_ttl > 0))
    }

    /// Returns whether no live object of the same resource is encrypted with `name`.
    ///
    /// Key names are unique only within a resource. The other resources count only if this one has
    /// no objects. An empty root has no API server, so none of its keys is retired.
    pub(super) fn is_retired_key(
        &mut self,
        location: Location<'_>,
        name: &KeyName,
    ) -> Result<bool, SourceError> {
        let entry = (location.key.collection.to_vec(), name.clone());
        if let Some(is_retired) = self.encryption_keys.get(&entry) {
            return Ok(*is_retired);
        }
        let mut has_objects = false;
        let mut is_used = false;
        let mut is_readable = true;
        for prefix in [location.key.collection, location.root] {
            if !has_objects {
                is_readable &= self.scan(&Selector::prefix(prefix), &mut |pair| {
                    has_objects = true;
                    is_used = self.decoder.encryption_key(&pair.value).as_ref() == Some(name);
                    if is_used { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
                })?;
            }
        }
        let is_retired = !is_used && (has_objects || !is_readable);
        Ok(*self.encryption_keys.entry(entry).or_insert(is_retired))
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
            root: Root::new(vec![root.clone()]),
            namespaces: namespace.iter().cloned().collect(),
            ..ObjectFilter::default()
        };
        let selector = Selector::new(vec![root.clone()], Vec::new(), filter);
        let mut objects = Objects::default();
        let mut owners = HashMap::new();
        let mut pending = Vec::new();
        let mut has_unread_claim = false;
        let is_readable = self.scan(&selector, &mut |KeyValue { key, value, lease, .. }| {
            // Only Events and the API server's own records have leases.
            if lease != 0 {
                return ControlFlow::Continue(());
            }
            match Inspection::of(self.decoder, &key, &value) {
                Inspection::Object(object) => {
                    objects.uids.insert(object.uid.clone());
                    if object.needs_protection() {
                        pending.extend(object.owners);
                    } else if !object.owners.is_empty() {
                        owners.insert(object.uid, object.owners);
                    }
                }
                Inspection::Encrypted | Inspection::Damaged => {
                    let object = selector.root().parse(&key);
                    has_unread_claim |=
                        object.is_some_and(|it| it.resource == b"persistentvolumeclaims");
                    objects.has_unread_owner |=
                        Location::of(selector.root(), &key).is_some_and(|it| !it.is_plain_data());
                }
                Inspection::Foreign => {}
            }
            ControlFlow::Continue(())
        })?;
        while let Some(uid) = pending.pop() {
            pending.extend(owners.remove(&uid).unwrap_or_default());
            objects.protected_owners.insert(uid);
        }
        Ok(Objects { is_complete: is_readable && !has_unread_claim, ..objects })
    }

    /// Returns false if the user may not read the selected keys.
    pub(super) fn scan(
        &self,
        selector: &Selector,
        visit: &mut dyn FnMut(KeyValue) -> ControlFlow<()>,
    ) -> Result<bool, SourceError> {
        let mut scan = || {
            let cluster = ClusterSource::open(self.client.clone(), self.runtime, selector, 0)?;
            for pair in cluster.scan(selector, Fetch::Values, NO_PROGRESS)? {
                if visit(pair?).is_break() {
                    break;
                }
            }
            Ok(true)
        };
        scan().or_else(|error| if is_denied(&error) { Ok(false) } else { Err(error) })
    }
}

fn is_denied(error: &SourceError) -> bool {
    let SourceError::Read(error) = error else { return false };
    matches!(error.downcast_ref(), Some(AnalysisError::Rpc(error)) if error.code() == Code::PermissionDenied)
}
