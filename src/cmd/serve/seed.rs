//! The seed file of `--seed` or `EKD_SEED`.

use std::path::{Path, PathBuf};

use super::background::paths::is_stream;
use super::error::Error;
use crate::cmd::config;
use crate::deployment::server_config::{Flag, FlagValues, own_variables};
use crate::keys::key_file::seed::Seed;
use crate::server;
use crate::store::auth::ROOT;

#[derive(Debug)]
pub(super) struct SeedFile {
    pub(super) path: Option<PathBuf>,
    is_from_variable: bool,
    is_remembered: bool,
}

impl SeedFile {
    pub(super) fn new(values: &FlagValues) -> Self {
        Self {
            path: values.path(Flag::Seed),
            is_from_variable: values.is_seed_from_variable,
            is_remembered: values.remembered.contains(&Flag::Seed),
        }
    }

    /// An existing store needs only root's password from the file, so the file may then be missing.
    pub(super) fn read(&self, auto_auth: bool, has_store: bool) -> Result<Option<Seed>, Error> {
        if has_store && self.is_remembered {
            // Skip a remembered seed for an existing store. `seed_change` reports it if it was
            // edited.
            return Ok(None);
        }
        if let Some(path) = self.path.as_ref().filter(|path| has_store && !path.exists()) {
            let source = if self.is_from_variable { own_variables::SEED } else { "--seed" };
            tracing::warn!(
                path = %path.display(),
                "ignoring {source}: the file is missing, and the store already exists"
            );
            return Ok(Some(Seed::default()));
        }
        server::read_seed(self.path.as_deref(), auto_auth, Some(config::variable))
            .map_err(|message| self.error(message))
    }

    /// Names the variable, because the command line does not show it.
    pub(super) fn error(&self, message: String) -> Error {
        if self.is_from_variable {
            return Error::Seed(format!("{}: {message}", own_variables::SEED));
        }
        Error::Seed(message)
    }
}

/// Returns root's password, if the seed can be read again and has one.
pub(super) fn root_password_in(file: &Path) -> Option<String> {
    if is_stream(file) {
        return None;
    }
    let seed = server::read_seed(Some(file), false, Some(config::variable)).ok()??;
    let root = seed.users.iter().find(|user| user.name == ROOT)?;
    root.password.text().map(str::to_owned)
}
