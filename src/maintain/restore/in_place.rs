//! Replaces the `member` directory of a stopped member with a restored one.
//!
//! ```text
//!                                        member     member.unfinished    member.old
//!  1. Build and sync the new files.      old        new
//!  2. Rename them, and sync.             old                             new
//!  3. Exchange the two, and sync.        new                             old
//! ```
//!
//! `member` is whole at every step, so etcd never starts empty. Step 2 ensures that the old data
//! never has the name `member.unfinished`, which is removed after an interruption.
//! [`super::separate_wal`] has the steps for a WAL outside `member`.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use super::marker::Marker;
use super::separate_wal::{self, NEW, SeparateWal, wal_segments};
use super::target::{RestoreTarget, unfinished};
use super::{CopySource, Restore, RestoreError, Restored, build_member, undo};
use crate::base::disk::{
    self, Exchange, FileOwner, Handle, Lock, Open, Storage, parent_of, unused_path,
};
use crate::format::data_dir::{DataDir, layout};
use crate::maintain::lock::{Access, LockError, lock_database};

#[derive(Debug, thiserror::Error)]
pub(crate) enum InPlaceError {
    #[error("the member is running: a process has locked {}", file.display())]
    Running { file: PathBuf },
    #[error("the file system cannot swap two directories atomically: {0}")]
    NoExchange(#[source] disk::Error),
    #[error("the data is replaced, but a crash can reverse that: {0}")]
    NotDurable(#[source] disk::Error),
    #[error("a restore or an undo with the WAL directory {wal} was interrupted")]
    OtherWal { wal: String },
    #[error("{} is not a directory", member.display())]
    NoDirectory { member: PathBuf },
    #[error(transparent)]
    Restore(#[from] RestoreError),
}

impl From<disk::Error> for InPlaceError {
    fn from(error: disk::Error) -> Self {
        match error {
            disk::Error::Locked { file } => Self::Running { file },
            error => Self::Restore(error.into()),
        }
    }
}

/// Fails if the member still runs after `wait`. A `wait` of zero waits forever.
pub(crate) fn expect_stopped(
    storage: &dyn Storage,
    data_dir: &Path,
    wal_dir: Option<&Path>,
    wait: Option<Duration>,
) -> Result<(), InPlaceError> {
    lock_member(storage, data_dir, wal_dir, wait).map(drop)
}

/// Locks the files that a running server locks.
///
/// Hold the locks only for an exchange. An etcd that waited for them during the restore would
/// continue with the old database, which it has opened, and the new WAL.
pub(super) fn lock_member(
    storage: &dyn Storage,
    data_dir: &Path,
    wal_dir: Option<&Path>,
    wait: Option<Duration>,
) -> Result<Vec<Arc<dyn Handle>>, InPlaceError> {
    const ONE_ATTEMPT: Duration = Duration::from_nanos(1);
    let files = DataDir::at(data_dir).with_wal_in(wal_dir);
    let wait = wait.unwrap_or(ONE_ATTEMPT);
    let mut locks = match lock_database(storage, &files.database(), Access::Read, wait) {
        Ok(database) => vec![database],
        Err(LockError::Missing { .. }) => Vec::new(),
        Err(LockError::Disk(error)) => return Err(error.into()),
    };
    // etcd keeps running if its database is deleted or replaced.
    if let Some(name) = wal_segments(storage, files.wal())?.last() {
        let file = files.wal().join(name);
        let segment = storage.open(&file, Open::Write)?;
        if !segment.try_lock(Lock::Segment)? {
            return Err(InPlaceError::Running { file });
        }
        locks.push(segment);
    }
    Ok(locks)
}

/// Rolls back an interrupted restore, or finishes an interrupted undo. Removes their temporary files.
///
/// The caller must keep other restores in place out of `data_dir`.
pub(crate) fn settle_interrupted(
    disk: &impl Exchange,
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> Result<(), InPlaceError> {
    if !disk.exists(data_dir)? {
        return Ok(());
    }
    RestoreTarget::expect_idle(disk, data_dir)?;
    settle_marker(disk, data_dir, wal_dir)
}

pub(super) fn settle_marker(
    disk: &impl Exchange,
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> Result<(), InPlaceError> {
    let member = data_dir.join(layout::MEMBER);
    // What a killed process did last may not be durable yet.
    disk.sync_dir(data_dir)?;
    if let Some(marker) = Marker::read(disk, &member)? {
        marker.expect_wal(disk, wal_dir)?;
        match (&marker.undone, wal_dir) {
            (Some(_), _) => undo::finish(disk, data_dir, wal_dir, &marker)?,
            (None, Some(wal_dir)) => separate_wal::roll_back(disk, data_dir, wal_dir, &marker)?,
            (None, None) => return Err(InPlaceError::NoDirectory { member }),
        }
    } else if disk.kind(&member)? == Some(false) {
        return Err(InPlaceError::NoDirectory { member });
    }
    Ok(remove_leftovers(disk, data_dir, wal_dir)?)
}

/// Removes the files that hold no data of a member that has run.
pub(super) fn remove_leftovers(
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
        let name = entry.name.to_str().unwrap_or_default();
        let is_aside = layout::is_old_member(name) || layout::is_undone_member(name);
        if is_aside && Marker::read(storage, &path)?.is_some() {
            paths.push(path);
        }
    }
    paths.iter().try_for_each(|path| storage.remove_all(path))
}

/// Returns the name under which the next restore keeps the old files.
///
/// It skips the number of an undone restore, so that a repeated undo cannot hit a later restore.
pub(crate) fn unused_old_name(
    storage: &dyn Storage,
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> String {
    let exists = |name: &str| {
        let mut directories = [data_dir].into_iter().chain(wal_dir);
        directories.any(|directory| storage.exists(&directory.join(name)).unwrap_or(false))
    };
    let is_taken = |name: &Path| {
        let name = name.to_string_lossy();
        exists(&name) || exists(&layout::undone_name(&name))
    };
    unused_path(Path::new(layout::MEMBER), layout::OLD_SUFFIX, is_taken).display().to_string()
}

/// Restores into a data directory that may hold a member. The old files are kept under
/// [`unused_old_name`], in the data directory and in a separate WAL directory.
///
/// [`Restore::wal_dir`] must be `None` if the WAL is in `member/wal`. Without an `owner`, the new
/// files get that of the old ones.
pub(crate) fn restore_in_place(
    disk: &(impl Exchange + Clone + 'static),
    plan: &Restore<'_>,
    owner: Option<FileOwner>,
) -> Result<Restored, InPlaceError> {
    let storage: Arc<dyn Storage> = Arc::new(disk.clone());
    let data_dir = plan.data_dir;
    let member = data_dir.join(layout::MEMBER);
    let old_name = unused_old_name(disk, data_dir, plan.wal_dir);
    let source = CopySource::open(disk, plan.source)?;
    let build = |mut target: RestoreTarget<'_>| {
        let built = build_member(&storage, plan, &source, &mut target);
        built.inspect_err(|_| target.undo())
    };
    match plan.wal_dir {
        Some(wal_dir) => {
            let target = separate_wal::target(disk, data_dir, wal_dir).owned_by(owner);
            let owner = target.owner();
            let restored = build(target)?;
            SeparateWal { disk, data_dir, wal_dir, aside: &old_name }.swap(owner)?;
            Ok(restored)
        }
        None if disk.exists(&member)? => {
            let old = data_dir.join(&old_name);
            let restored = build(RestoreTarget::inside(disk, data_dir, &old).owned_by(owner))?;
            swap(disk, &member, &old)?;
            Ok(restored)
        }
        None => Ok(build(RestoreTarget::inside(disk, data_dir, &member).owned_by(owner))?),
    }
}

/// Exchanges `member` with the restored directory `other`.
fn swap(disk: &impl Exchange, member: &Path, other: &Path) -> Result<(), InPlaceError> {
    let data_dir = parent_of(member);
    let locks = lock_member(disk, data_dir, None, None);
    let locks = locks.inspect_err(|_| _ = disk.remove_all(other))?;
    exchange(disk, member, other).inspect_err(|error| {
        // After an I/O error, `other` can hold either side.
        if matches!(error, InPlaceError::NoExchange(_)) {
            _ = disk.remove_all(other);
        }
    })?;
    drop(locks);
    disk.sync_dir(data_dir).map_err(InPlaceError::NotDurable)
}

pub(super) fn exchange(disk: &impl Exchange, one: &Path, other: &Path) -> Result<(), InPlaceError> {
    use ErrorKind::{CrossesDevices, InvalidInput, ResourceBusy, Unsupported};
    disk.exchange(one, other).map_err(|error| match &error {
        disk::Error::Failed { source, .. }
            if matches!(
                source.kind(),
                InvalidInput | Unsupported | CrossesDevices | ResourceBusy
            ) =>
        {
            InPlaceError::NoExchange(error)
        }
        _ => error.into(),
    })
}

#[cfg(test)]
mod tests;
