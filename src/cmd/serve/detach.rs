//! `--detach`: runs the server in a second process, and returns once it is ready.
//!
//! Until then, the server keeps the caller's stdin, stderr and process group. It therefore reports
//! its own errors, and Ctrl-C reaches it. Its stdout is a pipe that carries only the endpoint.

use std::ffi::{OsStr, OsString};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::os::fd::{AsFd as _, FromRawFd as _, OwnedFd, RawFd};
use std::os::unix::process::CommandExt as _;
use std::process::{Command, Stdio};

use nix::libc;
use nix::unistd::{dup2_stderr, dup2_stdin, dup2_stdout};
use tempfile::TempPath;

use super::child::exit_code;
use super::entry::{print, print_error};
use super::error::Error;
use super::log::{self, Log};
use crate::cmd::{Exit, config};
use crate::server_config::Values;
use crate::server_config::rules::log_outputs;

/// Marks the second process.
const SERVER_VARIABLE: &str = "EKD_DETACHED";

/// The values of `--log-outputs` that lead to the caller.
const STREAMS: [&str; 6] =
    ["default", "stderr", "stdout", "systemd/journal", "/dev/stderr", "/dev/stdout"];

pub(super) fn is_server() -> bool {
    config::is_set(SERVER_VARIABLE)
}

/// Starts the second process. Prints its endpoint, or returns its exit code.
pub(super) fn launch(program: &OsStr, args: &[OsString]) -> Exit {
    try_launch(program, args).unwrap_or_else(|error| {
        print_error(&Error::Detach(error).to_string());
        Exit::Error
    })
}

fn try_launch(program: &OsStr, args: &[OsString]) -> io::Result<Exit> {
    let mut command = Command::new(std::env::current_exe()?);
    command.arg0(program).args(args).env(SERVER_VARIABLE, "1").stdout(Stdio::piped());
    let mut server = command.spawn()?;
    let mut endpoint = String::new();
    BufReader::new(server.stdout.take().expect("stdout is a pipe")).read_line(&mut endpoint)?;
    if !endpoint.is_empty() {
        super::context_note::print(endpoint.trim_end());
        return Ok(print(endpoint));
    }
    let status = server.wait()?;
    if status.code().is_none() {
        print_error(&format!("the server ended before it was ready ({status})"));
    }
    Ok(Exit::Status(exit_code(status)))
}

/// The state of the second process.
pub(super) struct Detached {
    /// They stay open during the start, because a flag can name one, as in `--seed <(...)`.
    inherited: Vec<OwnedFd>,
    /// Never empty.
    log_files: Vec<String>,
    /// The log file, unless the user has named one. Dropping this removes it.
    temporary_log: Option<TempPath>,
}

impl Detached {
    /// Leaves only files in `--log-outputs`. Call this before starting any thread.
    pub(super) fn new(values: &mut Values) -> Result<Self, String> {
        let inherited = inherited_descriptors();
        let files = log_outputs(values).into_iter().filter(|output| !STREAMS.contains(output));
        let mut log_files: Vec<_> = files.map(str::to_owned).collect();
        let mut temporary_log = None;
        if log_files.is_empty() {
            let file = tempfile::Builder::new().prefix("ekd-").suffix(".log").tempfile();
            let file = file.map_err(|error| {
                format!("cannot create a log file: {error}; set TMPDIR or --log-outputs")
            })?;
            log_files.push(file.path().display().to_string());
            temporary_log = Some(file.into_temp_path());
        }
        values.put("log-outputs", &log_files.join(","));
        Ok(Self { inherited, log_files, temporary_log })
    }

    /// Lets the first process return. Fails if it is gone, because nobody would know of the server.
    pub(super) fn release(&mut self, log: &Log, endpoint: &str, exports: &str) -> io::Result<()> {
        let mut launcher = File::from(io::stdout().as_fd().try_clone_to_owned()?);
        let (null, log_file) =
            (File::open("/dev/null")?, OpenOptions::new().append(true).open(&self.log_files[0])?);
        rustix::process::setsid()?;
        let (pid, files) = (std::process::id(), log::escape_log_line(&self.log_files.join(", ")));
        log::write_stderr(&format!("ekd: process {pid} logs to {files}\n{exports}"));
        log.echo_warnings(false);
        dup2_stdin(&null)?;
        dup2_stdout(&log_file)?;
        dup2_stderr(&log_file)?;
        self.inherited.clear();
        launcher.write_all(format!("{endpoint}\n").as_bytes())
    }

    /// Keeps the temporary log, which is the only record of a failure after the start.
    pub(super) fn keep_log(&mut self) {
        if let Some(path) = self.temporary_log.take() {
            // On Unix, this cannot fail.
            let _ = path.keep();
        }
    }
}

/// Takes the descriptors above stderr that the caller has left open, as bats and make do.
#[expect(unsafe_code, reason = "an inherited descriptor is known only by its number")]
fn inherited_descriptors() -> Vec<OwnedFd> {
    let entries = fs::read_dir("/dev/fd").into_iter().flatten().flatten();
    let numbers = entries.filter_map(|entry| entry.file_name().to_str()?.parse::<RawFd>().ok());
    // SAFETY: F_GETFD accepts any number. This program opens every descriptor with FD_CLOEXEC, so
    // an open one without that flag has no other owner.
    let take =
        |fd| unsafe { (libc::fcntl(fd, libc::F_GETFD) == 0).then(|| OwnedFd::from_raw_fd(fd)) };
    numbers.filter(|fd| *fd > libc::STDERR_FILENO).filter_map(take).collect()
}
