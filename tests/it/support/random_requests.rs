//! Generates random requests, both valid and invalid. They use few keys, few leases and recent
//! revisions, so that they often interact.

use bytes::Bytes;
use etcdkit::pb::authpb::Permission;
use etcdkit::pb::etcdserverpb::compare::TargetUnion;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::testing::disk::simulator::Random;
use prost::Message;

/// The number of watch streams.
pub(crate) const STREAMS: u64 = 3;

const KEYS: [&[u8]; 11] =
    [b"a", b"a\0", b"aa", b"ab", b"b", b"b/1", b"b/2", b"c", b"\0", b"\xff", b"\xff\xff"];
const LEASES: [i64; 5] = [1, 2, 3, i64::MAX, -3];

/// One request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Step {
    /// Service and method; `Watch/<stream>` for a message of a watch stream. `As` selects the user
    /// of later steps.
    pub(crate) method: String,
    pub(crate) body: Vec<u8>,
}

/// A generator of random requests.
pub(crate) struct Requests {
    pub(crate) random: Random,
    /// An estimate of the current revision.
    pub(crate) revision: i64,
    /// Whether to include requests that releases before etcd 3.7 answer differently.
    pub(crate) newest: bool,
    pub(crate) auth: bool,
}

fn step(method: &str, request: &impl Message) -> Step {
    Step { method: method.to_owned(), body: request.encode_to_vec() }
}

impl Requests {
    fn pick<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.random.below(of.len() as u64) as usize]
    }

    fn chance(&mut self, percent: u64) -> bool {
        self.random.below(100) < percent
    }

    fn key(&mut self) -> Bytes {
        if self.random.one_in(60) { Bytes::new() } else { Bytes::from_static(self.pick(&KEYS)) }
    }

    fn end(&mut self) -> Bytes {
        match self.random.below(10) {
            0..4 => Bytes::new(),
            4..6 => Bytes::from_static(b"\0"),
            _ => Bytes::from_static(self.pick(&KEYS)),
        }
    }

    /// With auth, turns an inverted range into a single key. Whether etcd permits such a range
    /// depends on the shape of its interval tree, and old releases store it as a permission.
    fn ordered_end(&self, key: &Bytes, end: Bytes) -> Bytes {
        if self.auth && end <= *key && *end != [0] { Bytes::new() } else { end }
    }

    fn value(&mut self) -> Bytes {
        match self.random.below(24) {
            0..3 => Bytes::new(),
            3 => vec![b'v'; self.random.below(400_000) as usize].into(),
            _ => Bytes::from(format!("v{}", self.random.below(12))),
        }
    }

    /// Picks a revision: usually 0 (the newest) or a recent one, and sometimes an old, future or
    /// negative one.
    fn revision(&mut self) -> i64 {
        match self.random.below(20) {
            0..9 => 0,
            9..17 => self.revision - self.random.below(25) as i64,
            17 => self.random.below(self.revision.max(1) as u64) as i64,
            18 => self.revision + self.random.below(3) as i64,
            _ => -1,
        }
    }

    fn bound(&mut self) -> i64 {
        if self.chance(85) { 0 } else { self.revision - self.random.below(20) as i64 }
    }

    fn lease(&mut self) -> i64 {
        if self.chance(70) { 0 } else { self.pick(&LEASES) }
    }

    fn put(&mut self) -> PutRequest {
        let mut put = PutRequest {
            key: self.key(),
            value: self.value(),
            lease: self.lease(),
            prev_kv: self.chance(30),
            ignore_value: self.chance(6),
            ignore_lease: self.chance(6),
        };
        if put.ignore_value && self.chance(85) {
            put.value = Bytes::new();
        }
        if put.ignore_lease && self.chance(85) {
            put.lease = 0;
        }
        put
    }

    fn range(&mut self) -> RangeRequest {
        let mut range = RangeRequest {
            key: self.key(),
            range_end: self.end(),
            limit: if self.chance(60) { 0 } else { self.random.below(6) as i64 - 1 },
            revision: self.revision(),
            sort_order: self.pick(&[0, 0, 0, 1, 2]),
            sort_target: self.pick(&[0, 0, 0, 1, 2, 3, 4]),
            serializable: self.chance(30),
            keys_only: self.newest && self.chance(20),
            count_only: self.chance(15),
            min_mod_revision: self.bound(),
            max_mod_revision: self.bound(),
            min_create_revision: self.bound(),
            max_create_revision: self.bound(),
        };
        if self.newest && self.random.one_in(60) {
            range.sort_order = self.pick(&[3, -1]);
        }
        if self.newest && self.random.one_in(60) {
            range.sort_target = self.pick(&[5, -1]);
        }
        range.range_end = self.ordered_end(&range.key, range.range_end.clone());
        range
    }

    /// Avoids a sort target without a sort order. For that request, etcd sorts each chunk and then
    /// continues after the wrong key.
    fn stream(&mut self) -> RangeRequest {
        let range = self.range();
        let sort_target = if range.sort_order == 0 { 0 } else { range.sort_target };
        RangeRequest { sort_target, ..range }
    }

    fn delete(&mut self) -> DeleteRangeRequest {
        let prev_kv = self.chance(30);
        let mut range_end = self.end();
        if self.chance(50) {
            range_end = Bytes::new();
        }
        let key = self.key();
        DeleteRangeRequest { range_end: self.ordered_end(&key, range_end), key, prev_kv }
    }

    fn compare(&mut self) -> Compare {
        let number = match self.random.below(4) {
            0 => 0,
            1 => 1,
            2 => self.pick(&LEASES),
            _ => self.revision - self.random.below(10) as i64,
        };
        let target: i32 = self.pick(&[0, 1, 2, 3, 4, 0, 1, 2, 3, 4, 0, 1, 2, 3, 4, 9]);
        let union = if self.chance(92) { target } else { self.pick(&[0, 1, 2, 3, 4, 7]) };
        let target_union = match union {
            0 => Some(TargetUnion::Version(number)),
            1 => Some(TargetUnion::CreateRevision(number)),
            2 => Some(TargetUnion::ModRevision(number)),
            3 => Some(TargetUnion::Value(self.value())),
            4 => Some(TargetUnion::Lease(number)),
            _ => None,
        };
        let range_end = if self.chance(70) { Bytes::new() } else { self.end() };
        let result = self.pick(&[0, 1, 2, 3, 0, 1, 2, 3, 0, 1, 2, 3, 9]);
        let key = self.key();
        Compare { result, target, range_end: self.ordered_end(&key, range_end), key, target_union }
    }

    fn txn(&mut self, depth: u64) -> TxnRequest {
        let ops = |this: &mut Self| {
            let count = this.random.below(4);
            (0..count).map(|_| this.op(depth)).collect::<Vec<_>>()
        };
        let compares = self.random.below(3);
        TxnRequest {
            compare: (0..compares).map(|_| self.compare()).collect(),
            success: ops(self),
            failure: ops(self),
        }
    }

    fn op(&mut self, depth: u64) -> RequestOp {
        let request = match self.random.below(100) {
            0..35 => Some(Request::RequestPut(self.put())),
            35..65 => Some(Request::RequestRange(self.range())),
            65..82 => Some(Request::RequestDeleteRange(self.delete())),
            82..99 if depth < 4 => Some(Request::RequestTxn(self.txn(depth + 1))),
            99 => None,
            _ => Some(Request::RequestPut(self.put())),
        };
        let mut op = RequestOp { request };
        // Older releases validate puts before ranges, and keys before leases, so they return a
        // different error when several apply.
        match &mut op.request {
            Some(Request::RequestPut(put)) if !self.newest => put.lease = 0,
            Some(Request::RequestRange(range)) if !self.newest => range.revision = 0,
            _ => {}
        }
        op
    }

    fn watch(&mut self) -> Step {
        let union = if self.chance(75) {
            let mut start_revision = self.revision();
            if start_revision < 0 && !self.newest {
                start_revision = 0;
            }
            RequestUnion::CreateRequest(WatchCreateRequest {
                key: self.key(),
                range_end: self.end(),
                start_revision,
                progress_notify: self.chance(10),
                filters: self.pick(&[&[][..], &[], &[], &[0], &[1], &[0, 1], &[7]]).to_vec(),
                prev_kv: self.chance(40),
                // Never -1, which is the ID in the response to a rejected watch.
                watch_id: self.pick(&[0, 0, 0, 1, 2, 3, 7, -5]),
                fragment: self.chance(20),
            })
        } else {
            let watch_id = self.pick(&[0, 1, 2, 3, 7, -5, 99]);
            RequestUnion::CancelRequest(WatchCancelRequest { watch_id })
        };
        let stream = self.random.below(STREAMS);
        step(&format!("Watch/{stream}"), &WatchRequest { request_union: Some(union) })
    }

    fn leases(&mut self) -> Vec<Step> {
        let id = self.pick(&LEASES);
        match self.random.below(12) {
            0..5 => {
                let ttl = self.pick(&[600, 1000, 9_000_000_000, 9_000_000_001]);
                vec![step("Lease/LeaseGrant", &LeaseGrantRequest { ttl, id })]
            }
            // Revoke this short lease at once, so that its expiry cannot race with later requests.
            5 => {
                let ttl = self.pick(&[0, 1, -5]);
                let grant = step("Lease/LeaseGrant", &LeaseGrantRequest { ttl, id });
                vec![grant, step("Lease/LeaseRevoke", &LeaseRevokeRequest { id })]
            }
            6 | 7 => vec![step("Lease/LeaseRevoke", &LeaseRevokeRequest { id })],
            8 | 9 => {
                let keys = self.chance(70);
                vec![step("Lease/LeaseTimeToLive", &LeaseTimeToLiveRequest { id, keys })]
            }
            10 => vec![step("Lease/LeaseLeases", &LeaseLeasesRequest {})],
            _ => {
                let id = if self.chance(20) { 0 } else { id };
                vec![step("Lease/LeaseKeepAlive", &LeaseKeepAliveRequest { id })]
            }
        }
    }

    fn compact(&mut self) -> Step {
        let revision = match self.random.below(8) {
            0 => 0,
            1 => -1,
            2 => self.revision + self.random.below(3) as i64,
            _ => self.revision - self.random.below(30) as i64,
        };
        step("KV/Compact", &CompactionRequest { revision, physical: self.chance(50) })
    }

    fn hash(&mut self) -> Step {
        let revision = self.revision().max(0);
        step("Maintenance/HashKV", &HashKvRequest { revision })
    }

    /// Returns one request, or two that must be sent together.
    pub(crate) fn next(&mut self) -> Vec<Step> {
        let next = match self.random.below(100) {
            0..22 => step("KV/Put", &self.put()),
            22..45 => step("KV/Range", &self.range()),
            45..53 => step("KV/DeleteRange", &self.delete()),
            53..70 => step("KV/Txn", &self.txn(0)),
            70..72 => self.compact(),
            72..80 => self.watch(),
            80..92 => return self.leases(),
            92..97 if self.newest => step("KV/RangeStream", &self.stream()),
            97.. if self.newest => self.hash(),
            _ => step("KV/Range", &self.range()),
        };
        vec![next]
    }
}

const USERS: [&str; 2] = ["u1", "u2"];
const ROLES: [&str; 2] = ["r1", "r2"];

/// Makes later steps use the last token of `user`, or no token if it never logged in.
fn act_as(user: &str) -> Step {
    Step { method: "As".to_owned(), body: user.into() }
}

fn log_in(user: &str, password: &str) -> Step {
    step("Auth/Authenticate", &AuthenticateRequest { name: user.into(), password: password.into() })
}

fn add_user(user: &str) -> Step {
    let add = AuthUserAddRequest { name: user.into(), password: "p".into(), ..Default::default() };
    step("Auth/UserAdd", &add)
}

fn grant_role(user: &str, role: &str) -> Step {
    step("Auth/UserGrantRole", &AuthUserGrantRoleRequest { user: user.into(), role: role.into() })
}

fn add_role(role: &str) -> Step {
    step("Auth/RoleAdd", &AuthRoleAddRequest { name: role.into() })
}

/// Requests for a server with auth.
impl Requests {
    /// Adds any missing users and roles, enables auth, and logs everyone in.
    pub(crate) fn enable_auth() -> Vec<Step> {
        let pairs = || USERS.into_iter().zip(ROLES).chain([("root", "root")]);
        pairs()
            .flat_map(|(user, role)| [add_user(user), add_role(role), grant_role(user, role)])
            .chain([step("Auth/AuthEnable", &AuthEnableRequest {})])
            .chain(pairs().map(|(user, _)| log_in(user, "p")))
            .collect()
    }

    /// Picks a caller and its next requests.
    pub(crate) fn next_with_auth(&mut self) -> Vec<Step> {
        let manages = self.chance(25);
        let anyone = self.pick(&["u1", "u1", "u1", "u2", "u2", "u2", "root", "nobody"]);
        let mut steps = vec![act_as(if manages && self.chance(80) { "root" } else { anyone })];
        steps.extend(match self.random.below(3) {
            _ if manages => self.manage_auth(),
            _ if self.newest => self.next(),
            // Older releases lack most of the other permission checks.
            0 => vec![step("KV/Put", &self.put())],
            1 => vec![step("KV/Range", &self.range())],
            _ => vec![step("KV/DeleteRange", &self.delete())],
        });
        // The watch streams were opened without a token.
        steps.retain(|step| !step.method.starts_with("Watch/"));
        steps
    }

    fn manage_auth(&mut self) -> Vec<Step> {
        let (user, role_name) = (self.pick(&USERS), self.pick(&ROLES));
        let (name, role) = (user.to_owned(), role_name.to_owned());
        let (key, mut range_end) = (Bytes::from_static(self.pick(&KEYS)), self.end());
        if !self.newest {
            range_end = self.ordered_end(&key, range_end);
        }
        match self.random.below(40) {
            0 => {
                let delete = step("Auth/UserDelete", &AuthUserDeleteRequest { name });
                vec![delete, add_user(user), log_in(user, "p")]
            }
            1 | 2 => {
                vec![step("Auth/RoleDelete", &AuthRoleDeleteRequest { role }), add_role(role_name)]
            }
            3 => vec![step("Auth/UserRevokeRole", &AuthUserRevokeRoleRequest { name, role })],
            4 => {
                let change = AuthUserChangePasswordRequest {
                    name,
                    password: "p".into(),
                    ..Default::default()
                };
                vec![step("Auth/UserChangePassword", &change)]
            }
            5..9 => vec![log_in(user, self.pick(&["p", "p", "p", "wrong"]))],
            9..15 => vec![grant_role(user, role_name)],
            15 | 16 => vec![step("Auth/UserGet", &AuthUserGetRequest { name })],
            17..20 => vec![step("Auth/RoleGet", &AuthRoleGetRequest { role })],
            20..25 => {
                let revoke = AuthRoleRevokePermissionRequest { role, key, range_end };
                vec![step("Auth/RoleRevokePermission", &revoke)]
            }
            25 | 26 if self.newest => vec![step("Auth/AuthStatus", &AuthStatusRequest {})],
            27 if self.newest => {
                let disable = step("Auth/AuthDisable", &AuthDisableRequest {});
                [vec![disable, step("KV/Put", &self.put())], Self::enable_auth()].concat()
            }
            _ => {
                let perm = Some(Permission { perm_type: self.pick(&[0, 1, 2, 2]), key, range_end });
                let grant = AuthRoleGrantPermissionRequest { name: role, perm };
                vec![step("Auth/RoleGrantPermission", &grant)]
            }
        }
    }
}
