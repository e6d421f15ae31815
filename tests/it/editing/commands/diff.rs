//! Which keys `diff` compares if a side is an export.

use crate::editing::harness::EmbeddedServer;

const KEYS: &str = "/app/a=1 /app/db/1=1 /shop/a=1";

fn differences(etcd: &EmbeddedServer, command: &str, code: i32) -> String {
    let listed = etcd.exits(command, code, "");
    let lines = listed.lines().filter(|line| line.starts_with(['+', '-', '~']));
    Vec::from_iter(lines).join(", ")
}

#[test]
fn only_a_recorded_and_complete_selection_narrows_the_comparison() {
    let etcd = EmbeddedServer::with(KEYS);
    etcd.ok("ekctl export /app/ --out app; ekctl export /app/ --format yaml --out app.yaml
         ekctl get /app/ --prefix -w ndjson >got; ekutl export got --out converted
         ekutl export app --glob '*/a' --out twice; ekctl export --glob '*/a' --out named
         sed s,/app/a,/web/a, app >edited; ekctl put /app/db/1 2");
    for (command, expected) in [
        ("ekctl diff app", "~ /app/db/1"),
        ("ekctl diff app --exclude /app/db/", ""),
        ("ekctl diff app --prefix /", "~ /app/db/1, + /shop/a"),
        ("ekctl diff app --prefix ''", "~ /app/db/1, + /shop/a"),
        ("ekctl diff app.yaml", "~ /app/db/1, + /shop/a"),
        ("ekctl diff got", "~ /app/db/1, + /shop/a"),
        ("ekctl diff converted", "~ /app/db/1, + /shop/a"),
        ("ekctl diff twice", ""),
        ("ekutl diff app named", ""),
        ("ekutl diff named app.yaml", "- /shop/a"),
        ("ekutl diff edited app.yaml --skip-checksum", "+ /app/a, - /web/a"),
    ] {
        let code = if expected.is_empty() { 0 } else { 1 };
        assert_eq!(differences(&etcd, command, code), expected, "{command}");
    }
}

#[test]
fn comparison_of_no_key_fails() {
    let etcd = EmbeddedServer::with(KEYS);
    etcd.ok("ekctl export /app/ --out app; ekctl export /shop/ --out shop");
    etcd.ok("ekctl export /none/ --force --out none");
    for command in ["ekutl diff app shop", "ekctl diff none", "ekctl diff app --exclude /app/"] {
        etcd.exits(command, 2, "nothing was compared");
    }
    etcd.ok("ekctl put /none/a 1");
    assert_eq!(differences(&etcd, "ekctl diff none", 1), "+ /none/a");
}

#[test]
fn user_needs_no_permission_outside_the_export() {
    let etcd = EmbeddedServer::with(KEYS);
    etcd.ok("ekctl user add root:pw; ekctl user grant-role root root; ekctl user add app:pw
         ekctl role add app; ekctl role grant-permission app read /app/ --prefix
         ekctl user grant-role app app; ekctl auth enable
         export ETCDCTL_USER=app:pw; ekctl export /app/ --out app; ekctl diff app");
}
