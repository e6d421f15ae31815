//! A working directory and a `TMPDIR` for running the offline tools.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Command;

use crate::support::files::{copy_dir, edit_file};
use crate::support::fixtures::fixture;
use crate::support::sandbox::{self, Outcome};

pub(super) const SNAPSHOT: &str = "bolt/compacted-3.6.14.snapshot.db";
pub(super) const FIRST_SEGMENT: &str = "member/wal/0000000000000000-0000000000000000.wal";

/// A working directory with its own `TMPDIR`. No server runs in it.
pub(super) struct OfflineSandbox(tempfile::TempDir);

impl OfflineSandbox {
    pub(super) fn new() -> Self {
        let sandbox = Self(tempfile::tempdir().unwrap());
        fs::create_dir(sandbox.path("tmp")).unwrap();
        sandbox
    }

    /// Creates a sandbox with a copy of a fixture, named `input`.
    pub(super) fn with_input(name: &str) -> Self {
        let sandbox = Self::new();
        if fixture(name).is_dir() {
            copy_dir(&fixture(name), &sandbox.path("input"));
        } else {
            sandbox.write("input", fs::read(fixture(name)).unwrap());
        }
        sandbox
    }

    /// Creates a sandbox with a copy of a fixture's data directory, named `data`.
    pub(super) fn with_data(name: &str) -> Self {
        let sandbox = Self::new();
        copy_dir(&fixture(name).join("member"), &sandbox.path("data/member"));
        sandbox
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub(super) fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.path(name), bytes).unwrap();
    }

    pub(super) fn edit(&self, name: &str, change: impl FnOnce(&mut Vec<u8>)) {
        edit_file(&self.path(name), change);
    }

    /// Builds a command from space-separated words. `''` is empty, and `<name` redirects stdin.
    pub(super) fn command(&self, line: &str) -> Command {
        let mut words = line.split(' ');
        let name = words.next().unwrap();
        let mut command = sandbox::tool(self.0.path(), name);
        command.env("TMPDIR", self.path("tmp"));
        for word in words {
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
        output.into()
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
