//! Creates a data directory: a database with etcd's buckets, and a WAL with its first entry.
//!
//! ```text
//!  member/snap/db    ten buckets, auth/authRevision = 1
//!  member/wal/0..    crc, metadata, snapshot(0, 0)
//!                    entry 1, term 1: the conf change that adds the member; state(1, no vote, 1)
//! ```
//! `state` is raft's HardState: term, vote and commit index. Startup then continues as for an
//! existing directory, and appends state(2, self, 1), the leader's empty entry, the member's
//! attributes and the cluster version.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::base::disk::{self, Storage};
use crate::format::bolt::{self, Db};
use crate::format::schema::{Bucket, Member, keys};
use crate::format::wal::{self, ConfChangeType, Entry, EntryKind, Metadata};
use crate::pb::raftpb::HardState;
use crate::pb::write::Release;
use crate::store::{self, Alarms, LoadedStore};

use crate::server::bootstrap::directory::OpenedDir;
use crate::server::bootstrap::error::Error;
use crate::server::cluster::members::AppliedCluster;
use crate::server::options::{NewMember, ServerOptions};
use crate::server::paths::Paths;
use crate::server::write::apply::{ApplyOptions, EntryApplier};
use crate::server::write::propose::{ClusterChange, Conf, WriteRequest};

/// The permission bits of the database file and of the directories.
const DB_MODE: u32 = 0o600;
pub(crate) const DIR_MODE: u32 = 0o700;

#[derive(Debug, Clone)]
pub(crate) struct Identity {
    pub(crate) member: Member,
    pub(crate) cluster_id: u64,
}

impl Identity {
    /// Derives the IDs from the flags, as etcd does.
    pub(crate) fn new(new: &NewMember) -> Self {
        let mut peer_urls = new.peer_urls.clone();
        peer_urls.sort();
        let id = crate::maintain::member_id(&peer_urls, &new.token, None);
        let member = Member { id, peer_urls, name: new.name.clone(), ..Member::default() };
        Self { member, cluster_id: crate::maintain::cluster_id([id]) }
    }
}

/// The delay between attempts to lock the database. The value is bbolt's.
const LOCK_RETRY_DELAY: Duration = Duration::from_millis(50);
/// How long to wait for the lock before logging a warning.
const WARN_AFTER: Duration = Duration::from_secs(2);

/// Opens the database if it exists. Without a timeout, this waits for its lock forever, like etcd.
pub(crate) fn open(
    storage: &dyn Storage,
    path: &Path,
    options: &bolt::Options,
    lock_timeout: Option<Duration>,
) -> Result<Option<Db>, bolt::WriteError> {
    // Like bbolt, treat an empty file as absent. An interrupted creation can leave one.
    if !storage.exists(path)? || storage.open(path, disk::Open::Read)?.length()? == 0 {
        return Ok(None);
    }
    open_locked(storage, path, options, lock_timeout).map(Some)
}

fn open_locked(
    storage: &dyn Storage,
    path: &Path,
    options: &bolt::Options,
    lock_timeout: Option<Duration>,
) -> Result<Db, bolt::WriteError> {
    let begun = Instant::now();
    let mut warned = false;
    loop {
        match Db::open(storage, path, options) {
            Err(bolt::WriteError::Disk(disk::Error::Locked { .. }))
                if lock_timeout.is_none_or(|timeout| begun.elapsed() < timeout) =>
            {
                if !warned && begun.elapsed() >= WARN_AFTER {
                    tracing::warn!(
                        path = %path.display(),
                        hint = "another server is using this data directory; stop it, or choose another --data-dir",
                        "db file is flocked by another process, or taking too long"
                    );
                    warned = true;
                }
                std::thread::sleep(LOCK_RETRY_DELAY);
            }
            outcome => return outcome,
        }
    }
}

/// Opens or creates the database, locks it, and creates any missing buckets.
pub(crate) fn database(
    storage: &dyn Storage,
    path: &Path,
    options: &bolt::Options,
    lock_timeout: Option<Duration>,
) -> Result<Db, bolt::WriteError> {
    let mut db = open_locked(
        storage,
        path,
        &bolt::Options { create: Some(DB_MODE), ..*options },
        lock_timeout,
    )?;
    create_buckets(&mut db)?;
    Ok(db)
}

/// Creates the missing buckets, as etcd does at every start.
pub(crate) fn create_buckets(db: &mut Db) -> Result<(), bolt::WriteError> {
    let missing = {
        let snapshot = db.snapshot()?;
        let tx = snapshot.tx();
        let mut missing = Vec::new();
        for bucket in Bucket::ALL {
            if tx.bucket(bucket.name().as_bytes())?.is_none() {
                missing.push(bucket);
            }
        }
        missing
    };
    if missing.is_empty() {
        return Ok(());
    }
    let mut tx = db.begin()?;
    for bucket in &missing {
        let id = tx.bucket_or_create(bucket.name().as_bytes())?;
        if *bucket == Bucket::Auth {
            tx.put(id, keys::AUTH_REVISION, &1_u64.to_be_bytes())?;
        }
    }
    tx.commit()?;
    Ok(())
}

/// Creates the data directory. If this is interrupted, the next start completes it.
pub(crate) fn create(
    storage: &Arc<dyn Storage>,
    options: &ServerOptions,
    paths: &Paths,
) -> Result<OpenedDir, Error> {
    let release = options.new.release;
    let Identity { member, cluster_id } = Identity::new(&options.new);
    let db = database(&**storage, &paths.db, &options.bolt, options.lock_timeout)?;
    let LoadedStore { mut writer, mut committer, .. } = store::load(db, options.bolt)?;
    writer.set_least_ttl(options.least_ttl);
    committer.set_stores_term(release >= Release::V3_5);
    let metadata = Metadata { node_id: member.id, cluster_id };
    let wal_options =
        wal::Options { release, ahead: options.ahead, segment_bytes: options.segment_bytes };
    let mut log = wal::create(storage, &paths.wal, metadata, &wal_options)?;
    let apply_options = ApplyOptions {
        release,
        member: member.id,
        max_learners: options.rules.max_learners,
        quota: options.quota,
    };
    let alarms = Alarms::load(&writer.shared().view())?;
    let mut applier = EntryApplier::new(writer, alarms, AppliedCluster::default(), apply_options);
    let member_id = member.id;
    write_first_entry(&mut log, &mut applier, member, release)?;
    Ok(OpenedDir {
        applier,
        committer,
        log,
        member: member_id,
        cluster_id,
        release,
        snapshot: 0,
        force_snapshot: false,
        v2_store: None,
    })
}

/// Writes and applies the first WAL entry, which adds `member` to the cluster.
pub(crate) fn write_first_entry(
    log: &mut wal::Writer,
    applier: &mut EntryApplier,
    member: Member,
    release: Release,
) -> Result<(), Error> {
    let kind = ConfChangeType::AddNode;
    let node = member.id;
    let conf = Conf { id: 0, kind, node, member: Some(member), promote: false };
    let request = WriteRequest::Cluster(Box::new(ClusterChange::Conf(conf)));
    let data = request.encode(0, release);
    let entry = Entry { kind: EntryKind::ConfChange, term: 1, index: 1, data: Some(&data) };
    let state = HardState { term: Some(1), vote: Some(0), commit: Some(1) };
    log.append([entry], Some(state))?;
    if let Err(refused) = applier.entry(1, 1, &request, false)? {
        tracing::warn!(%refused, "cannot apply the first WAL entry");
    }
    Ok(())
}
