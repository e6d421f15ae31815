//! Explains an input that has no record of an etcd server.

use std::path::PathBuf;

use super::MAX_LINE_BYTES;
use super::report::{Lines, LogSpan, StarterError};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::count;
use crate::base::text::shell::quote_path;

const WHERE: &str = "etcd's own log is on its nodes: use `journalctl -u etcd`, `kubectl logs -n \
    kube-system etcd-NODE` or `docker logs NAME 2>&1`";

#[derive(Debug)]
pub(crate) struct Absence {
    /// It does not quote the errors, which the caller has to escape.
    pub(crate) diagnostic: Diagnostic,
    pub(crate) starter_errors: Vec<StarterError>,
}

/// What the input has instead.
pub(super) struct Clues {
    pub(super) lines: Lines,
    pub(super) skipped: Vec<Diagnostic>,
    pub(super) data_dir: Option<PathBuf>,
    pub(super) has_proxy: bool,
    pub(super) client_errors: Option<LogSpan>,
}

impl Absence {
    pub(super) fn new(clues: Clues, starter_errors: Vec<StarterError>) -> Self {
        Self { diagnostic: explain(clues, !starter_errors.is_empty()), starter_errors }
    }
}

fn explain(clues: Clues, has_error: bool) -> Diagnostic {
    if !has_error && let Some(directory) = clues.data_dir {
        let text = format!("{} is a data directory, not a server log", directory.display());
        return Diagnostic::new(text)
            .hint(format_args!("print its WAL with `ek-dump-logs {}`", quote_path(&directory)));
    }
    let Lines { other, too_long, .. } = clues.lines;
    let mut text =
        format!("found no record of an etcd server in {}", count(other + too_long, "line"));
    if too_long > 0 {
        text += &format!(" ({too_long} skipped for exceeding {} MiB)", MAX_LINE_BYTES >> 20);
    }
    let skipped = clues.skipped.into_iter().min_by_key(|it| it.hints.is_empty());
    let mut hints = Vec::new();
    if clues.has_proxy {
        text += "; this is the log of a proxy";
        hints.push(WHERE);
    } else if clues.client_errors.is_some() {
        text += "; this looks like the log of an etcd client";
        hints.push(WHERE);
    } else if skipped.is_none() && !has_error {
        hints.push(
            "pass etcd's stderr, as from `journalctl -u etcd`, `kubectl logs POD` or `docker logs \
             NAME 2>&1`",
        );
    }
    if has_error && !clues.has_proxy {
        hints.push("if this is the log of etcd's unit or container, it failed before etcd ran");
    }
    match skipped {
        Some(skipped) if other == 0 => skipped,
        Some(skipped) => Diagnostic::new(text).hints(hints).join(skipped),
        None => Diagnostic::new(text).hints(hints),
    }
}
