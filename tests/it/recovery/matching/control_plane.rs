//! Random WAL entries of the kinds that Kubernetes sends. The clients know the revisions of the keys,
//! so most of their comparisons hold.

use std::collections::BTreeMap;

use etcdkit::pb::etcdserverpb::compare::{CompareTarget, TargetUnion};
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use fastrand::Rng;

use super::workload::{encode, name, request};
use crate::support::requests;

const KEYS: u8 = 24;

#[derive(Clone, Copy, Default)]
struct Object {
    modified: i64,
    /// The mod revision that a slow client still has.
    previous: i64,
    version: i64,
    lease: i64,
}

pub(super) struct ControlPlane {
    random: Rng,
    revision: i64,
    objects: BTreeMap<u8, Object>,
    /// The live leases, oldest first.
    leases: Vec<i64>,
    last_lease: i64,
}

impl ControlPlane {
    /// Returns `count` entries. A compaction near their end removes most of the history.
    pub(super) fn entries(seed: u64, count: u64) -> Vec<Vec<u8>> {
        let random = Rng::with_seed(seed);
        let mut this =
            Self { random, revision: 1, objects: BTreeMap::new(), leases: vec![], last_lease: 0 };
        let mut all = Vec::new();
        for number in 0..count {
            let request = if number == count - 5 {
                let revision = this.revision - this.random.i64(0..5);
                request!(compaction: CompactionRequest { revision, physical: true })
            } else {
                this.request()
            };
            all.push(encode("root", request));
        }
        all
    }

    fn request(&mut self) -> InternalRaftRequest {
        let key = self.random.u8(..KEYS);
        let object = self.objects.get(&key).copied().unwrap_or_default();
        match self.random.u8(..100) {
            0..6 => {
                self.last_lease += 1;
                self.leases.push(self.last_lease);
                request!(lease_grant: LeaseGrantRequest { id: self.last_lease, ttl: 1000 })
            }
            6..12 if !self.leases.is_empty() => {
                let id = self.leases.remove(0);
                self.delete(|_, object| object.lease == id);
                request!(lease_revoke: LeaseRevokeRequest { id })
            }
            12..14 => {
                self.delete(|other, _| (key..key + 2).contains(&other));
                request!(delete_range: requests::delete(&name(key), &name(key + 2)))
            }
            14..22 if object.version > 0 => {
                self.delete(|other, _| other == key);
                let delete = Request::RequestDeleteRange(requests::delete(&name(key), ""));
                guard(key, TargetUnion::ModRevision(object.modified), delete)
            }
            22..28 if object.version > 0 => {
                let put = Request::RequestPut(requests::put(&name(key), "conflict"));
                guard(key, TargetUnion::ModRevision(object.previous), put)
            }
            28..34 => request!(put: self.put(key)),
            34..40 => {
                guard(key, TargetUnion::Version(object.version), Request::RequestPut(self.put(key)))
            }
            _ => {
                let put = Request::RequestPut(self.put(key));
                guard(key, TargetUnion::ModRevision(object.modified), put)
            }
        }
    }

    fn put(&mut self, key: u8) -> PutRequest {
        self.revision += 1;
        let mut lease = 0;
        if self.random.u8(..5) == 0 {
            lease = self.leases.last().copied().unwrap_or(0);
        }
        let object = self.objects.entry(key).or_default();
        let version = object.version + 1;
        *object = Object { modified: self.revision, previous: object.modified, version, lease };
        PutRequest { lease, ..requests::put(&name(key), &format!("{:0100}", self.random.u32(..))) }
    }

    fn delete(&mut self, selects: impl Fn(u8, &Object) -> bool) {
        let before = self.objects.len();
        self.objects.retain(|key, object| !selects(*key, object));
        if self.objects.len() < before {
            self.revision += 1;
        }
    }
}

/// Returns a transaction that runs `write` if the key equals `operand`, and else reads the key.
fn guard(key: u8, operand: TargetUnion, write: Request) -> InternalRaftRequest {
    let target = match operand {
        TargetUnion::Version(_) => CompareTarget::Version,
        _ => CompareTarget::Mod,
    };
    let compare = Compare {
        key: name(key).into(),
        target: target.into(),
        target_union: Some(operand),
        ..Compare::default()
    };
    let read = RequestOp { request: Some(Request::RequestRange(requests::get(&name(key)))) };
    let txn = TxnRequest { compare: vec![compare], failure: vec![read], ..requests::txn([write]) };
    request!(txn: txn)
}
