//! Writes `.snap` files and purges the files that they make obsolete.
//!
//! ```text
//!  applied - last > count     commit the database up to this index
//!    then                     write, fsync and rename the .snap file     snapshot thread
//!    then                     append the snapshot record to the WAL      persist thread
//!    then                     purge old WAL segments, .snap and .snap.db files
//! ```
//! A `.snap` file holds the membership as a v2 store, and no v3 keys. For 3.6 and 3.7 the store is
//! generated. For 3.4 and 3.5 the existing store is kept, including its v2 keys.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::base::disk::{self, Storage};
use crate::format::snap::{self, SnapName, V2Membership};
use crate::format::wal::SnapshotRecord;
use crate::pb::raftpb::ConfState;
use crate::pb::write::Release;

use crate::server::bootstrap::error::Error;
use crate::server::cluster::members::AppliedCluster;
use crate::server::paths::Paths;

/// Schedules and writes the disk snapshots of a data directory.
#[derive(Debug, Clone)]
pub struct Snapshots {
    release: Release,
    paths: Paths,
    /// The number of entries between snapshots.
    count: u64,
    keep: usize,
    /// The index of the last snapshot.
    last: u64,
    /// Up to 3.5, the v2 store of the last snapshot.
    v2_store: Option<Arc<[u8]>>,
    /// Whether a snapshot is due regardless of `count`.
    forced: bool,
}

/// A snapshot that can be written once the database has committed its index.
#[derive(Debug, Clone)]
pub(crate) struct PendingSnapshot {
    name: SnapName,
    cluster: AppliedCluster,
    conf_state: ConfState,
}

/// What makes a snapshot due.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Trigger {
    pub(crate) forced: bool,
    /// The index of the last snapshot.
    pub(crate) last: u64,
    /// The number of entries between snapshots.
    pub(crate) count: u64,
}

impl Snapshots {
    pub(crate) fn new(
        release: Release,
        paths: Paths,
        count: Option<u64>,
        keep: usize,
        last: u64,
        v2_store: Option<&snap::Snap>,
    ) -> Self {
        let default = if release >= Release::V3_6 { 10_000 } else { 100_000 };
        let v2_store = v2_store.map(|snap| Arc::from(snap.json()));
        let count = count.unwrap_or(default);
        Self { release, paths, count, keep, last, v2_store, forced: false }
    }

    /// Requests a snapshot regardless of the entry count.
    ///
    /// After a downgrade, this keeps the older etcd from replaying entries that it cannot read.
    pub(crate) fn force(&mut self) {
        self.forced = true;
    }

    /// Returns whether a snapshot is due. As in etcd, more than `count` entries must be new.
    pub(crate) fn due(&self, applied: u64) -> bool {
        applied.saturating_sub(self.last) > self.count || self.forced && applied > self.last
    }

    pub(crate) fn trigger(&self) -> Trigger {
        Trigger { forced: self.forced, last: self.last, count: self.count }
    }

    /// Captures the cluster at an index and term, and restarts the entry count from there.
    pub(crate) fn begin(
        &mut self,
        (index, term): (u64, u64),
        cluster: &AppliedCluster,
    ) -> PendingSnapshot {
        self.last = index;
        self.forced = false;
        let name = SnapName { term, index };
        PendingSnapshot { name, cluster: cluster.clone(), conf_state: cluster.conf_state() }
    }

    /// Writes the `.snap` file durably.
    pub(crate) fn write(
        &mut self,
        storage: &dyn Storage,
        pending: &PendingSnapshot,
    ) -> Result<Written, Error> {
        let begun = Instant::now();
        let PendingSnapshot { name, cluster, conf_state } = pending;
        let members: Vec<snap::Member> = cluster
            .members()
            .map(|member| {
                let crate::format::schema::Member { id, peer_urls, is_learner, name, client_urls } =
                    member.clone();
                snap::Member { id, name, peer_urls, client_urls, is_learner }
            })
            .collect();
        let removed: Vec<u64> = cluster.removed().collect();
        let version = cluster.version().map(ToString::to_string);
        let membership =
            V2Membership { members: &members, removed: &removed, version: version.as_deref() };
        let json = match &self.v2_store {
            Some(json) => snap::update_membership(&self.paths.snap, json, &membership)
                .map_err(snap::Error::from)?,
            None => snap::generate(&membership, self.release),
        };
        let bytes = snap::encode(*name, &json, conf_state, self.release);
        let encoded = begun.elapsed();
        let saved = snap::save(storage, &self.paths.snap, *name, &bytes)?;
        let took = begun.elapsed();
        if self.release <= Release::V3_5 {
            self.v2_store = Some(json.into());
        }
        let purge =
            Purge { directory: self.paths.snap.clone(), keep: self.keep, index: name.index };
        let conf_state = Some(conf_state.clone());
        let record = SnapshotRecord { index: name.index, term: name.term, conf_state };
        Ok(Written { record, purge, encoded, synced: saved.synced, took })
    }
}

/// A `.snap` file that is durable.
#[derive(Debug)]
pub(crate) struct Written {
    /// The record to append to the WAL.
    pub record: SnapshotRecord,
    /// The cleanup to run after the record is durable.
    pub purge: Purge,
    /// The time spent encoding the file, and the time spent in fsync.
    pub encoded: Duration,
    pub synced: Duration,
    /// The total time.
    pub took: Duration,
}

/// Removes the files that a snapshot made obsolete.
#[derive(Debug)]
pub(crate) struct Purge {
    directory: PathBuf,
    keep: usize,
    index: u64,
}

impl Purge {
    /// Removes old `.snap.db` and `.snap` files.
    pub(crate) fn run(&self, storage: &dyn Storage) -> Result<(), disk::Error> {
        snap::release_databases(storage, &self.directory, self.index)?;
        snap::purge(storage, &self.directory, self.keep)?;
        Ok(())
    }
}
