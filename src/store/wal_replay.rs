//! Computes the state that a server would have after starting on a data directory.
//!
//! WAL entries that the database lacks are applied to an in-memory overlay. No file is written.
//!
//! ```text
//!  WAL   ... snapshot record | entries ...         | commit index | last entry
//!  db                           consistent index C
//!                               replayed: from C+1 ---------------->
//! ```
//! `Roster::replay` decides which entries above the commit index count as committed, and
//! [`ReplayEnd`] whether the others are replayed.
//!
//! If the database is older than the newest snapshot record, the replay uses the snapshot's
//! `.snap.db` file as the database. A copy of a running member's directory can have such an old
//! database and no `.snap.db` file. Without that file, the WAL must hold every entry from the
//! consistent index to the snapshot.

pub(super) mod admission;
pub(super) mod replayer;
mod tail;
pub(super) mod uncommitted;

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use prost::DecodeError;

use self::tail::WalTail;
use self::uncommitted::{ReplayEnd, UncommittedWrites};
use super::load::{self, LoadedStore};
use super::view::StoreView;
use super::{Error, KeyRange, Overlay, Replayer};
use crate::base::disk::{self, Corrupt, Handle, Image, Lockable, Mapped, Positioned, Window};
use crate::format::bolt::{Db, Options};
use crate::format::data_dir::{self, DataDir};
use crate::format::schema::{self, Bucket, LoggedChange, Roster, Row};
use crate::format::snap::{self, Snap, SnapName};
use crate::format::wal::{
    self, Access, EntryKind, Listing, ScannedWal, SnapshotRecord, Start, Wal,
};
use crate::pb::raftpb::ConfState;

/// Why a directory could not be replayed.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError {
    #[error(transparent)]
    Directory(#[from] data_dir::Error),
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Store(#[from] Error),
    #[error(transparent)]
    Segments(wal::Error),
    #[error(
        "{}: no WAL found", folder.display()
    )]
    NoLog { folder: PathBuf },
    #[error(transparent)]
    Snap(#[from] snap::Error),
    #[error(transparent)]
    Corrupt(#[from] Corrupt),
    #[error("{}: byte {offset}: {problem}", file.display())]
    Log { file: PathBuf, offset: u64, problem: String },
    #[error(
        "{}: the consistent index is {found}, the WAL's newest snapshot is at entry {snapshot}, \
         and there is no {}", file.display(), wanted.display()
    )]
    BehindSnapshot { file: PathBuf, found: u64, snapshot: u64, wanted: PathBuf },
    #[error(
        "{}: the consistent index is {found}, but the WAL ends at entry {last}: the WAL is truncated \
         or belongs to another member", file.display()
    )]
    BeyondLog { file: PathBuf, found: u64, last: u64 },
    #[error(
        "{}: cannot decode WAL entry {index}: {source}", file.display()
    )]
    Entry { file: PathBuf, index: u64, source: DecodeError },
    #[error(
        "{}: WAL entry {index} is of kind {kind:?}, which etcd cannot apply",
        file.display()
    )]
    Kind { file: PathBuf, index: u64, kind: EntryKind },
    #[error(
        "{}: cannot check the permissions of WAL entry {index}: user or role records are damaged", file.display()
    )]
    Auth { file: PathBuf, index: u64 },
}

impl From<wal::Error> for ReplayError {
    fn from(error: wal::Error) -> Self {
        match error.without_log() {
            Some(folder) => Self::NoLog { folder: folder.to_owned() },
            None => Self::Segments(error),
        }
    }
}

/// The result of replaying a data directory.
pub struct ReplayedStore {
    /// The database with the replayed entries applied, readable like any database file.
    pub image: Arc<dyn Window>,
    pub view: Arc<StoreView>,
    /// The consistent index before the replay.
    pub from: u64,
    /// The index of the last replayed entry.
    pub to: u64,
    /// The number of requests that took effect.
    pub applied: u64,
    /// The number of requests that the server rejected when it applied them.
    pub refused: u64,
    /// The number of entries above the WAL's commit index.
    pub uncommitted: u64,
    pub voters: BTreeSet<u64>,
    /// The member that wrote the WAL.
    pub member_id: u64,
    pub cluster_id: u64,
    /// The term in the WAL's last hard state.
    pub term: u64,
    /// Damage that was skipped, and requests whose outcome is unknown.
    pub warnings: Vec<String>,
    /// The index of the last readable entry. It is above `to` if some entries were not replayed.
    pub(crate) last: u64,
    /// They were replayed if `to` is above the last committed entry.
    pub(crate) uncommitted_writes: Option<UncommittedWrites>,
    /// The corruption that ended the replay early. It is also among the warnings.
    pub(crate) corruption: Option<String>,
    /// Keeps writers out of the database while the image is in use.
    _locked: Option<Lockable>,
}

impl fmt::Debug for ReplayedStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, to, applied, refused, uncommitted, voters, warnings, .. } = self;
        f.debug_struct("ReplayedStore")
            .field("file", &self.image.path())
            .field("entries", &(from, to))
            .field("applied", applied)
            .field("refused", refused)
            .field("uncommitted", uncommitted)
            .field("voters", voters)
            .field("warnings", warnings)
            .finish_non_exhaustive()
    }
}

/// Options for opening the files of a data directory.
#[derive(Debug, Clone, Copy, Default)]
pub struct ReplayOptions {
    /// Whether to read the files with `pread` instead of mapping them.
    pub no_mmap: bool,
    /// How long to wait for the database's lock. `None` does not wait, and zero waits forever.
    pub wait: Option<Duration>,
}

/// Replays a data directory in memory. `wal` is the WAL directory, if it is not the default.
///
/// # Errors
/// Fails if a server has locked the database, if the database or the WAL is corrupt, or if they do
/// not belong together.
///
/// etcd treats some corruption in the last segment as a torn write. In that case, the replay does
/// not fail. It stops at the corruption and adds a warning.
pub fn replay(
    path: &Path,
    wal: Option<&Path>,
    options: ReplayOptions,
) -> Result<ReplayedStore, ReplayError> {
    replay_onto(&DataDir::open(path)?.with_wal_in(wal), None, None, options, ReplayEnd::Committed)
}

/// Like [`replay`]. For a running member, `database` is a copy of its `member/snap/db`.
///
/// `scanned` is the WAL of a stopped member, if the caller has read it.
pub(crate) fn replay_onto(
    directory: &DataDir,
    database: Option<Arc<dyn Image>>,
    scanned: Option<&ScannedWal>,
    options: ReplayOptions,
    end: ReplayEnd,
) -> Result<ReplayedStore, ReplayError> {
    let access = if options.no_mmap { Access::Positioned } else { Access::Mapped };
    let scanned = match scanned {
        Some(scanned) => scanned,
        None => &ScannedWal::read(open_wal(directory, access)?),
    };
    let wal = &scanned.wal;
    let snapshots = with_wal_position(wal, scanned.valid_snapshots(), Start::default())?;
    let live = database.is_some();
    let mut path = directory.database();
    let (mut locked, mut loaded, mut overlay) = match database {
        Some(image) => load_image(None, image)?,
        None => open(&path, options)?,
    };
    let newest = snapshots.last().cloned().unwrap_or_default();
    let index = loaded.writer.applied().0;
    if index < newest.index {
        let wanted = directory.snap().join(format!("{:016x}.snap.db", newest.index));
        if wanted.is_file() {
            path = wanted;
            (locked, loaded, overlay) = open(&path, options)?;
        } else if wal_bridges(scanned, &snapshots, index, &newest) {
            // Do not warn for a running member, because it often takes a snapshot between the copy
            // of its database and the read of its WAL.
            if !live {
                loaded.warnings.push(format!(
                    "the database (entry {index}) is older than the newest snapshot (entry {}); \
                     the entries in between were replayed from the WAL",
                    newest.index
                ));
            }
        } else {
            let snapshot = newest.index;
            return Err(ReplayError::BehindSnapshot { file: path, found: index, snapshot, wanted });
        }
    }
    let from = loaded.writer.applied().0;
    if from == 0 && loaded.writer.shared().view().revision() > 1 {
        let text = "the database has keys but no consistent index, so writes may be applied twice";
        loaded.warnings.push(text.to_owned());
    }

    // Start at the newest snapshot record at or below the consistent index. Every entry that the
    // database lacks comes after this record.
    let begin = snapshots.iter().rfind(|snapshot| snapshot.index <= from).cloned();
    let begin = begin.unwrap_or_default();
    let start = Start { index: begin.index, term: begin.term };
    let summary = with_wal_position(wal, scanned.read_all(start), start)?;
    let tail = WalTail::check(directory, wal, &summary, live)?;
    if let WalTail::Torn(message) | WalTail::Corrupt(message) = &tail {
        loaded.warnings.push(message.clone());
    }
    let last = summary.last_index.unwrap_or(0).max(start.index);
    if from > last {
        return Err(ReplayError::BeyondLog { file: path, found: from, last });
    }
    let commit = summary.hard_state.commit();
    let metadata = summary.metadata.unwrap_or_default();
    let mut roster = roster(directory, &begin, &loaded)?;
    let changes = LoggedChange::read_after(start.index, scanned, &summary)?;
    let committed = roster.replay(&changes, Some(metadata.node_id), commit.max(from), last);
    let uncommitted_writes =
        if committed < last { UncommittedWrites::find(wal, &summary, committed)? } else { None };
    let is_included = uncommitted_writes.is_some_and(|writes| writes.are_included(end));
    let to = if is_included { last } else { committed };

    let mut replayer = Replayer::new(loaded, path)?;
    summary.try_each_entry_above(wal, from, |entry| -> Result<(), ReplayError> {
        if entry.index <= to {
            replayer.apply(entry)?;
            replayer.commit_if_due()?;
        }
        Ok(())
    })?;
    replayer.commit()?;
    let Replayer { mut loaded, applied, refused, ambiguous, admission, .. } = replayer;
    loaded.warnings.extend(admission.warnings());
    for (index, ambiguity) in ambiguous {
        loaded.warnings.push(format!("WAL entry {index}: {ambiguity}"));
    }
    let view = loaded.writer.shared().view();
    Ok(ReplayedStore {
        image: overlay.window(0)?,
        view,
        from,
        to,
        applied,
        refused,
        uncommitted: last.saturating_sub(commit),
        voters: roster.voters().collect(),
        member_id: metadata.node_id,
        cluster_id: metadata.cluster_id,
        term: summary.hard_state.term(),
        warnings: loaded.warnings,
        last,
        uncommitted_writes,
        corruption: if let WalTail::Corrupt(message) = tail { Some(message) } else { None },
        _locked: locked,
    })
}

/// Returns whether the WAL holds every entry after `index`, up to the snapshot `newest`.
fn wal_bridges(
    scanned: &ScannedWal,
    snapshots: &[SnapshotRecord],
    index: u64,
    newest: &SnapshotRecord,
) -> bool {
    // Without a consistent index, nothing shows which entries the database contains.
    let begin = snapshots.iter().rfind(|snapshot| index > 0 && snapshot.index <= index);
    let Some(begin) = begin else { return false };
    let start = Start { index: begin.index, term: begin.term };
    let Ok(summary) = scanned.read_all(start) else { return false };
    // The entry at the snapshot's index must have the snapshot's term. A different term means that
    // the snapshot came from a leader and superseded the entries in this WAL.
    let mut next = index + 1;
    let mut bridged = false;
    let read = summary.each_entry_above(&scanned.wal, index, |entry| -> Result<(), ReplayError> {
        if entry.index == next {
            bridged |= (entry.index, entry.term) == (newest.index, newest.term);
            next = next.saturating_add(1);
        }
        Ok(())
    });
    read.is_ok() && bridged
}

fn open_wal(directory: &DataDir, access: Access) -> Result<Wal, ReplayError> {
    let listing = Listing::read(directory.wal())?;
    // Open every segment, to find all snapshot records. The first segment can start above index 0,
    // because older segments may have been purged.
    let first = listing.segments.first().map_or(0, |(name, _)| name.index);
    let part = listing.select(first)?;
    Ok(Wal::open(&listing, part, access)?)
}

/// A database's lock, its key space, and the overlay that takes the writes.
type Database = (Option<Lockable>, LoadedStore, Overlay);

/// Opens a database and locks it against writers.
fn open(path: &Path, options: ReplayOptions) -> Result<Database, ReplayError> {
    let file = disk::open_read_only(path)?;
    match options.wait {
        Some(wait) => file.lock_shared_within(path, wait)?,
        None if !file.try_lock_shared(path)? => {
            return Err(disk::Error::Locked { file: path.to_owned() }.into());
        }
        None => {}
    }
    let image: Arc<dyn Image> = if options.no_mmap {
        let again = disk::open_read_only(path)?;
        Arc::new(Positioned::new(path, again)?)
    } else {
        Arc::new(Mapped::new(path, &file)?)
    };
    load_image(Some(file), image)
}

fn load_image(lock: Option<Lockable>, image: Arc<dyn Image>) -> Result<Database, ReplayError> {
    let overlay = Overlay::new(image);
    let options = Options { headroom: 0, ..Options::default() };
    let db = Db::of_handle(Arc::new(overlay.clone()), &options).map_err(Error::from)?;
    let loaded = load::load(db, options)?;
    Ok((lock, loaded, overlay))
}

fn with_wal_position<T>(
    wal: &Wal,
    outcome: Result<T, wal::ReadAllError>,
    start: Start,
) -> Result<T, ReplayError> {
    outcome.map_err(|error| {
        let (at, problem) = error.message(start);
        ReplayError::Log { file: wal.path(at.segment).to_owned(), offset: at.offset, problem }
    })
}

/// Returns the members as of the snapshot record `begin`.
fn roster(
    directory: &DataDir,
    begin: &SnapshotRecord,
    loaded: &LoadedStore,
) -> Result<Roster, ReplayError> {
    let view = loaded.writer.shared().view();
    let mut members = Vec::new();
    let mut removed = Vec::new();
    for bucket in [Bucket::Members, Bucket::MembersRemoved] {
        load::each(view.base().tx(), bucket, |key, value| {
            match schema::decode(bucket.name().as_bytes(), key, value) {
                Ok(Row::Member(_, member)) => members.push(member),
                Ok(Row::RemovedMember(id)) => removed.push(id),
                // Skip a damaged member record, because the keys can be read without it.
                _ => {}
            }
            Ok(())
        })?;
    }
    let name = SnapName { term: begin.term, index: begin.index };
    let snap = Snap::read(&directory.snap().join(name.to_string()));
    let store = snap.as_ref().ok().and_then(|snap| snap.store().ok());
    let state = match &begin.conf_state {
        Some(state) => state.clone(),
        None if begin.index == 0 => ConfState::default(),
        // etcd 3.4 records the conf state only in the `.snap` file.
        None => snap?.conf_state,
    };
    Ok(Roster::from_snapshot(&state, store.as_ref(), &members, &removed))
}

impl ReplayedStore {
    /// Returns the number of live keys.
    pub fn count(&self) -> Result<u64, Error> {
        self.view.count(KeyRange::all(), 0)
    }
}
