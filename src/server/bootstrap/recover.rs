//! Opens an existing data directory and replays the WAL entries that its database lacks.
//!
//! ```text
//!   database   lock it, detect its etcd release, read its consistent index C
//!   WAL        open it at the newest snapshot record not above C, and repair a torn tail
//!   members    3.6 and 3.7: from the database     3.4 and 3.5: from the .snap file and the WAL
//!   entries    validate those after C, then apply them with the same `EntryApplier` as live requests
//! ```
//! If the database is older than the newest snapshot record, recovery validates the leader's
//! `<index>.snap.db` and replaces the database with it. Recovery keeps the storage version as is.

mod downgrade;
mod release;
mod replay;
mod uncommitted;

use std::sync::Arc;

use crate::base::disk::Storage;
use crate::base::release::Minors;
use crate::format::bolt::Db;
use crate::format::schema::{self, Bucket, Member, Row, Version};
use crate::format::snap::{self, Snap, SnapName};
use crate::format::wal::{
    self, ConfChangeType, Entry, OpenedWal, SnapshotRecord, Start, Summary, Wal,
};
use crate::pb::raftpb::HardState;
use crate::pb::write::Release;
use crate::store::auth::AuthState;
use crate::store::{self, Alarms, LoadedStore};

use self::release::{detect_release, minor};
use self::uncommitted::UncommittedEnd;
use super::create;
use super::refused::DirectoryRefused;
use crate::server::bootstrap::directory::OpenedDir;
use crate::server::bootstrap::error::Error;
use crate::server::cluster::members::{AppliedCluster, ClusterRows};
use crate::server::options::ServerOptions;
use crate::server::paths::Paths;
use crate::server::write::apply::{ApplyOptions, EntryApplier};
use crate::server::write::entry::{self, UnsupportedEntry};
use crate::server::write::propose::{ClusterChange, Conf, WriteRequest};

/// The metadata that recovery needs from a database.
struct Database {
    meta: schema::Meta,
    /// The members, version and downgrade state. Recovery uses these members only for 3.6 and 3.7.
    cluster: AppliedCluster,
    auth: AuthState,
    /// Auth buckets with unreadable records.
    damaged_auth: Vec<Bucket>,
    has_keys: bool,
}

impl Database {
    fn read(db: &mut Db) -> Result<Self, store::Error> {
        let snapshot = db.snapshot()?;
        let tx = snapshot.tx();
        let mut cluster = AppliedCluster::default();
        let mut has_keys = false;
        // Decode `auth` only to reject a damaged `authEnabled` flag, which etcd reads as disabled.
        for bucket in [Bucket::Members, Bucket::MembersRemoved, Bucket::Cluster, Bucket::Auth] {
            store::each_row(tx, bucket, |row| match row {
                Row::Member(id, member) => drop(cluster.members.insert(id, member)),
                Row::RemovedMember(id) => drop(cluster.removed.insert(id)),
                Row::ClusterVersion(version) => cluster.version = Some(version),
                Row::Downgrade(downgrade) => cluster.downgrade = downgrade,
                _ => {}
            })?;
        }
        if let Some(bucket) = tx.bucket(Bucket::Key.name().as_bytes())? {
            let mut cursor = bucket.cursor();
            cursor.first()?;
            has_keys = cursor.entry()?.is_some();
        }
        let (auth, damaged_auth) = AuthState::load(tx)?;
        Ok(Self { meta: store::read_meta(tx)?, cluster, auth, damaged_auth, has_keys })
    }

    fn index(&self) -> u64 {
        self.meta.consistent_index.unwrap_or(0)
    }
}

/// Opens the directory. Returns `None` if it has neither a WAL nor any applied data.
pub(crate) fn recover(
    storage: &Arc<dyn Storage>,
    options: &ServerOptions,
    paths: &Paths,
    versions: Minors,
) -> Result<Option<OpenedDir>, Error> {
    let found = create::open(&**storage, &paths.db, &options.bolt, options.lock_timeout)?;
    let wal = wal::open_read_only_if_exists(&**storage, &paths.wal)?;
    match (found, wal) {
        (None, None) => Ok(None),
        // As in etcd 3.6, a missing database is rebuilt from a WAL that starts at entry 1.
        (None, Some(wal)) => {
            let newest = newest(&locate_error(&wal, wal::valid_snapshots(&wal))?);
            let wanted = paths.received_db(newest);
            if newest > 0 && !storage.exists(&wanted)? {
                let db = paths.db.clone();
                return Err(DirectoryRefused::NoDatabase { db, snapshot: newest, wanted }.into());
            }
            let db = create::database(&**storage, &paths.db, &options.bolt, options.lock_timeout)?;
            open_existing(storage, options, paths, db, &wal, versions).map(Some)
        }
        (Some(mut db), None) => {
            let database = Database::read(&mut db)?;
            if database.has_keys || database.index() > 0 {
                let db = paths.db.clone();
                let wal = paths.wal.clone();
                return Err(DirectoryRefused::NoLog { db, wal, found: database.index() }.into());
            }
            Ok(None)
        }
        (Some(db), Some(wal)) => {
            open_existing(storage, options, paths, db, &wal, versions).map(Some)
        }
    }
}

/// Adds the segment and offset to a WAL read error.
fn locate_error<T>(
    wal: &Wal,
    outcome: Result<T, wal::ReadAllError>,
) -> Result<T, DirectoryRefused> {
    outcome.map_err(|error| {
        let (at, problem) = error.message(Start::default());
        DirectoryRefused::Log { file: wal.path(at.segment).to_owned(), offset: at.offset, problem }
    })
}

/// Returns the index of the newest valid snapshot record, or 0 if there is none.
fn newest(snapshots: &[SnapshotRecord]) -> u64 {
    snapshots.last().map_or(0, |snapshot| snapshot.index)
}

fn open_existing(
    storage: &Arc<dyn Storage>,
    options: &ServerOptions,
    paths: &Paths,
    mut db: Db,
    wal: &Wal,
    versions: Minors,
) -> Result<OpenedDir, Error> {
    let mut database = Database::read(&mut db)?;
    let snapshots = locate_error(wal, wal::valid_snapshots(wal))?;
    let newest = newest(&snapshots);
    let mut db_path = paths.db.clone();
    let wanted = paths.received_db(newest);
    let mut received = None;
    if database.index() < newest
        && let Some(mut newer) = create::open(&**storage, &wanted, &options.bolt, None)?
    {
        database = Database::read(&mut newer)?;
        db_path.clone_from(&wanted);
        received = Some(newer);
    }
    let release = detect_release(options, paths, &db_path, &database, wal, &snapshots, versions)?;
    for bucket in &database.damaged_auth {
        if database.auth.enabled() {
            return Err(DirectoryRefused::AuthOn { db: db_path }.into());
        }
        let bucket = bucket.name();
        tracing::warn!(bucket, "skipped damaged records; run `ekutl doctor` before enabling auth");
    }
    if database.has_keys && database.index() == 0 {
        return Err(DirectoryRefused::NoIndex { db: db_path }.into());
    }
    if database.index() < newest {
        let found = database.index();
        return Err(DirectoryRefused::BehindSnapshot {
            db: db_path,
            found,
            snapshot: newest,
            wanted,
        }
        .into());
    }
    let base = Base::choose(&**storage, paths, release, &database, &snapshots)?;
    let wal_options =
        wal::Options { release, ahead: options.ahead, segment_bytes: options.segment_bytes };
    let opened = wal::open(storage, &paths.wal, base.start, database.index(), &wal_options)?;
    if let Some(copy) = &opened.repaired {
        tracing::warn!(copy = %copy.display(), "truncated a torn write at the end of the WAL and kept a copy of the segment");
    }
    let from = database.index();
    let term = database.meta.term.unwrap_or(0);
    let recovery = Recovery { options, paths, release, base, from, term, opened };
    let plan = recovery.plan(versions)?;
    if let Some(newer) = received {
        drop((db, newer));
        storage.rename(&wanted, &paths.db)?;
        storage.sync_dir(&paths.snap)?;
        db = create::database(&**storage, &paths.db, &options.bolt, None)?;
    }
    create::create_buckets(&mut db)?;
    recovery.run(db, database.auth, plan)
}

/// The position from which the WAL is read, and the membership to start from.
struct Base {
    start: Start,
    cluster: AppliedCluster,
    /// The index of the last entry that `cluster` reflects.
    cluster_at: u64,
    /// For 3.4 and 3.5, the `.snap` file whose v2 store is carried over into new snapshots.
    v2_store: Option<Snap>,
}

impl Base {
    fn choose(
        storage: &dyn Storage,
        paths: &Paths,
        release: Release,
        database: &Database,
        snapshots: &[SnapshotRecord],
    ) -> Result<Self, Error> {
        if release >= Release::V3_6 {
            let index = database.index();
            let begin = snapshots.iter().rfind(|snapshot| snapshot.index <= index);
            let start = begin.map_or(Start::default(), |s| Start { index: s.index, term: s.term });
            let cluster = database.cluster.clone();
            return Ok(Self { start, cluster, cluster_at: index, v2_store: None });
        }
        let known = |name: SnapName| {
            snapshots.iter().any(|record| (record.index, record.term) == (name.index, name.term))
        };
        let chosen = snap::choose(storage, &paths.snap, known)?;
        for error in chosen.unusable {
            tracing::warn!(%error, "skipped an unreadable .snap file; run `ekutl doctor` for details");
        }
        let Some(snap) = chosen.snap else {
            let start = Start::default();
            let cluster = AppliedCluster::default();
            return Ok(Self { start, cluster, cluster_at: 0, v2_store: None });
        };
        let store = snap.store()?;
        let member = |member: &snap::Member| {
            let snap::Member { id, name, peer_urls, client_urls, is_learner } = member.clone();
            (id, Member { id, peer_urls, is_learner, name, client_urls })
        };
        let cluster = AppliedCluster {
            members: store.members.iter().map(member).collect(),
            removed: store.removed.iter().copied().collect(),
            version: store.version.as_deref().and_then(Version::parse),
            downgrade: database.cluster.downgrade.clone(),
        };
        let start = Start { index: snap.index, term: snap.term };
        Ok(Self { start, cluster, cluster_at: snap.index, v2_store: Some(snap) })
    }
}

/// The result of validating the WAL.
struct Plan {
    metadata: wal::Metadata,
    /// The index of the last entry to apply.
    to: u64,
    /// The membership changes that `--force-new-cluster` appends.
    forced: Vec<Conf>,
}

struct Recovery<'r> {
    options: &'r ServerOptions,
    paths: &'r Paths,
    release: Release,
    base: Base,
    /// The database's consistent index and term.
    from: u64,
    term: u64,
    opened: OpenedWal,
}

impl Recovery<'_> {
    fn summary(&self) -> &Summary {
        &self.opened.summary
    }

    fn refused(&self, index: u64, reason: UnsupportedEntry) -> DirectoryRefused {
        DirectoryRefused::Entry { wal: self.paths.wal.clone(), index, reason }
    }

    /// Validates the WAL before any entry is applied.
    fn plan(&self, versions: Minors) -> Result<Plan, DirectoryRefused> {
        let summary = self.summary();
        let start = self.base.start;
        let wal = || self.paths.wal.clone();
        let metadata =
            summary.metadata.ok_or_else(|| DirectoryRefused::NoMetadata { wal: wal() })?;
        let last = summary.last_index.unwrap_or(0).max(start.index);
        let commit = summary.hard_state.commit();
        let state = summary.hard_state;
        for (what, found) in [("entry", last), ("term", state.term()), ("term", self.term)] {
            // Limit the index and terms to half of `u64`, so that later increments cannot overflow.
            if found > u64::MAX / 2 {
                return Err(DirectoryRefused::NoRoom { wal: wal(), what, found });
            }
        }
        let written = state.term() != 0 || state.vote() != 0 || commit != 0;
        if written && (commit < start.index || commit > last) {
            return Err(DirectoryRefused::Commit { wal: wal(), commit, first: start.index, last });
        }
        // Simulate the membership changes to find the cluster after the replay.
        let mut cluster = self.base.cluster.clone();
        let rows = &mut ClusterRows { writer: None, release: self.release };
        let own_id = metadata.node_id;
        let committed = commit.max(self.from);
        // If the member records are lost, assume that this member is the sole voter, so that
        // `--force-new-cluster` keeps every entry.
        let assumed_voter =
            (self.base.cluster_at > 0 && cluster.voters().next().is_none()).then_some(own_id);
        let mut to = committed.min(last);
        // Both the database and `cluster` reflect the entries up to this index.
        let below = self.from.min(self.base.cluster_at);
        let mut found = below;
        let mut end = UncommittedEnd::new(self.options, own_id);
        let unreadable = summary.visit_above(&self.opened.wal, below, |entry| {
            found = entry.index;
            let voters = cluster.voters().map(|voter| voter.id).chain(assumed_voter);
            let is_committed = schema::is_replayed(entry.index, committed, Some(own_id), voters);
            if !end.admits(entry, is_committed) {
                return Ok(());
            }
            to = to.max(entry.index);
            if entry.index > self.base.cluster_at
                && let Some(conf) = entry::conf(entry).map_err(|e| self.refused(entry.index, e))?
            {
                // Ignore a rejection: the server that logged the change rejected it too.
                let _ = cluster.change(&conf, self.options.rules.max_learners, rows);
            }
            match entry::cluster_change(entry) {
                Ok(Some(change)) if entry.index > self.from => match change {
                    ClusterChange::Version(found) if minor(&found) > versions.newest => {
                        Err(DirectoryRefused::NewerCluster { place: wal(), found })
                    }
                    _ => Ok(()),
                },
                // A v2 write does not advance the consistent index, so a restart would not help.
                Err(reason)
                    if entry.index > self.from
                        && !matches!(reason, UnsupportedEntry::V2 { .. }) =>
                {
                    Err(self.refused(entry.index, reason))
                }
                // For 3.4 and 3.5, the database may reflect this entry while the v2 store in the
                // `.snap` file does not. Fail, because skipping the entry would lose its v2 change.
                Err(reason @ (UnsupportedEntry::V2 { .. } | UnsupportedEntry::Kind(_)))
                    if entry.index > self.base.cluster_at.min(self.from) =>
                {
                    let index = entry.index;
                    let snap = self.paths.snap.clone();
                    Err(DirectoryRefused::V2 { wal: wal(), index, reason, snap })
                }
                _ => Ok(()),
            }
        })?;
        if unreadable.is_some() {
            return Err(DirectoryRefused::Changed { wal: wal(), last, found });
        }
        end.check(&self.opened, &self.paths.wal)?;
        let dir = || self.options.data_dir.clone();
        // An interrupted creation can leave an empty WAL. `run` then writes the first entry.
        let empty = last == 0;
        if !empty && cluster.removed.contains(&own_id) {
            let db = self.paths.db.clone();
            return Err(DirectoryRefused::Removed { dir: dir(), member: own_id, db });
        }
        let forced = if self.options.force_new_cluster && !empty {
            let forced = Self::forced_changes(&cluster, own_id, &self.options.new.peer_urls);
            for conf in &forced {
                cluster.change(conf, self.options.rules.max_learners, rows).map_err(|reason| {
                    DirectoryRefused::Forced { dir: dir(), member: own_id, reason }
                })?;
            }
            if to < last {
                tracing::warn!(
                    first = to + 1,
                    last,
                    "discarding WAL entries that this member did not record as committed; they may include acknowledged writes"
                );
            }
            forced
        } else {
            let voters: Vec<Member> = cluster.voters().cloned().collect();
            if !empty && (voters.len() != 1 || voters.iter().any(|voter| voter.id != own_id)) {
                return Err(DirectoryRefused::Voters { dir: dir(), voters });
            }
            Vec::new()
        };
        Ok(Plan { metadata, to, forced })
    }

    /// Returns the changes that make this member a voter and remove all other members.
    fn forced_changes(cluster: &AppliedCluster, own_id: u64, peer_urls: &[String]) -> Vec<Conf> {
        let conf = |kind, node, member| Conf { id: 0, kind, node, member, promote: false };
        let mut forced = Vec::new();
        match cluster.member(own_id) {
            Some(member) if !member.is_learner => {}
            // Promote this learner. etcd skips this step, which leaves the cluster without a voter.
            Some(_) => {
                let member = Some(Member { id: own_id, ..Member::default() });
                let promoted = conf(ConfChangeType::AddNode, own_id, member);
                forced.push(Conf { promote: true, ..promoted });
            }
            None => {
                let peer_urls = peer_urls.to_vec();
                let member = Member { id: own_id, peer_urls, ..Member::default() };
                forced.push(conf(ConfChangeType::AddNode, own_id, Some(member)));
            }
        }
        let others = cluster.members().filter(|member| member.id != own_id);
        forced.extend(others.map(|other| conf(ConfChangeType::RemoveNode, other.id, None)));
        forced
    }

    /// Applies the entries that the database lacks.
    fn run(self, db: Db, auth: AuthState, plan: Plan) -> Result<OpenedDir, Error> {
        let Self { options, paths, release, base, from, opened, .. } = self;
        let OpenedWal { writer: mut log, summary, wal, .. } = opened;
        let Plan { metadata, to, forced } = plan;
        let LoadedStore { mut writer, mut committer, warnings, .. } =
            store::load(db, options.bolt)?;
        for warning in warnings {
            tracing::warn!("{warning}");
        }
        writer.set_least_ttl(options.least_ttl);
        committer.set_stores_term(release >= Release::V3_5);
        let alarms = Alarms::load(&writer.shared().view())?;
        let apply_options = ApplyOptions {
            release,
            member: metadata.node_id,
            max_learners: options.rules.max_learners,
            quota: options.quota,
        };
        let mut cluster = base.cluster;
        if base.cluster_at < from {
            // For 3.4 and 3.5, bring the membership from the `.snap` file up to the database's
            // index.
            let rows = &mut ClusterRows { writer: None, release };
            summary.try_each_entry_above(&wal, base.cluster_at, |entry| -> Result<(), Error> {
                if entry.index > from {
                    return Ok(());
                }
                if let Ok(Some(change)) = entry::cluster_change(entry) {
                    // Ignore a rejection: the server that logged the change rejected it too.
                    let _ = cluster.apply(&change, options.rules.max_learners, rows);
                }
                Ok(())
            })?;
        }
        let mut admission = store::WalAdmission::default();
        let mut applier = EntryApplier::new(writer, alarms, cluster, apply_options);
        applier.auth = Arc::new(auth);
        summary.try_each_entry_above(&wal, from, |entry| -> Result<(), Error> {
            if entry.index > to {
                return Ok(());
            }
            replay::replay_entry(&mut applier, &mut admission, entry)?;
            if applier.writer.due(std::time::Instant::now()).is_some_and(|due| due.is_zero())
                && let Some(job) = applier.writer.freeze()
            {
                committer.commit(job)?;
            }
            Ok(())
        })?;
        for warning in admission.warnings() {
            tracing::warn!("{warning}");
        }
        let force_snapshot = downgrade::lacks_snapshot(&wal, &summary, base.start.index, &applier)?;
        drop(wal);
        let reached = applier.writer.applied().0;
        if to > from && reached != to {
            let wal = paths.wal.clone();
            return Err(DirectoryRefused::Changed { wal, last: to, found: reached }.into());
        }
        if to == 0 && forced.is_empty() {
            // Write the first entry now, because the directory's creation was interrupted before
            // it.
            let mut member = create::Identity::new(&options.new).member;
            member.id = metadata.node_id;
            create::write_first_entry(&mut log, &mut applier, member, release)?;
        }
        if !forced.is_empty() {
            apply_forced(&mut log, &mut applier, &forced, to, &summary.hard_state, release)?;
        }
        Ok(OpenedDir {
            applier,
            committer,
            log,
            member: metadata.node_id,
            cluster_id: metadata.cluster_id,
            release,
            snapshot: base.start.index,
            force_snapshot,
            v2_store: base.v2_store,
        })
    }
}

/// Writes and applies the forced membership changes, replacing the entries after `to`.
fn apply_forced(
    log: &mut wal::Writer,
    applier: &mut EntryApplier,
    forced: &[Conf],
    to: u64,
    state: &HardState,
    release: Release,
) -> Result<(), Error> {
    let term = state.term();
    let requests: Vec<WriteRequest> = forced
        .iter()
        .map(|conf| WriteRequest::Cluster(Box::new(ClusterChange::Conf(conf.clone()))))
        .collect();
    let data: Vec<Vec<u8>> = requests.iter().map(|request| request.encode(0, release)).collect();
    let entries = (to + 1..).zip(&data).map(|(index, data)| {
        let data = Some(data.as_slice());
        Entry { kind: wal::EntryKind::ConfChange, term, index, data }
    });
    let commit = Some(to + forced.len() as u64);
    log.append(entries, Some(HardState { commit, ..*state }))?;
    for (index, request) in (to + 1..).zip(&requests) {
        // `plan` has validated these changes, so a rejection is a bug.
        if let Err(refused) = applier.entry(index, term, request, false)? {
            return Err(Error::Failed { reason: format!("entry {index} was rejected: {refused}") });
        }
    }
    Ok(())
}
