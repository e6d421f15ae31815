//! Runs programs in a directory, isolated from the environment of the test process.

use std::ffi::{OsStr, c_int};
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::sync::Once;

use nix::sys::signal::Signal::{SIGHUP, SIGINT, SIGQUIT};
use nix::sys::signal::{SaFlags, SigAction, SigHandler, SigSet, sigaction};
use serde_json::Value;

use super::fixtures::path_with_space;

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
pub(crate) fn command(directory: &Path, program: impl AsRef<OsStr>) -> Command {
    static SIGNALS: Once = Once::new();
    SIGNALS.call_once(catch_ignored_signals);
    let program = program.as_ref();
    let binaries = Path::new(EKD).parent().unwrap();
    let path = format!("{}:{}", binaries.display(), std::env::var("PATH").unwrap());
    // `Command` forks if it must search a changed PATH, or run a `pre_exec` hook. Forking a process
    // as large as this one is much slower than posix_spawn.
    let found = std::env::split_paths(&path)
        .map(|directory| directory.join(program))
        .find(|file| !program.as_encoded_bytes().contains(&b'/') && is_executable(file));
    let mut command = Command::new(found.unwrap_or(program.into()));
    command
        .arg0(program)
        .env_clear()
        .env("PATH", path)
        .env("HOME", directory)
        .env("FIXTURES", path_with_space("tests/fixtures"))
        .current_dir(directory)
        .stdin(Stdio::null());
    command
}

fn is_executable(file: &Path) -> bool {
    file.is_absolute() && file.metadata().is_ok_and(|it| it.is_file() && it.mode() & 0o111 != 0)
}

/// Gives each ignored signal an empty handler, which `exec` resets to the default action.
#[expect(unsafe_code, reason = "sigaction has no safe wrapper")]
fn catch_ignored_signals() {
    extern "C" fn discard(_: c_int) {}
    let catch = SigAction::new(SigHandler::Handler(discard), SaFlags::SA_RESTART, SigSet::empty());
    for signal in [SIGHUP, SIGINT, SIGQUIT] {
        // SAFETY: an empty handler is async-signal-safe.
        let before = unsafe { sigaction(signal, &catch) }.unwrap();
        if !matches!(before.handler(), SigHandler::SigIgn) {
            // SAFETY: this action was installed a moment ago.
            unsafe { sigaction(signal, &before) }.unwrap();
        }
    }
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
