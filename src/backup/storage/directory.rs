//! A backup in a local directory.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File, Permissions};
use std::io::{self, ErrorKind, Read, Write};
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};

use rustix::fs::{Mode, OFlags};

use super::store::{BackupStore, Download};
use crate::backup::Error;
use crate::base::diagnostic::Diagnostic;
use crate::base::disk::{self, AtomicFile, FileOwner, parent_of};

pub(super) struct Directory(pub(super) PathBuf);

impl Directory {
    fn at<T>(&self, name: &str, work: impl FnOnce(&Path) -> io::Result<T>) -> Result<T, Error> {
        let path = self.0.join(name);
        work(&path).map_err(Error::io(path.display()))
    }

    /// Creates a file that the directory's owner can read, even if this process is root.
    ///
    /// The caller must keep the [`OpenDirectory`] until it has published the file.
    fn new_file(&self, name: &str) -> io::Result<(OpenDirectory, AtomicFile)> {
        let (directory, name) = name.rsplit_once('/').unwrap_or(("", name));
        let owner = FileOwner::of_target(&self.0);
        let create = || {
            let path = if directory.is_empty() { self.0.clone() } else { self.0.join(directory) };
            create_directory(&path, owner)?;
            let directory = self.open_directory(directory)?;
            let file = AtomicFile::create(&directory.path.join(name))?.owned_by(owner);
            Ok((directory, file))
        };
        // Try once more, because another process can remove the directory while it is empty.
        unless(ErrorKind::NotFound, create())?.map_or_else(create, Ok)
    }

    /// Opens a subdirectory in which to create or remove files.
    ///
    /// If this process is root, the location's owner could redirect it with a symlink.
    fn open_directory(&self, name: &str) -> io::Result<OpenDirectory> {
        let path = self.0.join(name);
        if name.is_empty() || FileOwner::of_target(&self.0).is_none() {
            return Ok(OpenDirectory { path, _descriptor: None });
        }
        if path.is_symlink() {
            return Err(io::Error::new(
                ErrorKind::PermissionDenied,
                Diagnostic::new("root does not follow a symlink in another user's backup")
                    .hint("run the command as the owner of the location"),
            ));
        }
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let descriptor = rustix::fs::open(&path, flags, Mode::empty())?;
        // On Linux, this path stays valid if the owner replaces the directory with a symlink.
        let pinned = PathBuf::from(format!("/proc/self/fd/{}", descriptor.as_raw_fd()));
        let path = if pinned.is_dir() { pinned } else { path };
        Ok(OpenDirectory { path, _descriptor: Some(descriptor) })
    }
}

/// The path of a directory, and the descriptor that the path may refer to.
struct OpenDirectory {
    path: PathBuf,
    _descriptor: Option<OwnedFd>,
}

impl BackupStore for Directory {
    fn list(&self, directory: &str) -> Result<BTreeMap<String, u64>, Error> {
        self.at(directory, |path| {
            let mut entries = BTreeMap::new();
            for entry in unless(ErrorKind::NotFound, fs::read_dir(path))?.into_iter().flatten() {
                let entry = entry?;
                // A symlink that cannot be followed must not hide the other entries.
                let metadata = unless(ErrorKind::NotFound, entry.path().metadata())
                    .or_else(|_| unless(ErrorKind::NotFound, entry.metadata()))?;
                if let Some(metadata) = metadata {
                    entries.insert(entry.file_name().to_string_lossy().into(), metadata.len());
                }
            }
            Ok(entries)
        })
    }

    fn open(&self, name: &str) -> Result<Option<Download>, Error> {
        self.at(name, |path| match unless(ErrorKind::NotFound, path.metadata())? {
            Some(metadata) if metadata.is_file() => {
                let file = unless(ErrorKind::NotFound, File::open(path))?;
                Ok(file.map(|file| (Box::new(file) as Box<dyn Read>, metadata.len())))
            }
            _ => Ok(None),
        })
    }

    fn create(&self, name: &str, content: &[u8]) -> Result<bool, Error> {
        self.at(name, |_| {
            let (_directory, file) = self.new_file(name)?;
            let mut file = file.keep_existing();
            file.write_all(content)?;
            Ok(unless(ErrorKind::AlreadyExists, commit(file))?.is_some())
        })
    }

    fn write(&self, name: &str, content: &mut dyn Read) -> Result<u64, Error> {
        self.at(name, |path| {
            let written = self.new_file(name).and_then(|(_directory, mut file)| {
                let size = io::copy(content, &mut file)?;
                commit(file).map(|()| size)
            });
            // After a failure, remove the directory if it is empty, because each attempt at a
            // snapshot has its own.
            written.inspect_err(|_| drop(fs::remove_dir(parent_of(path))))
        })
    }

    fn remove(&self, directory: &str, names: &[String]) -> Result<(), Error> {
        self.at(directory, |path| {
            let Some(open) = unless(ErrorKind::NotFound, self.open_directory(directory))? else {
                return Ok(());
            };
            for name in names {
                unless(ErrorKind::NotFound, fs::remove_file(open.path.join(name)))?;
            }
            let changed = if fs::remove_dir(path).is_ok() { parent_of(path) } else { &open.path };
            unless(ErrorKind::NotFound, File::open(changed))?
                .map_or(Ok(()), |open| disk::sync_all(&open))
        })
    }
}

/// Publishes a file. If another process has removed its directory, a retry can succeed.
fn commit(file: AtomicFile) -> io::Result<()> {
    let removed = || io::Error::other("the directory was removed during the write");
    unless(ErrorKind::NotFound, file.commit())?.ok_or_else(removed)
}

/// Durably creates a private directory and its parents.
fn create_directory(path: &Path, owner: Option<FileOwner>) -> io::Result<()> {
    if path.try_exists()? {
        return Ok(());
    }
    create_directory(parent_of(path), owner)?;
    let created = match owner {
        Some(owner) => create_for(owner, path),
        None => DirBuilder::new().mode(0o700).create(path),
    };
    unless(ErrorKind::AlreadyExists, created)?;
    disk::sync_all(&File::open(parent_of(path))?)
}

/// Creates a directory that gets its name only after `owner` can read it.
fn create_for(owner: FileOwner, path: &Path) -> io::Result<()> {
    let mut directory = tempfile::Builder::new()
        .prefix("etcdkit-")
        .permissions(Permissions::from_mode(0o700))
        .tempdir_in(parent_of(path))?;
    owner.take_over(directory.path()).map_err(io::Error::other)?;
    if unless(ErrorKind::DirectoryNotEmpty, fs::rename(directory.path(), path))?.is_some() {
        directory.disable_cleanup(true);
    }
    Ok(())
}

/// Turns one kind of error into `None`.
fn unless<T>(kind: ErrorKind, result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == kind => Ok(None),
        other => other.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_write_leaves_no_directory() {
        let root = tempfile::tempdir().unwrap();
        let store = Directory(root.path().to_owned());
        let mut unreadable = File::open(root.path()).unwrap();
        assert!(store.write("chain/snapshot", &mut unreadable).is_err());
        assert!(store.list("").unwrap().is_empty());
    }
}
