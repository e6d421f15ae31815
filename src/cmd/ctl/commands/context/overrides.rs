//! Warns about the variables that keep a saved context from applying.

use std::path::Path;

use crate::base::diagnostic::Diagnostic;
use crate::base::text::and_list;
use crate::cmd::config::connection::{context_value, resolve};
use crate::cmd::config::contexts::{Contexts, SavedContexts};
use crate::cmd::config::env_history::unset_hint;
use crate::cmd::config::flag::Flag;
use crate::cmd::config::variables::FlagVariables;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::{single_line, write_stderr_line};

/// Warns if variables replace the current context, or the credentials of the context `subject`.
pub(super) fn warn(all: &Contexts, file: &Path, subject: Option<&str>, context: &CtlContext) {
    // Clear the flags of this command, because they do not apply to the next one.
    let mut line = context.inherited.clone();
    line.given.clear();
    // Ignore an invalid variable, because the command that connects reports it.
    let flags = FlagVariables::read(&line, &[]).added_to(&line);

    let targets = Flag::SELECTORS.into_iter().filter(|flag| flags.has(*flag));
    let mut variables = Vec::from_iter(targets.map(Flag::variable));
    match (&all.current, context_value(&flags)) {
        (Some(current), named) => {
            if named.is_some_and(|named| named != *current) {
                variables.push(Flag::Context.variable());
            }
            report(&variables, format!("the current context {current}"));
        }
        (None, Some(named)) => report(&variables, format!("context {named}")),
        (None, None) => {}
    }

    let saved = SavedContexts { file: file.to_owned(), contexts: all.clone() };
    if let Some(name) = subject
        && line.set(Flag::Context.name(), name.as_bytes()).is_ok()
        && let Ok(connection) = resolve(&line, FlagVariables::read(&line, &[]), Ok(saved))
    {
        report(&connection.overriding_variables, format!("the credentials of context {name}"));
    }
}

/// Warns that `variables` override `what`. Prints nothing for an empty list.
fn report(variables: &[&str], what: String) {
    if variables.is_empty() {
        return;
    }
    let verb = if variables.len() == 1 { "overrides" } else { "override" };
    let text = format!("{} {verb} {}", and_list(variables), single_line(&what));
    write_stderr_line(Diagnostic::warning(text).hint(unset_hint(variables)));
}
