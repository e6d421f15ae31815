//! The file that takes the place of `member` while a change needs several steps.
//!
//! etcd cannot create its directories below a file, so it exits before it opens the WAL.

use std::path::Path;

use super::in_place::{InPlaceError, exchange, lock_member};
use super::target::unfinished;
use crate::base::disk::{self, Exchange, Open, Storage};
use crate::format::data_dir::layout;

#[derive(serde::Serialize, serde::Deserialize)]
pub(crate) struct Marker {
    /// For a user who finds the file.
    note: String,
    /// The name under which the files from before the restore are kept.
    pub(crate) old: String,
    /// The name under which an undo keeps the restored files. A restore has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) undone: Option<String>,
    /// The resolved separate WAL directory. It is only compared, because etcd's user could change it.
    wal: Option<String>,
}

impl Marker {
    pub(super) fn new(
        storage: &dyn Storage,
        wal_dir: Option<&Path>,
        old: &str,
        undone: Option<&str>,
    ) -> Self {
        let change = if undone.is_some() { "The undo of a restore" } else { "A restore" };
        Self {
            note: format!(
                "{change} was interrupted. Run the same `ekutl snapshot restore` again. Do not \
                 remove this file: it keeps etcd from starting on a mix of old and new data."
            ),
            old: old.to_owned(),
            undone: undone.map(str::to_owned),
            wal: describe(storage, wal_dir),
        }
    }

    /// Returns `None` if `path` is anything but a marker.
    pub(crate) fn read(storage: &dyn Storage, path: &Path) -> Result<Option<Self>, disk::Error> {
        const MAX_BYTES: usize = 16 << 10;
        if storage.kind(path)? != Some(false) {
            return Ok(None);
        }
        let mut bytes = vec![0; MAX_BYTES];
        let length = storage.open(path, Open::Read)?.read_at(&mut bytes, 0)?;
        let marker = serde_json::from_slice::<Self>(&bytes[..length]).ok();
        Ok(marker.filter(Self::has_valid_names))
    }

    fn has_valid_names(&self) -> bool {
        layout::is_old_member(&self.old)
            && self.undone.as_deref().is_none_or(layout::is_undone_member)
    }

    /// Returns the name of the directory whose place the marker has taken.
    pub(crate) fn displaced(&self) -> &str {
        self.undone.as_deref().unwrap_or(&self.old)
    }

    /// Fails unless the interrupted command had the separate WAL directory `wal_dir`.
    pub(crate) fn expect_wal(
        &self,
        storage: &dyn Storage,
        wal_dir: Option<&Path>,
    ) -> Result<(), InPlaceError> {
        if describe(storage, wal_dir) == self.wal {
            return Ok(());
        }
        let wal = self.wal.as_deref().unwrap_or(layout::WAL);
        Err(InPlaceError::OtherWal { wal: wal.to_owned() })
    }

    /// Writes the marker under the name [`Self::displaced`], and exchanges it with `member`.
    pub(super) fn block(
        &self,
        disk: &impl Exchange,
        data_dir: &Path,
        wal_dir: Option<&Path>,
    ) -> Result<(), InPlaceError> {
        let [member, aside] = [layout::MEMBER, self.displaced()].map(|name| data_dir.join(name));
        let temporary = unfinished(&member);
        let file = disk.open(&temporary, Open::New(0o644))?;
        file.write_at(&serde_json::to_vec_pretty(self).expect("strings serialize"), 0)?;
        file.sync_all()?;
        if disk.exists(&member)? {
            disk.rename(&temporary, &aside)?;
            disk.sync_dir(data_dir)?;
            let _locks = lock_member(disk, data_dir, wal_dir, None)?;
            exchange(disk, &member, &aside)?;
        } else {
            let _locks = lock_member(disk, data_dir, wal_dir, None)?;
            disk.rename(&temporary, &member)?;
        }
        Ok(disk.sync_dir(data_dir)?)
    }
}

fn describe(storage: &dyn Storage, wal_dir: Option<&Path>) -> Option<String> {
    wal_dir.map(|wal_dir| storage.resolve(wal_dir).display().to_string())
}
