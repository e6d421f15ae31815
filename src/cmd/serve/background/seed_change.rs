//! Tells the user when settings ask for other initial data than the store has.

use std::path::PathBuf;

use super::instance::Instance;
use super::paths::absolute;
use super::record::{Record, input_version};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::serve::data_dir::has_store;
use crate::deployment::server_config::{Flag, FlagValues};

/// Returns the hint with the command that gives the instance the seed and the login of `values`.
pub(in crate::cmd::serve) fn reset_hint(values: &FlagValues) -> String {
    // Use absolute paths, because this process can have another working directory than the user's
    // shell.
    let spell = |path: PathBuf| quote_path(absolute(path).as_ref());
    let mut command = format!("ekd reset --data-dir {}", spell(values.data_dir()));
    if let Some(seed) = values.path(Flag::Seed) {
        command = format!("{command} --seed {}", spell(seed));
    }
    if values.boolean(Flag::AutoAuth) {
        command.push_str(" --auto-auth");
    }
    format!("to replace the data with a new store, run `{command}`")
}

/// Returns a warning if the store has not loaded the current version of the seed.
///
/// `running` describes the server, if it runs already.
pub(super) fn warning(values: &FlagValues, running: Option<&Record>) -> Option<Diagnostic> {
    let file = quote_path(&values.path(Flag::Seed)?);
    let mut loaded = running.and_then(|record| record.input_version.clone());
    if !values.is_temporary() && has_store(&values.data_dir()) {
        loaded = Instance::read_trusted(&values.data_dir()).and_then(|it| it.seed).or(loaded);
    }
    let loaded = loaded?;
    if loaded == input_version(values)? {
        return None;
    }
    let text = if loaded.is_empty() {
        format!("{file} is not loaded, because the store was created without it")
    } else {
        format!("{file} has changed, and the store has its earlier version")
    };
    Some(Diagnostic::warning(text).hint(reset_hint(values)))
}

/// Returns the flag among the `changed` ones that the store of a running server cannot take.
pub(super) fn needs_new_store(
    values: &FlagValues,
    changed: &[Flag],
    running: &Record,
) -> Option<Flag> {
    if values.is_temporary() || running.is_temporary {
        return None;
    }
    changed.iter().copied().find(|flag| match flag {
        Flag::Seed => values.path(Flag::Seed).is_some(),
        Flag::AutoAuth => {
            values.boolean(Flag::AutoAuth) && running.handover.root_password.is_none()
        }
        _ => false,
    })
}
