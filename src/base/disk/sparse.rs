//! Finds the holes in a file, and copies a file without filling them.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::os::unix::fs::{FileExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::Path;

use rustix::io::Errno;

use super::is_zero;

const COPY_BLOCK: u64 = 128 << 10;

/// Returns the next offset that is not in a hole. This moves the file's cursor.
pub(super) fn next_data(file: &File, offset: u64) -> Option<u64> {
    let data = reported_data(file, offset);
    if data == Some(offset) || has_true_holes(file, reported_data(file, 0)) {
        data
    } else {
        Some(offset)
    }
}

/// Returns whether the holes of a file can be trusted, given where its data is said to begin.
///
/// APFS reports false holes at any offset. A Mac's folder that is shared with a Linux VM can report
/// a whole file as a hole.
fn has_true_holes(file: &File, first_data: Option<u64>) -> bool {
    if cfg!(target_os = "macos") {
        return false;
    }
    if first_data.is_none() && file.metadata().is_ok_and(|metadata| metadata.blocks() > 0) {
        return false;
    }
    // One byte is not enough, because a database begins with zeros.
    let mut block = [0; 512];
    let hole = &mut block[..first_data.map_or(512, |data| data.min(512) as usize)];
    file.read_at(hole, 0).is_ok() && is_zero(hole)
}

fn reported_data(file: &File, offset: u64) -> Option<u64> {
    match rustix::fs::seek(file, rustix::fs::SeekFrom::Data(offset)) {
        Ok(data) => Some(data.max(offset)),
        // The rest of the file is a hole.
        Err(Errno::NXIO) => None,
        // The filesystem does not report holes.
        Err(_) => Some(offset),
    }
}

/// Copies a file and its permission bits to a new path. Uses a reflink if the filesystem supports
/// it, and otherwise leaves holes for long runs of zeros.
///
/// # Errors
/// Fails if `to` exists, or on an I/O error.
pub(crate) fn copy_sparse(from: &Path, to: &Path) -> io::Result<()> {
    let mut source = File::open(from)?;
    let metadata = source.metadata()?;
    let mode = metadata.mode() & 0o7777;
    let target = OpenOptions::new().write(true).create_new(true).mode(mode).open(to)?;
    #[cfg(target_os = "linux")]
    if rustix::fs::ioctl_ficlone(&target, &source).is_ok() {
        return Ok(());
    }
    let length = metadata.len();
    target.set_len(length)?;
    let mut block = Vec::new();
    let mut at = 0;
    while let Some(data) = next_data(&source, at).filter(|data| *data < length) {
        let wanted = COPY_BLOCK.min(length - data);
        source.seek(SeekFrom::Start(data))?;
        block.clear();
        let read = (&source).take(wanted).read_to_end(&mut block)? as u64;
        // Linux reports preallocated space as data once it is in the page cache.
        if !is_zero(&block) {
            target.write_all_at(&block, data)?;
        }
        at = data + read;
        if read < wanted {
            // The source was truncated during the copy.
            return target.set_len(at);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn holes_and_written_zeros_become_holes() {
        let dir = tempfile::tempdir().unwrap();
        let (from, to) = (dir.path().join("from"), dir.path().join("to"));
        let file = File::create(&from).unwrap();
        file.set_len(64 << 20).unwrap();
        file.write_all_at(b"first", 0).unwrap();
        file.write_all_at(b"between", (8 << 20) - 3).unwrap();
        file.write_all_at(&vec![0; 4 << 20], 16 << 20).unwrap();
        file.write_all_at(b"last", (48 << 20) + 1).unwrap();
        file.sync_all().unwrap();
        copy_sparse(&from, &to).unwrap();
        assert!(fs::read(&from).unwrap() == fs::read(&to).unwrap());
        File::open(&to).unwrap().sync_all().unwrap();
        let taken = |path: &Path| fs::metadata(path).unwrap().blocks() * 512;
        // Some filesystems have no holes, or allocate in larger units.
        if cfg!(target_os = "linux") && taken(&from) < 5 << 20 {
            assert!(taken(&to) < 1 << 20, "{} bytes", taken(&to));
        }
        assert!(copy_sparse(&from, &to).is_err(), "nothing is overwritten");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn hole_that_holds_data_is_not_trusted() {
        let with_data_at = |offset| {
            let file = tempfile::tempfile().unwrap();
            file.write_all_at(b"data", offset).unwrap();
            file.sync_all().unwrap();
            file
        };
        // The data begins as in a WAL, as in a database, and after a zeroed start.
        for offset in [0, 16, 1 << 20] {
            assert!(!has_true_holes(&with_data_at(offset), None), "{offset}");
            assert!(has_true_holes(&with_data_at(offset), Some(offset & !4095)), "{offset}");
        }
        assert!(!has_true_holes(&with_data_at(16), Some(4096)));
    }

    #[test]
    fn a_file_without_holes_is_copied_whole() {
        let dir = tempfile::tempdir().unwrap();
        let (from, to) = (dir.path().join("from"), dir.path().join("to"));
        for bytes in [Vec::new(), vec![7; 1], vec![7; (1 << 20) + 5]] {
            fs::write(&from, &bytes).unwrap();
            copy_sparse(&from, &to).unwrap();
            assert!(fs::read(&to).unwrap() == bytes);
            fs::remove_file(&to).unwrap();
        }
    }
}
