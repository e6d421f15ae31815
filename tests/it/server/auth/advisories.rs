//! Regression tests for permission checks that past etcd releases lacked.

use serde_json::{Value, json};

use super::harness::*;

/// Returns the same operation in each position of a transaction, nested or not.
fn transactions(op: &Value) -> [Value; 4] {
    let nest = |txn: Value| json!([{"request_txn": txn}]);
    [
        json!({"success": [op]}),
        json!({"failure": [op]}),
        json!({"success": nest(json!({"success": [op]}))}),
        json!({"failure": nest(json!({"success": nest(json!({"failure": [op]}))}))}),
    ]
}

/// CVE-2026-33343.
#[test]
fn nested_transactions_are_checked() {
    let server = AuthHarness::with_auth(&[]);
    let app = server.token("app");
    for (key, expected) in [("secret", Some(DENIED)), ("app/k", None)] {
        let ops = [
            json!({"request_range": {"key": key}}),
            json!({"request_put": {"key": key}}),
            json!({"request_delete_range": {"key": key}}),
            json!({"request_txn": {"compare": [{"key": key}]}}),
        ];
        for txn in ops.iter().flat_map(transactions) {
            assert_eq!(server.call(&app, "Txn", txn.clone()).err().as_deref(), expected, "{txn}");
        }
    }
}

/// CVE-2026-33413.
#[test]
fn anonymous_callers_cannot_disrupt_the_server() {
    let server = AuthHarness::with_auth(&[]);
    let root = server.token("root");
    let status = || server.ok(&root, "Status", json!({}))["raftIndex"].take();
    let before = status();
    for (rpc, request) in [
        ("MemberList", json!({})),
        ("Alarm", json!({"action": "ACTIVATE", "alarm": "NOSPACE"})),
        ("Compact", json!({"revision": 1})),
        ("LeaseGrant", json!({"TTL": 60})),
        ("LeaseRevoke", json!({"ID": 1})),
        ("Put", json!({"key": "k"})),
    ] {
        assert_eq!(server.error(ANONYMOUS, rpc, request), NO_USER, "{rpc}");
    }
    assert_eq!(status(), before, "a denied request reached the WAL");
}

/// GHSA-xg4h-6gfc-h4m8.
#[test]
fn open_ended_watch_needs_an_open_ended_permission() {
    let server = AuthHarness::with_auth(&[]);
    server.add_user(&server.token("root"), "tail", &[("READ", "app/", "\0")]);
    let watch = |key: &str| json!({"create_request": {"key": key, "range_end": "\0"}});
    assert_eq!(server.error(&server.token("app"), "Watch", watch("app/k")), DENIED);
    assert_eq!(server.error(&server.token("tail"), "Watch", watch("")), DENIED);
    assert_eq!(server.ok(&server.token("tail"), "Watch", watch("app/k"))["created"], true);
}

#[test]
fn prev_kv_needs_read_permission() {
    let server = AuthHarness::with_auth(&[]);
    server.add_user(&server.token("root"), "writer", &[("WRITE", "k", "")]);
    let (writer, request) = (server.token("writer"), json!({"key": "k", "prev_kv": true}));
    for (rpc, field) in [("Put", "request_put"), ("DeleteRange", "request_delete_range")] {
        server.ok(&writer, rpc, json!({"key": "k"}));
        assert_eq!(server.error(&writer, rpc, request.clone()), DENIED);
        for txn in transactions(&json!({field: request})) {
            assert_eq!(server.error(&writer, "Txn", txn), DENIED);
        }
    }
}

#[test]
fn foreign_key_protects_its_lease() {
    let server = AuthHarness::with_auth(&[]);
    let (root, app) = (server.token("root"), server.token("app"));
    let (lease, attach) = (json!({"ID": 1}), json!({"key": "app/k", "lease": 1}));
    server.ok(&app, "LeaseGrant", json!({"ID": 1, "TTL": 900}));
    server.ok(&app, "Put", attach.clone());
    let foreign = json!({"key": "secret", "lease": 1});
    let [_, _, nested, _] = transactions(&json!({"request_put": foreign}));
    for (rpc, request) in [("Put", foreign), ("Txn", nested)] {
        // The server caches this approval, and attaching a key must withdraw it.
        server.ok(&app, "LeaseKeepAlive", lease.clone());
        server.ok(&root, rpc, request);
        assert_eq!(server.error(&app, "LeaseKeepAlive", lease.clone()), DENIED);
        assert_eq!(server.error(&app, "LeaseRevoke", lease.clone()), DENIED);
        assert_eq!(server.error(&app, "LeaseTimeToLive", json!({"ID": 1, "keys": true})), DENIED);
        assert_eq!(server.error(&app, "Put", attach.clone()), DENIED);
        for txn in transactions(&json!({"request_put": attach})) {
            assert_eq!(server.error(&app, "Txn", txn), DENIED);
        }
        server.ok(&root, "DeleteRange", json!({"key": "secret"}));
    }
    server.ok(&app, "LeaseKeepAlive", lease.clone());
    server.ok(&root, "RoleDelete", json!({"role": "app"}));
    assert_eq!(server.error(&app, "LeaseKeepAlive", lease), DENIED);
}
