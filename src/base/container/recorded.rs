//! Loads the replies in `tests/fixtures/containers` for unit tests.

use std::fs;

use serde::de::DeserializeOwned;

use super::pods::manifest::StatefulSet;
use super::{Container, Engine, Pod, reply};

pub(crate) const ENGINES: [&str; 4] = ["docker-20", "docker-28", "podman-4", "podman-5"];

/// Parses each line of a file.
pub(super) fn replies<T: DeserializeOwned>(file: &str) -> Vec<T> {
    let path = format!("{}/tests/fixtures/containers/{file}", env!("CARGO_MANIFEST_DIR"));
    let parse = |line| reply::parse(serde_json::from_str(line).unwrap()).expect(file);
    let text = fs::read_to_string(path).unwrap();
    text.lines().map(parse).collect()
}

pub(crate) fn container(engine: &str, name: &str) -> Container {
    let all = replies(&format!("{engine}/containers.jsonl")).into_iter();
    all.filter_map(|it| Container::new(&Engine::default(), it)).find(|it| it.name == name).unwrap()
}

/// Returns the Pod whose name starts with `prefix`.
pub(crate) fn pod(prefix: &str) -> Pod {
    let all = replies("kubectl/pods.jsonl").into_iter();
    all.filter_map(|it| Pod::default().with(it)).find(|it| it.name.starts_with(prefix)).unwrap()
}

pub(crate) fn stateful_set() -> StatefulSet {
    replies("kubectl/statefulset.json").remove(0)
}
