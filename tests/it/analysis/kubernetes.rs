//! Compares decoded objects with the answers of a real API server.

use std::collections::HashMap;

use serde_json::{Value, json};

use super::harness::{KubernetesSandbox, gunzip, json_lines};
use crate::support::sandbox::Outcome;
use crate::support::sweep;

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

#[test]
fn many_objects_and_their_warnings_keep_the_key_order() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let key = |number| format!("/registry/configmaps/a/{number:04}");
    let is_damaged = |number: &usize| number % 50 == 49;
    let value = |number| {
        if is_damaged(&number) {
            return "{".to_owned();
        }
        let metadata = json!({"name": format!("{number:04}"), "namespace": "a"});
        let data = json!({"text": "x".repeat(number % 7 * 100)});
        json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})
            .to_string()
    };
    sandbox.fill((0..1000).map(|number| (key(number), value(number))));
    sandbox.ctl("snapshot save many.db").ok();
    let (damaged, sound): (Vec<_>, Vec<_>) = (0..1000).partition(is_damaged);
    let names = |outcome: &Outcome| -> Vec<usize> {
        let name = |object: &Value| object["metadata"]["name"].as_str()?.parse().ok();
        outcome.json_lines().iter().filter_map(name).collect()
    };
    let both = |line: &str| [sandbox.ctl(line), sandbox.utl(&format!("{line} many.db"))];
    let selections = ["/registry/ --prefix", "--namespace a"];
    for keys in sweep::last_or_all(selections) {
        for outcome in both(&format!("get {keys} -w k8s-json")) {
            assert_eq!(names(&outcome), sound);
            let warned = outcome.stderr.lines().map(|line| line.split(": ").nth(1).unwrap());
            assert!(warned.eq(damaged.iter().map(|it| key(*it))), "{}", outcome.stderr);
        }
    }
    for outcome in both("k8s manifests --namespace a --skip-unreadable -w k8s-json") {
        assert_eq!(names(&outcome), sound);
    }
    let lines = sound.iter().map(|it| format!("{}:metadata.name: {it:04}\n", key(*it)));
    let lines: String = lines.collect();
    for outcome in both("grep ^metadata.(name):") {
        assert_eq!(outcome.warns("could not search the value of 20 keys").ok(), lines);
    }
    // A search that ends early does not report the damage that its workers have read ahead.
    assert_eq!(sandbox.ctl("grep ConfigMap --strict -c -m 49").ok(), "49\n");
}
