//! Converts etcd's JSON from [`Encoding::Etcd`] to [`Encoding::Plain`].
//!
//! etcd's JSON has no types for bytes and IDs, so the name of a member decides. Our own documents
//! do not follow these rules: see [`super::report`] and [`super::json::JsonObject`].

use std::io::{self, Write};

use serde_json::{Map, Value};

use super::{OutputOptions, yaml};
use crate::pb::json_encoding::Encoding;

/// The JSON members that hold base64, or a list of base64 strings.
const BYTES: [&str; 4] = ["key", "value", "range_end", "keys"];
const IDS: [&str; 7] =
    ["cluster_id", "member_id", "leader", "lease", "lease_id", "id", "target_id"];
/// The JSON members that hold a response's main list. NDJSON has one line per item.
const LISTS: [&str; 6] = ["kvs", "members", "leases", "events", "alarms", "perm"];

/// Converts etcdctl's JSON to the readable form that NDJSON and YAML use.
pub(super) fn plain(json: &[u8], output: &OutputOptions) -> io::Result<Value> {
    let value = serde_json::from_slice(json).map_err(io::Error::other)?;
    Ok(of_value(value, output.keys_only))
}

/// Converts a part of etcd's JSON. With `keys_only`, a pair gets no empty value.
pub(crate) fn of_value(value: Value, keys_only: bool) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(|item| of_value(item, keys_only)).collect(),
        Value::Object(members) => Value::Object(of_members(members, keys_only)),
        other => other,
    }
}

fn of_members(members: Map<String, Value>, keys_only: bool) -> Map<String, Value> {
    let is_pair = members.contains_key("create_revision") || members.contains_key("mod_revision");
    let is_event = members.contains_key("kv");
    let mut out = Map::new();
    if is_event {
        let kind = if members.contains_key("type") { "DELETE" } else { "PUT" };
        out.insert("type".to_owned(), kind.into());
    }
    for (name, value) in members {
        let name = Encoding::Plain.name(&name).into_owned();
        match (name.as_str(), value) {
            ("type", Value::Number(_)) if is_event => {}
            (bytes, Value::String(text)) if BYTES.contains(&bytes) => {
                let (name, text) = text_or_base64(&name, text);
                out.insert(name, text.into());
            }
            (bytes, Value::Array(items))
                if BYTES.contains(&bytes) && items.iter().all(Value::is_string) =>
            {
                let (name, items) = all_text_or_base64(&name, items);
                out.insert(name, items);
            }
            (id, Value::Number(number)) if IDS.contains(&id) => {
                out.insert(name, hex(&number).into());
            }
            ("alarm", Value::Number(number)) => {
                let alarm = match number.as_i64() {
                    Some(1) => "NOSPACE".into(),
                    Some(2) => "CORRUPT".into(),
                    _ => Value::Number(number),
                };
                out.insert(name, alarm);
            }
            ("compact_revision", Value::Number(number)) if number.as_i64() == Some(0) => {}
            ("cancel_reason" | "error", Value::String(text)) if text.is_empty() => {}
            ("canceled" | "created", Value::Bool(false)) => {}
            ("events" | "keys", Value::Null) => {}
            (_, value) => {
                out.insert(name, of_value(value, keys_only));
            }
        }
    }
    // etcd's JSON omits an empty value, so add it back.
    let has_value = is_pair && !keys_only;
    if has_value && !out.contains_key("value") && !out.contains_key("value_b64") {
        out.insert("value".to_owned(), "".into());
    }
    out
}

/// Returns the name and the value of a member that holds bytes.
pub(super) fn text_or_base64(name: &str, base64: String) -> (String, String) {
    match super::decode_base64(&base64).map(String::from_utf8) {
        Some(Ok(text)) => (name.to_owned(), text),
        _ => (format!("{name}_b64"), base64),
    }
}

/// Decodes a list of base64 strings, but only if every item is valid UTF-8.
fn all_text_or_base64(name: &str, items: Vec<Value>) -> (String, Value) {
    let decoded: Option<Vec<Value>> = items
        .iter()
        .map(|item| {
            let bytes = super::decode_base64(item.as_str()?)?;
            String::from_utf8(bytes).ok().map(Value::from)
        })
        .collect();
    match decoded {
        Some(items) => (name.to_owned(), items.into()),
        None => (format!("{name}_b64"), items.into()),
    }
}

fn hex(number: &serde_json::Number) -> String {
    match (number.as_u64(), number.as_i64()) {
        (Some(id), _) => format!("{id:x}"),
        (None, Some(id)) => format!("{:x}", id.cast_unsigned()),
        _ => number.to_string(),
    }
}

/// Writes one line per item of the response's list. A response without a list is one line, unless
/// `is_list` is set and it has only a header.
pub(super) fn write_lines(value: Value, is_list: bool, out: &mut dyn Write) -> io::Result<()> {
    let line = |value: &Value, out: &mut dyn Write| writeln!(out, "{value}");
    match value {
        Value::Null => Ok(()),
        Value::Array(items) => items.iter().try_for_each(|item| line(item, out)),
        Value::Object(mut members) => {
            let list = LISTS.iter().find_map(|name| match members.get_mut(*name) {
                Some(Value::Array(items)) => Some(std::mem::take(items)),
                _ => None,
            });
            match list {
                Some(items) => items.iter().try_for_each(|item| line(item, out)),
                None if is_list && is_header_alone(&members) => Ok(()),
                None => line(&Value::Object(members), out),
            }
        }
        other => line(&other, out),
    }
}

fn is_header_alone(members: &Map<String, Value>) -> bool {
    members.len() == 1 && members.get("header").is_some_and(|h| h.get("revision").is_some())
}

pub(super) fn write_yaml(value: &Value, out: &mut dyn Write) -> io::Result<()> {
    write!(out, "---\n{}", yaml::to_compact_string(value)?)
}

/// Writes one item of an unindented YAML list.
pub(super) fn write_yaml_item(value: Value, out: &mut dyn Write) -> io::Result<()> {
    out.write_all(yaml::to_compact_string(&vec![value])?.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::super::{OutputFormat, OutputOptions, Show};
    use super::*;
    use crate::pb::etcdserverpb::{
        AlarmResponse, DeleteRangeResponse, LeaseLeasesResponse, Member, MemberListResponse,
        PutResponse, RangeResponse, ResponseHeader, WatchResponse,
    };
    use crate::pb::mvccpb::KeyValue;

    fn shown<T: Show>(format: OutputFormat, answer: &T) -> String {
        let mut out = Vec::new();
        let output = OutputOptions::of(format);
        output.show(answer, &mut out).unwrap();
        String::from_utf8(out).unwrap()
    }

    fn range(pairs: &[(&[u8], &[u8], i64)]) -> RangeResponse {
        let pair = |(key, value, lease): &(&[u8], &[u8], i64)| KeyValue {
            key: key.to_vec().into(),
            value: value.to_vec().into(),
            lease: *lease,
            create_revision: 2,
            mod_revision: 3,
            version: 1,
        };
        let header =
            ResponseHeader { cluster_id: u64::MAX, member_id: 1, revision: 9, raft_term: 2 };
        RangeResponse {
            header: Some(header),
            kvs: pairs.iter().map(pair).collect(),
            more: false,
            count: pairs.len() as i64,
        }
    }

    #[test]
    fn ndjson_has_one_line_per_key() {
        let answer = range(&[(b"foo", b"b\"ar\n", 0x694d_5765_fc71_500b), (b"\xff", b"", 0)]);
        assert_eq!(
            shown(OutputFormat::Ndjson, &answer),
            "{\"key\":\"foo\",\"create_revision\":2,\"mod_revision\":3,\"version\":1,\
             \"value\":\"b\\\"ar\\n\",\"lease\":\"694d5765fc71500b\"}\n\
             {\"key_b64\":\"/w==\",\"create_revision\":2,\"mod_revision\":3,\"version\":1,\
             \"value\":\"\"}\n"
        );
        assert_eq!(shown(OutputFormat::Ndjson, &range(&[])), "");
        // A response that is not a list prints a line even if it has only a header.
        let header = range(&[]).header;
        let put = PutResponse { header, prev_kv: None };
        let line = "{\"header\":{\"cluster_id\":\"ffffffffffffffff\",\"member_id\":\"1\",\"revision\":9,\"raft_term\":2}}\n";
        assert_eq!(shown(OutputFormat::Ndjson, &put), line);
        assert_eq!(
            shown(OutputFormat::Ndjson, &DeleteRangeResponse { header, ..Default::default() }),
            line
        );
        for list in [
            shown(OutputFormat::Ndjson, &LeaseLeasesResponse { header, leases: Vec::new() }),
            shown(OutputFormat::Ndjson, &AlarmResponse { header, alarms: Vec::new() }),
            shown(OutputFormat::Ndjson, &WatchResponse { header, ..Default::default() }),
        ] {
            assert_eq!(list, "");
        }
    }

    #[test]
    fn keys_only_omits_the_value() {
        let answer = range(&[(b"foo", b"", 0)]);
        let mut out = Vec::new();
        OutputOptions { keys_only: true, ..OutputOptions::of(OutputFormat::Ndjson) }
            .show(&answer, &mut out)
            .unwrap();
        assert_eq!(
            out,
            b"{\"key\":\"foo\",\"create_revision\":2,\"mod_revision\":3,\"version\":1}\n"
        );
    }

    #[test]
    fn yaml_is_readable_and_round_trips() {
        let answer = range(&[(b"/a/b", b"true", 5), (b"k: #", b"", 0)]);
        let text = shown(OutputFormat::Yaml, &answer);
        assert_eq!(
            text,
            "---\nheader:\n  cluster_id: \"ffffffffffffffff\"\n  member_id: \"1\"\n  revision: 9\n  \
             raft_term: 2\nkvs:\n- key: /a/b\n  create_revision: 2\n  mod_revision: 3\n  version: 1\n  \
             value: \"true\"\n  lease: \"5\"\n- key: \"k: #\"\n  create_revision: 2\n  mod_revision: 3\n  \
             version: 1\n  value: \"\"\ncount: 2\n"
                .replace("\"ffffffffffffffff\"", "ffffffffffffffff")
        );
        let read: Value = crate::cmd::config::yaml(&text).unwrap();
        assert_eq!(read["kvs"][1]["key"], "k: #");
        assert_eq!(read["header"]["revision"], 9);
        assert_eq!(read["kvs"][0]["value"], "true");
    }

    #[test]
    fn ids_are_hex() {
        let member = Member { id: u64::MAX, name: "m".to_owned(), ..Member::default() };
        let answer = MemberListResponse { header: None, members: vec![member] };
        let text = shown(OutputFormat::Ndjson, &answer);
        assert_eq!(text, "{\"id\":\"ffffffffffffffff\",\"name\":\"m\"}\n");
    }

    #[test]
    fn ambiguous_yaml_strings_are_quoted() {
        for (text, yaml) in [
            ("plain/path-1.x", "plain/path-1.x"),
            ("yes", "\"yes\""),
            ("Null", "\"Null\""),
            ("12", "\"12\""),
            ("1e5", "\"1e5\""),
            ("e5", "e5"),
            ("-x", "-x"),
            ("", "\"\""),
            ("a: b", "\"a: b\""),
            ("\u{85}", "\"\\N\""),
        ] {
            assert_eq!(yaml::to_compact_string(&text).unwrap(), format!("{yaml}\n"));
            let read: Value = crate::cmd::config::yaml(&format!("k: {yaml}\n")).unwrap();
            assert_eq!(read["k"], text, "{yaml}");
        }
    }
}
