//! Identifies the revocation list and the allow-lists among the settings.
//!
//! Ignoring another setting causes a warning. Ignoring one of these would admit clients that the
//! user meant to reject, so it is an error.

use serde_json::Value;

use super::{Flag, FlagValues};

pub(crate) const ACCESS_LISTS: [Flag; 5] = [
    Flag::ClientCrlFile,
    Flag::ClientCertAllowedCn,
    Flag::ClientCertAllowedHostname,
    Flag::HostWhitelist,
    Flag::Cors,
];

/// Parts of an unknown key's name, and the flags that they suggest.
const NAME_PARTS: [(&str, Flag); 4] = [
    ("crl", Flag::ClientCrlFile),
    ("allowedcn", Flag::ClientCertAllowedCn),
    ("allowedhost", Flag::ClientCertAllowedHostname),
    ("whitelist", Flag::HostWhitelist),
];

/// Whether `applied` could admit a client that the `ignored` entries of `flag` would reject.
pub(crate) fn is_lost(applied: &FlagValues, flag: Flag, ignored: &[impl AsRef<str>]) -> bool {
    let is_ignored = |entry: &str| ignored.iter().any(|each| each.as_ref() == entry);
    let allows_all = matches!(flag, Flag::Cors | Flag::HostWhitelist) && is_ignored("*");
    if ignored.is_empty() || allows_all {
        return false;
    }
    let entries = applied.list(flag);
    // An applied subset of an allow-list is stricter, so one entry is enough. Revocation lists
    // must all be applied.
    let required = if flag == Flag::ClientCrlFile { ignored.len() } else { 1 };
    entries.len() < required || entries.iter().any(|entry| !is_ignored(entry))
}

/// Like [`is_lost`], for the comma-separated value of a flag or a variable.
pub(crate) fn is_text_lost(applied: &FlagValues, flag: Flag, text: &str) -> bool {
    let text = text.trim().trim_matches(['"', '\'']);
    is_lost(applied, flag, &text.split_terminator(',').map(str::trim).collect::<Vec<_>>())
}

/// Whether an unknown config key, or a key below it, holds an access list that is not applied.
///
/// An unknown key may only define a YAML anchor, which a known key then uses.
pub(crate) fn holds_lost_list(applied: &FlagValues, key: &str, value: &Value) -> bool {
    let letters = key.to_lowercase().replace(['-', '_'], "");
    if letters.starts_with("peer") {
        return false;
    }
    let flag = NAME_PARTS.iter().find(|(part, _)| letters.contains(part)).map(|(_, flag)| *flag);
    match (value, flag) {
        (Value::Object(section), _) => {
            section.iter().any(|(key, value)| holds_lost_list(applied, key, value))
        }
        (Value::String(text), Some(flag)) => is_text_lost(applied, flag, text),
        (Value::Array(items), Some(flag)) => {
            let entries: Option<Vec<_>> = items.iter().map(Value::as_str).collect();
            entries.is_none_or(|entries| is_lost(applied, flag, &entries))
        }
        _ => false,
    }
}
