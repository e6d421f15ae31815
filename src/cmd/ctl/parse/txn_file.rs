//! Parses the YAML or JSON transaction of `txn --file`. [`EXAMPLE`] shows the format.

use bytes::Bytes;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::base::text::yaml::{DocumentPurpose, YamlEntry, quoted};
use crate::cmd::config;
use crate::cmd::ctl::commands::lease::lease_id;
use crate::cmd::output::decode_base64;
use crate::cmd::output::permission::prefix_end;
use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{
    Compare, DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
};

/// The description of the file format in `txn --help`.
pub(crate) const EXAMPLE: &str = "\
Format of --file:

  compare:                     # all must be true; op defaults to \"=\"
  - {key: lock, version: 0}    # or create, mod, value, lease
  - {key: count, op: \">\", mod: 41}    # op needs quotes
  success:
  - put: {key: lock, value: mine, lease: 694d5765fc71500b}
  - get: {key: config/, prefix: true}
  failure:
  - del: {key: stale/, prefix: true}
  - txn: {compare: [...], success: [...]}

For binary data, use key_b64, value_b64 and range_end_b64 with base64 text.";

/// YAML reads an unquoted `!=` as a tag, and `>` as the start of a text block.
const OPERATORS: &str = r#""=", "!=", ">" or "<" with the quotes"#;

/// The maximum depth of nested transactions in a file. etcd itself has no such limit.
const MAX_NESTING: usize = 16;

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Txn {
    compare: Vec<Comparison>,
    success: Vec<Op>,
    failure: Vec<Op>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Comparison {
    key: Option<String>,
    key_b64: Option<String>,
    range_end: Option<String>,
    range_end_b64: Option<String>,
    #[serde(default)]
    prefix: bool,
    op: Option<String>,
    version: Option<i64>,
    create: Option<i64>,
    #[serde(rename = "mod")]
    modified: Option<i64>,
    value: Option<String>,
    value_b64: Option<String>,
    lease: Option<String>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
enum Op {
    Put(Put),
    Get(Range),
    #[serde(alias = "del")]
    Delete(Range),
    Txn(Txn),
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Put {
    key: Option<String>,
    key_b64: Option<String>,
    value: Option<String>,
    value_b64: Option<String>,
    lease: Option<String>,
    #[serde(default)]
    prev_kv: bool,
    #[serde(default)]
    ignore_value: bool,
    #[serde(default)]
    ignore_lease: bool,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Range {
    key: Option<String>,
    key_b64: Option<String>,
    range_end: Option<String>,
    range_end_b64: Option<String>,
    #[serde(default)]
    prefix: bool,
    #[serde(default)]
    from_key: bool,
    #[serde(default)]
    limit: i64,
    #[serde(default)]
    rev: i64,
    #[serde(default)]
    keys_only: bool,
    #[serde(default)]
    count_only: bool,
    #[serde(default)]
    prev_kv: bool,
}

/// Returns the transaction and its warnings. A `null` gets one, and counts as an absent field.
pub(crate) fn parse(text: &str) -> Result<(TxnRequest, Vec<String>), String> {
    let empty_fields = config::check_yaml(text, DocumentPurpose::Transaction, 0)?;
    // A generated file has `null` for each field that it does not set. A typed `op: ~` or
    // `value: null` is meant as text.
    let is_json = serde_json::from_str::<IgnoredAny>(text).is_ok();
    let is_mistake = |YamlEntry { name, value }: &&YamlEntry| {
        let is_list = matches!(&name[..], b"compare" | b"success" | b"failure");
        value.is_blank() || is_list || (!is_json && matches!(&name[..], b"op" | b"value"))
    };
    if let Some(field) = empty_fields.iter().find(is_mistake) {
        // In `{value: a,b}`, the empty field `b` is the rest of a value.
        let unknown = config::unknown_field::<Txn>(text);
        return Err(unknown.unwrap_or_else(|| field.empty_error().with_line()));
    }
    let warning = |YamlEntry { name, value }: &YamlEntry| {
        value.error(format!("ignoring {}, because it is null", quoted(name))).with_line()
    };
    let txn: Txn = config::yaml(text)?;
    if txn.compare.is_empty() && txn.success.is_empty() && txn.failure.is_empty() {
        return Err("no transaction found; expected compare, success or failure".to_owned());
    }
    let request = txn.request(0)?;
    Ok((request, empty_fields.iter().map(warning).collect()))
}

/// Returns whether a deletion has an empty prefix, as an unset variable in a template leaves.
pub(crate) fn deletes_all_keys(txn: &TxnRequest) -> bool {
    txn.success.iter().chain(&txn.failure).any(|op| match &op.request {
        Some(Request::RequestDeleteRange(range)) => range.key == "\0" && range.range_end == "\0",
        Some(Request::RequestTxn(nested)) => deletes_all_keys(nested),
        _ => false,
    })
}

/// Returns a field that is given either as text or as base64.
fn bytes(
    name: &str,
    text: Option<String>,
    base64: Option<String>,
) -> Result<Option<Bytes>, String> {
    match (text, base64) {
        (Some(_), Some(_)) => Err(format!("{name} and {name}_b64 cannot be used together")),
        (Some(text), None) => Ok(Some(text.into())),
        (None, Some(base64)) => match decode_base64(&base64) {
            Some(bytes) => Ok(Some(bytes.into())),
            None => Err(format!("{name}_b64: {base64:?} is not base64")),
        },
        (None, None) => Ok(None),
    }
}

fn key(text: Option<String>, base64: Option<String>) -> Result<Bytes, String> {
    bytes("key", text, base64)?.ok_or_else(|| "a key is missing".to_owned())
}

/// Parses a lease ID. It is hexadecimal even if it looks like a YAML number.
fn lease(id: Option<String>) -> Result<i64, String> {
    let Some(text) = id else { return Ok(0) };
    lease_id(text.as_bytes()).map_err(|_| format!("lease: {text:?} is not a lease ID in hex"))
}

/// Returns the key and range end. An empty key with `prefix` or `from_key` selects all keys.
fn span(
    key: Bytes,
    end: Option<Bytes>,
    prefix: bool,
    from_key: bool,
) -> Result<(Bytes, Bytes), String> {
    let end = match (end, prefix, from_key) {
        (Some(end), false, false) => end,
        (None, true, false) => prefix_end(&key).into(),
        (None, false, true) => Bytes::from_static(b"\0"),
        (None, false, false) => Bytes::new(),
        _ => return Err("range_end, prefix and from_key cannot be used together".to_owned()),
    };
    let all = key.is_empty() && (prefix || from_key);
    Ok((if all { Bytes::from_static(b"\0") } else { key }, end))
}

impl Txn {
    fn request(self, depth: usize) -> Result<TxnRequest, String> {
        if depth > MAX_NESTING {
            return Err(format!("transactions are nested more than {MAX_NESTING} deep"));
        }
        let compare = self.compare.into_iter().enumerate().map(|(at, comparison)| {
            comparison.request().map_err(|error| format!("compare[{at}]: {error}"))
        });
        Ok(TxnRequest {
            compare: compare.collect::<Result<_, _>>()?,
            success: requests(self.success, "success", depth)?,
            failure: requests(self.failure, "failure", depth)?,
        })
    }
}

/// Converts the operations of the list `name`. An error says which of them is invalid.
fn requests(ops: Vec<Op>, name: &str, depth: usize) -> Result<Vec<RequestOp>, String> {
    let mut requests = Vec::new();
    for (at, op) in ops.into_iter().enumerate() {
        requests.push(op.request(depth).map_err(|error| format!("{name}[{at}]: {error}"))?);
    }
    Ok(requests)
}

impl Comparison {
    fn request(self) -> Result<Compare, String> {
        let key = key(self.key, self.key_b64)?;
        let range_end = bytes("range_end", self.range_end, self.range_end_b64)?;
        let (key, range_end) = span(key, range_end, self.prefix, false)?;
        let value = bytes("value", self.value, self.value_b64)?;
        let lease = self.lease.map(|id| lease(Some(id))).transpose()?;
        let mut targets = [
            self.version.map(|n| (CompareTarget::Version, TargetUnion::Version(n))),
            self.create.map(|n| (CompareTarget::Create, TargetUnion::CreateRevision(n))),
            self.modified.map(|n| (CompareTarget::Mod, TargetUnion::ModRevision(n))),
            value.map(|value| (CompareTarget::Value, TargetUnion::Value(value))),
            lease.map(|id| (CompareTarget::Lease, TargetUnion::Lease(id))),
        ]
        .into_iter()
        .flatten();
        let (Some((target, union)), None) = (targets.next(), targets.next()) else {
            return Err("set exactly one of version, create, mod, value and lease".to_owned());
        };
        let result = match self.op.as_deref() {
            None | Some("=" | "==") => CompareResult::Equal,
            Some("!=") => CompareResult::NotEqual,
            Some(">") => CompareResult::Greater,
            Some("<") => CompareResult::Less,
            Some(other) => {
                return Err(format!("op: {other:?} is not an operator; write {OPERATORS}"));
            }
        };
        Ok(Compare {
            result: result as i32,
            target: target as i32,
            key,
            range_end,
            target_union: Some(union),
        })
    }
}

impl Op {
    fn request(self, depth: usize) -> Result<RequestOp, String> {
        let request = match self {
            Self::Put(put) => {
                let value = bytes("value", put.value, put.value_b64)?;
                if value.is_none() && !put.ignore_value {
                    return Err("put: a value is missing".to_owned());
                }
                Request::RequestPut(PutRequest {
                    key: key(put.key, put.key_b64)?,
                    value: value.unwrap_or_default(),
                    lease: lease(put.lease)?,
                    prev_kv: put.prev_kv,
                    ignore_value: put.ignore_value,
                    ignore_lease: put.ignore_lease,
                })
            }
            Self::Get(range) => {
                if range.prev_kv {
                    return Err("get: prev_kv applies only to put and delete".to_owned());
                }
                let limit = range.limit;
                let revision = range.rev;
                let keys_only = range.keys_only;
                let count_only = range.count_only;
                let (key, range_end) = range.keys()?;
                Request::RequestRange(RangeRequest {
                    key,
                    range_end,
                    limit,
                    revision,
                    keys_only,
                    count_only,
                    ..Default::default()
                })
            }
            Self::Delete(range) => {
                if range.limit != 0 || range.rev != 0 || range.keys_only || range.count_only {
                    return Err(
                        "delete: limit, rev, keys_only and count_only apply only to get".to_owned()
                    );
                }
                let prev_kv = range.prev_kv;
                let (key, range_end) = range.keys()?;
                Request::RequestDeleteRange(DeleteRangeRequest { key, range_end, prev_kv })
            }
            Self::Txn(txn) => Request::RequestTxn(txn.request(depth + 1)?),
        };
        Ok(RequestOp { request: Some(request) })
    }
}

impl Range {
    fn keys(self) -> Result<(Bytes, Bytes), String> {
        let key = key(self.key, self.key_b64)?;
        let range_end = bytes("range_end", self.range_end, self.range_end_b64)?;
        span(key, range_end, self.prefix, self.from_key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<TxnRequest, String> {
        super::parse(text).map(|(request, _)| request)
    }

    #[test]
    fn a_file_becomes_a_transaction() {
        let text = r#"
compare:
- {key: lock, version: 0}
- {key: count, op: ">", mod: 41}
- {key_b64: /w==, value_b64: AAE=, op: "!="}
success:
- put: {key: lock, value: mine, lease: 694d5765fc71500b}
- get: {key: config/, prefix: true}
failure:
- delete: {key: "", prefix: true}
- txn:
    success:
    - put: {key: a, value: ""}
"#;
        let txn = parse(text).unwrap();
        assert_eq!(txn.compare.len(), 3);
        assert_eq!(txn.compare[1].target_union, Some(TargetUnion::ModRevision(41)));
        assert_eq!(txn.compare[1].result(), CompareResult::Greater);
        assert_eq!(txn.compare[2].target_union, Some(TargetUnion::Value(b"\0\x01"[..].into())));
        let Some(Request::RequestPut(put)) = &txn.success[0].request else { panic!() };
        assert_eq!(put.lease, 0x694d_5765_fc71_500b);
        let Some(Request::RequestRange(get)) = &txn.success[1].request else { panic!() };
        assert_eq!((&get.key[..], &get.range_end[..]), (&b"config/"[..], &b"config0"[..]));
        let Some(Request::RequestDeleteRange(delete)) = &txn.failure[0].request else { panic!() };
        assert_eq!((&delete.key[..], &delete.range_end[..]), (&b"\0"[..], &b"\0"[..]));
        assert!(matches!(&txn.failure[1].request, Some(Request::RequestTxn(_))));
        assert!(parse("{\"success\": [{\"get\": {\"key\": \"k\"}}]}").is_ok());
        // The example in the help must parse.
        let example: Vec<_> = EXAMPLE.lines().filter_map(|line| line.strip_prefix("  ")).collect();
        let example = example.join("\n").replace("[...]", "[]");
        assert_eq!(parse(&example).unwrap().failure.len(), 2);
    }

    #[test]
    fn every_key_can_be_compared() {
        let txn = parse("compare:\n- {key: \"\", prefix: true, version: 0}\n").unwrap();
        let compare = &txn.compare[0];
        assert_eq!((&compare.key[..], &compare.range_end[..]), (&b"\0"[..], &b"\0"[..]));
    }

    #[test]
    fn lease_ids_are_hex() {
        let txn = parse("success:\n- put: {key: k, value: v, lease: 1234}\n").unwrap();
        let Some(Request::RequestPut(put)) = &txn.success[0].request else { panic!() };
        assert_eq!(put.lease, 0x1234);
    }

    #[test]
    fn errors_name_their_position() {
        for (text, error) in [
            ("compare:\n- {key: k}\n", "compare[0]: set exactly one of version"),
            (
                "compare:\n- {key: k, version: 1, mod: 2}\n",
                "compare[0]: set exactly one of version",
            ),
            ("compare:\n- {key: k, op: '>=', version: 1}\n", "op: \">=\""),
            ("success:\n- put: {key: k}\n", "success[0]: put: a value"),
            ("success:\n- put: {value: v}\n", "a key is missing"),
            ("success:\n- get: {key: a, range_end: b, prefix: true}\n", "cannot be used together"),
            ("success:\n- get: {key: a, key_b64: YQ==}\n", "cannot be used together"),
            ("success:\n- get: {key_b64: '!'}\n", "not base64"),
            ("success:\n- put: {key: k, value: v, lease: zz}\n", "in hex"),
            ("success:\n- put: {key: k, value: v, lease: 0x12}\n", "\"0x12\" is not"),
            ("sucess: []\n", "sucess"),
            ("", "no transaction"),
            ("{}", "no transaction"),
            ("# nothing\n", "no transaction"),
            ("success:\n- frob: {}\n", "frob"),
            ("success: []\n---\nfailure: []\n", "line 3: found a second YAML document"),
            ("compare:\n- {key: k, version: x}\n", "expected a 64-bit integer"),
            (
                "success:\n- get: {key: k}\n  del: {key: k}\n",
                "each list item must hold exactly one request",
            ),
            ("success:\n- put: {key: k, value: v, value: w}\n", "duplicate mapping key: value"),
            ("[", ""),
        ] {
            let message = parse(text).unwrap_err();
            assert!(message.contains(error), "{message} for {text}");
            assert!(!message.contains("Options"), "{message}");
        }
    }

    #[test]
    fn nesting_is_limited() {
        let mut text = "{\"success\":[]}".to_owned();
        for _ in 0..=MAX_NESTING {
            assert!(parse(&text).is_ok() || !text.contains("txn"), "{text}");
            text = format!("{{\"success\":[{{\"txn\":{text}}}]}}");
        }
        assert!(parse(&text).is_err());
    }
}
