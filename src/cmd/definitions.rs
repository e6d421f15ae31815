//! The command-line definitions from which man pages and suggestions are derived.

use std::ffi::OsString;

use clap::{Command, CommandFactory};

use super::{Mode, ctl, dump_db, dump_logs, parser, serve, utl};

pub use super::parser::NATIVE_ONLY;

/// Returns the definition of every binary, under its etcdkit name.
pub fn definitions() -> Vec<Command> {
    let version = env!("CARGO_PKG_VERSION");
    let tool = |command: Command, style: &parser::Style| {
        let command = command.name(style.our_name).version(version);
        parser::with_example_sections(parser::with_full_usage(command))
    };
    let tools = [
        tool(dump_db::DumpDb::command(), &parser::Style::plain("ek-dump-db")),
        dump_logs::Cli::command().name("ek-dump-logs"),
        tool(ctl::Ctl::command(), &ctl::STYLE),
        tool(utl::Utl::command(), &utl::STYLE),
        serve::command(),
    ];
    tools.into_iter().map(parser::with_switches).collect()
}

/// Returns the title and the commands of each group in the help of `tool`.
pub fn command_groups(tool: &str) -> &'static [(&'static str, &'static [&'static str])] {
    let style = [ctl::STYLE, utl::STYLE].into_iter().find(|style| style.our_name == tool);
    style.map_or(&[], |style| style.groups)
}

/// Parses the arguments of `ekctl` without running them. The error is the parser's message.
pub fn check_ekctl_line(words: &[OsString]) -> Result<(), String> {
    let parsed = parser::parse::<ctl::Ctl>(words, Mode::Native, &ctl::STYLE);
    parsed.map(drop).map_err(|rejection| rejection.message.stderr)
}

/// Returns the definition of `ekutl` for `ekctl`, and the reverse.
pub(super) fn sibling(tool: &str) -> Option<Command> {
    match tool {
        "ekctl" => Some(utl::Utl::command().name("ekutl")),
        "ekutl" => Some(ctl::Ctl::command().name("ekctl")),
        _ => None,
    }
}

/// Returns the command that the first argument of `parent` can select. It cannot be a subcommand,
/// because `parent` also takes other arguments.
pub(super) fn argument_command(parent: &str) -> Option<Command> {
    (parent == "ekctl lock").then(ctl::commands::lock::list::definition)
}
