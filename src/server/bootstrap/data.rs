//! The data of a server, which it can open again after a restart or a reset.

use std::fs;
use std::sync::Arc;

use super::error::Error;
use super::from_backup::{self, at, copy_backup, copy_directory};
use super::start::{ServerParts, start};
use crate::base::disk::{OnDisk, Storage};
use crate::format::data_dir::layout;
use crate::format::input::UnpackedInput;
use crate::server::options::ServerOptions;

/// The copy of the initial `member` directory, next to the original.
const INITIAL_DIR: &str = "member.initial";

/// Everything that opening a data directory takes.
#[derive(Debug)]
pub(crate) struct DataOptions {
    pub(crate) storage: Arc<dyn Storage>,
    pub(crate) options: ServerOptions,
}

impl DataOptions {
    /// Copies `backup` to the data directory of `options`, which must be empty.
    pub(crate) fn from_backup(
        backup: &UnpackedInput,
        storage: Arc<dyn Storage>,
        mut options: ServerOptions,
    ) -> Result<Self, from_backup::Error> {
        // Force a new cluster, because a backup may come from a cluster with several members.
        options.force_new_cluster = true;
        options.keeps_uncommitted = true;
        options.is_copy = true;
        copy_backup(backup, &storage, &options)?;
        Ok(Self { storage, options })
    }

    /// Opens or creates the data directory.
    pub(crate) fn open(&self) -> Result<ServerParts, Error> {
        start(&self.storage, &self.options)
    }

    /// Copies the seed or the backup for [`DataOptions::reset`]. Must run before the first
    /// [`DataOptions::open`].
    ///
    /// A copy keeps the generated password, and spares each reset the hashing of passwords.
    pub(crate) fn save_initial(&self) -> Result<(), from_backup::Error> {
        self.copy_if_present(layout::MEMBER, INITIAL_DIR)
    }

    /// Returns a temporary directory to its state before the first start. No server may use it.
    pub(crate) fn reset(&self) -> Result<(), from_backup::Error> {
        OnDisk::default().remove_all(&self.options.data_dir.join(layout::MEMBER))?;
        self.copy_if_present(INITIAL_DIR, layout::MEMBER)
    }

    fn copy_if_present(&self, from: &str, to: &str) -> Result<(), from_backup::Error> {
        let [from, to] = [from, to].map(|name| self.options.data_dir.join(name));
        if fs::exists(&from).map_err(at(&from))? { copy_directory(&from, &to) } else { Ok(()) }
    }
}
