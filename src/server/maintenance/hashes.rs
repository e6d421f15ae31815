//! Computes the hash that HashKV returns for a compacted revision.
//!
//! As in etcd, the hash covers the rows as the compaction found them, so members that compact at
//! different times stay comparable. A separate thread computes it from the view that precedes the
//! deletions.

use std::collections::VecDeque;
use std::sync::Arc;

use tokio::sync::watch;

use crate::store::View;

/// How many are kept: as etcd.
const KEPT: usize = 10;

/// What one compaction has kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Kept {
    /// That was compacted at.
    pub revision: i64,
    /// The compaction before it; -1 if there was none.
    pub before: i64,
    pub hash: u32,
}

#[derive(Debug, Default)]
struct Known {
    /// Compactions being hashed.
    running: Vec<i64>,
    kept: VecDeque<Kept>,
}

/// The hashes of a server's last compactions.
#[derive(Debug, Default)]
pub(crate) struct Hashes(watch::Sender<Known>);

impl Hashes {
    /// Hashes a compaction: `view` shows its mark and still all rows. Where one is being hashed
    /// already, this one is passed over: compactions in such a hurry have nobody who compares them.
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

    /// The hash of a compaction, if it is known, or will be.
    pub(crate) async fn of(&self, revision: i64) -> Option<Kept> {
        let mut known = self.0.subscribe();
        let known = known.wait_for(|known| !known.running.contains(&revision)).await.ok()?;
        known.kept.iter().find(|kept| kept.revision == revision).copied()
    }
}
