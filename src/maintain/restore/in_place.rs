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
//! never has the name `member.unfinished`, which users are told to remove.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use super::target::Target;
use super::{Restore, RestoreError, RestoreOptions, Restored, build_member};
use crate::data_dir::{DataDir, layout};
use crate::disk::{self, Exchange, Handle, Lock, Open, Storage, parent_of, unused_path};
use crate::maintain::lock::{Access, LockError, lock_database};
use crate::wal::has_segment_extension;

#[derive(Debug, thiserror::Error)]
pub(crate) enum InPlaceError {
    #[error("the member is running: a process has locked {}", file.display())]
    Running { file: PathBuf },
    #[error("the file system cannot swap two directories atomically: {0}")]
    NoExchange(#[source] disk::Error),
    #[error(
        "the restored data is in place and the old data is in {}, but a crash can undo that: {source}",
        old.display()
    )]
    NotDurable { old: PathBuf, source: disk::Error },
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
    wait: Option<Duration>,
) -> Result<(), InPlaceError> {
    lock_member(storage, data_dir, wait).map(drop)
}

fn lock_member(
    storage: &dyn Storage,
    data_dir: &Path,
    wait: Option<Duration>,
) -> Result<Vec<Arc<dyn Handle>>, InPlaceError> {
    const ONE_ATTEMPT: Duration = Duration::from_nanos(1);
    let files = DataDir::at(data_dir);
    let wait = wait.unwrap_or(ONE_ATTEMPT);
    let mut locks = match lock_database(storage, &files.database(), Access::Read, wait) {
        Ok(database) => vec![database],
        Err(LockError::Missing { .. }) => Vec::new(),
        Err(LockError::Disk(error)) => return Err(error.into()),
    };
    // etcd keeps running if its database is deleted or replaced.
    if storage.exists(files.wal())? {
        let names = storage.list(files.wal())?.into_iter().map(|it| files.wal().join(it.name));
        if let Some(file) = names.rev().find(|file| has_segment_extension(file)) {
            let segment = storage.open(&file, Open::Write)?;
            if !segment.try_lock(Lock::Segment)? {
                return Err(InPlaceError::Running { file });
            }
            locks.push(segment);
        }
    }
    Ok(locks)
}

impl RestoreOptions {
    /// Restores into an existing data directory. Also returns the new path of its old `member`.
    ///
    /// The member's WAL must be in `member/wal`. [`Restore::wal_dir`] is ignored.
    pub(crate) fn restore_in_place(
        &self,
        disk: &(impl Exchange + Clone + 'static),
        plan: &Restore<'_>,
    ) -> Result<(Restored, Option<PathBuf>), InPlaceError> {
        let storage: Arc<dyn Storage> = Arc::new(disk.clone());
        let member = plan.data_dir.join(layout::MEMBER);
        let is_taken = |path: &Path| disk.exists(path).unwrap_or(false);
        let old = disk.exists(&member)?.then(|| unused_path(&member, layout::OLD_SUFFIX, is_taken));
        let mut target = Target::inside(disk, plan.data_dir, old.as_ref().unwrap_or(&member));
        let source = self.source(disk, plan)?;
        let built = build_member(&storage, plan, source.as_ref(), &mut target);
        let restored = built.inspect_err(|_| target.undo())?;
        if let Some(old) = &old {
            swap(disk, &member, old)?;
        }
        Ok((restored, old))
    }
}

/// Exchanges `member` with the restored directory `other`.
fn swap(disk: &impl Exchange, member: &Path, other: &Path) -> Result<(), InPlaceError> {
    use ErrorKind::{CrossesDevices, InvalidInput, ResourceBusy, Unsupported};
    let data_dir = parent_of(member);
    // The locks are held only for the exchange. An etcd that waited for them during the restore
    // would continue with the old database, which it has opened, and the new WAL.
    let locks = lock_member(disk, data_dir, None).inspect_err(|_| _ = disk.remove_all(other))?;
    disk.exchange(member, other).map_err(|error| match &error {
        disk::Error::Failed { source, .. }
            if matches!(
                source.kind(),
                InvalidInput | Unsupported | CrossesDevices | ResourceBusy
            ) =>
        {
            _ = disk.remove_all(other);
            InPlaceError::NoExchange(error)
        }
        // After an I/O error, `other` can hold either side.
        _ => error.into(),
    })?;
    drop(locks);
    disk.sync_dir(data_dir).map_err(|source| InPlaceError::NotDurable { old: other.into(), source })
}

#[cfg(test)]
mod tests;
