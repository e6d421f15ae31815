//! `ekd start` and `--detach` run the server in a second process, and return once it is ready.
//!
//! Until then, the server keeps the caller's stdin, stderr and process group. It therefore reports
//! its own errors, and Ctrl-C reaches it. Its stdout is a pipe that carries only the endpoint.

use std::ffi::{OsStr, OsString};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::os::fd::{AsFd as _, FromRawFd as _, OwnedFd, RawFd};
use std::os::unix::process::CommandExt as _;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use nix::libc;
use nix::unistd::{dup2_stderr, dup2_stdin, dup2_stdout};
use tempfile::TempPath;

use super::claim::{Claim, Claimed};
use super::env::Variables;
use super::launcher::Launcher;
use super::paths::absolute;
use super::record::Record;
use super::restart::Handover;
use super::seed_change;
use super::spec::InstanceSpec;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::serve::child::exit_code;
use crate::cmd::serve::credentials::Credentials;
use crate::cmd::serve::entry::{print, print_error};
use crate::cmd::serve::error::Error;
use crate::cmd::serve::log::{self, Log};
use crate::cmd::serve::settings::ServeSettings;
use crate::cmd::serve::{context_note, data_dir};
use crate::cmd::{Exit, config};
use crate::deployment::server_config::rules::log_outputs;
use crate::deployment::server_config::{Flag, FlagValues};
use crate::server::{GRACE, OwnedDirectory};

/// Marks the second process.
pub(super) const SERVER_VARIABLE: &str = "EKD_DETACHED";

/// The grace period of `ekd start`. An idle gRPC client can use all of it, while `ekd stop` waits.
pub(in crate::cmd::serve) const SHORT_GRACE: Duration = Duration::from_secs(1);

/// The values of `--log-outputs` that lead to the caller.
pub(super) const STREAMS: [&str; 6] =
    ["default", "stderr", "stdout", "systemd/journal", "/dev/stderr", "/dev/stdout"];

pub(in crate::cmd::serve) fn is_server() -> bool {
    config::is_set(SERVER_VARIABLE)
}

/// Starts the second process. Prints its endpoint, or returns its exit code.
pub(in crate::cmd::serve) fn launch(program: &OsStr, args: &[OsString]) -> Exit {
    try_launch(program, args).unwrap_or_else(|error| {
        print_error(&Error::Detach(error).to_string());
        Exit::Error
    })
}

fn try_launch(program: &OsStr, args: &[OsString]) -> io::Result<Exit> {
    let mut command = Command::new(std::env::current_exe()?);
    run_server(command.arg0(program).args(args).env(SERVER_VARIABLE, "1"))
}

/// Runs `command` as the second process, until it is ready or has failed.
pub(super) fn run_server(command: &mut Command) -> io::Result<Exit> {
    let mut server = command.stdout(Stdio::piped()).spawn()?;
    let mut endpoint = String::new();
    BufReader::new(server.stdout.take().expect("stdout is a pipe")).read_line(&mut endpoint)?;
    if !endpoint.is_empty() {
        context_note::print(endpoint.trim_end());
        return Ok(print(endpoint));
    }
    let status = server.wait()?;
    if status.code().is_none() {
        print_error(&format!("the server ended before it was ready ({status})"));
    }
    Ok(Exit::Status(exit_code(status)))
}

/// The state of the second process.
pub(in crate::cmd::serve) struct Detached {
    /// They stay open during the start, because a flag can name one, as in `--seed <(...)`.
    inherited: Vec<OwnedFd>,
    /// Never empty.
    log_files: Vec<String>,
    /// The log of `--detach`, unless the user has named one. Dropping this removes it.
    temporary_log: Option<TempPath>,
    /// The open log, unless the user has named one.
    own_log: Option<File>,
    /// `None` for a temporary server of `--detach`. Several of those can share a working directory.
    claim: Option<Claim>,
    spec: InstanceSpec,
    is_restart: bool,
    pub(in crate::cmd::serve) grace: Duration,
}

/// The result of [`Detached::prepare`].
pub(in crate::cmd::serve) enum Prepared {
    New(Box<Detached>),
    Running { endpoint: String, pid: i32, warning: Option<Diagnostic> },
}

impl Detached {
    /// Claims the directory, and leaves only files in `--log-outputs`. Call this before starting
    /// any thread.
    pub(in crate::cmd::serve) fn prepare(
        values: &mut FlagValues,
        launcher: &Launcher,
        spec: InstanceSpec,
        is_restart: bool,
    ) -> Result<Prepared, String> {
        let inherited = inherited_descriptors();
        let is_start = launcher.is_start;
        let mut claim = None;
        if is_start || !values.is_temporary() {
            match claim_directory(values, launcher)? {
                Claimed::New(new) => {
                    claim = Some(*new);
                    if let Some(warning) = seed_change::warning(values, None) {
                        print_error(&warning.to_string());
                    }
                }
                Claimed::Running(record) => {
                    let warning = seed_change::warning(values, Some(&record));
                    let Record { endpoint, pid, .. } = *record;
                    return Ok(Prepared::Running { endpoint, pid, warning });
                }
            }
        }
        let files = log_outputs(values).into_iter().filter(|output| !STREAMS.contains(output));
        let mut log_files: Vec<_> = files.map(str::to_owned).collect();
        let mut temporary_log = None;
        let mut own_log = None;
        if let Some(claim) = &claim
            && is_start
            && log_files.is_empty()
        {
            let (path, file) = claim.open_log().map_err(|error| error.to_string())?;
            log_files.push(path.display().to_string());
            own_log = Some(file);
        } else if log_files.is_empty() {
            let file =
                tempfile::Builder::new().prefix("ekd-").suffix(".log").append(true).tempfile();
            let file = file.map_err(|error| {
                format!("cannot create a log file: {error}; set TMPDIR or --log-outputs")
            })?;
            log_files.push(file.path().display().to_string());
            let (file, path) = file.into_parts();
            own_log = Some(file);
            temporary_log = Some(path);
        }
        // The flag cannot name a path with a comma, so `attach` passes the open file instead.
        let outputs = if own_log.is_some() { "/dev/null".to_owned() } else { log_files.join(",") };
        values.put(Flag::LogOutputs, &outputs);
        let grace = if is_start { SHORT_GRACE } else { GRACE };
        Ok(Prepared::New(Box::new(Self {
            inherited,
            log_files,
            temporary_log,
            own_log,
            claim,
            spec,
            is_restart,
            grace,
        })))
    }

    /// Returns the directory that identifies the server.
    pub(in crate::cmd::serve) fn directory(&self) -> Option<Arc<OwnedDirectory>> {
        self.claim.as_ref().map(|claim| Arc::clone(&claim.owned))
    }

    pub(in crate::cmd::serve) fn log(&self) -> &str {
        &self.log_files[0]
    }

    /// Keeps the server in `ekd list`, also after its project's directory was renamed.
    pub(in crate::cmd::serve) fn update_index(&mut self) {
        self.claim.iter_mut().for_each(Claim::update_index);
    }

    /// Sends `log` to the default file, unless the user has named one.
    pub(in crate::cmd::serve) fn attach(&mut self, log: &mut Log) {
        if let Some(file) = self.own_log.take() {
            log.redirect(file);
        }
    }

    /// Lets the first process return. Fails if it is gone, because nobody would know of the server.
    pub(in crate::cmd::serve) fn release(
        &mut self,
        log: &Log,
        endpoint: &str,
        credentials: &Credentials,
        handover: &Handover,
        settings: &ServeSettings,
    ) -> io::Result<()> {
        let mut launcher = File::from(io::stdout().as_fd().try_clone_to_owned()?);
        let null = File::open("/dev/null")?;
        let log_file = OpenOptions::new().append(true).open(&self.log_files[0])?;
        rustix::process::setsid()?;
        if let Some(claim) = &mut self.claim {
            claim.update_index();
            claim.keeps_log = false;
            let variables = Variables::new(endpoint, credentials);
            let spec = InstanceSpec { ports: settings.chosen_ports(), ..self.spec.clone() };
            let urls = settings.listen_urls();
            claim.publish(endpoint, &self.log_files[0], variables, spec, handover, urls)?;
        }
        let (files, exports) = if self.is_restart {
            // Print absolute paths and no exports. The user can be in another directory, and has
            // the variables already.
            (self.log_files.iter().map(absolute).collect(), String::new())
        } else {
            (self.log_files.clone(), credentials.exports(endpoint))
        };
        let pid = std::process::id();
        let files = log::escape_log_line(&files.join(", "));
        log::write_stderr(&format!("ekd: process {pid} logs to {files}\n{exports}"));
        log.echo_warnings(false);
        dup2_stdin(&null)?;
        dup2_stdout(&log_file)?;
        dup2_stderr(&log_file)?;
        self.inherited.clear();
        launcher.write_all(format!("{endpoint}\n").as_bytes())
    }

    /// Makes a new `ekd start` wait for the end of this server, instead of printing its endpoint.
    pub(in crate::cmd::serve) fn begin_shutdown(&self) {
        if let Some(Err(error)) = self.claim.as_ref().map(Claim::withdraw) {
            tracing::warn!(%error, "cannot empty the lock file");
        }
    }

    /// Keeps the temporary log, which is the only record of a failure after the start.
    pub(in crate::cmd::serve) fn keep_log(&mut self) {
        if let Some(claim) = &mut self.claim {
            claim.keeps_log = true;
        }
        if let Some(path) = self.temporary_log.take() {
            // On Unix, this cannot fail.
            let _ = path.keep();
        }
    }
}

fn claim_directory(values: &FlagValues, launcher: &Launcher) -> Result<Claimed, String> {
    let directory = values.data_dir();
    if directory.is_file() {
        return Err(Error::NotDirectory(directory).diagnostic().to_string());
    }
    Claim::acquire(values, launcher).map_err(|error| {
        error.diagnostic().hints(data_dir::access_hint(&directory, None, false)).to_string()
    })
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
