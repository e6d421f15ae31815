//! Decides which flags, variables and saved context make up a connection.
//!
//! A flag overrides its variable, and a variable overrides a context. Three more rules keep
//! credentials with their cluster:
//!
//! - `--context` on the command line overrides variables that select a cluster. It conflicts
//!   with flags that select one, unless they list only the context's own endpoints.
//! - Any other context is ignored if a flag or variable selects a cluster.
//! - A context does not get the credentials that `ekd` has set for another server.
//!
//! The snapshot of `tests::precedence` shows the result of every combination.

mod password;
mod sources;
#[cfg(test)]
mod tests;

use std::ffi::OsString;

use super::contexts::{CLUSTER_FLAGS, ClusterContext, ContextError, SavedContexts};
use super::local_server::LocalServer;
use super::variable_of;
use crate::client::members::same_address;
use crate::cmd::Error;
use crate::cmd::parser::Inherited;
use crate::container::Origin;
use crate::text::and_list;
use password::PendingPassword;
use sources::Source;
pub(crate) use sources::{Setting, Sources};

/// The result of [`resolve`].
#[derive(Debug, Default)]
pub(crate) struct Connection {
    /// The merged flags. `--context` names the context that was applied, if any.
    pub(crate) flags: Inherited,
    pub(crate) sources: Sources,
    pub(crate) password: Option<PendingPassword>,
    /// One note for each variable or context that is ignored.
    pub(crate) notes: Vec<String>,
    /// The name of the context that was applied.
    pub(crate) context: Option<String>,
    /// The variables that replace a login or a TLS setting of that context.
    pub(crate) overriding_variables: Vec<String>,
    /// The name of the read-only context that guards the command.
    pub(crate) read_only: Option<String>,
    /// An overridden read-only context and its container. Only the engine knows whether
    /// `--container` is another name for that container.
    pub(crate) guarded_container: Option<(String, String)>,
    pub(crate) origin: Origin,
}

/// Resolves a connection from its arguments alone.
///
/// `line` has the flags of the command line, and `flags` also has those of the variables. A failure
/// in `saved` counts only if the command needs a context.
pub(crate) fn resolve(
    line: &Inherited,
    flags: Inherited,
    local: &LocalServer,
    saved: Result<SavedContexts, ContextError>,
) -> Result<Connection, Error> {
    let mut connection = Connection { flags, ..Connection::default() };
    connection.notes = choose_target(&mut connection.flags, line)?;

    let selected = connection.select_context(line, saved).map_err(Error::usage)?;
    let mut replaced = Vec::new();
    if let Some((name, context)) = &selected {
        replaced = connection.replace_target(name, context, line).map_err(Error::usage)?;
        let is_elsewhere = leads_elsewhere(context, line, local);
        let is_misplaced = |variable: &str| match local.has_inherited(variable) {
            true => context.selects_cluster(),
            false => is_elsewhere && local.has_set(variable),
        };
        let stays = |flag: &str| line.is_given(flag) || !is_misplaced(&variable_of(flag));
        connection.flags.given.retain(|given| stays(&given.name));
    }
    connection.password =
        password::choose_file(&mut connection.flags, line, &mut connection.notes)?;

    for given in &connection.flags.given {
        let source = match &given.name {
            flag if line.is_given(flag) => Source::Flag,
            flag if local.has_set(&variable_of(flag)) => Source::LocalServer,
            _ => Source::Variable,
        };
        connection.sources.0.insert(given.name.clone(), source);
    }
    if let Some((name, context)) = selected {
        connection.note_replaced(&name, &replaced);
        connection.apply_context(name, context).map_err(Error::usage)?;
    }
    Ok(connection)
}

/// Resolves a connection that has only the settings of `context`. `known` declares the flags.
pub(crate) fn resolve_alone(
    context: &ClusterContext,
    known: &Inherited,
) -> Result<Connection, ContextError> {
    let mut connection = Connection { flags: known.clone(), ..Connection::default() };
    connection.flags.given.clear();
    connection.apply_context(String::new(), context.clone())?;
    Ok(connection)
}

impl Connection {
    /// Returns the context that applies. One that is overridden can still guard the command.
    fn select_context(
        &mut self,
        line: &Inherited,
        saved: Result<SavedContexts, ContextError>,
    ) -> Result<Option<(String, ClusterContext)>, ContextError> {
        let named = context_name(&self.flags);
        remove(&mut self.flags, "context");
        let chosen = saved.and_then(|saved| {
            let chosen = saved.contexts.chosen(named.as_deref(), &saved.file)?;
            Ok(chosen.map(|(name, context)| (name.to_owned(), context.clone())))
        });
        if context_name(line).is_none()
            && let Some(flag) = CLUSTER_FLAGS.iter().find(|flag| self.flags.is_given(flag))
        {
            self.notes.extend(named.map(|name| format!("--{flag} overrides context {name}")));
            // The command does not use that context, so a file that cannot be read is no error.
            if let Ok(Some((name, context))) = chosen {
                self.keep_guard(name, &context);
            }
            return Ok(None);
        }
        match chosen {
            // A missing home directory is an error only if a context was requested.
            Err(ContextError::NoConfigDir) if named.is_none() => Ok(None),
            chosen => chosen,
        }
    }

    /// Keeps the guard of an overridden read-only context, if the flags name its target.
    fn keep_guard(&mut self, name: String, context: &ClusterContext) {
        if context.read_only != Some(true) {
            return;
        }
        let flags = &self.flags;
        let is_own = |url: &String| context.endpoints.iter().any(|own| same_address(own, url));
        let has_own_kube_context =
            values(flags, "kube-context").iter().all(|it| context.has_target("kube-context", it));
        // A Pod without a namespace or a kubectl context may be the saved one.
        let is_own_pod = |pod: &String| {
            let Some((namespace, own)) = context.pod.as_ref().and_then(|it| it.split_once('/'))
            else {
                return context.pod.as_ref() == Some(pod);
            };
            let (typed, name) = pod.split_once('/').unwrap_or((namespace, pod));
            // The Pods of a Deployment are named DEPLOYMENT-HASH-SUFFIX.
            let deployment = name.rsplitn(3, '-').nth(2);
            let is_same_deployment =
                deployment.is_some() && deployment == context.deployment.as_deref();
            typed == namespace && (name == own || is_same_deployment) && has_own_kube_context
        };
        let is_named = values(flags, "endpoints").iter().any(is_own)
            || values(flags, "pod").iter().any(is_own_pod);
        self.guarded_container = context.container.clone().map(|it| (name.clone(), it));
        self.read_only = is_named.then_some(name);
    }

    /// Removes the variables that select another cluster than `context`, and returns their flags.
    fn replace_target(
        &mut self,
        name: &str,
        context: &ClusterContext,
        line: &Inherited,
    ) -> Result<Vec<&'static str>, ContextError> {
        let mut replaced = Vec::new();
        if context.selects_cluster() {
            let is_own = |flag| values(line, flag).iter().all(|it| context.has_target(flag, it));
            if let Some(flag) = CLUSTER_FLAGS.into_iter().find(|it| !is_own(it)) {
                return Err(ContextError::ClusterConflict { context: name.to_owned(), flag });
            }
            replaced.extend(CLUSTER_FLAGS);
        }
        if context_name(line).is_some() && context.discovery_srv_name.is_some() {
            replaced.push("discovery-srv-name");
        }
        replaced.retain(|flag| self.flags.is_given(flag) && !line.is_given(flag));
        replaced.iter().for_each(|flag| remove(&mut self.flags, flag));
        Ok(replaced)
    }

    /// The note also names the credentials that remain, because they may be for the other cluster.
    fn note_replaced(&mut self, name: &str, replaced: &[&str]) {
        let remaining = match &self.sources.credential_variables()[..] {
            [] => String::new(),
            variables => format!(", but not {}", and_list(variables)),
        };
        self.notes.extend(replaced.iter().map(|flag| {
            format!("context {name} overrides the environment variable for --{flag}{remaining}")
        }));
    }

    /// Sets the flags that are still unset. A context's login applies as a whole or not at all.
    fn apply_context(&mut self, name: String, context: ClusterContext) -> Result<(), ContextError> {
        let mut settings = context.flag_values();
        self.overriding_variables = self.variables_that_override(&context);
        if self.flags.is_given("user") || self.flags.is_given("auth-jwt-token") {
            settings.retain(|(flag, _)| flag != "user" && flag != "auth-jwt-token");
        }
        settings.push(("context".to_owned(), name.clone()));
        settings.retain(|(flag, _)| !self.flags.is_given(flag));
        let supplies_user = settings.iter().any(|(flag, _)| flag == "user");
        for (flag, value) in settings {
            if let Err(reason) = self.flags.set(&flag, value.as_bytes()) {
                return Err(ContextError::BadValue { context: name, flag, reason });
            }
            self.sources.0.insert(flag, Source::Context(name.clone()));
        }
        self.context = Some(name.clone());
        self.read_only = (context.read_only == Some(true)).then(|| name.clone());
        let runtime = context.engine.clone().or(context.api_server.clone());
        self.origin = Origin { runtime, deployment: context.deployment.clone() };
        if supplies_user && self.password.is_none() && !self.flags.is_given("password") {
            self.password = Some(PendingPassword::Context { name, context: Box::new(context) });
        }
        Ok(())
    }

    fn variables_that_override(&self, context: &ClusterContext) -> Vec<String> {
        let saved = context.settings();
        let is_saved = |flag: &str| match flag {
            "user" | "auth-jwt-token" => context.user.is_some() || context.auth_jwt_token.is_some(),
            "password" | "password-file" => saved.keys().any(|key| key.starts_with("password")),
            _ => saved.contains_key(flag),
        };
        let flags = [Setting::Login, Setting::Tls].into_iter().flat_map(Setting::flags);
        let flags = flags.filter(|flag| is_saved(flag) && self.sources.is_variable(flag));
        flags.map(|flag| variable_of(flag)).collect()
    }
}

/// Returns whether `context` can lead to another server than the one that `ekd` has set up.
fn leads_elsewhere(context: &ClusterContext, line: &Inherited, local: &LocalServer) -> bool {
    if context.discovery_srv.is_some() || context.workload().is_some() {
        return true;
    }
    // `--endpoints` can choose among the context's endpoints.
    let typed = values(line, "endpoints");
    let endpoints = if typed.is_empty() { &context.endpoints } else { &typed };
    let has_tls = context.cacert.is_some()
        || context.cert.is_some()
        || context.insecure_skip_tls_verify == Some(true)
        || context.insecure_transport == Some(false);
    context.selects_cluster() && !endpoints.iter().all(|endpoint| local.is_at(endpoint, has_tls))
}

/// Leaves only one way to select the cluster, and returns a note for each variable that it removes.
pub(crate) fn choose_target(flags: &mut Inherited, line: &Inherited) -> Result<Vec<String>, Error> {
    let mut notes = Vec::new();
    if !["container", "pod", "kube-context"].iter().any(|flag| flags.is_given(flag)) {
        return Ok(notes);
    }
    let targets = || CLUSTER_FLAGS.into_iter().filter(|flag| *flag != "kube-context");
    if let Some(typed) = targets().find(|flag| line.is_given(flag)) {
        for flag in CLUSTER_FLAGS {
            let applies = line.is_given(flag) || (typed, flag) == ("pod", "kube-context");
            if flags.is_given(flag) && !applies {
                remove(flags, flag);
                notes.push(format!("--{typed} overrides the environment variable for --{flag}"));
            }
        }
    }
    match targets().filter(|flag| flags.is_given(flag)).collect::<Vec<_>>()[..] {
        [one, .., other @ ("container" | "pod")] => {
            Err(Error::usage(format!("--{one} and --{other} cannot be used together")))
        }
        _ => Ok(notes),
    }
}

pub(crate) fn values(flags: &Inherited, flag: &str) -> Vec<String> {
    let given = flags.given.iter().filter(|given| given.name == flag);
    let text = |value: &OsString| value.to_string_lossy().into_owned();
    given.flat_map(|given| given.values.iter().map(text)).collect()
}

pub(crate) fn context_name(flags: &Inherited) -> Option<String> {
    values(flags, "context").pop().filter(|name| !name.is_empty())
}

fn remove(flags: &mut Inherited, flag: &str) {
    flags.given.retain(|given| given.name != flag);
}
