//! Writes users and roles as a seed file, with one line for each user and each permission.

use std::io::{self, Write};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Map, Value, json};

use super::accounts::{ROOT, UNBOUNDED};
use super::{Accounts, PermissionRange, access_by_range};
use crate::format::mvcc::range_order::prefix_end;
use crate::keys::analysis::json::member;
use crate::pb::authpb::Permission;

/// The words that some YAML parser does not read as text.
const KEYWORDS: [&str; 9] = ["null", "true", "false", "yes", "no", "on", "off", "y", "n"];

impl Accounts {
    /// Writes the sections `auth`, `roles` and `users`, sorted by name and by key.
    pub(crate) fn write_seed(&self, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "auth: {}", self.auth_enabled)?;
        writeln!(out, "roles:{}", if self.roles.is_empty() { " {}" } else { "" })?;
        for (name, permissions) in &self.roles {
            let ranges = access_by_range(exported(name, permissions));
            writeln!(out, "  {}:{}", scalar(name)?, if ranges.is_empty() { " []" } else { "" })?;
            for (range, access) in ranges {
                let access = access.as_str_name().to_lowercase();
                write!(out, "    - {{access: {access}")?;
                for (name, bytes) in range_fields(&range) {
                    write!(out, ", {name}: {}", scalar(bytes)?)?;
                }
                writeln!(out, "}}")?;
            }
        }
        writeln!(out, "users:{}", if self.users.is_empty() { " {}" } else { "" })?;
        for (name, roles) in &self.users {
            let roles = roles.iter().map(scalar).collect::<io::Result<Vec<_>>>()?;
            writeln!(out, "  {}: {{roles: [{}]}}", scalar(name)?, roles.join(", "))?;
        }
        Ok(())
    }

    /// Writes the same sections as one line of JSON.
    pub(crate) fn write_json(&self, out: &mut dyn Write) -> io::Result<()> {
        let mut roles = Map::new();
        for (name, permissions) in &self.roles {
            roles.insert(name.clone(), permissions_json(exported(name, permissions)));
        }
        let users = self.users.iter().map(|(name, roles)| (name, json!({ "roles": roles })));
        let users = Value::from_iter(users);
        writeln!(out, "{}", json!({ "auth": self.auth_enabled, "roles": roles, "users": users }))
    }
}

/// Returns the permissions of one role, as a seed file lists them.
pub(crate) fn permissions_json(permissions: &[Permission]) -> Value {
    let mut grants = Vec::new();
    for (range, access) in access_by_range(permissions) {
        let access = access.as_str_name().to_lowercase();
        let fields = [("access", access.as_bytes())].into_iter().chain(range_fields(&range));
        grants.push(Value::from_iter(fields.map(|(name, bytes)| member(name, bytes))));
    }
    grants.into()
}

/// The root role permits everything, and newer releases hide what is stored for it.
fn exported<'a>(role: &str, permissions: &'a [Permission]) -> &'a [Permission] {
    if role == ROOT { &[] } else { permissions }
}

fn range_fields(PermissionRange { key, end }: &PermissionRange) -> Vec<(&'static str, &[u8])> {
    if end.is_empty() {
        vec![("key", &key[..])]
    } else if *key == UNBOUNDED && *end == UNBOUNDED {
        vec![("prefix", &[][..])]
    } else if prefix_end(key).is_some_and(|it| *end == it) {
        vec![("prefix", &key[..])]
    } else {
        vec![("key", &key[..]), ("range-end", &end[..])]
    }
}

/// Formats bytes as a YAML scalar that is valid as a name and inside a flow collection.
fn scalar(bytes: impl AsRef<[u8]>) -> io::Result<String> {
    let Ok(text) = str::from_utf8(bytes.as_ref()) else {
        return Ok(format!("!!binary {}", BASE64_STANDARD.encode(bytes)));
    };
    if is_plain(text) {
        return Ok(text.to_owned());
    }
    let quoted = serde_saphyr::to_string(&serde_saphyr::DoubleQuoted(text));
    Ok(quoted.map_err(io::Error::other)?.trim_end().to_owned())
}

/// Returns whether every YAML parser reads `text` as that string without quotes.
pub(super) fn is_plain(text: &str) -> bool {
    text.starts_with(|it: char| it.is_ascii_alphabetic() || it == '/')
        && text.chars().all(|it| it.is_ascii_alphanumeric() || "/_-.".contains(it))
        && !KEYWORDS.iter().any(|word| text.eq_ignore_ascii_case(word))
}
