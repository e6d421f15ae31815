//! The directories in which this user has started a server or a cluster.
//!
//! ```text
//!  $XDG_STATE_HOME/ekd/instances/HASH    a link to one directory
//! ```
//!
//! The index only says where to look. It needs neither a lock nor fsync, because each start adds
//! its link again, and the lock in a directory decides what runs there.

use std::fs::{self, DirBuilder};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, symlink};
use std::path::{Path, PathBuf};

use super::error::{Error, at};
use crate::base::sha256::Sha256;
use crate::cmd::config;

/// Returns `None` without a home of this user, as in a container or under `sudo -E`.
fn location() -> Option<PathBuf> {
    let variable = |name| config::variable(name).map(PathBuf::from).filter(|it| it.is_absolute());
    let state =
        variable("XDG_STATE_HOME").or_else(|| Some(variable("HOME")?.join(".local/state")))?;
    let path = state.join("ekd/instances");
    let existing = path.ancestors().find_map(|it| it.metadata().ok())?;
    (existing.uid() == rustix::process::geteuid().as_raw()).then_some(path)
}

fn link_name(directory: &Path) -> String {
    hex::encode(&Sha256::digest(directory.as_os_str().as_encoded_bytes())[..16])
}

fn add(directory: &Path) -> io::Result<()> {
    let Some(index) = location() else { return Ok(()) };
    DirBuilder::new().recursive(true).mode(0o700).create(&index)?;
    match symlink(directory, index.join(link_name(directory))) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
        _ => Ok(()),
    }
}

/// `directory` is a canonical path. A link that stays behind is harmless.
pub(super) fn remove(directory: &Path) {
    if let Some(index) = location() {
        let _ = fs::remove_file(index.join(link_name(directory)));
    }
}

/// Returns the sorted directories, and drops those that are missing.
pub(super) fn directories() -> Result<Vec<PathBuf>, Error> {
    let index = location().ok_or(Error::NoIndex)?;
    let entries = match fs::read_dir(&index) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(at(&index))?,
    };
    let mut directories = Vec::new();
    for entry in entries {
        let Ok(directory) = fs::read_link(entry.map_err(at(&index))?.path()) else { continue };
        match directory.canonicalize() {
            Ok(canonical) if canonical.is_dir() => directories.push(canonical),
            Err(error)
                if !matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) =>
            {
                directories.push(directory);
            }
            _ => remove(&directory),
        }
    }
    directories.sort();
    directories.dedup();
    Ok(directories)
}

/// The link of a running server or cluster. Dropping this removes it if its directory is gone.
#[derive(Default)]
pub(in crate::cmd::serve) struct IndexEntry(Option<PathBuf>);

impl IndexEntry {
    /// Adds `directory` to the index. After the rename of a parent, another call adds the new path.
    pub(in crate::cmd::serve) fn update(&mut self, directory: &Path) {
        let Ok(canonical) = directory.canonicalize() else { return };
        if self.0.as_ref() == Some(&canonical) {
            return;
        }
        if let Err(error) = add(&canonical) {
            tracing::warn!(%error, "cannot write the index, so `ekd list` does not show this server");
        }
        *self = Self(Some(canonical));
    }
}

impl Drop for IndexEntry {
    fn drop(&mut self) {
        if let Some(directory) = self.0.as_ref().filter(|it| matches!(it.try_exists(), Ok(false))) {
            remove(directory);
        }
    }
}
