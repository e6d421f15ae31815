//! `ekd restart` runs the command that has started the server two more times.
//!
//! The first run only checks that a start would work, while the old server still runs. The second
//! is an ordinary background start, which takes a [`Handover`] from the old server. Both get
//! the flags and the variables of `ekd restart` in place of the old ones for the same settings.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use nix::sys::signal::Signal;
use serde::{Deserialize, Serialize};

use super::detach::{launch, run_server};
use super::error::{Error, at};
use super::find::{Server, ready_server};
use super::given::{ADDRESS_FLAGS, Given, SELECTORS, is_among};
use super::instance::Instance;
use super::record::{Record, absolute};
use super::restart_check::{CHECK_VARIABLE, Predecessor};
use super::start_command::StartCommand;
use crate::base::diagnostic::Diagnostic;
use crate::base::os::signals::{SignalTrap, is_default};
use crate::base::text::shell::quote_path;
use crate::cmd::serve::child::exit_code;
use crate::cmd::serve::log::{escape_log_line, write_stderr};
use crate::cmd::serve::signals::die_by;
use crate::cmd::serve::temporary_dir::TemporaryDir;
use crate::cmd::{Exit, config};
use crate::deployment::server_config::{Flag, Values};

/// Holds the [`Handover`] as JSON.
const HANDOVER_VARIABLE: &str = "EKD_HANDOVER";

/// What a server has chosen by itself, and its clients rely on.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(in crate::cmd::serve) struct Handover {
    /// The port of each listener. A Unix socket has 0.
    pub(in crate::cmd::serve) ports: Vec<u16>,
    pub(in crate::cmd::serve) temporary_dir: Option<String>,
    pub(in crate::cmd::serve) root_password: Option<String>,
}

impl Handover {
    /// Returns `None` unless `ekd restart` has started this process.
    pub(in crate::cmd::serve) fn received() -> Option<Self> {
        serde_json::from_str(config::variable(HANDOVER_VARIABLE)?.to_str()?).ok()
    }
}

/// `args` is the command line, and `flags` has its values.
pub(super) fn restart(directory: &Path, args: &[OsString], flags: &Values) -> Result<Exit, Error> {
    let Some((server, record)) = find(directory)? else { return start_stopped(directory, args) };
    let mut command = repeatable_command(directory, &server, &record)?;
    let mut new = command.new_variables().map_err(Error::Flags)?;
    new.0.extend(Given::of_flags(flags).0);
    new.0.retain(|name, _| !is_among(name, &SELECTORS) && name != Flag::Forget.name());
    let here = std::env::current_dir().unwrap_or_default();
    if here != Path::new(&command.working_dir) {
        new.resolve_in(&here);
    }
    command.change(&new, flags.boolean(Flag::Forget)).map_err(Error::Flags)?;

    let mut handover = record.handover.clone();
    let is_new =
        |flag: &str| new.0.get(flag).is_some_and(|value| record.flags.get(flag) != Some(value));
    if ADDRESS_FLAGS.map(Flag::name).into_iter().any(is_new) {
        handover.ports.iter_mut().take(1).for_each(|port| *port = 0);
    }
    let hold = |path: &str| {
        TemporaryDir::hold(path.as_ref()).map_err(|source| Error::NoTemporaryDir {
            directory: directory.to_owned(),
            path: path.to_owned(),
            source,
        })
    };
    let _certificates = handover.temporary_dir.as_deref().map(hold).transpose()?;

    let predecessor = Predecessor { directory: absolute(directory), record, handover };
    // Ctrl-C also ends the check or the new server. This process stays to say what is left.
    let signals = [Signal::SIGINT, Signal::SIGTERM].into_iter().filter(|it| is_default(*it));
    let trap = SignalTrap::install(&Vec::from_iter(signals));
    let mut signal = None;
    let mut is_interrupted = || {
        signal = signal.or(trap.take());
        signal.is_some()
    };
    let exit = replace(&server, &command, &predecessor, &mut is_interrupted)?;
    if is_interrupted() || exit != Exit::Success {
        note(&describe_state(directory, &server)?);
    }
    signal.map_or(Ok(exit), |signal| die_by(signal))
}

fn replace(
    server: &Server,
    command: &StartCommand,
    predecessor: &Predecessor,
    is_interrupted: &mut dyn FnMut() -> bool,
) -> Result<Exit, Error> {
    let status = check(command, predecessor).map_err(Error::Spawn)?;
    if is_interrupted() {
        return Ok(Exit::Error);
    }
    if status != 0 {
        if std::env::current_dir().is_ok_and(|own| own != Path::new(&command.working_dir)) {
            note(&format!("the server's relative paths start in {}", command.working_dir));
        }
        return Ok(Exit::Error);
    }
    server.stop()?;
    if is_interrupted() {
        return Ok(Exit::Error);
    }
    let exit = start(command, &predecessor.handover).map_err(Error::Spawn)?;
    let Predecessor { directory, record: old, .. } = predecessor;
    let server = Server::in_directory(directory.as_ref())?.filter(|_| exit == Exit::Success);
    let Some(new) = server.and_then(|it| it.read_record(directory.as_ref())) else {
        return Ok(exit);
    };
    if new.is_temporary {
        note(&match new.flags.input() {
            Some(input) => format!("the temporary data begins again from {input}"),
            None => "the temporary data begins again with an empty store".to_owned(),
        });
    }
    if new.variables != old.variables {
        note("the endpoint or the credentials have changed, so repeat `ekd env`");
    }
    Ok(exit)
}

/// Says what runs after a restart that has failed or was interrupted.
fn describe_state(directory: &Path, old: &Server) -> Result<String, Error> {
    Ok(match Server::in_directory(directory)? {
        Some(server) if server.pid == old.pid => {
            "the server was not restarted, and still runs".to_owned()
        }
        Some(server) => format!("the new server runs as process {}", server.pid),
        None => format!(
            "the old server has stopped, and no server is running in {}",
            quote_path(directory)
        ),
    })
}

/// Like `docker restart` and `pg_ctl restart`, starts an instance that has stopped.
fn start_stopped(directory: &Path, args: &[OsString]) -> Result<Exit, Error> {
    if Server::of_cluster(directory)?.is_some() {
        return Err(Error::Cluster(directory.to_owned()));
    }
    // The stored instance is no replacement for a temporary server that was killed.
    let last = Record::last(directory);
    let is_stored = Instance::read_trusted(directory).is_some_and(|it| !it.is_cluster);
    if !is_stored || last.is_some_and(|it| it.is_temporary) {
        return Err(Error::NothingToRestart(directory.to_owned()));
    }
    Ok(launch("ekd".as_ref(), &[&["start".into()], &args[1..]].concat()))
}

fn find(directory: &Path) -> Result<Option<(Server, Record)>, Error> {
    match ready_server(directory) {
        // A server that hangs is a good reason for a restart.
        Ok(Some(_)) | Err(Error::Unresponsive(_)) => {}
        Ok(None) => return Ok(None),
        Err(error) => return Err(error),
    }
    let Some(server) = Server::in_directory(directory)? else { return Ok(None) };
    let record = server.read_record(directory);
    Ok(Some((server, record.ok_or_else(|| Error::Unsettled(directory.to_owned()))?)))
}

fn repeatable_command(
    directory: &Path,
    server: &Server,
    record: &Record,
) -> Result<StartCommand, Error> {
    let command = record.command.clone();
    if command.working_dir.is_empty() {
        return Err(Error::UnknownStart { directory: directory.to_owned() });
    }
    // The new server would run as this user, with a command that the file's owner can edit.
    let user = rustix::process::geteuid().as_raw();
    if command.user != user || server.file_owner().map_err(at(directory))? != user {
        return Err(Error::OtherUser(directory.to_owned()));
    }
    let working_dir = PathBuf::from(&command.working_dir);
    if !working_dir.is_dir() {
        return Err(Error::NoWorkingDir { directory: directory.to_owned(), working_dir });
    }
    Ok(command)
}

/// Returns the exit code of the check, which prints its own error.
fn check(command: &StartCommand, predecessor: &Predecessor) -> io::Result<u8> {
    let mut check = command.repeat()?;
    check.env(CHECK_VARIABLE, serde_json::to_string(predecessor)?).stdout(Stdio::null());
    check.status().map(exit_code)
}

fn start(command: &StartCommand, handover: &Handover) -> io::Result<Exit> {
    run_server(command.repeat()?.env(HANDOVER_VARIABLE, serde_json::to_string(handover)?))
}

fn note(text: &str) {
    write_stderr(&format!("{}\n", Diagnostic::lone_note(escape_log_line(text))));
}
