//! Chowns the restored files to the data directory's owner when a restore runs as root.

use std::fs::File;
use std::io;
use std::os::fd::AsFd;
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::Path;

use rustix::fs::{CWD, Dir, Mode, OFlags, openat};

use crate::disk;

#[derive(Debug, Clone, Copy)]
pub(super) struct Owner {
    user: u32,
    group: u32,
}

impl Owner {
    /// Returns the owner of `directory` if this process is root and the owner is not.
    pub(super) fn of_target(directory: &Path) -> Option<Self> {
        let metadata = directory.metadata().ok()?;
        let owner = Self { user: metadata.uid(), group: metadata.gid() };
        (rustix::process::geteuid().is_root() && owner.user != 0).then_some(owner)
    }

    /// Changes the owner of a directory tree that this restore created.
    pub(super) fn take_over(self, tree: &Path) -> Result<(), disk::Error> {
        match self.change(&CWD, tree) {
            // Root may not be allowed to chown in a container or on NFS. The data is still usable.
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
            result => result.map_err(|source| disk::Error::Failed {
                operation: "chown",
                file: tree.to_owned(),
                source,
            }),
        }
    }

    /// Changes the owner of `name` recursively. A directory is changed after its contents.
    ///
    /// The new owner can already write to the data directory, and could create links there to gain
    /// ownership of files outside the tree. This function therefore fails on a symlink, and skips
    /// hard-linked files and anything that root does not own.
    fn change(self, parent: &dyn AsFd, name: impl rustix::path::Arg) -> io::Result<()> {
        let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let file = File::from(openat(parent, name, flags, Mode::empty())?);
        let metadata = file.metadata()?;
        if metadata.uid() != 0 || (metadata.is_file() && metadata.nlink() > 1) {
            return Ok(());
        }
        if metadata.is_dir() {
            for entry in Dir::read_from(&file)? {
                let entry = entry?;
                if !matches!(entry.file_name().to_bytes(), b"." | b"..") {
                    self.change(&file, entry.file_name())?;
                }
            }
        }
        fchown(&file, Some(self.user), Some(self.group))?;
        file.sync_all()
    }
}
