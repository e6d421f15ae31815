//! Tests of `put --ttl`, durations as TTLs, and `lease list --details`.

use std::time::Duration;

use etcdkit::server::embedded::Fault;

use crate::editing::harness::EmbeddedServer;

#[test]
fn key_expires_after_its_ttl() {
    let cluster = EmbeddedServer::with("");
    assert_eq!(cluster.ok("ekctl put k v --ttl 1h30m"), "OK\n");
    let table = cluster.ok("ekctl lease list --details | awk 'NF > 1 {print $2, $4}'");
    assert_eq!(table, "TTL KEYS\n5400s 1\n");
    cluster.server.advance_leases(Duration::from_secs(5400)).unwrap();
    assert_eq!(cluster.state(), "");
    assert_eq!(cluster.json("ekctl lease grant 60s -w json")["TTL"], 60);
    cluster.exits("exec -a etcdctl ekctl lease grant 60s", 128, "strconv.ParseInt");
}

#[test]
fn lease_is_revoked_only_if_the_put_was_rejected() {
    let cluster = EmbeddedServer::with("k=old");
    for flags in ["0", "5M", "1500ms", "60 --lease 1", "60 --ignore-lease"] {
        cluster.exits(&format!("ekctl put k v --ttl {flags}"), 128, "");
    }
    cluster.exits(r"printf '\nput k v --ttl 1h\n\n\n' | ekctl txn", 3, "--ttl");
    cluster.exits("ekctl put k v --ttl 1h --if-absent", 7, "conflict");
    cluster.exits("ekctl put absent --ttl 1h --ignore-value", 1, "key not found");
    assert_eq!(cluster.ok("ekctl lease list"), "found 0 leases\n");
    cluster.server.fail_next(Fault::new("timeout").method("Put").after_apply()).unwrap();
    cluster.exits("ekctl put k new --ttl 1h", 1, "may have been applied");
    assert_eq!(cluster.state(), "k=new*");
}
