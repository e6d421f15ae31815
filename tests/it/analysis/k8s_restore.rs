//! The order in which `import` and `revert` write Kubernetes objects.

use serde_json::json;

use super::harness::{KubernetesSandbox, json_lines};

/// An empty `owner` stands for none.
fn owned(uid: &str, owner: &str) -> String {
    let owners = Vec::from_iter((!owner.is_empty()).then(|| json!({"uid": owner})));
    let metadata = json!({"uid": uid, "ownerReferences": owners});
    json!({"apiVersion": "v1", "kind": "Any", "metadata": metadata}).to_string()
}

#[test]
fn owners_are_written_first_and_the_namespace_last() {
    // Each key gets its own revision.
    let sandbox = KubernetesSandbox::with_ekd("--max-txn-ops=1");
    let pairs = [
        ("/text", "other".to_owned()),
        ("/registry/b.test/clusters/n/a", owned("cluster", "")),
        ("/registry/a.test/shards/n/a", owned("shard", "cluster")),
        ("/registry/statefulsets/n/a", owned("set", "shard")),
        ("/registry/persistentvolumeclaims/n/a", owned("claim", "set")),
        ("/registry/secrets/n/a", "k8s:enc:kms:v2:vault:".to_owned()),
        ("/registry/namespaces/n", owned("namespace", "")),
    ];
    let keys = pairs.each_ref().map(|(key, _)| *key);
    let written = || -> Vec<_> {
        let rows = json_lines(&sandbox.ctl("get / --prefix --sort-by CREATE -w ndjson").ok());
        rows.iter().map(|row| row["key"].clone()).collect()
    };
    let mut sorted = pairs.map(|(key, value)| (key.to_owned(), value));
    sorted.sort();
    sandbox.fill(sorted);
    assert_eq!(written(), keys);
    sandbox.script("del / --prefix; revert --prefix / --rev 8");
    assert_eq!(written(), keys);
}

#[test]
fn an_owned_object_is_committed_before_what_it_owns() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let pairs = [
        ("/registry/a.test/databases/n/a", owned("database", "")),
        ("/registry/namespaces/n", owned("namespace", "")),
        ("/registry/persistentvolumeclaims/n/a", owned("claim", "set")),
        ("/registry/statefulsets/n/a", owned("set", "database")),
    ];
    let revisions = || -> Vec<_> {
        let rows = json_lines(&sandbox.ctl("get / --prefix -w ndjson").ok());
        rows.iter().map(|row| row["mod_revision"].clone()).collect()
    };
    sandbox.fill(pairs.map(|(key, value)| (key.to_owned(), value)));
    assert_eq!(revisions(), [2, 3, 3, 2]);
    sandbox.script("del / --prefix; revert --prefix / --rev 3");
    assert_eq!(revisions(), [5, 6, 6, 5]);
}
