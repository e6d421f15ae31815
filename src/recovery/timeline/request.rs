//! A compact form of the logged requests. Keys become numbers, and values stay in the WAL.

use std::collections::HashSet;

use super::keys::{KeyId, Keys, OwnedRange};
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{self as pb, InternalRaftRequest};
use crate::store;
use crate::store::auth::AuthChange;

/// Returns a checksum of a value. The two CRCs use different polynomials.
pub(super) fn digest(value: &[u8]) -> u64 {
    u64::from(crc32c::crc32c(value)) << 32 | u64::from(crc32fast::hash(value))
}

#[derive(Debug)]
pub(super) enum Action {
    /// Entries that no WAL has. They added at most this many revisions.
    Gap(i64),
    /// A put, a delete, a transaction or a lease revocation.
    Write(Op),
    Grant {
        lease: i64,
        ttl: i64,
    },
    Checkpoint(Box<[pb::LeaseCheckpoint]>),
    Compact(i64),
    Auth {
        toggles: bool,
    },
    Alarm(pb::AlarmRequest),
    Version,
}

#[derive(Debug)]
pub(super) enum Op {
    Put(Put),
    Delete(Target),
    /// A read at an explicit revision, which can make the transaction fail.
    Read(i64),
    Txn(Box<Txn>),
}

#[derive(Debug)]
pub(super) struct Put {
    pub(super) key: KeyId,
    /// The number of earlier puts in the request, in both branches.
    pub(super) ordinal: u32,
    pub(super) digest: u64,
    pub(super) lease: i64,
    pub(super) ignore_value: bool,
    pub(super) ignore_lease: bool,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Target {
    Key(KeyId),
    /// An index into the ranges of [`Keys`].
    Range(u32),
    /// The keys that are attached to a lease.
    Lease(i64),
}

#[derive(Debug)]
pub(super) struct Txn {
    pub(super) compares: Box<[Compare]>,
    pub(super) success: Box<[Op]>,
    pub(super) failure: Box<[Op]>,
}

#[derive(Debug)]
pub(super) struct Compare {
    pub(super) target: Target,
    /// The comparison without its keys. An equality test on values holds a digest as its value.
    pub(super) test: (i32, i32, Option<TargetUnion>),
}

impl Compare {
    pub(super) fn message(&self) -> pb::Compare {
        let (result, target, target_union) = self.test.clone();
        pb::Compare { result, target, target_union, ..pb::Compare::default() }
    }

    /// Returns the mod revision that a compare-and-swap expects of an existing key.
    pub(super) fn expected_revision(&self) -> Option<i64> {
        self.message().expected_revision().filter(|revision| *revision > 0)
    }
}

/// Returns whether a comparison needs only the digest of a value.
pub(super) fn compares_digest(compare: &pb::Compare) -> bool {
    compare.target() == CompareTarget::Value
        && matches!(compare.result(), CompareResult::Equal | CompareResult::NotEqual)
}

impl Action {
    /// Returns the single keys that any branch puts or deletes.
    pub(super) fn written_keys(&self) -> Vec<KeyId> {
        let mut keys = Vec::new();
        if let Self::Write(op) = self {
            op.each_leaf(&mut |leaf| {
                if let Op::Put(Put { key, .. }) | Op::Delete(Target::Key(key)) = leaf {
                    keys.push(*key);
                }
            });
        }
        keys
    }
}

impl Op {
    /// Visits the operations of all branches. The request decoder bounds the recursion.
    pub(super) fn each_leaf<'o>(&'o self, visit: &mut impl FnMut(&'o Self)) {
        match self {
            Self::Txn(txn) => {
                txn.success.iter().chain(&txn.failure).for_each(|op| op.each_leaf(visit))
            }
            leaf => visit(leaf),
        }
    }
}

/// Converts requests, and collects the keys, ranges and leases that they use.
#[derive(Default)]
pub(super) struct Converter {
    pub(super) keys: Keys,
    pub(super) leases: HashSet<i64>,
    /// The number of puts in all requests.
    pub(super) total_puts: usize,
    /// The number of puts in the current request.
    puts: u32,
}

impl Converter {
    pub(super) fn action(&mut self, request: &InternalRaftRequest) -> Option<Action> {
        self.puts = 0;
        Some(match store::RequestOperation::of(request) {
            store::RequestOperation::Put(put) => Action::Write(self.put(put)),
            store::RequestOperation::DeleteRange(delete) => Action::Write(self.delete(delete)),
            store::RequestOperation::Txn(txn) => Action::Write(self.txn(txn)),
            store::RequestOperation::LeaseRevoke(revoke) if revoke.id != 0 => {
                self.leases.insert(revoke.id);
                Action::Write(Op::Delete(Target::Lease(revoke.id)))
            }
            store::RequestOperation::LeaseGrant(grant) if store::check_grant(grant).is_ok() => {
                Action::Grant { lease: grant.id, ttl: grant.ttl }
            }
            store::RequestOperation::LeaseCheckpoint(all) => {
                Action::Checkpoint(all.checkpoints[..].into())
            }
            store::RequestOperation::Compact(compaction) => Action::Compact(compaction.revision),
            store::RequestOperation::Alarm(alarm) if alarm.action() != AlarmAction::Get => {
                Action::Alarm(*alarm)
            }
            _ if AuthChange::is_in(request) => Action::Auth {
                toggles: request.auth_enable.is_some() || request.auth_disable.is_some(),
            },
            _ => return None,
        })
    }

    fn put(&mut self, put: &pb::PutRequest) -> Op {
        let pb::PutRequest { lease, ignore_value, ignore_lease, .. } = *put;
        if lease != 0 {
            self.leases.insert(lease);
        }
        self.puts += 1;
        self.total_puts += 1;
        let key = self.keys.intern(&put.key);
        let digest = digest(&put.value);
        Op::Put(Put { key, ordinal: self.puts - 1, digest, lease, ignore_value, ignore_lease })
    }

    fn delete(&mut self, delete: &pb::DeleteRangeRequest) -> Op {
        Op::Delete(self.target(&delete.key, &delete.range_end))
    }

    fn target(&mut self, key: &[u8], end: &[u8]) -> Target {
        match end {
            [] => Target::Key(self.keys.intern(key)),
            _ => Target::Range(self.keys.add_range(OwnedRange(key.into(), end.into()))),
        }
    }

    fn txn(&mut self, txn: &pb::TxnRequest) -> Op {
        let compares = txn.compare.iter().map(|compare| self.compare(compare)).collect();
        let [success, failure] = [&txn.success, &txn.failure].map(|branch| {
            let ops = branch.iter().filter_map(|op| match op.request.as_ref()? {
                Request::RequestPut(put) => Some(self.put(put)),
                Request::RequestDeleteRange(delete) => Some(self.delete(delete)),
                Request::RequestTxn(nested) => Some(self.txn(nested)),
                Request::RequestRange(range) => {
                    (range.revision != 0).then_some(Op::Read(range.revision))
                }
            });
            ops.collect()
        });
        Op::Txn(Box::new(Txn { compares, success, failure }))
    }

    fn compare(&mut self, compare: &pb::Compare) -> Compare {
        let mut operand = compare.target_union.clone();
        if compares_digest(compare) {
            let value = match &operand {
                Some(TargetUnion::Value(value)) => &value[..],
                _ => &[],
            };
            operand = Some(TargetUnion::Value(digest(value).to_be_bytes().to_vec().into()));
        }
        let target = self.target(&compare.key, &compare.range_end);
        Compare { target, test: (compare.result, compare.target, operand) }
    }
}
