//! Runs `ekutl logs`, and condenses its JSON into lines that are easy to compare.

use std::fs;

use serde_json::Value;

use crate::support::fixtures::read_fixture;
use crate::support::sandbox::{Outcome, run};

pub(super) const READY: &str = "ready to serve client requests";
pub(super) const WON: &str = "8e9e05c52164694d became leader at term 2";
pub(super) const SLOW_SYNC: &str = r#"slow fdatasync|"took":"9s""#;

/// Runs `ekutl logs` on new files.
pub(super) fn explain(files: &[(&str, impl AsRef<[u8]>)], flags: &[&str]) -> Outcome {
    let home = tempfile::tempdir().unwrap();
    let mut args = [&["logs"], flags].concat();
    for (name, content) in files {
        fs::write(home.path().join(name), content).unwrap();
        args.push(name);
    }
    run(home.path(), "ekutl", &args)
}

pub(super) fn report_of(files: &[(&str, impl AsRef<[u8]>)]) -> Value {
    explain(files, &["-w", "json"]).json()
}

pub(super) fn report(log: impl AsRef<[u8]>) -> Value {
    report_of(&[("etcd.log", log)])
}

/// Returns a recorded log, such as `3.5-disk/m1`.
pub(super) fn recorded(name: &str) -> String {
    let compressed = read_fixture(&format!("server-logs/{name}.log.zst"));
    String::from_utf8(zstd::decode_all(&compressed[..]).unwrap()).unwrap()
}

/// Joins the chosen fields of each item. Null is left out, and an end is shown without its time.
pub(super) fn rows(list: &Value, fields: &str) -> Vec<String> {
    let row = |item: &Value| {
        let cells = fields.split(' ').filter_map(|field| match item.get(field).expect(field) {
            Value::Null => None,
            _ if field == "ended" => Some(field.to_owned()),
            Value::String(text) => Some(text.clone()),
            other => Some(other.to_string()),
        });
        cells.collect::<Vec<_>>().join(" ")
    };
    list.as_array().unwrap().iter().map(row).collect()
}

/// Formats a record at this second of a day. `rest` is the message, and any fields after a `|`.
pub(super) fn zap(second: u32, level: &str, rest: &str) -> String {
    let (message, fields) = rest.split_once('|').unwrap_or((rest, r#""n":0"#));
    let time = format!("{:02}:{:02}:{:02}", second / 3600, second / 60 % 60, second % 60);
    format!(
        "{{\"level\":\"{level}\",\"ts\":\"2026-01-02T{time}.5Z\",\
         \"caller\":\"etcdserver/server.go:1\",\"msg\":\"{message}\",{fields}}}\n"
    )
}

/// Formats the record of a start. Each of the other `fields` follows a comma.
pub(super) fn start(second: u32, name: &str, fields: &str) -> String {
    zap(second, "info", &format!(r#"starting an etcd server|"name":"{name}"{fields}"#))
}

/// Formats a record that only shows the ID of its member.
pub(super) fn identify(second: u32, id: u32) -> String {
    zap(second, "info", &format!(r#"triggering snapshot|"local-member-id":"{id}""#))
}

/// Formats a whole run of the member `a`, which starts without data and logs `election`.
pub(super) fn bootstrap(second: u32, fields: &str, election: &str) -> String {
    let stop = r#"received signal; shutting down|"signal":"terminated""#;
    let records = ["starting local member", election, READY, stop].into_iter().zip(second + 1..);
    records.fold(start(second, "a", fields), |log, (text, at)| log + &zap(at, "info", text))
}
