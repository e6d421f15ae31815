//! Tests of the warning about volumes, and of the changes that are known to erase one.

use serde_json::{Value, json};

use super::objects::{CLAIM, plan, put_claim, revert};
use crate::editing::harness::EmbeddedServer;
use crate::editing::safety::prompts::converse;
use crate::support::sweep;

const WARNING: &str = "warning: controllers can react to this change by deleting claims, and the \
    reclaim policy would then erase 1 volume:\n  disk (claim shop/data)\n\
    hint: to keep the data, first run: kubectl patch pv disk \
    -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'\n";
const NOW: &str = "2030-01-01T00:00:00Z";

fn put_volume(cluster: &EmbeddedServer, [name, namespace, policy, phase]: [&str; 4]) {
    let claim = json!({"namespace": namespace, "name": "data", "uid": "claim"});
    let spec = json!({"claimRef": claim, "persistentVolumeReclaimPolicy": policy});
    let fields = json!({"metadata": {"uid": name}, "spec": spec, "status": {"phase": phase}});
    cluster.put_object(&format!("persistentvolumes/{name}"), "PersistentVolume", fields);
}

/// Returns a cluster whose namespace `shop` has one volume that can be erased.
fn shop() -> EmbeddedServer {
    let cluster = EmbeddedServer::with("");
    put_claim(&cluster, json!({"uid": "claim"}));
    put_volume(&cluster, ["disk", "shop", "Delete", "Bound"]);
    put_volume(&cluster, ["kept", "shop", "Retain", "Bound"]);
    put_volume(&cluster, ["released", "shop", "Delete", "Released"]);
    put_volume(&cluster, ["other", "blog", "Delete", "Bound"]);
    cluster
}

fn put_version(cluster: &EmbeddedServer, path: &str, version: u32) {
    cluster.put_object(path, "Any", json!({"metadata": {"uid": path}, "spec": version}));
}

fn stderr(cluster: &EmbeddedServer, command: &str) -> String {
    cluster.ok(&format!("{command} 2>&1 >/dev/null"))
}

#[test]
fn every_command_names_the_volumes_of_the_namespace() {
    let cluster = shop();
    let key = "/registry/example.com/databases/shop/db";
    put_version(&cluster, &key["/registry/".len()..], 1);
    cluster.ok("ekctl export > old");
    let commands = [
        "revert --namespace shop --from old".to_owned(),
        "import old --overwrite".into(),
        "import old --prune --prefix /".into(),
        format!("mv {key} /elsewhere --force --overwrite"),
        format!("del {key}"),
        format!("del {key} /registry/f --range"),
        "del /registry/example.com/ --prefix".into(),
        "del --namespace shop --resource databases".into(),
    ];
    for command in sweep::choose(commands, |command| [command.split(' ').take(1).collect()]) {
        put_version(&cluster, &key["/registry/".len()..], 2);
        let before = cluster.revision();
        cluster.exits(&format!("ekctl {command} --dry-run"), 0, WARNING);
        let (screen, code) = converse(&cluster, &format!("ekctl {command}"), "[y/N] ", &|| "n\n");
        assert!(screen.contains(WARNING), "{command}: {screen}");
        assert_eq!((code, cluster.revision()), (5, before), "{command}");
        let mut script = format!("ekctl {command}");
        if command != format!("del {key}") {
            cluster.exits(&script, 5, "to accept the risk, pass --yes");
            assert_eq!(cluster.revision(), before, "{command}");
            script += " --yes";
        }
        assert_eq!(stderr(&cluster, &script), WARNING, "{command}");
        assert!(cluster.revision() > before, "{command}");
    }
    cluster.exits("ekctl del --namespace shop --resource pvc --dry-run", 0, WARNING);
    put_version(&cluster, "pods/blog/a", 1);
    cluster.exits("ekctl del '' --prefix --dry-run", 0, "erase 2 volumes");
    put_version(&cluster, "namespaces/shop", 1);
    cluster.exits("ekctl del /registry/namespaces/shop", 0, WARNING);
}

#[test]
fn plain_data_creations_and_other_namespaces_name_no_volume() {
    let cluster = shop();
    let paths =
        ["configmaps/shop/a", "secrets/shop/a", "events/shop/a", "pods/wiki/a", "minions/a"];
    paths.iter().for_each(|path| put_version(&cluster, path, 1));
    put_version(&cluster, "pods/shop/deleted", 1);
    cluster.ok("ekctl export > old; ekctl del /registry/pods/shop/deleted");
    paths.iter().for_each(|path| put_version(&cluster, path, 2));
    assert_eq!(stderr(&cluster, "ekctl revert --prefix / --from old"), "");
    for command in [
        "/registry/configmaps/ --prefix",
        "--resource secrets",
        "/registry/pods/wiki/a",
        "/registry/pods/shop/absent",
    ] {
        assert_eq!(stderr(&cluster, &format!("ekctl del {command}")), "", "{command}");
    }
}

#[test]
fn volume_is_named_if_the_plan_restores_its_policy_or_it_cannot_be_read() {
    let cluster = shop();
    put_version(&cluster, "pods/shop/a", 1);
    let revision = cluster.revision();
    put_version(&cluster, "pods/shop/a", 2);
    put_volume(&cluster, ["disk", "shop", "Retain", "Bound"]);
    let dry_run = format!("ekctl revert --namespace shop --rev {revision} --dry-run");
    assert_eq!(stderr(&cluster, &dry_run), "");
    let named =
        "disk (claim shop/data, gets that policy from this plan)\nhint: to keep the current";
    cluster.exits(&format!("{} --dry-run", revert(revision)), 0, named);
    cluster.ok("ekctl put /registry/persistentvolumes/disk k8s:enc:kms:v1:vault:x");
    for command in [&dry_run, "ekctl del /registry/pods/shop/a"] {
        cluster.exits(command, 0, "the reclaim policy of some volumes cannot be read");
    }
}

/// A real controller manager erases such a volume if it has the policy `Delete` and no claim.
#[test]
fn restoring_an_encrypted_volume_asks_unless_the_root_is_empty() {
    let cluster = EmbeddedServer::with("");
    let import = |name: &str| {
        format!("echo '/registry/persistentvolumes/{name}: k8s:enc:kms:v1:vault:x' | ekctl import")
    };
    assert_eq!(stderr(&cluster, &import("first")), "");
    let (screen, code) = converse(&cluster, &import("disk"), "[y/N] ", &|| "n\n");
    let named = "or a running controller creates a new one\n  + /registry/persistentvolumes/disk\n";
    assert!(screen.contains(named), "{screen}");
    assert_eq!((code, cluster.revision()), (5, 2));
}

#[test]
fn volumes_are_found_under_a_custom_root() {
    let cluster = shop();
    put_version(&cluster, "pods/shop/a", 1);
    cluster.ok("ekctl cp /registry/ /tenant/ --prefix --force
        ekctl del /registry/ --prefix --yes");
    for command in [
        "del /tenant/pods/shop/a",
        "del /tenant/pods/ --prefix",
        "del /tenant/pods --prefix",
        "del /tenant/ --prefix",
        "del '' --prefix",
        "del --k8s-root /tenant --resource pods",
        "revert /tenant/pods/shop/a --rev 1 --force",
    ] {
        cluster.exits(&format!("ekctl {command} --dry-run"), 0, WARNING);
    }
    // The first of these two roots has no volume.
    cluster.ok("ekctl mv /tenant/ /all/b/registry/ --prefix --force --allow-unsafe --yes
        ekctl cp /all/b/registry/pods/ /all/a/registry/pods/ --prefix --force
        ekctl put /all/a/registry/namespaces/default ''");
    cluster.exits("ekctl del /all/ --prefix --dry-run", 0, WARNING);
    assert_eq!(stderr(&cluster, "ekctl del /all/a/ --prefix"), "");
}

#[test]
fn cluster_scoped_owner_names_the_volumes_of_its_dependents() {
    let dependents = ["namespaces/shop", "statefulsets/shop/db"];
    for dependent in sweep::last_or_all(dependents) {
        let cluster = shop();
        let put = |path: &str, owner: &str| {
            let metadata = json!({"uid": path, "ownerReferences": [{"uid": owner}]});
            cluster.put_object(path, "Any", json!({"metadata": metadata}));
        };
        put_version(&cluster, "a.test/teams/a", 1);
        let before = cluster.revision();
        put_version(&cluster, "a.test/teams/a", 2);
        put("a.test/tenants/a", "a.test/teams/a");
        put(dependent, "a.test/tenants/a");
        put_version(&cluster, "a.test/tenants/b", 1);
        put("configmaps/shop/b", "a.test/tenants/b");
        for command in [
            "del /registry/a.test/tenants/a",
            "del /registry/a.test/teams/ --prefix",
            "del --resource tenants",
            &format!("revert --resource teams --rev {before}"),
        ] {
            cluster.exits(&format!("ekctl {command} --dry-run"), 0, WARNING);
        }
        assert_eq!(stderr(&cluster, "ekctl del /registry/a.test/tenants/b"), "");
    }
}

/// Enables auth, and returns an `ekctl` command whose user has only these prefixes.
fn restrict(cluster: &EmbeddedServer, prefixes: &str) -> &'static str {
    cluster.ok(&format!(
        "ekctl user add root:pw; ekctl user add app:pw; ekctl role add app
        for it in {prefixes}; do ekctl role grant-permission app readwrite $it --prefix; done
        ekctl user grant-role app app; ekctl auth enable"
    ));
    "ekctl --user app:pw"
}

#[test]
fn inferred_root_excludes_roots_with_a_longer_name() {
    let cluster = shop();
    put_version(&cluster, "pods/shop/a", 1);
    cluster.ok(&format!(
        "ekctl cp /registry/ /c1/ --prefix --force; ekctl cp /c1/ /c1-copy/ --prefix --force
        ekctl get /c1/persistentvolumes/disk -w ndjson > volume
        ekctl del /c1/{CLAIM}; ekctl del /c1/persistentvolumes/disk"
    ));
    assert_eq!(plan(&cluster, "ekctl import volume"), ["protected disk release"]);
    let ekctl = restrict(&cluster, "/c1/");
    assert_eq!(plan(&cluster, &format!("{ekctl} import volume")), ["protected disk release"]);
}

#[test]
fn volumes_and_restore_order_apply_under_any_root() {
    let roots = [
        ("/registry/prod", ""),
        ("/clusters/a.test", "--k8s-root /clusters/a.test"),
        // The flag does not turn off the checks of a default root.
        ("/registry", "--k8s-root /other"),
    ];
    for (root, flag) in sweep::choose(roots, |(_, flag)| [flag.is_empty().to_string()]) {
        let cluster = shop();
        put_version(&cluster, "pods/shop/a", 1);
        cluster.ok(&format!(
            "ekctl mv /registry/ /old/ --prefix --force --allow-unsafe --yes
            ekctl mv /old/ {root}/ --prefix --force --allow-unsafe --yes"
        ));
        let own_flag = flag.replace("/other", root);
        for command in [
            format!("del {root}/{CLAIM} {own_flag}"),
            format!("del {root}/ --prefix {own_flag}"),
            format!("del {root}/pods/ --prefix {own_flag}"),
            format!("del {root}/ --prefix --namespace shop"),
            format!("revert {root}/pods/shop/a --rev 1 --force {flag}"),
            format!("revert {root}/ --prefix --resource pods --rev 1 --force"),
        ] {
            cluster.exits(&format!("ekctl {command} --dry-run"), 0, WARNING);
        }
        // A claim precedes its Pod in key order, but is written after it.
        cluster.ok(&format!(
            "printf '%s: k8s:enc:kms:v1:vault:x\\n' {root}/{CLAIM}2 {root}/pods/shop/b |
                ekctl import {flag} --yes"
        ));
        let last = cluster.revision();
        let written = cluster.ok(&format!("ekctl get / --prefix --keys-only --min-mod-rev {last}"));
        assert_eq!(written.trim(), format!("{root}/{CLAIM}2"));
    }
}

#[test]
fn del_under_an_enclosing_root_names_the_volumes_of_a_default_root() {
    let cluster = shop();
    cluster.ok("ekctl put /app/x 1");
    cluster.exits("ekctl del / --prefix --k8s-root / --dry-run", 0, "disk (claim shop/data)");
}

#[test]
fn unreadable_volumes_are_reported_under_a_custom_root() {
    let cluster = shop();
    put_version(&cluster, "pods/shop/a", 1);
    cluster.ok("ekctl cp /registry/ /c1/ --prefix --force");
    let ekctl = restrict(&cluster, "/c1/pods/");
    for command in [
        "del /c1/pods/shop/a",
        "del /c1/pods/ --prefix",
        "del --k8s-root /c1 --resource pods /c1/pods/ --prefix",
        "revert /c1/pods/shop/a --rev 1 --force",
    ] {
        cluster.exits(&format!("{ekctl} {command} --dry-run"), 0, "volumes cannot be read");
    }
}

/// A real controller manager erases the volume if the owner is missing.
#[test]
fn restoring_a_claim_asks_if_its_owner_may_be_unreadable() {
    let cluster = shop();
    put_claim(&cluster, json!({"uid": "claim", "ownerReferences": [{"uid": "gone"}]}));
    cluster.ok(&format!(
        "ekctl export --resource pvc > claim; ekctl del /registry/{CLAIM}
        ekctl put /registry/a.test/tokens/blog/a k8s:enc:kms:v1:vault:x"
    ));
    assert_eq!(plan(&cluster, "ekctl import claim"), ["added data unchecked"]);
    let (screen, code) = converse(&cluster, "ekctl import claim", "[y/N] ", &|| "n\n");
    assert!(code == 5 && screen.contains("the claim or its owner cannot be read"), "{screen}");
    cluster.put_object("statefulsets/shop/db", "StatefulSet", json!({"metadata": {"uid": "gone"}}));
    assert_eq!(plan(&cluster, "ekctl import claim"), ["added data"]);
}

#[test]
fn writing_an_encrypted_claim_is_unchecked() {
    let cluster = shop();
    let put = |value| format!("ekctl put /registry/{CLAIM} k8s:enc:kms:v1:vault:{value}");
    cluster.ok(&format!("{}; ekctl export --resource pvc > claim", put("old")));
    let revision = cluster.revision();
    cluster.ok(&put("new"));
    let revert = format!("ekctl revert /registry/{CLAIM} --rev {revision} --force");
    assert_eq!(plan(&cluster, &revert), ["changed data unchecked"]);
    cluster
        .ok(&format!("ekctl mv /registry/{CLAIM} /registry/{CLAIM}2 --force --allow-unsafe --yes"));
    assert_eq!(plan(&cluster, "ekctl import claim"), ["added data unchecked"]);
}

#[test]
fn unreadable_owner_names_every_volume() {
    let cluster = shop();
    put_version(&cluster, "a.test/tenants/plain", 1);
    cluster.ok("ekctl put /registry/a.test/teams/a k8s:enc:kms:v1:vault:x");
    cluster.exits("ekctl del /registry/a.test/teams/a", 0, "erase 2 volumes");
    let ekctl = restrict(&cluster, "/registry/a.test/ /registry/persistentvolumes/");
    cluster.exits(&format!("{ekctl} del /registry/a.test/tenants/plain"), 0, "erase 2 volumes");
}

#[test]
fn restored_volume_is_named_if_its_claim_cannot_be_read() {
    let cluster = shop();
    cluster.ok(&format!(
        "ekctl export --prefix /registry/persistentvolumes/disk > volume
        ekctl del /registry/persistentvolumes/disk
        ekctl put /registry/{CLAIM} k8s:enc:kms:v1:vault:x"
    ));
    assert_eq!(plan(&cluster, "ekctl import volume"), ["added disk unchecked"]);
    cluster.ok(&format!("ekctl del /registry/{CLAIM}"));
    let ekctl = restrict(&cluster, "/registry/persistentvolumes/");
    assert_eq!(plan(&cluster, &format!("{ekctl} import volume")), ["added disk unchecked"]);
}

#[test]
fn del_of_other_data_reads_no_large_value_and_prints_no_warning() {
    let cluster = shop();
    put_version(&cluster, "pods/shop/a", 1);
    for key in ["/app/blob", "/app/jobs/1"] {
        cluster.ok(&format!("ekctl put {key} {}", "x".repeat(2000)));
        assert_eq!(cluster.ok("ekctl del /app/ --prefix --max-recv-bytes 1000 2>&1"), "1\n");
    }
    cluster.ok("ekctl put /registry/com.shop.Orders/providers/host up");
    cluster.put_object("app/routes/web", "Route", json!({"metadata": {"name": "web"}}));
    cluster.ok(&format!("ekctl put /registry/app/blob {}", "x".repeat(2000)));
    let calico = "/calico/resources/v3/projectcalico.org/ippools/";
    let pool = json!({"apiVersion": "projectcalico.org/v3", "kind": "IPPool", "metadata": {"name": "a", "uid": "a"}});
    cluster.ok(&format!("ekctl put {calico}a '{pool}'"));
    let prefixes = format!("{calico} /registry/app/ /registry/com.shop.Orders/ /registry/pods/");
    let ekctl = restrict(&cluster, &prefixes);
    assert_eq!(cluster.ok(&format!("{ekctl} del {calico}a 2>&1")), "1\n");
    assert_eq!(cluster.ok(&format!("{ekctl} del /registry/app/routes/web 2>&1")), "1\n");
    assert_eq!(cluster.ok(&format!("{ekctl} del /registry/app/blob --max-recv-bytes 1000")), "1\n");
    assert_eq!(cluster.ok(&format!("{ekctl} del /registry/com.shop.Orders/ --prefix 2>&1")), "1\n");
    cluster.exits(&format!("{ekctl} del /registry/pods/ --prefix"), 0, "volumes cannot be read");
}

fn put_pod(cluster: &EmbeddedServer, name: &str, claim: &str, owners: Value) {
    let volumes = json!([{"persistentVolumeClaim": {"claimName": claim}}]);
    let fields = json!({
        "metadata": {"uid": name, "ownerReferences": owners},
        "spec": {"nodeName": "node", "volumes": volumes},
    });
    cluster.put_object(&format!("pods/shop/{name}"), "Pod", fields);
}

#[test]
fn terminating_claim_is_rescued_first_and_keeps_its_last_pod() {
    let cluster = shop();
    put_version(&cluster, "deployments/shop/app", 1);
    let before = cluster.revision();
    put_version(&cluster, "deployments/shop/app", 2);
    put_version(&cluster, "replicasets/shop/set", 1);
    put_pod(&cluster, "a", "data", json!([]));
    put_pod(&cluster, "b", "data", json!([{"uid": "replicasets/shop/set"}]));
    put_pod(&cluster, "c", "unrelated", json!([]));
    put_claim(&cluster, json!({"uid": "claim", "deletionTimestamp": NOW}));
    assert_eq!(
        plan(&cluster, &revert(before)),
        [
            "changed app",
            "changed data",
            "removed a",
            "protected b terminating_claim",
            "removed c",
            "protected set dependents"
        ]
    );
    let start = cluster.revision();
    cluster.exits(&format!("{} --yes", revert(before)), 7, "run the command again");
    let claim = cluster.json(&format!("ekctl get /registry/{CLAIM} -w json"));
    assert_eq!(claim["kvs"][0]["mod_revision"], start + 1);
    assert_eq!(plan(&cluster, &revert(before)), ["removed b", "removed set"]);
}

#[test]
fn stateful_set_that_deletes_claims_is_not_scaled_down() {
    let cluster = EmbeddedServer::with("");
    let put_set = |policy: &str, start: u32, replicas: u32| {
        let spec = json!({
            "replicas": replicas,
            "ordinals": {"start": start},
            "persistentVolumeClaimRetentionPolicy": {"whenScaled": policy},
            "volumeClaimTemplates": [{"metadata": {"name": "data"}}],
        });
        let fields = json!({"apiVersion": "apps/v1", "metadata": {"uid": "db"}, "spec": spec});
        cluster.put_object("statefulsets/shop/db", "StatefulSet", fields);
        format!("ekctl revert --resource sts --rev {}", cluster.revision())
    };
    // Replica 2 has no claim yet. The last two claims belong to no replica.
    for name in ["data-db-0", "data-db-1", "data-db-7", "data-db-old-1"] {
        let fields = json!({"metadata": {"uid": name}, "spec": {"volumeName": name}});
        let path = format!("persistentvolumeclaims/shop/{name}");
        cluster.put_object(&path, "PersistentVolumeClaim", fields);
    }
    let cases = [
        (put_set("Delete", 0, 1), "protected db scale_down"),
        (put_set("Delete", 1, 3), "protected db scale_down"),
        (put_set("Delete", 0, 2), "changed db"),
        (put_set("Delete", 0, 4), "changed db"),
        (put_set("Retain", 0, 1), "changed db"),
    ];
    put_set("Retain", 0, 3);
    for (command, expected) in &cases {
        assert_eq!(plan(&cluster, command), [*expected], "{command}");
    }
    // A restored StatefulSet adopts the Pods that were orphaned.
    cluster.ok("ekctl del /registry/statefulsets/shop/db");
    assert_eq!(plan(&cluster, &cases[0].0), ["added db"]);
    put_pod(&cluster, "db-1", "data-db-1", json!([]));
    assert_eq!(plan(&cluster, &cases[0].0), ["protected db scale_down"]);
}

#[test]
fn crd_stays_while_one_of_its_objects_is_protected() {
    let cluster = EmbeddedServer::with("");
    put_claim(&cluster, json!({"uid": "claim", "ownerReferences": [{"uid": "owners"}]}));
    for (plural, finalizers) in
        [("finals", json!(["f"])), ("owners", json!([])), ("plains", json!([]))]
    {
        let crd = format!("apiextensions.k8s.io/customresourcedefinitions/{plural}.a.test");
        put_version(&cluster, &crd, 1);
        let fields = json!({"metadata": {"uid": plural, "finalizers": finalizers}});
        cluster.put_object(&format!("a.test/{plural}/shop/{plural}"), "Any", fields);
    }
    assert_eq!(
        plan(&cluster, &revert(2)),
        [
            "protected finals finalizers",
            "protected owners dependents",
            "removed plains",
            "protected finals.a.test definition",
            "protected owners.a.test definition",
            "removed plains.a.test",
        ]
    );
}

#[test]
fn orphaned_claim_gets_the_owner_that_the_plan_restores() {
    let cluster = shop();
    put_version(&cluster, "statefulsets/shop/db", 1);
    put_claim(
        &cluster,
        json!({"uid": "claim", "ownerReferences": [{"uid": "statefulsets/shop/db"}]}),
    );
    let before = cluster.revision();
    put_claim(&cluster, json!({"uid": "claim"}));
    cluster.ok("ekctl del /registry/statefulsets/shop/db");
    assert_eq!(plan(&cluster, &revert(before)), ["changed data", "added db"]);
    let only_claim = format!("ekctl revert --resource pvc --rev {before}");
    assert_eq!(plan(&cluster, &only_claim), ["protected data collection"]);
    assert!(!stderr(&cluster, &format!("! {only_claim}")).contains("reclaim policy"));
    // The claim waits for its owner, which another client creates first.
    let interfere = || {
        cluster.put_object("statefulsets/shop/db", "Any", json!({"metadata": {"uid": "new"}}));
        "y\n"
    };
    assert_eq!(converse(&cluster, &revert(before), "[y/N] ", &interfere).1, 7);
    assert!(!cluster.state().contains("ownerReferences"));
}
