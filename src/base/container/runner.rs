//! Runs `docker`, `podman` or `kubectl` with a timeout.

use std::ffi::OsString;
use std::fmt::Display;
use std::fs::File;
use std::io::{self, Read, Seek as _, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError, SyncSender};
use std::thread;
use std::time::{Duration, Instant};

use serde::de::DeserializeOwned;

use super::error::Missing;
use super::{Error, reply};
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::base::text::shell::quote;

const CHUNK_BYTES: usize = 64 << 10;
/// How much of the end of a program's output is kept for an error message.
const TAIL_BYTES: usize = 4 << 10;
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const EXIT_POLL_INTERVAL: Duration = Duration::from_millis(1);

/// How much a program may print, and for how long.
#[derive(Clone, Copy)]
struct Limits {
    mebibytes: u64,
    /// The total time, as a multiple of the timeout.
    timeouts: u32,
}

/// A description, which is parsed in memory.
const REPLY: Limits = Limits { mebibytes: 64, timeouts: 6 };
/// A log or a copy of a data directory.
const STREAM: Limits = Limits { mebibytes: 256 << 10, timeouts: 360 };

/// The settings for running a program.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Runner {
    /// The longest wait for more output.
    pub(crate) timeout: Duration,
    /// Looks up an environment variable.
    pub(crate) variable: fn(&str) -> Option<OsString>,
}

impl Default for Runner {
    fn default() -> Self {
        Self { timeout: Duration::from_secs(10), variable: |_| None }
    }
}

impl Runner {
    pub(super) fn call(self, words: &[&str]) -> Call {
        Call { words: Vec::new(), variable: None, timeout: self.timeout }.args(words)
    }
}

/// A program and its arguments.
#[derive(Debug, Clone)]
pub(super) struct Call {
    words: Vec<String>,
    variable: Option<(&'static str, String)>,
    pub(super) timeout: Duration,
}

enum Chunk {
    Output(Vec<u8>),
    Errors(Vec<u8>),
}

impl Call {
    pub(super) fn args(mut self, words: &[&str]) -> Self {
        self.words.extend(words.iter().map(|word| (*word).to_owned()));
        self
    }

    /// Adds a flag if it has a value.
    pub(super) fn option(self, flag: &str, value: Option<&str>) -> Self {
        value.into_iter().fold(self, |call, value| call.args(&[flag, value]))
    }

    /// Sets an environment variable.
    pub(super) fn variable(self, variable: Option<(&'static str, String)>) -> Self {
        Self { variable, ..self }
    }

    pub(super) fn text(&self) -> Result<String, Error> {
        let mut output = Vec::new();
        self.run(&mut output, false, REPLY)?;
        Ok(String::from_utf8_lossy(&output).trim().to_owned())
    }

    pub(super) fn json<T: DeserializeOwned>(&self) -> Result<T, Error> {
        let document = serde_json::from_str(&self.text()?)
            .map_err(|_| self.failure("its output is not JSON"))?;
        reply::parse(document).ok_or_else(|| self.failure("its JSON has an unexpected structure"))
    }

    /// Returns the output in a temporary file that has no name.
    pub(super) fn spool(&self, includes_stderr: bool) -> Result<File, Error> {
        let failed = |error| self.failure(format_args!("cannot use a temporary file: {error}"));
        let mut file = tempfile::tempfile().map_err(failed)?;
        self.copy_to(&mut file, includes_stderr)?;
        file.rewind().map_err(failed)?;
        Ok(file)
    }

    pub(super) fn copy_to(&self, sink: &mut dyn Write, includes_stderr: bool) -> Result<(), Error> {
        self.run(sink, includes_stderr, STREAM)
    }

    fn run(
        &self,
        sink: &mut dyn Write,
        includes_stderr: bool,
        limits: Limits,
    ) -> Result<(), Error> {
        let (sender, chunks) = mpsc::sync_channel(16);
        let start = move || {
            let stdout = relay(sender.clone(), Chunk::Output)?;
            let stderr =
                if includes_stderr { stdout.try_clone()? } else { relay(sender, Chunk::Errors)? };
            self.command().stdout(stdout).stderr(stderr).spawn()
        };
        let mut child = Running(start().map_err(|error| self.start_failure(&error))?);
        let max_time = self.timeout.saturating_mul(limits.timeouts);
        let mut tail = Tail::default();
        let mut size = 0;
        let mut silence = Duration::ZERO;
        let mut total = Duration::ZERO;
        let mut has_exited = || !matches!(child.0.try_wait(), Ok(None));
        loop {
            let started = Instant::now();
            let received = chunks.recv_timeout(POLL_INTERVAL);
            match &received {
                Ok(Chunk::Output(bytes)) => {
                    size += bytes.len() as u64;
                    if size > limits.mebibytes << 20 {
                        return Err(
                            self.failure(format!("its output exceeds {} MiB", limits.mebibytes))
                        );
                    }
                    sink.write_all(bytes).map_err(|error| self.failure(error))?;
                    tail.push(if includes_stderr { bytes } else { &[] });
                }
                Ok(Chunk::Errors(bytes)) => tail.push(bytes),
                Err(RecvTimeoutError::Disconnected) if has_exited() => break,
                Err(RecvTimeoutError::Disconnected) => thread::sleep(EXIT_POLL_INTERVAL),
                Err(RecvTimeoutError::Timeout) => {}
            }
            // Cap each step, to leave out the time for which this process was suspended.
            let step = started.elapsed().min(POLL_INTERVAL);
            total += step;
            silence =
                if let Ok(Chunk::Output(_)) = received { Duration::ZERO } else { silence + step };
            if silence > self.timeout {
                // Do not wait for the pipes to close, because a credential helper can outlive the
                // program and keep them open.
                if has_exited() {
                    break;
                }
                return Err(self.timed_out(&tail));
            }
            if total > max_time {
                return Err(self.failure(format!("it did not finish within {max_time:?}")));
            }
        }
        match child.0.wait() {
            Ok(status) if !status.success() => Err(self.failure(tail.reason(status))),
            // `ekctl lock` reaps every child, so the status can be lost. The output then decides.
            _ => Ok(()),
        }
    }

    /// Builds the command. On Linux, its process is killed when the spawning thread ends.
    #[cfg_attr(
        target_os = "linux",
        expect(unsafe_code, reason = "only pre_exec can set the parent-death signal of a child")
    )]
    pub(super) fn command(&self) -> Command {
        let mut command = Command::new(&self.words[0]);
        command.args(&self.words[1..]).envs(self.variable.clone()).stdin(Stdio::null());
        #[cfg(target_os = "linux")]
        {
            use std::os::unix::process::CommandExt as _;

            use rustix::process::{Signal, set_parent_process_death_signal};

            // SAFETY: the closure makes one system call. It does not allocate or take locks.
            unsafe {
                command.pre_exec(|| Ok(set_parent_process_death_signal(Some(Signal::KILL))?))
            };
        }
        command
    }

    pub(super) fn failure(&self, reason: impl Display) -> Error {
        let reason = reason.to_string();
        Error::Failed {
            command: join(&self.words),
            missing: Missing::in_message(&reason),
            reason: Excerpt::new(&reason, TextOrigin::Runtime),
        }
    }

    pub(super) fn start_failure(&self, error: &io::Error) -> Error {
        match error.kind() {
            io::ErrorKind::NotFound => Error::MissingProgram(self.words[0].clone()),
            _ => self.failure(error),
        }
    }

    /// The last messages of a program that waits can be its request for a login.
    pub(super) fn timed_out(&self, tail: &Tail) -> Error {
        let messages = Some(tail.lines().join(" ")).filter(|text| !text.is_empty());
        let messages = messages.map(|text| Excerpt::new(&text, TextOrigin::Runtime));
        Error::TimedOut { command: join(&self.words), limit: self.timeout, messages }
    }
}

/// Quotes words for a shell.
pub(super) fn join(words: &[String]) -> String {
    words.iter().map(|word| quote(word)).collect::<Vec<_>>().join(" ")
}

/// Returns a pipe whose content a new thread passes to `sender`.
fn relay(sender: SyncSender<Chunk>, wrap: fn(Vec<u8>) -> Chunk) -> io::Result<io::PipeWriter> {
    let (mut reader, writer) = io::pipe()?;
    thread::Builder::new().spawn(move || {
        let mut buffer = vec![0; CHUNK_BYTES];
        loop {
            match reader.read(&mut buffer) {
                Ok(count @ 1..) if sender.send(wrap(buffer[..count].to_vec())).is_ok() => {}
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                _ => return,
            }
        }
    })?;
    Ok(writer)
}

/// A child process that is killed on drop.
#[derive(Debug)]
pub(super) struct Running(pub(super) Child);

impl Drop for Running {
    fn drop(&mut self) {
        if matches!(self.0.try_wait(), Ok(None)) && self.0.kill().is_ok() {
            let _ = self.0.wait();
        }
    }
}

/// The end of a program's messages.
#[derive(Debug, Default)]
pub(super) struct Tail(Vec<u8>);

impl Tail {
    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.0.extend(bytes);
        self.0.drain(..self.0.len().saturating_sub(TAIL_BYTES));
    }

    fn lines(&self) -> Vec<String> {
        let text = String::from_utf8_lossy(&self.0);
        text.lines().map(str::trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
    }

    /// Returns the line with the error. kubectl logs its retries before it, and advice after it.
    pub(super) fn reason(&self, default: impl Display) -> String {
        let lines = self.lines();
        let is_error = |line: &&String| {
            ["error", "unable to"].iter().any(|start| line.to_lowercase().starts_with(start))
        };
        let line = lines.iter().rfind(is_error).or(lines.last());
        line.map_or_else(|| default.to_string(), String::clone)
    }
}
