//! Decoding of unusual and damaged values, `k8s decode` and `k8s audit`.

use std::collections::BTreeSet;
use std::fs;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Value, json};

use super::harness::{KubernetesSandbox, gunzip, json_lines};

const SECRET: &str = "/registry/secrets/shop-gudido/rotated";

pub(super) fn field(number: u32, bytes: impl AsRef<[u8]>) -> Vec<u8> {
    let mut out = Vec::new();
    prost::encoding::bytes::encode(number, &bytes.as_ref().to_vec(), &mut out);
    out
}

/// A protobuf object named `a`.
pub(super) fn object(api_version: &str, kind: &str, fields: &[u8]) -> Vec<u8> {
    with_metadata(api_version, kind, &field(1, "a"), fields)
}

/// Like [`object`], with a namespace and a UID.
fn object_in(namespace: &str, api_version: &str, kind: &str, fields: &[u8]) -> Vec<u8> {
    let metadata = [field(1, "a"), field(3, namespace), field(5, "1")].concat();
    with_metadata(api_version, kind, &metadata, fields)
}

fn with_metadata(api_version: &str, kind: &str, metadata: &[u8], fields: &[u8]) -> Vec<u8> {
    let type_meta = [field(1, api_version), field(2, kind)].concat();
    let body = [&field(1, metadata), fields].concat();
    [b"k8s\0".to_vec(), field(1, type_meta), field(2, body)].concat()
}

/// Starts a server with these keys under `/registry/`.
pub(super) fn serving(pairs: &[(&str, Vec<u8>)]) -> KubernetesSandbox {
    let sandbox = KubernetesSandbox::with_ekd("");
    let lines = pairs.iter().map(|(key, value)| {
        let (key, value) = (format!("/registry/{key}"), BASE64_STANDARD.encode(value));
        json!({"type": "key", "key": key, "value_b64": value}).to_string()
    });
    sandbox.pipe(&lines.collect::<Vec<_>>().join("\n"), "import --skip-checksum").ok();
    sandbox
}

fn column(audit: &Value, name: &str) -> Vec<Value> {
    audit["objects"].as_array().unwrap().iter().map(|entry| entry[name].clone()).collect()
}

#[test]
fn openshift_objects_equal_the_json_of_their_go_types() {
    let rows = json_lines(str::from_utf8(&gunzip("kubernetes/openshift.jsonl.gz")).unwrap());
    let value = |row: &Value| BASE64_STANDARD.decode(row["value_b64"].as_str().unwrap()).unwrap();
    let pairs: Vec<_> = rows.iter().map(|row| (row["key"].as_str().unwrap(), value(row))).collect();
    let run = serving(&pairs).ctl("get / --prefix -w k8s-json");
    assert_eq!(run.stderr, "");
    let objects = json_lines(&run.ok());
    assert_eq!(objects.len(), 118);
    for (mut found, row) in objects.into_iter().zip(&rows) {
        found["metadata"].as_object_mut().unwrap().remove("resourceVersion");
        assert_eq!(found, row["object"], "{}", row["key"]);
    }
}

#[test]
fn unknown_fields_are_numbered_and_masked_in_secrets() {
    let nested = [field(1, "green"), field(1, "blue"), vec![0x10, 7], field(3, [0xff])].concat();
    let sandbox = serving(&[
        ("pods/n/a", object("v1", "Pod", &field(90, &nested))),
        ("secrets/n/kind", object("v1", "Secreu", &field(2, &nested))),
        ("secrets/n/tag", object("v1", "Secret", &field(10, &nested))),
        ("secrets/n/version", object("w1", "Secret", &field(2, &nested))),
    ]);
    let pod = sandbox.ctl("get /registry/pods/n/a -w k8s-json").warns("unknown field #90").json();
    assert_eq!(pod["#90"], json!({"#1": ["green", "blue"], "#2": 7, "#3": {"base64": "/w=="}}));
    let secrets = sandbox.ctl("get /registry/secrets/ --prefix -w k8s-json").ok();
    assert!(secrets.matches("<masked>").count() == 3 && !secrets.contains("green"), "{secrets}");
}

#[test]
fn every_damaged_object_is_named() {
    let pod = |spec: &[u8]| object_in("n", "v1", "Pod", &field(2, spec));
    let sandbox = serving(&[
        ("pods/n/a", pod(b"\x42\0")),
        ("pods/n/kind", object("v1", "Poe", b"")),
        ("pods/n/magic", [b"k8s\x01", &pod(b"")[4..]].concat()),
        ("pods/n/map-key", pod(&field(7, b"\x08\0"))),
        ("pods/n/one", pod(b"\x40\0")),
        ("pods/n/two", pod(b"\x40\0")),
        ("pods/n/yaml", b"apiVersion: v1\nkind: Pod\n".to_vec()),
    ]);
    let keys = ["kind", "magic", "map-key", "one", "two", "yaml"]
        .map(|name| format!("/registry/pods/n/{name}"));
    let warnings = sandbox.ctl("get / --prefix -w k8s-json").exits(0).stderr;
    assert!(
        keys[..5].iter().all(|key| warnings.contains(key)) && !warnings.contains("newer"),
        "{warnings}"
    );
    let audit = &json_lines(&sandbox.ctl("k8s audit -w json").exits(3).stdout)[0];
    assert_eq!(column(audit, "key"), keys);
    assert_eq!(column(audit, "state"), ["damaged"; 6]);
    sandbox.ctl("k8s audit --namespace other").exits(1).warns("found no Kubernetes objects");
}

/// kube-apiserver 1.34 rejects such a value, or returns an object with the wrong name.
#[test]
fn an_object_that_decodes_can_be_damaged() {
    let text = |namespace: &str, api_version: &str, kind: &str, mut object: Value| {
        (object["apiVersion"], object["kind"]) = (api_version.into(), kind.into());
        object["metadata"]["name"] = "a".into();
        object["metadata"]["namespace"] = namespace.into();
        object["metadata"]["uid"] = "1".into();
        object.to_string().into_bytes()
    };
    let quota = |namespace, size| {
        let hard = field(1, [field(1, "memory"), field(2, field(1, size))].concat());
        object_in(namespace, "v1", "ResourceQuota", &field(2, hard))
    };
    let damaged = [
        ("a.test/toys/group/a", text("group", "b.test/v1", "Toy", json!({}))),
        (
            "a.test/toys/label/a",
            text("label", "a.test/v1", "Toy", json!({"metadata": {"labels": {"a": 1}}})),
        ),
        ("configmaps/n/copy", object_in("n", "v1", "ConfigMap", b"")),
        ("configmaps/other/a", text("n", "v1", "ConfigMap", json!({}))),
        ("configmaps/truncated/a", object("v1", "ConfigMap", b"")[..21].to_vec()),
        ("configmaps/version/a", object_in("version", "w1", "ConfigMap", b"")),
        ("pods/kind/a", object_in("kind", "v1", "ConfigMap", b"")),
        (
            "pods/type/a",
            text("type", "v1", "Pod", json!({"spec": {"containers": [{"args": [1]}]}})),
        ),
        ("resourcequotas/quantity/a", quota("quantity", "17Gj")),
        ("secrets/masked/a", text("masked", "v1", "Secret", json!({"data": {"a": "<masked>"}}))),
        ("secrets/provider/a", b"k8s:enc:aescbd:v1:key1:".to_vec()),
    ];
    let healthy = [
        ("masterleases/10.0.0.1", object("v1", "Endpoints", b"")),
        ("pods/n/a", text("n", "v1", "Pod", json!({"spec": {"containers": [{"args": ["1"]}]}}))),
        ("resourcequotas/n/a", quota("n", "17Gi")),
    ];
    let sandbox = serving(&[&damaged[..], &healthy].concat());
    let audit = &json_lines(&sandbox.ctl("k8s audit -w json").exits(3).stdout)[0];
    assert_eq!(column(audit, "key"), damaged.map(|(key, _)| format!("/registry/{key}")));
    assert_eq!(column(audit, "state"), ["damaged"; 11]);
    sandbox.ctl("k8s manifests --show-secrets").exits(1).warns("cannot decode 11 objects");
}

#[test]
fn audit_applies_the_configuration_by_resource() {
    let sandbox = KubernetesSandbox::new();
    let keys = sandbox.read("keys.yaml");
    let rejected = |from: &str, to: &str| {
        fs::write(sandbox.path("new.yaml"), keys.replacen(from, to, 1)).unwrap();
        let run = sandbox.utl("k8s audit --encryption-config new.yaml k8s.db -w json");
        let audit = &json_lines(&run.stdout)[0];
        let entries = audit["objects"].as_array().unwrap().iter();
        let rejected: BTreeSet<_> = entries
            .filter(|entry| entry["state"] == "undecryptable")
            .map(|entry| {
                let resource = entry["key"].as_str().unwrap().split('/').nth(2).unwrap();
                let state = if entry["encryption"].is_null() { "plain" } else { "encrypted" };
                format!("{state} {resource}")
            })
            .collect();
        run.exits(if rejected.is_empty() { 0 } else { 3 });
        Vec::from_iter(rejected).join(", ")
    };
    assert_eq!(rejected("  - identity: {}\n", ""), "plain secrets");
    assert_eq!(rejected("- secrets", "- configmaps"), "encrypted secrets");
    assert_eq!(rejected("- secrets", "- '*.'"), "");
    assert_eq!(rejected("*.batch", "cronjobs.batch"), "encrypted jobs");
    assert_eq!(rejected("*.batch", "*.*"), "");
    assert_eq!(rejected("*.batch", "jobs.batch"), "");
}

#[test]
fn audit_names_the_key_of_each_secret() {
    let rotated = "key-2026-03-04T05:06:07+01:00";
    // The random bytes after the name can look like more of it.
    let encrypted =
        |header: &str| [format!("k8s:enc:{header}:x:").as_bytes(), &[0x80; 30]].concat();
    let sandbox = serving(&[
        ("secrets/n/a", encrypted("aescbc:v1:team:one")),
        ("secrets/n/b", encrypted(&format!("secretbox:v1:{rotated}"))),
        ("secrets/n/c", encrypted("aesgcm:v1:key1")),
        ("secrets/n/d", [b"k8s:enc:kms:v2:vault:".to_vec(), field(1, "x"), field(2, "7")].concat()),
        ("secrets/o/a", object_in("o", "v1", "Secret", b"")),
    ]);
    assert_eq!(
        column(&sandbox.ctl("k8s audit -w json").json(), "encryption"),
        [
            json!({"provider": "aescbc", "name": "team:one"}),
            json!({"provider": "secretbox", "name": rotated}),
            json!({"provider": "aesgcm", "name": "key1"}),
            json!({"provider": "kms", "name": "vault", "key_id": "7"}),
            Value::Null,
        ]
    );
    sandbox.ctl("get /registry/secrets/n/b -w k8s-json").warns(&format!("key {rotated};"));
    let text = sandbox.ctl("k8s audit --encryption-config keys.yaml").exits(3).stdout;
    let summary = "1 Secret without encryption\n\
                   5 objects: 0 damaged, 3 undecryptable, 0 partly decoded, 1 encrypted and not checked\n";
    assert!(text.ends_with(summary), "{text}");
    let healthy = sandbox.utl("k8s audit --encryption-config keys.yaml k8s.db").ok();
    assert!(
        healthy.contains("0 damaged, 0 undecryptable, 0 partly decoded, 0 encrypted"),
        "{healthy}"
    );
}

#[test]
fn configurations_are_read_as_the_api_server_reads_them() {
    let sandbox = KubernetesSandbox::new();
    let text = sandbox.read("keys.yaml");
    for form in [
        format!("---\n{text}---\n").into_bytes(),
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        text.replace("HNMI=", "HNMJ=").into_bytes(),
    ] {
        fs::write(sandbox.path("form.yaml"), form).unwrap();
        let line = format!("get {SECRET} k8s.db -w k8s-json --encryption-config form.yaml");
        assert_eq!(sandbox.utl(&line).json()["kind"], "Secret");
    }
}

#[test]
fn decode_reads_each_form_of_a_value() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let data = field(2, [field(1, "file"), field(2, "\tlisten 80;\n")].concat());
    let value = String::from_utf8(object("v1", "ConfigMap", &data)).unwrap();
    // kubectl rejects a literal block that starts with a tab.
    let expected = "---\napiVersion: v1\ndata:\n  file: \"\\tlisten 80;\\n\"\nkind: ConfigMap\nmetadata:\n  name: a\n";
    for form in [
        format!("{value}\n"),
        format!("/registry/configmaps/n/a\n{value}\n"),
        BASE64_STANDARD.encode(&value) + "\r\n",
        hex::encode(&value),
        value.clone(),
    ] {
        assert_eq!(sandbox.pipe(&form, "k8s decode").ok(), expected);
    }
    sandbox.pipe(&value[..30], "k8s decode").exits(1).warns("invalid protobuf");
    sandbox.utl("k8s decode").exits(1).warns("the input is empty");
    fs::write(sandbox.path("secret"), object("v1", "Secret", &data)).unwrap();
    assert_eq!(sandbox.utl("k8s decode secret -w json").json()["data"]["file"], "<masked>");
}
