//! Entry points: from a list of arguments to a tool's typed command.

use std::ffi::OsString;

use clap::{Command, CommandFactory};

use super::pflag::{Flags, Given, Parsed};
use super::placeholders::max_arguments;
use super::{
    CommandTree, Grammar, Inherited, ParserRejection, Style, UsageError, is_completion_request,
};
use crate::cmd::{Exit, Mode};

/// A help page or usage error, which is printed instead of running a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ParserMessage {
    pub stdout: String,
    pub stderr: String,
    pub exit: Exit,
}

/// A parsed command line.
#[derive(Debug)]
pub(crate) struct Line<C> {
    pub args: C,
    /// The flags of the parent commands. Environment variables can set only these.
    pub inherited: Inherited,
    /// Every flag on the command line.
    pub given: Vec<Given>,
}

/// In native mode, treats a lone `--version` as the `version` command.
fn expand_version_flag(words: &[OsString], mode: Mode) -> Vec<OsString> {
    match words {
        [only] if mode == Mode::Native && (only == "--version" || only == "-V") => {
            vec!["version".into()]
        }
        _ => words.to_vec(),
    }
}

/// Parses a command line without the program name. The error holds the help or message to print.
pub(crate) fn parse<C: CommandTree>(
    words: &[OsString],
    mode: Mode,
    style: &Style,
) -> Result<Line<C>, ParserRejection> {
    parse_with_surplus(words, mode, style).map(|(line, _)| line)
}

/// Like [`parse`], but also returns the arguments beyond those in the command's usage line.
pub(crate) fn parse_with_surplus<C: CommandTree>(
    words: &[OsString],
    mode: Mode,
    style: &Style,
) -> Result<(Line<C>, Vec<OsString>), ParserRejection> {
    let words = &expand_version_flag(words, mode)[..];
    let root = tree::<C>(words, mode, style);
    let grammar = Grammar { root: &root, mode, style };
    let reject = |ParserRejection { message, error }| ParserRejection {
        message: grammar.distinguish_from_verdict(words, message),
        error,
    };
    let (path, parsed, inherited) = grammar.validate(words).map_err(reject)?;
    let line = canonical_line(&path, &parsed, grammar.style);
    let matched = pruned(&path, style)
        .try_get_matches_from_mut(line)
        .and_then(|mut found| C::from_arg_matches_mut(&mut found));
    match matched {
        Ok(args) => {
            let limit = max_arguments(path[path.len() - 1]);
            let surplus = parsed.args.into_iter().skip(limit.unwrap_or(usize::MAX)).collect();
            Ok((Line { args, inherited, given: parsed.given }, surplus))
        }
        // The line violates a constraint that only clap checks.
        Err(error) => {
            let text = error.render().to_string();
            let line = text.lines().next().unwrap_or_default();
            let text = line.strip_prefix("error: ").unwrap_or(line).to_owned();
            Err(reject(grammar.reject(&path, UsageError::Other(text))))
        }
    }
}

/// Builds only the part of the command tree that `words` need.
fn tree<C: CommandTree>(words: &[OsString], mode: Mode, style: &Style) -> Command {
    let full_tree = || with_help(C::command());
    if is_completion_request(words) {
        return full_tree();
    }
    let outline = with_help(C::outline());
    let name = Grammar { root: &outline, mode, style }.first(words).map(str::to_owned);
    match name {
        // `help` can describe any command.
        Some(name) if name == "help" => full_tree(),
        Some(name) => match C::in_full(&name) {
            Some(full) => outline.mut_subcommand(name, |_| full),
            None => outline,
        },
        // Suggestions for an unknown command include nested commands.
        None if mode == Mode::Native
            && (Grammar { root: &outline, mode, style }).find(words).is_err() =>
        {
            full_tree()
        }
        None => outline,
    }
}

/// Builds the line for clap, with each flag after the command that declares it.
fn canonical_line(path: &[&Command], parsed: &Parsed, style: &Style) -> Vec<OsString> {
    let mut line = vec![OsString::from(style.our_name)];
    let declares = |command: &Command, given: &Given| {
        command.get_arguments().any(|arg| arg.get_long() == Some(&given.name))
    };
    for (depth, command) in path.iter().enumerate() {
        if depth > 0 {
            line.push(command.get_name().into());
        }
        let here = parsed.given.iter().filter(|given| {
            declares(command, given)
                && !path[depth + 1..].iter().any(|below| declares(below, given))
        });
        line.extend(here.flat_map(Given::canonical));
    }
    line.push("--".into());
    line.extend(parsed.args.iter().cloned());
    line
}

/// Returns the root with only the selected command, so that clap does not copy the global flags
/// into all the others.
fn pruned(path: &[&Command], style: &Style) -> Command {
    let Some(child) = path.get(1) else { return path[0].clone() };
    Command::new(style.our_name)
        .args(path[0].get_arguments().cloned().map(|arg| arg.global(false)))
        .disable_help_subcommand(true)
        .subcommand((*child).clone())
}

/// Formats `error` with the usage of the command `name`.
pub(crate) fn usage_error<C: CommandFactory>(
    name: &str,
    error: &str,
    mode: Mode,
    style: &Style,
) -> ParserMessage {
    let root = C::command();
    let grammar = Grammar { root: &root, mode, style };
    match root.find_subcommand(name) {
        Some(command) => grammar.usage_error(&[&root, command], error),
        None => grammar.no_command(error),
    }
}

/// Lists the global flags for `etcdctl options`, one per line.
pub(crate) fn global_flags<C: CommandFactory>(mode: Mode, style: &Style) -> String {
    Grammar { root: &C::command(), mode, style }.root_flags()
}

/// Parses the arguments of one interactive command, without its name. Also returns the number of
/// positional arguments before `--`. Errors use pflag's text.
pub(crate) fn read_flags<A: clap::Args>(words: &[OsString]) -> Result<(A, Option<usize>), String> {
    let command = A::augment_args(Command::new("line").no_binary_name(true));
    let flags = Flags::of(&[&command], false, false);
    let parsed = flags.parse(words).map_err(|error| error.to_string())?;
    let found = command
        .disable_help_flag(true)
        .try_get_matches_from(parsed.canonical())
        .map_err(|error| error.to_string())?;
    let args = A::from_arg_matches(&found).map_err(|error| error.to_string())?;
    Ok((args, parsed.dash))
}

/// Adds the `help` command. As in cobra, it comes last.
pub(crate) fn with_help(root: Command) -> Command {
    let help =
        Command::new("help").about("Show the help of a command").override_usage("help [command]");
    root.disable_help_subcommand(true).subcommand(help)
}
