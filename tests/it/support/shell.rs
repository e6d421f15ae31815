//! Runs a shell script as a user who has installed the binaries would.

use std::path::Path;
use std::process::{Command, Stdio};

use super::fixtures::fixture;

/// Runs `script` in `directory`, which is also its home, and returns its stdout.
///
/// `$FIXTURES` is `tests/fixtures`. Panics if the script fails.
pub(crate) fn bash(directory: &Path, script: &str) -> String {
    let binaries = Path::new(env!("CARGO_BIN_EXE_ekd")).parent().unwrap();
    let output = Command::new("bash")
        .args(["-ec", script])
        .env_clear()
        .env("PATH", format!("{}:{}", binaries.display(), std::env::var("PATH").unwrap()))
        .env("HOME", directory)
        .env("FIXTURES", fixture(""))
        .current_dir(directory)
        .stdin(Stdio::null())
        .output()
        .unwrap();
    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{stdout}{}", String::from_utf8_lossy(&output.stderr));
    stdout
}
