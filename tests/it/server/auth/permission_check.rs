//! Every RPC, over gRPC and the gateway, for every kind of caller.

use std::collections::BTreeSet;

use Caller::*;
use Needs::*;
use etcdkit::pb::etcdserverpb::{SnapshotRequest, SnapshotResponse};
use serde_json::{Value, json};

use super::harness::*;
use crate::support::etcd;
use crate::support::grpc_stream::Stream;
use crate::support::runtime::block_on;
use crate::support::wire;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Needs {
    Nothing,
    NoBadToken,
    AnyUser,
    /// The caller is the user in the request, or has the role in it.
    Ownership,
    Keys,
    Root,
}

#[derive(Debug, Clone, Copy)]
enum Caller {
    Anonymous,
    /// A wrong password yields no token, so this caller signs one with that password.
    WrongPassword,
    ExpiredToken,
    StaleRevision,
    InsufficientRole,
    SufficientRole,
    RootUser,
}

/// The RPC, its gateway route, its rule, a request, and the error that a permitted caller gets.
type Row = (&'static str, &'static str, Needs, Value, Option<&'static str>);

/// Most requests that would change the server fail after the permission check.
#[rustfmt::skip]
fn rows() -> Vec<Row> {
    let key = || json!({"key": "app/k"});
    let leader = || json!({"leader": {"name": "app/e", "key": "app/e/1", "rev": 1, "lease": 1}});
    let (no_user, no_role) = (Some("user name not found"), Some("role name not found"));
    let no_member = Some("member not found");
    vec![
        ("Range", "kv/range", Keys, key(), None),
        ("RangeStream", "", Keys, key(), None),
        ("Put", "kv/put", Keys, key(), None),
        ("DeleteRange", "kv/deleterange", Keys, key(), None),
        ("Txn", "kv/txn", Keys, json!({"success": [{"request_put": key()}]}), None),
        ("Txn", "kv/txn", Keys, json!({"success": [{"request_range": key()}]}), None),
        ("Compact", "kv/compaction", Root, json!({"revision": 99_999}), Some("future revision")),
        ("Watch", "watch", Keys, json!({"create_request": key()}), None),
        ("LeaseGrant", "lease/grant", AnyUser, json!({"TTL": 900}), None),
        ("LeaseRevoke", "lease/revoke", Keys, json!({"ID": 1}), None),
        ("LeaseKeepAlive", "lease/keepalive", Keys, json!({"ID": 1}), None),
        ("LeaseTimeToLive", "lease/timetolive", AnyUser, json!({"ID": 1}), None),
        ("LeaseTimeToLive", "kv/lease/timetolive", Keys, json!({"ID": 1, "keys": true}), None),
        ("LeaseLeases", "lease/leases", Keys, json!({}), None),
        ("MemberList", "cluster/member/list", AnyUser, json!({}), None),
        ("MemberAdd", "cluster/member/add", Root, json!({"peerURLs": ["OWN"], "isLearner": true}), Some("already exists")),
        ("MemberRemove", "cluster/member/remove", Root, json!({"ID": 7}), no_member),
        ("MemberUpdate", "cluster/member/update", Root, json!({"ID": 7, "peerURLs": ["OWN"]}), no_member),
        ("MemberPromote", "cluster/member/promote", Root, json!({"ID": 7}), no_member),
        ("Status", "maintenance/status", AnyUser, json!({}), None),
        ("Alarm", "maintenance/alarm", AnyUser, json!({}), None),
        ("Alarm", "maintenance/alarm", Root, json!({"action": "DEACTIVATE", "alarm": "NOSPACE"}), None),
        ("Defragment", "maintenance/defragment", Root, json!({}), None),
        ("Hash", "maintenance/hash", Root, json!({}), None),
        ("HashKV", "maintenance/hashkv", Root, json!({}), None),
        ("Snapshot", "maintenance/snapshot", Root, json!({}), None),
        ("MoveLeader", "maintenance/transfer-leadership", Root, json!({"targetID": 7}), Some("bad leader transferee")),
        ("Downgrade", "maintenance/downgrade", Root, json!({"version": "3.6"}), None),
        ("Authenticate", "auth/authenticate", Nothing, json!({"name": "app", "password": "app-secret"}), None),
        ("Authenticate", "auth/authenticate", Nothing, json!({"name": "app", "password": "wrong"}), Some(BAD_LOGIN)),
        ("AuthStatus", "auth/status", NoBadToken, json!({}), None),
        ("AuthEnable", "auth/enable", Root, json!({}), None),
        ("AuthDisable", "auth/disable", Root, json!({}), None),
        ("UserAdd", "auth/user/add", Root, json!({"name": "app"}), Some("already exists")),
        ("UserGet", "auth/user/get", Ownership, json!({"name": "app"}), None),
        ("UserList", "auth/user/list", Root, json!({}), None),
        ("UserDelete", "auth/user/delete", Root, json!({"name": "x"}), no_user),
        ("UserChangePassword", "auth/user/changepw", Root, json!({"name": "x"}), no_user),
        ("UserGrantRole", "auth/user/grant", Root, json!({"user": "x", "role": "app"}), no_user),
        ("UserRevokeRole", "auth/user/revoke", Root, json!({"name": "x", "role": "app"}), no_user),
        ("RoleAdd", "auth/role/add", Root, json!({"name": "app"}), Some("already exists")),
        ("RoleGet", "auth/role/get", Ownership, json!({"role": "app"}), None),
        ("RoleList", "auth/role/list", Root, json!({}), None),
        ("RoleDelete", "auth/role/delete", Root, json!({"role": "x"}), no_role),
        ("RoleGrantPermission", "auth/role/grant", Root, json!({"name": "x", "perm": key()}), no_role),
        ("RoleRevokePermission", "auth/role/revoke", Root, json!({"role": "x"}), no_role),
        ("Lock", "lock/lock", Keys, json!({"name": "app/l", "lease": 1}), None),
        ("Unlock", "lock/unlock", Keys, json!({"key": "app/l/1"}), None),
        ("Campaign", "election/campaign", Keys, json!({"name": "app/e", "lease": 1}), None),
        ("Proclaim", "election/proclaim", Keys, leader(), Some("not leader")),
        ("Leader", "election/leader", Keys, json!({"name": "app/e"}), None),
        ("Observe", "election/observe", Keys, json!({"name": "app/e"}), None),
        ("Resign", "election/resign", Keys, leader(), None),
    ]
}

fn rejection(needs: Needs, caller: Caller) -> Option<&'static str> {
    match (needs, caller) {
        (Nothing, _) | (NoBadToken, Anonymous) => None,
        (_, WrongPassword | ExpiredToken) => Some(BAD_TOKEN),
        (_, Anonymous) => Some(NO_USER),
        (Keys, StaleRevision) => Some(OLD_REVISION),
        (Ownership | Keys | Root, InsufficientRole) => Some(DENIED),
        _ => None,
    }
}

fn token(needs: Needs, caller: Caller, revision: u64) -> String {
    let user = if needs == Root { "admin" } else { "app" };
    let claims = |user: &str| json!({"username": user, "revision": revision});
    match caller {
        Anonymous => ANONYMOUS.to_owned(),
        WrongPassword => sign_with(&Default::default(), b"wrong", &claims("root")),
        ExpiredToken => sign(&json!({"username": "root", "revision": revision, "exp": 1})),
        StaleRevision => sign(&json!({"username": user, "revision": revision - 1})),
        InsufficientRole => sign(&claims("other")),
        SufficientRole => sign(&claims(user)),
        RootUser => sign(&claims("root")),
    }
}

fn check_every_rpc(server: &AuthHarness) {
    let root = server.token("root");
    server.add_user(&root, "other", &[("READWRITE", "other/", "other0")]);
    server.add_user(&root, "admin", &[]);
    server.ok(&root, "UserGrantRole", json!({"user": "admin", "role": "root"}));
    let own_urls = server.ok(&root, "MemberList", json!({}))["members"][0]["peerURLs"].take();
    let grant_lease = || {
        server.ok(&root, "LeaseGrant", json!({"ID": 1, "TTL": 900}));
        server.ok(&server.token("root"), "Put", json!({"key": "app/leased", "lease": 1}));
    };
    grant_lease();
    let callers = [
        Anonymous,
        WrongPassword,
        ExpiredToken,
        StaleRevision,
        InsufficientRole,
        SufficientRole,
        RootUser,
    ];
    let (mut revision, mut failures) = (server.auth_revision(), Vec::new());
    for (rpc, route, needs, mut request, permitted_error) in rows() {
        if let Some(urls) = request.get_mut("peerURLs") {
            urls.clone_from(&own_urls);
        }
        for (caller, gateway) in callers.into_iter().flat_map(|it| [(it, false), (it, true)]) {
            let token = token(needs, caller, revision);
            let reply = match (gateway, route) {
                (false, _) => server.call(&token, rpc, request.clone()),
                (true, "") => continue,
                (true, _) => server.post(&token, rpc, route, request.clone()),
            };
            let expected = rejection(needs, caller).or(permitted_error);
            let as_expected = match (&reply, expected) {
                // A rejected Observe ends without a message or an error.
                (Ok(Value::Null), _) => rpc == "Observe" && expected.is_some(),
                (Ok(_), expected) => expected.is_none(),
                (Err(found), expected) => expected.is_some_and(|text| found.ends_with(text)),
            };
            if !as_expected {
                failures.push(format!("{rpc} {caller:?} {gateway}: {reply:?}, not {expected:?}"));
            }
            match (rpc, reply) {
                ("LeaseRevoke", Ok(_)) => grant_lease(),
                ("AuthDisable", Ok(_)) => {
                    server.ok(ANONYMOUS, "AuthEnable", json!({}));
                    revision += 1;
                }
                _ => {}
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn table_lists_every_rpc() {
    let listed: BTreeSet<_> = rows().iter().map(|row| row.0).collect();
    assert_eq!(listed, METHODS.iter().map(|method| method.name()).collect());
}

#[test]
fn every_rpc_enforces_its_rule() {
    check_every_rpc(&AuthHarness::with_auth(&[HS256]));
}

#[test]
#[ignore = "needs etcd 3.7 in ETCDKIT_LIVE"]
fn manual_etcd_enforces_the_same_rules() {
    check_every_rpc(&AuthHarness::start(etcd::binary("3.7", "etcd"), None, &[HS256]).enable_auth());
}

#[test]
fn monitoring_endpoints_need_no_user() {
    let server = AuthHarness::with_auth(&[]);
    for path in ["/health", "/livez", "/readyz"] {
        assert!(server.process.http(path).starts_with("HTTP/1.1 200"), "{path}");
    }
    assert!(server.process.http("/metrics").contains("\netcd_debugging_auth_revision 8\n"));
}

#[test]
fn snapshot_stream_opened_before_auth_was_enabled_is_denied() {
    let server = AuthHarness::start(EKD, None, &[]);
    let sender = block_on(wire::connect(server.address));
    let mut stream = block_on(Stream::open(&sender, "Maintenance/Snapshot", &[]));
    let _server = server.enable_auth();
    stream.send(&SnapshotRequest {});
    stream.half_close();
    assert_eq!(block_on(stream.next::<SnapshotResponse>()), None);
    assert_eq!(stream.end.unwrap().1, NO_USER);
}
