//! Completion for `ekd` and `ek-dump-logs`, which have their own parsers.

use std::ffi::OsString;
use std::io;

use clap::Command;

use super::{SHELLS, script};
use crate::cmd::exit::print_message;
use crate::cmd::parser::{self, CompletionLookup, ParserMessage, Style};
use crate::cmd::{Error, Exit, Mode};

/// Returns the definition of the `completion` command of `tool`.
pub(in crate::cmd) fn command(tool: &str) -> Command {
    Command::new("completion")
        .about("Print a shell completion script")
        .override_usage(format!("{tool} completion <{}>", SHELLS.join("|")))
        .after_help(format!("Examples:\n  source <({tool} completion bash)"))
}

/// Runs `completion` or `__complete`. Returns `None` for any other command line.
pub(in crate::cmd) fn intercept(
    tool: &'static str,
    definition: fn() -> Command,
    args: &[OsString],
) -> Option<Exit> {
    intercept_with(tool, definition, args, &|_| None)
}

/// Like [`intercept`], for a tool that finds some values at run time.
pub(in crate::cmd) fn intercept_with(
    tool: &'static str,
    definition: fn() -> Command,
    args: &[OsString],
    lookup: CompletionLookup<'_>,
) -> Option<Exit> {
    let style = Style::plain(tool);
    if parser::is_completion_request(args) {
        // The flags of `ekd` also apply to `ekd run` and `ekd start`. These commands have their own.
        let separate = ["cluster", "stop", "status", "env"];
        let is_inherited =
            args.get(1).is_none_or(|command| separate.iter().all(|name| command != *name));
        let root = definition().mut_args(|arg| {
            let arg = arg.global(is_inherited);
            if arg.is_require_equals_set() { arg.value_name("bool") } else { arg }
        });
        // The help of those two repeats some inherited flags, which must be offered only once.
        let root = root.mut_subcommands(|command| {
            let name = ["run", "start"].into_iter().find(|name| *name == command.get_name());
            let Some(name) = name else { return command };
            let about = command.get_about().cloned().unwrap_or_default();
            Command::new(name).about(about).args(command.get_positionals().cloned())
        });
        return Some(print_message(&parser::complete(&root, &style, args, lookup)));
    }
    let (name, rest) = args.split_first().filter(|(name, _)| *name == "completion")?;
    let help = command(tool).render_help().to_string();
    if let [shell] = rest
        && SHELLS.iter().any(|known| shell == known)
    {
        let written = script(rest, &style, Mode::Native, &mut io::stdout());
        return Some(match written {
            Ok(()) => Exit::Success,
            Err(error) => Error::from(error).report(Mode::Native),
        });
    }
    // Treat `completion` as a path if it exists, because the input of `ek-dump-logs` can have this
    // name.
    if std::path::Path::new(name).exists() {
        return None;
    }
    Some(match rest {
        [flag] if flag == "-h" || flag == "--help" => print_message(&ParserMessage {
            stdout: help,
            stderr: String::new(),
            exit: Exit::Success,
        }),
        _ => {
            let stderr = format!("Error: expected one of these shells: {}\n", SHELLS.join(", "));
            print_message(&ParserMessage { stdout: String::new(), stderr, exit: Exit::Error })
        }
    })
}
