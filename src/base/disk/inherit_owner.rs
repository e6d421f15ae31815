//! A storage wrapper that lets root serve another user's data directory without taking it over.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{Error, FileOwner, Handle, Name, OnDisk, Open, Storage, parent_of};

/// Gives each file that root creates to the owner of its directory.
#[derive(Debug, Clone, Copy)]
pub(crate) struct InheritOwner(pub(crate) OnDisk);

impl Storage for InheritOwner {
    fn open(&self, path: &Path, open: Open) -> Result<Arc<dyn Handle>, Error> {
        let handle = self.0.open(path, open)?;
        // Change the owner only after an exclusive creation, which proves that the name is not a
        // link to some other file.
        if let (Open::New(_), Some(file)) = (open, handle.file())
            && let Some(owner) = FileOwner::of_target(parent_of(path))
        {
            let failed = |source| Error::Failed { operation: "chown", file: path.into(), source };
            owner.take_file(file).map_err(failed)?;
        }
        Ok(handle)
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error> {
        self.0.rename(from, to)
    }

    fn remove(&self, path: &Path) -> Result<(), Error> {
        self.0.remove(path)
    }

    fn remove_dir(&self, path: &Path) -> Result<(), Error> {
        self.0.remove_dir(path)
    }

    fn create_dir(&self, path: &Path, mode: u32) -> Result<(), Error> {
        self.0.create_dir(path, mode)
    }

    fn list(&self, path: &Path) -> Result<Vec<Name>, Error> {
        self.0.list(path)
    }

    fn sync_dir(&self, path: &Path) -> Result<(), Error> {
        self.0.sync_dir(path)
    }

    fn kind(&self, path: &Path) -> Result<Option<bool>, Error> {
        self.0.kind(path)
    }

    fn resolve(&self, path: &Path) -> PathBuf {
        self.0.resolve(path)
    }

    fn remove_all(&self, path: &Path) -> Result<(), Error> {
        self.0.remove_all(path)
    }
}
