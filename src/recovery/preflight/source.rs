//! Restores a checked source to a checked target.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{Content, Decision, InPlaceTarget, NewTarget};
use crate::inspect::{OpenError, Opening};
use crate::maintain::{
    self, InPlaceError, OnDisk, Restore, RestoreError, RestoreSource, Restored, Storage,
};
use crate::recovery::source::Source;

/// A source that may be restored.
pub(crate) enum CheckedSource {
    Opened(Box<Source>),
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
    pub(crate) fn content(&self, opening: &Opening) -> Result<Content, OpenError> {
        match self {
            Self::Opened(source) => source.with_database(opening, Content::of),
            Self::AsEtcdutl(_) => Ok(Content::default()),
        }
    }

    pub(crate) fn restore(
        &self,
        target: &NewTarget<'_>,
        decision: &Decision,
    ) -> Result<Restored, RestoreError> {
        let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
        maintain::restore(&storage, &self.complete(target.plan(), decision))
    }

    /// Also returns the name under which the old files are kept. The paths in `plan` are ignored.
    pub(crate) fn restore_in_place(
        &self,
        target: &InPlaceTarget<'_>,
        plan: &Restore<'_>,
        decision: &Decision,
    ) -> Result<(Restored, PathBuf), InPlaceError> {
        let (data_dir, wal_dir) = (target.data_dir(), target.separate_wal());
        let plan = Restore { data_dir, wal_dir, ..self.complete(plan, decision) };
        maintain::restore_in_place(&OnDisk::default(), &plan)
    }

    fn complete<'a>(&'a self, plan: &Restore<'a>, decision: &'a Decision) -> Restore<'a> {
        let source = match (self, plan.source) {
            (Self::Opened(source), _) => source.for_restore(),
            (Self::AsEtcdutl(path), RestoreSource::Unverified(_)) => {
                RestoreSource::Unverified(path)
            }
            (Self::AsEtcdutl(path), _) => RestoreSource::Snapshot(path),
        };
        let Decision { bump, token } = decision;
        Restore { source, token, bump_revision: *bump, ..*plan }
    }
}

impl Source {
    /// Returns the database with its WAL applied. Opening the source has verified the hash.
    pub(crate) fn for_restore(&self) -> RestoreSource<'_> {
        match self.replayed() {
            Some(replayed) => RestoreSource::Image(&*replayed.image),
            None => RestoreSource::Unverified(self.database_file()),
        }
    }
}
