//! Guards the current context if it applies only because a variable or a flag is empty, or because
//! a variable is misspelled.
//!
//! An empty value usually comes from a failed step of a script. In both cases, the script meant
//! another cluster. The guard refuses changes. A misspelled variable names that cluster, so it also
//! stops a backup. An empty one does not, because a job's template often leaves variables empty.

use super::Setup;
use crate::client::members::same_address;
use crate::cmd::Error;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::{self, connection};
use crate::cmd::output::{single_line, warn};
use crate::cmd::parser::Inherited;
use crate::deployment::server_config::closest;

/// The flags whose variables replace the current context if they have a value.
const TARGETS: [Flag; 5] =
    [Flag::Endpoints, Flag::Context, Flag::DiscoverySrv, Flag::Container, Flag::Pod];

/// Why no cluster was selected.
enum Cause {
    EmptyFlag,
    EmptyVariable(String),
    Misspelled(String),
}

impl Cause {
    /// Returns the cause's name, and its hint.
    fn describe(&self) -> (String, &'static str) {
        match self {
            Self::EmptyFlag => {
                ("an empty --context".to_owned(), "give the flag a value, or leave it out")
            }
            Self::EmptyVariable(name) => (
                format!("an empty {name}"),
                "give the variable a value, unset it, or name a context with --context",
            ),
            Self::Misspelled(name) => (
                format!("the misspelled {name}"),
                "correct the variable's name, unset it, or name a context with --context",
            ),
        }
    }
}

/// A misspelled variable that names another cluster than the current context does.
#[derive(Debug, Clone)]
pub(super) struct FailedTarget {
    /// Names the cause and the context that applies instead.
    subject: String,
    hint: &'static str,
}

impl Setup {
    /// Fails if a backup would take the current context's cluster for the one that was meant.
    pub(crate) fn expect_intended_target(&self) -> Result<(), Error> {
        let Some(FailedTarget { subject, hint }) = &self.failed_target else { return Ok(()) };
        Err(Error::new(format!("{subject} may be the wrong cluster, so nothing was saved"))
            .hint(hint))
    }
}

/// Refuses changes through the applied `context`, unless it was named. `line` has the typed flags.
pub(super) fn guard(setup: &mut Setup, context: &str, line: &Inherited) {
    let cause = match connection::context_value(line).as_deref() {
        // The parser has warned about this flag.
        Some("") => Cause::EmptyFlag,
        Some(_) => return,
        None if config::variable(Flag::Context.variable()).is_some() => return,
        None => {
            let Some(found) = find_failed_variable(setup, context) else { return };
            found
        }
    };
    let (name, hint) = cause.describe();
    let subject = format!("with {name}, context {}", single_line(context));
    if setup.read_only.is_none() {
        setup.read_only = Some(subject.clone());
        setup.read_only_hint = Some(hint);
    }
    if let Cause::Misspelled(variable) = &cause
        && !is_empty(variable)
    {
        setup.failed_target = Some(FailedTarget { subject, hint });
    }
}

/// Warns about a variable that fails to select a cluster, and returns it.
fn find_failed_variable(setup: &Setup, context: &str) -> Option<Cause> {
    let effect = format!("reads go to the current context {}", single_line(context));
    for (name, value) in config::whole_environment() {
        let Some(name) = name.to_str() else { continue };
        if let Some(meant) = misspelled_target(name)
            && !names_own_target(meant, &value.to_string_lossy(), setup, context)
        {
            warn(format_args!("{name} is not {}; {effect}", meant.variable()));
            return Some(Cause::Misspelled(name.to_owned()));
        }
    }
    if let Some(variable) = TARGETS.into_iter().map(Flag::variable).find(|it| is_empty(it)) {
        warn(format_args!("{variable} is empty; {effect}"));
        return Some(Cause::EmptyVariable(variable.to_string()));
    }
    None
}

/// Returns whether `flag` with this value would select what the context does.
fn names_own_target(flag: Flag, value: &str, setup: &Setup, context: &str) -> bool {
    let globals = &setup.globals;
    let is_own = |url: &str| globals.endpoints.iter().any(|own| same_address(own, url.trim()));
    match flag {
        // Without endpoints of its own, a context has only the default one here.
        Flag::Endpoints => {
            setup.inherited.has(flag) && value.trim_end_matches(',').split(',').all(is_own)
        }
        Flag::Context => value == context,
        Flag::Container => globals.container.as_deref() == Some(value),
        Flag::Pod => globals.pod.as_deref() == Some(value),
        _ => !value.is_empty() && globals.discovery_srv == value,
    }
}

fn is_empty(variable: &str) -> bool {
    config::is_set(variable) && config::variable(variable).is_none()
}

/// Returns the flag whose variable `name` nearly spells. Applications have `ETCD_` variables of
/// their own, so those do not count.
fn misspelled_target(name: &str) -> Option<Flag> {
    let (tool, setting) = name.split_once('_')?;
    closest(tool, ["etcdctl", "ekctl"].into_iter())?;
    let meant = Flag::named(closest(setting, TARGETS.into_iter().map(Flag::name))?)?;
    // A name such as `ETCDCTL_ENDPOINTS_DR` keeps a second cluster at hand.
    let suffix = name.strip_prefix(meant.variable());
    if suffix.is_some_and(|suffix| suffix.is_empty() || suffix.starts_with('_')) {
        return None;
    }
    Some(meant)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_near_spellings_of_a_target_count() {
        for (name, meant) in [
            ("ETCDCTL_ENDPOINT", Some(Flag::Endpoints)),
            ("ETCDCTL_ENPOINTS", Some(Flag::Endpoints)),
            ("ETCDCTRL_ENDPOINTS", Some(Flag::Endpoints)),
            ("etcdctl_endpoints", Some(Flag::Endpoints)),
            ("EKCTL_CONTEXT", Some(Flag::Context)),
            ("ETCDCTL_PODS", Some(Flag::Pod)),
            ("ETCDCTL_ENDPOINTS", None),
            ("ETCDCTL_ENDPOINTS_DR", None),
            ("ETCDCTL_API", None),
            ("ETCDCTL_PWD", None),
            ("ETCDCTL_CERT", None),
            ("ETCDCTL_KUBE_CONTEXT", None),
            ("ETCDCTL_DISCOVERY_SRV_NAME", None),
            ("ETCD_ENDPOINT", None),
            ("KUBECTL_CONTEXT", None),
        ] {
            assert_eq!(misspelled_target(name), meant, "{name}");
        }
    }
}
