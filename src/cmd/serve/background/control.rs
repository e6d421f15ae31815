//! Runs the commands that find an instance: `stop`, `restart`, `reset`, `list`, `rm`, `status`, `logs`
//! and `env`.

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, IsTerminal as _};
use std::path::{Path, PathBuf};

use super::claim::{clear_temporary, remove_abandoned_data};
use super::env::render_failure;
use super::error::Error;
use super::find::{Server, check_database, ready_server};
use super::list::list;
use super::logs::logs;
use super::paths::absolute;
use super::remove::{Consent, remove};
use super::reset::reset;
use super::restart::restart;
use super::script::Syntax;
use super::status::status;
use super::undo::{self, stale_shell_note};
use super::{help, index, neighbors, select};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote;
use crate::cmd::Exit;
use crate::cmd::serve::command_line::{self, CommandLine, ServerFlags};
use crate::cmd::serve::data_dir::suggest_input;
use crate::cmd::serve::entry::{print, print_error, usage_error};
use crate::cmd::serve::invocation::Form;
use crate::cmd::serve::log::write_stderr;
use crate::deployment::server_config::image::default_data_dir;

/// Returns `None` if `typed` is none of these commands. `args` are the words after it.
pub(in crate::cmd::serve) fn intercept(
    typed: &str,
    args: &[OsString],
) -> Option<Result<Exit, Exit>> {
    let mut command = help::control_command(typed)?;
    if typed == "inspect" {
        command = command.mut_arg("write-out", |format| format.default_value("json"));
    }
    let name = command.get_name().to_owned();
    let takes = if name == "restart" { ServerFlags::All } else { ServerFlags::Listed };
    match command_line::parse(&name, command, takes, args) {
        Ok(line) => Some(run(&name, line, args).map_err(|error| report(&error))),
        Err(exit) => {
            if name == "env" && exit != Exit::Success {
                // The text for sh also works in fish.
                let syntax = if asks_for_plain(args) { Syntax::Plain } else { Syntax::Sh };
                print(render_failure(Path::new(""), syntax, "invalid-arguments"));
            }
            Some(Err(exit))
        }
    }
}

fn run(name: &str, line: CommandLine, args: &[OsString]) -> Result<Exit, Error> {
    match name {
        "stop" => stop(&line),
        "restart" => run_restart(line, args),
        "list" => list(write_out(&line)),
        "rm" => {
            let (directory, consent) = deletion_target(&line)?;
            remove(&directory, consent)
        }
        "reset" => run_reset(&line),
        "status" if write_out(&line) == "env" => env(&line, Syntax::Plain),
        "status" => status(&server_directory(&line)?, write_out(&line) != "simple"),
        "logs" => run_logs(&line),
        _ => run_env(&line),
    }
}

fn run_restart(line: CommandLine, args: &[OsString]) -> Result<Exit, Error> {
    let flags = select::start_flags(line).map_err(Error::Flags)?;
    if let Err(error) = Form::Start.check_selectors(&flags) {
        return Ok(usage_error(&error));
    }
    restart(&select::by_flags(&flags)?, args, &flags)
}

/// Returns the directory whose data `rm` or `reset` deletes, and what the user has agreed to.
fn deletion_target(line: &CommandLine) -> Result<(PathBuf, Consent), Error> {
    let (directory, is_from_variable) = select::for_deletion(line)?;
    let consent = Consent {
        is_confirmed: line.matches.get_flag("yes"),
        is_forced: line.matches.get_flag("force"),
        is_from_variable,
    };
    Ok((directory, consent))
}

fn run_reset(line: &CommandLine) -> Result<Exit, Error> {
    let (directory, consent) = deletion_target(line)?;
    if let Some(word) = line.matches.get_one::<String>("instance")
        && !directory.is_dir()
        && let Some(hint) = suggest_input(word.as_ref())
    {
        let text = format!("{} is a file, not an instance", quote(word));
        return Err(Error::Flags(Diagnostic::new(text).hint(hint).to_string()));
    }
    reset(&directory, &line.flags, consent)
}

fn run_logs(line: &CommandLine) -> Result<Exit, Error> {
    let matches = &line.matches;
    let lines = matches.get_one("lines").copied().unwrap_or_default();
    let directory = match matches.get_one::<String>("instance") {
        Some(word) => select::by_word_anywhere(word),
        None => select::by_flags(&line.flags)?,
    };
    logs(&reject_cluster(directory)?, lines, matches.get_flag("follow"))
}

fn run_env(line: &CommandLine) -> Result<Exit, Error> {
    let syntax = line.matches.get_one("write-out").copied().unwrap_or(Syntax::Sh);
    if line.matches.get_flag("unset") {
        return undo::render(syntax).map(print);
    }
    env(line, syntax)
}

fn write_out(line: &CommandLine) -> &str {
    line.matches.get_one::<String>("write-out").map_or("", String::as_str)
}

fn report(error: &Error) -> Exit {
    print_error(&error.diagnostic().to_string());
    Exit::Error
}

/// Finds `-w plain` in a command line that cannot be parsed.
fn asks_for_plain(args: &[OsString]) -> bool {
    args.iter().any(|arg| {
        let word = arg.to_string_lossy();
        word == "plain" || (word.starts_with('-') && word.ends_with("plain"))
    })
}

fn directory(line: &CommandLine) -> Result<PathBuf, Error> {
    match line.matches.get_one::<String>("instance") {
        Some(word) => Ok(select::by_word(word)),
        None => select::by_flags(&line.flags),
    }
}

fn server_directory(line: &CommandLine) -> Result<PathBuf, Error> {
    reject_cluster(directory(line)?)
}

/// `ekd list` also has clusters, which only `ekd stop` and `ekd rm` take.
fn reject_cluster(directory: PathBuf) -> Result<PathBuf, Error> {
    match Server::of_cluster(&directory)? {
        Some(_) => Err(Error::Cluster(directory)),
        None => Ok(directory),
    }
}

fn stop(line: &CommandLine) -> Result<Exit, Error> {
    let matches = &line.matches;
    if matches.get_flag("all") {
        return stop_all();
    }
    if let Some(path) = matches.get_one::<String>("pid-file") {
        match Server::of_pid_file(path.as_ref())? {
            Some(server) => {
                server.stop()?;
                print_error(&format!("stopped process {}", server.pid));
            }
            None => print_error(&format!("no server is running with the PID file {path}")),
        }
        return Ok(Exit::Success);
    }
    let directory = directory(line)?;
    if let Some(server) = Server::of_instance(&directory)? {
        stop_server(&server, &directory, "")?;
        return Ok(Exit::Success);
    }
    check_database(&directory, File::try_lock_shared)?;
    clear_temporary(&directory)?;
    let neighbors = neighbors::find(&directory);
    let text = format!("no server is running in {}", absolute(&directory));
    let hints = neighbors.iter().map(neighbors::Neighbor::hint);
    print_error(&Diagnostic::new(text).hints(hints).to_string());
    // Fail if no instance was named and another server of this project still runs, because the user
    // meant that one.
    let is_named = matches.contains_id("instance")
        || line.flags.iter().next().is_some()
        || directory != Path::new(&default_data_dir("default"));
    let has_missed = !is_named && neighbors.iter().any(|neighbor| neighbor.is_in_project);
    Ok(if has_missed { Exit::Error } else { Exit::Success })
}

/// Goes on after a failure. Only the locks of `ekd` count, so an etcd on listed data keeps running.
fn stop_all() -> Result<Exit, Error> {
    let mut exit = Exit::Success;
    let mut has_found_any = false;
    for directory in index::directories()? {
        let place = format!(" in {}", directory.display());
        let stopped = match Server::of_instance(&directory) {
            Ok(Some(server)) => stop_server(&server, &directory, &place),
            Ok(None) => {
                remove_abandoned_data(&directory);
                continue;
            }
            Err(error) => Err(error),
        };
        has_found_any = true;
        if let Err(error) = stopped {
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

/// Prints the variables of a server. After a failure, it prints variables that reach no server.
fn env(line: &CommandLine, syntax: Syntax) -> Result<Exit, Error> {
    let directory = server_directory(line)
        .inspect_err(|error| print_env_failure(Path::new(""), syntax, error))?;
    let text = render_env(&directory, syntax)
        .inspect_err(|error| print_env_failure(&directory, syntax, error))?;
    let exit = print(text);
    if io::stdout().is_terminal() && syntax != Syntax::Plain {
        print_eval_hint(line, syntax);
    }
    Ok(exit)
}

fn render_env(directory: &Path, syntax: Syntax) -> Result<String, Error> {
    match ready_server(directory)? {
        Some(record) => record.variables.render(directory, syntax),
        None => Err(Error::NotRunning(directory.to_owned())),
    }
}

fn print_env_failure(directory: &Path, syntax: Syntax, error: &Error) {
    let reason = match error {
        Error::NotRunning(_) => "no-server-is-running",
        Error::Flags(_) | Error::LineBreak(_) => "invalid-arguments",
        _ => "the-server-is-not-usable",
    };
    print(render_failure(directory, syntax, reason));
}

fn print_eval_hint(line: &CommandLine, syntax: Syntax) {
    let target = match line.matches.get_one::<String>("instance") {
        Some(instance) => format!(" {}", quote(instance)),
        None => select::spell(&line.flags),
    };
    let command = if syntax == Syntax::Fish {
        format!("ekd env{target} -w fish | source")
    } else {
        format!("eval \"$(ekd env{target})\"")
    };
    let hint = Diagnostic::lone_hint(format!("to set these variables, run `{command}`"));
    write_stderr(&format!("{hint}\n"));
}
