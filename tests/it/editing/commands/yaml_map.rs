//! The YAML map of `export`: leased keys, escapes, and the name of its file.

use crate::editing::harness::EmbeddedServer;
use crate::support::assertions::assert_has;

const LOCK: &str = "/app/job/694d77aa9e38260f";

#[test]
fn map_leaves_out_the_leased_keys() {
    let etcd = EmbeddedServer::with("/app/port=1");
    etcd.ok("ekctl put /app/node v --ttl 600; ekctl snapshot save a.db");
    for command in ["ekctl export", "ekutl export a.db"] {
        let note = "left out 1 key: a map has no leases, so they would never expire\n  /app/node\n";
        let map = etcd.exits(&format!("{command} --format yaml"), 0, note);
        assert_eq!(map, "# etcdkit key map\n/app/port: '1'\n");
        assert_has(&etcd.ok(&format!("{command} --format yaml --skip-leased=false")), "/app/node");
        etcd.exits(
            &format!("{command} --format yaml --prefix /app/p --exact-key /app/node"),
            1,
            note,
        );
        let map = etcd.ok(&format!("{command} --format yaml --skip-leased --strict 2>&1"));
        assert_eq!(map, "# etcdkit key map\n/app/port: '1'\n");
        let summary = etcd.ok(&format!("{command} --skip-leased --out keys.ndjson"));
        assert_has(&summary, "Exported 1 key and 0 leases");
    }
    let deleted = etcd.ok("ekctl del /app/ --prefix; ekctl export --deleted --skip-leased");
    assert!(deleted.contains("/app/port") && !deleted.contains("/app/node"), "{deleted}");
}

#[test]
fn new_key_with_the_name_of_a_lock_gets_a_warning() {
    let etcd = EmbeddedServer::with("");
    let others =
        "/a/1767225600000: x, /a/1767225600000000: x, /a/cafe: '', /a/f94d77aa9e38260f: ''";
    std::fs::write(etcd.path("map.yaml"), format!("{{{LOCK}: '', {others}}}")).unwrap();
    let warning = format!(
        "warning: 1 key: the key is named like that of a lock or an election, but would never \
         expire\n  + {LOCK}\n"
    );
    etcd.exits("ekctl revert --prefix / --from map.yaml --dry-run", 0, &warning);
    etcd.exits("ekctl import --prune --prefix / --skip-leased map.yaml", 0, &warning);
    assert!(!etcd.ok("ekctl import map.yaml 2>&1").contains("warning"));

    // An export records that the key had no lease.
    etcd.ok("ekctl export > keys.ndjson; ekctl del / --prefix");
    for command in ["revert --prefix / --dry-run --from keys.ndjson", "import keys.ndjson"] {
        assert!(!etcd.ok(&format!("ekctl {command} 2>&1")).contains("warning"), "{command}");
    }
}

#[test]
fn unusual_spaces_and_joiners_are_escaped() {
    let etcd = EmbeddedServer::with("");
    etcd.ok(
        "ekctl put /a '10\u{a0}€ \"a\\b\"\u{3000}👩\u{200d}💻\n\u{e0067}'; ekctl put /b $'\\x01'",
    );
    let map = etcd.ok("ekctl export --format yaml | tee map.yaml; ekctl diff map.yaml >&2");
    let expected = [r#"/a: "10\u00a0€ \"a\\b\"\u3000👩\u200d💻\n\U000e0067""#, "/b: !!binary AQ=="];
    assert_eq!(Vec::from_iter(map.lines().skip(1)), expected);
}

#[test]
fn file_name_gets_a_warning_but_does_not_choose_the_format() {
    let etcd = EmbeddedServer::with("/a=1");
    let start = |name| std::fs::read(etcd.path(name)).unwrap()[0];
    etcd.exits("ekctl export --out app.yaml", 0, "hint: add --format yaml");
    assert_eq!(start("app.yaml"), b'{');
    etcd.ok("ekctl export --out app.yaml --format yaml");
    // A forgotten flag must not replace the map, which the user may have edited.
    etcd.exits("ekctl export --out app.yaml", 1, "hint: add --format yaml");
    assert_eq!(start("app.yaml"), b'#');
    assert!(!etcd.ok("ekctl export --out app.yml.ndjson 2>&1").contains("warning"));
    etcd.exits("ekctl export --out app.yml.gz --compress auto", 0, "hint: add --format yaml");
    etcd.exits("ekctl snapshot save a.db.gz", 0, "not compressed; add --compress gzip");
}
