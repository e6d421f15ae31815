//! The seed file of `--seed` or `EKD_SEED`.

use std::path::PathBuf;

use super::error::Error;
use crate::cmd::config;
use crate::key_file::seed::Seed;
use crate::server;
use crate::server_config::{Values, own_variables};

#[derive(Debug)]
pub(super) struct SeedFile {
    pub(super) path: Option<PathBuf>,
    is_from_variable: bool,
}

impl SeedFile {
    pub(super) fn new(values: &Values) -> Self {
        Self { path: values.path("seed"), is_from_variable: values.is_seed_from_variable }
    }

    /// An existing store needs only root's password from the file, so the file may then be missing.
    pub(super) fn read(&self, auto_auth: bool, has_store: bool) -> Result<Option<Seed>, Error> {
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
        Error::Seed(match self.is_from_variable {
            true => format!("{}: {message}", own_variables::SEED),
            false => message,
        })
    }
}
