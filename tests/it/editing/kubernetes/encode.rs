//! Tests of `k8s encode`, and of `edit` on protobuf objects.

use std::fs;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Value, json};

use crate::editing::commands::edit::edit;
use crate::editing::harness::EmbeddedServer;
use crate::support::sweep;

const BYPASS: &str =
    "warning: writing an object to etcd bypasses Kubernetes' validation and admission\n";
const ROUND_TRIP: &str = "ekutl k8s encode in | ekctl k8s decode -w json --show-secrets";

fn round_trip(cluster: &EmbeddedServer, text: impl AsRef<[u8]>) -> Value {
    fs::write(cluster.path("in"), text).unwrap();
    cluster.json(ROUND_TRIP)
}

fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    prost::encoding::bytes::encode(number.into(), &bytes.to_vec(), &mut out);
    out
}

/// Returns a stored object with the name `a`, whose other fields are `body`.
fn stored(api_version: &str, kind: &str, body: &[u8]) -> Vec<u8> {
    let type_meta = [field(1, api_version.as_bytes()), field(2, kind.as_bytes())].concat();
    let body = [&field(1, &field(1, b"a")), body].concat();
    [&b"k8s\0"[..], &field(1, &type_meta), &field(2, &body), &field(3, b""), &field(4, b"")]
        .concat()
}

#[test]
fn answers_of_a_real_api_server_survive_a_round_trip() {
    let cluster = EmbeddedServer::with("");
    let rows = cluster.ok("gunzip < \"$FIXTURES\"/kubernetes/expected.jsonl.gz");
    let rows = rows.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    // The longest object of each kind has the most fields. A mask lists fields that are not stored.
    let mut objects: Vec<_> =
        rows.filter(|row| row["mask"].is_null()).map(|row| row["object"].clone()).collect();
    objects.sort_by_cached_key(|it| (it["kind"].to_string(), usize::MAX - it.to_string().len()));
    objects.dedup_by_key(|object| object["kind"].clone());
    assert_eq!(objects.len(), 35);
    for object in sweep::choose(objects, |object| [object["apiVersion"].to_string()]) {
        assert_eq!(round_trip(&cluster, object.to_string()), object);
    }
}

/// Kubernetes 1.38 split `Counter` into two types, which both have a field 2.
#[test]
fn consumed_counter_has_its_own_fields() {
    let counters = serde_json::json!({"memory": {"valueFrom": {"capacityName": "memory"}}});
    let device = serde_json::json!({"name": "gpu", "consumesCounters": [{"counterSet": "a", "counters": counters}]});
    let slice = serde_json::json!({
        "apiVersion": "resource.k8s.io/v1",
        "kind": "ResourceSlice",
        "metadata": {"name": "a"},
        "spec": {"devices": [device]},
    });
    let decoded = round_trip(&EmbeddedServer::with(""), slice.to_string());
    assert_eq!(decoded["spec"]["devices"][0], device);
}

#[test]
fn yaml_is_read_as_kubectl_reads_it() {
    let cluster = EmbeddedServer::with("");
    let yaml = "---\napiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n  deletionTimestamp: null\n  \
        creationTimestamp: 2030-01-01T02:00:00+02:00\n  finalizers: []\nspec:\n  priority: -1\n  \
        hostPID: yes\n  overhead: {cpu: 0.5, memory: 1Gi}\n  securityContext: {runAsUser: 0}\n  \
        volumes: [{name: v, secret: {defaultMode: 0644}}]\n";
    let expected = json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "a", "creationTimestamp": "2030-01-01T00:00:00Z"},
        "spec": {
            "containers": null,
            "priority": -1,
            "hostPID": true,
            "overhead": {"cpu": "0.5", "memory": "1Gi"},
            "securityContext": {"runAsUser": 0},
            "volumes": [{"name": "v", "secret": {"defaultMode": 420}}],
        },
    });
    assert_eq!(round_trip(&cluster, yaml), expected);
    let windows = format!("\u{feff}{}", yaml.replace('\n', "\r\n"));
    let utf16: Vec<_> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(round_trip(&cluster, utf16), expected);
    cluster.exits("ekctl k8s encode < in > out", 0, BYPASS);
    assert!(fs::read(cluster.path("out")).unwrap().starts_with(b"k8s\0"));
}

#[test]
fn output_of_kubectl_is_accepted() {
    let cluster = EmbeddedServer::with("");
    let yaml = "
apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: StatefulSet
  metadata:
    annotations:
      author: Zoë
      commit: 12e4567
      parent: 9e99999
  spec:
    volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
";
    for text in [yaml.to_owned(), format!("\u{feff}{}", yaml.replace('\n', "\r\n"))] {
        let object = round_trip(&cluster, text);
        let annotations = json!({"author": "Zoë", "commit": "12e4567", "parent": "9e99999"});
        assert_eq!(object["metadata"]["annotations"], annotations);
        assert_eq!(object["spec"]["volumeClaimTemplates"][0]["metadata"]["name"], "data");
    }
    let old = "echo '{apiVersion: batch/v2alpha1, kind: CronJob}' | ekctl k8s encode > out";
    cluster.exits(old, 0, "has dropped batch/v2alpha1 cannot list this resource");
}

/// The expected values are what kube-apiserver 1.34 returns after `kubectl create`.
#[test]
fn null_in_a_map_is_the_zero_value() {
    let cluster = EmbeddedServer::with("");
    let secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  labels:\n    a:\ndata:\n  k:\n";
    let secret = round_trip(&cluster, secret);
    assert_eq!(secret["metadata"]["labels"], json!({"a": ""}));
    assert_eq!(secret["data"], json!({"k": ""}));
    let quota = "{apiVersion: v1, kind: ResourceQuota, spec: {hard: {cpu: null}}}";
    assert_eq!(round_trip(&cluster, quota)["spec"]["hard"], json!({"cpu": "0"}));
}

#[test]
fn encoded_secret_is_reported_as_unencrypted() {
    let cluster = EmbeddedServer::with("");
    let encode = |kind| {
        let metadata = "metadata: {name: a, namespace: b, uid: c}";
        format!("echo '{{apiVersion: v1, kind: {kind}, {metadata}}}' | ekctl k8s encode 2>&1 > out")
    };
    assert!(cluster.ok(&encode("Secret")).contains("warning: the Secret is not encrypted\n"));
    assert_eq!(cluster.ok(&encode("ConfigMap")), BYPASS);
}

#[test]
fn custom_resources_and_their_definitions_are_stored_as_json() {
    let cluster = EmbeddedServer::with("");
    let schema = json!({"items": [{}], "additionalProperties": {"maximum": 1.5}});
    let spec = json!({"versions": [{"schema": {"openAPIV3Schema": schema}}]});
    for (api_version, kind) in
        [("example.com/v1", "Widget"), ("apiextensions.k8s.io/v1", "CustomResourceDefinition")]
    {
        let object = json!({"apiVersion": api_version, "kind": kind, "spec": spec, "metadata": {}});
        assert_eq!(
            cluster.ok(&format!("echo '{object}' | ekctl k8s encode")),
            format!("{object}\n")
        );
    }
}

#[test]
fn invalid_input_is_rejected_with_its_path() {
    let cluster = EmbeddedServer::with("");
    let pod = |rest: &str| format!("{{apiVersion: v1, kind: Pod, {rest}}}");
    let secret = |rest: &str| format!("{{apiVersion: v1, kind: Secret, {rest}}}");
    for (text, message) in [
        (pod("spec: {containers: [{imag: a}]}"), "spec.containers[0].imag: unknown field"),
        (pod("spec: {volumes: [{VolumeSource: {}}]}"), "spec.volumes[0].VolumeSource: unknown"),
        (pod("spec: {kind: Pod}"), "spec.kind: unknown field"),
        (pod("spec: {priority: .inf}"), "not a finite number"),
        (pod("'#42': 1"), "#42: unknown field"),
        (pod("spec: {priority: 2147483648}"), "spec.priority: expected a 32-bit integer"),
        (pod("spec: {hostPID: 'true'}"), "spec.hostPID: expected true or false, found a string"),
        (pod("spec: {containers: {}}"), "spec.containers: expected a list, found a map"),
        (pod("spec: {containers: [null]}"), "spec.containers[0]: expected a map, found null"),
        (pod("spec: {overhead: {cpu: 1GB}}"), "spec.overhead.cpu: expected a quantity"),
        (pod("spec: {overhead: {cpu: ''}}"), "spec.overhead.cpu: expected a quantity"),
        (
            pod("metadata: {labels: {a.b/c: 1.10}}"),
            r#"metadata.labels["a.b/c"]: expected a string"#,
        ),
        (pod("status: {startTime: '2030-01-01T00:00:00.5Z'}"), "status.startTime: expected a time"),
        (secret("data: {a: hunter2}"), "data.a: expected base64"),
        (secret("data: {a: [hunter2}"), "invalid YAML"),
        (secret("data: {a: <masked>}"), "data.a: the value is masked"),
        (
            secret("metadata: {annotations: {a: '<masked, changed>'}}"),
            "annotations.a: the value is masked",
        ),
        (pod("spec: {}, spec: {}"), "duplicate mapping key `spec` is not allowed here"),
        ("{apiVersion: v1, kind: List, items: []}".into(), "expected one object, found a List"),
        (r#"{"kind": "Pod", "kind": "Pod"}"#.into(), "duplicate field \"kind\""),
        (format!("{0}\n---\n{0}", pod("spec: {}")), "expected one object, found 2"),
        ("{apiVersion: apps/v1, kind: Pod}".into(), "unknown kind \"Pod\" in \"apps/v1\""),
        ("{apiVersion: networking.k8s.io/v9, kind: Ingress}".into(), "unknown kind"),
        ("{apiVersion: a.test/v1, kind: A, metadata: {nam: a}}".into(), "metadata.nam: unknown"),
        ("[1]".into(), "needs apiVersion and kind"),
        (String::new(), "the input is empty"),
    ] {
        fs::write(cluster.path("in"), &text).unwrap();
        let script =
            "ekutl k8s encode in 2> log || { code=$?; cat log >&2; grep hunter log; exit $code; }";
        assert_eq!(cluster.exits(&format!("set +e; {script}"), 3, message), "", "{text}");
    }
}

#[test]
fn edit_changes_a_protobuf_object_as_yaml() {
    let cluster = EmbeddedServer::with("");
    cluster.ok("ekutl export \"$FIXTURES\"/kubernetes/shop.db.gz --resource pv | ekctl import");
    let key = cluster.ok("ekctl get /registry/ --prefix --keys-only --limit 1");
    let key = key.trim();
    let read = || cluster.json(&format!("ekctl get {key} -w k8s-json"));
    let mut expected = read();
    assert_eq!(cluster.ok(&edit(&cluster, "echo '# comment' >> $1", key)), "No changes\n");
    for (script, code, message) in [
        ("echo 'typo: 1' >> $1", 3, "nothing was written: typo: unknown field"),
        ("sed -i 's/^  name: .*/  name: other/' $1", 3, "must keep its apiVersion, kind"),
    ] {
        cluster.exits(&edit(&cluster, script, key), code, message);
        assert!(cluster.ok("cat ekctl-edit-*/value.yaml; rm -r ekctl-edit-*").contains("spec:"));
    }
    assert_eq!(read(), expected);
    let remove = "sed -i '/^ *- kubernetes.io.pv-protection$/d' $1";
    assert_eq!(
        cluster.ok(&format!("{} 2>&1", edit(&cluster, remove, key))),
        format!("{BYPASS}OK\n")
    );
    expected["metadata"].as_object_mut().unwrap().remove("finalizers").unwrap();
    expected["metadata"]["resourceVersion"] = cluster.revision().to_string().into();
    assert_eq!(read(), expected);
    let interfere = format!("sed -i 's/^  uid: .*/  uid: x/' $1; ekctl put {key} theirs");
    cluster.exits(&edit(&cluster, &interfere, key), 7, "changed or deleted during the edit");
}

#[test]
fn route_is_checked_and_encoded_as_json() {
    let cluster = EmbeddedServer::with("");
    let route = serde_json::json!({
        "apiVersion": "route.openshift.io/v1",
        "kind": "Route",
        "metadata": {"name": "web", "namespace": "shop", "uid": "1"},
        "spec": {"host": "web.example.com"},
    });
    fs::write(cluster.path("route"), route.to_string()).unwrap();
    assert_eq!(cluster.json("ekctl k8s encode route"), route);
    let error = cluster.ok("! sed s/host/hots/ route | ekctl k8s encode 2>&1");
    assert!(error.contains("spec.hots: unknown field"), "{error}");
}

#[test]
fn edit_opens_every_openshift_kind() {
    let cluster = EmbeddedServer::with("");
    let rows = cluster.ok("gunzip < \"$FIXTURES\"/kubernetes/openshift.jsonl.gz");
    let rows = rows.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    for row in sweep::choose(rows, |row| [row["object"]["apiVersion"].to_string()]) {
        let value = BASE64_STANDARD.decode(row["value_b64"].as_str().unwrap()).unwrap();
        fs::write(cluster.path("value"), value).unwrap();
        let script = "ekctl put k < value; EDITOR=true ekctl edit k";
        assert_eq!(cluster.ok(script), "OK\nNo changes\n");
    }
}

#[test]
fn edit_keeps_ambiguous_strings_and_the_bytes_of_embedded_json() {
    let cluster = EmbeddedServer::with("");
    let texts =
        ["0644", "on", "y", "~", "null", "1e3", "1_000", "0x1F", ".inf", "<<", "a\n \n", "08"];
    let entry =
        |text: &str| field(2, &[field(1, text.as_bytes()), field(2, text.as_bytes())].concat());
    let document = field(2, &field(1, br#"{"z": 1.0, "a": "\u0026 &"}"#));
    for (api_version, kind, body) in [
        ("v1", "ConfigMap", texts.map(entry).concat()),
        ("apps/v1", "ControllerRevision", document),
    ] {
        fs::write(cluster.path("value"), stored(api_version, kind, &body)).unwrap();
        let mut expected =
            cluster.json("ekctl put k < value > /dev/null; ekctl k8s decode value -w json");
        cluster.ok(&edit(&cluster, r"sed -i 's/^  name: a$/&\n  uid: new/' $1", "k"));
        expected["metadata"]["uid"] = "new".into();
        assert_eq!(
            cluster.json("ekctl get k -w raw > value; ekctl k8s decode value -w json"),
            expected
        );
    }
    cluster.ok(r#"grep -aF '{"z": 1.0, "a": "\u0026 &"}' value > /dev/null"#);
}

#[test]
fn edit_refuses_an_object_that_it_cannot_write_back() {
    let cluster = EmbeddedServer::with("");
    let not_text = field(2, &[field(1, b"k"), field(2, b"\xff")].concat());
    for (value, message) in [
        (stored("v1", "ConfigMap", &field(99, b"new")), "unknown field #99 of core.v1.ConfigMap"),
        (stored("a.test/v1", "Widget", b""), "unknown kind"),
        (stored("v1", "ConfigMap", &not_text), "field data.k would not be written back"),
        (stored("v1", "ConfigMap", b"\xff"), "invalid protobuf"),
    ] {
        fs::write(cluster.path("value"), value).unwrap();
        cluster.ok("ekctl put k < value");
        assert_eq!(cluster.exits(&edit(&cluster, "echo opened", "k --force"), 1, message), "");
    }
}
