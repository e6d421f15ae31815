//! The private directory in which a user's running clusters have their control sockets.
//!
//! ```text
//!  ekd-clusters-UID/ID/socket     the control socket
//!  ekd-clusters-UID/ID/cluster    a link to the cluster's directory
//! ```

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};

use super::control::ControlConnection;
use super::error::Error;

/// A socket path may have 103 bytes on macOS. This leaves room for the names below the parent.
const MAX_PARENT_BYTES: usize = 60;

#[derive(Debug)]
pub(crate) struct ClusterRegistry(PathBuf);

impl ClusterRegistry {
    /// Opens the registry in the first of `parents` that can hold it, or else in `/tmp`.
    pub(crate) fn open(parents: impl IntoIterator<Item = PathBuf>) -> Result<Self, Error> {
        let user = rustix::process::geteuid().as_raw();
        let is_usable = |parent: &PathBuf| {
            parent.is_absolute()
                && parent.as_os_str().len() <= MAX_PARENT_BYTES
                && rustix::fs::access(parent, rustix::fs::Access::WRITE_OK).is_ok()
        };
        let parent = parents.into_iter().find(is_usable).unwrap_or_else(|| "/tmp".into());
        let path = parent.join(format!("ekd-clusters-{user}"));
        match DirBuilder::new().mode(0o700).create(&path) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => {
                return Err(Error::at(&path)(error));
            }
            _ => {}
        }
        // Whoever can reach a socket can run programs as this user, with `start --etcd`.
        let found = fs::symlink_metadata(&path).map_err(Error::at(&path))?;
        if !found.is_dir() || found.uid() != user || found.mode() & 0o077 != 0 {
            return Err(Error::RegistryNotPrivate(path));
        }
        Ok(Self(path))
    }

    /// Returns an unused path for the entry of a new cluster.
    pub(crate) fn new_entry(&self) -> PathBuf {
        let candidates =
            std::iter::repeat_with(|| self.0.join(format!("{:08x}", fastrand::u32(..))));
        candidates.into_iter().find(|path| !Path::exists(path)).unwrap_or_default()
    }

    /// Connects to the only running cluster. Fails if there are several.
    pub(crate) fn connect_to_only(&self) -> Result<ControlConnection, Error> {
        let mut running = Vec::new();
        for entry in fs::read_dir(&self.0).map_err(Error::at(&self.0))? {
            running
                .extend(ControlConnection::to_entry(&entry.map_err(Error::at(&self.0))?.path())?);
        }
        if running.len() > 1 {
            let mut roots: Vec<_> = running.into_iter().map(|cluster| cluster.root).collect();
            roots.sort();
            return Err(Error::SeveralClusters(roots));
        }
        running.pop().ok_or(Error::NoCluster)
    }
}
