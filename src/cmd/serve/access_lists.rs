//! Identifies the revocation list and the allow-lists among the settings.
//!
//! Ignoring another setting causes a warning. Ignoring one of these would admit clients that the
//! user meant to reject, so it is an error.

use serde_json::Value;

pub(super) const ALLOWED_CN: &str = "client-cert-allowed-cn";
pub(super) const ALLOWED_HOSTNAME: &str = "client-cert-allowed-hostname";

/// The flags that hold an access list.
pub(super) const ACCESS_LISTS: [&str; 5] =
    ["client-crl-file", ALLOWED_CN, ALLOWED_HOSTNAME, "host-whitelist", "cors"];

/// Whether an unknown config key, or a key below it, is a misspelled or misplaced access list.
pub(super) fn resembles_access_list(key: &str, value: &Value) -> bool {
    let letters = key.to_lowercase().replace(['-', '_'], "");
    let is_list =
        ["crl", "allowedcn", "allowedhost", "whitelist"].iter().any(|part| letters.contains(part));
    match value {
        _ if letters.starts_with("peer") => false,
        Value::Object(section) => {
            section.iter().any(|(key, value)| resembles_access_list(key, value))
        }
        Value::String(text) => is_list && !text.is_empty(),
        Value::Array(items) => is_list && !items.is_empty(),
        _ => false,
    }
}
