//! Finds the WAL entry that wrote a revision.
//!
//! Equal content proves nothing, because a failed request can repeat a successful one. An entry is
//! the writer only if the bounds leave no other entry that can have made the change, and no gap.

use super::request::{Action, Op, Target, digest};
use super::{ReplayedWrite, TimelineReplay};
use crate::pb::mvccpb::KeyValue;
use crate::recovery::Unattributed;

/// The request that made a change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RequestKind {
    Put,
    Delete,
    RangeDelete {
        key: Vec<u8>,
        range_end: Vec<u8>,
    },
    Transaction,
    /// A transaction that deleted the key as part of this range.
    TransactionWithRange {
        key: Vec<u8>,
        range_end: Vec<u8>,
    },
    /// A revocation or an expiry. etcd logs both with the same request.
    LeaseEnd {
        lease: i64,
    },
}

impl TimelineReplay<'_> {
    /// Returns the index and the request of the entry behind a change that is known to have happened.
    pub(in crate::recovery) fn writer_of(
        &self,
        pair: &KeyValue,
        is_delete: bool,
    ) -> Result<(u64, RequestKind), Unattributed> {
        let value = (!is_delete).then(|| digest(&pair.value));
        let mut found = Err(Unattributed::Contradiction);
        let steps = self.bounds.writers(pair.mod_revision);
        let steps = steps.filter(|step| self.bounds.adds[*step].high > 0);
        let is_gap = |step: usize| matches!(self.journal.steps[step].action, Action::Gap(_));
        for step in steps.clone() {
            let Action::Write(op) = &self.journal.steps[step].action else {
                if steps.clone().all(is_gap) {
                    return Err(Unattributed::NotInWal);
                }
                return Err(Unattributed::MayNotBeInWal);
            };
            if let Some(kind) = self.describe(op, &pair.key, value) {
                if found.is_ok() {
                    return Err(Unattributed::SeveralRequests);
                }
                found = Ok((self.journal.steps[step].index, kind));
            }
        }
        found
    }

    /// Like [`Self::writer_of`], for a write that the replay has proven.
    pub(in crate::recovery) fn writer_of_proven(
        &self,
        write: &ReplayedWrite,
    ) -> Result<(u64, RequestKind), Unattributed> {
        let step = &self.journal.steps[write.step as usize];
        let Action::Write(op) = &step.action else { return Err(Unattributed::NotInWal) };
        let value = write.record.map(|record| record.digest);
        let kind = self.describe(op, self.journal.keys.name(write.key), value);
        Ok((step.index, kind.ok_or(Unattributed::Contradiction)?))
    }

    /// Describes a request, if it can give `key` the value with this digest. `None` is a delete.
    fn describe(&self, op: &Op, key: &[u8], value: Option<u64>) -> Option<RequestKind> {
        let keys = &self.journal.keys;
        let mut matching = Vec::new();
        op.each_leaf(&mut |leaf| {
            let matches = match (leaf, value) {
                (Op::Put(put), Some(value)) => {
                    (put.ignore_value || put.digest == value) && keys.name(put.key) == key
                }
                (Op::Delete(Target::Key(deleted)), None) => keys.name(*deleted) == key,
                (Op::Delete(Target::Range(range)), None) => {
                    keys.range(*range).borrowed().holds(key)
                }
                (Op::Delete(Target::Lease(_)), None) => true,
                _ => false,
            };
            if matches {
                matching.push(leaf);
            }
        });
        Some(match (op, &matching[..]) {
            (_, []) => return None,
            (_, [Op::Delete(Target::Range(range))]) => {
                let range = keys.range(*range);
                let (key, range_end) = (range.0.to_vec(), range.1.to_vec());
                match op {
                    Op::Txn(_) => RequestKind::TransactionWithRange { key, range_end },
                    _ => RequestKind::RangeDelete { key, range_end },
                }
            }
            (Op::Put(_), _) => RequestKind::Put,
            (Op::Delete(Target::Lease(lease)), _) => RequestKind::LeaseEnd { lease: *lease },
            (Op::Delete(_), _) => RequestKind::Delete,
            (Op::Txn(_) | Op::Read(_), _) => RequestKind::Transaction,
        })
    }
}
