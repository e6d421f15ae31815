//! Runs shell commands with `ekctl` in `PATH`.

use std::path::Path;
use std::process::{Output, Stdio};

use tokio::process::Command;

/// Runs `line` in `directory`, without the user's environment and contexts.
pub(super) async fn shell(directory: &Path, line: &str) -> Output {
    let binaries = Path::new(env!("CARGO_BIN_EXE_ekctl")).parent().unwrap();
    let mut command = Command::new("/bin/sh");
    command.args(["-c", line]).current_dir(directory).stdin(Stdio::null()).env_clear();
    command.env("PATH", binaries).env("XDG_CONFIG_HOME", directory).output().await.unwrap()
}

pub(super) fn stderr(output: &Output) -> &str {
    std::str::from_utf8(&output.stderr).unwrap()
}
