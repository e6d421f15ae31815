//! Runs the tools in a temporary home directory, against a server if the test needs one.

use std::io::Read;
use std::path::PathBuf;
use std::process::Command;

use crate::support::process::Server;
use crate::support::sandbox::{EKD, Outcome};
use crate::support::shell::bash_command;
use crate::support::terminal::{run_on_terminal, terminal};

pub(super) struct Home {
    server: Option<Server>,
    directory: tempfile::TempDir,
    /// Holds a link to the checkout, so that `$REPO` needs no quotes.
    links: tempfile::TempDir,
}

impl Home {
    pub(super) fn new() -> Self {
        let links = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink(env!("CARGO_MANIFEST_DIR"), links.path().join("repo")).unwrap();
        Self { server: None, directory: tempfile::tempdir().unwrap(), links }
    }

    /// Starts `ekd` with the member name `m0` and the key `/app/port`.
    pub(super) fn with_server(flags: &[&str]) -> Self {
        let mut home = Self::new();
        let flags = [flags, &["--unsafe-no-fsync"]].concat();
        home.server = Some(Server::start(EKD.as_ref(), &home.path("live"), &flags));
        home.ok("ekctl put /app/port 8080 --wait-for-ready --command-timeout 60s");
        home
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(super) fn endpoint(&self) -> &str {
        self.server.as_ref().map_or("unix:absent", |server| &server.endpoint)
    }

    pub(super) fn command(&self, script: &str) -> Command {
        let mut command = bash_command(self.directory.path(), script);
        command.env("LANG", "C.UTF-8");
        command
            .env("REPO", self.links.path().join("repo"))
            .env("ETCDCTL_ENDPOINTS", self.endpoint());
        command
    }

    pub(super) fn run(&self, script: &str) -> Outcome {
        self.command(script).output().unwrap().into()
    }

    /// Returns the stdout of a script that must succeed.
    pub(super) fn ok(&self, script: &str) -> String {
        let got = self.run(script);
        assert_eq!(got.code, 0, "{script}: {got:?}");
        got.stdout
    }

    /// Runs a script on a terminal until it has printed `end`, and returns what it printed.
    pub(super) fn on_terminal_until(&self, script: &str, end: &str) -> String {
        let (mut user, program) = terminal();
        let stdout = program.try_clone().unwrap();
        let mut child = self.command(script).stdout(stdout).stderr(program).spawn().unwrap();
        let mut screen = Vec::new();
        let mut byte = [0];
        while !screen.ends_with(end.as_bytes()) && user.read_exact(&mut byte).is_ok() {
            screen.extend(byte);
        }
        child.kill().unwrap();
        child.wait().unwrap();
        String::from_utf8_lossy(&screen).replace("\r\n", "\n")
    }

    /// Types `keys` into a script on a terminal, and returns what the terminal received.
    pub(super) fn on_terminal(&self, columns: u16, script: &str, keys: &str) -> String {
        run_on_terminal(self.command(script), columns, keys)
    }
}
