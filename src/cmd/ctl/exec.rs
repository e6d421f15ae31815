//! Runs the user's command for `lock`, `watch` and `member restart`, and describes its exit as Go does.

use std::ffi::OsString;
use std::os::unix::process::ExitStatusExt;
use std::process::{Command, ExitStatus, Stdio};
use std::{fmt, io};

use crate::base::go::flags::quoted;
use crate::client::run_on_thread;
use crate::cmd::compat::go_error;

/// The reason that a command failed.
#[derive(Debug)]
pub(super) enum Ended {
    Status(ExitStatus),
    NotStarted { name: OsString, error: io::Error },
}

/// Runs a command to completion, with empty stdin and inherited stdout and stderr. `variables` are
/// added to the environment. With `keep_existing`, they do not replace variables that are already
/// set.
pub(super) fn run(
    words: &[OsString],
    variables: &[(&str, OsString)],
    keep_existing: bool,
) -> Result<(), Ended> {
    match command(words, variables, keep_existing).status() {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(Ended::Status(status)),
        Err(error) => Err(Ended::NotStarted { name: words[0].clone(), error }),
    }
}

/// Builds the command that [`run`] runs.
pub(super) fn command(
    words: &[OsString],
    variables: &[(&str, OsString)],
    keep_existing: bool,
) -> Command {
    let (name, args) = words.split_first().expect("checked by the caller");
    let mut command = Command::new(name);
    command.args(args).stdin(Stdio::null());
    for (variable, value) in variables {
        if !keep_existing || !super::super::config::is_set(variable) {
            command.env(variable, value);
        }
    }
    command
}

/// Like [`run`], but on another thread, so that leases are still renewed.
pub(super) async fn run_in_background(
    words: &[OsString],
    variables: &[(&'static str, OsString)],
    keep_existing: bool,
) -> Result<(), Ended> {
    let words = words.to_vec();
    let variables = variables.to_vec();
    let name = words.first().cloned().unwrap_or_default();
    match run_on_thread(move || run(&words, &variables, keep_existing)).await {
        Ok(ended) => ended,
        Err(error) => Err(Ended::NotStarted { name, error }),
    }
}

impl Ended {
    /// Returns the exit code: 255 if a signal ended the command, or `None` if it did not start.
    pub(super) fn code(&self) -> Option<u8> {
        match self {
            Self::Status(status) => {
                Some(status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(255))
            }
            Self::NotStarted { .. } => None,
        }
    }
}

impl fmt::Display for Ended {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status(status) => match (status.code(), status.signal()) {
                (Some(code), _) => write!(f, "exit status {code}"),
                (None, signal) => {
                    let signal = signal.unwrap_or_default();
                    write!(f, "signal: {}", signal_name(signal))?;
                    if status.core_dumped() { f.write_str(" (core dumped)") } else { Ok(()) }
                }
            },
            Self::NotStarted { name, error } => {
                let text = name.to_string_lossy();
                if text.is_empty() {
                    return f.write_str("exec: no command");
                }
                if !text.contains('/') && error.kind() == io::ErrorKind::NotFound {
                    let name = quoted(text.as_bytes());
                    return write!(f, "exec: {name}: executable file not found in $PATH");
                }
                write!(f, "fork/exec {text}: {}", go_error(error))
            }
        }
    }
}

/// Returns Go's name for a Linux signal.
fn signal_name(signal: i32) -> String {
    let name = match signal {
        1 => "hangup",
        2 => "interrupt",
        3 => "quit",
        4 => "illegal instruction",
        5 => "trace/breakpoint trap",
        6 => "aborted",
        7 => "bus error",
        8 => "floating point exception",
        9 => "killed",
        10 => "user defined signal 1",
        11 => "segmentation fault",
        12 => "user defined signal 2",
        13 => "broken pipe",
        14 => "alarm clock",
        15 => "terminated",
        other => return format!("signal {other}"),
    };
    name.to_owned()
}
