//! A backup in a local directory.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use super::store::{Download, Store};
use crate::backup::Error;
use crate::disk::{AtomicFile, parent_of};

pub(super) struct Directory(pub(super) PathBuf);

impl Directory {
    fn at<T>(&self, name: &str, work: impl FnOnce(&Path) -> io::Result<T>) -> Result<T, Error> {
        let path = self.0.join(name);
        work(&path).map_err(Error::io(path.display()))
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
            create_directory(parent_of(path))?;
            let mut file = AtomicFile::create(path)?.keep_existing();
            file.write_all(content)?;
            Ok(unless(ErrorKind::AlreadyExists, file.commit())?.is_some())
        })
    }

    fn write(&self, name: &str, content: &mut dyn Read) -> Result<u64, Error> {
        self.at(name, |path| {
            create_directory(parent_of(path))?;
            let written = AtomicFile::create(path).and_then(|mut file| {
                let size = io::copy(content, &mut file)?;
                file.commit().map(|()| size)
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

/// Durably creates a private directory and its parents.
fn create_directory(path: &Path) -> io::Result<()> {
    if path.try_exists()? {
        return Ok(());
    }
    create_directory(parent_of(path))?;
    unless(ErrorKind::AlreadyExists, DirBuilder::new().mode(0o700).create(path))?;
    File::open(parent_of(path))?.sync_all()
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
