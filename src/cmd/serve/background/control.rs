//! The commands that find a background server: `stop`, `restart`, `list`, `rm`, `status`, `logs`
//! and `env`.

use std::ffi::OsString;
use std::fs::File;
use std::path::{Path, PathBuf};

use serde_json::json;

use super::claim::clear_temporary;
use super::env::render_failure;
use super::error::Error;
use super::find::{Server, check_database, ready_server};
use super::list::list;
use super::logs::logs;
use super::paths::absolute;
use super::record::Record;
use super::remove::remove;
use super::restart::restart;
use super::script::Syntax;
use super::undo::{self, stale_shell_note};
use super::{help, index, select};
use crate::cmd::Exit;
use crate::cmd::serve::command_line::{self, CommandLine, ServerFlags};
use crate::cmd::serve::entry::{print, print_error, usage_error};
use crate::cmd::serve::invocation::Form;
use crate::cmd::serve::log::{escape_log_line, write_stderr};
use crate::deployment::server_config::ignored::is_same_path;
use crate::deployment::server_config::image::default_data_dir;

/// The exit code of `pg_ctl status` and of init scripts for a stopped server.
const NOT_RUNNING: Exit = Exit::Status(3);

/// Returns `None` if `typed` is none of these commands. `args` are the words after it.
pub(in crate::cmd::serve) fn intercept(
    typed: &str,
    args: &[OsString],
) -> Option<Result<Exit, Exit>> {
    let mut command = help::control_command(typed)?;
    if typed == "inspect" {
        command = command.mut_arg("write-out", |format| format.default_value("json"));
    }
    let name = &*command.get_name().to_owned();
    let takes = if name == "restart" { ServerFlags::All } else { ServerFlags::Listed };
    let line = command_line::parse(name, command, takes, args).inspect_err(|exit| {
        if name == "env" && *exit != Exit::Success {
            // The text for sh also works in fish.
            let syntax = if asks_for_plain(args) { Syntax::Plain } else { Syntax::Sh };
            print(render_failure(Path::new(""), syntax, "invalid-arguments"));
        }
    });
    Some(line.and_then(|line| run(name, line, args).map_err(|error| report(&error))))
}

fn run(name: &str, line: CommandLine, args: &[OsString]) -> Result<Exit, Error> {
    let matches = &line.matches;
    let format = || matches.get_one::<String>("write-out").map_or("", String::as_str);
    match name {
        "stop" => stop(&line),
        "restart" => {
            let flags = select::start_flags(line).map_err(Error::Flags)?;
            if let Err(error) = Form::Start.check_selectors(&flags) {
                return Ok(usage_error(&error));
            }
            restart(&select::by_flags(&flags)?, args, &flags)
        }
        "list" => list(format()),
        "rm" => remove(&directory_to_remove(&line)?, matches.get_flag("yes")),
        "status" if format() == "env" => env(&line, Syntax::Plain),
        "status" => status(&line, format() != "simple"),
        "logs" => {
            let lines = matches.get_one("lines").copied().unwrap_or_default();
            logs(&server_directory(&line)?, lines, matches.get_flag("follow"))
        }
        _ => {
            let syntax = matches.get_one("write-out").copied().unwrap_or(Syntax::Sh);
            if matches.get_flag("unset") {
                undo::render(syntax).map(print)
            } else {
                env(&line, syntax)
            }
        }
    }
}

fn report(error: &Error) -> Exit {
    print_error(&error.diagnostic().to_string());
    Exit::Error
}

/// Finds `-w plain` in a command line that cannot be parsed.
fn asks_for_plain(args: &[OsString]) -> bool {
    args.iter().any(|arg| {
        let word = arg.to_string_lossy();
        word == "plain" || word.starts_with('-') && word.ends_with("plain")
    })
}

fn directory(line: &CommandLine) -> Result<PathBuf, Error> {
    match line.matches.get_one::<String>("instance") {
        Some(word) => select::by_word(word),
        None => select::by_flags(&line.flags),
    }
}

/// `ekd list` also has clusters, which only `ekd stop` and `ekd rm` take.
fn server_directory(line: &CommandLine) -> Result<PathBuf, Error> {
    let directory = directory(line)?;
    match Server::of_cluster(&directory)? {
        Some(_) => Err(Error::Cluster(directory)),
        None => Ok(directory),
    }
}

/// A name never selects the data of another project for deletion.
fn directory_to_remove(line: &CommandLine) -> Result<PathBuf, Error> {
    let matches = &line.matches;
    if let Some(word) = matches.get_one::<String>("instance") {
        return match select::nearby(word) {
            Some(directory) => Ok(directory),
            None if select::listed(word).is_empty() && Path::new(word).is_dir() => Ok(word.into()),
            None if select::listed(word).is_empty() => Ok(default_data_dir(word).into()),
            None => Err(Error::NoInstance { word: word.clone(), is_listed: true }),
        };
    }
    let directory = directory(line)?;
    match matches.get_one::<String>("name").filter(|_| !matches.contains_id("data-dir")) {
        Some(name) if !is_same_path(&directory, default_data_dir(name).as_ref()) => {
            Err(Error::Ambiguous { name: name.clone(), directory })
        }
        _ => Ok(directory),
    }
}

fn stop(line: &CommandLine) -> Result<Exit, Error> {
    let matches = &line.matches;
    if matches.get_flag("all") {
        return stop_all();
    }
    if let Some(path) = matches.get_one::<String>("pid-file") {
        print_error(&match Server::of_pid_file(path.as_ref())? {
            Some(server) => server.stop().map(|()| format!("stopped process {}", server.pid))?,
            None => format!("no server is running with the PID file {path}"),
        });
        return Ok(Exit::Success);
    }
    let directory = directory(line)?;
    if let Some(server) = Server::of_instance(&directory)? {
        stop_server(&server, &directory, "")?;
    } else {
        check_database(&directory, File::try_lock_shared)?;
        clear_temporary(&directory)?;
        print_error(&format!("no server is running in {}", absolute(&directory)));
    }
    Ok(Exit::Success)
}

/// Goes on after a failure. Only the locks of `ekd` count, so an etcd on listed data keeps running.
fn stop_all() -> Result<Exit, Error> {
    let (mut exit, mut has_found_any) = (Exit::Success, false);
    for directory in index::directories()? {
        let Some(server) = Server::of_instance(&directory).transpose() else { continue };
        has_found_any = true;
        let place = format!(" in {}", directory.display());
        if let Err(error) = server.and_then(|server| stop_server(&server, &directory, &place)) {
            exit = report(&error);
        }
    }
    if !has_found_any {
        print_error("no server is running");
    }
    Ok(exit)
}

/// `place` ends the message.
pub(super) fn stop_server(server: &Server, directory: &Path, place: &str) -> Result<(), Error> {
    let record = server.read_record(directory);
    server.stop()?;
    print_error(&format!("stopped process {}{place}", server.pid));
    if let Some(note) = record.and_then(|record| stale_shell_note(&record.endpoint)) {
        write_stderr(&format!("{note}\n"));
    }
    Ok(())
}

fn status(line: &CommandLine, is_json: bool) -> Result<Exit, Error> {
    let directory = server_directory(line)?;
    let record = ready_server(&directory)?;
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

fn env(line: &CommandLine, syntax: Syntax) -> Result<Exit, Error> {
    let directory = server_directory(line);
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
