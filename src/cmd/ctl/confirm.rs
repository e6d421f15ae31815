//! Asks the user before a command changes many keys.

use std::fs::File;
use std::io::{self, BufRead, BufReader, IsTerminal};
use std::os::fd::AsFd;

use super::session::CtlSession;
use crate::cmd::Error;
use crate::cmd::analysis::escape;
use crate::cmd::output::write_stderr;

/// The number of keys that a prompt names.
pub(super) const PREVIEW_KEYS: usize = 5;

/// Returns whether someone can see a prompt and answer it.
pub(super) fn is_interactive() -> bool {
    io::stdin().is_terminal() && io::stderr().is_terminal()
}

/// Like [`is_interactive`], for a command that may have read its input from stdin.
pub(super) fn can_ask(reads_stdin: bool) -> bool {
    is_interactive() || (reads_stdin && io::stderr().is_terminal())
}

/// Names the cluster, and the saved context if one selected it.
pub(super) fn cluster_name(session: &CtlSession) -> String {
    let endpoints = escape(session.globals.endpoints.join(",").as_bytes());
    match session.globals.context.as_str() {
        "" => endpoints,
        name => format!("context {} ({endpoints})", escape(name.as_bytes())),
    }
}

/// Formats the first items of a list of `total`. Each follows a newline.
pub(super) fn preview(items: impl Iterator<Item = String>, total: u64) -> String {
    let mut lines: Vec<_> = items.map(|item| format!("\n  {item}")).collect();
    if let more @ 1.. = total.saturating_sub(lines.len() as u64) {
        lines.push(format!("\n  and {more} more"));
    }
    lines.concat()
}

/// Asks a question. If stdin is a pipe, the answer comes from the terminal that shows the question.
pub(super) fn confirm(question: &str) -> Result<bool, Error> {
    write_stderr(&format!("{question} [y/N] "));
    let mut answer = String::new();
    let read = if io::stdin().is_terminal() {
        io::stdin().read_line(&mut answer)
    } else {
        let terminal = io::stderr().as_fd().try_clone_to_owned().map(File::from);
        terminal.and_then(|terminal| BufReader::new(terminal).read_line(&mut answer))
    };
    read.map_err(|error| Error::new(format!("cannot read the confirmation: {error}")))?;
    Ok(matches!(answer.trim().to_lowercase().as_str(), "y" | "yes"))
}
