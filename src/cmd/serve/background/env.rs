//! The variables that `ekd env` sets, saves and restores.

use std::collections::BTreeMap;
use std::ffi::OsString;

use serde::{Deserialize, Serialize};

use super::error::Error;
use super::script::{Script, Syntax};
use crate::cmd::config;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::local_server::{
    self, CREDENTIAL_VARIABLES, ENDPOINT_VARIABLES, ENDPOINTS, LocalServer, MARKER, SAVED_PREFIX,
    TLS_VARIABLES,
};
use crate::cmd::serve::child::{self, ADDRESS_VARIABLES, Changes};
use crate::cmd::serve::credentials::Credentials;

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
            // Each of these makes a client use TLS on a `unix://` endpoint.
            changes.extend(Flag::TLS.map(|flag| (flag.variable(), None)));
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

    /// Rewrites the values that name files.
    pub(super) fn map_paths(&mut self, map: impl Fn(&str) -> String) {
        for (name, value) in &mut self.0 {
            let name = name.as_str();
            if TLS_VARIABLES.contains(&name) || ENDPOINT_VARIABLES.contains(&name) {
                *value = value.as_deref().map(&map);
            }
        }
    }

    /// Returns the text that points this shell at the server.
    pub(super) fn render(self, syntax: Syntax) -> Result<String, Error> {
        Ok(self.script(syntax)?.finish(true))
    }

    fn script(mut self, syntax: Syntax) -> Result<Script, Error> {
        let endpoints = self.0.get(ENDPOINTS).cloned().flatten().unwrap_or_default();
        let change = |name: &str| Some(self.0.get(name)?.as_ref().map(OsString::from));
        let marker = local_server::marker_after(&endpoints, change);
        self.0.insert(MARKER.to_owned(), marker);

        let shell = LocalServer::from_environment();
        let is_users = |name: &str| {
            name.starts_with("ETCD") && config::variable(name).is_some() && !shell.has_set(name)
        };
        let mut script = Script::new(syntax);
        self.0.retain(|name, _| is_client_variable(name));
        for name in self.0.keys().filter(|name| is_users(name)) {
            script.copy(name, &format!("{SAVED_PREFIX}{name}"));
        }
        for (name, _) in self.0.iter().filter(|(_, value)| value.is_none()) {
            script.remove(name);
        }
        for (name, value) in &self.0 {
            value.as_ref().map_or(Ok(()), |value| script.set(name, value))?;
        }
        Ok(script)
    }
}

/// The names come from a file or from the environment, and a shell evaluates them.
fn is_client_variable(name: &str) -> bool {
    (name.starts_with("ETCD") || name.starts_with("EKD_"))
        && name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
}

/// Returns the text of `ekd env --unset`. It keeps a value that the user has set since `ekd env`.
pub(super) fn render_undo(syntax: Syntax) -> String {
    let shell = LocalServer::from_environment();
    let is_free = |name: &str| shell.has_set(name) || config::variable(name).is_none();
    let mut script = Script::new(syntax);
    let shared = ENDPOINT_VARIABLES.into_iter().chain(CREDENTIAL_VARIABLES);
    for name in shared.filter(|name| is_free(name)).chain(ADDRESS_VARIABLES).chain([MARKER]) {
        script.remove(name);
    }
    let names = config::whole_environment().filter_map(|(name, _)| name.into_string().ok());
    for saved in names {
        let Some(name) = saved.strip_prefix(SAVED_PREFIX).filter(|it| is_client_variable(it))
        else {
            continue;
        };
        if is_free(name) && config::variable(&saved).is_some() {
            script.copy(&saved, name);
        }
        script.remove(&saved);
    }
    script.finish(true)
}

/// Returns text that sets an endpoint named `reason` and then fails, because `eval` hides our exit
/// code.
pub(super) fn render_failure(syntax: Syntax, reason: &str) -> String {
    let script = Variables::unreachable(reason).script(syntax);
    script.map(|script| script.finish(false)).unwrap_or_default()
}
