//! Replaces a member whose WAL is outside `member`, possibly on another file system.
//!
//! No exchange covers both directories, so a [`Marker`] takes the place of `member` while the WAL
//! changes.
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
//! the WAL directory therefore tells whether the segments beside it are new. [`roll_back`] needs that.
//!
//! The WAL directory itself is never renamed, so it can be a link or a mount point. etcd ignores
//! its subdirectories.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::in_place::{InPlaceError, exchange, remove_leftovers, settle_marker};
use super::marker::Marker;
use super::target::{DIR_MODE, RestoreTarget};
use crate::base::disk::{self, Exchange, FileOwner, Storage};
use crate::format::data_dir::layout;
use crate::format::wal::has_segment_extension;

pub(super) const NEW: &str = "member.restoring";
const MOVING: &str = "member.moving";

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
pub(super) fn target<'s>(
    storage: &'s dyn Storage,
    data_dir: &Path,
    wal_dir: &Path,
) -> RestoreTarget<'s> {
    RestoreTarget::inside(storage, data_dir, &data_dir.join(NEW)).with_wal_in(wal_dir.join(NEW))
}

pub(super) struct SeparateWal<'a, D> {
    pub(super) disk: &'a D,
    pub(super) data_dir: &'a Path,
    pub(super) wal_dir: &'a Path,
    /// The name under which the current files are kept, in both directories.
    pub(super) aside: &'a str,
}

impl<D: Exchange> SeparateWal<'_, D> {
    /// Runs steps 2 to 6. After a failure, it tries to put the old data back.
    pub(super) fn swap(&self, owner: Option<FileOwner>) -> Result<(), InPlaceError> {
        let Self { disk, data_dir, wal_dir, aside } = *self;
        let steps = || {
            self.copy_link(layout::MEMBER, NEW)?;
            Marker::new(disk, Some(wal_dir), aside, None).block(disk, data_dir, Some(wal_dir))?;
            self.set_segments_aside(owner)?;
            move_segments(disk, &wal_dir.join(NEW), wal_dir)?;
            exchange(disk, &data_dir.join(layout::MEMBER), &data_dir.join(NEW))?;
            disk.sync_dir(data_dir).map_err(InPlaceError::NotDurable)
        };
        steps().inspect_err(|_| _ = settle_marker(disk, data_dir, Some(wal_dir)))?;
        // The restore is complete, and the next one removes what stays here.
        _ = remove_leftovers(disk, data_dir, Some(wal_dir));
        // This succeeds only if there were no old segments.
        _ = disk.remove_dir(&wal_dir.join(aside));
        Ok(self.redirect_link()?)
    }

    /// Replaces the segments with those that are kept as `old_name`, from wherever that stopped.
    pub(super) fn bring_back(
        &self,
        old_name: &str,
        owner: Option<FileOwner>,
    ) -> Result<(), disk::Error> {
        let Self { disk, wal_dir, aside, .. } = *self;
        disk.sync_dir(wal_dir)?;
        if !disk.exists(&wal_dir.join(aside))? {
            self.set_segments_aside(owner)?;
        }
        let old = wal_dir.join(old_name);
        if disk.exists(&old)? {
            move_segments(disk, &old, wal_dir)?;
            // The directory stays if the user has put other files there.
            _ = disk.remove_dir(&old);
            disk.sync_dir(wal_dir)?;
        }
        self.copy_link(aside, old_name)
    }

    /// Keeps a reader of the member that was set aside from replaying the WAL of its successor.
    pub(super) fn redirect_link(&self) -> Result<(), disk::Error> {
        let member = self.data_dir.join(self.aside);
        let link = member.join(layout::WAL_NAME);
        if !self.is_link_to_wal(&link) {
            return Ok(());
        }
        self.disk.remove(&link)?;
        let segments = self.disk.resolve(&self.wal_dir.join(self.aside));
        if self.disk.exists(&segments)? {
            symlink(Ok(segments), link)?;
        }
        self.disk.sync_dir(&member)
    }

    fn is_link_to_wal(&self, path: &Path) -> bool {
        path.is_symlink() && self.disk.resolve(path) == self.disk.resolve(self.wal_dir)
    }

    /// Gives the member `to` the link through which the member `from` reaches the WAL, if any.
    fn copy_link(&self, from: &str, to: &str) -> Result<(), disk::Error> {
        let [model, link] = [from, to].map(|name| self.data_dir.join(name).join(layout::WAL_NAME));
        if !self.is_link_to_wal(&model) {
            return Ok(());
        }
        if link.is_symlink() {
            self.disk.remove(&link)?;
        }
        // Data from before the WAL became separate keeps its own.
        if !self.disk.exists(&link)? {
            symlink(model.read_link(), link)?;
        }
        self.disk.sync_dir(&self.data_dir.join(to))
    }

    /// Step 4.
    fn set_segments_aside(&self, owner: Option<FileOwner>) -> Result<(), disk::Error> {
        let Self { disk, wal_dir, aside, .. } = *self;
        let moving = wal_dir.join(MOVING);
        if !disk.exists(&moving)? {
            disk.create_dir(&moving, DIR_MODE)?;
        }
        if let Some(owner) = owner {
            owner.take_over(&moving)?;
        }
        disk.sync_dir(wal_dir)?;
        move_segments(disk, wal_dir, &moving)?;
        disk.rename(&moving, &wal_dir.join(aside))?;
        disk.sync_dir(wal_dir)
    }
}

fn symlink(target: std::io::Result<PathBuf>, file: PathBuf) -> Result<(), disk::Error> {
    let linked = target.and_then(|target| std::os::unix::fs::symlink(target, &file));
    linked.map_err(|source| disk::Error::Failed { operation: "symlink", file, source })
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

/// Reverses steps 3 to 5 from wherever they stopped. It can be interrupted too.
pub(super) fn roll_back(
    disk: &impl Exchange,
    data_dir: &Path,
    wal_dir: &Path,
    marker: &Marker,
) -> Result<(), InPlaceError> {
    put_segments_back(disk, wal_dir, &wal_dir.join(&marker.old))?;
    let [member, old] = [layout::MEMBER, &marker.old].map(|name| data_dir.join(name));
    if disk.exists(&old)? {
        exchange(disk, &member, &old)?;
    } else {
        disk.remove(&member)?;
    }
    Ok(disk.sync_dir(data_dir)?)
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
