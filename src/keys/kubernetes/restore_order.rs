//! Orders writes to etcd so that running controllers leave the restored objects alone.
//!
//! The garbage collector deletes an object whose owner is missing, so owners come first. A
//! controller would then create replacements for the objects that are still missing. The API server
//! rejects those while their Namespace does not exist, so Namespaces come last.
//!
//! The order alone is not enough, because the collector watches each resource separately. If it sees
//! a claim before its StatefulSet, it checks the StatefulSet's own owner. It looks that UID up in
//! its cache of deleted owners, still finds it there, and deletes the StatefulSet and the claim.
//! A pause therefore separates the phases whose objects can have owners.

use std::collections::{BTreeMap, HashMap};
use std::{iter, mem};

use super::{KubernetesRoot, ObjectDecoder, ObjectKey, ObjectLocation, cbor};

/// Longer chains of owners, and cycles, are not followed.
const MAX_OWNER_DEPTH: u32 = 16;

struct Deferred {
    position: usize,
    phase: u32,
    uid: Option<String>,
    owners: Vec<String>,
    /// The object has an owner, or could not be decoded.
    may_be_owned: bool,
}

#[derive(Default)]
struct Phase {
    /// In ascending order.
    positions: Vec<usize>,
    may_be_owned: bool,
}

/// Yields the items that are not Kubernetes objects as they are read, and then the objects.
///
/// `None` asks the caller to write the items so far, and to pause before it writes more.
///
/// `read` must return the same items each time. It is called again for each phase, so no value
/// stays in memory. `pair` returns an item's key and value.
pub(crate) fn in_restore_order<T, E, I: Iterator<Item = Result<T, E>>>(
    root: &KubernetesRoot,
    read: impl Fn() -> Result<I, E>,
    pair: fn(&T) -> [&[u8]; 2],
) -> Result<impl Iterator<Item = Result<Option<T>, E>>, E> {
    let mut items = read()?.enumerate();
    let mut deferred = Vec::new();
    let mut remaining = None;
    let mut current: Option<Vec<usize>> = None;
    let mut wrote_owned = false;
    Ok(iter::from_fn(move || {
        loop {
            match (items.next(), &current) {
                (Some((_, Err(error))), _) => return Some(Err(error)),
                (Some((position, Ok(item))), None) => match defer(root, position, pair(&item)) {
                    Some(object) => deferred.push(object),
                    None => return Some(Ok(Some(item))),
                },
                (Some((position, item)), Some(phase)) => {
                    if phase.binary_search(&position).is_ok() {
                        return Some(item.map(Some));
                    }
                }
                (None, _) => {
                    let (_, phase) =
                        remaining.get_or_insert_with(|| phases(&deferred)).pop_first()?;
                    current = Some(phase.positions);
                    match read() {
                        Ok(again) => items = again.enumerate(),
                        Err(error) => return Some(Err(error)),
                    }
                    if phase.may_be_owned && mem::replace(&mut wrote_owned, true) {
                        return Some(Ok(None));
                    }
                }
            }
        }
    })
    .fuse())
}

fn defer(root: &KubernetesRoot, position: usize, [key, value]: [&[u8]; 2]) -> Option<Deferred> {
    let starts = [&b"k8s"[..], cbor::MAGIC, br#"{"apiVersion""#, br#"{"kind""#];
    starts.iter().find(|start| value.starts_with(start))?;
    let parsed = ObjectLocation::of(root, key)?.key;
    let decoded = ObjectDecoder::default().decode(key, value, 0).ok().flatten();
    let object = decoded.map(|decoded| decoded.object).unwrap_or_default();
    let uid = |value: &serde_json::Value| value["uid"].as_str().map(str::to_owned);
    let owners = object["metadata"]["ownerReferences"].as_array().into_iter().flatten();
    let owners: Vec<_> = owners.filter_map(uid).collect();
    Some(Deferred {
        position,
        phase: usual_level(&parsed) * MAX_OWNER_DEPTH,
        uid: uid(&object["metadata"]),
        may_be_owned: object.is_null() || !owners.is_empty(),
        owners,
    })
}

/// Ranks resources by which usually owns which. This is all that is known of an encrypted object.
fn usual_level(key: &ObjectKey<'_>) -> u32 {
    if key.group.is_some() {
        return 0;
    }
    match key.resource {
        b"jobs" | b"replicasets" | b"replicationcontrollers" | b"endpoints" => 2,
        b"pods" => 3,
        b"configmaps"
        | b"controllerrevisions"
        | b"endpointslices"
        | b"persistentvolumeclaims"
        | b"secrets" => 4,
        // A bound volume is reclaimed if its claim is missing.
        b"persistentvolumes" => 5,
        b"namespaces" => 6,
        _ => 1,
    }
}

/// Puts each object into a later phase than its owners.
fn phases(objects: &[Deferred]) -> BTreeMap<u32, Phase> {
    let uids = objects
        .iter()
        .enumerate()
        .filter_map(|(index, object)| Some((object.uid.as_ref()?, index)));
    let indexes: HashMap<_, _> = uids.collect();
    let mut phases: Vec<_> = objects.iter().map(|object| object.phase).collect();
    for _ in 1..MAX_OWNER_DEPTH {
        let previous = phases.clone();
        for (phase, object) in phases.iter_mut().zip(objects) {
            let owners = object.owners.iter().filter_map(|uid| indexes.get(uid));
            *phase = owners.map(|owner| previous[*owner] + 1).fold(*phase, u32::max);
        }
    }
    let mut result: BTreeMap<_, Phase> = BTreeMap::new();
    for (number, object) in phases.into_iter().zip(objects) {
        let phase = result.entry(number).or_default();
        phase.positions.push(object.position);
        phase.may_be_owned |= object.may_be_owned;
    }
    result
}
