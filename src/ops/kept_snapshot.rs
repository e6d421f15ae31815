//! Gives a snapshot a second name before a save replaces it.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use crate::base::disk::{AtomicFile, parent_of, sync_all, unused_path, with_suffix};

/// Creates `PATH.before-REVISION`, with a number if another file has that name, and returns it.
///
/// If the download then fails, the next run finds the same link again.
pub(crate) fn keep(path: &Path, revision: i64) -> io::Result<PathBuf> {
    let identify = |path: &Path| path.symlink_metadata().map(|file| (file.dev(), file.ino()));
    // Resolve the path, because a second symbolic link would not keep the data.
    let file = path.canonicalize()?;
    let own = identify(&file)?;
    let is_other_file = |name: &Path| identify(name).is_ok_and(|other| other != own);
    let kept = unused_path(&with_suffix(path, &format!(".before-{revision}")), "", is_other_file);
    match fs::hard_link(&file, &kept) {
        Ok(()) => {}
        Err(error) if error.kind() == ErrorKind::AlreadyExists && identify(&kept)? == own => {}
        // Copy the file instead, because some file systems have no links.
        Err(_) => {
            let mut copy = AtomicFile::create(&kept)?.keep_existing();
            io::copy(&mut File::open(&file)?, &mut copy)?;
            copy.commit()?;
        }
    }
    // Ignore a failure, because the save itself reports a directory that cannot be synced.
    _ = File::open(parent_of(path)).and_then(|directory| sync_all(&directory));
    Ok(kept)
}
