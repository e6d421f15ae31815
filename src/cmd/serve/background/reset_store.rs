//! Builds the new store of `ekd reset`, while the old server still runs.
//!
//! This runs in a process that has the settings of the new server. It prints a [`BuiltStore`].

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::backup_login::InstanceLogin;
use super::launcher::received;
use super::paths::absolute;
use super::record::input_version;
use super::restart::Handover;
use super::restart_check::{check_start, selects};
use super::setting_map::SettingMap;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::Mode;
use crate::cmd::serve::backup::Backup;
use crate::cmd::serve::settings::{ServeSettings, TlsSettings};
use crate::cmd::serve::store;
use crate::deployment::server_config::{Flag, FlagValues};
use crate::server::{self, ServerNode};

/// Holds the [`StoreOrder`] as JSON.
pub(super) const ORDER_VARIABLE: &str = "EKD_RESET";

/// Says which store to build, and where.
#[derive(Serialize, Deserialize)]
pub(in crate::cmd::serve) struct StoreOrder {
    /// The absolute path of the instance.
    pub(super) directory: String,
    /// The ports of the running server.
    pub(super) held_ports: Vec<u16>,
    /// An empty directory.
    pub(super) staging: PathBuf,
    pub(super) handover: Handover,
    pub(super) data: NewData,
}

#[derive(Serialize, Deserialize)]
pub(super) enum NewData {
    /// What a first start with the settings would create.
    Initial {
        /// Takes the place of a newly generated password for root.
        password: Option<String>,
        /// Whether authentication is enabled even if the seed has no users.
        needs_login: bool,
    },
    Backup {
        /// `--from` and the flags for unpacking, with absolute paths.
        flags: SettingMap,
        login: InstanceLogin,
    },
}

#[derive(Serialize, Deserialize)]
pub(super) struct BuiltStore {
    pub(super) data_dir: PathBuf,
    pub(super) root_password: Option<String>,
    /// The value for `Instance::seed`, unless the data comes from a backup.
    pub(super) seed: Option<String>,
    /// Completes "the data begins again".
    pub(super) source: String,
}

impl StoreOrder {
    /// Returns `None` unless `ekd reset` has started this process to build a store.
    pub(in crate::cmd::serve) fn received() -> Result<Option<Self>, String> {
        received(ORDER_VARIABLE)
    }

    /// Fails unless the settings keep the whole store in the instance's directory.
    pub(in crate::cmd::serve) fn check_location(&self, values: &FlagValues) -> Result<(), String> {
        let directory = quote_path(self.directory.as_ref());
        if !selects(values, &self.directory) {
            return Err(format!(
                "the config file now names the data directory {} instead of {directory}; nothing was deleted",
                quote_path(absolute(values.data_dir()).as_ref()),
            ));
        }
        if values.path(Flag::WalDir).is_some() {
            let text = "a reset cannot replace a WAL outside the data directory in one step";
            let hint = format!(
                "to start empty, run `ekd rm --data-dir {directory}`, and start the instance again with its flags"
            );
            return Err(Diagnostic::new(text).hint(hint).to_string());
        }
        Ok(())
    }

    /// Returns the text for stdout. `image_password` is the root password of the drop-in image.
    pub(in crate::cmd::serve) fn build(
        &self,
        values: &FlagValues,
        mut settings: ServeSettings,
        image_password: Option<&str>,
        mode: Mode,
    ) -> Result<String, String> {
        let mut handover = self.handover.clone();
        match &self.data {
            NewData::Initial { password, needs_login } => {
                handover.root_password.clone_from(password);
                settings.auto_auth |= *needs_login && settings.backup.is_none();
            }
            NewData::Backup { flags, .. } => {
                let mut backup_flags = FlagValues::default();
                flags.apply(&mut backup_flags)?;
                settings.backup = Backup::new(&backup_flags)?;
                settings.seed.path = None;
                settings.auto_auth = false;
            }
        }
        settings.take_over(handover);
        check_start(values, &mut settings, &self.held_ports, mode)?;
        settings.outlives_process = true;
        // One sync at the end is faster than one for each step.
        settings.fsync = false;
        settings.test_controls = false;
        settings.options.minimize_preallocation();

        let has_certificate = settings.tls.as_ref().is_some_and(TlsSettings::logs_in_as_root);
        let find_password = |node: &ServerNode| match &self.data {
            NewData::Initial { .. } => Ok(None),
            NewData::Backup { login, .. } => login.check(node, has_certificate, &self.staging),
        };
        let root_password = store::create_and_close(
            &mut settings,
            image_password,
            &self.staging,
            mode,
            find_password,
        )
        .map_err(|error| error.diagnostic().to_string())?;
        let data_dir = settings.options.data_dir;
        if !values.is_temporary() {
            server::sync_store(&data_dir)
                .map_err(|error| format!("{}: {error}", data_dir.display()))?;
        }
        let mut seed = None;
        if settings.backup.is_none() {
            seed = Some(input_version(values).unwrap_or_default());
        }
        let source = match settings.backup.map(|it| it.path).or(settings.seed.path) {
            Some(input) => format!("from {}", quote_path(&input)),
            None => "with an empty store".to_owned(),
        };
        let built = BuiltStore { data_dir, root_password, seed, source };
        serde_json::to_string(&built).map_err(|error| error.to_string())
    }
}
