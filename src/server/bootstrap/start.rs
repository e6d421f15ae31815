//! Server options and the startup sequence.
//!
//! ```text
//!   directory -> database, WAL, cluster          recover, or create if it is new
//!             -> Parts { persister, applier, committer }
//!             -> term + 1, empty entry, member attributes, [cluster version]   logged and applied
//!             -> threads                         node
//! ```
//! Crash simulations drive [`Parts`] directly, without the threads.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use crate::bolt;
use crate::data_dir;
use crate::disk::{self, Storage};
use crate::pb::write::Release;
use crate::schema::Version;
use crate::snap::{self, Snap};
use crate::store::{self, Committer};
use crate::wal;

use super::create::{self, DIR_MODE};
use super::recover::{self, Paths};
use crate::server::auth::{Auth, AuthOptions};
use crate::server::cluster::features::{FEATURES, Feature};
use crate::server::cluster::members::Rules;
use crate::server::maintenance::snapshot::Snapshots;
use crate::server::state::State;
use crate::server::write::apply::{Applier, BatchResult, LeaseChange, LeaseHook, RangeFn};
use crate::server::write::persist::Persister;
use crate::server::write::propose::{ClusterChange, Proposal, WriteRequest};

/// The settings of a server. [`Options::new`] returns etcd's defaults.
#[derive(Clone)]
pub struct Options {
    pub data_dir: PathBuf,
    /// Defaults to `<data_dir>/member/wal`.
    pub wal_dir: Option<PathBuf>,
    /// The member for a new data directory.
    pub new: NewMember,
    /// `--name`, if it was given. With `None`, an existing member keeps its name, whereas etcd
    /// would reset the name to the default.
    pub name: Option<String>,
    /// `--advertise-client-urls`.
    pub client_urls: Vec<String>,
    pub rules: Rules,
    /// `--quota-backend-bytes`, or `None` for no limit.
    pub quota: Option<u64>,
    /// `--max-request-bytes`, which limits the size of an encoded WAL entry.
    pub max_request_bytes: usize,
    /// `--snapshot-count`. `None` selects the default of the directory's etcd release.
    pub snapshot_count: Option<u64>,
    /// `--max-wals` and `--max-snapshots`. 0 keeps all files.
    pub max_wals: usize,
    pub max_snapshots: usize,
    /// The minimum lease TTL in seconds, which etcd sets to 1.5 election timeouts.
    pub least_ttl: i64,
    /// The start time in Unix milliseconds, from which request IDs are derived.
    pub now: u64,
    /// `--force-new-cluster`.
    pub force_new_cluster: bool,
    /// Evaluates the ranges inside transactions.
    pub ranges: RangeFn,
    /// An additional observer of lease changes.
    pub leases: Option<LeaseHook>,
    /// The `LeaseCheckpoint` feature gate, which periodically stores the TTL left on long leases.
    pub lease_checkpoint: bool,
    /// The state of each feature gate, for the metrics.
    pub features: Vec<(Feature, bool)>,
    /// `--warning-apply-duration`. A batch that takes longer to apply is logged.
    pub warn_apply: Duration,
    /// How WAL segments are prepared in advance.
    pub ahead: wal::Preallocation,
    /// The preallocated size of a WAL segment. etcd uses 64,000,000 bytes.
    pub segment_bytes: u64,
    /// How the database file is grown and mapped.
    pub bolt: bolt::Options,
    /// How often the database is committed, and how much each commit writes.
    pub pace: store::Pace,
    /// Defragments at startup if at least this many bytes are free. Set by
    /// `--bootstrap-defrag-threshold-megabytes`.
    pub defrag_from: Option<u64>,
}

impl fmt::Debug for Options {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Options")
            .field("data_dir", &self.data_dir)
            .field("wal_dir", &self.wal_dir)
            .field("new", &self.new)
            .finish_non_exhaustive()
    }
}

/// The only member of a new data directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewMember {
    pub name: String,
    /// The advertised peer URLs. The caller must have validated them.
    pub peer_urls: Vec<String>,
    pub token: String,
    /// The etcd release whose format to write: 3.5, 3.6 or 3.7.
    pub release: Release,
    /// If set, starting without an existing member fails with this message instead of creating one.
    pub refused: Option<String>,
}

impl Default for NewMember {
    fn default() -> Self {
        Self {
            name: "default".to_owned(),
            peer_urls: vec!["http://localhost:2380".to_owned()],
            token: "etcd-cluster".to_owned(),
            release: Release::V3_7,
            refused: None,
        }
    }
}

/// etcd's default quota.
pub const QUOTA: u64 = 2 << 30;
/// etcd's default for `--max-request-bytes`.
pub const MAX_REQUEST_BYTES: usize = 1536 * 1024;

impl Options {
    /// Returns etcd's defaults. `ranges` evaluates the ranges inside transactions.
    pub fn new(data_dir: impl Into<PathBuf>, ranges: RangeFn) -> Self {
        Self {
            data_dir: data_dir.into(),
            wal_dir: None,
            new: NewMember::default(),
            name: None,
            client_urls: vec!["http://localhost:2379".to_owned()],
            rules: Rules::default(),
            quota: Some(QUOTA),
            max_request_bytes: MAX_REQUEST_BYTES,
            snapshot_count: None,
            max_wals: 5,
            max_snapshots: 5,
            least_ttl: 2,
            now: unix_millis(),
            force_new_cluster: false,
            ranges,
            leases: None,
            lease_checkpoint: false,
            features: FEATURES.map(|feature| (feature, feature.is_open(&[]))).to_vec(),
            warn_apply: Duration::from_millis(100),
            ahead: wal::Preallocation::DEFAULT,
            segment_bytes: crate::maintain::SEGMENT_BYTES,
            bolt: bolt::Options::default(),
            pace: store::Pace::default(),
            defrag_from: None,
        }
    }

    /// Reserves less disk space, for a temporary server. Preallocation only speeds up fsync.
    pub(crate) fn minimize_preallocation(&mut self) {
        self.ahead = wal::Preallocation::Never;
        // Segments stay open until purged, so a size below 8 MiB would use too many descriptors.
        self.segment_bytes = 8 << 20;
        self.bolt.headroom = 1 << 20;
    }

    /// Sets the quota to the size of `backup` plus 1 GiB, or to etcd's default if that is larger.
    pub(crate) fn fit_quota_to(&mut self, backup: &Path) {
        // Ignore errors here. Opening the backup reports them later.
        let database = data_dir::Kind::with_database(backup).ok();
        let size = database.and_then(|kind| kind.file().metadata().ok()).map_or(0, |it| it.len());
        self.quota = Some(QUOTA.max(size.saturating_add(1 << 30)));
    }
}

/// Why a server failed to start or stopped.
///
/// Further variants wrap errors about the data directory, the database and the WAL. Their types
/// are internal, so use a wildcard pattern and the `Display` message.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[doc(hidden)]
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[doc(hidden)]
    #[error(transparent)]
    Database(#[from] bolt::WriteError),
    #[doc(hidden)]
    #[error(transparent)]
    Store(#[from] store::Error),
    #[doc(hidden)]
    #[error(transparent)]
    Log(#[from] wal::WriteError),
    /// The operating system could not start a thread.
    #[error("cannot start a thread for {name}: {source}; check the process limit (ulimit -u)")]
    Thread { name: &'static str, source: std::io::Error },
    #[doc(hidden)]
    #[error(transparent)]
    Open(#[from] wal::OpenError),
    #[doc(hidden)]
    #[error(transparent)]
    Snap(#[from] snap::Error),
    #[doc(hidden)]
    #[error(transparent)]
    Refused(#[from] recover::Refused),
    /// The data directory has no member, and the options forbid creating one.
    #[error("{reason}")]
    NotMade { reason: String },
    /// A write, an fsync or the store failed while the server was running.
    #[error("the server has stopped: {reason}")]
    Failed { reason: String },
}

/// The parts of a started server. [`Parts::run`] runs them on threads, whereas a simulation calls
/// them directly.
#[derive(Debug)]
pub struct Parts {
    pub state: Arc<State>,
    pub persister: Persister,
    pub applier: Applier,
    pub committer: Committer,
    pub snapshots: Snapshots,
}

/// Opens or creates a data directory.
///
/// On success, the member is the leader and every previously acknowledged write is visible. Fails
/// if the directory cannot be read, written or served.
pub fn start(storage: &Arc<dyn Storage>, options: &Options) -> Result<Parts, Error> {
    start_with_auth(storage, options, AuthOptions::default())
}

/// Like [`start`], with explicit token and password settings.
pub(crate) fn start_with_auth(
    storage: &Arc<dyn Storage>,
    options: &Options,
    auth: AuthOptions,
) -> Result<Parts, Error> {
    let member = options.data_dir.join("member");
    let snap = member.join("snap");
    let wal = options.wal_dir.clone().unwrap_or_else(|| member.join("wal"));
    let paths = Paths { db: snap.join("db"), snap, wal };
    storage.create_dir_all(&paths.snap, DIR_MODE)?;
    let opened = match (recover::recover(storage, options, &paths)?, &options.new.refused) {
        (Some(opened), _) => opened,
        (None, Some(reason)) => return Err(Error::NotMade { reason: reason.clone() }),
        (None, None) => create::create(storage, options, &paths)?,
    };
    // The database lock is held, so no other server can be writing these files.
    snap::remove_leftovers(&**storage, &paths.snap)?;
    let OpenedDir {
        mut applier,
        mut committer,
        log,
        member,
        cluster_id,
        release,
        snapshot,
        force_snapshot,
        v2_store,
    } = opened;
    applier.writer.set_pace(options.pace);
    committer.set_pace(options.pace);
    let (count, keep) = (options.snapshot_count, options.max_snapshots);
    let mut snapshots = Snapshots::new(release, paths, count, keep, snapshot, v2_store.as_ref());
    if force_snapshot {
        snapshots.force();
    }
    let (encoder, appender) = log.split();
    let term = encoder.hard_state().term().max(applier.writer.applied().1) + 1;
    let shared = applier.writer.shared();
    let auth = Auth::new(auth, &applier.auth);
    let state = Arc::new(State::new(member, cluster_id, term, release, shared, options, auth));
    let persister = Persister::new(encoder, appender, member, term);
    let mut parts = Parts { state, persister, applier, committer, snapshots };
    parts.start_term(options)?;
    let (size, used) = parts.committer.sizes();
    match options.defrag_from {
        Some(threshold) if size - used >= threshold => {
            let text = "defragmenting the database at startup";
            tracing::info!(size, in_use = used, "{text}");
            parts.defragment(storage)?;
        }
        Some(threshold) => {
            tracing::info!(free = size - used, threshold, "Skipping defragmentation");
        }
        None => {}
    }
    Ok(parts)
}

/// An open data directory whose member has not started its term yet.
pub(crate) struct OpenedDir {
    pub(crate) applier: Applier,
    pub(crate) committer: Committer,
    pub(crate) log: wal::Writer,
    pub(crate) member: u64,
    pub(crate) cluster_id: u64,
    pub(crate) release: Release,
    /// The index of the last disk snapshot, or 0 if there is none.
    pub(crate) snapshot: u64,
    /// Whether the previous run may have stopped before the snapshot that follows a downgrade.
    pub(crate) force_snapshot: bool,
    /// For 3.4 and 3.5, the `.snap` file whose v2 store is carried over into new snapshots.
    pub(crate) v2_store: Option<Snap>,
}

impl Parts {
    /// Starts a new term, and writes and applies the leader's first entries.
    fn start_term(&mut self, options: &Options) -> Result<(), Error> {
        self.persister.begin_term()?;
        let state = Arc::clone(&self.state);
        let member = state.member();
        let name = self.applier.cluster().member(member).map(|member| member.name.clone());
        let name = name.filter(|name| !name.is_empty()).unwrap_or_else(|| options.new.name.clone());
        let name = options.name.clone().unwrap_or(name);
        let mut changes = vec![
            ClusterChange::Nothing,
            ClusterChange::Attributes { member, name, client_urls: options.client_urls.clone() },
        ];
        if self.applier.cluster().version().is_none() {
            changes.push(ClusterChange::Version(version_of(state.release())));
        }
        // As in etcd, a downgrade ends when the member starts with the target version.
        let own = version_of(state.release()).to_string();
        // etcd 3.4 does not support downgrades, and would crash on this entry.
        if state.release() >= Release::V3_5 && self.applier.cluster().downgrade() == Some(&own) {
            changes.push(ClusterChange::Downgrade(None));
        }
        let propose = |change| {
            let request = WriteRequest::Cluster(Box::new(change));
            Proposal::new(request, state.next_id(), state.release(), None)
        };
        let stepped = self.step(changes.into_iter().map(propose).collect(), Instant::now())?;
        debug_assert!(stepped.proposals.is_empty(), "cluster changes use no quota");
        let leases: Vec<LeaseChange> = (self.applier.writer().leases().iter())
            .map(|lease| {
                let (id, ttl) = (lease.id, lease.ttl.max(options.least_ttl));
                LeaseChange::Granted { id, ttl, remaining: lease.remaining }
            })
            .collect();
        state.update_leases(&leases);
        Ok(())
    }

    /// Commits all applied entries to the database.
    pub fn commit(&mut self) -> Result<(), Error> {
        if let Some(job) = self.applier.writer.freeze() {
            self.committer.commit(job)?;
        }
        Ok(())
    }

    /// Runs one step of a compaction. Returns `false` if no compaction is in progress.
    pub fn compact(&mut self) -> Result<bool, Error> {
        if !self.committer.compacts() {
            return Ok(false);
        }
        self.committer.compact()?;
        Ok(true)
    }

    /// If a disk snapshot is due, writes it and purges the WAL down to `keep` segments.
    ///
    /// Returns whether a snapshot was due.
    pub fn snapshot(&mut self, storage: &dyn Storage, keep: usize) -> Result<bool, Error> {
        let applied = self.applier.writer.applied();
        if !self.snapshots.due(applied.0) {
            return Ok(false);
        }
        self.commit()?;
        let pending = self.snapshots.begin(applied, self.applier.cluster());
        let written = self.snapshots.write(storage, &pending)?;
        self.persister.mark(&written.record)?;
        self.persister.purge(keep)?;
        written.purge.run(storage)?;
        Ok(true)
    }

    /// Defragments the database.
    pub fn defragment(&mut self, storage: &Arc<dyn Storage>) -> Result<(), Error> {
        self.commit()?;
        let defrag = self.committer.defrag(Arc::clone(storage))?;
        defrag.copy()?;
        Ok(self.committer.finish_defrag(defrag)?)
    }

    /// Persists, applies and publishes a batch of proposals.
    pub fn step(&mut self, proposals: Vec<Proposal>, now: Instant) -> Result<BatchResult, Error> {
        let durable = self.persister.step(proposals)?;
        self.state.set_durable(self.persister.last_index());
        Ok(self.applier.step(durable, &self.state, now)?)
    }
}

pub(crate) fn version_of(release: Release) -> Version {
    Version::new(3, release.minor(), 0)
}

pub(crate) fn unix_millis() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}
