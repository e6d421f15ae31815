//! Starts `ekd` as a child process.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::process::{Server, start_command};
use super::sandbox::{self, EKD};

/// Builds a [`sandbox::command`] whose temporary files go to `dir/tmp`.
pub(crate) fn within(dir: &Path, program: &Path) -> Command {
    fs::create_dir_all(dir.join("tmp")).unwrap();
    let mut command = sandbox::command(dir, program);
    command.env("TMPDIR", dir.join("tmp"));
    command
}

pub(crate) fn ekd(dir: &Path) -> Command {
    within(dir, EKD.as_ref())
}

pub(crate) fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Starts `ekd` in `dir` and waits until it is ready.
pub(crate) fn start_ekd(dir: &Path, args: &[&str]) -> Server {
    start_command(ekd(dir), dir, args)
}

/// Like [`start_ekd`], but the server inherits `signal` as ignored.
pub(crate) fn start_ignoring(dir: &Path, signal: &str, args: &[&str]) -> Server {
    let mut shell = within(dir, Path::new("sh"));
    shell.args(["-c", &format!("trap '' {signal}; exec \"$0\" \"$@\""), EKD]);
    start_command(shell, dir, args)
}

/// Runs `ekd`, asserts that it exits with `code`, and returns its stderr.
pub(crate) fn rejected(dir: &Path, args: &[&str], code: i32) -> String {
    let output = ekd(dir).args(args).output().unwrap();
    assert_eq!(output.status.code(), Some(code), "{args:?}: {}", text(&output.stderr));
    text(&output.stderr)
}
