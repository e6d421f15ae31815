//! Lists the keys and leases that a logged request refers to, without applying it.

use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{Compare, InternalRaftRequest, PutRequest, TxnRequest};
use crate::store::{KeyRange, Op};
use crate::wal::Entry;
use crate::wal::Payload;

/// One use of a key or a lease.
#[derive(Debug, Clone, Copy)]
pub(super) enum Access<'r> {
    Put(&'r PutRequest),
    Delete(KeyRange<'r>),
    Grant { lease: i64 },
    Revoke { lease: i64 },
}

/// Decodes the v3 request in an entry, if it has one.
pub(super) fn decode(entry: &Entry<'_>) -> Option<InternalRaftRequest> {
    match Payload::decode(entry) {
        Ok(Payload::V3(request)) => Some(request),
        _ => None,
    }
}

/// Visits both branches of a transaction, the success branch first.
pub(super) fn each_access<'r>(
    request: &'r InternalRaftRequest,
    visit: &mut impl FnMut(Access<'r>),
) {
    match Op::of(request) {
        Op::Put(put) => visit(Access::Put(put)),
        Op::DeleteRange(delete) => {
            visit(Access::Delete(KeyRange::new(&delete.key, &delete.range_end)))
        }
        Op::Txn(txn) => each_in_txn(txn, visit),
        Op::LeaseGrant(grant) => visit(Access::Grant { lease: grant.id }),
        Op::LeaseRevoke(revoke) => visit(Access::Revoke { lease: revoke.id }),
        Op::Compact(_) | Op::LeaseCheckpoint(_) | Op::Alarm(_) | Op::Elsewhere => {}
    }
}

/// The decoder bounds the nesting depth, and so this recursion.
fn each_in_txn<'r>(txn: &'r TxnRequest, visit: &mut impl FnMut(Access<'r>)) {
    for op in txn.success.iter().chain(&txn.failure) {
        match &op.request {
            Some(Request::RequestPut(put)) => visit(Access::Put(put)),
            Some(Request::RequestDeleteRange(delete)) => {
                visit(Access::Delete(KeyRange::new(&delete.key, &delete.range_end)));
            }
            Some(Request::RequestTxn(nested)) => each_in_txn(nested, visit),
            Some(Request::RequestRange(_)) | None => {}
        }
    }
}

/// Returns whether a request changes a user, a role or whether auth is enabled.
pub(super) fn changes_auth(request: &InternalRaftRequest) -> bool {
    request.auth_enable.is_some()
        || request.auth_disable.is_some()
        || request.auth_user_add.is_some()
        || request.auth_user_delete.is_some()
        || request.auth_user_change_password.is_some()
        || request.auth_user_grant_role.is_some()
        || request.auth_user_revoke_role.is_some()
        || request.auth_role_add.is_some()
        || request.auth_role_delete.is_some()
        || request.auth_role_grant_permission.is_some()
        || request.auth_role_revoke_permission.is_some()
}

/// Returns the mod revision that a compare-and-swap expects of an existing key.
pub(super) fn expected_revision(compare: &Compare) -> Option<i64> {
    let is_swap = compare.target() == CompareTarget::Mod
        && compare.result() == CompareResult::Equal
        && compare.range_end.is_empty();
    match compare.target_union {
        Some(TargetUnion::ModRevision(revision @ 1..)) if is_swap => Some(revision),
        _ => None,
    }
}
