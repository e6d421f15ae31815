//! The order in which `import` and `revert` write Kubernetes objects.

use serde_json::json;

use super::harness::{Sandbox, json_lines};

#[test]
fn owners_are_written_first_and_the_namespace_last() {
    // Each key gets its own revision.
    let sandbox = Sandbox::with_ekd("--max-txn-ops=1");
    let owned = |uid: &str, owner: &str| {
        let metadata = json!({"uid": uid, "ownerReferences": [{"uid": owner}]});
        json!({"apiVersion": "v1", "kind": "Any", "metadata": metadata}).to_string()
    };
    let pairs = [
        ("/text", "other".to_owned()),
        ("/registry/b.test/clusters/n/a", owned("cluster", "absent")),
        ("/registry/a.test/shards/n/a", owned("shard", "cluster")),
        ("/registry/statefulsets/n/a", owned("set", "shard")),
        ("/registry/persistentvolumeclaims/n/a", owned("claim", "set")),
        ("/registry/secrets/n/a", "k8s:enc:kms:v2:vault:".to_owned()),
        ("/registry/namespaces/n", owned("namespace", "absent")),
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
