//! Validates a command line in cobra's order, and builds the error or help page for it.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;

use clap::Command;

use super::annotation::{Annotation, WRITE_OUT, takes_program};
use super::native_help::Detail;
use super::pflag::Parsed;
use super::{
    Inherited, ParserMessage, ParserRejection, Style, UsageError, data_dir, is_completion_request,
    lock_flags, lost_value_warnings, usage,
};
use crate::base::diagnostic::Diagnostic;
use crate::base::go;
use crate::cmd::{Exit, Mode, definitions};

/// A tool's commands in either native or compatibility mode.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Grammar<'c> {
    pub(super) root: &'c Command,
    pub(super) mode: Mode,
    pub(super) style: &'c Style,
}

pub(crate) const DASH_HINT: &str =
    "to pass an argument that starts with a dash, write all flags first, and put -- before it";

type Validated<'c> = (Vec<&'c Command>, Parsed, Inherited);

impl<'c> Grammar<'c> {
    /// Returns whether etcdkit's extra commands and flags are available.
    pub(super) fn is_native(&self) -> bool {
        self.mode == Mode::Native
    }

    pub(super) fn validate(&self, words: &[OsString]) -> Result<Validated<'c>, ParserRejection> {
        if is_completion_request(words) {
            return Err(self.complete(words, &|_| None).into());
        }
        let found = self
            .find(words)
            .map_err(|error| self.reject(&[self.root], UsageError::UnknownCommand(error)))?;
        let flags = self.all_flags(&found.path);
        let mut parsed = flags.parse(&found.words).map_err(|error| {
            match self.unknown_subcommand(&found, &flags) {
                Some(word) => self.reject_subcommand(&found.path, word),
                None => self.reject(&found.path, UsageError::Flag(error)),
            }
        })?;
        let mut warnings = String::new();
        if self.is_native() && takes_program(found.command()) {
            lock_flags::check(&found.words, &flags, &parsed).map_err(|error| {
                let stderr = format!("Error: {error}\n");
                ParserMessage { stdout: String::new(), stderr, exit: Exit::BadArgs }
            })?;
        }
        if parsed.help {
            let long = words.iter().any(|word| word.as_bytes().starts_with(b"--help"));
            let detail = if long { Detail::Long } else { Detail::Short };
            let first = if parsed.dash == Some(0) { None } else { parsed.args.first() };
            let page = self.page_for(&found.path, first, detail);
            if self.is_native() {
                warnings += &lost_value_warnings(&parsed.given);
            }
            return Err(ParserMessage { stderr: warnings, ..page }.into());
        }
        if found.command().get_name() == "help" && found.path.len() == 2 {
            return Err(self.help_topic(&parsed.args).into());
        }
        if found.command().has_subcommands() {
            // Reject an unknown subcommand in native mode. cobra prints help and exits 0, which
            // hides typos in scripts.
            if let (Mode::Native, Some(word)) = (self.mode, parsed.args.first()) {
                return Err(self.reject_subcommand(&found.path, word));
            }
            return Err(self.page(&found.path, Detail::Short).into());
        }
        if self.is_native()
            && let Some(text) = data_dir::normalize(found.command(), &flags, &mut parsed)
        {
            warnings += &format!("{}\n", Diagnostic::warning(text));
        }
        self.check_arg_count(&found.path, &parsed.args)
            .map_err(|error| self.reject(&found.path, UsageError::Other(error)))?;
        let missing: Vec<_> = flags
            .0
            .iter()
            .filter(|flag| {
                flag.required && parsed.given.iter().all(|given| given.name != flag.name)
            })
            .map(|flag| format!("\"{}\"", flag.name))
            .collect();
        if !missing.is_empty() {
            let text = format!("required flag(s) {} not set", missing.join(", "));
            return Err(self.reject(&found.path, UsageError::Other(text)));
        }
        let formats = Annotation::find(&found.path, WRITE_OUT).unwrap_or_default().formats(&parsed);
        let mut inherited = Inherited::new(self.native_path(&found.path), formats, &flags, &parsed);
        inherited.warnings = warnings;
        Ok((found.path, parsed, inherited))
    }

    fn reject_subcommand(&self, path: &[&'c Command], word: &OsStr) -> ParserRejection {
        let error = self.unknown(path, word);
        self.reject(path, UsageError::Other(error.trim_end().to_owned()))
    }

    /// Checks the number of arguments, for the commands where cobra does.
    fn check_arg_count(&self, path: &[&'c Command], args: &[OsString]) -> Result<(), String> {
        let name = path[path.len() - 1].get_name();
        let Some((_, count)) = self.style.exact_args.iter().find(|(each, _)| *each == name) else {
            return Ok(());
        };
        if args.len() != *count {
            return Err(format!("accepts {count} arg(s), received {}", args.len()));
        }
        let words = self.values(path, "");
        match args
            .iter()
            .find(|arg| !words.is_empty() && !words.iter().any(|word| *arg == word.as_str()))
        {
            Some(arg) => {
                let arg = go::flags::quoted(arg.as_bytes());
                let name = match self.mode {
                    Mode::Compat => self.path_name(path),
                    Mode::Native => self.native_path(path),
                };
                Err(format!("invalid argument {arg} for \"{name}\""))
            }
            None => Ok(()),
        }
    }

    pub(super) fn no_command(&self, error: &str) -> ParserMessage {
        let stderr = match self.mode {
            Mode::Compat if self.style.keeps_errors => String::new(),
            Mode::Compat => {
                let name = self.style.name;
                let mut text = format!("Error: {error}\nRun '{name} --help' for usage.\n");
                if self.style.says_errors_twice {
                    text.push_str(&format!("Error: {error}\n"));
                }
                text
            }
            Mode::Native => {
                format!("Error: {error}\nRun '{} --help' for usage.\n", self.style.our_name)
            }
        };
        ParserMessage { stdout: String::new(), stderr, exit: Exit::Error }
    }

    pub(super) fn reject(&self, path: &[&'c Command], error: UsageError) -> ParserRejection {
        let message = match &error {
            UsageError::UnknownCommand(text) => self.no_command(text),
            UsageError::Flag(flag) if self.is_native() => {
                let text = Diagnostic::new(flag).hints(self.flag_hints(path, flag));
                self.usage_error(path, &text.to_string())
            }
            other => self.usage_error(path, &other.to_string()),
        };
        ParserRejection { message, error: Some(error) }
    }

    pub(super) fn usage_error(&self, path: &[&'c Command], error: &str) -> ParserMessage {
        let stderr = match self.mode {
            Mode::Compat if self.style.keeps_errors => format!("{}\n", self.usage(path)),
            Mode::Compat => {
                let mut text = format!("Error: {error}\n{}\n", self.usage(path));
                if self.style.says_errors_twice {
                    text.push_str(&format!("Error: {error}\n"));
                }
                text
            }
            Mode::Native => {
                let name = self.native_path(path);
                let usage = usage::native_usage_line(path[path.len() - 1]);
                let rest = usage.strip_prefix(path[path.len() - 1].get_name()).unwrap_or(&usage);
                format!("Error: {error}\n\nUsage: {name}{rest}\n\nFor more, try '{name} --help'.\n")
            }
        };
        ParserMessage { stdout: String::new(), stderr, exit: Exit::Error }
    }

    fn page(&self, path: &[&'c Command], detail: Detail) -> ParserMessage {
        let stdout = match self.mode {
            Mode::Compat => self.help(path),
            Mode::Native => self.native_help(path, detail),
        };
        ParserMessage { stdout, stderr: String::new(), exit: Exit::Success }
    }

    /// Like `page`, but the first argument can select a command, as `ls` does after `lock`.
    fn page_for(
        &self,
        path: &[&'c Command],
        first: Option<&OsString>,
        detail: Detail,
    ) -> ParserMessage {
        let Some(inner) = self.argument_command(path) else { return self.page(path, detail) };
        if first.is_none_or(|word| word != inner.get_name()) {
            return self.page(path, detail);
        }
        let mut path = path.to_vec();
        path.push(&inner);
        self.page(&path, detail)
    }

    /// Returns the command that the first argument after `path` can select in native mode.
    pub(super) fn argument_command(&self, path: &[&'c Command]) -> Option<Command> {
        if !self.is_native() {
            return None;
        }
        definitions::argument_command(&self.native_path(path))
    }

    fn help_topic(&self, topic: &[OsString]) -> ParserMessage {
        match self.find(topic) {
            Ok(found) => self.page_for(&found.path, found.words.first(), Detail::Long),
            Err(_) => {
                let words: Vec<_> =
                    topic.iter().map(|word| backquote(&word.to_string_lossy())).collect();
                let usage = match self.mode {
                    Mode::Compat => self.usage_of(&[self.root], false),
                    Mode::Native => self.native_help(&[self.root], Detail::Short),
                };
                let stderr = format!("Unknown help topic [{}]\n{usage}", words.join(" "));
                ParserMessage { stdout: String::new(), stderr, exit: Exit::Success }
            }
        }
    }

    pub(super) fn native_path(&self, path: &[&'c Command]) -> String {
        self.path_name(path).replacen(self.style.name, self.style.our_name, 1)
    }
}

/// Formats `text` as Go's `%#q` does: in backquotes if possible.
fn backquote(text: &str) -> String {
    let plain = !text.contains('`') && text.chars().all(|c| c == '\t' || !c.is_control());
    if plain { format!("`{text}`") } else { go::flags::quoted(text.as_bytes()) }
}
