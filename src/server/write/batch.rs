//! What the apply stage reports about a batch.

use std::sync::Arc;

use super::propose::{ApplyOutcome, Unanswered, Waiter, WriteRequest};
use crate::server::metrics::ApplyTally;
use crate::store::{PublishedRows, StoreView};

/// The changes that one batch made to the key space.
#[derive(Debug)]
pub struct BatchChanges {
    /// The state right after the batch.
    pub view: Arc<StoreView>,
    /// The rows that the batch added, in revision order.
    pub rows: PublishedRows,
}

/// A change to a lease. Changes are reported in WAL order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LeaseChange {
    /// A lease was granted, or was loaded at startup. `ttl` is in seconds and is at least the
    /// minimum TTL. `remaining` is the checkpointed TTL, or 0.
    Granted {
        id: i64,
        ttl: i64,
        remaining: i64,
    },
    Revoked {
        id: i64,
    },
    Checkpointed {
        id: i64,
        remaining: i64,
    },
}

/// The results of a batch, before they are delivered to clients.
#[derive(Debug)]
pub struct BatchResult {
    pub changes: Arc<BatchChanges>,
    pub outcomes: Vec<(Waiter, Result<ApplyOutcome, Unanswered>)>,
    pub leases: Vec<LeaseChange>,
    /// NOSPACE alarm requests that the server should propose next.
    pub proposals: Vec<WriteRequest>,
    /// The number of entries by request type and success.
    pub tally: ApplyTally,
    /// The compacted revision just before the batch's last compaction, or -1 if the store had never
    /// been compacted. `None` if the batch had no compaction.
    pub compacted_before: Option<i64>,
}
