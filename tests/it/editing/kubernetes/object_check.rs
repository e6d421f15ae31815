//! The check of an object against its key, in `put`, `edit`, `k8s encode` and `k8s audit`.

use crate::editing::commands::edit::edit;
use crate::editing::harness::EmbeddedServer;
use crate::support::sweep;

const WIDGET: &str = r#"{"apiVersion":"a.test/v1beta1","kind":"Widget","metadata":{"labels":{"shard":"main"},"name":"web","namespace":"shop","uid":"1"},"spec":{"size":1.0}}"#;

/// Encodes and puts an object of the core group, and returns the warnings of `put`.
fn put(cluster: &EmbeddedServer, key: &str, kind: &str, metadata: &str) -> String {
    let object = format!("{{apiVersion: v1, kind: {kind}, metadata: {{{metadata}}}}}");
    cluster.ok(&format!("echo '{object}' | ekctl k8s encode | ekctl put {key} 2>&1 > /dev/null"))
}

fn sed(cluster: &EmbeddedServer, script: &str, key: &str) -> String {
    edit(cluster, &format!("sed -i '{script}' $1"), key)
}

#[test]
fn put_warns_audit_reports_and_edit_repairs() {
    let cluster = EmbeddedServer::with("");
    let roots = ["/registry", "/clusters/prod.example.com"];
    for root in sweep::last_or_all(roots) {
        let key = format!("{root}/limitranges/shop/web");
        let audit = format!("ekctl k8s audit --k8s-root {root}");
        for (kind, metadata, problem, repair) in [
            ("LimitRange", "name: web, uid: a", "no metadata.namespace", r"$a\  namespace: shop"),
            ("LimitRange", "name: web, namespace: shop", "no metadata.uid", r"$a\  uid: a"),
            ("LimitRange", "name: old, namespace: shop, uid: a", "name differs", "s/old/web/"),
            ("LimitRange", "name: web, namespace: old, uid: a", "namespace differs", "s/old/shop/"),
            ("Pod", "name: web, namespace: shop, uid: a", "kind does not", "s/Pod/LimitRange/"),
        ] {
            let warnings = put(&cluster, &key, kind, metadata);
            assert!(warnings.contains(problem), "{key}: {warnings}");
            assert_eq!(warnings.matches("warning: ").count(), 1, "{warnings}");
            assert!(cluster.exits(&audit, 3, "").contains(problem));
            assert_eq!(cluster.ok(&sed(&cluster, repair, &key)), "OK\n");
            cluster.ok(&audit);
        }
        cluster.exits(&sed(&cluster, "/uid:/d", &key), 3, "no metadata.uid");
    }
}

#[test]
fn repair_can_be_partial_but_not_wrong() {
    let cluster = EmbeddedServer::with("");
    let key = "/registry/configmaps/shop/web";
    put(&cluster, key, "ConfigMap", "name: web");
    assert!(cluster.ok("ekctl k8s manifests").contains("  name: web\n"));
    cluster.exits(&sed(&cluster, r"$a\  namespace: other", key), 3, "only to match the key");
    let partial = sed(&cluster, r"$a\  namespace: shop", key);
    cluster.exits(&partial, 0, "warning: the object has no metadata.uid");
}

#[test]
fn encode_names_the_consequence_and_etcdctl_stays_silent() {
    let cluster = EmbeddedServer::with("");
    let encode = |kind| {
        let object = format!("{{apiVersion: v1, kind: {kind}, metadata: {{name: web}}}}");
        cluster.ok(&format!("echo '{object}' | ekctl k8s encode 2>&1 > value"))
    };
    assert!(!encode("Node").contains("namespace"));
    let warnings = encode("Service");
    assert!(warnings.contains("no metadata.namespace: after its next start"), "{warnings}");
    assert!(warnings.contains("no metadata.uid: `kubectl apply`"), "{warnings}");
    let put = "put /registry/services/specs/shop/web";
    let compat = format!("ln -s \"$(command -v ekctl)\" etcdctl; ./etcdctl {put} < value 2>&1");
    assert_eq!(cluster.ok(&compat), "OK\n");
    cluster.exits(&format!("(cat value; echo) | ekctl {put}"), 0, "warning: invalid protobuf");
    for value in [r#""$(cat value)""#, r#"'{"kind":"Service","metadata":{}}'"#] {
        cluster.exits(&format!("ekctl {put} {value}"), 0, "lists of this resource can fail");
    }
}

#[test]
fn internal_records_and_values_of_other_applications_cause_no_warning() {
    let cluster = EmbeddedServer::with("");
    assert_eq!(put(&cluster, "/registry/masterleases/10.0.0.1", "Endpoints", ""), "");
    assert_eq!(put(&cluster, "/registry/ranges/serviceips", "RangeAllocation", ""), "");
    let cluster_scoped = WIDGET.replace(r#""namespace":"shop","#, "");
    for (key, value) in [
        ("/registry/services/web/1", r#"{"port":80}"#),
        ("/templates/pods/shop/web", r#"{"apiVersion":"v1","kind":"Pod"}"#),
        ("/templates/pods/shop/web", "apiVersion: v1"),
        ("/registry/templates/web", "apiVersion: v1"),
        ("/registry/a.test/widgets/web", &cluster_scoped),
        ("/registry/a.test/a.test/widgets/web", &cluster_scoped),
    ] {
        assert_eq!(cluster.ok(&format!("ekctl put {key} '{value}' 2>&1")), "OK\n", "{key}");
    }
}

#[test]
fn custom_resource_is_checked_and_keeps_its_text() {
    let cluster = EmbeddedServer::with("");
    for key in ["/registry/a.test/widgets/shop/web", "/tenant/a.test/widgets/shop/web"] {
        cluster.ok(&format!("ekctl put {key} '{WIDGET}'"));
        for (script, message) in [
            (r#"s/"main"/2/"#, "metadata.labels.shard: expected a string"),
            ("s/v1beta1/v1/", "must keep its apiVersion"),
            ("s/Widget/Gadget/", "must keep its apiVersion, kind"),
            ("s/labels/lables/", "metadata.lables: unknown field"),
            (r#"s/,"uid":"1"//"#, "metadata.uid"),
        ] {
            cluster.exits(&sed(&cluster, script, &format!("{key} --force")), 3, message);
        }
        let broken = WIDGET.replace(r#""main""#, "2");
        cluster.exits(&format!("ekctl put {key} '{broken}'"), 0, "such as all labels");
        let second = sed(&cluster, r#"s/"uid"/"deletionTimestamp":"now",&/"#, key);
        cluster.exits(&second, 3, "metadata.deletionTimestamp must be a time");
        cluster.ok(&sed(&cluster, r#"s/"shard":2/"shard":"main"/"#, key));
        assert_eq!(cluster.ok(&format!("ekctl get {key} -w raw")), WIDGET);
    }
    let create = format!("echo '{WIDGET}' > $1");
    let create = edit(&cluster, &create, "--create /registry/a.test/widgets/shop/copy");
    cluster.exits(&create, 3, "name differs from its key");
}

#[test]
fn fields_of_a_definition_are_checked() {
    let cluster = EmbeddedServer::with("");
    cluster.ok("ekutl export \"$FIXTURES\"/kubernetes/shop.db.gz --resource crd | ekctl import");
    let key = "/registry/apiextensions.k8s.io/customresourcedefinitions/databases.example.test";
    let set = |value| sed(&cluster, &format!(r#"s/\("storedVersions":\)[^]]*]/\1{value}/"#), key);
    cluster.exits(&set(r#""v9""#), 3, "status.storedVersions: expected a list");
    assert_eq!(cluster.ok(&set(r#"["v9"]"#)), "OK\n");
    let nested = r#"sed 's/"openAPIV3Schema":{/&"items":{"maxLength":"5"},/'"#;
    let put = format!("ekctl get {key} -w raw | {nested} | ekctl put {key}");
    cluster.exits(&put, 0, "openAPIV3Schema.items.maxLength must be a 64-bit integer");
}
