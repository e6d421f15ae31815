//! Checks that a server would start again, before `ekd restart` stops it.
//!
//! This runs in a process that has the settings of the new server. Their files may have changed
//! since the last start.

use std::path::Path;

use serde::{Deserialize, Serialize};

use super::error::start_anew;
use super::launcher::received;
use super::paths::{absolute, is_stream};
use super::record::Record;
use super::restart::Handover;
use super::seed_change::{needs_new_store, reset_hint};
use super::setting_map::SettingMap;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::Mode;
use crate::cmd::serve::entry::print_error;
use crate::cmd::serve::error::Error;
use crate::cmd::serve::log::Log;
use crate::cmd::serve::settings::ServeSettings;
use crate::cmd::serve::temporary_dir::private_temp_dir;
use crate::cmd::serve::{signals, sockets, store};
use crate::deployment::server_config::ignored::is_same_path;
use crate::deployment::server_config::{Flag, FlagValues, Property};
use crate::server::ListenAddress;
use crate::server::auth::TokenProvider;

/// Holds the [`Predecessor`] as JSON.
pub(super) const CHECK_VARIABLE: &str = "EKD_RESTART_CHECK";

/// The running server.
#[derive(Serialize, Deserialize)]
pub(in crate::cmd::serve) struct Predecessor {
    pub(super) directory: String,
    pub(super) record: Record,
    /// What the new server gets.
    pub(super) handover: Handover,
}

impl Predecessor {
    /// Returns `None` unless this process is the check of a restart.
    pub(in crate::cmd::serve) fn received() -> Result<Option<Self>, String> {
        received(CHECK_VARIABLE)
    }

    /// Must run before the config file is read. `flags` is the command line.
    pub(in crate::cmd::serve) fn check_config_file(
        &self,
        flags: &FlagValues,
    ) -> Result<(), String> {
        let path = flags.path(Flag::ConfigFile);
        path.map_or(Ok(()), |path| self.check_rereadable(Flag::ConfigFile, &path))
    }

    /// Does as much of a start as the running server allows.
    pub(in crate::cmd::serve) fn check(
        &self,
        values: &FlagValues,
        mut settings: ServeSettings,
        root_password: Option<&str>,
        mode: Mode,
    ) -> Result<(), String> {
        let changed = self.check_changes(values)?;
        // A store that exists does not need its seed.
        let is_read = |flag: &Flag| {
            flag.has(Property::Input) || (*flag == Flag::Seed && values.is_temporary())
        };
        for flag in Flag::all().filter(is_read) {
            values.path(flag).map_or(Ok(()), |path| self.check_rereadable(flag, &path))?;
        }
        settings.take_over(self.handover.clone());
        check_start(values, &mut settings, &self.record.handover.ports, mode)?;
        let describe = |error: Error| error.diagnostic().to_string();
        if settings.backup.is_some() || (settings.ephemeral && settings.seed.path.is_some()) {
            let password = load_trial_store(settings, root_password, mode).map_err(describe)?;
            let is_asked_for = changed.contains(&Flag::Seed) || changed.contains(&Flag::AutoAuth);
            if password != self.record.handover.root_password && !is_asked_for {
                let text = "the seed now gives root another login";
                return Err(Diagnostic::new(text).hint(reset_hint(values)).to_string());
            }
        }

        if !changed.is_empty() {
            print_error(&format!(
                "the restart changes --{}",
                Vec::from_iter(changed.into_iter().map(Flag::name)).join(", --")
            ));
        }
        Ok(())
    }

    /// Returns the flags whose values have changed.
    fn check_changes(&self, values: &FlagValues) -> Result<Vec<Flag>, String> {
        let changed = self.record.flags.diff(&SettingMap::effective(values));
        let fixed = if !selects(values, &self.directory) {
            Some("data-dir")
        } else if values.is_temporary() != self.record.is_temporary {
            Some("ephemeral or --from")
        } else {
            changed.contains(&Flag::WalDir).then_some("wal-dir")
        };
        if let Some(flag) = needs_new_store(values, &changed, &self.record) {
            let text = format!("--{flag} applies only to a new store");
            return Err(Diagnostic::new(text).hint(reset_hint(values)).to_string());
        }
        match fixed {
            Some(flag) => Err(self.refuse(&format!("a restart cannot change --{flag}"))),
            None => Ok(changed),
        }
    }

    fn check_rereadable(&self, flag: Flag, path: &Path) -> Result<(), String> {
        if is_stream(path) {
            let path = quote_path(path);
            return Err(self.refuse(&format!("--{flag} {path} can be read only once")));
        }
        Ok(())
    }

    fn refuse(&self, reason: &str) -> String {
        Diagnostic::new(reason).hint(start_anew(self.directory.as_ref())).to_string()
    }
}

/// Returns whether `values` lead to `directory`, which is an absolute path.
pub(super) fn selects(values: &FlagValues, directory: &str) -> bool {
    let data_dir = values.data_dir();
    absolute(&data_dir) == directory || is_same_path(&data_dir, directory.as_ref())
}

/// Checks that the server could read its keys, create its files, and get its ports. The running
/// server will release `held_ports`.
pub(super) fn check_start(
    values: &FlagValues,
    settings: &mut ServeSettings,
    held_ports: &[u16],
    mode: Mode,
) -> Result<(), String> {
    let is_new = |port: u16| !held_ports.contains(&port);
    for listener in settings.listeners.iter_mut().filter(|it| it.port().is_some_and(is_new)) {
        sockets::bind(listener, settings.reuse_port, mode)
            .map_err(|error| error.diagnostic().to_string())?;
    }
    if let TokenProvider::Unusable(reason) = &settings.options.auth.tokens {
        return Err(format!("--auth-token is unusable: {reason}"));
    }
    let root = settings.inherited_dir.as_ref().unwrap_or(&settings.options.data_dir);
    store::load_tls(settings, root, mode).map_err(|error| error.diagnostic().to_string())?;
    Log::new(values, false).map_err(|error| error.to_string())?;
    let sockets = settings.listeners.iter().filter_map(|listener| match &listener.address {
        ListenAddress::Unix(path) => Some(path),
        ListenAddress::Tcp(_) => None,
    });
    for path in sockets.chain(&settings.ready_file).chain(&settings.pid_file) {
        if !path.with_file_name(".").is_dir() {
            return Err(format!("the directory of {} does not exist", quote_path(path)));
        }
    }
    Ok(())
}

/// Loads the seed or the backup into a store that is then discarded. Returns root's password.
///
/// Nothing less finds every fault, and the old server's data cannot be recovered after its stop.
fn load_trial_store(
    mut settings: ServeSettings,
    root_password: Option<&str>,
    mode: Mode,
) -> Result<Option<String>, Error> {
    let blocked = signals::block(true).map_err(|error| Error::Thread(error.into()))?;
    let root = private_temp_dir()?;
    let (events, _) = std::sync::mpsc::channel();
    let _startup = signals::forward(blocked, events, Some(root.path())).map_err(Error::Thread)?;
    store::create_and_close(&mut settings, root_password, root.path(), mode, |_| Ok(None))
}
