//! Computes the hash that HashKV returns for a compacted revision.
//!
//! As in etcd, the hash covers the rows as the compaction found them, so members that compact at
//! different times stay comparable. A separate thread computes it from the view that precedes the
//! deletions.

use std::collections::VecDeque;
use std::sync::Arc;

use tokio::sync::watch;

use super::workers::Workers;
use crate::store::StoreView;

/// The number of hashes to keep. The value is etcd's.
const MAX_HASHES: usize = 10;

/// The hash of one compaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CompactionHash {
    /// The compacted revision.
    pub revision: i64,
    /// The revision of the previous compaction, or -1 if there was none.
    pub before: i64,
    pub hash: u32,
}

#[derive(Debug, Default)]
struct HashState {
    /// The revisions that are being hashed.
    running: Vec<i64>,
    finished: VecDeque<CompactionHash>,
}

/// The hashes of a server's most recent compactions.
#[derive(Debug, Default)]
pub(crate) struct CompactionHashes(watch::Sender<HashState>);

impl CompactionHashes {
    /// Starts hashing a compaction. `view` must show the compaction and still contain its rows.
    ///
    /// The compaction is skipped if another is still being hashed, which bounds the work.
    pub(crate) fn start(self: &Arc<Self>, before: i64, view: Arc<StoreView>, workers: &Workers) {
        let revision = view.compacted();
        let idle = self.0.send_if_modified(|state| {
            let idle = state.running.is_empty();
            if idle {
                state.running.push(revision);
            }
            idle
        });
        if !idle {
            return;
        }
        let this = Arc::clone(self);
        let run = move || {
            let hash = view.hash_compaction(before);
            drop(view);
            this.0.send_modify(|state| {
                state.running.retain(|running| *running != revision);
                match hash {
                    Ok(hash) => {
                        state.finished.truncate(MAX_HASHES - 1);
                        state.finished.push_front(CompactionHash { revision, before, hash });
                    }
                    Err(error) => {
                        tracing::warn!(%error, revision, "cannot hash the compacted revision")
                    }
                }
            });
        };
        if let Err(error) = workers.spawn("hash", run) {
            tracing::warn!(%error, revision, "cannot hash the compacted revision");
            self.0.send_modify(|state| state.running.retain(|running| *running != revision));
        }
    }

    /// Returns the hash of a compaction. Waits if it is still being computed.
    pub(crate) async fn get(&self, revision: i64) -> Option<CompactionHash> {
        let mut state = self.0.subscribe();
        let state = state.wait_for(|state| !state.running.contains(&revision)).await.ok()?;
        state.finished.iter().find(|hash| hash.revision == revision).copied()
    }
}
