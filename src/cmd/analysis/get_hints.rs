//! The hints that both `get` commands print on stderr.

use std::ffi::OsStr;
use std::io::{self, Write};
use std::path::Path;

use super::escape;
use crate::cmd::Output;
use crate::cmd::output::{stderr, write_hint, write_stderr_line};
use crate::diagnostic::Diagnostic;
use crate::inspect::{GetRequest, Keys, SortBy};

/// Warns if a range end names a file or a data directory. Other directories, such as `/etc`, are
/// plausible keys.
pub(crate) fn file_as_range_end(end: &OsStr, hint: &str) {
    let path = Path::new(end);
    let is_data_dir = || ["member", "snap/db"].iter().any(|name| path.join(name).exists());
    if path.is_file() || (path.is_dir() && is_data_dir()) {
        let end = escape(end.as_encoded_bytes());
        let text = format_args!("{end} is used as the end of a key range, not as a file");
        write_stderr_line(Diagnostic::warning(text).hint(hint));
    }
}

/// Warns if etcd applies the limit before the sort.
pub(crate) fn partial_sort(request: &GetRequest) {
    let keys = request.sorted_keys();
    let lists_range = !request.count_only && !matches!(request.keys, Keys::One(_));
    if lists_range && request.sort_by != SortBy::Key && keys != u64::MAX {
        let text =
            format_args!("without --order, etcd sorts only the first {keys} keys of the range");
        write_stderr_line(Diagnostic::warning(text).hint("add --order ASCEND to sort all keys"));
    }
}

/// Explains the empty result for a single key, or else for a range.
pub(crate) fn not_found(key: Option<&[u8]>) {
    let Some(key) = key.map(escape) else { return super::note("note: no keys match") };
    let _ = writeln!(
        stderr(),
        "note: key {key} not found; add --prefix for the keys that start with it"
    );
}

/// Suggests a decoded format if a terminal received an escaped Kubernetes object.
pub(crate) fn suggest_decoding(out: &mut Output) -> io::Result<()> {
    if out.escaped_object() {
        out.flush()?;
        write_hint("add -w k8s-yaml to decode Kubernetes objects");
    }
    Ok(())
}
