//! Flushes a file to its disk.
//!
//! On macOS, Rust's syncs issue `F_FULLFSYNC`, because `fsync` does not flush the drive's cache.
//! Some file systems, such as SMB, lack that call. As in Go, they get a plain `fsync`.

use std::fs::File;
use std::io;

use rustix::io::Errno;

const USES_FULL_FSYNC: bool = cfg!(target_os = "macos");

/// Like [`File::sync_all`], with the fallback.
pub(crate) fn sync_all(file: &File) -> io::Result<()> {
    or_fsync(file, file.sync_all(), USES_FULL_FSYNC)
}

/// Like [`File::sync_data`], with the fallback.
pub(crate) fn sync_data(file: &File) -> io::Result<()> {
    or_fsync(file, file.sync_data(), USES_FULL_FSYNC)
}

/// Any other failure is final, because a second sync can succeed although data was lost.
fn or_fsync(file: &File, result: io::Result<()>, was_full_fsync: bool) -> io::Result<()> {
    const UNSUPPORTED: [Errno; 4] = [Errno::NOTSUP, Errno::OPNOTSUPP, Errno::NOTTY, Errno::INVAL];
    match result.as_ref().err().and_then(Errno::from_io_error) {
        Some(errno) if was_full_fsync && UNSUPPORTED.contains(&errno) => {
            Ok(rustix::io::retry_on_intr(|| rustix::fs::fsync(file))?)
        }
        _ => result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_unsupported_full_fsync_is_replaced() {
        let file = tempfile::tempfile().unwrap();
        for (errno, was_full_fsync, succeeds) in [
            (Errno::NOTSUP, true, true),
            (Errno::NOTTY, true, true),
            (Errno::IO, true, false),
            (Errno::NOSPC, true, false),
            (Errno::NOTSUP, false, false),
        ] {
            let result = or_fsync(&file, Err(errno.into()), was_full_fsync);
            assert_eq!(result.is_ok(), succeeds, "{errno}");
        }
    }
}
