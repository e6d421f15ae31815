//! The state that the writer, the committer and readers share.

use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use super::{Compactions, Durations, View, history};

/// What the writer, the committer and the readers share.
#[derive(Debug)]
pub struct Shared {
    pub(super) view: Mutex<Arc<View>>,
    /// Tombstones that compaction has deleted: their keys are to leave the index.
    pub(super) dead: Mutex<Vec<(Box<[u8]>, history::RowId)>>,
    /// Of the file and of its pages in use, in bytes, as of the last commit.
    pub(super) sizes: [AtomicU64; 2],
    /// The last compaction whose deletions are done; -1 if none is known.
    pub(super) compacted: AtomicI64,
    /// How long commits took.
    pub(super) commits: Durations,
    pub(super) compactions: Compactions,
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

    pub(super) fn note_sizes(&self, (all, used): (u64, u64)) {
        self.sizes[0].store(all, Ordering::Relaxed);
        self.sizes[1].store(used, Ordering::Relaxed);
    }

    /// The revision up to which compactions have deleted what they were to delete; -1 if none has.
    pub fn finished_compaction(&self) -> i64 {
        self.compacted.load(Ordering::Relaxed)
    }

    /// Makes a new view of the present one.
    pub(super) fn publish(&self, change: impl FnOnce(&View) -> View) {
        let mut slot = self.view.lock().unwrap_or_else(PoisonError::into_inner);
        let new = Arc::new(change(&slot));
        let old = std::mem::replace(&mut *slot, new);
        drop(slot);
        // Where it was the last reference, pages and nodes are given back here, not under the lock.
        drop(old);
    }
}
