//! The commands that find a background server: `stop`, `restart`, `status`, `logs` and `env`.

use std::ffi::OsString;
use std::fs::File;
use std::path::{Path, PathBuf};

use clap::ArgMatches;
use clap::error::{ContextKind, ErrorKind};
use serde_json::json;

use super::env::render_failure;
use super::error::{Error, KEEPS_FLAGS};
use super::find::{Server, check_database, ready_server};
use super::help;
use super::logs::logs;
use super::record::{Record, absolute};
use super::restart::restart;
use super::script::Syntax;
use super::undo::{self, stale_shell_note};
use crate::cmd::Exit;
use crate::cmd::serve::entry::{print, print_error, print_help, usage_error};
use crate::cmd::serve::load::load;
use crate::cmd::serve::log::{escape_log_line, write_stderr};
use crate::diagnostic::Diagnostic;
use crate::server_config::{self, Values};
use crate::text::shell::quote;

/// The exit code of `pg_ctl status` and of init scripts for a stopped server.
const NOT_RUNNING: Exit = Exit::Status(3);

/// Returns `None` if the first argument is none of these commands.
pub(in crate::cmd::serve) fn intercept(args: &[OsString]) -> Option<Exit> {
    let name = args.first()?.to_str()?;
    let command = help::control_commands().into_iter().find(|it| it.get_name() == name)?;
    let matches = match command.try_get_matches_from(args) {
        Ok(matches) => matches,
        Err(error) if error.kind() == ErrorKind::DisplayHelp => return Some(print_help(error)),
        Err(error) => {
            if name == "env" {
                // The text for sh also works in fish.
                let syntax = if asks_for_plain(args) { Syntax::Plain } else { Syntax::Sh };
                print(render_failure(Path::new(""), syntax, "invalid-arguments"));
            }
            return Some(usage_error(&describe_usage_error(name, &error)));
        }
    };
    let result = match name {
        "stop" => stop(&matches),
        "restart" => directory(&matches).and_then(|directory| {
            restart(&directory, matches.get_one::<String>("config-file").map(Path::new))
        }),
        "status" => status(&matches),
        "logs" => directory(&matches).and_then(|directory| {
            let lines = matches.get_one("lines").copied().unwrap_or_default();
            logs(&directory, lines, matches.get_flag("follow"))
        }),
        _ => env(&matches),
    };
    Some(result.unwrap_or_else(|error| {
        print_error(&error.diagnostic().to_string());
        Exit::Error
    }))
}

fn describe_usage_error(command: &str, error: &clap::Error) -> String {
    let text = error.to_string();
    let text = text.trim_start_matches("error: ");
    let argument = error.get(ContextKind::InvalidArg).map(ToString::to_string);
    let Some(argument) = argument.filter(|_| error.kind() == ErrorKind::UnknownArgument) else {
        return text.to_owned();
    };
    let hint = if !argument.starts_with('-') {
        let is_name = Path::new(&format!("{argument}.etcd")).is_dir();
        let flag = if !is_name && Path::new(&argument).is_dir() { "data-dir" } else { "name" };
        format!("to select a server, use `--{flag} {}`", quote(&argument))
    } else if command == "restart"
        && server_config::flag(argument.trim_start_matches('-')).is_some()
    {
        KEEPS_FLAGS.to_owned()
    } else {
        return text.to_owned();
    };
    Diagnostic::new(text.lines().next().unwrap_or_default()).hint(hint).to_string()
}

/// Finds `-w plain` in a command line that cannot be parsed.
fn asks_for_plain(args: &[OsString]) -> bool {
    args.iter().any(|arg| arg == "-wplain" || arg == "-w=plain" || arg == "--write-out=plain")
        || args.windows(2).any(|it| (it[0] == "-w" || it[0] == "--write-out") && it[1] == "plain")
}

/// Chooses the directory as the server does.
fn directory(matches: &ArgMatches) -> Result<PathBuf, Error> {
    if let Some(directory) = matches.get_one::<String>("data-dir") {
        return Ok(directory.into());
    }
    let mut values = Values::default();
    for flag in ["name", "config-file"] {
        if let Some(value) = matches.get_one::<String>(flag) {
            values.put(flag, value);
        }
    }
    Ok(load(values, false).map_err(Error::Flags)?.0.data_dir())
}

fn stop(matches: &ArgMatches) -> Result<Exit, Error> {
    let mut record = None;
    let (server, place) = if let Some(path) = matches.get_one::<String>("pid-file") {
        (Server::of_pid_file(path.as_ref())?, format!("with the PID file {path}"))
    } else {
        let directory = directory(matches)?;
        let server = Server::in_directory(&directory)?;
        if server.is_none() {
            check_database(&directory, File::try_lock_shared)?;
        }
        record = server.as_ref().and_then(|server| server.read_record(&directory));
        (server, format!("in {}", absolute(&directory)))
    };
    print_error(&match server {
        Some(server) => server.stop().map(|()| format!("stopped process {}", server.pid))?,
        None => format!("no server is running {place}"),
    });
    if let Some(note) = record.and_then(|record| stale_shell_note(&record.endpoint)) {
        write_stderr(&format!("{note}\n"));
    }
    Ok(Exit::Success)
}

fn status(matches: &ArgMatches) -> Result<Exit, Error> {
    let directory = directory(matches)?;
    let record = ready_server(&directory)?;
    let is_json = matches.get_one::<String>("write-out").is_some_and(|format| format != "simple");
    let render = if is_json { status_json } else { status_text };
    Ok(match print(render(&directory, record.as_ref())) {
        Exit::Success if record.is_none() => NOT_RUNNING,
        exit => exit,
    })
}

fn status_json(directory: &Path, record: Option<&Record>) -> String {
    let status = json!({
        "running": record.is_some(),
        "endpoint": record.map(|it| &it.endpoint),
        "pid": record.map(|it| it.pid),
        "data_dir": absolute(directory),
        "temporary": record.map(|it| it.is_temporary),
        "log": record.map(|it| &it.log),
    });
    format!("{status}\n")
}

fn status_text(directory: &Path, record: Option<&Record>) -> String {
    let directory = escape_log_line(&absolute(directory));
    let Some(record) = record else { return format!("no server is running in {directory}\n") };
    format!(
        "running{}\nendpoint   {}\npid        {}\ndirectory  {directory}\nlog        {}\n",
        if record.is_temporary { ", with temporary data" } else { "" },
        escape_log_line(&record.endpoint),
        record.pid,
        escape_log_line(&record.log),
    )
}

fn env(matches: &ArgMatches) -> Result<Exit, Error> {
    let syntax = matches.get_one("write-out").copied().unwrap_or(Syntax::Sh);
    if matches.get_flag("unset") {
        return undo::render(syntax).map(print);
    }
    let directory = directory(matches);
    let known = directory.as_ref().cloned().unwrap_or_default();
    let text = directory.and_then(|directory| {
        let record = ready_server(&directory)?.ok_or(Error::NotRunning(directory))?;
        record.variables.render(&known, syntax)
    });
    text.map(print).inspect_err(|error| {
        let reason = match error {
            Error::NotRunning(_) => "no-server-is-running",
            Error::Flags(_) | Error::LineBreak(_) => "invalid-arguments",
            _ => "the-server-is-not-usable",
        };
        print(render_failure(&known, syntax, reason));
    })
}
