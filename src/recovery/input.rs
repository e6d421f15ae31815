//! Opens the database and the WAL of an input, either of which may be missing.

use std::path::{Path, PathBuf};

use super::Error;
use super::database::read_buckets;
use super::log::WalIndex;
use crate::base::disk::{self, Image, MemoryImage};
use crate::format::data_dir::{DataDir, Kind};
use crate::format::snap::{self, FileKind};
use crate::inspect::{Opening, with_steady_image};

/// A data directory, database or snapshot, and how to read it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RecoveryInput<'a> {
    pub(crate) path: &'a Path,
    /// The WAL directory, if it is outside the data directory.
    pub(crate) wal_dir: Option<&'a Path>,
    pub(crate) opening: &'a Opening,
}

/// An older backup, or the data of another member.
#[derive(Debug)]
pub(crate) struct SalvageBase {
    pub(crate) path: PathBuf,
    /// The WAL directory, if it is outside the data directory.
    pub(crate) wal_dir: Option<PathBuf>,
}

impl SalvageBase {
    pub(super) fn input<'a>(&'a self, opening: &'a Opening) -> RecoveryInput<'a> {
        RecoveryInput { path: &self.path, wal_dir: self.wal_dir.as_deref(), opening }
    }
}

impl RecoveryInput<'_> {
    /// Returns the data directory, or `None` if the input is a file.
    pub(crate) fn directory(&self) -> Result<Option<DataDir>, Error> {
        Ok(match Kind::with_database(self.path)? {
            Kind::DataDir(directory) => Some(directory.with_wal_in(self.wal_dir)),
            _ => None,
        })
    }

    /// Returns whether a server has the database open, and the readers will not wait for it.
    pub(crate) fn is_running(&self) -> Result<bool, Error> {
        let file = Kind::with_database(self.path)?.file();
        if self.opening.timeout.is_some() || !file.is_file() {
            return Ok(false);
        }
        Ok(!disk::open_read_only(&file)?.try_lock_shared(&file)?)
    }

    /// Calls `read` with the database and, for a data directory, its WAL.
    ///
    /// A missing database is passed as an empty one. The WAL is read second, so the WAL of a
    /// running server is never behind the database.
    pub(crate) fn open<T>(
        &self,
        read: impl FnOnce(&dyn Image, Option<WalIndex>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let directory = self.directory()?;
        self.open_database(|image, is_live| {
            let index = |directory| WalIndex::read(directory, self.opening.no_mmap, is_live);
            read(image, directory.as_ref().map(index).transpose()?)
        })
    }

    /// Like [`Self::open`], without the WAL. `read` also learns whether a server has the database.
    pub(crate) fn open_database<T>(
        &self,
        read: impl FnOnce(&dyn Image, bool) -> Result<T, Error>,
    ) -> Result<T, Error> {
        match self.directory()? {
            Some(directory) => self.with_image(&self.newest_database(&directory)?, read),
            None => self.with_image(self.path, read),
        }
    }

    fn with_image<T>(
        &self,
        file: &Path,
        read: impl FnOnce(&dyn Image, bool) -> Result<T, Error>,
    ) -> Result<T, Error> {
        if matches!(file.try_exists(), Ok(false)) {
            return read(&MemoryImage { name: file.to_owned(), content: Vec::new() }, false);
        }
        with_steady_image(file, self.opening, read)
    }

    /// Returns `db`, unless the leader sent a newer database that is not installed yet.
    fn newest_database(&self, directory: &DataDir) -> Result<PathBuf, Error> {
        let index = |file: &Path| {
            self.with_image(file, |image, _| Ok(read_buckets(image).meta().consistent_index))
        };
        let mut newest = directory.database();
        for (file, kind) in snap::list(&directory.snap()).unwrap_or_default() {
            if matches!(kind, FileKind::SnapDb(_)) && index(&file)? > index(&newest)? {
                newest = file;
            }
        }
        Ok(newest)
    }
}
