//! Runs programs in a directory, isolated from the environment of the test process.

use std::ffi::OsStr;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use nix::sys::signal::Signal::{SIGHUP, SIGINT, SIGQUIT};
use serde_json::Value;

use super::fixtures::fixture;

pub(crate) const EKCTL: &str = env!("CARGO_BIN_EXE_ekctl");
pub(crate) const EKUTL: &str = env!("CARGO_BIN_EXE_ekutl");
pub(crate) const EKD: &str = env!("CARGO_BIN_EXE_ekd");

/// Returns the binary that implements a program name.
pub(crate) fn binary(name: &str) -> &'static str {
    match name {
        "ekutl" | "etcdutl" => EKUTL,
        "ek-dump-db" | "etcd-dump-db" | "bbolt" => env!("CARGO_BIN_EXE_ek-dump-db"),
        "ek-dump-logs" | "etcd-dump-logs" => env!("CARGO_BIN_EXE_ek-dump-logs"),
        "ekctl" | "etcdctl" => EKCTL,
        "ekd" | "etcd" => EKD,
        other => panic!("{other}"),
    }
}

/// Builds a command that runs in `directory`, with an empty stdin.
///
/// The environment has three variables. `HOME` is `directory`, `PATH` starts with the directory of
/// this crate's binaries, and `FIXTURES` is `tests/fixtures`. The program does not inherit the
/// signals that a background job or `nohup` leaves ignored.
#[expect(unsafe_code, reason = "only pre_exec can reset a signal for one child")]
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
    let reset = || {
        for signal in [SIGHUP, SIGINT, SIGQUIT] {
            etcdkit::server::ignore_signal(signal, false);
        }
        Ok(())
    };
    // SAFETY: the closure only calls sigaction, which is async-signal-safe.
    unsafe { command.pre_exec(reset) };
    command
}

/// Builds a [`command`] for the binary that implements `name`, and passes `name` as `argv[0]`.
pub(crate) fn tool(directory: &Path, name: &str) -> Command {
    let mut command = command(directory, binary(name.rsplit('/').next().unwrap()));
    command.arg0(name);
    command
}

/// Runs a [`tool`]. Panics if its output is not UTF-8.
pub(crate) fn run(directory: &Path, name: &str, args: &[&str]) -> Outcome {
    Outcome::from_utf8(tool(directory, name).args(args).output().unwrap())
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
