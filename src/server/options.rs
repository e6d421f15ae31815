//! The settings of a server, with etcd's defaults.

use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::auth::AuthOptions;
use super::cluster::features::{FEATURES, Feature};
use super::cluster::members::MembershipRules;
use crate::base::calendar::unix_time;
use crate::format::{bolt, data_dir, wal};
use crate::pb::write::Release;
use crate::store;

/// The settings of a server. [`ServerOptions::new`] returns etcd's defaults.
#[derive(Clone)]
pub struct ServerOptions {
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
    pub rules: MembershipRules,
    pub auth: AuthOptions,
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
    /// Whether `force_new_cluster` applies the uncommitted end of the WAL, which etcd discards.
    pub keeps_uncommitted: bool,
    /// Whether the directory is a private copy of a backup.
    pub is_copy: bool,
    /// How long to wait for another process to unlock the database, or `None` for no limit.
    pub lock_timeout: Option<Duration>,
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
    pub pace: store::BatchLimits,
    /// Defragments at startup if at least this many bytes are free. Set by
    /// `--bootstrap-defrag-threshold-megabytes`.
    pub defrag_from: Option<u64>,
}

impl fmt::Debug for ServerOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerOptions")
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
pub(crate) const QUOTA: u64 = 2 << 30;

/// etcd's default for `--max-request-bytes`.
pub(crate) const MAX_REQUEST_BYTES: usize = 1536 * 1024;

/// How much a gRPC message may exceed `--max-request-bytes`. The value is etcd's.
pub(crate) const GRPC_OVERHEAD_BYTES: usize = 512 << 10;

impl ServerOptions {
    /// Returns etcd's defaults.
    pub fn new(data_dir: impl Into<PathBuf>) -> Self {
        Self {
            data_dir: data_dir.into(),
            wal_dir: None,
            new: NewMember::default(),
            name: None,
            client_urls: vec!["http://localhost:2379".to_owned()],
            rules: MembershipRules::default(),
            auth: AuthOptions::default(),
            quota: Some(QUOTA),
            max_request_bytes: MAX_REQUEST_BYTES,
            snapshot_count: None,
            max_wals: 5,
            max_snapshots: 5,
            least_ttl: 2,
            now: unix_millis(),
            force_new_cluster: false,
            keeps_uncommitted: false,
            is_copy: false,
            lock_timeout: None,
            lease_checkpoint: false,
            features: FEATURES.map(|feature| (feature, feature.is_open(&[]))).to_vec(),
            warn_apply: Duration::from_millis(100),
            ahead: wal::Preallocation::DEFAULT,
            segment_bytes: crate::maintain::SEGMENT_BYTES,
            bolt: bolt::Options::default(),
            pace: store::BatchLimits::default(),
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

pub(crate) fn unix_millis() -> u64 {
    u64::try_from(unix_time().as_millis()).unwrap_or(u64::MAX)
}
