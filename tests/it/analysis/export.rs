//! Tests of `export` and `import`.

use std::os::unix::fs::PermissionsExt;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::json;

use super::harness::{KubernetesSandbox, json_lines};
use crate::support::etcd;

fn check_round_trip(sandbox: &KubernetesSandbox) {
    // The API server's own lease is short enough to expire on a slow machine.
    let export = sandbox.utl("export k8s.db").ok().replace("\"ttl\":", "\"ttl\":100");
    assert!(export.contains(r#""type":"lease""#));
    let planned = sandbox.pipe(&export, "import --skip-checksum --dry-run -w json").json();
    assert_eq!(sandbox.ctl("top -w json").json()["revision"], 1);
    assert_eq!(sandbox.ctl("lease list").ok(), "found 0 leases\n");

    // An interrupted import leaves the first keys behind.
    let first: Vec<_> = export.lines().take(150).collect();
    let partial = sandbox.pipe(&first.join("\n"), "import --skip-checksum -w json").json();
    let rest = sandbox.pipe(&export, "import --skip-checksum --yes -w json").json();
    assert_eq!(rest["unchanged"], partial["created"]);
    sandbox.script("snapshot save copy.db; export --out copy.ndjson");
    sandbox.utl("diff k8s.db copy.db").exits(0);
    assert_eq!(sandbox.read("copy.ndjson"), sandbox.utl("export copy.db").ok());
    assert_eq!(sandbox.ctl("import copy.ndjson -w json").json()["unchanged"], planned["created"]);
}

#[test]
fn import_adapts_to_small_server_limits() {
    check_round_trip(&KubernetesSandbox::with_ekd("--max-txn-ops=20 --max-request-bytes=71000"));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn export_round_trips_through_etcd() {
    for (_, program) in etcd::servers_where(|version| version != "3.5.1") {
        check_round_trip(&KubernetesSandbox::with_etcd(&program));
    }
}

#[test]
fn paging_returns_every_binary_key_once() {
    let sandbox = KubernetesSandbox::with_ekd("");
    // All keys of up to six bytes from an alphabet that has both ends of the byte range.
    let keys = (1..=6).flat_map(|length| {
        (0..4_usize.pow(length)).map(move |n| {
            (0..length).map(|at| b"\0a\xfe\xff"[n >> (2 * at) & 3]).collect::<Vec<_>>()
        })
    });
    let line = |key| json!({"type": "key", "key_b64": BASE64_STANDARD.encode::<Vec<u8>>(key), "value": ""});
    let lines: Vec<_> = keys.map(|key| line(key).to_string()).collect();
    sandbox.pipe(&lines.join("\n"), "import --skip-checksum").ok();
    sandbox.script("snapshot save s.db");
    for (flags, count) in [("", 5460), ("--prefix a", 1365), ("--exact-key a", 1), ("--rev 2", 128)]
    {
        let online = sandbox.ctl(&format!("export {flags}")).ok();
        assert_eq!(json_lines(&online).pop().unwrap()["records"], count);
        assert!(online == sandbox.utl(&format!("export {flags} s.db")).ok(), "{flags}");
    }
}

#[test]
fn invalid_input_writes_nothing() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let export = sandbox.utl("export k8s.db").ok();
    let lines: Vec<_> = export.lines().collect();
    let with = |line: &str| format!("{export}{line}\n");
    for (input, flags, message) in [
        (String::new(), "", "the input is empty"),
        ("{\"kvs\":[]}".into(), "", "does not start with an etcdkit-export header"),
        (lines[..lines.len() - 1].join("\n"), "", "truncated"),
        (export[..export.len() - 200].into(), "", "truncated"),
        (export.replace(lines[1], ""), "", "record count does not match"),
        (export.replace("/pods/", "/dogs/"), "", "checksum does not match"),
        (export.replacen("\"version\":1", "\"version\":2", 1), "", "format version 2"),
        (export.repeat(2), "", "more data follows the end record"),
        (with(lines[1]), "--skip-checksum", "appears twice"),
        (with(r#"{"type":"key","key":"a"}"#), "--skip-checksum", "exactly one of value"),
        (with(r#"{"type":"key","key":"a","value":"","leas":"1"}"#), "--skip-checksum", "`leas`"),
    ] {
        sandbox.pipe(&input, &format!("import {flags}")).exits(3).warns(message);
    }
    let latin1 = b"{\"type\":\"key\",\"key\":\"caf\xe9\",\"value\":\"\"}\n";
    std::fs::write(sandbox.path("latin1"), latin1).unwrap();
    sandbox.ctl("import --skip-checksum latin1").exits(3).warns("line 1 is not UTF-8");
    assert_eq!(sandbox.ctl("top -w json").json()["revision"], 1);
}

#[test]
fn existing_keys_change_only_with_overwrite() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /a 1; put /b 1; put /c 1; export --out e; put /a 2; del /b");
    let values = || sandbox.ctl("get / --prefix --print-value-only").ok();
    let run = sandbox.ctl("import e").exits(7).warns("\n  /a\n");
    assert_eq!(run.stdout, "Imported: 1 new, 0 overwritten, 1 unchanged, 1 skipped\n");
    assert_eq!(values(), "2\n1\n1\n");
    sandbox.script("import e --overwrite");
    assert_eq!(values(), "1\n1\n1\n");
}

#[test]
fn key_of_an_ended_lease_needs_ignore_leases() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let id = sandbox.ctl("lease grant 600 -w json").json()["ID"].as_i64().unwrap();
    sandbox
        .script(&format!("put k v --lease {id:x}; lease revoke {id:x}; export --deleted --out e"));
    sandbox.ctl("import e --skip-leased").exits(0);
    sandbox.ctl("import e").exits(7).warns("skipped 1 key whose lease ended");
    assert_eq!(sandbox.ctl("get k").ok(), "");
    sandbox.script("import e --ignore-leases");
    assert_eq!(sandbox.ctl("get k").ok(), "k\nv\n");
}

#[test]
fn oversized_value_is_named() {
    let sandbox = KubernetesSandbox::with_ekd("--max-request-bytes=2000");
    let line = json!({"type": "key", "key": "big", "value": "x".repeat(3000)}).to_string();
    sandbox
        .pipe(&line, "import --skip-checksum")
        .exits(1)
        .warns("key \"big\" (3000 bytes) exceeds");
}

#[test]
fn out_replaces_only_earlier_output() {
    let sandbox = KubernetesSandbox::new();
    for command in ["export", "report"] {
        sandbox.utl(&format!("{command} k8s.db --out k8s.db")).exits(1).warns("another path");
        for _ in 0..2 {
            sandbox.utl(&format!("{command} k8s.db --out {command}")).ok();
        }
        assert_eq!(sandbox.path(command).metadata().unwrap().permissions().mode() & 0o777, 0o600);
    }
    let before = sandbox.read("export");
    sandbox.utl("export k8s.db --rev 9999 --out export").exits(1);
    assert_eq!(sandbox.read("export"), before);
}

#[test]
fn replay_includes_writes_that_only_the_wal_has() {
    let sandbox = KubernetesSandbox::new();
    let server = &json_lines(&sandbox.read("fixtures/killed-3.7/get-all.json"))[0];
    let export = "export fixtures/killed-3.7 --out e -w json";
    let stored = sandbox.utl(&format!("{export} --replay=false")).json();
    assert_ne!(stored["revision"], server["header"]["revision"]);
    assert_eq!(sandbox.utl(export).json()["keys"], server["count"]);
}
