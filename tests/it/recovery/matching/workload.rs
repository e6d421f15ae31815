//! Random WAL entries on a few keys, leases and users, so that they often interact.

use etcdkit::pb::authpb::{Permission, UserAddOptions};
use etcdkit::pb::etcdserverpb::compare::TargetUnion;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use fastrand::Rng;
use prost::Message;

use crate::support::requests;

/// With this ID, a request is from `ekd`, so its permission does not depend on a patch release.
const REQUEST_ID: u64 = 0x65_6b64 << 24;

/// Every tenth entry is a put with a unique value, at which a partial WAL has a provable start.
pub(super) const UNIQUE_PUT_INTERVAL: u64 = 10;

macro_rules! request {
    ($field:ident: $value:expr) => {
        InternalRaftRequest { $field: Some($value), ..InternalRaftRequest::default() }
    };
}
pub(super) use request;

pub(super) struct Workload {
    random: Rng,
    keys: u8,
    values: u32,
    has_auth: bool,
    /// Compacted rows have no value, so a workload either compacts or depends on values.
    compacts: bool,
    /// The number of requests so far, which is about twice the revision.
    count: i64,
}

impl Workload {
    pub(super) fn new(seed: u64) -> Self {
        let mut random = Rng::with_seed(seed);
        let keys = if random.bool() { 8 } else { 40 };
        let values = if random.u8(..3) == 0 { 2 } else { 1 << 20 };
        Self { random, keys, values, has_auth: seed % 4 >= 2, compacts: seed % 2 == 1, count: 0 }
    }

    /// Returns the entries that add the users and the leases, and enable auth.
    pub(super) fn setup(&self) -> Vec<Vec<u8>> {
        let options = Some(UserAddOptions { no_password: true });
        let mut all = Vec::new();
        for name in ["root", "app"] {
            let add = AuthUserAddRequest { name: name.into(), options, ..Default::default() };
            let grant = AuthUserGrantRoleRequest { user: name.into(), role: name.into() };
            all.push(request!(auth_user_add: add));
            all.push(request!(auth_role_add: AuthRoleAddRequest { name: name.into() }));
            all.push(request!(auth_user_grant_role: grant));
        }
        let perm = Some(Permission { perm_type: 2, key: "k00".into(), range_end: "k05".into() });
        let grant = AuthRoleGrantPermissionRequest { name: "app".into(), perm };
        all.push(request!(auth_role_grant_permission: grant));
        for id in 1..4 {
            all.push(request!(lease_grant: LeaseGrantRequest { id, ttl: 1000 }));
        }
        if self.has_auth {
            all.push(request!(auth_enable: AuthEnableRequest {}));
        }
        all.into_iter().map(|request| encode("root", request)).collect()
    }

    pub(super) fn entry(&mut self) -> Vec<u8> {
        let is_unique = self.count.cast_unsigned().is_multiple_of(UNIQUE_PUT_INTERVAL);
        self.count += 1;
        let id = self.random.i64(1..4);
        let key = self.random.u8(..self.keys);
        let request = match self.random.u8(..100) {
            _ if is_unique => request!(put: requests::put(&name(key), &self.count.to_string())),
            0..3 if self.compacts => {
                let revision = self.random.i64(1..=self.count / 2 + 1);
                request!(compaction: CompactionRequest { revision, physical: true })
            }
            3..10 => request!(lease_grant: LeaseGrantRequest { id, ttl: 1000 }),
            10..12 => request!(lease_revoke: LeaseRevokeRequest { id }),
            12..22 => request!(delete_range: self.delete(key)),
            22..30 => {
                let put = PutRequest { lease: 0, ..self.put(key) };
                return encode("app", request!(put: put));
            }
            30..60 => request!(txn: self.txn(key)),
            _ => request!(put: self.put(key)),
        };
        encode("root", request)
    }

    fn chance(&mut self, percent: u8) -> bool {
        self.random.u8(..100) < percent
    }

    fn value(&mut self) -> String {
        format!("{:0100}", self.random.u32(..self.values))
    }

    fn end(&mut self, key: u8) -> String {
        if self.chance(25) { name(key + 3) } else { String::new() }
    }

    /// Like a delete, a put touches the keys from `key` to `key + 2` at most.
    fn put(&mut self, key: u8) -> PutRequest {
        let mut put = requests::put(&name(key), &self.value());
        match self.random.u8(..20) {
            0..3 => put.lease = self.random.i64(1..4),
            3 => put.ignore_lease = true,
            4 if !self.compacts => {
                put.ignore_value = true;
                put.value.clear();
            }
            _ => {}
        }
        put
    }

    fn delete(&mut self, key: u8) -> DeleteRangeRequest {
        requests::delete(&name(key), &self.end(key))
    }

    fn txn(&mut self, key: u8) -> TxnRequest {
        let compare = (0..self.random.u8(..3)).map(|_| self.compare()).collect();
        TxnRequest { compare, success: self.branch(key), failure: self.branch(key) }
    }

    fn branch(&mut self, key: u8) -> Vec<RequestOp> {
        let mut all = Vec::new();
        for key in (key..).step_by(3).take(self.random.usize(..3)) {
            all.push(match self.random.u8(..10) {
                0..2 => Request::RequestDeleteRange(self.delete(key)),
                2 => Request::RequestRange(requests::get(&name(key))),
                _ => Request::RequestPut(self.put(key)),
            });
        }
        if key < self.keys && self.chance(10) {
            all.push(Request::RequestTxn(self.txn(key + 6)));
        }
        all.into_iter().map(|request| RequestOp { request: Some(request) }).collect()
    }

    fn compare(&mut self) -> Compare {
        let key = self.random.u8(..self.keys);
        let revision = self.random.i64(0..=self.count / 2);
        let (target, operand) = match self.random.u8(..5) {
            0 => (0, TargetUnion::Version(self.random.i64(0..3))),
            1 => (1, TargetUnion::CreateRevision(revision)),
            2 if !self.compacts => (3, TargetUnion::Value(self.value().into())),
            3 => (4, TargetUnion::Lease(self.random.i64(0..2))),
            _ => (2, TargetUnion::ModRevision(revision)),
        };
        Compare {
            key: name(key).into(),
            range_end: self.end(key).into(),
            target,
            result: self.random.i32(0..4),
            target_union: Some(operand),
        }
    }
}

pub(super) fn name(key: u8) -> String {
    format!("k{key:02}")
}

pub(super) fn encode(user: &str, request: InternalRaftRequest) -> Vec<u8> {
    let header = RequestHeader { id: REQUEST_ID, username: user.into(), auth_revision: 100 };
    InternalRaftRequest { header: Some(header), ..request }.encode_to_vec()
}
