//! Lets a command tell the parser about itself, such as which formats `-w` accepts.
//!
//! clap has no stable place for custom data on a command. An annotation is therefore a hidden flag
//! whose name starts with [`PREFIX`]. The parser and the help never treat it as a flag.

use clap::{Arg, Command};

use super::Parsed;
use super::inherited::Formats;

const PREFIX: &str = "annotation:";
pub(super) const WRITE_OUT: &str = "write-out";
const RUNS_PROGRAM: &str = "annotation:runs-program";
const COMPAT_USAGE: &str = "annotation:compat-usage";
/// Separates the values of a command from the name and the values of its variant.
const VARIANT: &str = "variant:";

/// Lists the formats that a command and its subcommands accept.
pub(in crate::cmd) fn formats(names: &[&'static str]) -> Arg {
    annotation("annotation:write-out").value_names(names)
}

/// Declares that a command has the formats `other` instead of `usual` if its line has `word`.
///
/// `word` is a switch, such as `--dry-run`, or the first argument.
pub(in crate::cmd) fn with_variant(usual: Arg, word: &'static str, other: &Arg) -> Arg {
    let names = |arg: &Arg| arg.get_value_names().unwrap_or_default().to_vec();
    let all = [names(&usual), vec![VARIANT.into(), word.into()], names(other)].concat();
    usual.value_names(all)
}

/// Replaces the description of `--timeout`.
pub(in crate::cmd) fn timeout_help(text: &'static str) -> Arg {
    annotation("annotation:timeout").help(text)
}

/// Declares that the arguments after the first are a program's command line, even without `--`.
///
/// The parser then refuses a line from which it would take a flag.
pub(in crate::cmd) fn runs_program() -> Arg {
    annotation(RUNS_PROGRAM)
}

/// Returns whether `command` has the annotation [`runs_program`].
pub(super) fn takes_program(command: &Command) -> bool {
    command.get_arguments().any(|arg| arg.get_id() == RUNS_PROGRAM)
}

/// Gives the usage line under etcd's name, if native mode accepts other arguments.
pub(in crate::cmd) fn compat_usage(line: &'static str) -> Arg {
    annotation(COMPAT_USAGE).help(line)
}

/// Returns the line that [`compat_usage`] declared.
pub(super) fn compat_usage_line(command: &Command) -> Option<String> {
    let annotation = command.get_arguments().find(|arg| arg.get_id() == COMPAT_USAGE)?;
    annotation.get_help().map(ToString::to_string)
}

fn annotation(name: &'static str) -> Arg {
    // Otherwise the order would differ between the outline of a tool and its full tree.
    Arg::new(name).long(name).hide(true).display_order(0)
}

/// Returns what `arg` describes, such as a global flag, if `arg` is an annotation.
pub(super) fn target(arg: &Arg) -> Option<&str> {
    arg.get_long()?.strip_prefix(PREFIX)
}

/// What a global flag means in one command.
#[derive(Debug, Clone, Default)]
pub(super) struct Annotation {
    /// Replaces the flag's description. Without it, the description lists `values`.
    help: Option<String>,
    pub(super) values: Vec<String>,
    /// The word and the values that [`with_variant`] declared.
    variant: Option<(String, Vec<String>)>,
}

impl Annotation {
    /// Finds the innermost annotation of `flag` along `path`.
    pub(super) fn find(path: &[&Command], flag: &str) -> Option<Self> {
        let mut args = path.iter().rev().flat_map(|command| command.get_arguments());
        args.find(|arg| target(arg) == Some(flag)).map(Self::of)
    }

    fn of(arg: &Arg) -> Self {
        let mut names = arg.get_value_names().into_iter().flatten().map(ToString::to_string);
        let values = names.by_ref().take_while(|name| name != VARIANT).collect();
        let variant = names.next().map(|word| (word, names.collect()));
        Self { help: arg.get_help().map(ToString::to_string), values, variant }
    }

    /// Returns the formats that apply to a command line.
    pub(super) fn formats(self, line: &Parsed) -> Formats {
        let is_on_line = |word: &str| match word.strip_prefix("--") {
            Some(flag) => {
                line.given.iter().any(|given| given.name == flag && given.values == ["true"])
            }
            None => line.dash != Some(0) && line.args.first().is_some_and(|first| first == word),
        };
        match self.variant {
            Some((word, names)) if is_on_line(&word) => Formats { names, variant: Some(word) },
            _ => Formats { names: self.values, variant: None },
        }
    }

    /// Returns the global flag with this description.
    pub(super) fn apply(&self, arg: Arg) -> Arg {
        let variant = self.variant.as_ref();
        let variant = variant.map(|(word, names)| format!("; with {word}: {}", names.join(", ")));
        let values = self.values.join(", ") + &variant.unwrap_or_default();
        match &self.help {
            Some(text) => arg.help(text.clone()).hide_default_value(true),
            None => arg.help(format!("Output format ({values})")),
        }
        .long_help(None)
    }
}
