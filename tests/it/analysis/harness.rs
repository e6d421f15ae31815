//! Runs the tools in a temporary directory, with or without a server.

use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::fixtures::{fixture, read_fixture};
use crate::support::process::{Server, add_member_flags, start_command};
use crate::support::sandbox::{self, EKCTL, EKD, EKUTL, Outcome};

pub(super) fn json_lines(text: &str) -> Vec<Value> {
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

pub(super) fn gunzip(name: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    flate2::read::GzDecoder::new(&read_fixture(name)[..]).read_to_end(&mut bytes).unwrap();
    bytes
}

/// A directory with the Kubernetes fixture as `k8s.db` and `keys.yaml`, and a link `fixtures`.
pub(super) struct KubernetesSandbox {
    // Declared first, so that the server exits before its directory is removed.
    server: Option<Server>,
    directory: TempDir,
}

impl KubernetesSandbox {
    pub(super) fn new() -> Self {
        let this = Self { directory: TempDir::new().unwrap(), server: None };
        fs::write(this.path("k8s.db"), gunzip("kubernetes/snapshot.db.gz")).unwrap();
        fs::copy(fixture("kubernetes/encryption.yaml"), this.path("keys.yaml")).unwrap();
        std::os::unix::fs::symlink(fixture(""), this.path("fixtures")).unwrap();
        this
    }

    /// Starts ekd with its data in `data`.
    pub(super) fn with_ekd(flags: &str) -> Self {
        let mut this = Self::new();
        let flags: Vec<_> = flags.split_whitespace().chain(["--data-dir=data"]).collect();
        let directory = this.directory.path();
        this.server = Some(start_command(sandbox::command(directory, EKD), directory, &flags));
        this
    }

    pub(super) fn with_etcd(program: &Path) -> Self {
        let mut this = Self::new();
        let mut command = this.command(program, "");
        let endpoint = format!("http://{}", add_member_flags(&mut command, "data".as_ref()));
        let mut server = Server::spawn(&mut command, endpoint, this.path("server.log"));
        server.wait_until("etcd is ready", |server| {
            server.ctl(&["get", "ready"]).status.success().then_some(())
        });
        this.server = Some(server);
        this
    }

    pub(super) fn endpoint(&self) -> &str {
        &self.server.as_ref().expect("a server").endpoint
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(super) fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    pub(super) fn command(&self, program: &Path, line: &str) -> Command {
        let mut command = sandbox::command(self.directory.path(), program);
        command.args(line.split_whitespace());
        command
    }

    fn run(&self, program: &str, line: &str, stdin: &str) -> Outcome {
        let mut command = assert_cmd::Command::from_std(self.command(Path::new(program), line));
        command.write_stdin(stdin).output().unwrap().into()
    }

    pub(super) fn utl(&self, line: &str) -> Outcome {
        self.run(EKUTL, line, "")
    }

    pub(super) fn ctl(&self, line: &str) -> Outcome {
        self.pipe("", line)
    }

    /// Runs ekctl with `stdin`.
    pub(super) fn pipe(&self, stdin: &str, line: &str) -> Outcome {
        let endpoint = self.endpoint();
        let line =
            format!("--endpoints={endpoint} --dial-timeout=60s --command-timeout=60s {line}");
        self.run(EKCTL, &line, stdin)
    }

    /// Runs `ekctl` or `ekutl` with stdout on a terminal.
    pub(super) fn on_terminal(&self, line: &str) -> Outcome {
        let (program, line) = line.split_once(' ').unwrap();
        let program = Path::new(EKCTL).with_file_name(program);
        let (mut screen, terminal) = crate::support::terminal::terminal();
        let mut command = self.command(&program, line);
        command.env("ETCDCTL_ENDPOINTS", self.endpoint());
        command.env("ETCDCTL_COMMAND_TIMEOUT", "60s").env("ETCDCTL_DIAL_TIMEOUT", "60s");
        let child = command.stdout(terminal).stderr(Stdio::piped()).spawn().unwrap();
        drop(command);
        let mut shown = Vec::new();
        // A terminal reports its end as an error.
        let _ = screen.read_to_end(&mut shown);
        Outcome::from_utf8(Output { stdout: shown, ..child.wait_with_output().unwrap() })
    }

    /// Runs ekctl commands that are separated by semicolons.
    pub(super) fn script(&self, lines: &str) {
        for line in lines.split(';') {
            self.ctl(line).ok();
        }
    }

    /// Puts many keys.
    pub(super) fn fill(&self, pairs: impl IntoIterator<Item = (String, String)>) {
        let line =
            |(key, value): (String, String)| json!({"type": "key", "key": key, "value": value});
        let lines: Vec<_> = pairs.into_iter().map(|pair| line(pair).to_string()).collect();
        self.pipe(&lines.join("\n"), "import --skip-checksum --overwrite").ok();
    }
}
