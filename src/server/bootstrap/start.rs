//! The startup sequence.
//!
//! ```text
//!   directory -> database, WAL, cluster          recover, or create if it is new
//!             -> Parts { persister, applier, committer }
//!             -> term + 1, empty entry, member attributes, [cluster version]   logged and applied
//!             -> threads                         node
//! ```
//! Crash simulations drive [`ServerParts`] directly, without the threads.

use std::sync::Arc;
use std::time::Instant;

use crate::base::disk::Storage;
use crate::base::release::{READABLE, WRITABLE};
use crate::format::data_dir::DataDir;
use crate::format::snap;
use crate::pb::write::Release;
use crate::store::Committer;

use super::create::{self, DIR_MODE};
use super::directory::OpenedDir;
use super::error::Error;
use super::recover;
use crate::server::auth::SharedAuth;
use crate::server::cluster::version::version_of;
use crate::server::maintenance::snapshot::Snapshots;
use crate::server::options::ServerOptions;
use crate::server::paths::Paths;
use crate::server::state::State;
use crate::server::write::apply::EntryApplier;
use crate::server::write::batch::{BatchResult, LeaseChange};
use crate::server::write::persist::Persister;
use crate::server::write::propose::{ClusterChange, WriteProposal, WriteRequest};

/// The parts of a started server. [`ServerParts::run`] runs them on threads, whereas a simulation
/// calls them directly.
#[derive(Debug)]
pub struct ServerParts {
    pub state: Arc<State>,
    pub persister: Persister,
    pub applier: EntryApplier,
    pub committer: Committer,
    pub snapshots: Snapshots,
}

/// Opens or creates a data directory.
///
/// On success, the member is the leader and every previously acknowledged write is visible. Fails
/// if the directory cannot be read, written or served.
pub fn start(storage: &Arc<dyn Storage>, options: &ServerOptions) -> Result<ServerParts, Error> {
    // The format of an unreleased etcd is not final, so only a temporary copy may be modified.
    let versions = if options.is_copy { READABLE } else { WRITABLE };
    let data = DataDir::at(&options.data_dir).with_wal_in(options.wal_dir.as_deref());
    let paths = Paths { db: data.database(), snap: data.snap(), wal: data.wal().to_owned() };
    storage.create_dir_all(&paths.snap, DIR_MODE)?;
    let opened = match (recover::recover(storage, options, &paths, versions)?, &options.new.refused)
    {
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
    let count = options.snapshot_count;
    let keep = options.max_snapshots;
    let mut snapshots = Snapshots::new(release, paths, count, keep, snapshot, v2_store.as_ref());
    if force_snapshot {
        snapshots.force();
    }
    let (encoder, appender) = log.split();
    let term = encoder.hard_state().term().max(applier.writer.applied().1) + 1;
    let shared = applier.writer.shared();
    let auth = SharedAuth::new(options.auth.clone(), &applier.auth);
    let state = Arc::new(State::new(member, cluster_id, term, release, shared, options, auth));
    let persister = Persister::new(encoder, appender, member, term);
    let mut parts = ServerParts { state, persister, applier, committer, snapshots };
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

impl ServerParts {
    /// Starts a new term, and writes and applies the leader's first entries.
    fn start_term(&mut self, options: &ServerOptions) -> Result<(), Error> {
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
            WriteProposal::new(request, state.next_id(), state.release(), None)
        };
        let stepped = self.step(changes.into_iter().map(propose).collect(), Instant::now())?;
        debug_assert!(stepped.proposals.is_empty(), "cluster changes use no quota");
        let leases: Vec<LeaseChange> = (self.applier.writer().leases().iter())
            .map(|lease| {
                let id = lease.id;
                let ttl = lease.ttl.max(options.least_ttl);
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
    pub fn step(
        &mut self,
        proposals: Vec<WriteProposal>,
        now: Instant,
    ) -> Result<BatchResult, Error> {
        let durable = self.persister.step(proposals)?;
        self.state.set_durable(self.persister.last_index());
        Ok(self.applier.step(durable, &self.state, now)?)
    }
}
