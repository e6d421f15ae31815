//! Runs a shell script as a user who has installed the binaries would.

use std::path::Path;
use std::process::Command;

use super::sandbox::{self, Outcome};

/// Builds a [`sandbox::command`] for a bash script that stops at its first failing command.
pub(crate) fn bash_command(directory: &Path, script: &str) -> Command {
    let mut command = sandbox::command(directory, "bash");
    command.args(["-ec", script]);
    command
}

/// Runs `script` in `directory` and returns its stdout. Panics if the script fails.
#[track_caller]
pub(crate) fn bash(directory: &Path, script: &str) -> String {
    Outcome::from(bash_command(directory, script).output().unwrap()).ok()
}
