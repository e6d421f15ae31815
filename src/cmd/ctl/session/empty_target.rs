//! Guards the current context if it applies only because a variable or a flag is empty, or because
//! a variable is misspelled.
//!
//! An empty value usually comes from a failed step of a script. In both cases, the script meant
//! another cluster.

use super::Setup;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::{self, connection};
use crate::cmd::output::{single_line, warn};
use crate::cmd::parser::Inherited;
use crate::deployment::server_config::closest;

/// The flags whose variables replace the current context if they have a value.
const TARGETS: [Flag; 5] =
    [Flag::Endpoints, Flag::Context, Flag::DiscoverySrv, Flag::Container, Flag::Pod];

/// Refuses changes through the applied `context`, unless it was named. `line` has the typed flags.
pub(super) fn guard(setup: &mut Setup, context: &str, line: &Inherited) {
    let context = single_line(context);
    let (cause, hint) = match connection::context_value(line).as_deref() {
        // The parser has warned about this flag.
        Some("") => ("an empty --context".to_owned(), "give the flag a value, or leave it out"),
        Some(_) => return,
        None if config::variable(Flag::Context.variable()).is_some() => return,
        None => {
            let Some(found) = find_failed_variable(&context) else { return };
            found
        }
    };
    if setup.read_only.is_none() {
        setup.read_only = Some(format!("with {cause}, context {context}"));
        setup.read_only_hint = Some(hint);
    }
}

/// Warns about a variable that fails to select a cluster, and returns it as a cause with its hint.
fn find_failed_variable(context: &str) -> Option<(String, &'static str)> {
    let effect = format!("reads go to the current context {context}");
    if let Some(variable) = TARGETS.into_iter().map(Flag::variable).find(|it| is_empty(it)) {
        warn(format_args!("{variable} is empty; {effect}"));
        let hint = "give the variable a value, unset it, or name a context with --context";
        return Some((format!("an empty {variable}"), hint));
    }
    for (name, _) in config::whole_environment() {
        let Some(name) = name.to_str() else { continue };
        if let Some(meant) = misspelled_target(name) {
            warn(format_args!("{name} is not {}; {effect}", meant.variable()));
            let hint = "correct the variable's name, unset it, or name a context with --context";
            return Some((format!("the misspelled {name}"), hint));
        }
    }
    None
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
