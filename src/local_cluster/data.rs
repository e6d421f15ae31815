//! Reads a backup or a member's database, and checks that an etcd can open it.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::binary::Etcd;
use super::error::Error;
use crate::data_dir::layout;
use crate::disk::{self, OnDisk, Storage};
use crate::inspect::{self, Database, OpenError, Opening};
use crate::maintain::{
    InitialCluster, Restore, RestoreError, RestoreOptions, RestoreSource, SEGMENT_BYTES,
};
use crate::schema::{Bucket, Version, keys};
use crate::store::{self, ReplayError, ReplayOptions, Replayed};

/// What a database says about the server that can open it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Facts {
    /// The `x` of the oldest etcd 3.x that accepts the data.
    minor: i64,
    pub(super) auth_enabled: bool,
    has_hash: bool,
}

impl Facts {
    pub(super) fn of_path(path: &Path) -> Result<Self, OpenError> {
        inspect::with_database(path, &Opening::default(), Self::read)
    }

    fn read(database: &Database<'_>) -> Result<Self, OpenError> {
        let get = |bucket: Bucket, key| -> Result<_, OpenError> {
            let Some(bucket) = database.tx().bucket(bucket.name().as_bytes())? else {
                return Ok(None);
            };
            Ok(bucket.get(key)?.map(|value| value.to_vec()))
        };
        // etcd rejects a newer cluster version, and since 3.6 also a newer storage version.
        let versions = [
            get(Bucket::Cluster, keys::CLUSTER_VERSION)?,
            get(Bucket::Meta, keys::STORAGE_VERSION)?,
        ];
        let minors = versions.iter().flatten();
        let minors =
            minors.filter_map(|text| Some(Version::parse(str::from_utf8(text).ok()?)?.minor));
        Ok(Self {
            minor: minors.max().unwrap_or(0),
            auth_enabled: get(Bucket::Auth, keys::AUTH_ENABLED)?.is_some_and(|flag| flag == [1]),
            has_hash: database.trailer.is_some(),
        })
    }

    /// Fails if the data, which is at `path`, is too new for `etcd`.
    pub(super) fn check(self, path: &Path, etcd: &Etcd) -> Result<(), Error> {
        if self.minor <= etcd.version.minor {
            return Ok(());
        }
        Err(Error::TooNew {
            data: path.to_owned(),
            minor: self.minor,
            etcd: etcd.path.clone(),
            version: Box::new(etcd.version.clone()),
        })
    }
}

/// Returns whether etcd has run in `data_dir`, or data was restored to it.
pub(super) fn has_data(data_dir: &Path) -> bool {
    data_dir.join(layout::WAL).exists()
}

/// A snapshot, a database file or a stopped member, opened only for reading.
pub(super) struct Source {
    path: PathBuf,
    /// The database with its WAL applied, if the input is a data directory.
    replayed: Option<Replayed>,
    facts: Facts,
}

impl Source {
    pub(super) fn open(path: &Path, etcd: &Etcd) -> Result<Self, Error> {
        inspect::expect_database(path)?;
        if let Some((expected, found)) = inspect::truncation(path) {
            return Err(Error::Damaged(format!(
                "{} is truncated: expected {expected} bytes, found {found}",
                path.display()
            )));
        }
        let replayed = path.is_dir().then(|| replay(path)).transpose()?;
        let facts = match &replayed {
            Some(replayed) => Facts::read(&Database::of(&*replayed.image)?)?,
            None => Facts::of_path(path)?,
        };
        facts.check(path, etcd)?;
        Ok(Self { path: path.to_owned(), replayed, facts })
    }

    /// Describes the writes that may be missing from the data.
    pub(super) fn warnings(&self) -> Vec<String> {
        let Some(replayed) = &self.replayed else { return Vec::new() };
        let omitted = (replayed.to < replayed.last).then(|| {
            format!(
                "WAL entries after {} are omitted, because this member did not record them as \
                 committed",
                replayed.to
            )
        });
        replayed.warnings.iter().cloned().chain(omitted).collect()
    }

    /// Creates the data directory of the member `name`.
    pub(super) fn restore(
        &self,
        cluster: &InitialCluster,
        token: &str,
        name: &str,
        data_dir: &Path,
        etcd: &Etcd,
    ) -> Result<(), Error> {
        let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
        let mut options = RestoreOptions::default();
        if let Some(replayed) = &self.replayed {
            options.source = RestoreSource::Image(replayed.image.clone());
        }
        let plan = Restore {
            snapshot: &self.path,
            name,
            cluster,
            token,
            data_dir,
            wal_dir: None,
            // A member's own database has no hash.
            skip_hash_check: !self.facts.has_hash,
            bump_revision: 0,
            release: etcd.release,
            segment_bytes: SEGMENT_BYTES,
        };
        match options.restore(&storage, &plan) {
            Ok(_) => Ok(()),
            Err(RestoreError::InUse { file }) => Err(Error::InputInUse(file)),
            Err(error) => Err(Error::Restore(Box::new(error))),
        }
    }
}

fn replay(path: &Path) -> Result<Replayed, Error> {
    match store::replay(path, None, ReplayOptions { no_mmap: false, wait: None }) {
        Ok(Replayed { corruption: Some(corruption), .. }) => Err(Error::Damaged(corruption)),
        Ok(replayed) => Ok(replayed),
        Err(ReplayError::Disk(disk::Error::Locked { .. })) => {
            Err(Error::InputInUse(path.to_owned()))
        }
        Err(error) => Err(Error::Replay(Box::new(error))),
    }
}
