//! A temporary home directory with the example data, in which scripts run.

use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use rustix::termios::{Winsize, tcsetwinsize};
use tempfile::TempDir;

use crate::support::ekd::start_ekd;
use crate::support::fixtures::fixture;
use crate::support::process::{Server, free_ports};
use crate::support::sandbox::{self, Outcome};
use crate::support::slow_machine::SlowMachine as _;
use crate::support::terminal::terminal;

pub(super) struct Scene {
    /// The server stops before its directory is removed.
    pub(super) server: Option<Server>,
    directory: TempDir,
}

impl Scene {
    /// Creates a directory with `m0.etcd`, `monday.db` and `tuesday.db`.
    pub(super) fn new() -> Self {
        // The length of a path decides where a line wraps, so it must not depend on TMPDIR.
        let directory = tempfile::tempdir_in("/tmp").unwrap();
        let archive = File::open(fixture("example/data.tar.zst")).unwrap();
        tar::Archive::new(zstd::Decoder::new(archive).unwrap()).unpack(&directory).unwrap();
        Self { server: None, directory }
    }

    pub(super) fn path(&self) -> PathBuf {
        fs::canonicalize(&self.directory).unwrap()
    }

    /// Serves a snapshot as the member m0. The port has five digits, so tables keep their width.
    pub(super) fn serve(&mut self, snapshot: &Path) {
        let port = format!("--port={}", free_ports(1)[0]);
        let flags = ["--from", snapshot.to_str().unwrap(), "--name=m0", &port];
        self.server = Some(start_ekd(&self.path(), &flags));
    }

    /// Builds the command for a script. A dumb terminal gets neither colors nor spinners.
    pub(super) fn command(&self, script: &str) -> Command {
        // An unexpected prompt would wait forever.
        let mut command = sandbox::command(&self.path(), "timeout");
        command.args(["120", "bash", "-o", "pipefail", "-ec", script]).allow_slow_machine();
        command.env("TERM", "dumb").env("LANG", "C.UTF-8").env("TMPDIR", self.path());
        let endpoint = self.server.as_ref().map_or("unix:absent", |server| &server.endpoint);
        command.env("ETCDCTL_ENDPOINTS", endpoint);
        command
    }

    pub(super) fn run(&self, script: &str) -> Outcome {
        self.command(script).output().unwrap().into()
    }

    /// Runs a script on a terminal, and answers each question with `y`. Returns the text that
    /// remains on the screen, and the exit code.
    pub(super) fn run_on_terminal(&self, script: &str) -> (String, i32) {
        let (mut user, program) = terminal();
        let size = Winsize { ws_row: 50, ws_col: 80, ws_xpixel: 0, ws_ypixel: 0 };
        tcsetwinsize(&program, size).unwrap();
        let end = || program.try_clone().unwrap();
        let mut child =
            self.command(script).stdin(end()).stdout(end()).stderr(end()).spawn().unwrap();
        drop(program);

        let (mut received, mut buffer) = (Vec::new(), [0; 4096]);
        // Linux reports the end of the output as EIO.
        while let Ok(count @ 1..) = user.read(&mut buffer) {
            received.extend(&buffer[..count]);
            if received.ends_with(b"[y/N] ") {
                user.write_all(b"y\n").unwrap();
            }
        }
        let text = String::from_utf8(received).unwrap().replace("\r\n", "\n");
        // A progress counter erases its line before each write.
        let lines = text.split_inclusive('\n').map(|line| line.rsplit("\r\x1b[K").next().unwrap());
        (lines.collect(), child.wait().unwrap().code().unwrap())
    }
}

impl Drop for Scene {
    /// Stops the server of `ekd start`, also after a failure.
    fn drop(&mut self) {
        if self.directory.path().join("default.etcd").exists() {
            let _ = self.command("ekd stop").output();
        }
    }
}
