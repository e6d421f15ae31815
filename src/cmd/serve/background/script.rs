//! Writes changes to the environment in the syntax of a shell.

use super::error::Error;
use crate::base::text::shell::quote;
use crate::cmd::config;

/// fish has `export`, but not `unset`. With this line, it also runs the text for sh.
///
/// A universal variable belongs to all of the user's shells, so an empty global only hides it.
const UNSET_FOR_FISH: &str = "type unset >/dev/null 2>&1 || eval 'function unset; for name in $argv; \
    set -eg $name; set -q $name; and set -gx $name \"\"; end; end';\n";

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Syntax {
    Sh,
    Fish,
    Plain,
}

pub(super) struct Script {
    syntax: Syntax,
    text: String,
}

impl Script {
    pub(super) fn new(syntax: Syntax) -> Self {
        let start = if syntax == Syntax::Sh { UNSET_FOR_FISH } else { "" };
        Self { syntax, text: start.to_owned() }
    }

    pub(super) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        self.text += &match self.syntax {
            Syntax::Sh => {
                // Outside quotes, sh and fish read a backslash in the same way.
                let value = Vec::from_iter(value.split('\\').map(quote)).join(r"\\");
                format!("export {name}={value};\n")
            }
            Syntax::Fish => {
                let value = value.replace('\\', r"\\").replace('\'', r"\'");
                format!("set -gx {name} '{value}';\n")
            }
            Syntax::Plain if value.contains(['\n', '\r']) => {
                return Err(Error::LineBreak(name.to_owned()));
            }
            Syntax::Plain => format!("{name}={value}\n"),
        };
        Ok(())
    }

    pub(super) fn remove(&mut self, name: &str) {
        self.text += &match self.syntax {
            Syntax::Sh => format!("unset {name};\n"),
            Syntax::Fish => format!("set -eg {name}; set -q {name}; and set -gx {name} '';\n"),
            // This form cannot remove a variable, but clients ignore an empty one.
            Syntax::Plain if config::variable(name).is_some() => format!("{name}=\n"),
            Syntax::Plain => return,
        };
    }

    /// The shell reads a copied value, because it can be a password. The plain form cannot do that.
    pub(super) fn can_copy(&self) -> bool {
        self.syntax != Syntax::Plain
    }

    pub(super) fn copy(&mut self, from: &str, to: &str) {
        self.text += &match self.syntax {
            Syntax::Sh => format!("export {to}=\"${from}\";\n"),
            Syntax::Fish => format!("set -gx {to} \"${from}\";\n"),
            Syntax::Plain => return,
        };
    }

    /// Ends with an explicit status, because fish keeps that of a failed removal.
    pub(super) fn finish(self, succeeds: bool) -> String {
        match self.syntax {
            Syntax::Plain => self.text,
            Syntax::Sh | Syntax::Fish => format!("{}{succeeds};\n", self.text),
        }
    }
}
