//! Applies WAL entries to a loaded database, one at a time and without a server.

use std::path::PathBuf;
use std::time::Instant;

use crate::format::schema::{Bucket, Row, StorageVersion, Version};
use crate::format::wal::{Entry, EntryPayload, PayloadError};
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::store::apply::{Alarms, Applied, ApplyFailure, RequestOperation, apply};
use crate::store::auth::{Ambiguity, AuthChange, AuthState, UserIdentity};
use crate::store::load::{LoadedStore, each_row};
use crate::store::{Error, ReplayError, WalAdmission};

/// Applies changes to keys, leases, alarms and auth. Does not store membership or version changes.
pub(crate) struct Replayer {
    pub(crate) loaded: LoadedStore,
    /// The number of requests that took effect.
    pub(crate) applied: u64,
    /// The number of requests that the replay rejected.
    pub(crate) refused: u64,
    /// The entries whose outcome in etcd is unknown. The caller reports them.
    pub(crate) ambiguous: Vec<(u64, Ambiguity)>,
    pub(crate) admission: WalAdmission,
    cluster_version: Option<Version>,
    alarms: Alarms,
    auth: AuthState,
    auth_is_damaged: bool,
    /// Whether the storage version is 3.6 or later. etcd stores lease checkpoints from 3.6 on.
    stores_checkpoints: bool,
    path: PathBuf,
}

impl Replayer {
    /// Creates a replayer. `path` names the database in errors.
    pub(crate) fn new(mut loaded: LoadedStore, path: PathBuf) -> Result<Self, Error> {
        let view = loaded.writer.shared().view();
        let (auth, damaged) = AuthState::load(view.base().tx())?;
        let mut cluster_version = None;
        // Ignore errors. An unknown cluster version only makes more permission checks ambiguous.
        let _ = each_row(view.base().tx(), Bucket::Cluster, |row| {
            if let Row::ClusterVersion(version) = row {
                cluster_version = Some(version);
            }
        });
        let version = loaded.meta.version();
        // Store no term in a 3.4 database, because a term would mark the database as 3.5.
        loaded.committer.set_stores_term(version != StorageVersion::Unmarked);
        Ok(Self {
            loaded,
            applied: 0,
            refused: 0,
            ambiguous: Vec::new(),
            admission: WalAdmission::default(),
            cluster_version,
            alarms: Alarms::load(&view)?,
            auth,
            auth_is_damaged: !damaged.is_empty(),
            stores_checkpoints: matches!(version, StorageVersion::Stored(_)),
            path,
        })
    }

    pub(crate) fn auth(&self) -> &AuthState {
        &self.auth
    }

    pub(crate) fn alarms(&self) -> &Alarms {
        &self.alarms
    }

    pub(crate) fn has_alarms(&self) -> bool {
        self.alarms.iter().next().is_some()
    }

    pub(crate) fn alarms_allow(&self, op: RequestOperation<'_>) -> bool {
        self.alarms.allow(op, self.is_3_6()).is_ok()
    }

    /// Returns whether the rules of etcd 3.6 apply. This checks the cluster version too, because an
    /// upgrade raises the cluster version before the storage version.
    fn is_3_6(&self) -> bool {
        self.stores_checkpoints || self.cluster_version.as_ref().is_some_and(|it| it.minor >= 6)
    }

    /// Applies one entry in memory.
    pub(crate) fn apply(&mut self, entry: &Entry<'_>) -> Result<(), ReplayError> {
        let index = entry.index;
        let payload = EntryPayload::decode(entry);
        if let Some(version) = payload.as_ref().ok().and_then(EntryPayload::cluster_version) {
            self.cluster_version = Version::parse(version);
        }
        match payload {
            Ok(EntryPayload::V3(request)) => self.apply_request(index, request)?,
            Ok(EntryPayload::Empty | EntryPayload::ConfChange | EntryPayload::V2(_)) => {}
            Err(PayloadError::Kind(kind)) => {
                return Err(ReplayError::Kind { file: self.path.clone(), index, kind });
            }
            Err(PayloadError::Decode(source)) => {
                return Err(ReplayError::Entry { file: self.path.clone(), index, source });
            }
        }
        self.loaded.writer.set_applied(index, entry.term);
        Ok(())
    }

    /// Writes everything applied so far to the database.
    pub(crate) fn commit(&mut self) -> Result<(), Error> {
        if let Some(job) = self.loaded.writer.freeze() {
            self.loaded.committer.commit(job)?;
        }
        Ok(())
    }

    /// Commits if a full batch or a compaction is pending, and runs the compaction to its end.
    pub(crate) fn commit_if_due(&mut self) -> Result<(), Error> {
        if self.loaded.writer.due(Instant::now()).is_some_and(|due| due.is_zero()) {
            self.commit()?;
            while self.loaded.committer.compacts() {
                self.loaded.committer.compact()?;
            }
        }
        Ok(())
    }

    fn apply_request(
        &mut self,
        index: u64,
        mut request: InternalRaftRequest,
    ) -> Result<(), ReplayError> {
        let version = self.cluster_version.as_ref();
        let leases = self.loaded.writer.leases();
        let ruling =
            self.admission.admit(index, &request, version, &self.auth, leases, &self.alarms);
        for ambiguity in ruling.ambiguities {
            self.ambiguous.push((index, ambiguity));
        }
        let as_3_6 = self.is_3_6();
        let identity = UserIdentity::from_header(request.header.as_ref());
        let change = AuthChange::take_from(&mut request);
        let writer = &mut self.loaded.writer;
        let op = RequestOperation::of(&request);
        let permitted = ruling.is_allowed
            && change
                .as_ref()
                .is_none_or(|change| self.auth.apply(identity.as_ref(), change, writer).is_ok());
        if !permitted {
            // The denial may be wrong, because a damaged user or role record may have granted the
            // permission. Fail instead of skipping the entry.
            if self.auth_is_damaged && self.auth.enabled() {
                return Err(ReplayError::Auth { file: self.path.clone(), index });
            }
            self.refused += 1;
        } else if change.is_some() {
            self.applied += 1;
        } else {
            match apply(writer, &mut self.alarms, op, None, as_3_6) {
                Ok(Applied::Elsewhere) => {}
                Ok(_) => self.applied += 1,
                Err(ApplyFailure::Refused(_)) => self.refused += 1,
                Err(ApplyFailure::Broken(error)) => return Err(error.into()),
            }
        }
        Ok(())
    }
}
