//! Builds the new store of `ekd reset`, while the old server still runs.
//!
//! This runs in a process that has the settings of the new server. It prints a [`BuiltStore`].

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::paths::absolute;
use super::record::input_version;
use super::restart::Handover;
use super::restart_check::{check_start, selects};
use super::setting_map::SettingMap;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::serve::backup::Backup;
use crate::cmd::serve::error::Error;
use crate::cmd::serve::settings::{Settings, TlsSettings};
use crate::cmd::serve::store;
use crate::cmd::{Mode, config};
use crate::deployment::server_config::Values;
use crate::server::{self, Node};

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
    /// `--from` and the flags for unpacking, with absolute paths.
    pub(super) backup: SettingMap,
    /// Its password is the one that the instance's clients have for root.
    pub(super) handover: Handover,
    /// Whether root gets that password even if the seed has no users.
    pub(super) keeps_login: bool,
    /// Whether the running server needs a login whose password only the user knows.
    pub(super) has_users_login: bool,
    pub(super) is_forced: bool,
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
    pub(in crate::cmd::serve) fn received() -> Option<Result<Self, String>> {
        let json = config::variable(ORDER_VARIABLE)?;
        let parsed = serde_json::from_slice(json.as_encoded_bytes());
        Some(parsed.map_err(|_| format!("{ORDER_VARIABLE} is invalid; remove it")))
    }

    /// Returns the text for stdout. `image_password` is the root password of the drop-in image.
    pub(in crate::cmd::serve) fn build(
        &self,
        values: &Values,
        mut settings: Settings,
        image_password: Option<&str>,
        mode: Mode,
    ) -> Result<String, String> {
        if !selects(values, &self.directory) {
            return Err(format!(
                "the config file now names the data directory {} instead of {}; nothing was deleted",
                quote_path(absolute(values.data_dir()).as_ref()),
                quote_path(self.directory.as_ref())
            ));
        }
        if settings.options.wal_dir.is_some() {
            let text = "a reset cannot replace a WAL outside the data directory in one step";
            let hint = "delete the instance with `ekd rm`, and start it again with its flags";
            return Err(Diagnostic::new(text).hint(hint).to_string());
        }
        settings.take_over(self.handover.clone());
        check_start(values, &mut settings, &self.held_ports, mode)?;
        let mut backup_flags = Values::default();
        let is_from_backup = !self.backup.apply(&mut backup_flags)?.is_empty();
        if is_from_backup {
            settings.backup = Backup::new(&backup_flags)?;
            settings.seed.path = None;
        }
        settings.auto_auth = settings.backup.is_none() && (settings.auto_auth || self.keeps_login);
        let is_stored = !values.is_temporary();
        settings.outlives_process = true;
        // One sync at the end is faster than one for each step.
        settings.fsync = false;
        settings.test_controls = false;
        settings.options.minimize_preallocation();

        let describe = |error: Error| error.diagnostic().to_string();
        store::create_temporary(&mut settings, &self.staging).map_err(describe)?;
        let seeded = store::seed(&settings, None, mode).map_err(describe)?;
        let launch =
            store::prepare(&settings, image_password, Vec::new(), None, &self.staging, None, mode)
                .map_err(describe)?;
        let login = if is_from_backup {
            self.login_in_backup(&launch.node, &settings)
        } else if launch.node.auth_enabled() {
            Ok(seeded)
        } else {
            Ok(None)
        };
        drop(launch.node);
        launch.running.stop().map_err(|error| error.to_string())?;
        let root_password = login?;
        let data_dir = settings.options.data_dir;
        if is_stored {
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

    /// Returns root's password. Fails unless the instance's clients get in as they do now.
    fn login_in_backup(&self, node: &Node, settings: &Settings) -> Result<Option<String>, String> {
        let has_certificate = settings.tls.as_ref().is_some_and(TlsSettings::logs_in_as_root);
        let text = match &self.handover.root_password {
            Some(password) if node.auth_enabled() => {
                if server::is_root_password(node, password) {
                    return Ok(Some(password.clone()));
                }
                let text = "root has another password in the backup, so the instance's login would not work";
                let hint = "`ekutl auth reset-root BACKUP --out FILE` writes a copy with a password of your choice";
                return Err(Diagnostic::new(text).hint(hint).to_string());
            }
            _ if self.is_forced => return Ok(None),
            None if node.auth_enabled() && (has_certificate || self.has_users_login) => {
                return Ok(None);
            }
            None if node.auth_enabled() => {
                "the backup needs a login, and ekd knows no password for it"
            }
            None if !self.has_users_login => return Ok(None),
            _ => "the backup has authentication disabled, so the instance would lose its login",
        };
        Err(Diagnostic::new(text).hint("to load it anyway, add --force").to_string())
    }
}
