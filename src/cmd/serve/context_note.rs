//! Tells a user at a terminal that `ekctl` would reach a saved cluster instead of the new server.

use std::io::{self, IsTerminal as _};

use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote;
use crate::client::members::same_address;
use crate::cmd::config::contexts::{Contexts, config_path};
use crate::cmd::config::variable;
use crate::cmd::output::{single_line, write_stderr_line};

/// `endpoints` is the comma-separated list of the ready line.
pub(super) fn print(endpoints: &str) {
    if io::stderr().is_terminal()
        && let Some(name) = other_context(endpoints)
    {
        let note = format!("ekctl uses the saved context {}", single_line(&name));
        let hint =
            format!("to reach this server, run `export ETCDCTL_ENDPOINTS={}`", quote(endpoints));
        write_stderr_line(Diagnostic::lone_note(note).hint(hint));
    }
}

/// Returns the name of the context that `ekctl` would use, if it leads to another address.
fn other_context(endpoints: &str) -> Option<String> {
    if variable("ETCDCTL_ENDPOINTS").is_some() {
        return None;
    }
    let file = config_path().ok()?;
    let contexts = Contexts::read(&file).ok()?;
    let named = variable("ETCDCTL_CONTEXT").and_then(|name| name.into_string().ok());
    let (name, context) = contexts.chosen(named.as_deref(), &file).ok()??;
    let is_ours = |saved: &String| endpoints.split(',').any(|own| same_address(own, saved));
    if !context.selects_cluster() || context.endpoints.iter().any(is_ours) {
        return None;
    }
    Some(name.to_owned())
}
