//! Tests of the review of changes to Kubernetes objects.

use serde_json::{Value, json};

use crate::editing::harness::EmbeddedServer;
use crate::editing::safety::prompts::converse;

pub(crate) const CLAIM: &str = "persistentvolumeclaims/shop/data";
const VOLUME: &str = "persistentvolumes/disk";

/// Returns each change of a dry run as `CHANGE KEY RISK...`, with the last segment of the key.
pub(crate) fn plan(cluster: &EmbeddedServer, command: &str) -> Vec<String> {
    let report = cluster.json(&format!("{command} --dry-run -w json || [ $? = 7 ]"));
    let describe = |change: &Value| {
        let risks = change["risks"].as_array().into_iter().flatten();
        let words = [&change["change"], &change["key"]].into_iter().chain(risks);
        let words = words.map(|word| word.as_str().unwrap().rsplit('/').next().unwrap());
        words.collect::<Vec<_>>().join(" ")
    };
    report["changes"].as_array().unwrap().iter().map(describe).collect()
}

pub(crate) fn revert(revision: i64) -> String {
    format!("ekctl revert --prefix /registry/ --rev {revision}")
}

pub(crate) fn put_claim(cluster: &EmbeddedServer, metadata: Value) {
    let fields = json!({"metadata": metadata, "spec": {"volumeName": "disk"}});
    cluster.put_object(CLAIM, "PersistentVolumeClaim", fields);
}

pub(crate) fn put_volume(cluster: &EmbeddedServer, claim: &str, policy: &str) {
    let spec = json!({"claimRef": {"uid": claim}, "persistentVolumeReclaimPolicy": policy});
    cluster.put_object(
        VOLUME,
        "PersistentVolume",
        json!({"metadata": {"uid": "pv"}, "spec": spec}),
    );
}

#[test]
fn no_command_deletes_a_real_claim_volume_or_namespace() {
    let cluster = EmbeddedServer::with("");
    let keys = "ekctl export --resource pvc,pv,ns | grep '\"type\":\"key\"'";
    let before = cluster.ok(&format!(
        "ekutl export \"$FIXTURES\"/kubernetes/shop.db.gz | ekctl import >&2; {keys}"
    ));
    for command in [
        "ekctl revert --prefix /registry/ --rev 1 --force",
        "echo '{}' | ekctl import --prune --prefix /registry/ --force",
        "ekctl mv /registry/ /old/ --prefix --force",
    ] {
        cluster.exits(command, 7, "as unsafe");
        assert_eq!(cluster.ok(keys), before, "{command}");
    }
    cluster.exits("ekctl revert --resource pvc --rev 1 --force", 7, "erase the bound volume");
    let forced = "ekctl revert --resource pvc,pv,ns --rev 1 --force --allow-unsafe";
    cluster.exits(forced, 0, "erase the bound volume");
    cluster.exits(keys, 1, "");
}

#[test]
fn claim_keeps_its_uid_but_can_get_an_older_value() {
    let cluster = EmbeddedServer::with("");
    put_claim(&cluster, json!({"uid": "first"}));
    cluster.ok("ekctl export > first");
    put_claim(&cluster, json!({"uid": "second"}));
    put_claim(&cluster, json!({"uid": "second", "deletionTimestamp": "2030-01-01T00:00:00Z"}));
    let before = cluster.state();
    for command in
        [&revert(2), "ekctl import first --overwrite", "ekctl import first --prune --prefix /"]
    {
        assert_eq!(plan(&cluster, command), ["protected data bound_volume"]);
        cluster.exits(command, 7, "hint: --allow-unsafe");
    }
    cluster.exits(
        &format!("ekctl put x y; ekctl cp x /registry/{CLAIM} --overwrite"),
        7,
        "bound volume",
    );
    assert_eq!(cluster.state(), before + " x=y");
    cluster.ok(&revert(3));
    // That value would start the deletion again.
    assert_eq!(plan(&cluster, &revert(4)), ["protected data collection"]);
}

#[test]
fn finalizers_are_found_in_json_and_cbor_under_any_root() {
    let cluster = EmbeddedServer::with("");
    let fields = json!({"metadata": {"uid": "a", "finalizers": ["example.com/bucket"]}});
    cluster.put_object("example.com/buckets/shop/json", "Bucket", fields);
    cluster.put_object(
        "example.com/buckets/shop/plain",
        "Bucket",
        json!({"metadata": {"uid": "b"}}),
    );
    let cbor =
        b"\xd9\xd9\xf7\xa3\x44kind\x41B\x48metadata\xa1\x4afinalizers\x81\x41f\x4aapiVersion\x42v1";
    std::fs::write(cluster.path("cbor"), cbor).unwrap();
    cluster.ok("ekctl put /registry/example.com/buckets/shop/cbor < cbor
        ekctl cp /registry/ /tenant/ --prefix --force");
    for root in ["/registry/", "/tenant/"] {
        assert_eq!(
            plan(&cluster, &format!("ekctl revert --prefix {root} --rev 1 --force")),
            ["protected cbor finalizers", "protected json finalizers", "removed plain"]
        );
    }
}

#[test]
fn owners_of_a_claim_are_protected() {
    let cluster = EmbeddedServer::with("");
    let owned = |uid: &str, owner: &str| json!({"uid": uid, "ownerReferences": [{"uid": owner}]});
    let put_set = |metadata| {
        cluster.put_object("statefulsets/shop/set", "StatefulSet", json!({"metadata": metadata}))
    };
    put_set(json!({"uid": "old"}));
    put_claim(&cluster, owned("claim", "old"));
    cluster.put_object(
        "example.com/databases/shop/db",
        "Database",
        json!({"metadata": {"uid": "db"}}),
    );
    put_set(owned("new", "db"));
    put_claim(&cluster, owned("claim", "new"));
    assert_eq!(
        plan(&cluster, &revert(3)),
        ["protected db dependents", "protected data collection", "protected set dependents"]
    );
    // The claim is outside this selection.
    assert_eq!(plan(&cluster, "ekctl revert --resource sts --rev 3"), ["protected set dependents"]);
}

#[test]
fn volume_is_not_released() {
    let cluster = EmbeddedServer::with("");
    put_claim(&cluster, json!({"uid": "first"}));
    put_volume(&cluster, "first", "Delete");
    put_volume(&cluster, "first", "Retain");
    assert_eq!(plan(&cluster, &revert(3)), ["changed disk"]);
    cluster.ok(&format!("ekctl del /registry/{CLAIM}"));
    assert_eq!(plan(&cluster, "ekctl revert --resource pv --rev 3"), ["protected disk release"]);
    assert_eq!(plan(&cluster, &revert(3)), ["added data", "changed disk"]);
    put_claim(&cluster, json!({"uid": "second"}));
    put_volume(&cluster, "second", "Retain");
    let skipped = ["protected data bound_volume", "protected disk release"];
    assert_eq!(plan(&cluster, &revert(4)), skipped);
    cluster.ok(&format!("ekctl del /registry/{VOLUME}"));
    assert_eq!(plan(&cluster, &revert(4)), skipped);
}

#[test]
fn claim_is_not_restored_without_an_owner() {
    let cluster = EmbeddedServer::with("");
    let put_set = |metadata| {
        cluster.put_object("statefulsets/shop/set", "StatefulSet", json!({"metadata": metadata}))
    };
    cluster.put_object("namespaces/shop", "Namespace", json!({"metadata": {"uid": "ns"}}));
    put_set(json!({"uid": "old"}));
    put_claim(&cluster, json!({"uid": "first", "ownerReferences": [{"uid": "old"}]}));
    put_volume(&cluster, "first", "Delete");
    cluster.ok("ekctl export --resource pvc,pv > storage");
    put_volume(&cluster, "first", "Retain");
    cluster.ok(&format!("ekctl del /registry/{CLAIM}"));
    let commands = ["ekctl revert --resource pvc,pv --rev 5", "ekctl import storage --overwrite"];
    for command in commands {
        assert_eq!(plan(&cluster, command), ["added data", "changed disk"]);
    }
    put_set(json!({"uid": "new"}));
    let before = cluster.state();
    for command in commands {
        assert_eq!(
            plan(&cluster, command),
            ["protected data collection", "protected disk release"]
        );
        let forced = plan(&cluster, &format!("{command} --allow-unsafe"));
        assert_eq!(forced, ["added data collection", "changed disk release"]);
        cluster.exits(command, 7, "as unsafe");
    }
    assert_eq!(cluster.state(), before);
    // The owner comes after its claim in key order.
    assert_eq!(plan(&cluster, &revert(5)), ["added data", "changed disk", "changed set"]);
    assert_eq!(plan(&cluster, "ekd run -- ekctl import storage"), ["added data", "added disk"]);
}

#[test]
fn deleted_volume_is_not_restored_to_be_erased() {
    let cluster = EmbeddedServer::with("");
    cluster.put_object("namespaces/shop", "Namespace", json!({"metadata": {"uid": "ns"}}));
    put_claim(&cluster, json!({"uid": "first"}));
    put_volume(&cluster, "first", "Delete");
    cluster.ok("ekctl export --resource pv > volume");
    put_volume(&cluster, "first", "Retain");
    cluster.ok(&format!("ekctl del /registry/{VOLUME}"));
    assert_eq!(plan(&cluster, "ekctl import volume"), ["added disk"]);
    cluster.ok(&format!("ekctl del /registry/{CLAIM}"));
    for command in ["ekctl import volume", "ekctl revert --resource pv --rev 4"] {
        assert_eq!(plan(&cluster, command), ["protected disk release"]);
    }
    assert_eq!(plan(&cluster, "ekctl revert --resource pv --rev 5"), ["added disk"]);
    assert_eq!(plan(&cluster, &revert(4)), ["added data", "added disk"]);
    assert_eq!(plan(&cluster, "ekd run -- ekctl import volume"), ["added disk"]);
}

#[test]
fn restore_into_an_empty_cluster_names_no_encryption_key() {
    let cluster = EmbeddedServer::with("");
    let import =
        "ekutl export \"$FIXTURES\"/kubernetes/snapshot.db.gz > all; grep -q 'k8s:enc\\|azhzOmVuYz' all
        ekctl import all 2>&1 >/dev/null";
    assert_eq!(
        cluster.ok(import),
        "warning: 1 key (configmaps: 1): the value has a deletionTimestamp, so Kubernetes will \
         delete it again\n  + /registry/configmaps/shop-gudido/terminating\n"
    );
}

#[test]
fn encrypted_objects_are_judged_by_resource_and_history() {
    let cluster = EmbeddedServer::with("");
    let put = |path: &str, text: &str| {
        cluster.ok(&format!("ekctl put /registry/{path} k8s:enc:kms:v1:vault:{text}"))
    };
    for path in
        ["persistentvolumeclaims/n/same", "persistentvolumeclaims/n/again", "secrets/n/same"]
    {
        put(path, "old");
    }
    cluster.ok("ekctl export > old; ekctl del /registry/persistentvolumeclaims/n/again");
    for path in [
        "example.com/buckets/n/new",
        "persistentvolumeclaims/n/again",
        "persistentvolumeclaims/n/same",
        "secrets/n/new",
        "secrets/n/same",
    ] {
        put(path, "new");
    }
    let expected = [
        "protected new undecodable",
        "protected again undecodable",
        "changed same unchecked",
        "removed new unchecked",
        "changed same",
    ];
    assert_eq!(plan(&cluster, &revert(4)), expected);
    assert_eq!(plan(&cluster, "ekctl import old --prune --prefix /"), expected);
}

#[test]
fn possible_owner_of_an_encrypted_claim_is_named() {
    let cluster = EmbeddedServer::with("");
    cluster.ok(&format!("ekctl put /registry/{CLAIM} k8s:enc:kms:v1:vault:x"));
    cluster.put_object("statefulsets/shop/set", "StatefulSet", json!({"metadata": {"uid": "set"}}));
    assert_eq!(plan(&cluster, &revert(2)), ["removed set unchecked"]);
}

#[test]
fn encryption_config_lets_the_review_read_objects() {
    let cluster = EmbeddedServer::with_kubernetes();
    let command = "ekctl revert --resource vaults --rev 1 --force";
    assert!(plan(&cluster, command).iter().any(|change| change.ends_with(" undecodable")));
    let command = format!("{command} --encryption-config \"$FIXTURES\"/kubernetes/encryption.yaml");
    assert!(plan(&cluster, &command).iter().all(|change| change.starts_with("removed ")));
}

#[test]
fn value_under_a_retired_key_is_named() {
    let cluster = EmbeddedServer::with("");
    let secrets = |key: &str| {
        format!(
            "for n in $(seq 12); do echo /registry/secrets/shop/$n: k8s:enc:aescbc:v1:{key}:x; done"
        )
    };
    // Another resource has its own key of the same name.
    cluster.ok(&format!("{} > old; ekctl import old
        ekctl put /registry/configmaps/shop/a k8s:enc:aescbc:v1:key1:x; ekctl del /registry/secrets/shop/1", secrets("key1")));
    assert_eq!(plan(&cluster, "ekctl import old"), ["added 1"]);
    cluster.ok(&format!("{} | ekctl import --overwrite --yes", secrets("key2")));
    let warning = "warning: 12 keys (secrets: 12): the API server may be unable to decrypt the value, \
                   because no live object of its resource uses key aescbc:key1\n";
    for command in ["ekctl import old --overwrite", "ekctl revert --resource secrets --rev 2"] {
        let warnings = cluster.ok(&format!("{command} --dry-run 2>&1 | sed -n '1,/^hint/p'"));
        assert!(warnings.starts_with(warning), "{warnings}");
        assert_eq!(warnings.matches("  ~ /registry/secrets/shop/").count(), 12);
    }
    let before = cluster.revision();
    cluster.exits("ekctl import old --overwrite --force", 5, "to accept the risk, pass --yes");
    assert_eq!(cluster.revision(), before);
    cluster.exits("ekctl import old --overwrite --yes", 0, warning);
}

#[test]
fn unencrypted_value_among_encrypted_ones_is_named() {
    let cluster = EmbeddedServer::with("");
    for path in ["configmaps/shop/settings", "secrets/shop/db"] {
        cluster.put_object(path, "Any", json!({"metadata": {"uid": path}}));
    }
    cluster.ok("ekctl export > old; ekctl del /registry/ --prefix
        ekctl put /registry/secrets/shop/api k8s:enc:aescbc:v1:key1:x");
    assert_eq!(plan(&cluster, "ekctl import old"), ["added settings", "added db encryption_key"]);
    let (screen, code) = converse(&cluster, "ekctl import old", "[y/N] ", &|| "n\n");
    assert!(
        screen.contains("every live object of its resource is encrypted") && code == 5,
        "{screen}"
    );
    cluster.put_object("secrets/blog/db", "Secret", json!({}));
    assert_eq!(plan(&cluster, "ekctl import old"), ["added settings", "added db"]);
}

#[test]
fn value_that_the_given_configuration_cannot_read_is_named() {
    let cluster = EmbeddedServer::with_kubernetes();
    let key = "/registry/secrets/shop-gudido/rotated";
    cluster.ok(&format!(
        "ekctl export --exact-key {key} > encrypted; ekctl put {key} $(ekctl get {key} -w raw | head -c 23)
        cp \"$FIXTURES\"/kubernetes/encryption.yaml right; sed s/lH2U/AAAA/ right > wrong
        echo 'resources: [{{resources: [configmaps], providers: [kms: {{}}]}}]' > strict"
    ));
    let import = "ekctl import encrypted --overwrite --dry-run --encryption-config";
    assert!(!cluster.ok(&format!("{import} right 2>&1")).contains("unable to"));
    cluster.exits(&format!("{import} wrong"), 0, "cannot decrypt it with key aescbc:key2");
    cluster.put_object("configmaps/shop/a", "ConfigMap", json!({}));
    let import =
        "ekctl export --namespace shop | ekd run -- ekctl import --encryption-config strict --yes";
    cluster.exits(import, 0, "has no identity provider for its resource");
}

#[test]
fn restored_terminating_object_is_named() {
    let cluster = EmbeddedServer::with("");
    let metadata = json!({"uid": "a", "deletionTimestamp": "2030-01-01T00:00:00Z"});
    cluster.put_object("namespaces/shop", "Namespace", json!({"metadata": metadata}));
    cluster.ok("ekctl export > old");
    for command in [&revert(2), "ekctl import old"] {
        let script = format!("ekctl del /registry/namespaces/shop; {command}");
        cluster.exits(
            &script,
            0,
            "Kubernetes will delete it again\n  + /registry/namespaces/shop\n",
        );
    }
    cluster.put_object("namespaces/shop", "Namespace", json!({"metadata": {"uid": "a"}}));
    cluster.exits("ekctl import old --overwrite", 5, "Kubernetes will delete it again");
}

#[test]
fn dry_run_masks_the_values_of_secrets() {
    let cluster = EmbeddedServer::with("");
    for data in ["b2xk", "bmV3"] {
        cluster.put_object(
            "secrets/n/a",
            "Secret",
            json!({"metadata": {"uid": "a"}, "data": {"k": data}}),
        );
    }
    for format in ["simple", "json"] {
        let command = format!("{} --dry-run --values -w {format}", revert(2));
        assert!(!cluster.ok(&command).contains("b2xk"));
        assert!(cluster.ok(&format!("{command} --show-secrets")).contains("b2xk"));
    }
}
