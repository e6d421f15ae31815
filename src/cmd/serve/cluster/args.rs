//! Sorts the arguments into the flags of `ekd cluster`, the flags for etcd, and the command.

use std::ffi::OsString;
use std::ops::RangeInclusive;
use std::path::PathBuf;

use super::help::{self, SHARED_FLAGS};
use super::{control, run};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::Exit;
use crate::cmd::serve::entry::{print_help, print_short_help, usage_error};
use crate::cmd::serve::error::stray_argument;
use crate::deployment::local_cluster;
use crate::deployment::server_config::{
    self, Flag, FlagDialect, FlagKind, FlagValues, ParsedFlags,
};

const SIZES: RangeInclusive<usize> = 1..=9;

/// The arguments that start a cluster.
#[derive(Debug, Default)]
pub(super) struct RunArgs<'a> {
    pub(super) size: Option<usize>,
    pub(super) port: Option<u16>,
    pub(super) etcd: Option<PathBuf>,
    /// The flags that `ekd` has too.
    pub(super) values: FlagValues,
    pub(super) etcd_flags: Vec<String>,
    pub(super) command: Option<&'a [OsString]>,
}

#[derive(Debug)]
enum Invocation<'a> {
    Run(Box<RunArgs<'a>>),
    /// The argument at this position is a control command.
    Control(usize),
    Help {
        long: bool,
    },
}

/// Runs `ekd cluster` with the arguments after those two words.
pub(in crate::cmd::serve) fn main(args: &[OsString]) -> Exit {
    match parse(args) {
        Ok(Invocation::Run(args)) => run::main(*args),
        Ok(Invocation::Control(at)) => {
            control::main(&args[at], &[&args[..at], &args[at + 1..]].concat())
        }
        Ok(Invocation::Help { long: true }) => print_help(help::command().render_long_help()),
        Ok(Invocation::Help { long: false }) => print_short_help(help::command()),
        Err(error) => usage_error(&format!("{error}\n\nSee `ekd cluster --help`.")),
    }
}

/// As in `ekd`, port 0 selects free ports.
fn port(text: &str) -> Result<Option<u16>, String> {
    let port: u16 = text
        .parse()
        .map_err(|_| format!("--port must be a number from 0 to 65535, found {text:?}"))?;
    Ok((port != 0).then_some(port))
}

fn parse(args: &[OsString]) -> Result<Invocation<'_>, String> {
    let mut run = RunArgs::default();
    let mut shared = Vec::new();
    let mut rest = args.iter().enumerate().peekable();
    while let Some((at, arg)) = rest.next() {
        if arg == "--" {
            if at + 1 == args.len() {
                return Err("missing command after --".to_owned());
            }
            run.command = Some(&args[at + 1..]);
            break;
        }
        let arg = text(arg)?;
        let Some(name) = local_cluster::flags::name(&arg) else {
            return control_command(&arg).map(|()| Invocation::Control(at));
        };
        if matches!(name, "h" | "help") {
            return Ok(Invocation::Help { long: name == "help" });
        }
        // An unknown flag is assumed to take a value, unless another flag follows it.
        let kind = Flag::from_name(name).map(Flag::kind);
        let is_complete = arg.contains('=') || name == "no-wait";
        let takes = |next: &OsString| match kind {
            Some(kind) => kind != FlagKind::Bool && next != "--",
            None => !next.as_encoded_bytes().starts_with(b"-"),
        };
        let next = rest.next_if(|(_, next)| !is_complete && takes(next));
        let next = next.map(|(_, next)| text(next)).transpose()?;
        let words: Vec<_> = std::iter::once(arg.clone()).chain(next).collect();
        let value = || {
            let value = local_cluster::flags::value(&words, name).filter(|value| !value.is_empty());
            value.ok_or_else(|| format!("--{name} needs a value"))
        };
        match name {
            "size" => run.size = Some(size(value()?)?),
            "port" => run.port = port(value()?)?,
            "etcd" => run.etcd = Some(value()?.into()),
            _ if SHARED_FLAGS.iter().any(|(shared, _)| shared.name() == name) => {
                // Reject an empty value. An unset shell variable must not turn into an empty or
                // temporary cluster.
                if kind != Some(FlagKind::Bool) {
                    value()?;
                }
                shared.extend(words.into_iter().map(OsString::from));
            }
            _ => run.etcd_flags.extend(words),
        }
    }
    match server_config::parse(&shared, FlagDialect::Ekd) {
        ParsedFlags::Values(values) => Ok(Invocation::Run(Box::new(RunArgs { values, ..run }))),
        ParsedFlags::Usage(error) => Err(error),
        ParsedFlags::Stray(arg) => Err(stray_argument(&arg)),
        ParsedFlags::Help | ParsedFlags::ShortHelp | ParsedFlags::Version => {
            Ok(Invocation::Help { long: true })
        }
    }
}

fn text(arg: &OsString) -> Result<String, String> {
    arg.to_str().map(str::to_owned).ok_or_else(|| format!("{arg:?} is not valid UTF-8"))
}

fn size(text: &str) -> Result<usize, String> {
    text.parse().ok().filter(|size| SIZES.contains(size)).ok_or_else(|| {
        format!("--size must be a number from {} to {}, found {text:?}", SIZES.start(), SIZES.end())
    })
}

fn control_command(word: &str) -> Result<(), String> {
    let commands = help::control_commands();
    let names = || commands.iter().map(clap::Command::get_name);
    if names().any(|name| name == word) {
        return Ok(());
    }
    let hint = match server_config::closest(word, names()) {
        Some(similar) => format!("did you mean `{similar}`?"),
        None => "to run a program against a new cluster, put it after --".to_owned(),
    };
    Err(Diagnostic::new(format_args!("{word:?} is not a control command")).hint(hint).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(line: &str) -> Vec<OsString> {
        line.split_whitespace().map(OsString::from).collect()
    }

    #[test]
    fn other_flags_go_to_etcd_with_their_values() {
        let line = words(
            "--pre-vote --size 5 --experimental-x 1s --auto-auth --data-dir=d \
             --quota-backend-bytes -1 --debug --etcd ./etcd -- sh -- --size",
        );
        let Ok(Invocation::Run(run)) = parse(&line) else {
            panic!("these arguments start a cluster")
        };
        assert_eq!((run.size, run.etcd), (Some(5), Some("./etcd".into())));
        assert_eq!(
            run.etcd_flags.join(" "),
            "--pre-vote --experimental-x 1s --quota-backend-bytes -1 --debug"
        );
        assert!(run.values.boolean(Flag::AutoAuth) && run.values.text(Flag::DataDir) == "d");
        assert_eq!(run.command.unwrap(), words("sh -- --size"));
    }

    #[test]
    fn control_command_may_follow_its_flags() {
        for (line, position) in [("kill m0", 0), ("--data-dir status -w json status", 4)] {
            assert!(matches!(parse(&words(line)), Ok(Invocation::Control(at)) if at == position));
        }
    }
}
