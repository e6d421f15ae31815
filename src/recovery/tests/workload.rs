//! Random requests with repeated values, failed comparisons, leases, alarms and auth.

use bytes::Bytes;
use fastrand::Rng;

use super::model::Keys;
use crate::pb::authpb::{Permission, UserAddOptions};
use crate::pb::etcdserverpb::compare::TargetUnion;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::*;

pub(super) struct Workload {
    random: Rng,
    key_count: u32,
    /// The percentage of writes that are a compare-and-swap, as Kubernetes sends them.
    swaps: u32,
    /// The percentage of values that are one of three.
    repeats: u32,
    has_auth: bool,
    has_alarms: bool,
    has_user_changes: bool,
    queued: Vec<InternalRaftRequest>,
}

macro_rules! request {
    ($field:ident: $value:expr) => {
        InternalRaftRequest { $field: Some($value), ..InternalRaftRequest::default() }
    };
}

impl Workload {
    /// An eventful workload has auth and alarms more often, and also adds and deletes users.
    pub(super) fn new(mut random: Rng, is_eventful: bool) -> Self {
        let mut pick = |choices: [u32; 3]| choices[random.usize(..3)];
        let key_count = pick([8, 40, 150]);
        let swaps = pick([0, 50, 100]);
        let repeats = pick([0, 30, 100]);
        let mut sometimes = |one_in: u8| random.u8(..if is_eventful { 2 } else { one_in }) == 0;
        let has_auth = sometimes(3);
        let has_alarms = sometimes(5);
        let options = Some(UserAddOptions { no_password: true });
        let names: &[&str] = if has_auth { &["root", "app"] } else { &[] };
        let accounts = names.iter().flat_map(|&name| {
            [
                request!(auth_user_grant_role: AuthUserGrantRoleRequest { user: name.into(), role: name.into() }),
                request!(auth_role_add: AuthRoleAddRequest { name: name.into() }),
                request!(auth_user_add: AuthUserAddRequest { name: name.into(), options, ..Default::default() }),
            ]
        });
        Self {
            random,
            key_count,
            swaps,
            repeats,
            has_auth,
            has_alarms,
            has_user_changes: is_eventful,
            queued: accounts.collect(),
        }
    }

    /// `auth_revision` is `None` while auth is disabled.
    pub(super) fn next(
        &mut self,
        keys: &Keys,
        revision: i64,
        auth_revision: Option<u64>,
    ) -> InternalRaftRequest {
        let mut user = "root";
        let request = self.queued.pop().unwrap_or_else(|| match self.random.u32(..100) {
            0..3 => request!(compaction: CompactionRequest { revision: (revision + 2 - self.random.i64(0..40)).max(1), physical: true }),
            3..7 => request!(lease_grant: LeaseGrantRequest { id: self.random.i64(1..5), ttl: self.random.i64(100..200) }),
            7..9 if self.has_auth && self.has_user_changes => self.user_change(),
            7..11 if self.has_auth => self.auth_change(),
            11..18 if self.has_alarms => {
                request!(alarm: AlarmRequest { action: if self.chance(15) { 1 } else { 2 }, member_id: 1, alarm: 1 })
            }
            number => {
                user = if self.chance(30) { "app" } else { "root" };
                if number >= 98 {
                    request!(lease_revoke: LeaseRevokeRequest { id: self.random.i64(1..5) })
                } else {
                    self.write(keys, revision)
                }
            }
        });
        let (username, auth_revision) =
            auth_revision.map_or_else(Default::default, |revision| (user.into(), revision));
        InternalRaftRequest {
            header: Some(RequestHeader { id: 1, username, auth_revision }),
            ..request
        }
    }

    fn chance(&mut self, percent: u32) -> bool {
        self.random.u32(..100) < percent
    }

    fn user_change(&mut self) -> InternalRaftRequest {
        let name = "guest".to_owned();
        let options = Some(UserAddOptions { no_password: true });
        if self.random.bool() {
            request!(auth_user_add: AuthUserAddRequest { name, options, ..Default::default() })
        } else {
            request!(auth_user_delete: AuthUserDeleteRequest { name })
        }
    }

    fn auth_change(&mut self) -> InternalRaftRequest {
        let (key, range_end) = (name(0), name(self.key_count / 2));
        match self.random.u8(..8) {
            0..3 => request!(auth_enable: AuthEnableRequest {}),
            3 => request!(auth_disable: AuthDisableRequest {}),
            4 => {
                request!(auth_role_revoke_permission: AuthRoleRevokePermissionRequest { role: "app".into(), key, range_end })
            }
            _ => {
                let perm = Some(Permission { perm_type: 2, key, range_end });
                request!(auth_role_grant_permission: AuthRoleGrantPermissionRequest { name: "app".into(), perm })
            }
        }
    }

    fn write(&mut self, keys: &Keys, revision: i64) -> InternalRaftRequest {
        let key = self.random.u32(..self.key_count);
        if self.chance(self.swaps) {
            let current = keys.get(&name(key)[..]).map_or(0, |pair| pair.mod_revision);
            let stale = [0, current - 1, self.random.i64(1..=revision)][self.random.usize(..3)];
            let expected = TargetUnion::ModRevision(if self.chance(12) { stale } else { current });
            let compare = Compare {
                key: name(key),
                target: 2,
                target_union: Some(expected),
                ..Compare::default()
            };
            let success = vec![RequestOp { request: Some(self.operation(key, false)) }];
            return request!(txn: TxnRequest { compare: vec![compare], success, failure: Vec::new() });
        }
        let operation = self.operation(key, true);
        if self.chance(25) {
            return request!(txn: self.txn(keys, key, revision));
        }
        match operation {
            Request::RequestPut(put) => request!(put: put),
            Request::RequestDeleteRange(delete) => request!(delete_range: delete),
            _ => unreachable!("an operation is a put or a delete"),
        }
    }

    /// Touches the keys from `key` to `key + 2`.
    fn operation(&mut self, key: u32, any_kind: bool) -> Request {
        if self.chance(20) {
            let range_end = if any_kind && self.chance(30) { name(key + 3) } else { Bytes::new() };
            return Request::RequestDeleteRange(DeleteRangeRequest {
                key: name(key),
                range_end,
                prev_kv: false,
            });
        }
        let [ignore_value, ignore_lease] = [(); 2].map(|()| any_kind && self.chance(6));
        let number =
            if self.chance(self.repeats) { self.random.u32(..3) } else { self.random.u32(..) };
        let value = format!("{number:010}").repeat(if ignore_value {
            0
        } else {
            1 + number as usize % 3 * 30
        });
        let lease = if !ignore_lease && self.chance(15) { self.random.i64(1..5) } else { 0 };
        Request::RequestPut(PutRequest {
            key: name(key),
            value: value.into(),
            lease,
            ignore_value,
            ignore_lease,
            prev_kv: false,
        })
    }

    fn txn(&mut self, keys: &Keys, key: u32, revision: i64) -> TxnRequest {
        let compare = (0..self.random.u8(..3)).map(|_| self.compare(keys)).collect();
        let [success, failure] = [1, 0].map(|least| {
            let mut ops: Vec<_> =
                (0..self.random.u32(least..3)).map(|n| self.operation(key + 3 * n, true)).collect();
            if self.chance(10) {
                ops.push(Request::RequestTxn(self.txn(keys, key + 6, revision)));
            }
            if self.chance(5) {
                let revision = revision + 3 - self.random.i64(0..40);
                ops.push(Request::RequestRange(RangeRequest {
                    key: name(key),
                    revision,
                    ..Default::default()
                }));
            }
            ops.into_iter().map(|op| RequestOp { request: Some(op) }).collect()
        });
        TxnRequest { compare, success, failure }
    }

    fn compare(&mut self, keys: &Keys) -> Compare {
        let key = self.random.u32(..self.key_count);
        let pair = keys.get(&name(key)[..]).cloned().unwrap_or_default();
        let target = self.random.i32(0..5);
        let error = self.random.i64(-2..=2) / 2;
        let operand = match target {
            0 => TargetUnion::Version(pair.version + error),
            1 => TargetUnion::CreateRevision(pair.create_revision + error),
            2 => TargetUnion::ModRevision(pair.mod_revision + error),
            3 => TargetUnion::Value(if error == 0 { pair.value } else { "0000000000".into() }),
            _ => TargetUnion::Lease(pair.lease + error),
        };
        let range_end = if self.chance(15) { name(key + 3) } else { Bytes::new() };
        Compare {
            key: name(key),
            range_end,
            target,
            result: self.random.i32(-3..4).max(0),
            target_union: Some(operand),
        }
    }
}

fn name(key: u32) -> Bytes {
    format!("/key/{key:03}").into()
}
