//! The hints that both `get` commands print on stderr.

use std::ffi::OsStr;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use super::escape;
use crate::base::text::shell::quote_path;
use crate::cmd::output::{write_hint, write_note};
use crate::cmd::selection::RangeArgs;
use crate::cmd::{Error, Output};

/// Adds a hint to the error for a missing key, if the flags ask for a range.
pub(crate) fn missing_key(error: Error, range: &RangeArgs) -> Error {
    if range.prefix || range.from_key {
        error.hint("to get all keys, pass '' as the key")
    } else {
        error
    }
}

/// Adds a hint to etcd's error for the empty key.
pub(crate) fn empty_key(error: Error) -> Error {
    error.hint("add --prefix to get all keys, or list them with `tree`")
}

/// Returns a hint for a key that was not found, if it looks like a glob.
pub(crate) fn glob_hint(key: &[u8]) -> Option<String> {
    if !key.contains(&b'*') {
        return None;
    }
    Some(format!("to match a pattern, use --glob {}", quote_key(key)))
}

fn quote_key(key: &[u8]) -> String {
    quote_path(Path::new(OsStr::from_bytes(key)))
}

/// Explains an empty result of two arguments, which may have been meant as two keys.
pub(crate) fn empty_range(start: &[u8], end: &[u8]) {
    write_note("no keys match; two arguments are the start and the end of a range");
    let [start, end] = [start, end].map(quote_key);
    write_hint(format_args!("to read both keys, use --exact-key {start} --exact-key {end}"));
}

/// Explains an empty result. `key` is the single key, or else the start of the range.
pub(crate) fn not_found(key: &[u8], is_single: bool) {
    if let Some(hint) = glob_hint(key) {
        write_note("no keys match, and * is not a wildcard");
        return write_hint(hint);
    }
    if !is_single {
        return write_note("no keys match");
    }
    let key = escape(key);
    write_note(format_args!("key {key} not found; add --prefix for the keys that start with it"));
}

/// Suggests a decoded format if a terminal received an escaped Kubernetes object.
pub(crate) fn suggest_decoding(out: &mut Output) -> io::Result<()> {
    if out.escaped_object() {
        out.flush()?;
        write_hint("add -w k8s-yaml to decode Kubernetes objects");
    }
    Ok(())
}
