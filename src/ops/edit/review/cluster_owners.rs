//! Finds the namespaces that depend on a cluster-scoped custom resource.
//!
//! Such an object can own a Namespace, or objects in any namespace. The garbage collector deletes
//! them with their owner.

use std::collections::{HashMap, HashSet};

use crate::keys::kubernetes::{Lifecycle, ObjectLocation};

#[derive(Debug, PartialEq, Eq, Hash)]
enum Dependent {
    /// The Namespace of this name, or an object in it.
    Namespace(Vec<u8>),
    /// The UID of another cluster-scoped object.
    Object(String),
}

#[derive(Debug, Default)]
pub(super) struct ClusterOwners {
    /// The UID of each cluster-scoped custom resource, by key.
    uids: HashMap<Vec<u8>, String>,
    /// By the UID of their owner.
    dependents: HashMap<String, HashSet<Dependent>>,
}

impl ClusterOwners {
    /// Records a live object.
    pub(super) fn add(&mut self, key: &[u8], location: ObjectLocation<'_>, object: &Lifecycle) {
        if location.is_cluster_custom_resource() {
            self.uids.insert(key.to_vec(), object.uid.clone());
        }
        if location.is_plain_data() {
            return;
        }
        for owner in &object.owners {
            let dependent = match location.affected_namespace() {
                Some(name) => Dependent::Namespace(name.to_vec()),
                None => Dependent::Object(object.uid.clone()),
            };
            self.dependents.entry(owner.clone()).or_default().insert(dependent);
        }
    }

    /// Returns the namespaces of the direct and indirect dependents of the objects under `keys`.
    pub(super) fn namespaces(&self, keys: &[Vec<u8>]) -> Vec<Vec<u8>> {
        let mut pending: Vec<_> = keys.iter().filter_map(|key| self.uids.get(key)).collect();
        let mut seen = HashSet::new();
        let mut namespaces = Vec::new();
        while let Some(uid) = pending.pop() {
            for dependent in self.dependents.get(uid).into_iter().flatten() {
                match dependent {
                    Dependent::Namespace(name) => namespaces.push(name.clone()),
                    Dependent::Object(uid) => {
                        if seen.insert(uid) {
                            pending.push(uid);
                        }
                    }
                }
            }
        }
        namespaces
    }
}
