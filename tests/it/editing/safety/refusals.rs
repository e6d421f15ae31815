//! The deletions that a command refuses or leaves out by default.

use crate::editing::harness::EmbeddedServer;

const KEYS: &str = "/app/a/1=x /app/b/1=x /db/1=x";

#[test]
fn empty_prefix_or_alternative_needs_force() {
    let etcd = EmbeddedServer::with(KEYS);
    etcd.ok("echo '/app/a/1: x' > f; echo 'success: [del: {key: \"\", prefix: true}]' > t");
    for (command, code, message) in [
        ("import --prune --prefix= f --yes", 3, "covers the whole cluster"),
        ("import --prune --glob '{/app/,}*' f --yes", 3, "covers the whole cluster"),
        ("import --prune --glob '/{app,db}/*' f", 3, r#"matches glob "/db/*""#),
        ("revert --glob '/{app/{a,b},x}/*' --from f", 1, r#"matches glob "/app/b/*""#),
        ("revert --prefix= --rev 2 --yes", 1, "covers the whole cluster"),
        ("txn --file t", 3, "covers the whole cluster"),
    ] {
        etcd.exits(&format!("ekctl {command}"), code, message);
    }
    assert_eq!(etcd.state(), KEYS);
    etcd.ok("ekctl txn --file t --force");
    assert_eq!(etcd.state(), "");
    etcd.ok("ekctl revert --prefix= --undo 5");
    assert_eq!(etcd.state(), KEYS);
}

#[test]
fn incomplete_input_deletes_nothing() {
    let etcd = EmbeddedServer::with(KEYS);
    for source in [
        "ekctl get /app/ --prefix --limit 1 -w ndjson",
        "ekctl get /app/a/ --prefix -w json",
        "ekctl export /app/a/",
        "ekctl export --exclude /app/b/",
        "ekctl export --glob '*/a/*'",
        "ekctl export --exact-key /app/a/1",
        "ekutl export <(ekctl export /app/a/)",
        "ekutl export <(ekctl get /app/a/1 -w json)",
    ] {
        etcd.ok(&format!("{source} > f; ekctl import --prune --prefix /app/a/ f"));
        etcd.exits("ekctl import --prune --prefix /app/ f", 3, "such as /app/b/1");
        etcd.exits("ekctl revert --prefix /app/ --from f", 1, "such as /app/b/1");
    }
    assert_eq!(etcd.state(), KEYS);
    etcd.ok(
        "ekctl export /app/a/ > f; ekctl put /app/a/2 x; ekctl import --prune --prefix /app/a f",
    );
    assert_eq!(etcd.state(), KEYS);
    etcd.ok("ekctl import --prune --prefix /app/ f --force");
    assert_eq!(etcd.state(), "/app/a/1=x /db/1=x");
}

#[test]
fn keys_on_live_leases_stay_without_force() {
    for command in ["import --prune --prefix /app/ --prefix /up/ seed", "revert --prefix / --rev 2"]
    {
        let etcd = EmbeddedServer::with("/app/port=1");
        etcd.ok("ekctl put /app/port 2; ekctl put /app/old x; ekctl put /up/web x --ttl 1h");
        etcd.exits(&format!("ekctl {command}"), 0, "kept 1 key with a live lease");
        assert_eq!(etcd.state(), "/app/port=1 /up/web=x*");
        etcd.ok(&format!("ekctl {command} --force"));
        assert_eq!(etcd.state(), "/app/port=1");
    }
    let etcd = EmbeddedServer::with("");
    etcd.ok("ekctl put /up/web x --ttl 1h");
    etcd.exits("ekctl revert --prefix= --rev 1", 1, "--force would also delete 1 key with a live");
    etcd.ok("ekctl revert --prefix /up/ --undo 2");
    assert_eq!(etcd.state(), "");
}

#[test]
fn unencrypted_objects_of_other_resources_do_not_stop_the_undo_of_deleted_secrets() {
    let etcd = EmbeddedServer::with("");
    etcd.put_object("configmaps/shop/a", "ConfigMap", serde_json::json!({}));
    let key = "/registry/secrets/shop/a";
    etcd.ok(&format!("ekctl put {key} k8s:enc:aescbc:v1:key1:x; ekctl del {key}"));
    etcd.exits(&format!("ekctl revert {key} --undo 4"), 0, "may be unable to decrypt");
    assert!(etcd.state().contains(key));
}

#[test]
fn empty_export_replaces_no_file() {
    let etcd = EmbeddedServer::with(KEYS);
    etcd.ok("ekctl export /app/ /none/ --out f; cp f before; ekctl snapshot save s.db");
    for command in ["ekctl export --out f", "ekutl export s.db --out f"] {
        etcd.exits(&format!("{command} --prefix /none/"), 1, "no keys match");
        etcd.exits(&format!("{command} --prefix /app/ --exact-key /none"), 1, "not found: /none");
        etcd.exits(&format!("{command}.age"), 128, "would not be encrypted");
    }
    etcd.ok("cmp f before; ekctl export /none/ --out f --force; ! grep /app/ f");
}

#[test]
fn filters_of_del_only_narrow_the_range() {
    for range in ["'' /db/", "/app/a/1 ''", "/app/b/ /db/", "/db/ /app/"] {
        let states = ["", "--exclude /none/", "--glob '/*'", "--keep-after 4"].map(|filter| {
            let etcd = EmbeddedServer::with(KEYS);
            etcd.command(&format!("ekctl del {range} --range {filter}")).output().unwrap();
            etcd.state()
        });
        assert!(states.iter().all(|state| *state == states[0]), "{range}: {states:?}");
    }
}

#[test]
fn del_checks_its_condition_and_the_end_of_its_range() {
    let etcd = EmbeddedServer::with(KEYS);
    assert_eq!(etcd.exits("ekctl del /db/1 --if-rev 2 --dry-run", 7, "conflict"), "");
    assert_eq!(etcd.ok("ekctl del /db/1 --if-rev 4 --dry-run"), "/db/1\n");
    etcd.exits("ekctl del /db/1 seed --yes", 128, "seed is a file");
    etcd.exits("mkdir d; ekctl del /db/1 d --exclude /x/", 128, "d is a directory");
    assert_eq!(etcd.state(), KEYS);
    assert_eq!(etcd.ok("ekctl del /db/1 seed --range"), "1\n");
}
