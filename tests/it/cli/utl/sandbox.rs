//! A working directory and a `TMPDIR` for running the offline tools.

use std::fs::{self, File};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;

use crate::support::fixtures::fixture;

pub(super) const SNAPSHOT: &str = "bolt/compacted-3.6.14.snapshot.db";
pub(super) const FIRST_SEGMENT: &str = "member/wal/0000000000000000-0000000000000000.wal";

pub(super) struct Sandbox(tempfile::TempDir);

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Outcome {
    pub(super) stdout: String,
    pub(super) stderr: String,
    pub(super) code: i32,
}

impl Sandbox {
    pub(super) fn new() -> Self {
        let sandbox = Self(tempfile::tempdir().unwrap());
        fs::create_dir(sandbox.path("tmp")).unwrap();
        sandbox
    }

    /// Creates a sandbox with a copy of a fixture, named `input`.
    pub(super) fn with_input(name: &str) -> Self {
        let sandbox = Self::new();
        if fixture(name).is_dir() {
            crate::live::interchange::copy(&fixture(name), &sandbox.path("input"));
        } else {
            sandbox.write("input", fs::read(fixture(name)).unwrap());
        }
        sandbox
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub(super) fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.path(name), bytes).unwrap();
    }

    pub(super) fn edit(&self, name: &str, change: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = fs::read(self.path(name)).unwrap();
        change(&mut bytes);
        self.write(name, bytes);
    }

    /// Builds a command from space-separated words. `''` is empty, and `<name` redirects stdin.
    pub(super) fn command(&self, line: &str) -> Command {
        let (name, arguments) = line.split_once(' ').unwrap();
        let mut command = Command::new(match name {
            "ek-dump-db" => env!("CARGO_BIN_EXE_ek-dump-db"),
            "ek-dump-logs" => env!("CARGO_BIN_EXE_ek-dump-logs"),
            "ekd" => env!("CARGO_BIN_EXE_ekd"),
            _ => env!("CARGO_BIN_EXE_ekutl"),
        });
        command.arg0(name).current_dir(&self.0).env("TMPDIR", self.path("tmp"));
        for word in arguments.split(' ') {
            match word.strip_prefix('<') {
                Some(file) => command.stdin(File::open(self.path(file)).unwrap()),
                None => command.arg(word.trim_matches('\'')),
            };
        }
        command
    }

    pub(super) fn temporary_files(&self) -> Vec<PathBuf> {
        fs::read_dir(self.path("tmp")).unwrap().map(|entry| entry.unwrap().path()).collect()
    }

    /// Runs a command, and checks that it leaves no temporary files.
    pub(super) fn run(&self, line: &str) -> Outcome {
        let output = self.command(line).output().unwrap();
        assert!(self.temporary_files().is_empty(), "{line}");
        let [stdout, stderr] = [output.stdout, output.stderr]
            .map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        Outcome { stdout, stderr, code: output.status.code().unwrap() }
    }

    #[track_caller]
    pub(super) fn succeeds(&self, line: &str) -> Outcome {
        let outcome = self.run(line);
        assert_eq!(outcome.code, 0, "{line}: {outcome:?}");
        outcome
    }

    #[track_caller]
    pub(super) fn fails(&self, line: &str, code: i32, message: &str) -> Outcome {
        let outcome = self.run(line);
        assert!(outcome.code == code && outcome.stderr.contains(message), "{line}: {outcome:?}");
        outcome
    }
}

impl Outcome {
    /// Parses each line of stdout.
    pub(super) fn json(&self) -> Vec<serde_json::Value> {
        self.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    }
}
