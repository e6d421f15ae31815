//! A server in a child process, usually etcd or `ekd`.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::os::unix::process::ExitStatusExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

use etcdkit::client::{Client, Config};
use rustix::process::{Pid, Signal, kill_process};

use super::requests;
use super::sandbox::{self, EKCTL, Outcome};
use super::slow_machine::SlowMachine as _;

/// Returns unused ports below the ephemeral range, so that no outgoing connection takes one while
/// its member is down. Each port is handed out once per process. `ekd cluster` takes its peer ports
/// from 20000 upwards.
pub(crate) fn free_ports(count: usize) -> Vec<u16> {
    static NEXT: LazyLock<AtomicU16> =
        LazyLock::new(|| AtomicU16::new(fastrand::u16(10_000..17_000)));
    let candidates = std::iter::repeat_with(|| NEXT.fetch_add(1, Ordering::Relaxed));
    candidates.filter(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()).take(count).collect()
}

/// Sends a plaintext GET request, and returns the whole response with its headers.
pub(crate) fn http_get(address: SocketAddr, path: &str) -> io::Result<String> {
    let mut stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(Duration::from_secs(30)))?;
    write!(stream, "GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")?;
    io::read_to_string(stream)
}

/// Polls until `check` returns a value. Panics after two minutes.
#[track_caller]
pub(crate) fn wait_until<T>(condition: &str, check: impl FnMut() -> Option<T>) -> T {
    poll(Duration::from_millis(5), condition, check)
}

/// Polls until `check` returns `true`, at an interval that suits a check that runs a program or
/// opens a connection. Panics after two minutes.
#[track_caller]
pub(crate) fn eventually(condition: &str, mut check: impl FnMut() -> bool) {
    poll(Duration::from_millis(100), condition, || check().then_some(()));
}

/// Like [`eventually`], but does not block the runtime.
pub(crate) async fn until(condition: &str, mut check: impl AsyncFnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(120);
    while !check().await {
        assert!(Instant::now() < deadline, "timed out waiting until {condition}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[track_caller]
fn poll<T>(interval: Duration, condition: &str, mut check: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + Duration::from_secs(120);
    loop {
        if let Some(value) = check() {
            return value;
        }
        assert!(Instant::now() < deadline, "timed out waiting until {condition}");
        std::thread::sleep(interval);
    }
}

/// Adds the flags for the single member `m0` on free ports, and returns its client address.
pub(crate) fn add_member_flags(command: &mut Command, data_dir: &Path) -> String {
    add_member_flags_for("http", command, data_dir)
}

/// Like [`add_member_flags`], with `scheme` in the client URL.
pub(crate) fn add_member_flags_for(scheme: &str, command: &mut Command, data_dir: &Path) -> String {
    let ports = free_ports(2);
    let client = format!("{scheme}://127.0.0.1:{}", ports[0]);
    let peer = format!("http://127.0.0.1:{}", ports[1]);
    command
        .args(["--name", "m0", "--data-dir"])
        .arg(data_dir)
        .args(["--listen-client-urls", &client, "--advertise-client-urls", &client])
        .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer])
        .args(["--initial-cluster", &format!("m0={peer}")]);
    format!("127.0.0.1:{}", ports[0])
}

pub(crate) fn send_signal(child: &Child, signal: Signal) {
    kill_process(Pid::from_child(child), signal).unwrap();
}

/// Starts an `ekd` command and waits for its ready file. The port is random unless `args` set it.
pub(crate) fn start_command(mut command: Command, dir: &Path, args: &[&str]) -> Server {
    let ready = dir.join(format!("ready-{}", fastrand::u64(..)));
    command.args(args).arg("--ready-file").arg(&ready).allow_slow_machine();
    if !args.iter().any(|arg| arg.starts_with("--listen-client-urls") || arg.starts_with("--port"))
    {
        command.arg("--port=0");
    }
    let mut server = Server::spawn(&mut command, String::new(), ready.with_extension("log"));
    let endpoint = server.wait_until("the server is ready", |_| fs::read_to_string(&ready).ok());
    server.endpoint = endpoint.trim().to_owned();
    fs::remove_file(ready).unwrap();
    server
}

/// A server process. Dropping it kills the process.
pub(crate) struct Server {
    pub(crate) child: Child,
    pub(crate) endpoint: String,
    pub(crate) log: PathBuf,
}

impl Server {
    /// Starts a one-member server on free ports, without waiting until it is ready.
    pub(crate) fn start(binary: &Path, data_dir: &Path, flags: &[&str]) -> Self {
        let mut command = sandbox::command(Path::new("."), binary);
        let endpoint = add_member_flags(&mut command, data_dir);
        command.args(flags).allow_slow_machine();
        Self::spawn(&mut command, endpoint, data_dir.with_extension("log"))
    }

    /// Spawns `command`, without waiting until it is ready.
    ///
    /// Stderr goes to the file `log`. Stdout, which carries a few lines at most, goes to a pipe.
    pub(crate) fn spawn(command: &mut Command, endpoint: String, log: PathBuf) -> Self {
        command.stdout(Stdio::piped()).stderr(File::create(&log).unwrap());
        Self { child: command.spawn().unwrap(), endpoint, log }
    }

    /// Returns what the server has written to stderr so far.
    pub(crate) fn read_log(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.log).unwrap()).into_owned()
    }

    fn assert_running(&mut self) {
        if let Some(status) = self.child.try_wait().unwrap() {
            panic!("the server exited with {status}: {}", self.read_log());
        }
    }

    /// Like [`wait_until`], but panics with the server's log if the server exits first.
    pub(crate) fn wait_until<T>(
        &mut self,
        condition: &str,
        mut check: impl FnMut(&Self) -> Option<T>,
    ) -> T {
        wait_until(condition, || {
            self.assert_running();
            check(self)
        })
    }

    /// Returns the socket address of a TCP endpoint.
    pub(crate) fn address(&self) -> SocketAddr {
        self.endpoint.rsplit("://").next().unwrap().parse().unwrap()
    }

    pub(crate) fn client(&self) -> Client {
        let endpoints = vec![self.endpoint.clone()];
        Client::new(Config { endpoints, ..Config::default() })
            .unwrap()
            .wait_for_ready(true)
            .within(Duration::from_secs(120))
    }

    /// Writes a key, waiting for the server to elect itself.
    pub(crate) async fn put(&mut self, key: &str, value: &str) {
        let client = self.client();
        for _ in 0..200 {
            self.assert_running();
            let put = requests::put(key, value);
            if let Ok(Ok(_)) = tokio::time::timeout(Duration::from_secs(5), client.put(put)).await {
                return;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        panic!("the server never became ready: {}", self.read_log());
    }

    pub(crate) async fn get(&self, key: &str) -> Option<Vec<u8>> {
        let reply = self.client().range(requests::get(key)).await.unwrap();
        reply.kvs.first().map(|row| row.value.to_vec())
    }

    /// Runs `ekctl` against the server.
    pub(crate) fn ctl(&self, args: &[&str]) -> Output {
        let mut command = sandbox::command(self.log.parent().unwrap(), EKCTL);
        command.args(["--endpoints", &self.endpoint]).args(args);
        command.allow_slow_machine().output().unwrap()
    }

    /// Returns the stdout of an `ekctl` command that must succeed.
    #[track_caller]
    pub(crate) fn stdout(&self, args: &[&str]) -> String {
        let outcome = Outcome::from(self.ctl(args));
        assert_eq!(outcome.code, 0, "{args:?}: {}", outcome.stderr);
        outcome.stdout
    }

    /// Calls [`http_get`] on the client port.
    pub(crate) fn try_http(&self, path: &str) -> io::Result<String> {
        http_get(self.address(), path)
    }

    /// Like [`Server::try_http`], but panics on an I/O error.
    pub(crate) fn http(&self, path: &str) -> String {
        self.try_http(path).unwrap()
    }

    /// Returns the CPU seconds used so far. Linux only.
    pub(crate) fn cpu(&self) -> f64 {
        let text = fs::read_to_string(format!("/proc/{}/stat", self.child.id())).unwrap();
        let fields: Vec<&str> = text.rsplit(") ").next().unwrap().split(' ').collect();
        let ticks = |at: usize| fields[at].parse::<f64>().unwrap();
        (ticks(11) + ticks(12)) / 100.0
    }

    /// Sends `signal` and waits until the process exits.
    pub(crate) fn signal_and_wait(&mut self, signal: Signal) -> ExitStatus {
        send_signal(&self.child, signal);
        self.child.wait().unwrap()
    }

    pub(crate) fn stop(mut self) {
        self.signal_and_wait(Signal::TERM);
    }

    /// Stops a running server with `signal`, and returns its log.
    ///
    /// Asserts that the process dies from that signal: like etcd, `ekd` raises the signal again
    /// after it has shut down.
    pub(crate) fn stop_with(mut self, signal: Signal) -> String {
        self.assert_running();
        let (status, log) = (self.signal_and_wait(signal), self.read_log());
        assert_eq!(status.signal(), Some(signal.as_raw()), "{log}");
        log
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
