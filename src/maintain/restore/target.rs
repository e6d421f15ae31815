//! Validates, creates and cleans up the target directories of a restore.
//!
//! A restore builds its files under these temporary paths:
//!
//! ```text
//!  <data-dir>/member.unfinished/snap/db      the database, locked while the restore runs
//!  <data-dir>/member.unfinished/wal/         the WAL, by default
//!  <wal-dir>.unfinished/log/                 the WAL, with --wal-dir
//! ```
//!
//! At the end, `<wal-dir>.unfinished/log` is renamed to `<wal-dir>`, and then `member.unfinished`
//! is renamed to `member`. A restore never reuses an existing `.unfinished` directory, so its
//! cleanup cannot remove the files of another restore.
//!
//! If `<wal-dir>` exists, it can be a mount point. The WAL is then built in a directory inside it,
//! and its segment moves up before `member` appears.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use super::separate_wal::{NEW, wal_segments};
use super::{Restore, RestoreError};
use crate::base::disk::{
    self, FileOwner, Handle, Lock, Open, Storage, clean, parent_of, with_suffix,
};
use crate::format::data_dir::{GITIGNORE, INSTANCE_FILE, LOCK_FILE, LOG_FILE, layout};

pub(super) const DIR_MODE: u32 = 0o700;
const DB_MODE: u32 = 0o600;

/// The reason why a data directory is not available for a restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Occupant {
    /// The path holds something other than an unfinished restore.
    Other,
    /// Another restore is running.
    Running,
    /// An earlier restore was interrupted.
    Interrupted,
    /// Another restore has begun but has written no data. It may be running or interrupted.
    Begun,
}

/// Returns the temporary name under which the directory `path` is built.
pub(super) fn unfinished(path: &Path) -> PathBuf {
    with_suffix(path, ".unfinished")
}

/// Returns whether an entry of an adopted data directory does not count as its content.
fn may_stay_in_adopted_directory(entry: &disk::Name) -> bool {
    let names: &[&str] = if entry.is_dir {
        &["lost+found"]
    } else {
        &[GITIGNORE, INSTANCE_FILE, LOCK_FILE, LOG_FILE]
    };
    names.iter().any(|name| entry.name == *name)
}

fn is_already_exists(error: &disk::Error) -> bool {
    matches!(error, disk::Error::Failed { source, .. } if source.kind() == ErrorKind::AlreadyExists)
}

fn lock_new_database(file: &dyn Handle) -> Result<(), disk::Error> {
    for _ in 0..100 {
        if file.try_lock(Lock::Database)? {
            return Ok(());
        }
        // Another restore may hold the lock briefly to find out whether this one is running.
        std::thread::sleep(Duration::from_millis(1));
    }
    Err(disk::Error::Locked { file: file.path().to_owned() })
}

#[derive(Debug)]
pub(super) struct RestoreTarget<'s> {
    storage: &'s dyn Storage,
    /// The data directory as the caller spelled it, for error messages.
    requested: PathBuf,
    data_dir: PathBuf,
    member: PathBuf,
    /// `member.unfinished`, which is renamed to `member` at the end.
    staging: PathBuf,
    /// The WAL directory, if it is not the default.
    wal_dir: Option<PathBuf>,
    /// The segment must end up in the parent of `wal_dir`, which already exists.
    fills_wal_parent: bool,
    /// The parent directories that this restore created, outermost first.
    created_parents: Vec<PathBuf>,
    /// The unfinished directories that this restore created. A failure removes them recursively.
    unfinished_dirs: Vec<PathBuf>,
    /// The owner to set on the new files, or `None` to leave them owned by the current user.
    owner: Option<FileOwner>,
}

impl<'s> RestoreTarget<'s> {
    /// Builds the directory `name` in a data directory that may hold a member, with that one's owner.
    pub(super) fn inside(storage: &'s dyn Storage, data_dir: &Path, name: &Path) -> Self {
        let target = Self::new(storage, data_dir);
        let owner = FileOwner::of_target(&target.member).or_else(|| FileOwner::of_target(data_dir));
        Self { member: name.to_owned(), owner, ..target }
    }

    /// Builds the WAL as the directory `path`. Its parent supplies an owner that is still unknown.
    pub(super) fn with_wal_in(self, path: PathBuf) -> Self {
        let is_new = !self.data_dir.exists();
        let owner = if is_new { FileOwner::of_target(parent_of(&path)) } else { self.owner };
        Self { wal_dir: Some(path), owner, ..self }
    }

    /// Overrides the owner that the directories suggest, unless that is the same user.
    pub(super) fn owned_by(mut self, owner: Option<FileOwner>) -> Self {
        if owner.is_some() && owner.map(FileOwner::user) != self.owner.map(FileOwner::user) {
            self.owner = owner;
        }
        self
    }

    pub(super) fn owner(&self) -> Option<FileOwner> {
        self.owner
    }

    /// Fails if another restore is building its files in `data_dir`.
    pub(super) fn expect_idle(
        storage: &'s dyn Storage,
        data_dir: &Path,
    ) -> Result<(), RestoreError> {
        match Self::new(storage, data_dir).occupied() {
            error @ RestoreError::Occupied { occupant: Occupant::Running, .. } => Err(error),
            _ => Ok(()),
        }
    }

    fn new(storage: &'s dyn Storage, data_dir: &Path) -> Self {
        let member = data_dir.join(layout::MEMBER);
        Self {
            storage,
            requested: data_dir.to_owned(),
            data_dir: data_dir.to_owned(),
            staging: unfinished(&member),
            member,
            wal_dir: None,
            fills_wal_parent: false,
            created_parents: Vec::new(),
            unfinished_dirs: Vec::new(),
            owner: None,
        }
    }

    /// Checks that the target directories are available, without changing anything.
    pub(super) fn check(
        storage: &'s dyn Storage,
        plan: &Restore<'_>,
    ) -> Result<Self, RestoreError> {
        let adopt = plan.adopts_directory;
        let data_dir = clean(plan.data_dir);
        let mut target = Self {
            requested: plan.data_dir.to_owned(),
            owner: if adopt { FileOwner::of_target(plan.data_dir) } else { None },
            ..Self::new(storage, &data_dir)
        };
        let is_ignored = |entry: &disk::Name| adopt && may_stay_in_adopted_directory(entry);
        let empty = match storage.kind(&target.data_dir)? {
            Some(true) => storage.list(&target.data_dir)?.iter().all(is_ignored),
            Some(false) => false,
            None => true,
        };
        if !empty {
            return Err(target.occupied());
        }
        if let Some(requested) = plan.wal_dir {
            let wal_dir = clean(requested);
            let at = |path: &Path| storage.resolve(path);
            if at(&wal_dir) != at(&target.member.join(layout::WAL_NAME)) {
                target.fills_wal_parent = adopt
                    && matches!(storage.kind(&wal_dir), Ok(Some(true)))
                    && wal_segments(storage, &wal_dir)?.is_empty();
                let built =
                    if target.fills_wal_parent { wal_dir.join(NEW) } else { wal_dir.clone() };
                target.check_wal_dir(requested, &wal_dir, &built)?;
                target.wal_dir = Some(built);
            }
        }
        Ok(target)
    }

    /// `built` is the directory that the restore creates for the WAL directory `path`.
    fn check_wal_dir(
        &self,
        requested: &Path,
        path: &Path,
        built: &Path,
    ) -> Result<(), RestoreError> {
        let wal_dir = requested.to_owned();
        if self.storage.exists(built).unwrap_or(true) {
            return Err(RestoreError::WalExists { wal_dir });
        }
        let at = self.storage.resolve(path);
        for member in [&self.member, &self.staging] {
            if at.starts_with(self.storage.resolve(member)) {
                return Err(RestoreError::WalInside { wal_dir, member: member.clone() });
            }
        }
        if self.storage.resolve(&self.data_dir).starts_with(&at) {
            return Err(RestoreError::WalAbove { wal_dir, data_dir: self.requested.clone() });
        }
        let unfinished = unfinished(built);
        if self.storage.exists(&unfinished).unwrap_or(true) {
            return Err(RestoreError::WalUnfinished { wal_dir, unfinished });
        }
        Ok(())
    }

    fn occupied(&self) -> RestoreError {
        let data_dir = self.requested.clone();
        RestoreError::Occupied { data_dir, occupant: self.occupant() }
    }

    /// Finds out what occupies the data directory. A running restore holds its database's lock.
    fn occupant(&self) -> Occupant {
        let staging_exists = || self.storage.exists(&self.staging).unwrap_or(false);
        if !staging_exists() {
            return Occupant::Other;
        }
        match self.storage.open(&self.db(), Open::Read) {
            Ok(db) => match db.try_lock(Lock::DatabaseShared) {
                Ok(false) => Occupant::Running,
                // Do not call an empty file interrupted, because a running restore may not have
                // taken its lock yet.
                Ok(true) if db.length().is_ok_and(|length| length == 0) => Occupant::Begun,
                Ok(true) if db.is_current().unwrap_or(false) => Occupant::Interrupted,
                // The other restore just finished or cleaned up.
                _ => Occupant::Other,
            },
            Err(_) if staging_exists() => Occupant::Begun,
            Err(_) => Occupant::Other,
        }
    }

    pub(super) fn snap(&self) -> PathBuf {
        self.staging.join(layout::SNAP_NAME)
    }

    pub(super) fn db(&self) -> PathBuf {
        self.snap().join(layout::DATABASE_NAME)
    }

    pub(super) fn wal(&self) -> PathBuf {
        match &self.wal_dir {
            Some(wal_dir) => unfinished(wal_dir).join("log"),
            None => self.staging.join(layout::WAL_NAME),
        }
    }

    /// Creates the directories and an empty locked database.
    ///
    /// Keep the returned handle open. Its lock shows other processes that this restore is running.
    pub(super) fn create(&mut self) -> Result<Arc<dyn Handle>, RestoreError> {
        self.create_dirs(&self.data_dir.clone())?;
        self.create_unfinished(&self.staging.clone(), |target| target.occupied())?;
        // Another restore may have finished since `check`. None can finish while this one has
        // the `.unfinished` directory.
        if self.storage.exists(&self.member)? {
            let data_dir = self.requested.clone();
            return Err(RestoreError::Occupied { data_dir, occupant: Occupant::Other });
        }
        self.storage.create_dir(&self.snap(), DIR_MODE)?;
        let db = self.storage.open(&self.db(), Open::New(DB_MODE))?;
        lock_new_database(&*db)?;
        self.storage.sync_dir(&self.data_dir)?;
        if let Some(wal_dir) = self.wal_dir.clone() {
            let staging = unfinished(&wal_dir);
            self.create_dirs(parent_of(&wal_dir))?;
            self.create_unfinished(&staging, |_| RestoreError::WalUnfinished {
                wal_dir: wal_dir.clone(),
                unfinished: staging.clone(),
            })?;
            if self.storage.exists(&wal_dir)? {
                return Err(RestoreError::WalExists { wal_dir });
            }
            self.storage.sync_dir(parent_of(&staging))?;
        }
        Ok(db)
    }

    /// Creates the `.unfinished` directory `dir`. If `dir` exists, calls `taken` for the error.
    fn create_unfinished(
        &mut self,
        dir: &Path,
        taken: impl Fn(&Self) -> RestoreError,
    ) -> Result<(), RestoreError> {
        match self.storage.create_dir(dir, DIR_MODE) {
            Err(error) if is_already_exists(&error) => Err(taken(self)),
            created => {
                created?;
                self.unfinished_dirs.push(dir.to_owned());
                Ok(())
            }
        }
    }

    /// Creates a directory and its missing parents, and syncs the parent of each.
    fn create_dirs(&mut self, path: &Path) -> Result<(), disk::Error> {
        if path.as_os_str().is_empty() || self.storage.kind(path)? == Some(true) {
            return Ok(());
        }
        if let Some(parent) = path.parent() {
            self.create_dirs(parent)?;
        }
        match self.storage.create_dir(path, DIR_MODE) {
            // Another process created it concurrently.
            Err(error) if is_already_exists(&error) && self.storage.kind(path)? == Some(true) => {
                Ok(())
            }
            created => {
                created?;
                self.created_parents.push(path.to_owned());
                self.storage.sync_dir(parent_of(path))
            }
        }
    }

    /// Renames the directories to their final names. Their contents must already be durable.
    pub(super) fn publish(&mut self) -> Result<(), disk::Error> {
        if let Some(owner) = self.owner {
            self.unfinished_dirs
                .iter()
                .chain(&self.created_parents)
                .try_for_each(|created| owner.take_over(created))?;
        }
        if let Some(wal_dir) = self.wal_dir.clone() {
            self.storage.rename(&self.wal(), &wal_dir)?;
            self.unfinished_dirs.push(wal_dir.clone());
            self.storage.remove_dir(&unfinished(&wal_dir))?;
            if self.fills_wal_parent {
                self.move_segments_up(&wal_dir)?;
            }
            self.storage.sync_above(&wal_dir, 1)?;
        }
        self.storage.rename(&self.staging, &self.member)?;
        self.unfinished_dirs.clear();
        self.created_parents.clear();
        self.storage.sync_above(&self.member, 1)
    }

    fn move_segments_up(&mut self, built: &Path) -> Result<(), disk::Error> {
        for name in wal_segments(self.storage, built)? {
            let segment = parent_of(built).join(&name);
            self.storage.rename(&built.join(&name), &segment)?;
            self.unfinished_dirs.push(segment);
        }
        self.storage.sync_dir(parent_of(built))?;
        self.storage.sync_dir(built)?;
        self.storage.remove_dir(built)
    }

    /// Removes what this restore created, ignoring errors.
    ///
    /// `member.unfinished` is removed after the other unfinished directories, so it remains as a
    /// marker if the cleanup is interrupted.
    pub(super) fn undo(&mut self) {
        for dir in self.unfinished_dirs.drain(..).rev() {
            let _ = self.storage.remove_all(&dir);
            let _ = self.storage.sync_dir(parent_of(&dir));
        }
        for dir in self.created_parents.drain(..).rev() {
            let _ = self.storage.remove_dir(&dir);
        }
    }
}
