//! Runs the tools in a temporary directory, with or without a server.

use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::fixtures::{fixture, read_fixture};
use crate::support::process::free_ports;

#[derive(Debug)]
pub(super) struct Run {
    pub(super) code: i32,
    pub(super) stdout: String,
    pub(super) stderr: String,
}

impl Run {
    #[track_caller]
    pub(super) fn exits(self, code: i32) -> Self {
        assert_eq!(self.code, code, "{self:#?}");
        self
    }

    #[track_caller]
    pub(super) fn warns(self, text: &str) -> Self {
        assert!(self.stderr.contains(text), "expected {text:?} in {self:#?}");
        self
    }

    #[track_caller]
    pub(super) fn ok(self) -> String {
        self.exits(0).stdout
    }

    #[track_caller]
    pub(super) fn json(self) -> Value {
        serde_json::from_str(&self.ok()).unwrap()
    }
}

pub(super) fn json_lines(text: &str) -> Vec<Value> {
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

pub(super) fn gunzip(name: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    flate2::read::GzDecoder::new(&read_fixture(name)[..]).read_to_end(&mut bytes).unwrap();
    bytes
}

/// A directory with the Kubernetes fixture as `k8s.db` and `keys.yaml`, and a link `fixtures`.
pub(super) struct Sandbox {
    directory: TempDir,
    server: Option<Child>,
    pub(super) endpoint: Option<String>,
}

impl Sandbox {
    pub(super) fn new() -> Self {
        let this = Self { directory: TempDir::new().unwrap(), server: None, endpoint: None };
        fs::write(this.path("k8s.db"), gunzip("kubernetes/snapshot.db.gz")).unwrap();
        fs::copy(fixture("kubernetes/encryption.yaml"), this.path("keys.yaml")).unwrap();
        std::os::unix::fs::symlink(fixture(""), this.path("fixtures")).unwrap();
        this
    }

    /// Starts ekd with its data in `data`.
    pub(super) fn with_ekd(flags: &str) -> Self {
        let flags = format!("--port=0 --ready-file=ready {flags}");
        let mut this = Self::start(Path::new(env!("CARGO_BIN_EXE_ekd")), &flags);
        this.wait(|this| this.path("ready").exists());
        this.endpoint = Some(this.read("ready").trim().to_owned());
        this
    }

    pub(super) fn with_etcd(program: &Path) -> Self {
        let ports = free_ports(2);
        let [client, peer] = [ports[0], ports[1]].map(|port| format!("http://127.0.0.1:{port}"));
        let flags = format!(
            "--listen-client-urls={client} --advertise-client-urls={client} \
             --listen-peer-urls={peer} --initial-advertise-peer-urls={peer} \
             --initial-cluster=default={peer}"
        );
        let mut this = Self::start(program, &flags);
        this.endpoint = Some(client);
        this.wait(|this| this.ctl("get ready").code == 0);
        this
    }

    fn start(program: &Path, flags: &str) -> Self {
        let mut this = Self::new();
        let mut command = this.command(program, flags);
        command.arg("--data-dir=data").stdout(Stdio::null()).stderr(Stdio::null());
        this.server = Some(command.spawn().unwrap());
        this
    }

    fn wait(&mut self, ready: impl Fn(&Self) -> bool) {
        let deadline = Instant::now() + Duration::from_secs(120);
        while !ready(self) {
            assert_eq!(self.server.as_mut().unwrap().try_wait().unwrap(), None);
            assert!(Instant::now() < deadline, "the server did not become ready");
            std::thread::sleep(Duration::from_millis(10));
        }
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(super) fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    pub(super) fn command(&self, program: &Path, line: &str) -> Command {
        let mut command = Command::new(program);
        command.args(line.split_whitespace()).current_dir(&self.directory).stdin(Stdio::null());
        command.env_clear().env("HOME", self.directory.path());
        command
    }

    fn run(&self, program: &str, line: &str, stdin: &str) -> Run {
        let mut command = assert_cmd::Command::from_std(self.command(Path::new(program), line));
        let output = command.write_stdin(stdin).output().unwrap();
        let [stdout, stderr] = [output.stdout, output.stderr]
            .map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        Run { code: output.status.code().unwrap(), stdout, stderr }
    }

    pub(super) fn utl(&self, line: &str) -> Run {
        self.run(env!("CARGO_BIN_EXE_ekutl"), line, "")
    }

    pub(super) fn ctl(&self, line: &str) -> Run {
        self.pipe("", line)
    }

    /// Runs ekctl with `stdin`.
    pub(super) fn pipe(&self, stdin: &str, line: &str) -> Run {
        let endpoint = self.endpoint.as_ref().expect("a server");
        let line =
            format!("--endpoints={endpoint} --dial-timeout=60s --command-timeout=60s {line}");
        self.run(env!("CARGO_BIN_EXE_ekctl"), &line, stdin)
    }

    /// Runs `ekctl` or `ekutl` with stdout on a terminal.
    pub(super) fn on_terminal(&self, line: &str) -> Run {
        let (program, line) = line.split_once(' ').unwrap();
        let program = Path::new(env!("CARGO_BIN_EXE_ekctl")).with_file_name(program);
        let (mut screen, terminal) = crate::cli::ctl::terminal::terminal();
        let mut command = self.command(&program, line);
        command.env("ETCDCTL_ENDPOINTS", self.endpoint.as_ref().expect("a server"));
        command.env("ETCDCTL_COMMAND_TIMEOUT", "60s").env("ETCDCTL_DIAL_TIMEOUT", "60s");
        let child = command.stdout(terminal).stderr(Stdio::piped()).spawn().unwrap();
        drop(command);
        let mut shown = Vec::new();
        // A terminal reports its end as an error.
        let _ = screen.read_to_end(&mut shown);
        let output = child.wait_with_output().unwrap();
        let [stdout, stderr] =
            [shown, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        Run { code: output.status.code().unwrap(), stdout, stderr }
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

impl Drop for Sandbox {
    fn drop(&mut self) {
        if let Some(server) = &mut self.server {
            let _ = server.kill().and_then(|()| server.wait());
        }
    }
}
