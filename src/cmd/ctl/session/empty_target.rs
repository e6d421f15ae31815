//! Guards the current context if it applies only because a variable or a flag is empty.
//!
//! An empty value usually comes from a failed step of a script, which meant another cluster.

use super::Setup;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::{self, connection};
use crate::cmd::output::{single_line, warn};
use crate::cmd::parser::Inherited;

/// The flags whose variables replace the current context if they have a value.
const TARGETS: [Flag; 5] =
    [Flag::Endpoints, Flag::Context, Flag::DiscoverySrv, Flag::Container, Flag::Pod];

fn is_empty(variable: &str) -> bool {
    config::is_set(variable) && config::variable(variable).is_none()
}

/// Refuses changes through the applied `context`, unless it was named. `line` has the typed flags.
pub(super) fn guard(setup: &mut Setup, context: &str, line: &Inherited) {
    let context = single_line(context);
    let (empty, hint) = match connection::context_value(line).as_deref() {
        // The parser has warned about this flag.
        Some("") => ("--context", "give the flag a value, or leave it out"),
        Some(_) => return,
        None if config::variable(Flag::Context.variable()).is_some() => return,
        None => {
            let mut variables = TARGETS.into_iter().map(Flag::variable);
            let Some(variable) = variables.find(|it| is_empty(it)) else { return };
            warn(format_args!("{variable} is empty; reads go to the current context {context}"));
            (variable, "give the variable a value, unset it, or name a context with --context")
        }
    };
    if setup.read_only.is_none() {
        setup.read_only = Some(format!("with an empty {empty}, context {context}"));
        setup.read_only_hint = Some(hint);
    }
}
