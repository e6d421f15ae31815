//! Guards a context that applies only because a variable or a flag is empty.
//!
//! An empty value usually comes from a failed step of a script, which meant another cluster.

use std::sync::{Arc, Once};

use super::Setup;
use crate::client::ChangeHook;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::local_server::ENDPOINTS;
use crate::cmd::config::{self, connection};
use crate::cmd::output::{single_line, warn, write_note};
use crate::cmd::parser::Inherited;

const CONTEXT: &str = Flag::Context.variable();
/// The flags whose variables replace the current context if they have a value.
const TARGETS: [Flag; 5] =
    [Flag::Endpoints, Flag::Context, Flag::DiscoverySrv, Flag::Container, Flag::Pod];

fn is_empty(variable: &str) -> bool {
    config::is_set(variable) && config::variable(variable).is_none()
}

/// Refuses or announces changes through the applied `context`. `line` has the typed flags.
pub(super) fn guard(setup: &mut Setup, context: &str, line: &Inherited) {
    let context = single_line(context);
    let (empty, is_named) = match connection::context_value(line).as_deref() {
        Some("") => (Some("--context"), false),
        Some(_) => return,
        None => {
            let empty = TARGETS.map(Flag::variable).into_iter().find(|it| is_empty(it));
            (empty, config::variable(CONTEXT).is_some())
        }
    };
    if is_empty(ENDPOINTS) && !is_named {
        warn(format_args!("{ENDPOINTS} is empty; reads go to the current context {context}"));
        if setup.read_only.is_none() {
            setup.read_only = Some(format!("with an empty {ENDPOINTS}, context {context}"));
            setup.read_only_hint =
                Some("give the variable a value, unset it, or name a context with --context");
        }
    } else if let Some(empty) = empty {
        let note = format!("{empty} is empty, so this change goes to context {context}");
        let once = Once::new();
        let announce = move || once.call_once(|| write_note(&note));
        setup.on_change = Some(ChangeHook(Arc::new(announce)));
    }
}
