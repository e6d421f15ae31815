//! The state that the writer, the committer and readers share.

use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use super::{Compactions, Durations, StoreView, history};

/// The current view and the store's statistics, shared by all threads.
#[derive(Debug)]
pub struct SharedStore {
    pub(super) view: Mutex<Arc<StoreView>>,
    /// Tombstones that compaction deleted. The writer has yet to remove their keys from the index.
    pub(super) dead: Mutex<Vec<(Box<[u8]>, history::RowId)>>,
    /// The total size and the size in use at the last commit, in bytes.
    pub(super) sizes: [AtomicU64; 2],
    pub(super) finished_compaction: AtomicI64,
    pub(super) commits: Durations,
    pub(super) compactions: Compactions,
}

impl SharedStore {
    /// Returns the histogram of commit durations, which has the same buckets as etcd's.
    pub(crate) fn commit_durations(&self) -> &Durations {
        &self.commits
    }

    /// Returns the compaction metrics.
    pub(crate) fn compactions(&self) -> &Compactions {
        &self.compactions
    }

    /// Returns the most recently published view.
    pub fn view(&self) -> Arc<StoreView> {
        Arc::clone(&self.view.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns etcd's `dbSize` and `dbSizeInUse` as of the last commit, in bytes.
    pub(crate) fn sizes(&self) -> (u64, u64) {
        let [all, used] = &self.sizes;
        (all.load(Ordering::Relaxed), used.load(Ordering::Relaxed))
    }

    pub(super) fn set_sizes(&self, (all, used): (u64, u64)) {
        self.sizes[0].store(all, Ordering::Relaxed);
        self.sizes[1].store(used, Ordering::Relaxed);
    }

    /// Returns the revision of the last finished compaction, or -1 if there is none.
    pub fn finished_compaction(&self) -> i64 {
        self.finished_compaction.load(Ordering::Relaxed)
    }

    /// Replaces the current view with the result of calling `change` on it.
    pub(super) fn publish(&self, change: impl FnOnce(&StoreView) -> StoreView) {
        let mut slot = self.view.lock().unwrap_or_else(PoisonError::into_inner);
        let new = Arc::new(change(&slot));
        let old = std::mem::replace(&mut *slot, new);
        drop(slot);
        // Drop the old view outside the lock, because freeing its pages and index nodes takes time.
        drop(old);
    }
}
