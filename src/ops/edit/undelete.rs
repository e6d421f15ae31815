//! Plans the changes that recreate the keys which certain revisions deleted.
//!
//! A revision is one transaction, so its deletions belong to one client.

use std::collections::BTreeMap;

use bytes::Bytes;
use tokio::runtime::Runtime;

use super::revert::restore;
use super::{Action, EditError, Plan, Review, Revisions, Writer};
use crate::analysis::Selector;
use crate::client::Client;
use crate::ops::analysis::{AnalysisError, LongReplay, visit_deletions};
use crate::pb::etcdserverpb::RangeRequest;

/// The number of values that are in memory at once.
const BATCH_KEYS: usize = 128;

struct Deletion {
    revision: i64,
    /// A client has since created the key and deleted it again.
    is_superseded: bool,
}

/// The keys to recreate, in key order.
pub(crate) struct Undelete(Vec<(Bytes, Deletion)>);

impl Undelete {
    /// Reads the history up to the revision `current`. It omits compacted deletions.
    pub(crate) async fn find(
        client: &Client,
        selector: &Selector,
        revisions: &Revisions,
        current: i64,
        long_replay: LongReplay,
    ) -> Result<Self, AnalysisError> {
        let mut keys = BTreeMap::new();
        let after = revisions.bounds().map_or(current, |(first, _)| first - 1);
        let record = |key: &[u8], revision| {
            if revisions.contains(revision) {
                keys.insert(
                    Bytes::copy_from_slice(key),
                    Deletion { revision, is_superseded: false },
                );
            } else if let Some(deletion) = keys.get_mut(key) {
                deletion.is_superseded = true;
            }
        };
        visit_deletions(client, selector, after, current, long_replay, record).await?;
        Ok(Self(keys.into_iter().collect()))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a plan that only creates keys. It skips a key that was written after its deletion.
    pub(crate) fn plan(
        &self,
        client: &Client,
        runtime: &Runtime,
        restore_expired: bool,
        mut review: Review<'_>,
    ) -> Result<Plan, EditError> {
        let mut reader = Writer::new(client);
        for batch in self.0.chunks(BATCH_KEYS) {
            let before = batch.iter().map(|(key, deletion)| RangeRequest {
                revision: deletion.revision - 1,
                ..RangeRequest::new(key)
            });
            let past = runtime.block_on(reader.ranges(before.collect()))?;
            let keys = batch.iter().map(|(key, _)| key.clone()).collect();
            let current = runtime.block_on(reader.read(keys))?;
            for (((_, deletion), past), current) in batch.iter().zip(past).zip(current) {
                let Some(past) = past else { continue };
                let mut change = restore(&past, current.as_ref(), restore_expired, &mut review)?;
                if change.action() != Action::Keep && (current.is_some() || deletion.is_superseded)
                {
                    change.set_action(Action::Modified);
                }
                review.add(change, current.as_ref(), Some(&past))?;
            }
        }
        review.finish()
    }
}
