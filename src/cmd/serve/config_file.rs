//! Reads flags from the YAML or JSON file named by `--config-file`.
//!
//! Keys are flag names in any case, except those in [`NESTED_KEYS`]. Unknown keys cause a warning.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::{Map, Number, Value};
use serde_saphyr::{DuplicateKeyPolicy, Spanned};

use super::flags::legacy::{self, Legacy};
use super::flags::{FLAGS, Flag, Kind, Support, Values, closest, flag};
use crate::cmd::compat::go_error;
use crate::cmd::compat::go_flags::{self, quoted};
use crate::cmd::config;

/// Keys inside sections, and the flags they set.
const NESTED_KEYS: [(&str, &str); 23] = [
    ("client-transport-security.cert-file", "cert-file"),
    ("client-transport-security.key-file", "key-file"),
    ("client-transport-security.client-cert-file", "client-cert-file"),
    ("client-transport-security.client-key-file", "client-key-file"),
    ("client-transport-security.client-cert-auth", "client-cert-auth"),
    ("client-transport-security.trusted-ca-file", "trusted-ca-file"),
    ("client-transport-security.auto-tls", "auto-tls"),
    ("client-transport-security.allowed-cn", "client-cert-allowed-cn"),
    ("client-transport-security.allowed-hostname", "client-cert-allowed-hostname"),
    ("peer-transport-security.cert-file", "peer-cert-file"),
    ("peer-transport-security.key-file", "peer-key-file"),
    ("peer-transport-security.client-cert-file", "peer-client-cert-file"),
    ("peer-transport-security.client-key-file", "peer-client-key-file"),
    ("peer-transport-security.client-cert-auth", "peer-client-cert-auth"),
    ("peer-transport-security.trusted-ca-file", "peer-trusted-ca-file"),
    ("peer-transport-security.auto-tls", "peer-auto-tls"),
    ("peer-transport-security.allowed-cn", "peer-cert-allowed-cn"),
    ("peer-transport-security.allowed-hostname", "peer-cert-allowed-hostname"),
    ("peer-transport-security.skip-client-san-verification", "peer-skip-client-san-verification"),
    ("socket-options.reuse-port", "socket-reuse-port"),
    ("socket-options.reuse-address", "socket-reuse-address"),
    ("discovery-config.token", "discovery-token"),
    ("discovery-config.client.endpoints", "discovery-endpoints"),
];

/// Flags that etcd does not read from a file. Its sample file gives the first an invalid value.
const FLAG_ONLY: [&str; 4] =
    ["discovery-fallback", "raft-read-timeout", "raft-write-timeout", "v2-deprecation"];

/// # Errors
/// The file cannot be read or parsed, or a known key has an invalid value.
pub(super) fn read(path: &Path) -> Result<Values, String> {
    let name = path.display().to_string();
    let bytes = config::file(path).map_err(|error| format!("open {name}: {}", go_error(&error)))?;
    let text = decode(&bytes).ok_or_else(|| format!("{name}: invalid text; save it as UTF-8"))?;
    parse(&name, &text)
}

/// Decodes UTF-8, or UTF-16 with a byte order mark.
fn decode(bytes: &[u8]) -> Option<String> {
    let utf16 = |bytes: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, []) = bytes.as_chunks::<2>() else { return None };
        char::decode_utf16(pairs.iter().copied().map(unit)).collect::<Result<String, _>>().ok()
    };
    match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => String::from_utf8(rest.to_vec()).ok(),
    }
}

fn yaml<T: serde::de::DeserializeOwned>(
    text: &str,
    duplicates: DuplicateKeyPolicy,
) -> Result<T, String> {
    // As in etcd, 010 is eight.
    let options = serde_saphyr::options! { duplicate_keys: duplicates, legacy_octal_numbers: true };
    serde_saphyr::from_str_with_options(text, options).map_err(|error| {
        match error.without_snippet() {
            serde_saphyr::Error::MultipleDocuments { .. } => {
                "found several YAML documents; remove the `---` between them".to_owned()
            }
            error => error.to_string(),
        }
    })
}

fn parse(name: &str, text: &str) -> Result<Values, String> {
    if text.trim().is_empty() {
        return Ok(Values::default());
    }
    let root = match yaml(text, DuplicateKeyPolicy::LastWins) {
        Ok(Value::Object(root)) => root,
        Ok(Value::Null) => Map::new(),
        Ok(_) => {
            return Err(format!("{name}: expected `key: value` lines in YAML, or a JSON object"));
        }
        Err(error) => return Err(format!("{name}: {error}")),
    };
    let spans = yaml(text, DuplicateKeyPolicy::LastWins).unwrap_or_default();
    let mut reader = Reader { name, spans, values: Values::default() };
    reader.section("", &root)?;
    let mut values = reader.values;
    if let Err(error) = serde_saphyr::from_str::<Value>(text)
        && let serde_saphyr::Error::DuplicateMappingKey { key, .. } = error.without_snippet()
    {
        let key = key.as_deref().unwrap_or("a key");
        values.warn(format!("{name}: {key} is repeated; only its last value applies"));
    }
    // etcd requires this flag on the command line, but not in a file.
    if values.is_set("listen-client-urls") && !values.is_set("advertise-client-urls") {
        values.put("advertise-client-urls", "");
    }
    Ok(values)
}

struct Reader<'a> {
    name: &'a str,
    /// The position of each top-level value.
    spans: BTreeMap<String, Spanned<Value>>,
    values: Values,
}

impl Reader<'_> {
    fn section(&mut self, prefix: &str, entries: &Map<String, Value>) -> Result<(), String> {
        let mut entries: Vec<_> = entries.iter().filter(|(_, value)| !value.is_null()).collect();
        // Old flags come last. Sections override top-level keys, and lower case overrides upper.
        entries.sort_by_key(|&(key, value)| {
            (legacy::find(&key.to_lowercase()).is_some(), value.is_object(), key)
        });
        entries
            .into_iter()
            .try_for_each(|(key, value)| self.entry(&format!("{prefix}{key}"), value))
    }

    fn entry(&mut self, key: &str, value: &Value) -> Result<(), String> {
        let source = match self.spans.get(key) {
            Some(span) => format!("{}:{}: {key}", self.name, span.referenced.line()),
            None => format!("{}: {key}", self.name),
        };
        let (key, prefix) = (key.to_lowercase(), key.to_lowercase() + ".");
        if NESTED_KEYS.iter().any(|(nested, _)| nested.starts_with(&prefix)) {
            let invalid = || format!("{source} must be a section with keys, found {value}");
            return self.section(&prefix, value.as_object().ok_or_else(invalid)?);
        }
        let nested = NESTED_KEYS.iter().find(|(nested, _)| *nested == key);
        match (flag(nested.map_or(&key, |(_, flag)| flag)), legacy::find(&key)) {
            (Some(flag), _)
                if flag.support == Support::Obsolete || FLAG_ONLY.contains(&flag.name) =>
            {
                self.values.notes.push(format!("{source} has no effect"));
            }
            (Some(flag), _) => {
                // The same file would leave a real etcd without these security settings.
                if let Some(proper) = nested_key(&key) {
                    self.values
                        .warn(format!("{source} applies to ekd only; etcd needs it as {proper}"));
                }
                self.set(&source, flag, value)?;
            }
            (None, Some(old)) => self.set_legacy(&source, old, value),
            (None, None) => {
                let hint = suggest(&key).map(|similar| format!("; did you mean {similar}?"));
                let hint = hint.unwrap_or_default();
                self.values.warn(format!("{source} is not a known setting and is ignored{hint}"));
            }
        }
        Ok(())
    }

    fn set(&mut self, source: &str, flag: &'static Flag, value: &Value) -> Result<(), String> {
        let kind = if flag.name == "auto-compaction-retention" && value.is_number() {
            Kind::Int
        } else {
            flag.kind
        };
        let mismatch = || format!("{source} must be {}, found {value}", expected(kind));
        let text = flag_text(kind, value).ok_or_else(mismatch)?;
        // An empty value leaves the default.
        if text.is_empty() {
            return Ok(());
        }
        if kind == Kind::Duration && value.as_u64().is_some_and(|n| (1..1_000_000).contains(&n)) {
            self.values
                .warn(format!("{source} is {value} nanoseconds; add a unit, as in {value}s"));
        }
        self.values.set(flag, &text).map_err(|error| match kind {
            Kind::Urls | Kind::Origins | Kind::Gates => {
                format!("{source} has the invalid value {}: {error}", quoted(text.as_bytes()))
            }
            _ => mismatch(),
        })
    }

    /// etcd 3.7 does not know these keys, so a bad value must not stop the server.
    fn set_legacy(&mut self, source: &str, old: Legacy, value: &Value) {
        let text = match (old, value) {
            // YAML reads `proxy: off` as a boolean.
            (Legacy::Clustered(off), Value::Bool(false)) => off.to_owned(),
            _ => flag_text(old.kind(), value).unwrap_or_else(|| value.to_string()),
        };
        if !text.is_empty()
            && let Err(error) = old.apply(&mut self.values, source, &text)
        {
            self.values.warn(format!("{source} is ignored: {error}"));
        }
    }
}

/// Returns the key inside a section that sets this flag.
fn nested_key(flag: &str) -> Option<&'static str> {
    NESTED_KEYS.iter().find(|(_, name)| *name == flag).map(|(key, _)| *key)
}

/// Returns the key that an unknown one probably stands for.
fn suggest(key: &str) -> Option<String> {
    let flags = FLAGS.iter().map(|flag| flag.name);
    let nested = NESTED_KEYS.iter().filter_map(|(key, _)| key.split_once('.'));
    let Some((section, key)) = key.split_once('.') else {
        return closest(key, flags.chain(nested.map(|(section, _)| section))).map(str::to_owned);
    };
    let siblings = nested.filter(|(own, _)| *own == section).map(|(_, key)| key);
    // `ca-file` stands for `trusted-ca-file`, although `cert-file` is closer.
    let extends = |name: &&str| *name == key || name.ends_with(&format!("-{key}"));
    (nested_key(key).or_else(|| siblings.clone().find(extends)).map(str::to_owned))
        .or_else(|| flags.clone().find(extends).map(|name| format!("{name} at the top level")))
        .or_else(|| closest(key, siblings).map(str::to_owned))
}

/// Converts a value to command-line syntax.
///
/// A number or a boolean is not taken as a string, because YAML has lost its spelling: `name: 010`
/// would become "8".
fn flag_text(kind: Kind, value: &Value) -> Option<String> {
    match (value, kind) {
        (Value::String(text), Kind::Duration) if go_flags::int(text.as_bytes(), 10).is_ok() => {
            Some(format!("{text}ns"))
        }
        (Value::String(text), _) => Some(text.clone()),
        (Value::Bool(value), Kind::Bool) => Some(value.to_string()),
        (Value::Number(number), Kind::Duration) => Some(integer(number)? + "ns"),
        (Value::Number(number), Kind::Int | Kind::Uint | Kind::Uint32) => integer(number),
        (Value::Array(items), Kind::List | Kind::Urls | Kind::Origins | Kind::Gates) => {
            Some(items.iter().map(Value::as_str).collect::<Option<Vec<_>>>()?.join(","))
        }
        _ => None,
    }
}

/// Accepts an integer that is written as a float, such as `1e9`.
fn integer(number: &Number) -> Option<String> {
    if number.is_i64() || number.is_u64() {
        return Some(number.to_string());
    }
    number.as_f64().filter(|float| float.fract() == 0.0).map(|float| format!("{float:.0}"))
}

fn expected(kind: Kind) -> &'static str {
    match kind {
        Kind::Bool => "true or false",
        Kind::Int => "an integer",
        Kind::Uint => "a non-negative integer",
        Kind::Uint32 => "an integer from 0 to 4294967295",
        Kind::Duration => "a duration such as 10s, or nanoseconds",
        Kind::State => "new or existing",
        Kind::List | Kind::Urls | Kind::Origins | Kind::Gates => "a string or a list of strings",
        Kind::Text | Kind::Fallback | Kind::Stages => "a quoted string",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Values, String> {
        parse("f", text)
    }

    #[test]
    fn keys_set_flags() {
        let values = read(
            "name: a\ndata-dir: /tmp/x\nmax-wals: 7\npre-vote: false\nquota-backend-bytes: -1\n\
             grpc-keepalive-interval: 10000000000\nlog-outputs: [stderr, /tmp/log]\nnobody: knows\n\
             listen-client-urls: http://127.0.0.1:1,http://127.0.0.1:2\n\
             client-transport-security:\n  cert-file: c\n  auto-tls: true\n",
        )
        .unwrap();
        assert_eq!((values.text("name"), values.uint("max-wals")), ("a", 7));
        assert_eq!((values.int("quota-backend-bytes"), values.boolean("pre-vote")), (-1, false));
        assert_eq!(values.duration("grpc-keepalive-interval").as_secs(), 10);
        assert_eq!(values.list("log-outputs"), ["stderr", "/tmp/log"]);
        assert_eq!(values.list("listen-client-urls").len(), 2);
        assert_eq!((values.text("cert-file"), values.boolean("auto-tls")), ("c", true));
    }

    #[test]
    fn misplaced_security_keys_name_their_section() {
        let values = read("client-cert-auth: true").unwrap();
        assert!(values.boolean("client-cert-auth"));
        assert!(values.warnings[0].ends_with("as client-transport-security.client-cert-auth"));
        let values = read("client-transport-security: {client-cert-allowed-cn: web}").unwrap();
        assert!(values.warnings[0].ends_with("mean client-transport-security.allowed-cn?"));
    }

    #[test]
    fn obsolete_keys_of_the_sample_file_are_skipped() {
        let old = "discovery-fallback: 'proxy'\ndiscovery-proxy:\nproxy: 'off'\nproxy-read-timeout: 0\n\
                   enable-pprof: true\nraft-read-timeout: 5s\nsnapshot: 5\nv2-deprecation: foo\n";
        let values = read(old).unwrap();
        assert_eq!(values.iter().map(|(flag, _)| flag.name).collect::<Vec<_>>(), ["enable-pprof"]);
        assert_eq!(values.warnings, [""; 0]);
    }

    #[test]
    fn keys_ignore_case_and_the_last_wins() {
        for (text, name) in [
            ("NAME: a", "a"),
            ("name: a\nname: b", "b"),
            ("name: b\nName: a", "b"),
            ("{\"name\": \"a\", \"name\": \"b\"}", "b"),
            ("null", "default"),
            ("---", "default"),
            ("# nothing", "default"),
            ("client-transport-security:", "default"),
        ] {
            assert_eq!(read(text).unwrap().text("name"), name, "{text}");
        }
        let values = read("Client-Transport-Security:\n  Cert-File: c\n  AUTO-TLS: true").unwrap();
        assert_eq!((values.text("cert-file"), values.boolean("auto-tls")), ("c", true));
        let values = read("Discovery-Config: {Token: t, Client: {Endpoints: [a, b]}}").unwrap();
        assert_eq!(values.text("discovery-token"), "t");
        assert_eq!(values.list("discovery-endpoints"), ["a", "b"]);
    }

    #[test]
    fn numbers_are_read_as_etcd_reads_them() {
        for (number, wanted) in [
            ("010", 8),
            ("08", 8),
            ("1e2", 100),
            ("1.0", 1),
            ("0x10", 16),
            ("0o10", 8),
            ("1_000", 1000),
            ("+1", 1),
            ("1e19", 10_000_000_000_000_000_000),
        ] {
            let values = read(&format!("max-txn-ops: {number}")).unwrap();
            assert_eq!(values.uint("max-txn-ops"), wanted, "{number}");
        }
        assert_eq!(read("quota-backend-bytes: -1e3").unwrap().int("quota-backend-bytes"), -1000);
        let values = read("grpc-keepalive-interval: 1e9").unwrap();
        assert_eq!(values.duration("grpc-keepalive-interval").as_secs(), 1);
    }

    #[test]
    fn advertised_urls_are_optional() {
        let values = read("listen-client-urls: HTTP://127.0.0.1:5").unwrap();
        assert!(values.is_set("advertise-client-urls"));
        assert_eq!(values.text("advertise-client-urls"), "http://localhost:2379");
        assert_eq!(values.text("listen-client-urls"), "http://127.0.0.1:5");
    }

    #[test]
    fn json_is_yaml_too() {
        assert_eq!(read(r#"{"name": "b", "max-wals": 0}"#).unwrap().text("name"), "b");
        assert_eq!(read("").unwrap(), Values::default());
        assert!(!read("name: a").unwrap().is_set("listen-client-urls"));
    }

    #[test]
    fn natural_value_forms_are_accepted() {
        for (flag, value, expected) in [
            ("snapshot-count", "'5000'", "5000"),
            ("pre-vote", "\"false\"", "false"),
            ("watch-progress-notify-interval", "10m", "10m"),
            ("auto-compaction-retention", "1", "1"),
            ("log-outputs", "stderr", "stderr"),
            ("listen-metrics-urls", "['http://a:1', 'http://b:1']", "http://a:1,http://b:1"),
        ] {
            assert_eq!(read(&format!("{flag}: {value}")).unwrap().text(flag), expected);
        }
        for bytes in [&b"\xef\xbb\xbfa"[..], b"\xff\xfea\0", b"\xfe\xff\0a"] {
            assert_eq!(decode(bytes).as_deref(), Some("a"));
        }
    }

    #[test]
    fn ignored_settings_cause_warnings() {
        for (text, warning) in [
            (
                "name: a\ndata_dir: d",
                "f:2: data_dir is not a known setting and is ignored; did you mean data-dir?",
            ),
            ("socket-options: {x: 1}", "f: socket-options.x is not a known setting and is ignored"),
            ("name: a\nname: b", "f: name is repeated; only its last value applies"),
            ("enable-v2: true", "f:1: enable-v2 is ignored: ekd serves only the v3 API"),
            (
                "grpc-keepalive-timeout: 20",
                "f:1: grpc-keepalive-timeout is 20 nanoseconds; add a unit, as in 20s",
            ),
        ] {
            assert_eq!(read(text).unwrap().warnings, [warning]);
        }
    }

    #[test]
    fn suggestions_respect_sections() {
        for (key, expected) in [
            ("ca-file", "trusted-ca-file"),
            ("crl-file", "client-crl-file at the top level"),
            ("cert_file", "cert-file"),
        ] {
            assert_eq!(suggest(&format!("client-transport-security.{key}")).unwrap(), expected);
        }
    }

    #[test]
    fn invalid_values_name_the_line_and_the_expected_form() {
        for (key, value, form) in [
            ("max-wals", "\"5k\"", "a non-negative integer"),
            ("max-wals", "1.5", "a non-negative integer"),
            ("max-wals", "-1", "a non-negative integer"),
            ("max-concurrent-streams", "4294967296", "an integer from 0 to 4294967295"),
            ("name", "123", "a quoted string"),
            ("name", "[\"a\"]", "a quoted string"),
            ("log-outputs", "[1]", "a string or a list of strings"),
            ("client-transport-security", "\"foo\"", "a section with keys"),
        ] {
            let error = read(&format!("# comment\n{key}: {value}")).unwrap_err();
            assert_eq!(error, format!("f:2: {key} must be {form}, found {value}"));
        }
        for (text, error) in [
            (
                "discovery-config: {client: a}",
                "f: discovery-config.client must be a section with keys, found \"a\"",
            ),
            (
                "name: a\n---\nname: b",
                "f: found several YAML documents; remove the `---` between them",
            ),
            ("true", "f: expected `key: value` lines in YAML, or a JSON object"),
        ] {
            assert_eq!(read(text).unwrap_err(), error);
        }
        assert!(read("- a").is_err());
        assert!(read("a: [").is_err());
    }
}
