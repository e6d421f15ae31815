//! Computes the hash that HashKV returns for a compacted revision.
//!
//! As in etcd, the hash covers the rows as the compaction found them, so members that compact at
//! different times stay comparable. A separate thread computes it from the view that precedes the
//! deletions.

use std::collections::VecDeque;
use std::sync::Arc;

use tokio::sync::watch;

use crate::store::View;

/// The number of hashes to keep. The value is etcd's.
const KEPT: usize = 10;

/// The hash of one compaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Kept {
    /// The compacted revision.
    pub revision: i64,
    /// The revision of the previous compaction, or -1 if there was none.
    pub before: i64,
    pub hash: u32,
}

#[derive(Debug, Default)]
struct Known {
    /// The revisions that are being hashed.
    running: Vec<i64>,
    kept: VecDeque<Kept>,
}

/// The hashes of a server's most recent compactions.
#[derive(Debug, Default)]
pub(crate) struct Hashes(watch::Sender<Known>);

impl Hashes {
    /// Starts hashing a compaction. `view` must show the compaction and still contain its rows.
    ///
    /// The compaction is skipped if another is still being hashed, which bounds the work.
    pub(crate) fn take(self: &Arc<Self>, before: i64, view: Arc<View>) {
        let revision = view.compacted();
        let free = self.0.send_if_modified(|known| {
            let free = known.running.is_empty();
            if free {
                known.running.push(revision);
            }
            free
        });
        if !free {
            return;
        }
        let own = Arc::clone(self);
        let run = move || {
            let hash = view.hash_compaction(before);
            drop(view);
            own.0.send_modify(|known| {
                known.running.retain(|running| *running != revision);
                match hash {
                    Ok(hash) => {
                        known.kept.truncate(KEPT - 1);
                        known.kept.push_front(Kept { revision, before, hash });
                    }
                    Err(error) => {
                        tracing::warn!(%error, revision, "cannot hash the compacted revision")
                    }
                }
            });
        };
        let spawned = std::thread::Builder::new().name("hash".to_owned()).spawn(run);
        if let Err(error) = spawned {
            tracing::warn!(%error, revision, "cannot hash the compacted revision");
            self.0.send_modify(|known| known.running.retain(|running| *running != revision));
        }
    }

    /// Returns the hash of a compaction. Waits if it is still being computed.
    pub(crate) async fn of(&self, revision: i64) -> Option<Kept> {
        let mut known = self.0.subscribe();
        let known = known.wait_for(|known| !known.running.contains(&revision)).await.ok()?;
        known.kept.iter().find(|kept| kept.revision == revision).copied()
    }
}
