//! Replaces a member whose WAL is outside `member`, possibly on another file system.
//!
//! No exchange covers both directories, so a file takes the place of `member` while the WAL
//! changes. etcd cannot create its directories below that marker, and exits before it opens the WAL.
//!
//! ```text
//!                             data directory                  WAL directory
//!                             member  .old    .restoring      *.wal  member.old  member.restoring
//!  1. Build the new files.    old             new             old                new
//!  2. Write the marker.       old     marker  new             old                new
//!  3. Exchange.               marker  old     new             old                new
//!  4. Move the old segments.  marker  old     new                    old         new
//!  5. Move the new segment.   marker  old     new             new    old
//!  6. Exchange.               new     old     marker          new    old
//! ```
//!
//! Each step is durable before the next begins. Step 4 collects the segments in `member.moving`,
//! and then renames that directory. While the marker is in place, the existence of `member.old` in
//! the WAL directory therefore tells whether the segments beside it are new. [`undo`] relies on that.
//!
//! The WAL directory itself is never renamed, so it can be a link or a mount point. etcd ignores
//! its subdirectories.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::in_place::{InPlaceError, exchange, lock_member};
use super::target::{DIR_MODE, Target, unfinished};
use crate::base::disk::{self, Exchange, Open, Owner, Storage};
use crate::format::data_dir::layout;
use crate::format::wal::has_segment_extension;

const NEW: &str = "member.restoring";
const MOVING: &str = "member.moving";

/// The content of the file that blocks etcd.
#[derive(serde::Serialize, serde::Deserialize)]
pub(crate) struct Marker {
    /// For a user who finds the file.
    note: String,
    /// The name under which the old files are kept.
    pub(crate) old: String,
    /// The resolved WAL directory. It is only compared, because etcd's user could change it.
    wal: String,
}

impl Marker {
    /// Returns `None` if `path` is anything but a marker.
    pub(crate) fn read(storage: &dyn Storage, path: &Path) -> Result<Option<Self>, disk::Error> {
        const MAX_BYTES: usize = 16 << 10;
        if storage.kind(path)? != Some(false) {
            return Ok(None);
        }
        let mut bytes = vec![0; MAX_BYTES];
        let length = storage.open(path, Open::Read)?.read_at(&mut bytes, 0)?;
        let marker = serde_json::from_slice::<Self>(&bytes[..length]).ok();
        Ok(marker.filter(|marker| layout::is_old_member(&marker.old)))
    }
}

/// Returns the names of the segments in a directory that may be missing, oldest first.
pub(crate) fn wal_segments(
    storage: &dyn Storage,
    directory: &Path,
) -> Result<Vec<OsString>, disk::Error> {
    if !storage.exists(directory)? {
        return Ok(Vec::new());
    }
    let names = storage.list(directory)?.into_iter().map(|entry| entry.name);
    Ok(names.filter(|name| has_segment_extension(Path::new(name))).collect())
}

/// Returns the target of step 1.
pub(super) fn target<'s>(storage: &'s dyn Storage, data_dir: &Path, wal_dir: &Path) -> Target<'s> {
    Target::inside(storage, data_dir, &data_dir.join(NEW)).with_wal_in(wal_dir.join(NEW))
}

pub(super) struct SeparateWal<'a, D> {
    pub(super) disk: &'a D,
    pub(super) data_dir: &'a Path,
    pub(super) wal_dir: &'a Path,
    /// A name that is unused in both directories.
    pub(super) old_name: &'a Path,
}

impl<D: Exchange> SeparateWal<'_, D> {
    /// Runs steps 2 to 6. After a failure, it tries to put the old data back.
    pub(super) fn swap(&self, owner: Option<Owner>) -> Result<(), InPlaceError> {
        let Self { disk, data_dir, wal_dir, old_name } = *self;
        let steps = || {
            self.copy_link()?;
            self.block()?;
            self.replace_segments(owner)?;
            exchange(disk, &data_dir.join(layout::MEMBER), &data_dir.join(NEW))?;
            disk.sync_dir(data_dir).map_err(InPlaceError::NotDurable)
        };
        steps().inspect_err(|_| _ = undo(disk, data_dir, Some(wal_dir)))?;
        // The restore is complete, and the next one removes what stays here.
        _ = remove_leftovers(disk, data_dir, Some(wal_dir));
        // This succeeds only if there were no old segments.
        _ = disk.remove_dir(&wal_dir.join(old_name));
        Ok(self.redirect_old_link()?)
    }

    /// Keeps a reader of the old member from replaying the new WAL.
    fn redirect_old_link(&self) -> Result<(), disk::Error> {
        let old = self.data_dir.join(self.old_name);
        let link = old.join(layout::WAL_NAME);
        if !self.is_link_to_wal(&link) {
            return Ok(());
        }
        self.disk.remove(&link)?;
        let segments = self.disk.resolve(&self.wal_dir.join(self.old_name));
        if self.disk.exists(&segments)? {
            symlink(Ok(segments), link)?;
        }
        self.disk.sync_dir(&old)
    }

    fn is_link_to_wal(&self, path: &Path) -> bool {
        path.is_symlink() && self.disk.resolve(path) == self.disk.resolve(self.wal_dir)
    }

    /// Gives the new member the link through which the old one reaches the WAL, if there is one.
    fn copy_link(&self) -> Result<(), disk::Error> {
        let old = self.data_dir.join(layout::WAL);
        if !self.is_link_to_wal(&old) {
            return Ok(());
        }
        let member = self.data_dir.join(NEW);
        symlink(old.read_link(), member.join(layout::WAL_NAME))?;
        self.disk.sync_dir(&member)
    }

    /// Steps 2 and 3.
    fn block(&self) -> Result<(), InPlaceError> {
        let Self { disk, data_dir, wal_dir, old_name } = *self;
        let marker = Marker {
            note: "A restore was interrupted. Run the same `ekutl snapshot restore` again. Do not \
                remove this file: it keeps etcd from starting on a mix of old and new data."
                .to_owned(),
            old: old_name.display().to_string(),
            wal: describe(disk, wal_dir),
        };
        let [member, old] = [Path::new(layout::MEMBER), old_name].map(|name| data_dir.join(name));
        let temporary = unfinished(&member);
        let file = disk.open(&temporary, Open::New(0o644))?;
        file.write_at(&serde_json::to_vec_pretty(&marker).expect("strings serialize"), 0)?;
        file.sync_all()?;
        if disk.exists(&member)? {
            disk.rename(&temporary, &old)?;
            disk.sync_dir(data_dir)?;
            let _locks = lock_member(disk, data_dir, Some(wal_dir), None)?;
            exchange(disk, &member, &old)?;
        } else {
            let _locks = lock_member(disk, data_dir, Some(wal_dir), None)?;
            disk.rename(&temporary, &member)?;
        }
        Ok(disk.sync_dir(data_dir)?)
    }

    /// Steps 4 and 5.
    fn replace_segments(&self, owner: Option<Owner>) -> Result<(), disk::Error> {
        let Self { disk, wal_dir, old_name, .. } = *self;
        let moving = wal_dir.join(MOVING);
        disk.create_dir(&moving, DIR_MODE)?;
        if let Some(owner) = owner {
            owner.take_over(&moving)?;
        }
        disk.sync_dir(wal_dir)?;
        move_segments(disk, wal_dir, &moving)?;
        disk.rename(&moving, &wal_dir.join(old_name))?;
        disk.sync_dir(wal_dir)?;
        move_segments(disk, &wal_dir.join(NEW), wal_dir)
    }
}

fn symlink(target: std::io::Result<PathBuf>, file: PathBuf) -> Result<(), disk::Error> {
    let linked = target.and_then(|target| std::os::unix::fs::symlink(target, &file));
    linked.map_err(|source| disk::Error::Failed { operation: "symlink", file, source })
}

fn describe(storage: &dyn Storage, wal_dir: &Path) -> String {
    storage.resolve(wal_dir).display().to_string()
}

/// Continues a move that was interrupted, after which a segment can be in both directories.
fn move_segments(disk: &impl Exchange, from: &Path, to: &Path) -> Result<(), disk::Error> {
    let names = wal_segments(disk, from)?;
    for name in &names {
        if !disk.exists(&to.join(name))? {
            disk.link(&from.join(name), &to.join(name))?;
        }
    }
    disk.sync_dir(to)?;
    names.iter().try_for_each(|name| disk.remove(&from.join(name)))?;
    disk.sync_dir(from)
}

/// Reverses the steps from wherever they stopped, unless step 6 has run. It can be interrupted too.
pub(super) fn undo(
    disk: &impl Exchange,
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> Result<(), InPlaceError> {
    let member = data_dir.join(layout::MEMBER);
    // What a killed process did last may not be durable yet.
    disk.sync_dir(data_dir)?;
    if let Some(marker) = Marker::read(disk, &member)? {
        let Some(wal_dir) = wal_dir.filter(|it| describe(disk, it) == marker.wal) else {
            return Err(InPlaceError::OtherWal { wal: marker.wal });
        };
        put_segments_back(disk, wal_dir, &wal_dir.join(&marker.old))?;
        let old = data_dir.join(&marker.old);
        if disk.exists(&old)? {
            exchange(disk, &member, &old)?;
        } else {
            disk.remove(&member)?;
        }
        disk.sync_dir(data_dir)?;
    } else if disk.kind(&member)? == Some(false) {
        return Err(InPlaceError::NoDirectory { member });
    }
    Ok(remove_leftovers(disk, data_dir, wal_dir)?)
}

fn put_segments_back(disk: &impl Exchange, wal_dir: &Path, old: &Path) -> Result<(), disk::Error> {
    let moving = wal_dir.join(MOVING);
    disk.sync_dir(wal_dir)?;
    if disk.exists(old)? {
        for name in wal_segments(disk, wal_dir)? {
            disk.remove(&wal_dir.join(name))?;
        }
        disk.sync_dir(wal_dir)?;
        disk.rename(old, &moving)?;
        disk.sync_dir(wal_dir)?;
    }
    if disk.exists(&moving)? {
        move_segments(disk, &moving, wal_dir)?;
        disk.remove_dir(&moving)?;
        disk.sync_dir(wal_dir)?;
    }
    Ok(())
}

/// Removes the files that hold no old data.
fn remove_leftovers(
    storage: &dyn Storage,
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> Result<(), disk::Error> {
    let mut paths: Vec<PathBuf> =
        vec![data_dir.join(NEW), data_dir.join(layout::UNFINISHED_MEMBER)];
    if let Some(wal_dir) = wal_dir {
        paths.extend([wal_dir.join(NEW), unfinished(&wal_dir.join(NEW))]);
    }
    for entry in storage.list(data_dir)? {
        let path = data_dir.join(&entry.name);
        let is_old = entry.name.to_str().is_some_and(layout::is_old_member);
        if is_old && Marker::read(storage, &path)?.is_some() {
            paths.push(path);
        }
    }
    paths.iter().try_for_each(|path| storage.remove_all(path))
}
