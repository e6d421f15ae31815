//! Replaces the store of a stopped server with one that was built in another data directory.
//!
//! One exchange swaps the two `member` directories, so an interruption leaves either store complete.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use crate::base::disk::{self, Exchange as _, OnDisk};
use crate::format::data_dir::layout;
use crate::server::paths::{is_snap_file, is_wal_file};

/// Makes a store durable that was built without fsync.
pub(crate) fn sync_store(data_dir: &Path) -> io::Result<()> {
    sync_tree(&data_dir.join(layout::MEMBER))
}

fn sync_tree(path: &Path) -> io::Result<()> {
    if path.is_dir() {
        for entry in fs::read_dir(path)? {
            sync_tree(&entry?.path())?;
        }
    }
    disk::sync_all(&File::open(path)?)
}

/// Moves the store of `staged` to `data_dir`, and the old one to `staged`.
///
/// Files in the old `member` directory that no server has written stay in `data_dir`.
pub(crate) fn replace_store(data_dir: &Path, staged: &Path) -> io::Result<()> {
    let [member, other] = [data_dir, staged].map(|it| it.join(layout::MEMBER));
    if !fs::exists(&member)? {
        fs::rename(&other, &member)?;
        return disk::sync_all(&File::open(data_dir)?);
    }
    OnDisk::default().exchange(&member, &other).map_err(io::Error::other)?;
    let is_part: fn(&str) -> bool = |name| name == layout::SNAP_NAME || name == layout::WAL_NAME;
    for (part, is_own) in
        [("", is_part), (layout::SNAP_NAME, is_snap_file), (layout::WAL_NAME, is_wal_file)]
    {
        let entries = match fs::read_dir(other.join(part)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            entries => entries?,
        };
        for entry in entries {
            let entry = entry?;
            if !is_own(&entry.file_name().to_string_lossy()) {
                fs::rename(entry.path(), member.join(part).join(entry.file_name()))?;
            }
        }
    }
    disk::sync_all(&File::open(data_dir)?)
}
