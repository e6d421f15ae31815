//! `k8s manifests`, on a namespace that a real control plane wrote.

use serde_json::{Value, json};

use super::harness::{KubernetesSandbox, gunzip, json_lines};
use super::k8s_decode::{field, object, serving};
use crate::support::fixtures::read_fixture;

const SHOP: &str = "k8s manifests --namespace shop -w json";
const REVEAL: &str = "--show-secrets --encryption-config keys.yaml";

fn shop() -> KubernetesSandbox {
    let sandbox = KubernetesSandbox::with_ekd("");
    std::fs::write(sandbox.path("shop.db"), gunzip("kubernetes/shop.db.gz")).unwrap();
    sandbox
}

fn name(object: &Value) -> String {
    [&object["kind"], &object["metadata"]["name"]].map(|part| part.as_str().unwrap()).join("/")
}

fn names(output: &str) -> String {
    json_lines(output).iter().map(name).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_namespace_is_printed_in_creation_order() {
    let sandbox = shop();
    let run = sandbox.utl(&format!("{SHOP} {REVEAL} shop.db"));
    let output = run.warns("pods (6), replicasets (2)").warns("would run again: jobs (1)").ok();
    let dependencies = "Namespace/shop CustomResourceDefinition/databases.example.test \
        CustomResourceDefinition/services.serving.example.test PriorityClass/high \
        PersistentVolume/volume-a PersistentVolume/volume-b";
    let contents = "NetworkPolicy/deny ConfigMap/settings Role/reader ServiceAccount/app \
        ServiceAccount/default Secret/app-token Secret/db Secret/orders-login RoleBinding/auditor \
        RoleBinding/reader RoleBinding/view PersistentVolumeClaim/data-store-0 \
        PersistentVolumeClaim/uploads Service/external Service/public Service/store Service/web \
        Pod/shell LimitRange/limits CronJob/report DaemonSet/agent Deployment/web Database/orders \
        HorizontalPodAutoscaler/web Ingress/web Job/migrate PodDisruptionBudget/web \
        Endpoints/external Service/hello StatefulSet/store ResourceQuota/quota";
    assert_eq!(names(&output), format!("{dependencies} {contents}"));
    let with = |flag| names(&sandbox.utl(&format!("{SHOP} {REVEAL} {flag} shop.db")).ok());
    assert_eq!(with("--only-dependencies"), dependencies);
    assert_eq!(with("--no-dependencies"), format!("Namespace/shop {contents}"));
    assert_eq!(with("--resource serviceaccounts"), "Namespace/shop ServiceAccount/app");
    sandbox.pipe(&sandbox.utl("export shop.db").ok(), "import").ok();
    assert_eq!(sandbox.ctl(&format!("{SHOP} {REVEAL}")).ok(), output);
}

#[test]
fn assigned_fields_are_removed_and_chosen_ones_stay() {
    let output = shop().utl(&format!("{SHOP} {REVEAL} shop.db")).ok();
    for text in [
        "uid\"",
        "ownerReferences",
        "managedFields",
        "resourceVersion",
        "last-applied",
        "bind-completed",
        "10.96.",
        "ephemeralContainers",
        "healthCheckNodePort",
    ] {
        assert!(!output.contains(text), "{text}");
    }
    let objects = json_lines(&output);
    for (object, pointer, expected) in [
        ("Secret/db", "/data", json!({"empty": "", "password": "Z3JlZW4="})),
        ("Secret/app-token", "/data", Value::Null),
        ("Service/store", "/spec/clusterIP", json!("None")),
        ("Service/public", "/spec/ports/0/nodePort", json!(30080)),
        ("Service/public", "/spec/ports/1/nodePort", Value::Null),
        ("Service/hello", "/spec/clusterIP", json!("kept")),
        ("Service/hello", "/status/note", json!("kept")),
        ("Job/migrate", "/spec/selector", Value::Null),
        ("Deployment/web", "/status", Value::Null),
        ("PersistentVolumeClaim/uploads", "/spec/volumeName", json!("volume-a")),
        ("PersistentVolume/volume-a", "/spec/claimRef/name", json!("uploads")),
    ] {
        let found = objects.iter().find(|found| name(found) == object).unwrap();
        assert_eq!(found.pointer(pointer).unwrap_or(&Value::Null), &expected, "{object}{pointer}");
    }
    let served: Value = serde_json::from_slice(&read_fixture("kubernetes/shop-crds.json")).unwrap();
    assert_eq!(json!([objects[1]["spec"], objects[2]["spec"]]), served);
    assert_eq!(objects[1]["apiVersion"], "apiextensions.k8s.io/v1");
}

#[test]
fn incomplete_output_needs_a_flag() {
    let sandbox = shop();
    let run = |flags| sandbox.utl(&format!("{SHOP} {flags} shop.db"));
    for (flags, error) in [
        ("--show-secrets", "cannot decode 7 objects"),
        ("--encryption-config keys.yaml", "--show-secrets"),
        ("--resource events", "every selected object was left out"),
        ("--resource replicationcontrollers", "found no Kubernetes objects"),
    ] {
        assert_eq!(run(flags).exits(1).warns(error).stdout, "");
    }
    for (flags, note) in [
        ("--skip-unreadable", "/registry/secrets/shop/db"),
        ("--skip-secrets --encryption-config keys.yaml", "secrets (3)"),
    ] {
        let printed = names(&run(flags).warns(note).ok());
        assert!(printed.contains("Deployment/web") && !printed.contains("Secret/"), "{printed}");
    }
}

#[test]
fn unserved_versions_and_unknown_fields_are_not_printed() {
    let definition = json!({
        "apiVersion": "apiextensions.k8s.io/v1beta1", "kind": "CustomResourceDefinition",
        "metadata": {"name": "toys.a.test"},
        "spec": {"versions": [{"name": "v1", "served": false}, {"name": "v2", "served": true}]},
    });
    let toy = json!({"apiVersion": "a.test/v1", "kind": "Toy", "metadata": {"name": "a"}});
    let sandbox = serving(&[
        (
            "apiextensions.k8s.io/customresourcedefinitions/toys.a.test",
            definition.to_string().into(),
        ),
        ("a.test/toys/shop/a", toy.to_string().into()),
        ("cronjobs/shop/a", object("batch/v1beta1", "CronJob", &field(2, field(90, "new")))),
    ]);
    let objects = json_lines(&sandbox.ctl(SHOP).warns("CronJob a: lost the field .spec.#90").ok());
    assert_eq!(objects[1]["apiVersion"], "a.test/v2");
    assert_eq!(
        objects[2],
        json!({"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "a"}, "spec": {}})
    );
}

#[test]
fn default_rbac_is_left_out_only_if_no_client_wrote_it() {
    let binding = |name: &str, managers: &[&str]| {
        let managers: Vec<_> = managers.iter().map(|name| json!({"manager": name})).collect();
        let metadata = json!({
            "name": name, "managedFields": managers,
            "labels": {"kubernetes.io/bootstrapping": "rbac-defaults"},
            "annotations": {"rbac.authorization.kubernetes.io/autoupdate": "true"},
        });
        let version = "rbac.authorization.k8s.io/v1";
        json!({"apiVersion": version, "kind": "ClusterRoleBinding", "metadata": metadata})
            .to_string()
            .into_bytes()
    };
    let sandbox = serving(&[
        ("clusterrolebindings/add-on", binding("add-on", &["kubectl-client-side-apply"])),
        ("clusterrolebindings/default", binding("default", &["kube-apiserver"])),
        ("clusterrolebindings/edited", binding("edited", &["kube-apiserver", "kubectl-patch"])),
    ]);
    let printed = names(&sandbox.ctl("k8s manifests -w json").ok());
    assert_eq!(printed, "ClusterRoleBinding/add-on ClusterRoleBinding/edited");
}

#[test]
fn denied_dependency_is_named_instead_of_the_selection() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let object =
        r#"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"shop"}}"#;
    sandbox.fill([("/registry/configmaps/shop/a".into(), object.into())]);
    sandbox.script(
        "user add root:pw; user add app:pw; role add app; user grant-role app app; \
         role grant-permission app read /registry/configmaps/ --prefix; auth enable",
    );
    let command = "k8s manifests --prefix /registry/configmaps/ --user app:pw";
    let denied = sandbox.ctl(command).exits(1).warns(r#"key "/registry/namespaces/shop""#);
    assert!(!denied.stderr.contains("/registry/configmaps/"), "{denied:?}");
}
