//! Warns about the variables that keep a saved context from applying.

use std::path::Path;

use crate::cmd::config::connection::{context_name, resolve};
use crate::cmd::config::contexts::{CLUSTER_FLAGS, Contexts, SavedContexts};
use crate::cmd::config::local_server::{LocalServer, unset_hint};
use crate::cmd::config::{self, PREFIX, variable_of};
use crate::cmd::ctl::session::Context;
use crate::cmd::output::{single_line, write_stderr_line};
use crate::cmd::parser::Inherited;
use crate::diagnostic::Diagnostic;
use crate::text::and_list;

/// Warns if variables replace the current context, or the credentials of the context `subject`.
pub(super) fn warn(all: &Contexts, file: &Path, subject: Option<&str>, context: &Context) {
    let local = LocalServer::from_environment();
    let report = |variables: &[String], what: String| {
        if variables.is_empty() {
            return;
        }
        let verb = if variables.len() == 1 { "overrides" } else { "override" };
        let text = format!("{} {verb} {}", and_list(variables), single_line(&what));
        write_stderr_line(Diagnostic::warning(text).hint(unset_hint(variables)));
    };
    // The flags of this command do not apply to the next one.
    let mut line = context.inherited.clone();
    line.given.clear();
    let flags = with_variables(&line);

    let targets = CLUSTER_FLAGS.into_iter().filter(|flag| flags.is_given(flag));
    let mut variables = Vec::from_iter(targets.map(variable_of));
    match (&all.current, context_name(&flags)) {
        (Some(current), named) => {
            variables.extend(named.filter(|it| it != current).map(|_| variable_of("context")));
            report(&variables, format!("the current context {current}"));
        }
        (None, Some(named)) => report(&variables, format!("context {named}")),
        (None, None) => {}
    }

    let saved = SavedContexts { file: file.to_owned(), contexts: all.clone() };
    if let Some(name) = subject
        && line.set("context", name.as_bytes()).is_ok()
        && let Ok(connection) = resolve(&line, with_variables(&line), &local, Ok(saved))
    {
        report(&connection.overriding_variables, format!("the credentials of context {name}"));
    }
}

fn with_variables(line: &Inherited) -> Inherited {
    let mut flags = line.clone();
    // The command that connects reports an invalid variable.
    config::apply(PREFIX, &mut flags, &[]);
    flags
}
