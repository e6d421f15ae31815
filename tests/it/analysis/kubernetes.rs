//! Compares decoded objects with the answers of a real API server.

use std::collections::HashMap;

use serde_json::Value;

use super::harness::{KubernetesSandbox, gunzip, json_lines};

const REVEAL: &str = "--show-secrets --encryption-config keys.yaml";
const SECRET: &str = "/registry/secrets/shop-gudido/rotated";

/// Removes the masked paths, and makes 1.0 equal to 1.
fn normalize(value: &mut Value, path: &[Value], mask: &[Value]) {
    let child = |step: Value| [path, &[step]].concat();
    match value {
        Value::Object(members) => members.retain(|name, member| {
            let path = child(name.as_str().into());
            normalize(member, &path, mask);
            !mask.contains(&path.into())
        }),
        Value::Array(items) => {
            for (index, item) in items.iter_mut().enumerate() {
                normalize(item, &child(index.into()), mask);
            }
        }
        Value::Number(number) if number.as_f64().unwrap().abs() < 1e15 => {
            *value = number.as_f64().into();
        }
        _ => {}
    }
}

#[test]
fn objects_equal_the_api_servers_answers() {
    let sandbox = KubernetesSandbox::new();
    let mut objects = HashMap::new();
    let revision = |object: &Value| object["metadata"]["resourceVersion"].to_string();
    let live = sandbox.utl(&format!("get /registry/ --prefix k8s.db -w k8s-json {REVEAL}"));
    assert_eq!(live.stderr, "");
    objects.extend(json_lines(&live.ok()).into_iter().map(|object| (revision(&object), object)));
    let rows = json_lines(str::from_utf8(&gunzip("kubernetes/expected.jsonl.gz")).unwrap());
    assert_eq!(rows.len(), 291);
    for row in rows {
        let (key, mut expected) = (row["key"].as_str().unwrap(), row["object"].clone());
        if !objects.contains_key(&revision(&expected)) {
            let events = sandbox.utl(&format!("history {key} k8s.db -w k8s-json {REVEAL}")).ok();
            for event in json_lines(&events) {
                objects.insert(revision(&event["object"]), event["object"].clone());
            }
        }
        let mut found = objects[&revision(&expected)].clone();
        let mask = row["mask"].as_array().cloned().unwrap_or_default();
        normalize(&mut expected, &[], &mask);
        normalize(&mut found, &[], &mask);
        assert_eq!(found, expected, "{key} at {}", row["rev"]);
    }
}

#[test]
fn every_decoded_output_masks_secrets() {
    let sandbox = KubernetesSandbox::new();
    let secret = sandbox.utl(&format!("get {SECRET} k8s.db -w k8s-json {REVEAL}")).json();
    let values = secret["data"].as_object().unwrap().values().filter_map(Value::as_str);
    let data = values.max_by_key(|value| value.len()).unwrap();
    for line in [
        format!("get {SECRET} -w k8s-yaml"),
        format!("history {SECRET}"),
        format!("history {SECRET} --diff"),
        format!("history {SECRET} -w k8s-json"),
        format!("diff --rev-a 200 --prefix {SECRET} --values"),
        format!("diff --rev-a 200 --prefix {SECRET} --values -w json"),
    ] {
        let masked = sandbox.utl(&format!("{line} k8s.db --encryption-config keys.yaml")).stdout;
        assert!(masked.contains("<masked>") && !masked.contains(data), "{line}: {masked}");
        assert!(sandbox.utl(&format!("{line} k8s.db {REVEAL}")).stdout.contains(data), "{line}");
    }
}

#[test]
fn missing_and_wrong_keys_are_reported_once() {
    let sandbox = KubernetesSandbox::new();
    let line = format!("history {SECRET} k8s.db -w k8s-json");
    let run = sandbox.utl(&line);
    assert_eq!(run.stderr.matches("encrypted with aescbc key key2").count(), 1, "{run:?}");
    let events = json_lines(&run.ok());
    assert_eq!(events[0]["object"]["kind"], "Secret");
    assert!(events.last().unwrap()["object"]["error"].is_string());

    let wrong = sandbox.read("keys.yaml").replace("lH2U", "AAAA").replace('\n', "\r\n");
    std::fs::write(sandbox.path("wrong.yaml"), format!("\u{feff}{wrong}")).unwrap();
    let run = sandbox.utl(&format!("{line} --encryption-config wrong.yaml"));
    run.exits(0).warns("aescbc key key2 does not decrypt the value");
}

#[test]
fn configuration_errors_do_not_quote_keys() {
    let sandbox = KubernetesSandbox::new();
    let broken = sandbox.read("keys.yaml").replace("secret: lH2U", "secret: [lH2U");
    std::fs::write(sandbox.path("broken.yaml"), broken).unwrap();
    let run = sandbox.utl("history k k8s.db --encryption-config broken.yaml").exits(128);
    assert!(!run.warns("not a valid EncryptionConfiguration").stderr.contains("lH2U"));
}
