//! Opens files for reading.

use std::fs::File;
use std::io;
use std::path::Path;

use super::{Error, Image, Lockable, Mapped, Positioned};

/// Returns an image of `file`. It uses `pread` if `no_mmap` is set, or if mapping is unsafe or fails.
///
/// # Errors
///
/// Fails if the file's length cannot be read.
pub fn image(path: &Path, file: &File, no_mmap: bool) -> Result<Box<dyn Image>, Error> {
    if !no_mmap
        && !is_sparse_on_tmpfs(file)
        && let Ok(mapped) = Mapped::new(path, file)
    {
        return Ok(Box::new(mapped));
    }
    let duplicate =
        file.try_clone().map_err(|source| Error::Io { file: path.to_owned(), source })?;
    Ok(Box::new(Positioned::new(path, duplicate.into())?))
}

/// tmpfs allocates a page for each hole that is read through a map, and raises SIGBUS if it is full.
#[cfg(target_os = "linux")]
fn is_sparse_on_tmpfs(file: &File) -> bool {
    use std::os::unix::fs::MetadataExt as _;

    use nix::sys::statfs::{TMPFS_MAGIC, fstatfs};

    file.metadata().is_ok_and(|it| it.blocks() * 512 < it.len())
        && fstatfs(file).is_ok_and(|it| it.filesystem_type() == TMPFS_MAGIC)
}

#[cfg(not(target_os = "linux"))]
fn is_sparse_on_tmpfs(_: &File) -> bool {
    false
}

/// Opens a regular file for reading.
pub fn open_read_only(path: &Path) -> Result<Lockable, Error> {
    let failed = |source| Error::Io { file: path.to_owned(), source };
    // Check the type first, because opening a FIFO can block forever.
    let meta = std::fs::metadata(path).map_err(failed)?;
    if meta.is_dir() {
        return Err(Error::Directory { file: path.to_owned() });
    }
    if !meta.is_file() {
        let message = format!("is a {}, not a file", special_file_kind(meta.file_type()));
        return Err(failed(io::Error::new(io::ErrorKind::InvalidInput, message)));
    }
    Ok(File::open(path).map_err(failed)?.into())
}

fn special_file_kind(kind: std::fs::FileType) -> &'static str {
    use std::os::unix::fs::FileTypeExt as _;
    if kind.is_fifo() {
        "named pipe"
    } else if kind.is_socket() {
        "socket"
    } else {
        "device"
    }
}

pub(super) fn length_of(path: &Path, file: &File) -> Result<u64, Error> {
    let meta = file.metadata().map_err(|source| Error::Io { file: path.to_owned(), source })?;
    if meta.is_dir() {
        return Err(Error::Directory { file: path.to_owned() });
    }
    Ok(meta.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mapped_and_positioned_agree_and_an_empty_file_opens() {
        let dir = tempfile::tempdir().unwrap();
        for content in [&b""[..], b"0123456789"] {
            let path = dir.path().join("file");
            std::fs::write(&path, content).unwrap();
            let mapped = Mapped::new(&path, &open_read_only(&path).unwrap()).unwrap();
            let positioned = Positioned::new(&path, open_read_only(&path).unwrap()).unwrap();
            assert_eq!(mapped.len(), content.len() as u64);
            let all = (0, content.len());
            assert_eq!(
                mapped.bytes(all.0, all.1).unwrap(),
                positioned.bytes(all.0, all.1).unwrap()
            );
        }
    }

    #[test]
    fn directory_and_fifo_are_rejected_without_blocking() {
        let dir = tempfile::tempdir().unwrap();
        assert!(matches!(open_read_only(dir.path()), Err(Error::Directory { .. })));
        let fifo = dir.path().join("fifo");
        nix::unistd::mkfifo(&fifo, nix::sys::stat::Mode::S_IRUSR).unwrap();
        assert!(matches!(open_read_only(&fifo), Err(Error::Io { .. })));
    }
}
