//! A backup in a local directory.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File, Permissions};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};

use super::store::{Download, Store};
use crate::backup::Error;
use crate::disk::{AtomicFile, Owner, parent_of};

pub(super) struct Directory(pub(super) PathBuf);

impl Directory {
    fn at<T>(&self, name: &str, work: impl FnOnce(&Path) -> io::Result<T>) -> Result<T, Error> {
        let path = self.0.join(name);
        work(&path).map_err(Error::io(path.display()))
    }

    /// Creates a file that the directory's owner can read, even if this process is root.
    fn new_file(&self, path: &Path) -> io::Result<AtomicFile> {
        let owner = Owner::of_target(&self.0);
        let create = || {
            create_directory(parent_of(path), owner)?;
            Ok(AtomicFile::create(path)?.owned_by(owner))
        };
        // Another process can remove the directory while it is empty.
        unless(ErrorKind::NotFound, create())?.map_or_else(create, Ok)
    }
}

impl Store for Directory {
    fn list(&self, directory: &str) -> Result<BTreeMap<String, u64>, Error> {
        self.at(directory, |path| {
            let mut entries = BTreeMap::new();
            for entry in unless(ErrorKind::NotFound, fs::read_dir(path))?.into_iter().flatten() {
                let entry = entry?;
                if let Some(metadata) = unless(ErrorKind::NotFound, entry.path().metadata())? {
                    entries.insert(entry.file_name().to_string_lossy().into(), metadata.len());
                }
            }
            Ok(entries)
        })
    }

    fn open(&self, name: &str) -> Result<Option<Download>, Error> {
        self.at(name, |path| match unless(ErrorKind::NotFound, path.metadata())? {
            Some(metadata) if metadata.is_file() => {
                Ok(Some((Box::new(File::open(path)?) as Box<dyn Read>, metadata.len())))
            }
            _ => Ok(None),
        })
    }

    fn create(&self, name: &str, content: &[u8]) -> Result<bool, Error> {
        self.at(name, |path| {
            let mut file = self.new_file(path)?.keep_existing();
            file.write_all(content)?;
            Ok(unless(ErrorKind::AlreadyExists, commit(file))?.is_some())
        })
    }

    fn write(&self, name: &str, content: &mut dyn Read) -> Result<u64, Error> {
        self.at(name, |path| {
            let written = self.new_file(path).and_then(|mut file| {
                let size = io::copy(content, &mut file)?;
                commit(file).map(|()| size)
            });
            // Each attempt at a snapshot has its own directory. This removes only an empty one.
            written.inspect_err(|_| drop(fs::remove_dir(parent_of(path))))
        })
    }

    fn remove(&self, directory: &str, names: &[String]) -> Result<(), Error> {
        self.at(directory, |path| {
            for name in names {
                unless(ErrorKind::NotFound, fs::remove_file(path.join(name)))?;
            }
            let changed = if fs::remove_dir(path).is_ok() { parent_of(path) } else { path };
            unless(ErrorKind::NotFound, File::open(changed))?.map_or(Ok(()), |open| open.sync_all())
        })
    }
}

/// Publishes a file. If another process has removed its directory, a retry can succeed.
fn commit(file: AtomicFile) -> io::Result<()> {
    let removed = || io::Error::other("the directory was removed during the write");
    unless(ErrorKind::NotFound, file.commit())?.ok_or_else(removed)
}

/// Durably creates a private directory and its parents.
fn create_directory(path: &Path, owner: Option<Owner>) -> io::Result<()> {
    if path.try_exists()? {
        return Ok(());
    }
    create_directory(parent_of(path), owner)?;
    let created = match owner {
        Some(owner) => create_for(owner, path),
        None => DirBuilder::new().mode(0o700).create(path),
    };
    unless(ErrorKind::AlreadyExists, created)?;
    File::open(parent_of(path))?.sync_all()
}

/// Creates a directory that gets its name only after `owner` can read it.
fn create_for(owner: Owner, path: &Path) -> io::Result<()> {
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
