//! Reads environment variables and user files.

pub(super) mod connection;
pub(super) mod contexts;
pub(super) mod env_history;
pub(super) mod flag;
pub(super) mod local_server;
pub(super) mod variables;

use std::ffi::{OsStr, OsString};

use crate::base::text::bounded;
use crate::base::text::yaml::{self as strict, DocumentPurpose, YamlEntry};

/// The prefix of the variables of `ekctl`.
pub(super) const PREFIX: &str = "ETCDCTL";

/// Returns the variable of a global flag of `ekctl`.
pub(super) fn variable_of(flag: &str) -> String {
    format!("{PREFIX}_{}", flag.to_uppercase().replace('-', "_"))
}

/// Returns whether a variable is set, even to an empty value.
pub(super) fn is_set(name: &str) -> bool {
    std::env::var_os(name).is_some()
}

/// Returns a variable's value, or `None` if it is unset or empty.
pub(super) fn variable(name: &str) -> Option<OsString> {
    std::env::var_os(name).filter(|value| !value.is_empty())
}

pub(super) fn whole_environment() -> impl Iterator<Item = (OsString, OsString)> {
    std::env::vars_os()
}

/// Checks a file with the strict reader, and returns the fields that have no value.
///
/// Call it before [`yaml`], which would drop a tag, and give an empty field its default.
pub(super) fn check_yaml(
    text: &str,
    purpose: DocumentPurpose,
    skipped_levels: usize,
) -> Result<Vec<YamlEntry>, String> {
    let root = strict::parse(text, purpose).map_err(|error| error.with_line())?;
    Ok(root.map(|root| root.empty_fields(skipped_levels)).unwrap_or_default())
}

/// Converts YAML or JSON to a type. The error includes the position.
pub(super) fn yaml<T: serde::de::DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_saphyr::from_str(text).map_err(|error| describe(&error))
}

/// Returns the error of [`yaml`] if it is about an unknown field.
pub(super) fn unknown_field<T: serde::de::DeserializeOwned>(text: &str) -> Option<String> {
    let error = serde_saphyr::from_str::<T>(text).err()?;
    let is_unknown =
        matches!(error.without_snippet(), serde_saphyr::Error::SerdeUnknownField { .. });
    is_unknown.then(|| describe(&error))
}

/// Like [`yaml`], for a file that can hold passwords. The error does not show the lines around it.
fn private_yaml<T: serde::de::DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_saphyr::from_str(text).map_err(|error| {
        let error = error.without_snippet();
        match error {
            // Quote an unknown field only if it is a likely typo, because a missing space or quote
            // turns a password into a field name.
            serde_saphyr::Error::SerdeUnknownField { field, expected, .. }
                if crate::deployment::server_config::closest(field, expected.iter().copied())
                    .is_none() =>
            {
                let line = error.location().map_or(0, |location| location.line());
                format!("unknown field in line {line}, expected one of {}", expected.join(", "))
            }
            _ => describe(error),
        }
    })
}

fn describe(error: &serde_saphyr::Error) -> String {
    // These library messages address programmers, so reword them for the file's author.
    const REWORDINGS: [(&str, &str); 4] = [
        (
            "multiple YAML documents detected; use from_str_multiple or from_str_multiple_with_options",
            "expected one YAML document, found several",
        ),
        (", set DuplicateKeyPolicy in Options if acceptable", ""),
        ("invalid i64", "expected a 64-bit integer"),
        (
            "expected end of mapping after enum variant value",
            "each list item must hold exactly one request",
        ),
    ];
    REWORDINGS.iter().fold(error.to_string(), |text, (theirs, ours)| text.replace(theirs, ours))
}

/// The least limit on the input for one request. It is far above etcd's default request size limit.
pub(super) const REQUEST_INPUT_BYTES: u64 = 64 << 20;

/// Returns the limit on the input for one request. An escape spells one byte with four.
pub(super) fn request_input_limit(max_request_bytes: i64) -> u64 {
    REQUEST_INPUT_BYTES.max(max_request_bytes.max(0).cast_unsigned().saturating_mul(4))
}

/// Reads a text file of requests, or stdin for `-`. The error names the file.
pub(super) fn text_of(file: &OsStr, limit: u64) -> Result<String, String> {
    let bytes = if file == "-" {
        bounded::read(std::io::stdin(), limit)
    } else {
        bounded::read_file(file, limit)
    };
    let text = bytes.and_then(|bytes| decode_text(&bytes));
    text.map_err(|error| format!("{}: {error}", file.to_string_lossy()))
}

pub(super) fn readable(path: &std::path::Path) -> std::io::Result<()> {
    std::fs::File::open(path).map(|_| ())
}

pub(super) fn strip_bom(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes)
}

/// Decodes a text file: UTF-8 with or without a byte order mark, or UTF-16 with one.
pub(super) fn decode_text(bytes: &[u8]) -> std::io::Result<String> {
    crate::format::input::decode_text(bytes)
        .ok_or_else(|| std::io::Error::other("the text is not valid UTF-8"))
}
