//! The parser of every subcommand.
//!
//! A command's `clap` definition lists its flags. They have Go's syntax, as etcd's flags do, so one
//! dash is as good as two. Unlike in Go, flags can follow an argument, and letters can be combined.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt as _;

use clap::error::{ContextKind, ErrorKind};
use clap::{Arg, ArgMatches, Command};

use super::data_dir::suggest_input;
use super::entry::{print, print_help, usage_error};
use super::help;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::Exit;
use crate::cmd::parser::with_switches;
use crate::deployment::server_config::{
    self, Flag, FlagDialect, FlagKind, FlagSupport, FlagValues, ParsedFlags, closest,
};

/// Flags of `docker`, `pg_ctl` and `supabase`, a flag that the command must have, and the hint.
const FOREIGN_FLAGS: [(&[&str], &str, &str); 12] = [
    (&["rm", "in-memory"], "ephemeral", "did you mean --ephemeral?"),
    (&["l"], "port", "did you mean --log-outputs?"),
    (&["tls"], "auto-mtls", "did you mean --auto-mtls or --auto-tls?"),
    (&["root-password", "auth"], "auto-auth", "did you mean --auto-auth?"),
    (&["host"], "port", "did you mean --listen-client-urls?"),
    (&["output", "format", "json"], "write-out", "did you mean -w (--write-out)?"),
    (&["f"], "yes", "did you mean --yes?"),
    (&["no-backup"], "all", "a stop keeps the data; `ekd rm` deletes it"),
    (&["d"], "forget", "the server always runs in the background; remove the flag"),
    (&["w", "wait"], "forget", "the command always waits; remove the flag"),
    (&["w", "wait", "m"], "all", "the command always waits for a clean shutdown; remove the flag"),
    (&["m"], "forget", "the old server always shuts down cleanly; remove the flag"),
];

/// The arguments of one subcommand.
pub(super) struct CommandLine {
    /// The command's own flags and its arguments.
    pub(super) matches: ArgMatches,
    /// Those of its flags that are in the flag table.
    pub(super) flags: FlagValues,
}

/// Which flags of the table a command takes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ServerFlags {
    Listed,
    All,
}

/// Parses the words after a command's name. The error is the exit after help or a usage error.
///
/// `path` is that name, as in `cluster kill`.
pub(super) fn parse(
    path: &str,
    command: Command,
    takes: ServerFlags,
    args: &[OsString],
) -> Result<CommandLine, Exit> {
    let mut command = command.bin_name(format!("ekd {path}")).no_binary_name(true);
    let mut words = Words { command: &command, takes, own: Vec::new(), server: Vec::new() };
    let sorted = words.sort(args);
    let Words { own, server, .. } = words;
    let error = match sorted.map(|()| server_config::parse(&server, FlagDialect::Ekd)) {
        Ok(ParsedFlags::Values(flags)) => match command.clone().try_get_matches_from(&own) {
            Ok(matches) => return Ok(CommandLine { matches, flags }),
            Err(error) if command.get_arguments().any(|arg| arg.get_id() == Flag::Seed.name()) => {
                let hint = own.iter().find_map(|word| suggest_input(word.as_ref()));
                Diagnostic::new(describe(&error)).hints(hint).to_string()
            }
            Err(error) => describe(&error),
        },
        Ok(ParsedFlags::ShortHelp) => return Err(print_help(with_switches(command).render_help())),
        Ok(ParsedFlags::Help) => return Err(print_help(with_switches(command).render_long_help())),
        Ok(ParsedFlags::Version) => return Err(print(help::version(false))),
        Ok(ParsedFlags::Stray(word)) => format!("unexpected argument {word:?}"),
        Ok(ParsedFlags::Usage(error)) | Err(error) => error,
    };
    let usage = command.render_usage();
    Err(usage_error(&format!("{error}\n\n{usage}\n\nSee `ekd {path} --help`.")))
}

/// Sorts the words into those for `clap` and those for the flag table, each as `--name=value`.
struct Words<'a> {
    command: &'a Command,
    takes: ServerFlags,
    own: Vec<OsString>,
    server: Vec<OsString>,
}

impl<'a> Words<'a> {
    fn sort(&mut self, mut rest: &[OsString]) -> Result<(), String> {
        while let Some(word) = rest.split_off_first() {
            match word.as_bytes() {
                b"--" => {
                    self.own.push(word.clone());
                    self.own.extend_from_slice(std::mem::take(&mut rest));
                }
                b"-h" | b"--h" | b"-help" | b"--help" => {
                    self.server = vec![word.clone()];
                    return Ok(());
                }
                [b'-', b'-', body @ ..] => self.long(body, &mut rest)?,
                [b'-', body @ ..] if self.has_letters(body) => self.letters(body, &mut rest)?,
                [b'-', body @ ..] if !body.is_empty() => self.long(body, &mut rest)?,
                _ => self.own.push(word.clone()),
            }
        }
        Ok(())
    }

    fn find_long(&self, name: &str) -> Option<&'a Arg> {
        self.command.get_arguments().find(|arg| {
            arg.get_long() == Some(name)
                || arg.get_all_aliases().is_some_and(|it| it.contains(&name))
        })
    }

    fn find_letter(&self, letter: u8) -> Option<&'a Arg> {
        let letter = char::from(letter);
        self.command.get_arguments().find(|arg| {
            arg.get_short() == Some(letter)
                || arg.get_all_short_aliases().is_some_and(|it| it.contains(&letter))
        })
    }

    fn server_kind(&self, name: &str) -> Option<FlagKind> {
        if self.takes == ServerFlags::Listed {
            return None;
        }
        match name {
            "version" | "V" => Some(FlagKind::Bool),
            _ => server_config::kind_of(name),
        }
    }

    /// Returns whether the word after one dash is short flags. The last can have its value attached.
    fn has_letters(&self, body: &[u8]) -> bool {
        let (name, _) = split_value(body);
        if name.is_empty() || self.find_long(&name).is_some() || self.server_kind(&name).is_some() {
            return false;
        }
        // `-prot` is a misspelled `-port`, and not the port `rot`.
        if name.len() > 3 && closest(&name, self.names().into_iter()).is_some() {
            return false;
        }
        let mut args = name.bytes().map(|letter| self.find_letter(letter));
        args.find(|arg| arg.is_none_or(takes_value)).is_none_or(|arg| arg.is_some())
    }

    fn letters(&mut self, mut body: &[u8], rest: &mut &[OsString]) -> Result<(), String> {
        while let Some(arg) = body.split_off_first().and_then(|letter| self.find_letter(*letter)) {
            if !body.is_empty() && (takes_value(arg) || body.starts_with(b"=")) {
                return self.push(arg, Some(body.strip_prefix(b"=").unwrap_or(body)), rest);
            }
            self.push(arg, None, rest)?;
        }
        Ok(())
    }

    fn long(&mut self, body: &[u8], rest: &mut &[OsString]) -> Result<(), String> {
        let (name, value) = split_value(body);
        if let Some(arg) = self.find_long(&name) {
            return self.push(arg, value, rest);
        }
        let kind = self.server_kind(&name).ok_or_else(|| self.unknown(&name))?;
        self.server.push(join_value(&name, kind != FlagKind::Bool, value, rest)?);
        Ok(())
    }

    fn push(
        &mut self,
        arg: &Arg,
        value: Option<&[u8]>,
        rest: &mut &[OsString],
    ) -> Result<(), String> {
        let name = arg.get_long().unwrap_or_default();
        let word = join_value(name, takes_value(arg), value, rest)?;
        // etcd has an obsolete `--force`, which is not that of `ekd rm`.
        let is_in_table =
            Flag::from_name(name).is_some_and(|it| it.support() != FlagSupport::Obsolete);
        if is_in_table {
            self.server.push(word.clone());
        }
        if !is_in_table || self.takes == ServerFlags::Listed {
            self.own.push(word);
        }
        Ok(())
    }

    fn names(&self) -> Vec<&'a str> {
        let mut names = Vec::from_iter(self.command.get_arguments().filter_map(Arg::get_long));
        if self.takes == ServerFlags::All {
            for flag in Flag::all() {
                names.push(flag.name());
            }
        }
        names
    }

    fn unknown(&self, name: &str) -> String {
        let names = self.names();
        let foreign = FOREIGN_FLAGS
            .iter()
            .find(|(typed, own, _)| typed.contains(&name) && names.contains(own));
        let hint = match foreign {
            Some((_, _, hint)) => Some((*hint).to_owned()),
            None => closest(name, names.into_iter()).map(|it| format!("did you mean --{it}?")),
        };
        let dashes = if name.chars().count() == 1 { "-" } else { "--" };
        Diagnostic::new(format!("unknown flag: {dashes}{name}")).hints(hint).to_string()
    }
}

/// A switch of the flag table has a value only after `=`.
fn takes_value(arg: &Arg) -> bool {
    arg.get_action().takes_values() && !arg.is_require_equals_set()
}

fn split_value(body: &[u8]) -> (String, Option<&[u8]>) {
    let mut parts = body.splitn(2, |byte| *byte == b'=');
    (String::from_utf8_lossy(parts.next().unwrap_or_default()).into_owned(), parts.next())
}

/// Returns a flag as one word. A flag that `needs_value` and lacks it takes the next word.
fn join_value(
    name: &str,
    needs_value: bool,
    value: Option<&[u8]>,
    rest: &mut &[OsString],
) -> Result<OsString, String> {
    let mut word = OsString::from(format!("--{name}"));
    let value = match value {
        Some(value) => OsStr::from_bytes(value),
        None if needs_value => {
            rest.split_off_first().ok_or_else(|| format!("flag needs an argument: -{name}"))?
        }
        None => return Ok(word),
    };
    word.push("=");
    word.push(value);
    Ok(word)
}

/// Words an error of `clap` as the flag table words its own.
fn describe(error: &clap::Error) -> String {
    let part = |kind| error.get(kind).map(ToString::to_string).unwrap_or_default();
    let arg = part(ContextKind::InvalidArg);
    let value = part(ContextKind::InvalidValue);
    match error.kind() {
        ErrorKind::UnknownArgument => format!("unexpected argument {arg:?}"),
        ErrorKind::InvalidValue | ErrorKind::ValueValidation if arg.starts_with("--") => {
            let reason = match (std::error::Error::source(error), part(ContextKind::ValidValue)) {
                (Some(reason), _) => reason.to_string(),
                (None, valid) if valid.is_empty() => "it must not be empty".to_owned(),
                (None, valid) => format!("use one of {valid}"),
            };
            let flag = arg[1..].split([' ', '[']).next().unwrap_or_default();
            format!("invalid value {value:?} for flag {flag}: {reason}")
        }
        _ => {
            let text = error.to_string();
            text.trim_start_matches("error: ").split("\n\n").next().unwrap_or_default().to_owned()
        }
    }
}
