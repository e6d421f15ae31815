//! The variables of `ekd env`, and their syntax in each shell.

use std::collections::BTreeMap;
use std::ffi::OsStr;

use serde::{Deserialize, Serialize};

use super::error::Error;
use crate::cmd::serve::child;
use crate::cmd::serve::credentials::Credentials;
use crate::cmd::serve::settings::TLS_VARIABLES;
use crate::server_config::own_variables;
use crate::text::shell::quote;

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Syntax {
    Sh,
    Fish,
    Plain,
}

/// A variable without a value is removed.
#[derive(Serialize, Deserialize)]
pub(super) struct Variables(BTreeMap<String, Option<String>>);

impl Variables {
    /// Takes the variables that `ekd run` would give its command.
    pub(super) fn new(endpoint: &str, credentials: &Credentials) -> Self {
        let mut command = child::command(&[], &[endpoint], credentials);
        if endpoint.starts_with("http://") {
            // An earlier `ekd env` may have named certificates that no longer exist.
            for name in TLS_VARIABLES {
                command.env_remove(name);
            }
        }
        let text = |text: &OsStr| text.to_string_lossy().into_owned();
        // The shell needs its seed for the next `ekd start`.
        let changes = command.get_envs().filter(|(name, _)| *name != own_variables::SEED);
        Self(changes.map(|(name, value)| (text(name), value.map(text))).collect())
    }

    pub(super) fn render(&self, syntax: Syntax) -> Result<String, Error> {
        let (mut removals, mut assignments) = (String::new(), String::new());
        for (name, value) in self.0.iter().filter(|(name, _)| is_client_variable(name)) {
            match (syntax, value) {
                (Syntax::Sh, None) => removals += &format!("unset {name};\n"),
                (Syntax::Fish, None) => removals += &format!("set -eg {name};\n"),
                (Syntax::Plain, None) => {}
                (Syntax::Sh, Some(value)) => {
                    assignments += &format!("export {name}={};\n", quote(value));
                }
                (Syntax::Fish, Some(value)) => {
                    let value = value.replace('\\', r"\\").replace('\'', r"\'");
                    assignments += &format!("set -gx {name} '{value}';\n");
                }
                (Syntax::Plain, Some(value)) if value.contains(['\n', '\r']) => {
                    return Err(Error::LineBreak(name.clone()));
                }
                (Syntax::Plain, Some(value)) => assignments += &format!("{name}={value}\n"),
            }
        }
        // In fish, removing an unset variable fails, and an assignment keeps that status.
        let end = if syntax == Syntax::Fish { "true;\n" } else { "" };
        Ok(format!("{removals}{assignments}{end}"))
    }
}

/// The names come from a file, and a shell evaluates them.
fn is_client_variable(name: &str) -> bool {
    (name.starts_with("ETCD") || name.starts_with("EKD_"))
        && name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
}

/// Returns text that empties the endpoints and then fails, because `eval` hides our exit code.
pub(super) fn render_failure(syntax: Syntax) -> String {
    let text = Variables::new("", &Credentials::default()).render(syntax).unwrap_or_default();
    if syntax == Syntax::Plain { text } else { text + "false\n" }
}
