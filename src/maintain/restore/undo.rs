//! Puts back the data that a restore in place has kept, and keeps the restored data instead.
//!
//! ```text
//!                             data directory              separate WAL directory
//!                             member  .old    .undone     *.wal  member.old  member.undone
//!  1. Write the marker.       new     old     marker      new    old
//!  2. Exchange.               marker  old     new         new    old
//!  3. Move the new segments.  marker  old     new                old         new
//!  4. Move the old segments.  marker  old     new         old                new
//!  5. Exchange.               old     marker  new         old                new
//!  6. Remove the marker.      old             new         old                new
//! ```
//!
//! Each step is durable before the next begins. After step 2, an interrupted undo only goes
//! forward. Step 3 ends with a rename, so `member.undone` in the WAL directory shows that it is done.

use std::path::Path;

use super::in_place::{InPlaceError, exchange, remove_leftovers, unused_old_name};
use super::marker::Marker;
use super::separate_wal::SeparateWal;
use crate::base::disk::{Exchange, FileOwner};
use crate::format::data_dir::layout;

/// Makes the directory `old_name` the member again. Returns the new name of the current one.
///
/// `wal_dir` must be `None` if the WAL is in `member/wal`.
pub(crate) fn undo_restore(
    disk: &impl Exchange,
    data_dir: &Path,
    wal_dir: Option<&Path>,
    old_name: &str,
) -> Result<String, InPlaceError> {
    let mut undone = layout::undone_name(old_name);
    for directory in [data_dir].into_iter().chain(wal_dir) {
        if disk.exists(&directory.join(&undone))? {
            undone = layout::undone_name(&unused_old_name(disk, data_dir, wal_dir));
        }
    }
    let marker = Marker::new(disk, wal_dir, old_name, Some(&undone));
    let blocked = marker.block(disk, data_dir, wal_dir);
    blocked.inspect_err(|_| _ = remove_leftovers(disk, data_dir, wal_dir))?;
    finish(disk, data_dir, wal_dir, &marker)?;
    Ok(undone)
}

/// Runs steps 3 to 6 from wherever they stopped.
pub(super) fn finish(
    disk: &impl Exchange,
    data_dir: &Path,
    wal_dir: Option<&Path>,
    marker: &Marker,
) -> Result<(), InPlaceError> {
    let old = data_dir.join(&marker.old);
    let wal =
        wal_dir.map(|wal_dir| SeparateWal { disk, data_dir, wal_dir, aside: marker.displaced() });
    if let Some(wal) = &wal {
        wal.bring_back(&marker.old, FileOwner::of_target(&old))?;
    }
    exchange(disk, &data_dir.join(layout::MEMBER), &old)?;
    disk.sync_dir(data_dir).map_err(InPlaceError::NotDurable)?;
    if let Some(wal) = &wal {
        wal.redirect_link()?;
    }
    disk.remove(&old)?;
    Ok(disk.sync_dir(data_dir)?)
}
