//! `ekd restart` runs the command that has started the server two more times.
//!
//! The first run only checks that a start would work, while the old server still runs. The second
//! is an ordinary background start, which takes a [`Handover`] from the old server.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use serde::{Deserialize, Serialize};

use super::detach::run_server;
use super::error::{Error, at};
use super::find::{Server, ready_server};
use super::record::{Record, absolute};
use super::restart_check::{CHECK_VARIABLE, Predecessor};
use super::start_command::StartCommand;
use crate::cmd::serve::child::exit_code;
use crate::cmd::serve::log::{escape_log_line, write_stderr};
use crate::cmd::serve::temporary_dir::TemporaryDir;
use crate::cmd::{Exit, config};
use crate::diagnostic::Diagnostic;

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

/// `config_file` is the file by which the user has selected the server.
pub(super) fn restart(directory: &Path, config_file: Option<&Path>) -> Result<Exit, Error> {
    let (server, record) = find(directory)?;
    let command = repeatable_command(directory, &server, &record)?;
    let handover = record.handover.clone();
    let hold = |path: &str| {
        TemporaryDir::hold(path.as_ref()).map_err(|source| Error::NoTemporaryDir {
            directory: directory.to_owned(),
            path: path.to_owned(),
            source,
        })
    };
    let _certificates = handover.temporary_dir.as_deref().map(hold).transpose()?;

    let predecessor = Predecessor {
        directory: absolute(directory),
        config_file: config_file.map(absolute),
        record,
    };
    let status = check(&command, &predecessor).map_err(Error::Spawn)?;
    if status != 0 {
        // Another command can have stopped the server during the check.
        if !server.is_running().map_err(at(directory))? {
            note("the server has stopped in the meantime, and was not restarted");
            return Ok(Exit::Error);
        }
        note("the server was not restarted, and still runs");
        if std::env::current_dir().is_ok_and(|own| own != Path::new(&command.working_dir)) {
            note(&format!("its relative paths start in {}", command.working_dir));
        }
        return Ok(Exit::Error);
    }
    server.stop()?;
    let exit = start(&command, &handover).map_err(Error::Spawn)?;
    if exit != Exit::Success {
        note("the old server has stopped");
    } else if predecessor.record.is_temporary {
        note(&match predecessor.record.flags.input() {
            Some(input) => format!("the temporary data begins again from {input}"),
            None => "the temporary data begins again with an empty store".to_owned(),
        });
    }
    Ok(exit)
}

fn find(directory: &Path) -> Result<(Server, Record), Error> {
    let not_running = || Error::NothingToRestart(directory.to_owned());
    match ready_server(directory) {
        // A server that hangs is a good reason for a restart.
        Ok(Some(_)) | Err(Error::Unresponsive(_)) => {}
        Ok(None) => return Err(not_running()),
        Err(error) => return Err(error),
    }
    let server = Server::in_directory(directory)?.ok_or_else(not_running)?;
    let record = server.read_record(directory);
    Ok((server, record.ok_or_else(|| Error::Unsettled(directory.to_owned()))?))
}

fn repeatable_command(
    directory: &Path,
    server: &Server,
    record: &Record,
) -> Result<StartCommand, Error> {
    let command = record.command.clone();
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
