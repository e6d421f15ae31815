//! Creates and modifies data directories while no server is running.
//!
//! | Function | Purpose |
//! |---|---|
//! | [`restore()`] | Create one member of a new cluster from a snapshot |
//! | [`defrag()`] | Rewrite a database without its free pages |
//! | [`migrate()`], [`plan`] | Change the storage version, or preview the change |
//! | [`member_id`], [`cluster_id`] | Derive IDs as etcd does |
//! | [`measure`] | Time WAL-style writes on a disk |
//!
//! An interrupted operation leaves the old data intact. Partial results have names that end in
//! `.unfinished` or `.tmp.defrag`.
//!
//! # Examples
//!
//! Restore a database as the only member of a new cluster:
//!
//! ```
//! use std::path::Path;
//! use std::sync::Arc;
//! use etcdkit::maintain::{self, InitialCluster, OnDisk, Release, Restore, RestoreSource, Storage};
//!
//! let directory = tempfile::tempdir()?;
//! let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
//! let plan = Restore {
//!     // A member's own database has no checksum. Use `Snapshot` for a saved snapshot.
//!     source: RestoreSource::Unverified(Path::new("tests/fixtures/data-3.6/member/snap/db")),
//!     name: "default",
//!     cluster: &InitialCluster::parse("default=http://localhost:2380")?,
//!     token: "etcd-cluster",
//!     data_dir: &directory.path().join("data"),
//!     wal_dir: None,
//!     adopts_directory: false,
//!     bump_revision: 0,
//!     release: Release::V3_6,
//!     segment_bytes: maintain::SEGMENT_BYTES,
//! };
//! let restored = maintain::restore(&storage, &plan)?;
//!
//! // etcd derives the same ID from this URL and token.
//! assert_eq!(restored.member_id, 0x8e9e05c52164694d);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod cluster;
mod defrag;
mod disk_speed;
mod lock;
mod migrate;
mod peer_url;
mod restore;

pub(crate) use crate::base::disk::{AtomicFile, FileOwner, is_at, parent_of, unused_path};
pub use crate::base::disk::{Error as DiskError, OnDisk, Storage};
pub use crate::format::schema::Version;
pub use crate::pb::write::Release;
pub use cluster::{ClusterError, InitialCluster, Resolver, cluster_id, member_id};
pub use defrag::{DatabaseSize, DefragError, Defragmented, defrag};
pub use disk_speed::{DiskTimings, Probe, SpeedError, measure};
pub use lock::LockError;
pub use migrate::{MigrateError, Migrated, OLDEST_TARGET_VERSION, Obstacle, Plan, migrate, plan};
pub use peer_url::PeerUrl;
pub(crate) use restore::{
    InPlaceError, Marker, bumped_revision, expect_hash, expect_stopped, restore_in_place,
    settle_interrupted, undo_restore, unused_old_name, wal_segments,
};
pub use restore::{
    Occupant, Restore, RestoreError, RestoreSource, Restored, SEGMENT_BYTES, check_target, restore,
};
