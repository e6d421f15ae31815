//! Data directories with auth enabled: restarts, replay, and moves between etcd and `ekd`.

use std::path::Path;

use rustix::process::Signal;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::harness::*;
use crate::support::data_dir::{db_of, new_directory, serve_puts};
use crate::support::database::set;
use crate::support::etcd;
use crate::support::fixtures::read_fixture;
use crate::support::process::wait_until;
use crate::support::sandbox::{self, Outcome};
use crate::support::sweep;

/// The releases that wrote the directories in `tests/fixtures/auth`.
const FIXTURES: [&str; 4] = ["3.4", "3.5.1", "3.6.14", "3.7.1"];

fn unpack(version: &str) -> TempDir {
    let (data, archive) =
        (TempDir::new().unwrap(), read_fixture(&format!("auth/{version}.tar.zst")));
    tar::Archive::new(zstd::Decoder::new(&archive[..]).unwrap()).unpack(data.path()).unwrap();
    data
}

/// Returns every user, role and key.
fn contents(server: &AuthHarness, root: &str) -> Value {
    let list =
        |rpc, field: &str| server.ok(root, rpc, json!({}))[field].as_array().unwrap().clone();
    let user = |name| json!([name, server.ok(root, "UserGet", json!({"name": name}))["roles"]]);
    let role = |name| json!([name, server.ok(root, "RoleGet", json!({"role": name}))["perm"]]);
    let users: Vec<_> = list("UserList", "users").into_iter().map(user).collect();
    // etcd 3.4 shows no permissions for the root role.
    let roles = list("RoleList", "roles").into_iter().filter(|name| name != "root");
    let roles: Vec<_> = roles.map(role).collect();
    let all = server.ok(root, "Range", json!({"key": "\0", "range_end": "\0"}));
    json!([users, roles, all["kvs"], all["header"]["revision"]])
}

/// Makes every kind of auth change, and writes that depend on those changes.
fn change_everything(server: &AuthHarness, root: &str, name: &str) {
    server.add_user(root, name, &[("READWRITE", name, ""), ("WRITE", "revoked", "")]);
    server.add_user(root, "temporary", &[]);
    server.ok(root, "UserGrantRole", json!({"user": name, "role": "temporary"}));
    server.ok(root, "UserRevokeRole", json!({"name": "temporary", "role": "temporary"}));
    server.ok(root, "RoleDelete", json!({"role": "temporary"}));
    server.ok(root, "UserDelete", json!({"name": "temporary"}));
    let user = server.token(name);
    server.ok(&user, "Put", json!({"key": "revoked", "value": "permitted"}));
    server.ok(root, "RoleRevokePermission", json!({"role": name, "key": "revoked"}));
    assert_eq!(server.error(&user, "Put", json!({"key": "revoked", "value": "denied"})), DENIED);
    let lease = server.ok(root, "LeaseGrant", json!({"TTL": 9000}))["ID"].take();
    server.ok(root, "Put", json!({"key": "leased", "lease": lease}));
    assert_eq!(server.error(&user, "LeaseRevoke", json!({"ID": lease})), DENIED);
    server.ok(root, "UserChangePassword", json!({"name": name, "password": "changed"}));
}

/// Runs each program in turn on a fixture. Each checks the work of the previous one.
fn hand_over(version: &str, programs: &[&Path], signal: Signal) -> TempDir {
    let (data, mut previous) = (unpack(version), None::<(String, Value)>);
    let db = data.path().join("member/snap/db");
    for (turn, program) in programs.iter().enumerate() {
        let old_db = std::fs::read(&db).unwrap();
        let server = AuthHarness::start(program, Some(data.path()), &[]);
        let root = server.log_in("root", "rootpw").unwrap();
        if let Some((name, expected)) = previous {
            assert_eq!(contents(&server, &root), expected, "{version} {signal:?}, turn {turn}");
            assert_eq!(server.log_in(&name, "").unwrap_err(), BAD_LOGIN);
            server.ok(&server.log_in(&name, "changed").unwrap(), "Put", json!({"key": name}));
        }
        let alice = server.log_in("alice", "newpw").unwrap();
        server.ok(&alice, "Range", json!({"key": "pub/", "range_end": "pub0"}));
        assert_eq!(server.error(&alice, "Range", json!({"key": "sec/a"})), DENIED);
        server.ok(&server.log_in("bob", "bobpw").unwrap(), "Put", json!({"key": "one"}));
        server.log_in("cert", "").unwrap_err();
        let name = format!("user{turn}");
        change_everything(&server, &root, &name);
        previous = Some((name, contents(&server, &root)));
        server.stop(signal);
        if signal == Signal::KILL && turn % 2 == 1 {
            // The worst case: nothing of this turn was committed, so all of it is replayed.
            std::fs::write(&db, old_db).unwrap();
        }
    }
    data
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn directory_moves_between_etcd_and_ekd() {
    for (version, etcd) in etcd::servers() {
        let fixture = FIXTURES.into_iter().find(|each| each.starts_with(version)).unwrap();
        let (etcd, ekd) = (etcd.as_path(), Path::new(EKD));
        hand_over(fixture, &[etcd, ekd, etcd], Signal::TERM);
        hand_over(fixture, &[etcd, ekd, etcd], Signal::KILL);
        hand_over(fixture, &[ekd, etcd, ekd], Signal::KILL);
    }
}

#[test]
fn fixtures_are_served_and_replayed_after_a_crash() {
    for version in sweep::last_or_all(FIXTURES) {
        let data = hand_over(version, &[Path::new(EKD); 2], Signal::KILL);
        let stdout = |name, args: &[&str]| {
            let Outcome { stdout, stderr, code } = sandbox::run(data.path(), name, args);
            assert_eq!(code, 0, "{version}: {stderr}");
            stdout
        };
        // Only the WAL holds the put of `user0`, the denied revoke of `leased`, and `user1`.
        for key in ["user0", "leased"] {
            assert_eq!(stdout("ekutl", &["get", "--replay", key, "."]).trim(), key);
        }
        let line = "run --from . -- ekctl --dial-timeout=60s --user=user1:changed user get user1";
        assert_eq!(stdout("ekd", &Vec::from_iter(line.split(' '))), "User: user1\nRoles: user1\n");
    }
}

#[test]
fn lease_expiry_is_permitted_and_survives_a_replay() {
    let data = TempDir::new().unwrap();
    let server = AuthHarness::start(EKD, Some(data.path()), &[]).enable_auth();
    let app = server.token("app");
    wait_until("the key is attached", || {
        let lease = server.ok(&app, "LeaseGrant", json!({"TTL": 1}))["ID"].take();
        server.call(&app, "Put", json!({"key": "app/k", "lease": lease})).ok()
    });
    let revision = |server: &AuthHarness, token: &str| {
        server.ok(token, "Range", json!({"key": "app/k"}))["header"]["revision"].take()
    };
    wait_until("the key is deleted", || (revision(&server, &app) == "3").then_some(()));
    server.stop(Signal::KILL);
    std::fs::remove_file(data.path().join("member/snap/db")).unwrap();
    let server = AuthHarness::start(EKD, Some(data.path()), &[]);
    assert_eq!(server.error(&app, "Range", json!({"key": "app/k"})), BAD_TOKEN);
    assert_eq!(revision(&server, &server.token("app")), "3");
}

#[test]
fn damaged_user_record_blocks_the_start_only_with_auth_enabled() {
    let (directory, options) = new_directory(etcdkit::testing::pb::write::Release::V3_7);
    set(&db_of(&options), "authUsers", b"root", Some(b"\xff"));
    serve_puts(&options, 1);
    set(&db_of(&options), "auth", b"authEnabled", Some(&[1]));
    let mut ekd = sandbox::tool(directory.path(), "ekd");
    ekd.arg("--data-dir").arg(&options.data_dir).arg("--port=0");
    let error = String::from_utf8(ekd.output().unwrap().stderr).unwrap();
    assert!(error.contains("records are damaged") && error.contains("`ekutl doctor "), "{error}");
}
