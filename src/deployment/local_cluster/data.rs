//! Reads a backup or a member's database, and checks that an etcd can open it.

use std::path::Path;
use std::sync::Arc;

use super::binary::Etcd;
use super::error::Error;
use crate::base::disk::{OnDisk, Storage};
use crate::format::data_dir::layout;
use crate::format::schema::{Bucket, Version, keys};
use crate::inspect::{self, Database, OpenError, Opening};
use crate::maintain::{self, InitialCluster, Restore, SEGMENT_BYTES};
use crate::recovery::source::CheckedInput;

/// What a database says about the server that can open it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Facts {
    /// The `x` of the oldest etcd 3.x that accepts the data.
    minor: i64,
    pub(super) auth_enabled: bool,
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

/// A checked input whose version an etcd accepts.
pub(super) struct InitialData<'a>(&'a CheckedInput);

impl<'a> InitialData<'a> {
    pub(super) fn new(source: &'a CheckedInput, etcd: &Etcd) -> Result<Self, Error> {
        source.with_database(&Opening::default(), Facts::read)?.check(source.path(), etcd)?;
        Ok(Self(source))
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
        let plan = Restore {
            source: self.0.for_restore(),
            name,
            cluster,
            token,
            data_dir,
            wal_dir: None,
            adopts_directory: false,
            bump_revision: 0,
            release: etcd.release,
            segment_bytes: SEGMENT_BYTES,
        };
        maintain::restore(&storage, &plan)
            .map(drop)
            .map_err(|error| Error::Restore(Box::new(error)))
    }
}
