//! Decides what a command line with etcd's flags asks for: a server, help or the version.

use std::ffi::OsString;

use super::command_line::{self, CommandLine, ServerFlags};
use super::entry::{print_error, usage_error};
use super::error::unknown_command;
use super::{background, help};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::output::help::{learn_more, overview};
use crate::cmd::parser::with_switches;
use crate::cmd::{Exit, Mode};
use crate::deployment::server_config::{self, Flag, FlagDialect, FlagValues, ParsedFlags};

const MISSING_COMMAND: &str = "missing command: ekd run [OPTIONS] -- COMMAND...";

/// The three ways to start a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Form<'a> {
    /// `ekd [OPTIONS]`
    Plain,
    /// `ekd start [OPTIONS]`
    Start,
    /// `ekd run [OPTIONS] -- COMMAND...`
    Run(&'a [OsString]),
}

impl<'a> Form<'a> {
    /// Returns the command of `ekd run`.
    pub(super) fn command(self) -> Option<&'a [OsString]> {
        match self {
            Self::Run(command) => Some(command),
            Self::Plain | Self::Start => None,
        }
    }

    /// An empty value, as from an unset variable, must not select the default data directory.
    /// Only the plain form accepts one, as etcd does.
    pub(super) fn check_selectors(self, flags: &FlagValues) -> Result<(), String> {
        for flag in [Flag::DataDir, Flag::Name, Flag::ConfigFile] {
            if self != Self::Plain && flags.is_set(flag) && flags.text(flag).is_empty() {
                return Err(format!("--{flag} is empty; give it a value or remove it"));
            }
        }
        Ok(())
    }
}

/// A parsed command line.
pub(super) enum Invocation<'a> {
    Serve(Form<'a>, Box<FlagValues>),
    /// Holds the page to print.
    Help(String),
    Version,
    UnknownCommand(Diagnostic),
    /// etcd reports this as an invalid configuration, and not as a usage error.
    StrayArgument(Form<'a>, OsString),
}

impl<'a> Invocation<'a> {
    /// The error is the exit after a message.
    pub(super) fn parse(args: &'a [OsString], mode: Mode) -> Result<Self, Exit> {
        let parsed = match args.split_first() {
            Some((name, rest)) if mode == Mode::Native && name == "start" => {
                let command = background::help::start_command();
                let line = command_line::parse("start", command, ServerFlags::All, rest)?;
                let flags = background::select::start_flags(line).map_err(|error| {
                    print_error(&error);
                    Exit::Error
                })?;
                Self::serve(Form::Start, flags)
            }
            Some((name, rest)) if mode == Mode::Native && name == "run" => {
                let (flags, program) = split_run(rest);
                let command =
                    help::run_command().mut_arg("command", |arg| arg.required(false).last(false));
                let CommandLine { matches, flags } =
                    command_line::parse("run", command, ServerFlags::All, flags)?;
                let form = if program.is_empty() { Form::Start } else { Form::Run(program) };
                if program.is_empty() && !flags.boolean(Flag::Detach) {
                    Err(MISSING_COMMAND.to_owned())
                } else if let Some(word) = matches.get_one::<String>("command") {
                    Ok(Self::StrayArgument(form, word.into()))
                } else {
                    Self::serve(form, flags)
                }
            }
            _ => Self::parse_as_etcd(args, mode),
        };
        parsed.map_err(|error| usage_error(&error))
    }

    /// Parses a line without a subcommand, or any line under the name `etcd`.
    fn parse_as_etcd(args: &'a [OsString], mode: Mode) -> Result<Self, String> {
        if let Some(name @ ("grpc-proxy" | "gateway")) = args.first().and_then(|arg| arg.to_str()) {
            return Ok(Self::UnknownCommand(unsupported_command(name)));
        }
        let (flags, command) = split_command(args)?;
        let form = command.map_or(Form::Plain, Form::Run);
        let dialect = if mode == Mode::Compat { FlagDialect::Etcd } else { FlagDialect::Ekd };
        match server_config::parse(flags, dialect) {
            ParsedFlags::Values(values) => Self::serve(form, values),
            ParsedFlags::ShortHelp => Ok(Self::Help(short_help(form, mode))),
            ParsedFlags::Help => Ok(Self::Help(long_help(form, mode))),
            ParsedFlags::Version => Ok(Self::Version),
            ParsedFlags::Usage(error) => {
                Err(format!("{error}\n\nUsage: {}\n\nSee `ekd --help`.", help::USAGE))
            }
            ParsedFlags::Stray(arg) => {
                let may_be_command = mode == Mode::Native && args.first() == Some(&arg);
                if may_be_command && let Some(error) = unknown_command(&arg) {
                    return Ok(Self::UnknownCommand(error));
                }
                Ok(Self::StrayArgument(form, arg))
            }
        }
    }

    fn serve(form: Form<'a>, mut values: FlagValues) -> Result<Self, String> {
        if form == Form::Start {
            values.put(Flag::Detach, "true");
        }
        if form != Form::Start && values.boolean(Flag::Forget) {
            return Err("only `ekd start` remembers settings; remove --forget".into());
        }
        if form.command().is_some() && values.boolean(Flag::Detach) {
            return Err("`ekd run` stops its server when the command exits; remove --detach".into());
        }
        Ok(Self::Serve(form, Box::new(values)))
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
    let (flags, command) = split_run(&args[1..]);
    if command.is_empty() && !flags.iter().any(|flag| flag == "--help" || flag == "-h") {
        return Err(MISSING_COMMAND);
    }
    Ok((flags, Some(command)))
}

/// Splits the words after `run`. A command without flags before it needs no `--`.
fn split_run(args: &[OsString]) -> (&[OsString], &[OsString]) {
    match args.iter().position(|arg| arg == "--") {
        Some(at) => (&args[..at], &args[at + 1..]),
        None if args.first().is_some_and(|arg| arg.as_encoded_bytes().starts_with(b"-")) => {
            (args, &[])
        }
        None => (&[], args),
    }
}

fn unsupported_command(name: &str) -> Diagnostic {
    let text = format!("the {name} command is not supported: ekd provides only the server");
    let hint =
        format!("connect clients to ekd directly, or run `etcd {name}` from an etcd release");
    Diagnostic::new(text).hint(hint)
}

fn short_help(form: Form<'_>, mode: Mode) -> String {
    match (form, mode) {
        (Form::Run(_), _) => help::run_command().render_help().to_string(),
        (_, Mode::Native) => {
            let page = with_switches(help::command()).render_help().to_string();
            overview(&page) + &learn_more("ekd")
        }
        // etcd has only one help page.
        (_, Mode::Compat) => help::etcd_page(),
    }
}

fn long_help(form: Form<'_>, mode: Mode) -> String {
    match (form, mode) {
        (Form::Run(_), _) => help::run_command().render_long_help().to_string(),
        (_, Mode::Native) => help::main_page() + &learn_more("ekd"),
        (_, Mode::Compat) => help::etcd_page(),
    }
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
