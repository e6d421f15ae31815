//! Creates one member of a new cluster from a snapshot, as `etcdutl snapshot restore` does.
//!
//! ```text
//!  1. Copy the snapshot to <data-dir>/member.unfinished/snap/db, and verify its SHA-256.
//!  2. In the copy, replace the old members with the n members of the new cluster.
//!     Set the consistent index to n and the term to 1.
//!     With --bump-revision, add an empty row at the new revision and schedule a compaction there.
//!  3. Write the WAL: n conf changes, a hard state (term 1, vote for the lowest ID, commit n)
//!     and a snapshot record (index n, term 1). Write the matching .snap file.
//!  4. Sync everything, and rename member.unfinished to member.
//! ```
//!
//! Unlike etcdutl, this module removes its files after a failure. A restore that is killed before
//! the final renames leaves its data in `.unfinished` directories.

mod copy;
mod in_place;
mod marker;
mod separate_wal;
mod target;
mod undo;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::base::disk::{self, Handle, Image, Storage, parent_of};
use crate::format::bolt::check::UsedPages;
use crate::format::bolt::{self, Db};
use crate::format::mvcc::{BadRowKey, Revision, RowKey};
use crate::format::schema::{Bucket, Member, keys};
use crate::format::snap::{self, SnapName, V2Membership};
use crate::format::wal::{
    self, ConfChange, ConfChangeType, Entry, EntryKind, Metadata, Preallocation, SnapshotRecord,
};
use crate::pb::raftpb::{ConfState, HardState};
use crate::pb::write::Release;

use super::cluster::{ClusterError, InitialCluster, cluster_id};

use copy::{CopySource, SnapshotFile};
pub(crate) use in_place::{
    InPlaceError, expect_stopped, restore_in_place, settle_interrupted, unused_old_name,
};
pub(crate) use marker::Marker;
pub(crate) use separate_wal::wal_segments;
pub use target::Occupant;
use target::RestoreTarget;
pub(crate) use undo::undo_restore;

/// The source and the target of a restore.
#[derive(Debug, Clone, Copy)]
pub struct Restore<'a> {
    pub source: RestoreSource<'a>,
    /// The name of the member to create, which must be in `cluster`.
    pub name: &'a str,
    /// The new cluster. The caller must check it with [`InitialCluster::verify`].
    pub cluster: &'a InitialCluster,
    /// The cluster token. Clusters with the same URLs get different IDs if their tokens differ.
    pub token: &'a str,
    /// The data directory, which must be empty or not exist.
    pub data_dir: &'a Path,
    /// The WAL directory, which must not exist. The default is `<data-dir>/member/wal`.
    pub wal_dir: Option<&'a Path>,
    /// Whether to treat an existing data directory as a mounted volume. The directory then counts
    /// as empty if it holds only `lost+found` and the files of `ekd start`. A restore that runs as
    /// root also chowns the new files to the directory's owner. The WAL directory may then exist
    /// too, if it has no segments.
    pub adopts_directory: bool,
    /// If not 0, raises the revision by this amount and marks all earlier revisions as compacted.
    pub bump_revision: u64,
    /// The etcd release whose WAL and `.snap` encodings are written.
    pub release: Release,
    /// The number of bytes to preallocate for the WAL segment.
    pub segment_bytes: u64,
}

/// Where a restore gets its database.
#[derive(Clone, Copy)]
pub enum RestoreSource<'a> {
    /// A saved snapshot, whose SHA-256 must be correct.
    Snapshot(&'a Path),
    /// A snapshot or a member's database. Its SHA-256 is ignored, and may be missing.
    Unverified(&'a Path),
    /// An open database, which has no SHA-256.
    Image(&'a dyn Image),
    /// Like `Unverified`, for a file that has been locked since its pages were checked.
    #[doc(hidden)]
    Checked(&'a Path, &'a UsedPages),
}

impl RestoreSource<'_> {
    fn used_pages(&self) -> Option<&UsedPages> {
        if let Self::Checked(_, pages) = self { Some(pages) } else { None }
    }

    fn path(&self) -> &Path {
        match self {
            Self::Snapshot(path) | Self::Unverified(path) | Self::Checked(path, _) => path,
            Self::Image(image) => image.path(),
        }
    }
}

impl fmt::Debug for RestoreSource<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.path().fmt(f)
    }
}

/// The size that etcd preallocates for a WAL segment, in bytes.
pub const SEGMENT_BYTES: u64 = crate::format::wal::SEGMENT_BYTES;

/// The result of a restore.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Restored {
    pub member_id: u64,
    pub cluster_id: u64,
    /// The ID and name of each member, sorted by ID.
    pub members: Vec<(u64, String)>,
    /// The revision of the newest row in the `key` bucket, or 0 if the bucket is empty.
    pub revision: i64,
}

/// A restore failed. An error that etcdutl also reports has the same message as in etcdutl.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    #[error("data-dir {:?} not empty or could not be read", data_dir.display().to_string())]
    Occupied { data_dir: PathBuf, occupant: Occupant },
    #[error("wal-dir {:?} exists", wal_dir.display().to_string())]
    WalExists { wal_dir: PathBuf },
    /// The temporary directory for the WAL already exists.
    #[error(
        "wal-dir {:?}: {:?} exists", wal_dir.display().to_string(), unfinished.display().to_string()
    )]
    WalUnfinished { wal_dir: PathBuf, unfinished: PathBuf },
    /// The WAL directory is inside the member directory, but is not the default `member/wal`.
    #[error(
        "wal-dir {:?} is inside {:?}; choose a path outside it, or omit --wal-dir",
        wal_dir.display().to_string(), member.display().to_string()
    )]
    WalInside { wal_dir: PathBuf, member: PathBuf },
    #[error(
        "wal-dir {:?} is or contains data-dir {:?}; choose a separate directory",
        wal_dir.display().to_string(), data_dir.display().to_string()
    )]
    WalAbove { wal_dir: PathBuf, data_dir: PathBuf },
    #[error(transparent)]
    Cluster(#[from] ClusterError),
    /// The snapshot cannot be read.
    #[error(transparent)]
    Source(disk::Error),
    #[error("{}: a server has it open", file.display())]
    InUse { file: PathBuf },
    /// The file is no longer than a SHA-256, so it cannot hold a database.
    #[error("{}: expected a snapshot, found {length} bytes", file.display())]
    Short { file: PathBuf, length: u64 },
    #[error("snapshot missing hash but --skip-hash-check=false")]
    NoHash,
    #[error("{}: expected SHA-256 {}, found {}", file.display(), hex::encode(expected), hex::encode(found))]
    Hash { file: PathBuf, expected: Vec<u8>, found: Vec<u8> },
    /// The `key` or `meta` bucket is missing. Without `key`, a server would treat the data as new.
    /// Without `meta`, it would serve revisions that were compacted.
    #[error("{}: the required bucket {bucket} is missing", file.display())]
    NoBucket { file: PathBuf, bucket: &'static str },
    /// The last key of the `key` bucket is not a valid revision.
    #[error("{}: cannot parse revision key: {key:02x?} err: {source}", file.display())]
    RowKey { file: PathBuf, key: Vec<u8>, source: BadRowKey },
    #[error("--bump-revision {bump}: revision {revision} would overflow")]
    TooFar { bump: u64, revision: i64 },
    #[error(transparent)]
    Db(#[from] bolt::WriteError),
    #[error(transparent)]
    Log(#[from] wal::WriteError),
    #[error(transparent)]
    Disk(#[from] disk::Error),
}

impl From<bolt::Error> for RestoreError {
    fn from(error: bolt::Error) -> Self {
        Self::Db(error.into())
    }
}

/// Checks that the target directories are available. [`restore`] also does this first.
pub fn check_target(storage: &dyn Storage, plan: &Restore<'_>) -> Result<(), RestoreError> {
    RestoreTarget::check(storage, plan).map(drop)
}

/// Checks that a file ends with a SHA-256, as [`restore`] requires. This does not verify the hash.
pub(crate) fn expect_hash(storage: &dyn Storage, snapshot: &Path) -> Result<(), RestoreError> {
    SnapshotFile::open(storage, snapshot, false).map(drop)
}

/// Creates a data directory from a snapshot.
///
/// On success, all files are durable. On failure, the unfinished files are removed.
pub fn restore(storage: &Arc<dyn Storage>, plan: &Restore<'_>) -> Result<Restored, RestoreError> {
    let mut target = RestoreTarget::check(&**storage, plan)?;
    let source = CopySource::open(&**storage, plan.source)?;
    build_member(storage, plan, &source, &mut target).inspect_err(|_| target.undo())
}

fn build_member(
    storage: &Arc<dyn Storage>,
    plan: &Restore<'_>,
    source: &CopySource<'_>,
    target: &mut RestoreTarget<'_>,
) -> Result<Restored, RestoreError> {
    let ids = plan.cluster.ids(plan.token)?;
    let members: Vec<Member> = ids
        .iter()
        .map(|&(id, name)| {
            let urls = plan.cluster.urls(name).unwrap_or_default();
            let peer_urls = urls.iter().map(ToString::to_string).collect();
            Member { id, name: name.to_owned(), peer_urls, ..Member::default() }
        })
        .collect();
    let own = ids.iter().find(|(_, name)| *name == plan.name);
    let Some(&(member_id, _)) = own else {
        return Err(ClusterError::NoLocalName { name: plan.name.to_owned() }.into());
    };
    let cluster_id = cluster_id(ids.iter().map(|(id, _)| *id));

    // This handle holds the database's lock until the restore ends.
    let copy = target.create()?;
    source.copy_to(&*copy)?;
    let revision = update_database(copy.clone(), &target.db(), &members, plan)
        .map_err(|error| blame_snapshot(error, plan.source.path()))?;

    let metadata = Metadata { node_id: member_id, cluster_id };
    write_wal_and_snap(storage, &target.wal(), &target.snap(), metadata, &members, plan)?;
    storage.sync_dir(&target.snap())?;
    storage.sync_dir(parent_of(&target.snap()))?;
    target.publish()?;
    let members = ids.into_iter().map(|(id, name)| (id, name.to_owned())).collect();
    Ok(Restored { member_id, cluster_id, members, revision })
}

/// Replaces the copy's path in an error with the snapshot's path.
///
/// The copy is about to be removed, and the snapshot has the same damage at the same offset.
fn blame_snapshot(mut error: RestoreError, snapshot: &Path) -> RestoreError {
    use bolt::Error::{Corrupt, Disk, Empty, NoMeta, Outside};
    let file = match &mut error {
        RestoreError::Db(bolt::WriteError::Read(read)) => match read {
            Corrupt(corrupt) => &mut corrupt.file,
            Empty { file } | NoMeta { file, .. } | Outside { file, .. } => file,
            Disk(_) => return error,
        },
        RestoreError::Db(bolt::WriteError::Incompatible { file, .. })
        | RestoreError::RowKey { file, .. }
        | RestoreError::NoBucket { file, .. } => file,
        _ => return error,
    };
    *file = snapshot.to_owned();
    error
}

/// Writes the new members, index and term, and bumps the revision. Returns the newest revision.
fn update_database(
    copy: Arc<dyn Handle>,
    path: &Path,
    members: &[Member],
    plan: &Restore<'_>,
) -> Result<i64, RestoreError> {
    let options = bolt::Options { headroom: 0, ..bolt::Options::default() };
    let mut db = Db::of_copy(copy, plan.source.used_pages(), &options)?;
    let bump = plan.bump_revision;
    let mut newest = newest_revision(&mut db, path)?;
    let mut tx = db.begin()?;
    for bucket in [Bucket::Members, Bucket::MembersRemoved] {
        let id = tx.bucket_or_create(bucket.name().as_bytes())?;
        for key in tx.keys(id)? {
            tx.delete(id, &key)?;
        }
    }
    tx.bucket_or_create(Bucket::Cluster.name().as_bytes())?;
    let required = |tx: &mut bolt::WriteTx<'_>, bucket: Bucket| {
        let missing = || RestoreError::NoBucket { file: path.to_owned(), bucket: bucket.name() };
        tx.bucket(bucket.name().as_bytes())?.ok_or_else(missing)
    };
    let rows = required(&mut tx, Bucket::Key)?;
    let meta = required(&mut tx, Bucket::Meta)?;
    if bump > 0 {
        newest = Revision::new(bumped_revision(newest.main, bump)?, 0);
        tx.put(rows, &newest.encode(), &[])?;
        tx.put(meta, keys::SCHEDULED_COMPACT, &newest.encode())?;
    }
    let list = tx.bucket_or_create(Bucket::Members.name().as_bytes())?;
    for member in members {
        tx.put(list, format!("{:x}", member.id).as_bytes(), member.encode().as_bytes())?;
    }
    tx.put(meta, keys::CONSISTENT_INDEX, &(members.len() as u64).to_be_bytes())?;
    tx.put(meta, keys::TERM, &1_u64.to_be_bytes())?;
    tx.commit()?;
    Ok(newest.main)
}

/// Adds `bump` to `revision`. Rejects a sum so high that it leaves no room for later writes.
pub(crate) fn bumped_revision(revision: i64, bump: u64) -> Result<i64, RestoreError> {
    match revision.checked_add_unsigned(bump) {
        Some(sum) if bump == 0 || sum <= Revision::LAST => Ok(sum),
        _ => Err(RestoreError::TooFar { bump, revision }),
    }
}

/// Returns the revision of the last row in the `key` bucket, or revision 0 if it has no rows.
fn newest_revision(db: &mut Db, path: &Path) -> Result<Revision, RestoreError> {
    let snapshot = db.snapshot()?;
    let Some(rows) = snapshot.tx().bucket(Bucket::Key.name().as_bytes())? else {
        return Ok(Revision::default());
    };
    let mut cursor = rows.cursor();
    cursor.last()?;
    let Some(entry) = cursor.entry()? else { return Ok(Revision::default()) };
    match RowKey::decode(entry.key) {
        Ok(row) => Ok(row.revision),
        Err(source) => {
            let file = path.to_owned();
            let key = entry.key.to_vec();
            Err(RestoreError::RowKey { file, key, source })
        }
    }
}

/// Writes the new cluster's WAL, and a `.snap` file at the index of the last WAL entry.
fn write_wal_and_snap(
    storage: &Arc<dyn Storage>,
    wal_dir: &Path,
    snap_dir: &Path,
    metadata: Metadata,
    members: &[Member],
    plan: &Restore<'_>,
) -> Result<(), RestoreError> {
    let release = plan.release;
    let segment_bytes = plan.segment_bytes;
    let options = wal::Options { release, ahead: Preallocation::Never, segment_bytes };
    let mut writer = wal::create(storage, wal_dir, metadata, &options)?;
    let changes: Vec<Vec<u8>> = members
        .iter()
        .map(|member| {
            let kind = ConfChangeType::AddNode;
            let context = member.encode();
            let context = context.as_bytes();
            ConfChange { id: 0, kind, node_id: member.id, context }.encode(release)
        })
        .collect();
    let entries = (1..).zip(&changes).map(|(index, data)| {
        let data = Some(data.as_slice());
        Entry { kind: EntryKind::ConfChange, term: 1, index, data }
    });
    let count = members.len() as u64;
    let vote = members.first().map(|member| member.id);
    let state = HardState { term: Some(1), vote, commit: Some(count) };
    writer.append(entries, Some(state))?;

    let voters = members.iter().map(|member| member.id).collect();
    // etcdutl 3.6 and earlier write `auto_leave` as false. Later releases omit the field.
    let auto_leave = release.writes_unset().then_some(false);
    let conf_state = ConfState { voters, auto_leave, ..ConfState::default() };
    let stored: Vec<snap::Member> = members
        .iter()
        .map(|member| snap::Member {
            id: member.id,
            name: member.name.clone(),
            peer_urls: member.peer_urls.clone(),
            ..snap::Member::default()
        })
        .collect();
    let membership = V2Membership { members: &stored, removed: &[], version: None };
    let json = snap::generate(&membership, release);
    let name = SnapName { term: 1, index: count };
    let bytes = snap::encode(name, &json, &conf_state, release);
    snap::save(&**storage, snap_dir, name, &bytes)?;
    let mark = SnapshotRecord { index: count, term: 1, conf_state: Some(conf_state) };
    writer.append_snapshot(&mark)?;
    storage.sync_dir(parent_of(wal_dir))?;
    Ok(())
}
