//! Decides which flags, variables and saved context make up a connection.
//!
//! A flag overrides its variable, and a variable overrides a context. Three more rules keep
//! credentials with their cluster:
//!
//! - `--context` on the command line overrides variables that select a cluster. It conflicts
//!   with flags that select one, unless they list only the context's own endpoints.
//! - Any other context is ignored if a flag or variable selects a cluster.
//! - The credentials that `ekd` has set follow `--endpoints`. They do not go to a container, a Pod,
//!   a discovered cluster, or the context of another server.
//!
//! The snapshots of `tests` show the result of each combination.

mod guard;
mod inputs;
mod layer;
mod password;
mod selection;
mod sources;
#[cfg(test)]
mod tests;

use super::contexts::{ClusterContext, ContextError, SavedContexts};
use super::flag::Flag;
use super::variables::FlagVariables;
use crate::base::container::WorkloadOrigin;
use crate::base::text::and_list;
use crate::cmd::Error;
use crate::cmd::parser::Inherited;
use guard::ContextGuard;
use inputs::Inputs;
use layer::Layer;
use password::PendingPassword;
use selection::ContextSelection;
use sources::FlagSource;
pub(crate) use sources::{ConnectionSetting, FlagSources};

/// The result of [`resolve`].
#[derive(Debug, Default)]
pub(crate) struct ResolvedConnection {
    /// The merged flags. `--context` names the context that was applied, if any.
    pub(crate) flags: Inherited,
    pub(crate) sources: FlagSources,
    pub(crate) password: Option<PendingPassword>,
    /// One note for each variable that another variable overrides.
    pub(crate) notes: Vec<String>,
    /// One note for each variable that a flag overrides.
    pub(crate) overrides: Vec<String>,
    /// The name of the context that was applied.
    pub(crate) context: Option<String>,
    /// The variables that replace a login or a TLS setting of that context.
    pub(crate) overriding_variables: Vec<&'static str>,
    pub(crate) guard: ContextGuard,
    pub(crate) origin: WorkloadOrigin,
}

/// Resolves a connection from its arguments alone.
///
/// A failure in `saved` counts only if the command needs a context.
pub(crate) fn resolve(
    line: &Inherited,
    variables: FlagVariables,
    saved: Result<SavedContexts, ContextError>,
) -> Result<ResolvedConnection, Error> {
    // The output flags take part in no rule.
    let mut flags = line.clone();
    flags.given.retain(|given| given.name != Flag::Context.name());
    flags
        .given
        .extend(variables.given.iter().filter(|it| Flag::named(&it.name).is_none()).cloned());

    let mut inputs = Inputs::new(line, variables);
    let mut overrides = inputs.choose_target()?;
    let mut notes = Vec::new();
    let selection = selection::select(&inputs, saved).map_err(Error::usage)?;
    let mut replaced = Vec::new();
    match &selection {
        ContextSelection::Applied(name, context) => {
            replaced = inputs.replace_target(name, context).map_err(Error::usage)?;
            inputs.drop_local_credentials(Some(context));
        }
        ContextSelection::Overridden(flag, _) => {
            inputs.drop_local_credentials(None);
            if let Some(name) = inputs.variables.context_name() {
                if inputs.line.has(*flag) {
                    overrides.push(format!("{flag} overrides context {name}"));
                } else {
                    notes.push(format!("{} overrides context {name}", flag.variable()));
                }
            }
        }
        ContextSelection::None => {}
    }
    let password = password::choose_file(&mut inputs, &mut notes)?;
    let mut given = inputs.merged();
    given.remove(Flag::Context);

    let connection =
        ResolvedConnection { flags, password, notes, overrides, ..ResolvedConnection::default() };
    match selection {
        ContextSelection::Applied(name, context) => connection
            .noting_replaced(&name, &replaced, &given.sources())
            .with_context(given, name, context)
            .map_err(Error::usage),
        ContextSelection::Overridden(_, Some((name, context))) => {
            let guard = ContextGuard::of_overridden(&name, &context, &given);
            Ok(ResolvedConnection { guard, ..connection.with(given) })
        }
        ContextSelection::Overridden(_, None) | ContextSelection::None => {
            Ok(connection.with(given))
        }
    }
}

/// Resolves a connection that has only the settings of `context`. `known` declares the flags.
pub(crate) fn resolve_alone(
    context: &ClusterContext,
    known: &Inherited,
) -> Result<ResolvedConnection, ContextError> {
    let mut connection =
        ResolvedConnection { flags: known.clone(), ..ResolvedConnection::default() };
    connection.flags.given.clear();
    connection.with_context(Layer::default(), String::new(), context.clone())
}

/// Fails if `line` selects a cluster in two ways.
pub(crate) fn check_target(line: &Inherited) -> Result<(), Error> {
    Inputs::new(line, FlagVariables::default()).choose_target().map(drop)
}

/// Returns the last value of `--context` among `flags`, which can be empty.
pub(crate) fn context_value(flags: &Inherited) -> Option<String> {
    Layer::new(&flags.given, |_| FlagSource::Flag).texts(Flag::Context).pop()
}

impl ResolvedConnection {
    fn with(mut self, settings: Layer) -> Self {
        self.sources = settings.sources();
        self.flags.given.extend(settings.into_implicit());
        self
    }

    /// The note also names the credentials that remain, because they may be for the other cluster.
    fn noting_replaced(mut self, name: &str, replaced: &[Flag], given: &FlagSources) -> Self {
        let variables = Vec::from_iter(given.credentials_in_variables().map(Flag::variable));
        let remaining = match &variables[..] {
            [] => String::new(),
            variables => format!(", but not {}", and_list(variables)),
        };
        self.overrides.extend(replaced.iter().map(|flag| {
            format!("context {name} overrides the environment variable for {flag}{remaining}")
        }));
        self
    }

    /// Completes `given` with the settings of `context`.
    fn with_context(
        mut self,
        given: Layer,
        name: String,
        context: ClusterContext,
    ) -> Result<Self, ContextError> {
        let sources = given.sources();
        let overriding = sources.credentials_in_variables().filter(|flag| context.saves(*flag));
        self.overriding_variables = overriding.map(Flag::variable).collect();
        self.guard = ContextGuard::of_applied(&name, &context);
        let runtime = context.engine.clone().or(context.api_server.clone());
        self.origin = WorkloadOrigin { runtime, deployment: context.deployment.clone() };
        self.context = Some(name.clone());

        let saved = context_layer(&name, &context, &given, &self.flags)?;
        if saved.has(Flag::User) && self.password.is_none() && !given.has(Flag::Password) {
            self.password = Some(PendingPassword::Context { name, context: Box::new(context) });
        }
        Ok(self.with(given.or(saved)))
    }
}

/// Parses the settings of `context` that `given` leaves open. `known` declares the flags.
fn context_layer(
    name: &str,
    context: &ClusterContext,
    given: &Layer,
    known: &Inherited,
) -> Result<Layer, ContextError> {
    // A context's login applies as a whole or not at all.
    let has_login = given.has(Flag::User) || given.has(Flag::AuthJwtToken);
    let is_open = |flag: Flag| match flag {
        Flag::User | Flag::AuthJwtToken => !has_login,
        _ => !given.has(flag),
    };
    let mut parsed = known.clone();
    parsed.given.clear();
    let settings = context.flag_values().into_iter().chain([(Flag::Context, name.to_owned())]);
    for (flag, value) in settings.filter(|(flag, _)| is_open(*flag)) {
        if let Err(reason) = parsed.set(flag.name(), value.as_bytes()) {
            return Err(ContextError::BadValue { context: name.to_owned(), flag, reason });
        }
    }
    Ok(Layer::new(&parsed.given, |_| FlagSource::Context(name.to_owned())))
}
