//! Limits on logins, names and passwords.

use std::collections::HashSet;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use etcdkit::pb::etcdserverpb::{AuthenticateRequest, AuthenticateResponse};
use serde_json::json;
use tokio::task::JoinSet;

use super::harness::*;
use crate::support::effort::quick_or_long;
use crate::support::wire::{connect, unary};

#[test]
fn simultaneous_logins_succeed() {
    let per_connection = quick_or_long(60, 500);
    let server = AuthHarness::with_auth(&[]);
    let request = AuthenticateRequest { name: "app".into(), password: "app-secret".into() };
    let tokens: HashSet<_> = tokio::runtime::Runtime::new().unwrap().block_on(async {
        let mut logins = JoinSet::new();
        for _ in 0..10 {
            let sender = connect(server.address).await;
            for _ in 0..per_connection {
                let (sender, request) = (sender.clone(), request.clone());
                logins.spawn(async move {
                    unary::<AuthenticateResponse>(&sender, "Auth/Authenticate", &request).await
                });
            }
        }
        logins.join_all().await.into_iter().map(|reply| reply.unwrap().token).collect()
    });
    assert_eq!(tokens.len(), 10 * per_connection);
}

#[test]
fn login_flood_is_rejected_while_other_clients_are_served() {
    let server = AuthHarness::with_auth(&[]);
    let (root, app) = (server.token("root"), server.token("app"));
    // Checking a hash of this cost outlasts the test, so the queue never drains.
    let hash = BASE64_STANDARD.encode(format!("$2a$24${}", ".".repeat(53)));
    server.add_user(&root, "slow", &[]);
    server.ok(&root, "UserChangePassword", json!({"name": "slow", "hashedPassword": hash}));
    let (runtime, mut logins) = (tokio::runtime::Runtime::new().unwrap(), JoinSet::new());
    runtime.block_on(async {
        let sender = connect(server.address).await;
        for _ in 0..800 {
            let sender = sender.clone();
            logins.spawn(async move {
                let request = AuthenticateRequest { name: "slow".into(), password: "x".into() };
                unary::<AuthenticateResponse>(&sender, "Auth/Authenticate", &request).await
            });
        }
        let first = logins.join_next().await.unwrap().unwrap();
        assert_eq!(first.unwrap_err().1, "etcdserver: too many requests");
    });
    server.ok(&app, "Put", json!({"key": "app/k"}));
    assert_eq!(server.ok(&app, "Range", json!({"key": "app/k"}))["count"], "1");
    server.ok(&root, "UserChangePassword", json!({"name": "slow", "password": "new"}));
}

#[test]
fn longest_name_and_password_work_and_longer_ones_are_rejected() {
    let server = AuthHarness::with_auth(&[]);
    let root = server.token("root");
    let (name, password) = ("n".repeat(32_768), "p".repeat(72));
    for rpc in ["UserAdd", "RoleAdd"] {
        let error = server.error(&root, rpc, json!({"name": format!("{name}n")}));
        assert_eq!(error, "etcdserver: user or role name exceeds 32768 bytes");
    }
    let error = server.error(&root, "UserAdd", json!({"name": "x", "password": "p".repeat(73)}));
    assert_eq!(error, "bcrypt: password length exceeds 72 bytes");
    server.ok(&root, "UserAdd", json!({"name": name, "password": password}));
    // Defragmenting commits the record and copies it.
    server.ok(&root, "Defragment", json!({}));
    server.log_in(&name, &password).unwrap();
    assert_eq!(server.log_in(&name, &password[1..]).unwrap_err(), BAD_LOGIN);
}
