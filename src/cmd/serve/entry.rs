//! The entry point: reads the arguments, runs the server and reports how it ended.

use std::ffi::{OsStr, OsString};
use std::io::{self, Write as _};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use super::background::detach::{self, Detached, Prepared};
use super::error::Error;
use super::log::{self, Log, LogError};
use super::process::{self, Ended, Plan};
use super::settings::Settings;
use super::{background, cluster, file_limit, help, load, parent, signals};
use crate::cmd::compat::go_error;
use crate::cmd::output::color;
use crate::cmd::{Exit, Mode, Output, completion};
use crate::diagnostic::Diagnostic;
use crate::server::{self, RequestSink};
use crate::server_config::rules::NO_ADVERTISED_URL;
use crate::server_config::{self, Parsed, Values};

/// Runs `ekd` until it is stopped. The first argument is the program name.
pub fn main(args: impl Iterator<Item = OsString>) -> ExitCode {
    main_with(args, || {})
}

/// Like [`main`], and calls `on_ready` once the server accepts requests.
pub fn main_with(mut args: impl Iterator<Item = OsString>, on_ready: fn()) -> ExitCode {
    crate::os::signals::enable_termination_as_init();
    let program = args.next().unwrap_or_default();
    crate::cmd::Mode::of(&program).choose_color(None);
    run(&program, &args.collect::<Vec<_>>(), on_ready).unwrap_or_else(|exit| exit).into()
}

fn run(program: &OsStr, args: &[OsString], on_ready: fn()) -> Result<Exit, Exit> {
    let as_etcd = Path::new(program).file_name() == Some(OsStr::new("etcd"));
    let parent = rustix::process::getppid();
    if let Some(name @ ("grpc-proxy" | "gateway")) = args.first().and_then(|arg| arg.to_str()) {
        let error = Diagnostic::new(format_args!(
            "the {name} command is not supported: ekd provides only the server"
        ))
        .hint(format_args!(
            "connect clients to ekd directly, or run `etcd {name}` from an etcd release"
        ));
        print_error(&error.to_string());
        return Err(Exit::Error);
    }
    if !as_etcd && let Some(exit) = completion::intercept("ekd", help::command, args) {
        return Ok(exit);
    }
    if !as_etcd && args.first().is_some_and(|first| first == "cluster") {
        return Ok(cluster::main(&args[1..]));
    }
    if !as_etcd && let Some(exit) = background::control::intercept(args) {
        return Ok(exit);
    }
    let is_start = !as_etcd && args.first().is_some_and(|first| first == "start");
    let (flags, command) =
        if is_start { (&args[1..], None) } else { split_command(args).map_err(usage_error)? };
    let has_subcommand = is_start || command.is_some();
    let reject = |error| reject(error, has_subcommand || detach::is_server());
    let subcommand = if is_start { background::help::start_command } else { help::run_command };
    let mut values = match server_config::parse(flags) {
        Parsed::Values(values) => values,
        Parsed::ShortHelp if has_subcommand => return Ok(print_help(subcommand().render_help())),
        Parsed::Help if has_subcommand => return Ok(print_help(subcommand().render_long_help())),
        Parsed::ShortHelp if !as_etcd => return Ok(print_short_help(help::command())),
        Parsed::Help | Parsed::ShortHelp => {
            let mut help = help::command().mut_subcommands(|it| {
                let is_hidden = as_etcd && it.get_name() != "run";
                it.hide(is_hidden)
            });
            return Ok(print_help(help.render_long_help()));
        }
        Parsed::Version => return Ok(print(help::version(as_etcd))),
        Parsed::Usage(error) => {
            let usage = help::USAGE;
            return Err(usage_error(&format!("{error}\n\nUsage: {usage}\n\nSee `ekd --help`.")));
        }
        Parsed::Stray(arg) => {
            if !as_etcd
                && args.first() == Some(&arg)
                && let Some(error) = super::error::unknown_command(&arg)
            {
                print_error(&error.to_string());
                return Err(Exit::Error);
            }
            return Err(reject(super::error::stray_argument(&arg)));
        }
    };
    if is_start {
        values.put("detach", "true");
    }
    let detaches = values.boolean("detach");
    if detaches && command.is_some() {
        return Err(usage_error(
            "`ekd run` stops its server when the command exits; remove --detach",
        ));
    }
    if detaches && !detach::is_server() {
        return Ok(detach::launch(program, args));
    }
    let (mut values, root_password) = load::load(values, command.is_some()).map_err(reject)?;
    if values.boolean("detach") && !detaches {
        return Err(reject("a config file cannot set detach; pass --detach".to_owned()));
    }
    values.advertises_listeners |= is_start;
    let settings = Settings::new(&mut values).map_err(|error| {
        // Programs match on the message in a JSON log.
        let hint = (!as_etcd && Log::early().is_plain_text() && error == NO_ADVERTISED_URL)
            .then_some("set it to the URL that clients use, or replace both flags with --port");
        reject(Diagnostic::new(error).hints(hint).to_string())
    })?;
    let prepared = detaches.then(|| Detached::prepare(&mut values, is_start));
    let mut detached = match prepared.transpose().map_err(reject)? {
        Some(Prepared::Running { endpoint, pid, warning }) => {
            print_error(&format!("the server is already running as process {pid}"));
            if let Some(warning) = warning {
                print_error(&warning.to_string());
            }
            return Ok(print(format_args!("{endpoint}\n")));
        }
        Some(Prepared::New(detached)) => Some(detached),
        None => None,
    };
    let mut log = Log::new(&values, as_etcd).map_err(|error| match error {
        LogError::Level(_) => usage_error(&error.to_string()),
        LogError::Other(text) => reject(text),
    })?;
    if let Some(detached) = &mut detached {
        detached.attach(&mut log);
    }
    let signals = signals::block(settings.is_temporary() || command.is_some())
        .map_err(|error| reject(format!("cannot block signals: {error}")))?;
    crate::os::signals::discard_nonfatal_signals();
    file_limit::raise();

    let quiet = command.is_some() || log.uses_stdout() || as_etcd || detaches;
    let has_log_flags = values.is_set("log-format") || values.is_set("log-outputs");
    let plain = log.is_plain_text() || detaches || command.is_some() && !has_log_flags;
    log.echo_warnings(detaches);
    let log = Arc::new(log);
    let request_sink = values.boolean("log-requests").then(|| {
        let log = Arc::clone(&log);
        RequestSink(Arc::new(move |entry| log.write_request(entry)))
    });
    // This fails only if the calling program has its own subscriber.
    let _ = tracing::subscriber::set_global_default(Arc::clone(&log));
    log_configuration(&values, as_etcd);
    if values.boolean("exit-with-parent") {
        parent::terminate_after(parent)
            .map_err(|error| reject(Error::Thread(error).to_string()))?;
    }
    let mode = if as_etcd { Mode::Compat } else { Mode::Native };
    let plan = Plan {
        settings,
        root_password,
        request_sink,
        log,
        detached,
        command,
        quiet,
        mode,
        on_ready,
    };
    match process::run(plan, signals) {
        Ok(Ended::Signal(signal)) => signals::die_by(signal),
        Ok(Ended::Child(status)) => Ok(Exit::Status(status)),
        Err(Error::Command { program, source }) => Err(report_exec_failure(&program, &source)),
        Err(error) => {
            report_failure(&error, plain, as_etcd);
            Err(Exit::Error)
        }
    }
}

/// Splits `run [flags] -- command` into flags and command. Without `run` there is no command.
fn split_command(args: &[OsString]) -> Result<(&[OsString], Option<&[OsString]>), &'static str> {
    let dashes = args.iter().position(|arg| arg == "--");
    if args.first().is_none_or(|first| first != "run") {
        if dashes.is_some_and(|at| args[..at].iter().any(|arg| arg == "run")) {
            return Err("`run` must come first: ekd run [OPTIONS] -- COMMAND...");
        }
        return Ok((args, None));
    }
    let (flags, command) = match dashes {
        Some(at) => (&args[1..at], &args[at + 1..]),
        None if args.get(1).is_some_and(|arg| arg.to_string_lossy().starts_with('-')) => {
            (&args[1..], &[][..])
        }
        None => (&[][..], &args[1..]),
    };
    if command.is_empty() && !flags.iter().any(|flag| flag == "--help" || flag == "-h") {
        return Err("missing command: ekd run [OPTIONS] -- COMMAND...");
    }
    Ok((flags, Some(command)))
}

fn log_configuration(values: &Values, as_etcd: bool) {
    for (variable, message) in &values.unknown_variables {
        // Any value can be a secret, but etcd logs them.
        let variable = match variable.split_once('=') {
            Some((name, _)) if !as_etcd => format!("{name}=<hidden>"),
            _ => variable.clone(),
        };
        tracing::warn!(environment_variable = variable, "{message}");
    }
    for (_, warning) in server_config::DEPRECATED.iter().filter(|(name, _)| values.is_set(name)) {
        tracing::warn!("{warning}");
    }
    for warning in &values.warnings {
        tracing::warn!("{warning}");
    }
    for note in &values.notes {
        tracing::info!("{note}");
    }
    for flag in values.without_effect() {
        tracing::info!(flag, "flag has no effect in ekd");
    }
}

fn report_failure(failure: &Error, plain: bool, as_etcd: bool) {
    let diagnostic = failure.diagnostic();
    if plain {
        return print_error(&diagnostic.to_string());
    }
    let hint = diagnostic.advice();
    let error = diagnostic.text;
    let message = match failure {
        Error::FileLimit { limit } => {
            return tracing::error!(
                target: log::FATAL,
                limit,
                recommended_limit = server::RESERVED_FILES,
                error,
                "file descriptor limit of etcd process is too low; please set higher"
            );
        }
        Error::Server(server::Error::Failed { .. }) => "server failed",
        // etcd logs this for any failed start. With a hint about the user, it would mislead.
        _ if as_etcd && !matches!(failure, Error::Unwritable { .. }) => "discovery failed",
        _ => "start failed",
    };
    tracing::error!(target: log::FATAL, error, hint, "{message}");
}

/// Returns the exit status that a shell would.
pub(super) fn report_exec_failure(program: &Path, error: &io::Error) -> Exit {
    print_error(&format!("{}: {}", program.display(), go_error(error)));
    Exit::Status(if error.kind() == io::ErrorKind::NotFound { 127 } else { 126 })
}

pub(super) fn usage_error(error: &str) -> Exit {
    print_error(error);
    Exit::CannotTell
}

/// Reports an invalid configuration: as text if `is_plain` or on a terminal, otherwise as etcd's
/// log line.
fn reject(error: String, is_plain: bool) -> Exit {
    let log = Log::early();
    if is_plain || log.is_plain_text() {
        print_error(&error);
    } else {
        log.write_line("warn", "failed to verify flags", &[("error", &error)]);
    }
    Exit::Error
}

pub(super) fn print_help(page: impl std::fmt::Display) -> Exit {
    print(color::paint_help(&page.to_string()))
}

pub(super) fn print_short_help(mut command: clap::Command) -> Exit {
    print_help(crate::cmd::output::help::short(&command.render_help().to_string()))
}

pub(super) fn print(text: impl std::fmt::Display) -> Exit {
    let mut out = Output::stdout();
    match write!(out, "{text}").and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            print_error(&format!("writing to stdout: {error}"));
            Exit::Error
        }
        _ => Exit::Success,
    }
}

pub(super) fn print_error(text: &str) {
    let lines: Vec<_> = text.lines().map(log::escape_log_line).collect();
    log::write_stderr(&format!("ekd: {}\n", lines.join("\n")));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn args(line: &str) -> Vec<OsString> {
        line.split_whitespace().map(OsString::from).collect()
    }

    #[test]
    fn command_follows_two_dashes_or_run() {
        let line = args("run --port 5 -- cargo test -- --nocapture");
        let (flags, command) = split_command(&line).unwrap();
        assert_eq!(flags, args("--port 5"));
        assert_eq!(command.unwrap(), args("cargo test -- --nocapture"));
        let line = args("run cargo test");
        assert_eq!(split_command(&line).unwrap(), (&[][..], Some(&line[1..])));
        let line = args("--name a");
        assert_eq!(split_command(&line).unwrap(), (&line[..], None));
        for line in ["run", "run --", "run --port 5", "--port 5 run -- true"] {
            assert!(split_command(&args(line)).is_err(), "{line}");
        }
    }
}
