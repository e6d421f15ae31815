//! The flags and the variables of a command, and the rules by which a variable is dropped.

use super::layer::Layer;
use super::sources::FlagSource;
use crate::cmd::Error;
use crate::cmd::config::contexts::{ClusterContext, ContextError};
use crate::cmd::config::flag::Flag;
use crate::cmd::config::local_server::LocalServer;
use crate::cmd::config::variables::FlagVariables;
use crate::cmd::parser::Inherited;

/// The selectors of which a command can have only one. `--kube-context` belongs to `--pod`.
const TARGETS: [Flag; 4] = [Flag::Endpoints, Flag::DiscoverySrv, Flag::Container, Flag::Pod];

/// The selectors that look an address up.
const INDIRECT_TARGETS: [Flag; 3] = [Flag::DiscoverySrv, Flag::Container, Flag::Pod];

#[derive(Debug)]
pub(super) struct Inputs {
    pub(super) line: Layer,
    /// The variables that still apply. None of them has its flag on the line.
    pub(super) variables: Layer,
    local: LocalServer,
}

impl Inputs {
    pub(super) fn new(line: &Inherited, variables: FlagVariables) -> Self {
        let FlagVariables { given, local, .. } = variables;
        let source = |flag: Flag| {
            if local.has_set(flag.variable()) {
                FlagSource::LocalServer
            } else {
                FlagSource::Variable
            }
        };
        let variables = Layer::new(&given, source);
        Self { line: Layer::new(&line.given, |_| FlagSource::Flag), variables, local }
    }

    pub(super) fn has(&self, flag: Flag) -> bool {
        self.line.has(flag) || self.variables.has(flag)
    }

    pub(super) fn merged(&self) -> Layer {
        self.line.clone().or(self.variables.clone())
    }

    /// Leaves only one way to select the cluster, and returns a note for each variable that it drops.
    pub(super) fn choose_target(&mut self) -> Result<Vec<String>, Error> {
        let mut notes = Vec::new();
        if ![Flag::Container, Flag::Pod, Flag::KubeContext].into_iter().any(|it| self.has(it)) {
            return Ok(notes);
        }
        if let Some(typed) = TARGETS.into_iter().find(|flag| self.line.has(*flag)) {
            for flag in Flag::SELECTORS {
                let applies = (typed, flag) == (Flag::Pod, Flag::KubeContext);
                if !applies && self.variables.remove(flag) {
                    notes.push(format!("{typed} overrides the environment variable for {flag}"));
                }
            }
        }
        match Vec::from_iter(TARGETS.into_iter().filter(|flag| self.has(*flag)))[..] {
            [one, .., other @ (Flag::Container | Flag::Pod)] => {
                Err(Error::usage(format!("{one} and {other} cannot be used together")))
            }
            _ => Ok(notes),
        }
    }

    /// Drops the variables that select a cluster. Returns the flags of those that differ from `context`.
    pub(super) fn replace_target(
        &mut self,
        name: &str,
        context: &ClusterContext,
    ) -> Result<Vec<Flag>, ContextError> {
        let mut replaced = Vec::new();
        if context.selects_cluster() {
            for flag in Flag::SELECTORS {
                if !self.line.texts(flag).iter().all(|value| context.has_target(flag, value)) {
                    return Err(ContextError::ClusterConflict { context: name.to_owned(), flag });
                }
            }
            replaced.extend(Flag::SELECTORS);
        }
        if self.line.context_name().is_some() && context.discovery_srv_name.is_some() {
            replaced.push(Flag::DiscoverySrvName);
        }
        replaced.retain(|flag| {
            let is_same =
                self.variables.texts(*flag).iter().all(|it| context.has_target(*flag, it));
            self.variables.remove(*flag) && !is_same
        });
        Ok(replaced)
    }

    /// Drops the credentials that `ekd` has set, unless the command can be meant for their server.
    pub(super) fn drop_local_credentials(&mut self, context: Option<&ClusterContext>) {
        let context = context.filter(|context| context.selects_cluster());
        // Any `--endpoints` keeps them, because it may name a proxy in a test.
        let is_elsewhere = INDIRECT_TARGETS.into_iter().any(|flag| self.has(flag))
            || context.is_some_and(|context| !self.leads_to_local_server(context));
        if is_elsewhere {
            // Remove the local server's variables, but keep its endpoint, so that nothing falls
            // back to the default port.
            let stays =
                |flag: Flag| flag == Flag::Endpoints || !self.local.has_set(flag.variable());
            self.variables.retain(stays);
        } else if context.is_some() {
            self.variables.retain(|flag| !self.local.has_inherited(flag.variable()));
        }
    }

    fn leads_to_local_server(&self, context: &ClusterContext) -> bool {
        if context.discovery_srv.is_some() || context.workload().is_some() {
            return false;
        }
        // `--endpoints` can choose among the context's endpoints.
        let typed = self.line.texts(Flag::Endpoints);
        let endpoints = if typed.is_empty() { &context.endpoints } else { &typed };
        endpoints.iter().all(|endpoint| self.local.is_at(endpoint, context.has_tls()))
    }
}
