//! Runs shell commands with `ekctl` in `PATH`.

use std::path::Path;
use std::process::Output;

use tokio::process::Command;

use crate::support::sandbox;
use crate::support::slow_machine::SlowMachine as _;

/// Runs `line` in `directory`, without the user's environment and contexts.
pub(super) async fn shell(directory: &Path, line: &str) -> Output {
    let mut command = Command::from(sandbox::command(directory, "/bin/sh"));
    command.args(["-c", line]).as_std_mut().allow_slow_machine();
    command.env("XDG_CONFIG_HOME", directory).output().await.unwrap()
}

pub(super) fn stderr(output: &Output) -> &str {
    std::str::from_utf8(&output.stderr).unwrap()
}
