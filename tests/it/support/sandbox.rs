//! Runs programs in a directory, isolated from the environment of the test process.

use std::ffi::OsStr;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use super::fixtures::fixture;

pub(crate) const EKCTL: &str = env!("CARGO_BIN_EXE_ekctl");
pub(crate) const EKUTL: &str = env!("CARGO_BIN_EXE_ekutl");
pub(crate) const EKD: &str = env!("CARGO_BIN_EXE_ekd");

/// Builds a command that runs in `directory`, with an empty stdin.
///
/// The environment has three variables. `HOME` is `directory`, `PATH` starts with the directory of
/// this crate's binaries, and `FIXTURES` is `tests/fixtures`.
pub(crate) fn command(directory: &Path, program: impl AsRef<OsStr>) -> Command {
    let binaries = Path::new(EKD).parent().unwrap();
    let mut command = Command::new(program);
    command
        .env_clear()
        .env("PATH", format!("{}:{}", binaries.display(), std::env::var("PATH").unwrap()))
        .env("HOME", directory)
        .env("FIXTURES", fixture(""))
        .current_dir(directory)
        .stdin(Stdio::null());
    command
}

/// The output and exit code of a command.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Outcome {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    pub(crate) code: i32,
}

impl From<Output> for Outcome {
    /// Replaces invalid UTF-8. Panics if a signal killed the command.
    fn from(output: Output) -> Self {
        let code = output.status.code().unwrap_or_else(|| panic!("killed: {output:?}"));
        let [stdout, stderr] = [output.stdout, output.stderr]
            .map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        Self { stdout, stderr, code }
    }
}

impl Outcome {
    /// Like [`Outcome::from`], but panics on invalid UTF-8.
    pub(crate) fn from_utf8(output: Output) -> Self {
        assert!(str::from_utf8(&output.stdout).and(str::from_utf8(&output.stderr)).is_ok());
        output.into()
    }

    /// Asserts that the exit code is `code`.
    #[track_caller]
    pub(crate) fn exits(self, code: i32) -> Self {
        assert_eq!(self.code, code, "{self:#?}");
        self
    }

    /// Asserts that stderr contains `text`.
    #[track_caller]
    pub(crate) fn warns(self, text: &str) -> Self {
        assert!(self.stderr.contains(text), "expected {text:?} in {self:#?}");
        self
    }

    /// Asserts success, and returns stdout.
    #[track_caller]
    pub(crate) fn ok(self) -> String {
        self.exits(0).stdout
    }

    /// Asserts success, and parses stdout.
    #[track_caller]
    pub(crate) fn json(self) -> Value {
        serde_json::from_str(&self.ok()).unwrap()
    }

    /// Parses each line of stdout.
    pub(crate) fn json_lines(&self) -> Vec<Value> {
        self.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    }
}
