//! Reads `NAME=VALUE` lines, as they are written for systemd, Docker or a shell.

use std::sync::LazyLock;

use regex::Regex;

use super::words::{Environment, expand, split};
use crate::doctor::offline::node::UNKNOWN;

/// Captures `export`, the name, the value and a comment. A quoted value can span lines.
static ASSIGNMENT: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(
        r#"(?m)^[ \t]*(export[ \t]+)?([A-Za-z_][A-Za-z0-9_]*)[ \t]*=((?:[ \t]*"(?:[^"\\]|\\(?s:.))*"|[ \t]*'[^']*')?(?:\\\n|[^\\\n]|\\.)*?)([ \t]+#.*)?$"#,
    )
    .expect("the pattern is valid")
});

/// Returns whether the first line that is not a comment, if there is one, belongs in such a file.
pub(super) fn is_env_file(text: &str) -> bool {
    let mut lines = text
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty() && !line.starts_with(['#', ';']));
    lines
        .find(|line| !line.starts_with("set "))
        .is_none_or(|line| ASSIGNMENT.is_match(line.trim_end_matches('\\')))
}

/// Adds the variables of a file. Returns how systemd would read it differently than a shell.
pub(super) fn read(text: &str, environment: &mut Environment) -> Vec<String> {
    let (mut exported, mut commented) = (Vec::new(), Vec::new());
    for line in ASSIGNMENT.captures_iter(text) {
        let (name, raw) = (line[2].to_owned(), line[3].trim());
        // A shell would expand a reference, but systemd and Docker would not.
        let value = match raw.starts_with('\'') {
            true => raw.to_owned(),
            false => expand(raw, |_, _| Some(UNKNOWN.to_owned())),
        };
        if name.starts_with("ETCD_") {
            exported.extend(line.get(1).map(|_| name.clone()));
            commented.extend(line.get(4).map(|_| name.clone()));
        }
        environment.insert(name, split(&value).join(" "));
    }
    [
        (exported, "systemd ignores lines that start with `export`; remove that word before"),
        (
            commented,
            "systemd reads a comment after a value as part of it; remove the comment after",
        ),
    ]
    .into_iter()
    .filter(|(names, _)| !names.is_empty())
    .map(|(names, text)| format!("{text} {}", names.join(", ")))
    .collect()
}
