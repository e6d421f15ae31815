//! Restores a checked source to a checked target.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{DataContent, InPlaceTarget, NewTarget, RestoreDecision, TargetError};
use crate::format::bolt::trailer;
use crate::inspect::restored::newest_revision;
use crate::inspect::{OpenError, Opening};
use crate::maintain::{
    self, FileOwner, OnDisk, Restore, RestoreError, RestoreSource, Restored, Storage,
};
use crate::recovery::source::CheckedInput;

/// A source that may be restored.
pub(crate) enum CheckedSource {
    Opened(Box<CheckedInput>),
    /// As in etcdutl, the only check is that of the SHA-256, during the copy.
    AsEtcdutl(PathBuf),
}

impl CheckedSource {
    pub(crate) fn path(&self) -> &Path {
        match self {
            Self::Opened(source) => source.path(),
            Self::AsEtcdutl(path) => path,
        }
    }

    /// Reads what decides the bump. etcdutl's restore does not depend on it.
    pub(crate) fn content(&self, opening: &Opening) -> Result<DataContent, OpenError> {
        let Self::Opened(source) = self else { return Ok(DataContent::default()) };
        // Use the known facts if possible, because `DataContent::of` reads every row of a database
        // that has no Kubernetes object.
        if source.facts().is_some_and(|facts| facts.lacks_kubernetes_keys) {
            let revision = source.with_database(opening, newest_revision)?;
            return Ok(DataContent { revision, is_kubernetes: false });
        }
        source.with_database(opening, DataContent::of)
    }

    /// Returns the SHA-256 of the database. etcdutl's restore does not depend on it.
    ///
    /// `is_verified` says that a wrong SHA-256 at the end of the file was not accepted.
    pub(crate) fn sha256(
        &self,
        is_verified: bool,
        opening: &Opening,
    ) -> Result<Option<[u8; 32]>, OpenError> {
        let Self::Opened(source) = self else { return Ok(None) };
        source.with_database(opening, |database| {
            let reader = database.reader();
            let image = reader.image();
            if is_verified
                && source.replayed().is_none()
                && let Some(stored) = trailer::read(image)?
            {
                return Ok(Some(stored));
            }
            // Hash only up to the last page in use. A member's file has unused space after its last
            // page, and a snapshot has none.
            let used = reader.offset(reader.tx().meta().hwm).min(image.len());
            Ok(Some(trailer::digest(image, trailer::offset(image.len()).unwrap_or(used))?))
        })
    }

    pub(crate) fn restore(
        &self,
        target: &NewTarget<'_>,
        decision: &RestoreDecision,
    ) -> Result<Restored, RestoreError> {
        let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
        maintain::restore(&storage, &self.complete(target.plan(), decision))
    }

    /// The paths in `plan` are ignored. Without an `owner`, the files get that of the old ones.
    pub(crate) fn restore_in_place(
        &self,
        target: &InPlaceTarget<'_>,
        plan: &Restore<'_>,
        decision: &RestoreDecision,
        owner: Option<FileOwner>,
    ) -> Result<Restored, TargetError> {
        let paths = &target.paths;
        paths.expect_no_link()?;
        let plan = Restore {
            data_dir: paths.data_dir,
            wal_dir: paths.separate_wal(),
            ..self.complete(plan, decision)
        };
        Ok(maintain::restore_in_place(&OnDisk::default(), &plan, owner)?)
    }

    fn complete<'a>(&'a self, plan: &Restore<'a>, decision: &'a RestoreDecision) -> Restore<'a> {
        let source = match (self, plan.source) {
            (Self::Opened(source), _) => source.for_restore(),
            (Self::AsEtcdutl(path), RestoreSource::Unverified(_)) => {
                RestoreSource::Unverified(path)
            }
            (Self::AsEtcdutl(path), _) => RestoreSource::Snapshot(path),
        };
        let RestoreDecision { bump, token, .. } = decision;
        Restore { source, token, bump_revision: *bump, ..*plan }
    }
}

impl CheckedInput {
    /// Returns the database with its WAL applied. Opening the source has verified the hash.
    pub(crate) fn for_restore(&self) -> RestoreSource<'_> {
        if let Some(replayed) = self.replayed() {
            return RestoreSource::Image(&*replayed.image);
        }
        match self.facts().and_then(|facts| facts.used_pages.as_ref()) {
            Some(pages) => RestoreSource::Checked(self.database_file(), pages),
            None => RestoreSource::Unverified(self.database_file()),
        }
    }
}
