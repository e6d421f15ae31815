//! Reads flags from the YAML or JSON file named by `--config-file`.
//!
//! Keys are flag names in any case, except those in [`NESTED_KEYS`]. An unknown key causes a warning,
//! or an error if ignoring it would drop an access list. One that names data or other protection
//! is reported as [ignored](super::ignored). A value that only `ekd` can decode causes a warning.

use std::collections::BTreeMap;

use serde_json::{Map, Number, Value};
use serde_saphyr::{DuplicateKeyPolicy, Spanned};

use super::access_lists::{ACCESS_LISTS, holds_lost_list, is_lost};
use super::ignored::flag_in_key;
use super::legacy::{self, Legacy};
use super::{Flag, FlagDialect, FlagKind, FlagSupport, FlagValues, closest, file_keys};
use crate::base::go;
use crate::base::go::flags::quoted;

/// Keys inside sections, and the flags they set.
const NESTED_KEYS: [(&str, Flag); 26] = [
    ("client-transport-security.cert-file", Flag::CertFile),
    ("client-transport-security.key-file", Flag::KeyFile),
    ("client-transport-security.client-cert-file", Flag::ClientCertFile),
    ("client-transport-security.client-key-file", Flag::ClientKeyFile),
    ("client-transport-security.client-cert-auth", Flag::ClientCertAuth),
    ("client-transport-security.trusted-ca-file", Flag::TrustedCaFile),
    ("client-transport-security.auto-tls", Flag::AutoTls),
    ("client-transport-security.allowed-cn", Flag::ClientCertAllowedCn),
    ("client-transport-security.allowed-hostname", Flag::ClientCertAllowedHostname),
    ("peer-transport-security.cert-file", Flag::PeerCertFile),
    ("peer-transport-security.key-file", Flag::PeerKeyFile),
    ("peer-transport-security.client-cert-file", Flag::PeerClientCertFile),
    ("peer-transport-security.client-key-file", Flag::PeerClientKeyFile),
    ("peer-transport-security.client-cert-auth", Flag::PeerClientCertAuth),
    ("peer-transport-security.trusted-ca-file", Flag::PeerTrustedCaFile),
    ("peer-transport-security.auto-tls", Flag::PeerAutoTls),
    ("peer-transport-security.allowed-cn", Flag::PeerCertAllowedCn),
    ("peer-transport-security.allowed-hostname", Flag::PeerCertAllowedHostname),
    ("peer-transport-security.skip-client-san-verification", Flag::PeerSkipClientSanVerification),
    ("socket-options.reuse-port", Flag::SocketReusePort),
    ("socket-options.reuse-address", Flag::SocketReuseAddress),
    ("discovery-config.token", Flag::DiscoveryToken),
    ("discovery-config.client.endpoints", Flag::DiscoveryEndpoints),
    // etcd reads these under their Go field names.
    ("ClientTLSInfo.CRLFile", Flag::ClientCrlFile),
    ("ClientTLSInfo.AllowedCN", Flag::ClientCertAllowedCn),
    ("ClientTLSInfo.AllowedHostname", Flag::ClientCertAllowedHostname),
];

/// Flags that have no effect in a file. etcd's sample file gives the first an invalid value.
const FLAG_ONLY: [Flag; 4] =
    [Flag::DiscoveryFallback, Flag::RaftReadTimeout, Flag::RaftWriteTimeout, Flag::V2Deprecation];

/// Parses YAML as etcd does. An error quotes no line of the file.
pub(crate) fn document(text: &str) -> Result<Value, String> {
    yaml(text, DuplicateKeyPolicy::LastWins)
}

/// Returns the flags that a real etcd takes from a file.
pub(crate) fn etcd_settings(document: &Value) -> Vec<(Flag, &Value)> {
    let flags = Flag::all().filter(|flag| {
        !matches!(flag.support(), FlagSupport::Own | FlagSupport::Obsolete)
            && !FLAG_ONLY.contains(flag)
    });
    flags.filter_map(|flag| Some((flag, etcd_value(document, flag)?))).collect()
}

/// Returns the value that a real etcd reads for `flag`.
fn etcd_value(document: &Value, flag: Flag) -> Option<&Value> {
    let key = etcd_key(flag);
    let mut value = document;
    for name in key.split('.') {
        let section = value.as_object()?;
        (_, value) = section.iter().rfind(|(own, _)| own.eq_ignore_ascii_case(name))?;
    }
    (!value.is_null() && file_keys::is_read(key)).then_some(value)
}

/// Returns the key under which etcd would read a flag, after the names of its sections.
pub(crate) fn etcd_key(flag: Flag) -> &'static str {
    nested_key(flag).unwrap_or(flag.name())
}

/// Returns a setting as one line of a config file.
pub(super) fn line_for(flag: Flag, value: &str) -> String {
    let value = match (flag.kind(), go::flags::boolean(value.as_bytes())) {
        (FlagKind::Bool, Ok(is_on)) => Value::from(is_on),
        (FlagKind::List, _) => value.split(',').collect(),
        _ => value.into(),
    };
    match etcd_key(flag).split_once('.') {
        Some((section, key)) => format!("{section}: {{{key}: {value}}}"),
        None => format!("{flag}: {value}"),
    }
}

/// Returns each flag that an unknown key, or a key below it, is probably meant to set.
fn meant_settings(key: &str, value: &Value) -> Vec<(Flag, String)> {
    let key = key.to_lowercase();
    if key.contains("peer") || key.contains("discovery") {
        return Vec::new();
    }
    let text = match value {
        Value::Object(section) => {
            return section.iter().flat_map(|(key, value)| meant_settings(key, value)).collect();
        }
        Value::Bool(is_on) => Some(is_on.to_string()),
        _ => flag_text(FlagKind::List, value),
    };
    let name = key.rsplit('.').next().unwrap_or(&key);
    let meant = closest(name, Flag::all().map(Flag::name))
        .and_then(Flag::from_name)
        .or_else(|| flag_in_key(name));
    Vec::from_iter(meant.zip(text))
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

/// Reads the text of the file `name` for `ekd`.
///
/// # Errors
/// The text cannot be parsed, or a known key has an invalid value.
pub(crate) fn parse(name: &str, text: &str, dialect: FlagDialect) -> Result<FlagValues, String> {
    if text.trim().is_empty() {
        return Ok(FlagValues::new(dialect));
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
    let mut reader = Reader { name, spans, values: FlagValues::new(dialect), ..Reader::default() };
    reader.section("", &root)?;
    for mismatch in file_keys::mismatches(&Value::Object(root)) {
        let source = reader.source(&mismatch.key);
        reader.values.warn(format!("{source} {}", mismatch.explain()));
    }
    let Reader { mut values, unknown, .. } = reader;
    if let Some(UnknownKey { source, hint, .. }) =
        unknown.iter().find(|it| holds_lost_list(&values, &it.key, &it.value))
    {
        return Err(format!(
            "{source} is not a known setting, and ignoring it could admit unwanted clients{hint}"
        ));
    }
    for UnknownKey { key, value, source, hint } in unknown {
        let mut is_harmful = false;
        for (flag, value) in meant_settings(&key, &value) {
            let line = line_for(flag, &value);
            let text = format!("{source} is not a known setting; did you mean `{line}`?");
            is_harmful |= values.ignore(flag, &value, &text);
        }
        if !is_harmful {
            values.warn(format!("{source} is not a known setting and is ignored{hint}"));
        }
    }
    if let Err(error) = serde_saphyr::from_str::<Value>(text)
        && let serde_saphyr::Error::DuplicateMappingKey { key, .. } = error.without_snippet()
    {
        let key = key.as_deref().unwrap_or("a key");
        let mut first = Reader { name, ..Reader::default() };
        // Ignore errors, because an invalid value does not matter if a later one replaces it.
        let _ = first.section("", &yaml(text, DuplicateKeyPolicy::FirstWins).unwrap_or_default());
        let is_discarded = |&list: &Flag| is_lost(&values, list, &first.values.list(list));
        if let Some(list) = ACCESS_LISTS.into_iter().find(is_discarded) {
            return Err(format!("{name}: a repeated key discards {list}; merge the repeated keys"));
        }
        let mut is_harmful = false;
        for (flag, value) in first.values.iter() {
            let line = line_for(flag, value);
            let text = format!("{name}: a repeated key discards `{line}`; merge the repeated keys");
            is_harmful |= values.ignore(flag, value, &text);
        }
        if !is_harmful {
            values.warn(format!("{name}: {key} is repeated; only its last value applies"));
        }
    }
    // Mark the flag as set, because etcd requires this flag on the command line, but not in a file.
    if values.is_set(Flag::ListenClientUrls) && !values.is_set(Flag::AdvertiseClientUrls) {
        values.put(Flag::AdvertiseClientUrls, "");
    }
    Ok(values)
}

struct UnknownKey {
    key: String,
    value: Value,
    source: String,
    hint: String,
}

#[derive(Default)]
struct Reader<'a> {
    name: &'a str,
    /// The position of each top-level value.
    spans: BTreeMap<String, Spanned<Value>>,
    values: FlagValues,
    unknown: Vec<UnknownKey>,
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

    /// Names a key with its file, and with its line if it is at the top level.
    fn source(&self, key: &str) -> String {
        match self.spans.get(key) {
            Some(span) => format!("{}:{}: {key}", self.name, span.referenced.line()),
            None => format!("{}: {key}", self.name),
        }
    }

    fn entry(&mut self, key: &str, value: &Value) -> Result<(), String> {
        let source = self.source(key);
        let key = key.to_lowercase();
        let prefix = format!("{key}.");
        if NESTED_KEYS.iter().any(|(nested, _)| nested.to_lowercase().starts_with(&prefix)) {
            let invalid = || format!("{source} must be a section with keys, found {value}");
            return self.section(&prefix, value.as_object().ok_or_else(invalid)?);
        }
        let nested = NESTED_KEYS.iter().find(|(nested, _)| nested.eq_ignore_ascii_case(&key));
        let flag = nested.map(|(_, flag)| *flag).or_else(|| Flag::from_name(&key));
        match (flag, legacy::find(&key)) {
            (Some(flag), _)
                if flag.support() == FlagSupport::Obsolete || FLAG_ONLY.contains(&flag) =>
            {
                self.values.notes.push(format!("{source} has no effect"));
            }
            // As in etcd, an empty Go field is unset.
            (Some(_), _) if key.starts_with("clienttlsinfo.") && value == "" => {}
            (Some(flag), _) => {
                // The same file would leave a real etcd without these security settings.
                if nested.is_none()
                    && let Some(proper) = nested_key(flag)
                {
                    self.values
                        .warn(format!("{source} applies to ekd only; etcd needs it as {proper}"));
                }
                if ACCESS_LISTS.contains(&flag) {
                    self.set_access_list(&source, flag, value)?;
                } else {
                    self.set(&source, flag, value)?;
                }
            }
            (None, Some(old)) => self.set_legacy(&source, old, value),
            (None, None) => {
                let hint = suggest(&key).map(|similar| format!("; did you mean {similar}?"));
                let hint = hint.unwrap_or_default();
                self.unknown.push(UnknownKey { key, value: value.clone(), source, hint });
            }
        }
        Ok(())
    }

    /// Like [`Self::set`], but never splits a name, empties the list or replaces an earlier one.
    fn set_access_list(&mut self, source: &str, flag: Flag, value: &Value) -> Result<(), String> {
        let earlier = self.values.is_set(flag).then(|| self.values.list(flag));
        self.set(source, flag, value)?;
        let is_empty = flag_text(flag.kind(), value).is_some_and(|text| text.is_empty());
        let has_names = matches!(flag, Flag::ClientCertAllowedCn | Flag::ClientCertAllowedHostname);
        if has_names && let Value::Array(names) = value {
            // As in etcd, `[]` is no restriction, but `[""]` is one.
            if !names.is_empty() {
                let names = names.iter().filter_map(Value::as_str).map(str::to_owned);
                self.values.set_exact_list(flag, names.collect());
            }
        } else if is_empty && (has_names || value.is_array()) {
            return Err(format!("{source} is empty; give it a value or remove it"));
        } else if has_names && let Value::String(name) = value {
            if name.contains(',') {
                self.values.warn(format!("{source} is one name; write several as [a, b]"));
            }
            self.values.set_exact_list(flag, vec![name.clone()]);
        }
        if earlier.is_some_and(|earlier| earlier != self.values.list(flag)) {
            return Err(format!("{source} conflicts with another key for {flag}; keep one"));
        }
        Ok(())
    }

    fn set(&mut self, source: &str, flag: Flag, value: &Value) -> Result<(), String> {
        let kind = if flag == Flag::AutoCompactionRetention && value.is_number() {
            FlagKind::Int
        } else {
            flag.kind()
        };
        let mismatch = || format!("{source} must be {}, found {value}", expected(kind));
        let text = flag_text(kind, value).ok_or_else(mismatch)?;
        // Keep the default if the value is empty.
        if text.is_empty() {
            return Ok(());
        }
        if kind == FlagKind::Duration && value.as_u64().is_some_and(|n| (1..1_000_000).contains(&n))
        {
            self.values.warn(format!(
                "{source} is {value} nanoseconds; for {value}s, write {value}000000000"
            ));
        }
        self.values.set(flag, &text).map_err(|error| match kind {
            FlagKind::Urls | FlagKind::Origins | FlagKind::Gates => {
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

/// Returns the flag of a key such as `client-transport-security.cert-file`.
pub(super) fn nested_flag(key: &str) -> Option<Flag> {
    NESTED_KEYS.iter().find(|(nested, _)| *nested == key).map(|(_, flag)| *flag)
}

/// Returns the key inside a section that sets this flag.
fn nested_key(flag: Flag) -> Option<&'static str> {
    NESTED_KEYS.iter().find(|(_, own)| *own == flag).map(|(key, _)| *key)
}

/// Returns the key that an unknown one probably stands for.
fn suggest(key: &str) -> Option<String> {
    let flags = Flag::all().map(Flag::name);
    let nested = NESTED_KEYS.iter().filter_map(|(key, _)| key.split_once('.'));
    let Some((section, key)) = key.split_once('.') else {
        return closest(key, flags.chain(nested.map(|(section, _)| section))).map(str::to_owned);
    };
    let siblings = nested.filter(|(own, _)| own.eq_ignore_ascii_case(section)).map(|(_, key)| key);
    // Prefer a key that ends with the given one: `ca-file` stands for `trusted-ca-file`, although
    // `cert-file` is closer.
    let extends = |name: &&str| *name == key || name.ends_with(&format!("-{key}"));
    let own_key = Flag::from_name(key).and_then(nested_key);
    if let Some(name) = own_key.or_else(|| siblings.clone().find(extends)) {
        return Some(name.to_owned());
    }
    if let Some(name) = flags.clone().find(extends) {
        return Some(format!("{name} at the top level"));
    }
    closest(key, siblings).map(str::to_owned)
}

/// Converts a value to command-line syntax.
///
/// A number or a boolean is not taken as a string, because YAML has lost its spelling: `name: 010`
/// would become "8".
pub(crate) fn flag_text(kind: FlagKind, value: &Value) -> Option<String> {
    match (value, kind) {
        (Value::String(text), FlagKind::Duration)
            if go::flags::int(text.as_bytes(), 10).is_ok() =>
        {
            Some(format!("{text}ns"))
        }
        (Value::String(text), _) => Some(text.clone()),
        (Value::Bool(value), FlagKind::Bool) => Some(value.to_string()),
        (Value::Number(number), FlagKind::Duration) => Some(integer(number)? + "ns"),
        (Value::Number(number), FlagKind::Int | FlagKind::Uint | FlagKind::Uint32) => {
            integer(number)
        }
        (
            Value::Array(items),
            FlagKind::List | FlagKind::Urls | FlagKind::Origins | FlagKind::Gates,
        ) => Some(items.iter().map(Value::as_str).collect::<Option<Vec<_>>>()?.join(",")),
        _ => None,
    }
}

/// Accepts an integer that is written as a float, such as `1e9`.
pub(super) fn integer(number: &Number) -> Option<String> {
    if number.is_i64() || number.is_u64() {
        return Some(number.to_string());
    }
    number.as_f64().filter(|float| float.fract() == 0.0).map(|float| format!("{float:.0}"))
}

pub(crate) fn expected(kind: FlagKind) -> &'static str {
    match kind {
        FlagKind::Bool => "true or false",
        FlagKind::Int => "an integer",
        FlagKind::Uint => "a non-negative integer",
        FlagKind::Uint32 => "an integer from 0 to 4294967295",
        FlagKind::Duration => "a duration such as 10s, or nanoseconds",
        FlagKind::State => "new or existing",
        FlagKind::List | FlagKind::Urls | FlagKind::Origins | FlagKind::Gates => {
            "a string or a list of strings"
        }
        FlagKind::Text | FlagKind::Fallback | FlagKind::Stages => "a quoted string",
    }
}

#[cfg(test)]
mod tests;
