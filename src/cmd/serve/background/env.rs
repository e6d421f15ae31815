//! The variables that `ekd env` sets and saves.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::error::Error;
use super::script::{Script, Syntax};
use crate::cmd::config;
use crate::cmd::config::env_history::{
    EnvCall, LAST_CALL, is_client_variable, saved_name, saved_variables,
};
use crate::cmd::config::flag::Flag;
use crate::cmd::config::local_server::{
    self, CREDENTIAL_VARIABLES, ENDPOINT_VARIABLES, ENDPOINTS, LocalServer, MARKER, TLS_VARIABLES,
};
use crate::cmd::serve::child::{self, ADDRESS_VARIABLES, Changes};
use crate::cmd::serve::credentials::Credentials;

/// How many calls keep their saved variables, besides the first. An environment has a size limit,
/// and a script can switch between two servers without an end.
const MAX_SAVED_CALLS: u32 = 32;

/// The start of an endpoint that cannot connect. The rest says why it was set.
pub(super) const UNREACHABLE: &str = "unix:///ekd-env-failed/";
pub(super) const NOT_SAVED: &str = "the-earlier-target-was-not-saved";

/// A variable without a value is removed.
#[derive(PartialEq, Eq, Serialize, Deserialize)]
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
            // Unset the TLS variables, because each of them makes a client use TLS on a `unix://`
            // endpoint.
            changes.extend(Flag::TLS.map(|flag| (flag.variable(), None)));
        }
        Self::of(changes)
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_deref()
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

    /// Returns the text that points this shell at the server in `directory`.
    pub(super) fn render(self, directory: &Path, syntax: Syntax) -> Result<String, Error> {
        Ok(self.script(directory, syntax)?.finish(true))
    }

    fn script(mut self, directory: &Path, syntax: Syntax) -> Result<Script, Error> {
        let endpoint = self.0.get(ENDPOINTS).cloned().flatten().unwrap_or_default();
        let change = |name: &str| Some(self.0.get(name)?.as_ref().map(OsString::from));
        let marker = local_server::marker_after(&endpoint, change);
        self.0.insert(MARKER.to_owned(), marker);
        self.0.retain(|name, _| is_client_variable(name));

        let mut script = Script::new(syntax);
        let call = self.save(&mut script, canonical(directory))?;
        self.0.insert(LAST_CALL.to_owned(), Some(call.encode(&endpoint)));
        for (name, _) in self.0.iter().filter(|(_, value)| value.is_none()) {
            script.remove(name);
        }
        for (name, value) in &self.0 {
            value.as_ref().map_or(Ok(()), |value| script.set(name, value))?;
        }
        Ok(script)
    }

    /// Saves the variables that an undo must restore, and returns the call that it will undo.
    fn save(&self, script: &mut Script, directory: PathBuf) -> Result<EnvCall, Error> {
        let shell = LocalServer::from_environment();
        let mut names = BTreeSet::from_iter(self.0.keys().map(String::as_str));
        let (call, previous) = match EnvCall::last() {
            // A repeated call counts once, so it saves only what the user has set since.
            Some(last) if last.directory == directory => {
                let is_users = |name: &str| name.starts_with("ETCD") && !shell.has_set(name);
                names.retain(|name| is_users(name) && config::variable(name).is_some());
                let previous = last.previous();
                (last, previous)
            }
            last => {
                // The undo removes every credential of ekd, even one that this server leaves alone.
                names.extend(CREDENTIAL_VARIABLES.into_iter().filter(|name| shell.has_set(name)));
                names.insert(LAST_CALL);
                names.retain(|name| config::is_set(name));
                let depth = last.as_ref().map_or(1, |last| last.depth.saturating_add(1));
                forget(script, depth);
                if depth > MAX_SAVED_CALLS + 1 {
                    forget(script, depth - MAX_SAVED_CALLS);
                }
                (EnvCall { depth, directory }, last)
            }
        };
        let unsaved = |name: &str| if names.contains(name) { config::variable(name) } else { None };
        if script.can_copy() {
            names.iter().for_each(|name| script.copy(name, &saved_name(call.depth, name)));
        } else if selects_cluster(unsaved) {
            for (name, value) in unreachable(NOT_SAVED, previous.as_ref()) {
                script.set(&saved_name(call.depth, name), &value)?;
            }
        }
        Ok(call)
    }
}

/// Removes the variables that the call at `depth` has saved.
pub(super) fn forget(script: &mut Script, depth: u32) {
    for name in saved_variables(depth) {
        script.remove(&saved_name(depth, &name));
    }
}

/// Returns whether any of these variables leads a client to a cluster.
pub(super) fn selects_cluster(variable: impl Fn(&str) -> Option<OsString>) -> bool {
    let selectors = Flag::SELECTORS.map(Flag::variable);
    selectors.into_iter().chain(ENDPOINT_VARIABLES).any(|name| variable(name).is_some())
}

/// Returns the variables that point every client at an address that cannot connect. An empty or a
/// missing variable would mean the client's default, which is another server.
///
/// The next undo applies to `call`.
pub(super) fn unreachable(reason: &str, call: Option<&EnvCall>) -> Vec<(&'static str, String)> {
    let endpoint = format!("{UNREACHABLE}{reason}");
    let mut variables = ENDPOINT_VARIABLES.map(|name| (name, endpoint.clone())).to_vec();
    let address = ["ekd-env-failed.invalid", "0"].map(str::to_owned);
    variables.extend(ADDRESS_VARIABLES.into_iter().zip(address));
    variables.extend(call.map(|call| (LAST_CALL, call.encode(&endpoint))));
    variables
}

/// Returns one spelling of a directory, which is the same before and after its creation.
fn canonical(directory: &Path) -> PathBuf {
    let Ok(path) = std::path::absolute(directory) else { return directory.to_owned() };
    for existing in path.ancestors() {
        if let (Ok(start), Ok(rest)) = (existing.canonicalize(), path.strip_prefix(existing)) {
            return start.components().chain(rest.components()).collect();
        }
    }
    path
}

/// Returns text that sets an endpoint named `reason` and then fails, because `eval` hides our exit
/// code. `directory` is empty if it is unknown.
pub(super) fn render_failure(directory: &Path, syntax: Syntax, reason: &str) -> String {
    let mut changes = child::variables(&[], &Credentials::default());
    let values = unreachable(reason, None).into_iter();
    changes.extend(values.map(|(name, value)| (name, Some(value.into()))));
    let script = Variables::of(changes).script(directory, syntax);
    script.map(|script| script.finish(false)).unwrap_or_default()
}
