//! The variables of `ekd env`, and their syntax in each shell.

use std::collections::BTreeMap;
use std::ffi::OsString;

use serde::{Deserialize, Serialize};

use super::error::Error;
use crate::cmd::config;
use crate::cmd::config::local_server::{
    self, CREDENTIAL_VARIABLES, ENDPOINT_VARIABLES, ENDPOINTS, LocalServer, MARKER,
};
use crate::cmd::serve::child::{self, ADDRESS_VARIABLES, Changes};
use crate::cmd::serve::credentials::{Credentials, SERVER_NAME_VARIABLE};
use crate::cmd::serve::settings::TLS_VARIABLES;
use crate::text::shell::quote;

/// Each of these makes a client use TLS on a `unix://` endpoint.
const TLS_SWITCHES: [&str; 3] =
    [SERVER_NAME_VARIABLE, "ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "ETCDCTL_INSECURE_TRANSPORT"];

/// fish has `export`, but not `unset`. With this line, it also runs the text for sh.
const UNSET_FOR_FISH: &str = "type unset >/dev/null 2>&1 || alias unset='set -eg';\n";

/// In fish, removing an unset variable fails, and an assignment keeps that status.
const SUCCESS: &str = "true;\n";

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
    fn of(changes: Changes) -> Self {
        let text = |text: OsString| text.to_string_lossy().into_owned();
        Self(changes.into_iter().map(|(name, value)| (name.to_owned(), value.map(text))).collect())
    }

    /// Takes the variables that `ekd run` would give its command.
    pub(super) fn new(endpoint: &str, credentials: &Credentials) -> Self {
        let mut changes = child::variables(&[endpoint], credentials);
        if endpoint.starts_with("http://") || endpoint.starts_with("unix://") {
            changes.extend(TLS_VARIABLES.into_iter().chain(TLS_SWITCHES).map(|name| (name, None)));
        }
        Self::of(changes)
    }

    /// Points every client at an address that cannot connect. An empty or a missing variable would
    /// mean the client's default, which is another server.
    fn unreachable(reason: &str) -> Self {
        let endpoint = format!("unix:///ekd-env-failed/{reason}");
        let mut changes = child::variables(&[&endpoint], &Credentials::default());
        let address = ["ekd-env-failed.invalid", "0"].map(|value| Some(value.into()));
        changes.extend(ADDRESS_VARIABLES.into_iter().zip(address));
        Self::of(changes)
    }

    /// Removes what `ekd env` sets, apart from the variables that now have a value of the user's.
    fn undoing(shell: &LocalServer) -> Self {
        let shared = ENDPOINT_VARIABLES.into_iter().chain(CREDENTIAL_VARIABLES);
        let shared = shared.filter(|name| shell.has_set(name) || !config::is_set(name));
        let names = shared.chain(ADDRESS_VARIABLES).chain([MARKER]);
        Self(names.map(|name| (name.to_owned(), None)).collect())
    }

    /// Rewrites the values that name files.
    pub(super) fn map_paths(&mut self, map: impl Fn(&str) -> String) {
        for (name, value) in &mut self.0 {
            let name = name.as_str();
            if TLS_VARIABLES.contains(&name) || ENDPOINT_VARIABLES.contains(&name) {
                *value = value.as_deref().map(&map);
            }
        }
    }

    /// Returns the text that points this shell at the server, and away from any earlier one.
    pub(super) fn render_for_shell(mut self, syntax: Syntax) -> Result<String, Error> {
        for name in LocalServer::from_environment().credentials() {
            self.0.entry(name.to_owned()).or_default();
        }
        // The recorded marker is outdated if the files have moved, and 0.9.0 records none.
        let value_of = |name: &str| self.0.get(name).cloned().flatten();
        let endpoints = value_of(ENDPOINTS).unwrap_or_default();
        let marker = local_server::marker(&endpoints, |name| value_of(name).map(OsString::from));
        self.0.insert(MARKER.to_owned(), marker);
        self.render(syntax)
    }

    fn render(&self, syntax: Syntax) -> Result<String, Error> {
        let (mut removals, mut assignments) = (String::new(), String::new());
        for (name, value) in self.0.iter().filter(|(name, _)| is_client_variable(name)) {
            match (syntax, value) {
                (Syntax::Sh, None) => removals += &format!("unset {name};\n"),
                (Syntax::Fish, None) => removals += &format!("set -eg {name};\n"),
                // This form cannot remove a variable, but clients ignore an empty one.
                (Syntax::Plain, None) if config::variable(name).is_some() => {
                    removals += &format!("{name}=\n");
                }
                (Syntax::Plain, None) => {}
                (Syntax::Sh, Some(value)) => {
                    // Outside quotes, sh and fish read a backslash in the same way.
                    let value = Vec::from_iter(value.split('\\').map(quote)).join(r"\\");
                    assignments += &format!("export {name}={value};\n");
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
        Ok(match syntax {
            Syntax::Sh => format!("{UNSET_FOR_FISH}{removals}{assignments}{SUCCESS}"),
            Syntax::Fish => format!("{removals}{assignments}{SUCCESS}"),
            Syntax::Plain => format!("{removals}{assignments}"),
        })
    }
}

/// The names come from a file, and a shell evaluates them.
fn is_client_variable(name: &str) -> bool {
    (name.starts_with("ETCD") || name.starts_with("EKD_"))
        && name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
}

/// Returns the text of `ekd env --unset`.
pub(super) fn render_undo(syntax: Syntax) -> Result<String, Error> {
    Variables::undoing(&LocalServer::from_environment()).render(syntax)
}

/// Returns text that sets an endpoint named `reason` and then fails, because `eval` hides our exit
/// code.
pub(super) fn render_failure(syntax: Syntax, reason: &str) -> String {
    let text = Variables::unreachable(reason).render_for_shell(syntax).unwrap_or_default();
    match text.strip_suffix(SUCCESS) {
        Some(commands) => format!("{commands}false\n"),
        None => text,
    }
}
