//! A filesystem that maps one database path to an in-memory overlay of another file.
//!
//! It lets a server run on a backup without copying or modifying the backup. If a parent directory
//! is renamed, the overlay moves with it. Renaming a file to the overlay's path replaces the
//! overlay.

use std::borrow::Cow;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::overlay::Overlay;
use crate::disk::{Error, Handle, Image, Lock, Name, Open, Storage};

/// The first `length` bytes of a file.
struct Prefix {
    file: Arc<dyn Handle>,
    image: Arc<dyn Image>,
    length: u64,
}

impl Image for Prefix {
    fn path(&self) -> &Path {
        self.file.path()
    }

    fn len(&self) -> u64 {
        self.length
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, Error> {
        let wanted = length as u64;
        if offset.checked_add(wanted).is_none_or(|end| end > self.length) {
            let (file, length) = (self.path().to_owned(), self.length);
            return Err(Error::PastEnd { file, length, offset, wanted });
        }
        self.image.bytes(offset, length)
    }
}

/// A [`Storage`] in which one path is an in-memory overlay of another file.
#[derive(Debug)]
pub(crate) struct OverlayFs<S> {
    inner: S,
    /// The overlay and its current path, or `None` after it was removed or replaced.
    mount: Mutex<Option<(PathBuf, Overlay)>>,
}

impl<S: Storage> OverlayFs<S> {
    /// Presents the first `length` bytes of the database `file` at `mount_path`.
    ///
    /// The overlay holds a shared lock on `file`, so no server can write to that file.
    ///
    /// # Errors
    /// Fails if `file` cannot be opened or a server has locked it.
    pub(crate) fn new(
        inner: S,
        file: &Path,
        length: u64,
        mount_path: &Path,
    ) -> Result<Self, Error> {
        let handle = inner.open(file, Open::Read)?;
        if !handle.try_lock(Lock::DatabaseShared)? {
            return Err(Error::Locked { file: file.to_owned() });
        }
        let image: Arc<dyn Image> = handle.window(length)?;
        let prefix = Prefix { image, length, file: handle };
        let overlay = Overlay::new(Arc::new(prefix));
        Ok(Self { inner, mount: Mutex::new(Some((mount_path.to_owned(), overlay))) })
    }

    fn mount(&self) -> MutexGuard<'_, Option<(PathBuf, Overlay)>> {
        self.mount.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<S: Storage> Storage for OverlayFs<S> {
    fn open(&self, path: &Path, open: Open) -> Result<Arc<dyn Handle>, Error> {
        if let Some((mount_path, overlay)) = &*self.mount()
            && mount_path == path
            && !matches!(open, Open::New(_))
        {
            return Ok(overlay.named(path));
        }
        self.inner.open(path, open)
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error> {
        let mut mount = self.mount();
        if mount.as_ref().is_none_or(|(mount_path, _)| mount_path != from) {
            self.inner.rename(from, to)?;
        }
        match mount.take() {
            Some((mount_path, overlay)) if mount_path == from => {
                *mount = Some((to.to_owned(), overlay));
            }
            // The renamed file replaces the overlay.
            Some((mount_path, _)) if mount_path == to => {}
            Some((mount_path, overlay)) => {
                let moved = mount_path.strip_prefix(from).map(|rest| to.join(rest)).ok();
                *mount = Some((moved.unwrap_or(mount_path), overlay));
            }
            None => {}
        }
        Ok(())
    }

    fn remove(&self, path: &Path) -> Result<(), Error> {
        let mut mount = self.mount();
        if mount.as_ref().is_some_and(|(mount_path, _)| mount_path == path) {
            *mount = None;
            return Ok(());
        }
        self.inner.remove(path)
    }

    fn remove_dir(&self, path: &Path) -> Result<(), Error> {
        self.inner.remove_dir(path)
    }

    fn create_dir(&self, path: &Path, mode: u32) -> Result<(), Error> {
        self.inner.create_dir(path, mode)
    }

    fn list(&self, path: &Path) -> Result<Vec<Name>, Error> {
        let mut names = self.inner.list(path)?;
        if let Some((mount_path, _)) = &*self.mount()
            && mount_path.parent() == Some(path)
            && let Some(name) = mount_path.file_name()
            && names.iter().all(|own| own.name != name)
        {
            names.push(Name { name: name.to_owned(), is_dir: false });
            names.sort();
        }
        Ok(names)
    }

    fn sync_dir(&self, path: &Path) -> Result<(), Error> {
        self.inner.sync_dir(path)
    }

    fn kind(&self, path: &Path) -> Result<Option<bool>, Error> {
        if self.mount().as_ref().is_some_and(|(mount_path, _)| mount_path == path) {
            return Ok(Some(false));
        }
        self.inner.kind(path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::OnDisk;

    #[test]
    fn overlay_follows_renames_and_never_modifies_its_source() {
        let dir = tempfile::tempdir().unwrap();
        let (source, mount_path) = (dir.path().join("given"), dir.path().join("a/db"));
        std::fs::write(&source, [7; 5000]).unwrap();
        std::fs::create_dir(dir.path().join("a")).unwrap();
        let fs = OverlayFs::new(OnDisk::default(), &source, 4096, &mount_path).unwrap();
        assert_eq!(fs.kind(&mount_path).unwrap(), Some(false));
        assert_eq!(fs.list(&dir.path().join("a")).unwrap().len(), 1);
        let file = fs.open(&mount_path, Open::Write).unwrap();
        assert_eq!(file.length().unwrap(), 4096);
        file.write_at(b"new", 10).unwrap();
        let mut bytes = [0; 4];
        let again = fs.open(&mount_path, Open::Read).unwrap();
        again.read_at(&mut bytes, 10).unwrap();
        assert_eq!(&bytes, b"new\x07");
        fs.rename(&dir.path().join("missing"), &mount_path).unwrap_err();
        assert_eq!(fs.kind(&mount_path).unwrap(), Some(false));
        // Rename the parent directory, and then rename another file over the overlay.
        let (moved, other) = (dir.path().join("b"), dir.path().join("b/other"));
        fs.rename(&dir.path().join("a"), &moved).unwrap();
        assert_eq!(fs.kind(&moved.join("db")).unwrap(), Some(false));
        assert_eq!(fs.kind(&mount_path).unwrap(), None);
        std::fs::write(&other, b"other").unwrap();
        fs.rename(&other, &moved.join("db")).unwrap();
        assert_eq!(fs.open(&moved.join("db"), Open::Read).unwrap().length().unwrap(), 5);
        assert_eq!(std::fs::read(&source).unwrap(), [7; 5000]);
    }

    #[test]
    fn locked_database_is_rejected() {
        let dir = tempfile::tempdir().unwrap();
        let source = dir.path().join("db");
        std::fs::write(&source, [7; 5000]).unwrap();
        let held = OnDisk::default().open(&source, Open::Write).unwrap();
        assert!(held.try_lock(Lock::Database).unwrap());
        let error = OverlayFs::new(OnDisk::default(), &source, 4096, Path::new("x")).unwrap_err();
        assert!(matches!(error, Error::Locked { .. }), "{error}");
    }
}
