//! Saves, selects and purges `.snap` files.
//!
//! ```text
//!   save    write and sync tmp-<term>-<index>, rename it, sync the directory
//!           only then may the caller add the snapshot record to the WAL
//!   choose  the newest readable file that has a record in the WAL     etcd 3.4, 3.5, 3.6
//!   purge   remove the oldest files, down to a given number
//! ```
//!
//! Unlike in etcd, a file gets its final name only when it is complete. Both etcd and `ekd` remove
//! a leftover `tmp*` file at the next start.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::base::disk::{self, Open, Storage};
use crate::pb::raftpb::ConfState;
use crate::pb::write::{self, Release};

use super::{Error, FileKind, Snap, SnapName};

/// The permission bits of a `.snap` file, before the umask.
const MODE: u32 = 0o666;

/// Encodes a `.snap` file: the v2 store's JSON, inside a raft snapshot, inside an envelope.
pub fn encode(name: SnapName, json: &[u8], conf_state: &ConfState, release: Release) -> Vec<u8> {
    let mut metadata = Vec::new();
    write::bytes(&mut metadata, 1, &write::conf_state(conf_state, release));
    write::number(&mut metadata, 2, name.index);
    write::number(&mut metadata, 3, name.term);
    let mut data = Vec::with_capacity(json.len() + metadata.len() + 16);
    write::bytes(&mut data, 1, json);
    write::bytes(&mut data, 2, &metadata);
    let mut out = Vec::with_capacity(data.len() + 16);
    write::number(&mut out, 1, crc32c::crc32c(&data).into());
    write::bytes(&mut out, 2, &data);
    out
}

/// The result of [`save`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Saved {
    pub path: PathBuf,
    /// The duration of the file's fsync.
    pub synced: Duration,
}

/// Durably writes a `.snap` file into `directory`. Atomically replaces a file of the same name.
pub fn save(
    storage: &dyn Storage,
    directory: &Path,
    name: SnapName,
    bytes: &[u8],
) -> Result<Saved, disk::Error> {
    // The temporary name must not end in `.snap`, or it would be listed as a snapshot.
    let temporary = directory.join(format!("tmp-{:016x}-{:016x}", name.term, name.index));
    storage.remove_all(&temporary)?;
    let file = storage.open(&temporary, Open::New(MODE))?;
    file.write_at(bytes, 0)?;
    let started = Instant::now();
    file.sync_all()?;
    let synced = started.elapsed();
    let path = directory.join(name.to_string());
    storage.rename(&temporary, &path)?;
    storage.sync_dir(directory)?;
    Ok(Saved { path, synced })
}

/// The result of [`choose`].
#[derive(Debug, Default)]
pub struct Chosen {
    pub snap: Option<Snap>,
    /// The errors of the newer files that could not be decoded.
    pub unusable: Vec<Error>,
}

/// Returns the newest `.snap` file that decodes and for which `known` is true. `known` should
/// report whether the WAL has a record of that snapshot.
///
/// etcd up to 3.6 chooses the same way. etcd 3.7 starts from the WAL's last snapshot record, even
/// if that record has no file. Unlike etcd, this function does not rename an unreadable file.
pub fn choose(
    storage: &dyn Storage,
    directory: &Path,
    known: impl Fn(SnapName) -> bool,
) -> Result<Chosen, disk::Error> {
    let mut chosen = Chosen::default();
    for path in files(storage, directory)?.into_iter().rev() {
        let file = storage.open(&path, Open::Read)?;
        let window = file.window(file.length()?)?;
        match Snap::from_image(&window) {
            Ok(snap) => {
                if known(SnapName { term: snap.term, index: snap.index }) {
                    chosen.snap = Some(snap);
                    break;
                }
            }
            Err(Error::Disk(error)) => return Err(error),
            Err(error) => chosen.unusable.push(error),
        }
    }
    Ok(chosen)
}

/// Returns the `.snap` files of a directory, oldest first.
fn files(storage: &dyn Storage, directory: &Path) -> Result<Vec<PathBuf>, disk::Error> {
    let names = storage.list(directory)?.into_iter();
    let is_snap = |name: &disk::Name| {
        !name.is_dir && matches!(FileKind::of(&name.name.to_string_lossy()), FileKind::Snap(_))
    };
    Ok(names.filter(is_snap).map(|name| directory.join(name.name)).collect())
}

/// Removes the oldest `.snap` files until at most `keep` remain, and returns their paths. A `keep`
/// of 0 removes none.
pub fn purge(
    storage: &dyn Storage,
    directory: &Path,
    keep: usize,
) -> Result<Vec<PathBuf>, disk::Error> {
    let mut files = files(storage, directory)?;
    files.truncate(if keep == 0 { 0 } else { files.len().saturating_sub(keep) });
    for path in &files {
        storage.remove(path)?;
    }
    Ok(files)
}

/// Removes the `.snap.db` files whose snapshot index is below `index`, and returns their paths.
pub fn release_databases(
    storage: &dyn Storage,
    directory: &Path,
    index: u64,
) -> Result<Vec<PathBuf>, disk::Error> {
    let mut removed = Vec::new();
    for name in storage.list(directory)? {
        match FileKind::of(&name.name.to_string_lossy()) {
            FileKind::SnapDb(Some(of)) if of < index => {
                let path = directory.join(&name.name);
                storage.remove(&path)?;
                removed.push(path);
            }
            _ => {}
        }
    }
    Ok(removed)
}

/// Removes the `tmp*` and `db.tmp*` files of interrupted operations, as etcd does at startup. No
/// other process may be writing to the directory.
pub fn remove_leftovers(
    storage: &dyn Storage,
    directory: &Path,
) -> Result<Vec<PathBuf>, disk::Error> {
    let mut removed = Vec::new();
    for name in storage.list(directory)? {
        let kind = FileKind::of(&name.name.to_string_lossy());
        if !name.is_dir && matches!(kind, FileKind::Partial | FileKind::DefragScratch) {
            let path = directory.join(&name.name);
            storage.remove(&path)?;
            removed.push(path);
        }
    }
    Ok(removed)
}
