//! Tests of the input forms of `import`, and of its dry run.

use std::fs;

use serde_json::{Value, json};

use crate::editing::harness::EmbeddedServer;
use crate::support::fixtures::read_fixture;

#[test]
fn dry_run_names_the_keys() {
    let cluster = EmbeddedServer::with("host=a port=81");
    let import = "echo '{host: a, mode: no, port: 80}' | ekctl import --overwrite --dry-run";
    assert_eq!(
        cluster.exits(import, 0, "+ mode\n~ port\n"),
        "Dry run: 1 new, 1 overwritten, 1 unchanged, 0 skipped\n"
    );
    assert_eq!(
        cluster.json(&format!("{import} -w json"))["changes"],
        json!([{"change": "added", "key": "mode"}, {"change": "changed", "key": "port"}])
    );
    assert_eq!(cluster.state(), "host=a port=81");
    cluster.exits("ekctl get typo -w json | ekctl import", 0, "the input has no keys");
}

#[test]
fn recorded_output_of_etcdctl_is_loaded() {
    let pairs = |reply: Value| -> Vec<_> {
        let pairs = reply["kvs"].as_array().unwrap().iter();
        pairs.map(|pair| json!([pair["key"], pair["value"]])).collect()
    };
    let cluster = EmbeddedServer::with("");
    cluster.ok("ekctl import --ignore-leases \"$FIXTURES\"/killed-3.7/get-all.json");
    let recorded = serde_json::from_slice(&read_fixture("killed-3.7/get-all.json")).unwrap();
    assert_eq!(pairs(cluster.json("ekctl get '' --prefix -w json")), pairs(recorded));
}

#[test]
fn output_of_get_keeps_bytes_and_existing_leases() {
    let cluster = EmbeddedServer::with("a=green b=''");
    cluster.ok(r"printf '\0\377\n' | ekctl put c; ekctl put d x --ttl 1h");
    let get = "ekctl get '' --prefix";
    let before = cluster.ok(&format!("{get} --hex"));
    for format in ["json", "json --hex", "ndjson"] {
        cluster.ok(&format!("{get} -w {format} > dump; ekctl del '' --prefix; ekctl import dump"));
        assert_eq!(cluster.ok(&format!("{get} --hex")), before);
        assert_eq!(cluster.json("ekctl lease list --details -w ndjson")["key_count"], 1);
        let seeded = cluster.exits(&format!("ekd run --seed dump -- {get} --hex"), 0, "skipped");
        assert_eq!(seeded + "\\x64\n\\x78\n", before);
    }
    cluster.exits("ekd run -- ekctl import dump", 7, "whose lease is not in the cluster:\n  d\n");
}

#[test]
fn every_form_is_read_as_editors_save_it() {
    let cluster = EmbeddedServer::with("a=1.10 b=no");
    for text in [
        "# settings\na: 1.10\nb: no\n",
        "keys:\n  a: 1.10\n  b: no",
        "{\n\t\"a\": 1.10,\n\t\"b\": \"no\"\n}\n",
        "{\"key\":\"b\",\"value\":\"no\"}\n\n{\"value\":\"1.10\",\"key_b64\":\"YQ==\"}",
        "{\n\"count\": \"1\",\n\"kvs\": [{\"key\":\"YQ==\",\"value\":\"MS4xMA==\"}]}\n{\"kvs\":[{\"key\":\"Yg==\",\"value\":\"bm8=\"}]}",
        &cluster.ok("ekctl export"),
    ] {
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let utf16: Vec<_> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for file in [text.as_bytes(), windows.as_bytes(), &utf16] {
            fs::write(cluster.path("file"), file).unwrap();
            let summary = cluster.ok("ekctl import file");
            assert_eq!(
                summary, "Imported: 0 new, 0 overwritten, 2 unchanged, 0 skipped\n",
                "{text}"
            );
        }
    }
}

#[test]
fn incomplete_or_foreign_input_writes_nothing() {
    let cluster = EmbeddedServer::with("a1=x a2=y");
    for (producer, message) in [
        ("ekctl get a --prefix -w json --limit 1", "left out some keys"),
        ("ekctl get a --prefix -w json --keys-only", "--keys-only"),
        ("ekctl get a --prefix -w ndjson --keys-only", "--keys-only"),
        ("ekctl get a --prefix -w json --count-only", "--count-only"),
        ("ekctl get a --prefix -w ndjson --count-only", "--count-only"),
        ("ekctl get a --prefix -w json | head -c 190", "truncated"),
        ("ekctl get a --prefix -w ndjson | head -c 100", "truncated"),
        ("ekctl get a1 -w json | sed p", "appears twice"),
        ("ekctl get a1 -w json | grep -o '{\"key[^}]*}'", "look like base64"),
        ("ekctl get a --prefix --hex", "must be a map"),
        ("ekctl get a1 -w fields", "use -w json"),
        ("ekctl get a1 -w yaml", "use -w json"),
        ("ekctl export | head -c 16", "truncated"),
        ("ekctl export | sed -n 1p", "truncated"),
        ("ekctl export | sed -n 2p", "header"),
        ("ekctl export | tail -n 1", "header"),
        ("echo ---; ekctl export | sed -n 1p", "one record of an export"),
        ("ekctl export --rev=-1 2>&1", "an error message"),
        (r#"echo '{"error":"denied","code":7,"message":"denied"}'"#, "an error message"),
        (r#"echo '{"code":3,"message":"etcdserver: key is not provided"}'"#, "an error message"),
        (r#"echo '{"level":"fatal","ts":1,"caller":"a.go:1","msg":"x"}'"#, "an error message"),
        (r#"echo '{"key":"k","value":"v","leas":"1"}'"#, "`leas`"),
        ("ekctl snapshot save -", "ekutl export"),
        ("echo '{keys: {k: v}, users: {u: {}}}'", "ekctl auth apply"),
    ] {
        cluster.exits(&format!("({producer}) | ekctl import --overwrite"), 3, message);
    }
    assert_eq!(cluster.state(), "a1=x a2=y");
    cluster.ok("ekctl get a1 -w json --keys-only | ekctl import --overwrite --force");
    assert_eq!(cluster.state(), "a1= a2=y");
}

#[test]
fn selection_that_matches_nothing_fails() {
    let cluster = EmbeddedServer::with("/live/a=x");
    cluster.ok("echo '/app/a: x' >f.yaml; echo '{}' >empty.yaml; ekctl snapshot save a.db");
    cluster.exits("ekctl import --prefix /ap/ f.yaml", 3, "no key in f.yaml or in the cluster");
    cluster.exits("ekctl import --prefix /ap/ f.yaml --force", 0, "warning: no key in f.yaml");
    cluster.exits("ekctl import --prefix /live/ f.yaml", 0, "ignored 1 key");
    for diff in ["ekctl diff f.yaml", "ekutl diff f.yaml a.db", "ekutl diff a.db f.yaml"] {
        assert_eq!(cluster.exits(&format!("{diff} --prefix /ap/"), 2, "nothing was compared"), "");
        cluster.exits(&format!("{diff} --prefix /live/"), 1, "");
        cluster.exits(&format!("{diff} --prefix /app/"), 1, "");
    }
    cluster.exits("ekctl diff empty.yaml --prefix /ap/", 0, "no key on either side");
    assert_eq!(cluster.state(), "/live/a=x");
}
