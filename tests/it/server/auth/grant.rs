//! Tests that `ekctl role grant-permission` replaces the access to its range.

use std::path::Path;

use serde_json::json;
use tempfile::TempDir;

use super::harness::*;
use crate::support::etcd;
use crate::support::shell::bash;

/// Reduces the access to a prefix that starts at another permission's key. The server is the judge.
fn check(program: &Path) {
    let server = AuthHarness::start(program, None, &[]);
    server.add_user(ANONYMOUS, "root", &[]);
    server.add_user(ANONYMOUS, "app", &[("READWRITE", "f", ""), ("READWRITE", "f", "g")]);
    server.ok(ANONYMOUS, "AuthEnable", json!({}));
    let directory = TempDir::new().unwrap();
    let grant = |name: &str, args: &str| {
        let flags = format!("--endpoints {} --user root:root-secret", server.address);
        let script = format!(
            "ln -sf \"$(command -v ekctl)\" {name}; ./{name} {flags} role grant-permission {args}"
        );
        bash(directory.path(), &script)
    };
    let permits = |rpc, key| server.call(&server.token("app"), rpc, json!({"key": key})).is_ok();

    assert_eq!(grant("etcdctl", "app read f --prefix"), "Role app updated\n");
    assert!(permits("Put", "fx"), "{program:?}");
    for (access, expected) in [("read", [true, false]), ("write", [false, true])] {
        assert_eq!(grant("ekctl", &format!("app {access} f --prefix")), "Role app updated\n");
        assert_eq!([permits("Range", "fx"), permits("Put", "fx")], expected, "{program:?}");
        assert!(permits("Range", "f") && permits("Put", "f"), "{program:?}");
    }
}

#[test]
fn less_access_replaces_the_old_access() {
    check(Path::new(EKD));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn less_access_replaces_the_old_access_in_etcd() {
    etcd::sampled_servers().into_iter().for_each(|(_, etcd)| check(&etcd));
}
