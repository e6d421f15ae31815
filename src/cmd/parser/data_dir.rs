//! Lets a data directory be either an argument or the value of `--data-dir`, in native mode.

use std::os::unix::ffi::OsStrExt;

use clap::builder::ValueParser;
use clap::{Arg, ArgAction, Command};

use super::pflag::{Flags, NATIVE_ONLY, Parsed, given};
use super::placeholders::{Placeholder, placeholders};

pub(super) const FLAG: &str = "data-dir";
const ALIAS_ID: &str = "data_dir_as_argument";

/// Adds `--data-dir` to each command that takes its input as an argument.
pub(in crate::cmd) fn with_data_dir_flag(command: Command) -> Command {
    let has_flag = command.get_arguments().any(|arg| arg.get_long() == Some(FLAG));
    let has_input = placeholders(&command).iter().any(|each| each.is_path() && each.name != "file");
    // `diff` gets no `--data-dir`, because a flag would leave the order of two inputs unclear.
    if has_flag || !has_input || command.get_name() == "diff" {
        return command.mut_subcommands(with_data_dir_flag);
    }
    command.arg(
        Arg::new(ALIAS_ID)
            .long(FLAG)
            .value_name("dir")
            .value_parser(ValueParser::os_string())
            .action(ArgAction::Append)
            .help("Read this directory; the same as passing it as an argument")
            .help_heading(NATIVE_ONLY)
            .hide_short_help(true),
    )
}

/// Returns whether `command` requires `--data-dir`, and has no argument that it could be taken for.
pub(super) fn can_be_argument(command: &Command) -> bool {
    command.get_arguments().any(|arg| arg.get_long() == Some(FLAG) && arg.is_required_set())
        && placeholders(command).is_empty()
}

/// Rewrites the line into the form that `command` reads. Returns a warning if a directory may be
/// taken for a key or a pattern.
pub(super) fn normalize(
    command: &Command,
    flags: &Flags<'_>,
    parsed: &mut Parsed,
) -> Option<&'static str> {
    let flag = flags.find(FLAG.as_bytes())?;
    match parsed.given.iter().position(|given| given.name == FLAG) {
        Some(index) if command.get_arguments().any(|arg| arg.get_id() == ALIAS_ID) => {
            let is_first = placeholders(command).first().is_some_and(Placeholder::is_path);
            let at = if is_first { 0 } else { parsed.args.len() };
            let values = parsed.given.remove(index).values;
            let is_ambiguous = values.len() > 1 && !is_first;
            parsed.args.splice(at..at, values);
            return is_ambiguous
                .then_some("--data-dir is repeated; each value counts as an argument");
        }
        None if parsed.args.len() == 1 && can_be_argument(command) => {
            parsed.given.extend(given(flag, parsed.args.remove(0).as_bytes()));
        }
        _ => {}
    }
    None
}
