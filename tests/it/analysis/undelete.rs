//! Tests of which value `export --deleted` restores, and of what `export` says about missing keys.

use serde_json::json;

use super::harness::{KubernetesSandbox, json_lines};
use crate::support::sandbox::Outcome;

const KEY: &str = "/registry/namespaces/shop";

fn revisions(run: Outcome) -> Vec<i64> {
    json_lines(&run.ok()).iter().filter_map(|line| line["mod_revision"].as_i64()).collect()
}

#[test]
fn a_terminating_object_is_exported_as_it_was_before() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let put = |metadata| {
        format!(
            "put {KEY} {}",
            json!({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})
        )
    };
    let (active, terminating) =
        (put(json!({})), put(json!({"deletionTimestamp": "2024-01-01T00:00:00Z"})));
    let exports = || {
        sandbox.script("snapshot save s.db");
        [
            sandbox.ctl("export --deleted"),
            sandbox.utl("export --deleted s.db"),
            sandbox.utl("export --deleted --from-wal data"),
        ]
    };
    sandbox.script(&format!("{active}; {active}; {terminating}; {terminating}; del {KEY}"));
    for run in exports() {
        assert_eq!(revisions(run.warns("an earlier revision of 1 key").warns(KEY)), [3]);
    }

    sandbox.script("compact 4 --physical");
    let [cluster, file, wal] = exports();
    for run in [cluster, file] {
        assert_eq!(revisions(run.warns("no readable revision without a deletionTimestamp")), [5]);
    }
    assert_eq!(revisions(wal), [3]);

    // An object that had the same name before is another object.
    sandbox.script(&format!("{active}; del {KEY}; {terminating}; del {KEY}"));
    for run in exports() {
        assert_eq!(revisions(run.warns("Kubernetes will again delete 1 key")), [9]);
    }
}

#[test]
fn an_encrypted_object_is_checked_only_with_its_key() {
    let sandbox = KubernetesSandbox::new();
    let line = "export --deleted --exact-key /registry/secrets/shop-gudido/deleted-1 k8s.db";
    let unchecked =
        sandbox.utl(line).warns("cannot check for a deletionTimestamp").warns("encrypted");
    let checked = sandbox.utl(&format!("{line} --encryption-config keys.yaml"));
    assert_eq!((&*checked.stderr, &checked.stdout), ("", &unchecked.stdout));
    assert_eq!(revisions(checked), [216]);
}

#[test]
fn a_missing_exact_key_is_named() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put here 1; put gone 1; del gone; snapshot save s.db");
    for (flags, code, message) in [
        ("--exact-key typo", 1, "key not found: typo"),
        ("--exact-key typo --strict=false", 0, "key not found: typo"),
        ("--exact-key gone --strict", 1, "gone was deleted; pass --deleted"),
        ("--deleted", 1, "here exists; omit --deleted"),
    ] {
        let line = format!("export --exact-key here {flags}");
        for run in [sandbox.ctl(&line), sandbox.utl(&format!("{line} s.db"))] {
            let export = run.exits(code).warns(message).stdout;
            sandbox.pipe(&export, "import").exits(if code == 0 { 0 } else { 3 });
        }
    }
    sandbox.ctl("export --prefix typo --strict --out e").exits(1);
    assert!(!sandbox.path("e").exists());
    sandbox.ctl("export --out e.gz").exits(0).warns("this .gz file is not compressed");
}
