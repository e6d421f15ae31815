//! Gives the files that root creates in a directory to that directory's owner.

use std::fs::File;
use std::io;
use std::os::fd::AsFd;
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::Path;

use rustix::fs::{CWD, Dir, Mode, OFlags, openat};

use super::{Error, sync_all};

#[derive(Debug, Clone, Copy)]
pub(crate) struct FileOwner {
    user: u32,
    /// `None` leaves the group as it is.
    group: Option<u32>,
}

impl FileOwner {
    /// Returns the owner of `directory` if this process is root and the owner is not.
    pub(crate) fn of_target(directory: &Path) -> Option<Self> {
        let metadata = directory.metadata().ok()?;
        Some(Self { group: Some(metadata.gid()), ..Self::of_user(metadata.uid())? })
    }

    /// Returns `user` if this process is root and that user is not.
    pub(crate) fn of_user(user: u32) -> Option<Self> {
        (rustix::process::geteuid().is_root() && user != 0).then_some(Self { user, group: None })
    }

    pub(crate) fn user(self) -> u32 {
        self.user
    }

    /// Changes the owner of an existing directory, such as a new mount point, but not that of its
    /// contents. It skips a path with a link that root does not own, which could lead anywhere.
    pub(crate) fn take_directory(self, path: &Path) -> Result<(), Error> {
        let failed = |source| Error::Failed { operation: "chown", file: path.to_owned(), source };
        self.change_directory_owner(path).map_err(failed)
    }

    fn change_directory_owner(self, path: &Path) -> io::Result<()> {
        // Remove a final slash with `components`, because the slash would hide a link.
        for part in std::path::absolute(path)?.components().as_path().ancestors() {
            let metadata = part.symlink_metadata()?;
            if metadata.is_symlink() && metadata.uid() != 0 {
                return Ok(());
            }
        }
        let directory = File::open(path)?;
        if directory.metadata()?.uid() == self.user {
            return Ok(());
        }
        self.take_file(&directory)?;
        sync_all(&directory)
    }

    /// Changes the owner of a directory tree that this process created.
    pub(crate) fn take_over(self, tree: &Path) -> Result<(), Error> {
        let failed = |source| Error::Failed { operation: "chown", file: tree.to_owned(), source };
        if_allowed(self.change(&CWD, tree)).map_err(failed)
    }

    /// Changes the owner of a file that this process created.
    pub(crate) fn take_file(self, file: &File) -> io::Result<()> {
        if_allowed(fchown(file, Some(self.user), self.group))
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
        fchown(&file, Some(self.user), self.group)?;
        sync_all(&file)
    }
}

/// Root may not be allowed to chown in a container or on NFS. The data is still usable.
///
/// A user namespace that does not map the owner gives EINVAL. Some FUSE file systems lack chown.
fn if_allowed(result: io::Result<()>) -> io::Result<()> {
    use io::ErrorKind::{InvalidInput, PermissionDenied, Unsupported};
    match result {
        Err(error) if matches!(error.kind(), PermissionDenied | InvalidInput | Unsupported) => {
            Ok(())
        }
        result => result,
    }
}

#[cfg(test)]
mod tests {
    use rustix::io::Errno;

    use super::*;

    #[test]
    fn an_impossible_chown_is_not_an_error() {
        for errno in [Errno::PERM, Errno::INVAL, Errno::NOSYS, Errno::OPNOTSUPP] {
            assert!(if_allowed(Err(errno.into())).is_ok(), "{errno}");
        }
        assert!(if_allowed(Err(Errno::IO.into())).is_err());
    }
}
