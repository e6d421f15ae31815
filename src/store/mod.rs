//! The live key space: an index in memory, rows in the database file, and batched commits.
//!
//! ```text
//!                 one thread                                      another
//!   apply ->  Writer: index, history, active rows  -- Job -->  Committer: the file
//!                 |                                               |
//!                 +------- publishes ------> View <---- publishes-+
//!                                             |
//!   readers  <------- one reference ----------+
//! ```
//! Only [`Writer`] changes the key space, and only [`Committer`] changes the file. Readers see a
//! change once its batch is published as a [`View`]. A later [`Job`] commits it to the file. Until
//! then the WAL holds the change, so a crash loses nothing. [`replay()`] applies such entries offline.
//!
//! These types have no thread or clock of their own. [`Background`] runs the committer on a thread.
//!
//! # Invariants
//!
//! - In any view, a row is in exactly one of the file, the frozen rows and the active rows.
//! - The consistent index commits in the same transaction as the rows it covers.
//! - A compaction is recorded in the file before its first row is deleted.

mod apply;
pub(crate) mod auth;
mod background;
mod changes;
mod committer;
mod compactions;
mod durations;
pub(crate) mod entry;
mod fresh;
mod history;
mod index;
mod leases;
mod load;
mod overlay;
mod overlay_fs;
mod pace;
mod range;
mod rows;
mod view;
mod wal_replay;
mod writer;

use std::path::PathBuf;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

pub use apply::{Alarms, Applied, Comparing, Failure, Op, Ranges, Refusal, apply, put, txn};
pub use background::{Background, Commits};
pub use changes::Change;
pub use committer::{Committer, Defrag, Job};
pub use compactions::Compactions;
pub use durations::Durations;
pub use fresh::{Fresh, FreshRow};
pub use leases::{Lease, Leases};
pub use load::{Loaded, each_row, load, read_meta};
pub(crate) use overlay::Overlay;
pub use overlay_fs::Beside;
pub use pace::Pace;
pub use range::{End, KeyRange};
pub use view::{Answer, Counting, Found, View, Walked};
pub(crate) use wal_replay::replay_image;
pub(crate) use wal_replay::replayer::Replayer;
pub use wal_replay::{Opening, ReplayError, Replayed, replay};
pub use writer::{BATCH_BYTES, Txn, Writer};

use index::Entry;

use crate::bolt;
use crate::disk;
use crate::mvcc::{BadRowKey, OutOfRange, Revision};

/// Why the key space could not answer, or could not be changed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Read(#[from] bolt::Error),
    #[error(transparent)]
    Write(#[from] bolt::WriteError),
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    OutOfRange(#[from] OutOfRange),
    /// The index knows a row that the file does not have.
    #[error("{}: bucket key has no row {}.{}", file.display(), row.main, row.sub)]
    Missing { file: PathBuf, row: Revision },
    #[error("{}: bucket key: {source}: {}", file.display(), key.escape_ascii())]
    RowKey { file: PathBuf, key: Vec<u8>, source: BadRowKey },
    #[error("bucket key, row {}.{}: {reason}", row.main, row.sub)]
    Row { row: Revision, reason: String },
    #[error("{}: {source}", file.display())]
    Schema { file: PathBuf, source: crate::schema::Undecodable },
    /// The thread that writes the file has ended.
    #[error("database writes have stopped: {reason}")]
    Stopped { reason: String },
}

/// What the writer, the committer and the readers share.
#[derive(Debug)]
pub struct Shared {
    view: Mutex<Arc<View>>,
    /// Tombstones that compaction has deleted: their keys are to leave the index.
    dead: Mutex<Vec<(Box<[u8]>, history::RowId)>>,
    /// Of the file and of its pages in use, in bytes, as of the last commit.
    sizes: [AtomicU64; 2],
    /// The last compaction whose deletions are done; -1 if none is known.
    compacted: AtomicI64,
    /// How long commits took.
    commits: Durations,
    compactions: Compactions,
}

impl Shared {
    /// How long commits took, from 1 ms on in 14 classes, as etcd's.
    pub fn commit_durations(&self) -> &Durations {
        &self.commits
    }

    /// What compactions have come to.
    pub fn compactions(&self) -> &Compactions {
        &self.compactions
    }

    /// What is visible now.
    pub fn view(&self) -> Arc<View> {
        Arc::clone(&self.view.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Bytes of the file up to its last page, and of its pages in use, as of the last commit: etcd's
    /// `dbSize` and `dbSizeInUse`.
    pub fn sizes(&self) -> (u64, u64) {
        let [all, used] = &self.sizes;
        (all.load(Ordering::Relaxed), used.load(Ordering::Relaxed))
    }

    fn note_sizes(&self, (all, used): (u64, u64)) {
        self.sizes[0].store(all, Ordering::Relaxed);
        self.sizes[1].store(used, Ordering::Relaxed);
    }

    /// The revision up to which compactions have deleted what they were to delete; -1 if none has.
    pub fn finished_compaction(&self) -> i64 {
        self.compacted.load(Ordering::Relaxed)
    }

    /// Makes a new view of the present one.
    fn publish(&self, change: impl FnOnce(&View) -> View) {
        let mut slot = self.view.lock().unwrap_or_else(PoisonError::into_inner);
        let new = Arc::new(change(&slot));
        let old = std::mem::replace(&mut *slot, new);
        drop(slot);
        // Where it was the last reference, pages and nodes are given back here, not under the lock.
        drop(old);
    }
}
