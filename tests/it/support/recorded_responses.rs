//! Compares a key space with the responses that etcdctl recorded as JSON.

use std::ops::ControlFlow;
use std::path::PathBuf;

use etcdkit::testing::store::{KeyRange, StoreView};
use serde_json::Value;

use super::fixtures;

pub(crate) fn number(value: &Value) -> i64 {
    value.as_i64().or_else(|| value.as_str().and_then(|text| text.parse().ok())).unwrap_or(0)
}

pub(crate) fn base64(text: &str) -> Vec<u8> {
    etcdkit::testing::pb::base64::decode(text).unwrap()
}

/// Checks `view` against the recorded responses of a restarted etcd and the acknowledged writes.
pub(crate) fn holds(view: &StoreView, answers: &dyn Fn(&str) -> Option<String>, name: &str) {
    let json = |file: &str| -> Value {
        serde_json::from_str(&answers(file).unwrap_or_else(|| panic!("{name}: no {file}"))).unwrap()
    };
    let all = json("get-all.json");
    assert_eq!(view.revision(), number(&all["header"]["revision"]), "{name}");
    let mut kvs = all["kvs"].as_array().unwrap().iter();
    // `get '' --from-key` starts at the key `\0`.
    let answer = view
        .range(KeyRange::new(b"\0", b"\0"), 0, 0, |found| {
            let kv = kvs.next().unwrap_or_else(|| panic!("{name}: more keys than the server has"));
            let field = |field: &str| number(&kv[field]);
            found.record(|record| {
                assert_eq!(record.key, base64(kv["key"].as_str().unwrap()), "{name}");
                let value = kv["value"].as_str().map(base64).unwrap_or_default();
                assert!(record.value == value, "{name}: value of {:?}", record.key);
                assert_eq!(record.create, field("create_revision"), "{name}");
                assert_eq!(record.modified, field("mod_revision"), "{name}");
                assert_eq!(record.version, field("version"), "{name}");
                assert_eq!(record.lease, field("lease"), "{name}");
            })?;
            Ok(ControlFlow::Continue(()))
        })
        .unwrap();
    assert_eq!(kvs.next(), None, "{name}");
    assert_eq!(answer.count as i64, number(&all["count"]), "{name}");
    let hash = json("hashkv.json");
    let hash = &hash[0]["HashKV"];
    let (sum, at) = view.hash_kv(number(&hash["hash_revision"])).unwrap();
    assert_eq!(i64::from(sum), number(&hash["hash"]), "{name}: HashKV at {at}");
    for line in answers("acknowledged.txt").unwrap_or_default().lines() {
        let (key, value) = line.split_once(['\t', ' ']).unwrap_or((line, ""));
        let found = view.get(key.as_bytes(), 0, |bytes| {
            let record = etcdkit::mvcc::KeyValue::decode(bytes).unwrap();
            String::from_utf8_lossy(record.value).into_owned()
        });
        let found = found.unwrap().unwrap_or_else(|| panic!("{name}: {key} was acknowledged"));
        assert!(value.contains(&found) || found.contains(value), "{name}: {line}: {found}");
    }
}

/// Returns a killed server's directory, and a reader for that server's responses after a restart.
pub(crate) fn killed(version: &str) -> (PathBuf, impl Fn(&str) -> Option<String>) {
    let dir = fixtures::fixture("");
    let dir = dir.join(format!("killed-{version}"));
    let answers = dir.clone();
    (dir, move |file: &str| std::fs::read_to_string(answers.join(file)).ok())
}
