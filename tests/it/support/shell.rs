//! Runs a shell script as a user who has installed the binaries would.

use std::path::Path;
use std::process::Command;

use super::sandbox::{self, Outcome};
use super::slow_machine::SlowMachine as _;

/// Builds a [`sandbox::command`] for a bash script that stops at its first failing command.
///
/// A failure inside a pipeline counts too, so a reader such as `head` or `grep -q` must not end early.
/// bash ignores the result of `! COMMAND` and of `A && B` unless it ends the script.
pub(crate) fn bash_command(directory: &Path, script: &str) -> Command {
    let mut command = bash_with_defaults(directory, script);
    command.allow_slow_machine();
    command
}

/// Like [`bash_command`], but the programs keep their default timeouts and bcrypt cost.
pub(crate) fn bash_with_defaults(directory: &Path, script: &str) -> Command {
    let mut command = sandbox::command(directory, "bash");
    command.args(["-o", "pipefail", "-ec", script]);
    command
}

/// Runs `script` in `directory` and returns its stdout. Panics if the script fails.
#[track_caller]
pub(crate) fn bash(directory: &Path, script: &str) -> String {
    Outcome::from(bash_command(directory, script).output().unwrap()).ok()
}
