//! A server, a backup location and a shell.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, ExitStatus, Stdio};
use std::time::SystemTime;

use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use rustix::process::Signal;
use serde_json::Value;
use tokio::runtime::Runtime;

use crate::support::assertions::assert_has;
use crate::support::process::{Server, eventually, free_ports, http_get, send_signal, wait_until};
use crate::support::requests::{self, txn};
use crate::support::sandbox::{self, EKCTL, EKD};
use crate::support::shell::bash;

/// A running `ekctl backup run`. Dropping it kills the process.
pub(super) struct Recorder(Child);

impl Recorder {
    /// Runs `ekctl backup run` after the shell commands `setup`, and appends its log to `run.log`.
    pub(super) fn start(directory: &Path, setup: &str, arguments: &str) -> Self {
        let interval = if arguments.contains("--interval") { "" } else { "--interval 50ms" };
        let script = format!("{setup}\nexec \"$0\" backup run {interval} {arguments} 2>>run.log");
        let mut command = sandbox::command(directory, "bash");
        Self(command.args(["-c", &script, EKCTL]).stdout(Stdio::null()).spawn().unwrap())
    }

    pub(super) fn signal(&self, signal: Signal) {
        send_signal(&self.0, signal);
    }

    pub(super) fn stop(self) {
        self.signal(Signal::TERM);
        assert!(self.wait().success());
    }

    pub(super) fn wait(mut self) -> ExitStatus {
        wait_until("the recorder exits", || self.0.try_wait().unwrap())
    }
}

impl Drop for Recorder {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The address of a recorder's metrics.
pub(super) struct Monitor(SocketAddr);

impl Monitor {
    pub(super) fn new() -> Self {
        Self(([127, 0, 0, 1], free_ports(1)[0]).into())
    }

    pub(super) fn flag(&self) -> String {
        format!("--listen-metrics-urls http://{}", self.0)
    }

    /// Waits until the recorder listens, and returns the status code and the body.
    pub(super) fn get(&self, path: &str) -> (u16, String) {
        let response = wait_until("the recorder listens", || http_get(self.0, path).ok());
        let (head, body) = response.split_once("\r\n\r\n").unwrap();
        (head.split(' ').nth(1).unwrap().parse().unwrap(), body.to_owned())
    }

    pub(super) fn health(&self) -> (u16, Value) {
        let (code, body) = self.get("/health");
        (code, serde_json::from_str(&body).unwrap())
    }

    pub(super) fn metric(&self, name: &str) -> Option<f64> {
        let prefix = format!("etcdkit_backup_{name} ");
        self.get("/metrics").1.lines().find_map(|line| line.strip_prefix(&prefix)?.parse().ok())
    }
}

pub(super) fn put(key: &str, value: &str, lease: i64) -> Request {
    Request::RequestPut(PutRequest { lease, ..requests::put(key, value) })
}

pub(super) fn delete(key: &str, end: &str) -> Request {
    Request::RequestDeleteRange(requests::delete(key, end))
}

pub(super) fn now() -> String {
    humantime::format_rfc3339(SystemTime::now()).to_string()
}

/// Waits until `list`, which prints a JSON listing, shows that everything so far is stored.
pub(super) fn wait_for_backup(list: impl Fn() -> String) {
    let mut since = SystemTime::now();
    // `current_at` is when a read of the revision ended. The first such read may have begun before
    // the last write, so wait for a second one.
    for _ in 0..2 {
        eventually("the backup is up to date", || {
            let listing: Value = serde_json::from_str(&list()).unwrap_or_default();
            let time = listing["current_at"].as_str().map(humantime::parse_rfc3339);
            let Some(time) = time.map(Result::unwrap) else { return false };
            let has_advanced = time > since && listing["problems"][0].is_null();
            if has_advanced {
                since = time;
            }
            has_advanced
        });
    }
}

/// The server's data is in `data`, and the backup is in `b`.
pub(super) struct Setup {
    pub(super) server: Server,
    pub(super) runtime: Runtime,
    /// Runs before every script.
    pub(super) exports: String,
    binary: PathBuf,
    directory: tempfile::TempDir,
}

pub(super) const QUICK: [&str; 3] =
    ["--heartbeat-interval=10", "--election-timeout=100", "--bcrypt-cost=4"];

impl Setup {
    pub(super) fn new() -> Self {
        Self::on(EKD.into())
    }

    pub(super) fn on(binary: PathBuf) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let server = Server::start(&binary, &directory.path().join("data"), &QUICK);
        let exports = format!(
            "export ETCDCTL_ENDPOINTS={} ETCDCTL_COMMAND_TIMEOUT=60s
             once() {{ ekctl backup run b --once \"$@\"; }}\n",
            server.endpoint
        );
        let setup = Self { server, runtime: Runtime::new().unwrap(), exports, binary, directory };
        setup.runtime.block_on(setup.server.get("ready"));
        setup
    }

    /// Kills the server, runs `script`, and starts the server on the same port.
    pub(super) fn restart(&mut self, script: &str) {
        self.server.child.kill().unwrap();
        self.server.child.wait().unwrap();
        self.run(script);
        let endpoint = self.server.endpoint.clone();
        let listen = format!("--listen-client-urls=http://{endpoint}");
        self.server =
            Server::start(&self.binary, &self.path("data"), &[&QUICK[..], &[&listen]].concat());
        self.server.endpoint = endpoint;
        self.runtime.block_on(self.server.get("ready"));
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(super) fn run(&self, script: &str) -> String {
        bash(self.directory.path(), &format!("{}\n{script}", self.exports))
    }

    /// Runs a command that must exit with `code` and print `text`.
    #[track_caller]
    pub(super) fn expect(&self, code: i32, command: &str, text: &str) -> String {
        let output = self.run(&format!("set +e; {command} 2>&1; echo \"exit $?\""));
        assert!(output.ends_with(&format!("exit {code}\n")), "{command}\n{output}");
        assert_has(&output, text);
        output
    }

    pub(super) fn json(&self, command: &str) -> Value {
        serde_json::from_str(&self.run(&format!("{command} -w json"))).unwrap()
    }

    /// Runs a transaction, and returns the revision after it.
    pub(super) fn write(&self, requests: Vec<Request>) -> i64 {
        let reply = self.runtime.block_on(self.server.client().txn(txn(requests)));
        reply.unwrap().header.unwrap().revision
    }

    pub(super) fn record(&self, flags: &str) -> Recorder {
        let process = Recorder::start(&self.path(""), &self.exports, &format!("b {flags}"));
        self.wait();
        process
    }

    pub(super) fn wait(&self) {
        wait_for_backup(|| self.run("ekutl backup list b -w json || true"));
    }

    pub(super) fn log(&self) -> String {
        fs::read_to_string(self.path("run.log")).unwrap_or_default()
    }

    /// Verifies the backup, and returns why each chain began.
    pub(super) fn reasons(&self) -> Vec<String> {
        let listing = self.json("ekutl backup verify b");
        let chains = listing["chains"].as_array().unwrap().iter();
        chains.map(|chain| chain["reason"].as_str().unwrap().to_owned()).collect()
    }

    /// Restores to `out.db`, and returns the report.
    pub(super) fn restore(&self, flags: &str) -> Value {
        self.json(&format!("rm -f out.db; ekutl backup restore b --out out.db {flags}"))
    }

    /// Asserts that `input` has the keys that the server had at `revision`. 0 is the current one.
    #[track_caller]
    pub(super) fn assert_equals_server(&self, input: &str, revision: i64) {
        let expected = self.json(&format!("ekctl get '' --prefix --rev {revision}"));
        assert_eq!(self.json(&format!("ekutl get '' --prefix {input}"))["kvs"], expected["kvs"]);
    }
}

impl Drop for Setup {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let _ = std::io::Write::write_all(&mut std::io::stderr(), self.log().as_bytes());
        }
    }
}
