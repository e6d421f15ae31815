//! Writes users and roles as a seed file, with one line for each user and each permission.

use std::io::{self, Write};

use base64::prelude::{BASE64_STANDARD, Engine as _};

use super::accounts::{ROOT, UNBOUNDED};
use super::{Accounts, Range, access_by_range};
use crate::mvcc::range_order::prefix_end;

/// The words that some YAML parser does not read as text.
const KEYWORDS: [&str; 9] = ["null", "true", "false", "yes", "no", "on", "off", "y", "n"];

impl Accounts {
    /// Writes the sections `auth`, `roles` and `users`, sorted by name and by key.
    pub(crate) fn write_seed(&self, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "auth: {}", self.auth_enabled)?;
        writeln!(out, "roles:{}", if self.roles.is_empty() { " {}" } else { "" })?;
        for (name, permissions) in &self.roles {
            // The root role permits everything, and newer releases hide what is stored for it.
            let ranges = access_by_range(if name == ROOT { &[] } else { permissions });
            writeln!(out, "  {}:{}", scalar(name)?, if ranges.is_empty() { " []" } else { "" })?;
            for (range, access) in ranges {
                let access = access.as_str_name().to_lowercase();
                writeln!(out, "    - {{access: {access}, {}}}", range_fields(&range)?)?;
            }
        }
        writeln!(out, "users:{}", if self.users.is_empty() { " {}" } else { "" })?;
        for (name, roles) in &self.users {
            let roles = roles.iter().map(scalar).collect::<io::Result<Vec<_>>>()?;
            writeln!(out, "  {}: {{roles: [{}]}}", scalar(name)?, roles.join(", "))?;
        }
        Ok(())
    }
}

fn range_fields(Range { key, end }: &Range) -> io::Result<String> {
    Ok(if end.is_empty() {
        format!("key: {}", scalar(key)?)
    } else if *key == UNBOUNDED && *end == UNBOUNDED {
        "prefix: \"\"".to_owned()
    } else if prefix_end(key).is_some_and(|it| *end == it) {
        format!("prefix: {}", scalar(key)?)
    } else {
        format!("key: {}, range-end: {}", scalar(key)?, scalar(end)?)
    })
}

/// Formats bytes as a YAML scalar that is valid as a name and inside a flow collection.
fn scalar(bytes: impl AsRef<[u8]>) -> io::Result<String> {
    let Ok(text) = str::from_utf8(bytes.as_ref()) else {
        return Ok(format!("!!binary {}", BASE64_STANDARD.encode(bytes)));
    };
    let is_plain = text.starts_with(|it: char| it.is_ascii_alphabetic() || it == '/')
        && text.chars().all(|it| it.is_ascii_alphanumeric() || "/_-.".contains(it))
        && !KEYWORDS.iter().any(|word| text.eq_ignore_ascii_case(word));
    if is_plain {
        return Ok(text.to_owned());
    }
    let quoted = serde_saphyr::to_string(&serde_saphyr::DoubleQuoted(text));
    Ok(quoted.map_err(io::Error::other)?.trim_end().to_owned())
}
