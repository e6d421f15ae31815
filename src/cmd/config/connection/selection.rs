//! Decides which saved context applies.

use super::inputs::Inputs;
use crate::cmd::config::contexts::{ClusterContext, ContextError, SavedContexts};
use crate::cmd::config::flag::Flag;

pub(super) enum ContextSelection {
    Applied(String, ClusterContext),
    /// The flag or its variable selects a cluster. The context can still guard the command.
    Overridden(Flag, Option<(String, ClusterContext)>),
    None,
}

/// A failure in `saved` counts only if the command needs a context.
pub(super) fn select(
    inputs: &Inputs,
    saved: Result<SavedContexts, ContextError>,
) -> Result<ContextSelection, ContextError> {
    let named = inputs.merged().context_name();
    let chosen = saved.and_then(|saved| {
        let chosen = saved.contexts.chosen(named.as_deref(), &saved.file)?;
        Ok(chosen.map(|(name, context)| (name.to_owned(), context.clone())))
    });
    if inputs.line.context_name().is_none()
        && let Some(flag) = Flag::SELECTORS.into_iter().find(|flag| inputs.has(*flag))
    {
        return Ok(ContextSelection::Overridden(flag, chosen.unwrap_or_default()));
    }
    match chosen {
        Ok(Some((name, context))) => Ok(ContextSelection::Applied(name, context)),
        Ok(None) => Ok(ContextSelection::None),
        // A missing home directory is an error only if a context was requested.
        Err(ContextError::NoConfigDir) if named.is_none() => Ok(ContextSelection::None),
        Err(error) => Err(error),
    }
}
