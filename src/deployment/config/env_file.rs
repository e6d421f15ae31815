//! Reads `NAME=VALUE` lines, as they are written for systemd, Docker or a shell.

use std::collections::BTreeMap;

use super::words::{Environment, expand};
use crate::base::text::shell::{ASSIGNMENT, split};
use crate::deployment::UNKNOWN;

/// Returns whether the first line that is not a comment, if there is one, belongs in such a file.
pub(super) fn is_env_file(text: &str) -> bool {
    let mut lines = text
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty() && !line.starts_with(['#', ';', '[']));
    lines
        .find(|line| !line.starts_with("set "))
        .is_none_or(|line| ASSIGNMENT.is_match(line.trim_end_matches('\\')))
}

/// Adds the variables of a file whose reader is unknown.
pub(super) fn read(text: &str, environment: &mut Environment) {
    for line in ASSIGNMENT.captures_iter(text) {
        // Treat a reference to a variable as unknown. A shell would expand it, but systemd and
        // Docker would not.
        let value = match line[3].trim() {
            raw if raw.starts_with('\'') => raw.to_owned(),
            raw => expand(raw, |_, _| Some(UNKNOWN.to_owned())),
        };
        environment.insert(line[2].to_owned(), split(&value).join(" "));
    }
}

/// Adds the variables that systemd reads. Returns a warning for each way in which a shell differs.
pub(super) fn read_as_systemd(text: &str, environment: &mut Environment) -> Vec<String> {
    let mut differences = BTreeMap::<_, Vec<_>>::new();
    for line in ASSIGNMENT.captures_iter(text) {
        let name = &line[2];
        let comment = line.get(4).map_or("", |it| it.as_str());
        let is_exported = line.get(1).is_some();
        if !is_exported {
            environment.insert(name.to_owned(), split(&line[3]).join(" ") + comment);
        }
        if !name.starts_with("ETCD_") && name != "DAEMON_ARGS" {
            continue;
        }
        let difference = if is_exported {
            "systemd ignores lines with `export`, so etcd runs without"
        } else if !comment.is_empty() {
            "systemd keeps the comment as part of the value of"
        } else if line[3].contains('$') {
            "systemd does not expand the `$` in"
        } else {
            continue;
        };
        differences.entry(difference).or_default().push(name.to_owned());
    }
    differences.iter().map(|(text, names)| format!("{text} {}", names.join(", "))).collect()
}
