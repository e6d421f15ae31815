//! Crashes during auth changes. A restart must find a prefix of the requests that includes every
//! acknowledged one, and must repeat each permission decision.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use crate::support::sweep;
use bytes::Bytes;
use etcdkit::disk::Storage;
use etcdkit::pb::authpb::Permission;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::schema::{Bucket, Row};
use etcdkit::testing::disk::simulator::{Random, Simulator, each_seed};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::{Error, ServerParts, WriteProposal, start};
use etcdkit::testing::store::each_row;

/// The users `root` and `app`, each with a role of its own name.
#[derive(Debug, Clone, Default, PartialEq)]
struct Model {
    enabled: bool,
    auth_revision: u64,
    /// Whether each user has its role.
    users: BTreeMap<Bytes, bool>,
    /// The keys that the role `app` may write, if the role exists.
    writable: Option<BTreeSet<Bytes>>,
    key_revision: i64,
}

impl Model {
    fn read(parts: &mut ServerParts) -> Result<Self, Error> {
        parts.commit()?;
        let view = parts.applier.writer().shared().view();
        let mut found = Self { key_revision: view.revision(), ..Self::default() };
        for bucket in [Bucket::Auth, Bucket::AuthUsers, Bucket::AuthRoles] {
            each_row(view.base().tx(), bucket, |row| match row {
                Row::AuthEnabled(enabled) => found.enabled = enabled,
                Row::AuthRevision(revision) => found.auth_revision = revision,
                Row::User(user) => drop(found.users.insert(user.name, !user.roles.is_empty())),
                Row::Role(role) => {
                    found.writable = Some(role.key_permission.into_iter().map(|p| p.key).collect());
                }
                other => panic!("{other:?}"),
            })?;
        }
        Ok(found)
    }

    /// Generates a request and applies it to the model.
    fn next_request(&mut self, random: &mut Random) -> InternalRaftRequest {
        let key = Bytes::from(format!("key-{}", random.below(2)));
        let (is_put, is_stale) = (random.one_in(2), random.one_in(5));
        let user = if is_put || random.one_in(8) { "app" } else { "root" };
        let auth_revision = self.auth_revision - u64::from(is_stale);
        let header = Some(RequestHeader { id: 1, username: user.into(), auth_revision });
        let mut request = InternalRaftRequest { header, ..Default::default() };
        if is_put {
            let granted = self.users.get(user.as_bytes()) == Some(&true)
                && self.writable.as_ref().is_some_and(|keys| keys.contains(&key));
            self.key_revision += i64::from(!self.enabled || (granted && !is_stale));
            request.put = Some(PutRequest { key, ..Default::default() });
        } else if self.enabled && user != "root" {
            // The server denies this change.
            self.clone().change(random, key, &mut request);
        } else {
            self.change(random, key, &mut request);
        }
        request
    }

    fn change(&mut self, random: &mut Random, key: Bytes, request: &mut InternalRaftRequest) {
        self.auth_revision += 1;
        let app = || "app".to_owned();
        let Some(writable) = &mut self.writable else {
            self.writable = Some(BTreeSet::new());
            request.auth_role_add = Some(AuthRoleAddRequest { name: app() });
            return;
        };
        let lacks_role = |name: &&str| self.users.get(name.as_bytes()) != Some(&true);
        if let Some(user) = ["root", "app"].into_iter().find(lacks_role) {
            let (exists, name) = (self.users.contains_key(user.as_bytes()), user.to_owned());
            self.users.insert(user.into(), exists);
            if exists {
                let grant = AuthUserGrantRoleRequest { user: name.clone(), role: name };
                request.auth_user_grant_role = Some(grant);
            } else {
                let add = AuthUserAddRequest {
                    name,
                    hashed_password: "AA==".into(),
                    ..Default::default()
                };
                request.auth_user_add = Some(add);
            }
            return;
        }
        match random.below(12) {
            _ if !self.enabled => {
                (self.enabled, self.auth_revision) = (true, self.auth_revision - 1);
                request.auth_enable = Some(AuthEnableRequest {});
            }
            0 => {
                self.enabled = false;
                request.auth_disable = Some(AuthDisableRequest {});
            }
            1 => {
                self.users.remove("app".as_bytes());
                request.auth_user_delete = Some(AuthUserDeleteRequest { name: app() });
            }
            2 => {
                self.writable = None;
                self.users.insert("app".into(), false);
                request.auth_role_delete = Some(AuthRoleDeleteRequest { role: app() });
            }
            _ if writable.contains(&key) => {
                writable.remove(&key);
                let revoke =
                    AuthRoleRevokePermissionRequest { role: app(), key, range_end: Bytes::new() };
                request.auth_role_revoke_permission = Some(revoke);
            }
            _ => {
                writable.insert(key.clone());
                let perm = Some(Permission { perm_type: 1, key, range_end: Bytes::new() });
                let grant = AuthRoleGrantPermissionRequest { name: app(), perm };
                request.auth_role_grant_permission = Some(grant);
            }
        }
    }
}

/// Starts a server and sends requests until the machine stops.
///
/// `possible` holds the acknowledged state, followed by the state after each request in flight.
fn run(
    machine: &Simulator,
    release: Release,
    possible: &mut Vec<Model>,
    random: &mut Random,
) -> Result<(), Error> {
    let storage: Arc<dyn Storage> = Arc::new(machine.clone());
    let mut parts = start(&storage, &super::options(release)).unwrap();
    let mut model = Model::read(&mut parts).unwrap();
    assert!(possible.contains(&model), "found {model:?}, expected one of {possible:#?}");
    machine.stop_at(machine.operations() + random.below(100));
    loop {
        *possible = vec![model.clone()];
        match random.below(10) {
            0 => assert_eq!(Model::read(&mut parts)?, model),
            1 => drop(parts.snapshot(&*storage, 2)?),
            2 => parts.defragment(&storage)?,
            _ => {
                let batch = (0..=random.below(5)).map(|_| {
                    let request = model.next_request(random);
                    possible.push(model.clone());
                    WriteProposal::from_raw(request, release).unwrap()
                });
                parts.step(batch.collect(), Instant::now())?;
            }
        }
    }
}

#[test]
fn acknowledged_auth_changes_survive_and_denied_writes_stay_denied() {
    each_seed(0..sweep::seeds(40), |seed| {
        let release = [Release::V3_7, Release::V3_6, Release::V3_5][(seed % 3) as usize];
        let (mut machine, mut random) = (Simulator::new(seed), Random::new(seed));
        let mut possible = vec![Model { auth_revision: 1, key_revision: 1, ..Model::default() }];
        for _ in 0..6 {
            let error = run(&machine, release, &mut possible, &mut random).unwrap_err();
            assert!(machine.stopped(), "{error}");
            machine =
                if random.one_in(3) { machine.after_kill() } else { machine.after_power_loss() };
        }
    });
}
