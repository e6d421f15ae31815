//! Lets a command say what a global flag means for it, such as which formats `-w` accepts.
//!
//! clap has no stable place for custom data on a command. An annotation is therefore a hidden flag
//! whose name starts with [`PREFIX`]. The parser and the help never treat it as a flag.

use clap::{Arg, Command};

use super::{Here, Style};

const PREFIX: &str = "annotation:";
pub(super) const WRITE_OUT: &str = "write-out";

/// Lists the formats that a command and its subcommands accept.
pub(in crate::cmd) fn formats(names: &'static [&'static str]) -> Arg {
    annotation("annotation:write-out").value_names(names)
}

/// Replaces the description of `--timeout`.
pub(in crate::cmd) fn timeout_help(text: &'static str) -> Arg {
    annotation("annotation:timeout").help(text)
}

fn annotation(name: &'static str) -> Arg {
    Arg::new(name).long(name).hide(true)
}

/// Returns the global flag that `arg` describes, if `arg` is an annotation.
pub(super) fn target(arg: &Arg) -> Option<&str> {
    arg.get_long()?.strip_prefix(PREFIX)
}

/// What a global flag means in one command.
#[derive(Debug, Clone)]
pub(super) struct Annotation {
    /// Replaces the flag's description. Without it, the description lists `values`.
    help: Option<String>,
    pub(super) values: Vec<String>,
}

impl Annotation {
    /// Finds the innermost annotation of `flag` along `path`. `name` is the command's full name.
    ///
    /// Without one, it uses [`Style::here`], which is a released way to give the same information.
    pub(super) fn find(path: &[&Command], name: &str, flag: &str, style: &Style) -> Option<Self> {
        let mut args = path.iter().rev().flat_map(|command| command.get_arguments());
        let own = args.find(|arg| target(arg) == Some(flag)).map(|arg| Self {
            help: arg.get_help().map(ToString::to_string),
            values: arg.get_value_names().into_iter().flatten().map(ToString::to_string).collect(),
        });
        own.or_else(|| {
            Some(match style.here(name, flag)? {
                Here::Formats(names) => {
                    Self { help: None, values: names.iter().map(ToString::to_string).collect() }
                }
                Here::Says(text) => Self { help: Some(text.to_owned()), values: Vec::new() },
            })
        })
    }

    /// Returns the global flag with this description.
    pub(super) fn apply(&self, arg: Arg) -> Arg {
        match &self.help {
            Some(text) => arg.help(text.clone()).hide_default_value(true),
            None => arg.help(format!("Output format ({})", self.values.join(", "))),
        }
        .long_help(None)
    }
}
