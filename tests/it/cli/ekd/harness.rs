//! Starts `ekd` as a child process.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::os::unix::process::CommandExt as _;
use std::os::unix::process::ExitStatusExt as _;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

/// Runs a program in `dir`, without the ETCD variables of the caller.
pub(crate) fn within(dir: &Path, program: &Path) -> Command {
    let mut command = Command::new(program);
    let variables = std::env::vars_os().map(|(name, _)| name);
    for name in variables.filter(|name| name.to_string_lossy().starts_with("ETCD")) {
        command.env_remove(name);
    }
    command.current_dir(dir).env("TMPDIR", dir.join("tmp")).stdin(Stdio::null());
    fs::create_dir_all(dir.join("tmp")).unwrap();
    command
}

pub(crate) fn ekd(dir: &Path) -> Command {
    within(dir, Path::new(env!("CARGO_BIN_EXE_ekd")))
}

pub(crate) fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// A running server, which is killed on drop.
pub(crate) struct Server {
    pub(crate) child: Child,
    pub(crate) endpoint: String,
}

impl Server {
    pub(crate) fn start(dir: &Path, args: &[&str]) -> Self {
        Self::spawn(signalable_ekd(dir), dir, args)
    }

    /// Starts a server that inherits an ignored signal.
    pub(crate) fn ignoring(dir: &Path, signal: &str, args: &[&str]) -> Self {
        let mut shell = within(dir, Path::new("sh"));
        let script = format!("trap '' {signal}; exec \"$0\" \"$@\"");
        shell.args(["-c", &script, env!("CARGO_BIN_EXE_ekd")]);
        Self::spawn(shell, dir, args)
    }

    pub(crate) fn spawn(mut command: Command, dir: &Path, args: &[&str]) -> Self {
        let ready = dir.join(format!("ready-{}", fastrand::u64(..)));
        command.args(args).arg("--ready-file").arg(&ready);
        if !args.iter().any(|arg| arg.starts_with("--listen-client-urls")) {
            command.arg("--port=0");
        }
        let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        let endpoint = wait_until("the server is ready", || {
            if child.try_wait().unwrap().is_some() {
                panic!(
                    "ekd exited: {}",
                    std::io::read_to_string(child.stderr.take().unwrap()).unwrap()
                );
            }
            Some(fs::read_to_string(&ready).ok()?.trim().to_owned())
        });
        fs::remove_file(ready).unwrap();
        Self { child, endpoint }
    }

    pub(crate) fn ctl(&self, args: &[&str]) -> Output {
        let mut command = Command::new(env!("CARGO_BIN_EXE_ekctl"));
        command.args(["--endpoints", &self.endpoint]).args(args).output().unwrap()
    }

    pub(crate) fn stdout(&self, args: &[&str]) -> String {
        let output = self.ctl(args);
        assert!(output.status.success(), "{args:?}: {}", text(&output.stderr));
        text(&output.stdout)
    }

    pub(crate) fn http(&self, path: &str) -> String {
        let mut stream = TcpStream::connect(self.endpoint.trim_start_matches("http://")).unwrap();
        write!(stream, "GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n").unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    }

    /// Stops the server with a signal and returns its log.
    pub(crate) fn stop(mut self, signal: Signal) -> String {
        let pid = Pid::from_child(&self.child);
        kill_process(pid, signal).unwrap();
        let mut log = String::new();
        self.child.stderr.take().unwrap().read_to_string(&mut log).unwrap();
        let status = self.child.wait().unwrap();
        assert_eq!(status.signal(), Some(signal.as_raw()), "as etcd it dies by its signal");
        log
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

pub(crate) fn rejected(dir: &Path, args: &[&str], code: i32) -> String {
    let output = ekd(dir).args(args).output().unwrap();
    assert_eq!(output.status.code(), Some(code), "{args:?}: {}", text(&output.stderr));
    text(&output.stderr)
}

/// Like [`ekd`], but resets the signals that a background job or `nohup` leaves ignored.
#[expect(unsafe_code, reason = "only pre_exec can reset a signal for one child")]
pub(crate) fn signalable_ekd(dir: &Path) -> Command {
    use nix::sys::signal::Signal::{SIGHUP, SIGINT, SIGQUIT};
    let reset = || {
        for signal in [SIGHUP, SIGINT, SIGQUIT] {
            etcdkit::server::ignore_signal(signal, false);
        }
        Ok(())
    };
    let mut command = ekd(dir);
    // SAFETY: the closure only calls sigaction, which is async-signal-safe.
    unsafe { command.pre_exec(reset) };
    command
}

/// Polls until `check` returns a value.
pub(crate) fn wait_until<T>(condition: &str, mut check: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + Duration::from_secs(120);
    loop {
        if let Some(value) = check() {
            return value;
        }
        assert!(Instant::now() < deadline, "timed out waiting until {condition}");
        std::thread::sleep(Duration::from_millis(5));
    }
}
