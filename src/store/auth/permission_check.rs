//! The permission checks. Every check passes while auth is disabled.

use std::sync::Arc;

use super::error::AuthError;
use super::key_set::KeyIntervals;
use super::state::{AuthState, ROOT};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{DeleteRangeRequest, PutRequest, RequestHeader, TxnRequest};
use crate::store::{KeyRange, Lease, RequestOperation, StoreLeases};

/// The user behind a request, as the header of its WAL entry records it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct UserIdentity {
    pub(crate) user: Arc<str>,
    /// The auth revision at which the user was authenticated.
    pub(crate) revision: u64,
}

impl UserIdentity {
    /// Returns `None` for an anonymous request.
    pub(crate) fn from_header(header: Option<&RequestHeader>) -> Option<Self> {
        let RequestHeader { username, auth_revision, .. } = header?;
        if username.is_empty() {
            return None;
        }
        Some(Self { user: username.as_str().into(), revision: *auth_revision })
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum KeyAccess {
    Read,
    Write,
}

/// How much of a transaction is checked. Older etcd releases check less.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TxnChecks {
    /// The keys of the outermost transaction.
    TopLevel,
    /// `TopLevel`, plus the keys of nested transactions.
    Nested,
    /// `Nested`, plus the lease and `prev_kv` of each put.
    All,
}

impl AuthState {
    /// Requires the root role. As in etcd, the identity's auth revision does not matter.
    pub(crate) fn check_admin(&self, who: Option<&UserIdentity>) -> Result<(), AuthError> {
        if !self.enabled {
            return Ok(());
        }
        let who = who.ok_or(AuthError::UserEmpty)?;
        permit_if(self.user(&who.user)?.has_role(ROOT))
    }

    /// Requires `access` to every key in `range`.
    pub(crate) fn check_range(
        &self,
        who: Option<&UserIdentity>,
        access: KeyAccess,
        range: KeyRange<'_>,
    ) -> Result<(), AuthError> {
        self.check_keys(who, access, |permitted| permitted.covers(range))
    }

    /// Requires `access` to every key attached to `lease`.
    pub(crate) fn check_lease(
        &self,
        who: Option<&UserIdentity>,
        access: KeyAccess,
        lease: Option<&Lease>,
    ) -> Result<(), AuthError> {
        match lease {
            Some(lease) if !lease.keys.is_empty() && self.check_admin(who).is_err() => {
                self.check_keys(who, access, |permitted| permitted.covers_all(&lease.keys))
            }
            _ => Ok(()),
        }
    }

    /// Checks an operation on the key space. Without `leases`, the checks on leases are skipped.
    pub(crate) fn check_op(
        &self,
        who: Option<&UserIdentity>,
        op: RequestOperation<'_>,
        leases: Option<&StoreLeases>,
    ) -> Result<(), AuthError> {
        if !self.enabled {
            return Ok(());
        }
        match op {
            RequestOperation::Put(put) => self.check_put(who, put, leases),
            RequestOperation::DeleteRange(delete) => self.check_delete(who, delete),
            RequestOperation::Txn(txn) => self.check_txn(who, txn, leases, TxnChecks::All),
            RequestOperation::LeaseRevoke(revoke) => {
                self.check_lease(who, KeyAccess::Write, leases.and_then(|all| all.get(revoke.id)))
            }
            // A server checks these requests before it writes them to the WAL. They cannot be
            // checked here, because the entry has no user when etcd itself issues the request.
            RequestOperation::Compact(_)
            | RequestOperation::LeaseGrant(_)
            | RequestOperation::LeaseCheckpoint(_)
            | RequestOperation::Alarm(_)
            | RequestOperation::Elsewhere => Ok(()),
        }
    }

    fn check_put(
        &self,
        who: Option<&UserIdentity>,
        put: &PutRequest,
        leases: Option<&StoreLeases>,
    ) -> Result<(), AuthError> {
        let key = KeyRange::one(&put.key);
        self.check_range(who, KeyAccess::Write, key)?;
        // Require write access to the lease's other keys. Otherwise, a user could attach a key that
        // the lease's owner cannot write, and the owner could no longer renew or revoke the lease.
        self.check_lease(who, KeyAccess::Write, leases.and_then(|all| all.get(put.lease)))?;
        if put.prev_kv { self.check_range(who, KeyAccess::Read, key) } else { Ok(()) }
    }

    fn check_delete(
        &self,
        who: Option<&UserIdentity>,
        delete: &DeleteRangeRequest,
    ) -> Result<(), AuthError> {
        let range = delete.range();
        self.check_range(who, KeyAccess::Write, range)?;
        if delete.prev_kv { self.check_range(who, KeyAccess::Read, range) } else { Ok(()) }
    }

    /// Checks the comparisons and both branches. The request decoder bounds the recursion.
    pub(super) fn check_txn(
        &self,
        who: Option<&UserIdentity>,
        txn: &TxnRequest,
        leases: Option<&StoreLeases>,
        checks: TxnChecks,
    ) -> Result<(), AuthError> {
        for compare in &txn.compare {
            self.check_range(
                who,
                KeyAccess::Read,
                KeyRange::new(&compare.key, &compare.range_end),
            )?;
        }
        txn.success.iter().chain(&txn.failure).try_for_each(|op| match &op.request {
            Some(Request::RequestRange(range)) => {
                self.check_range(who, KeyAccess::Read, KeyRange::new(&range.key, &range.range_end))
            }
            Some(Request::RequestPut(put)) if checks != TxnChecks::All => {
                self.check_range(who, KeyAccess::Write, KeyRange::one(&put.key))
            }
            Some(Request::RequestPut(put)) => self.check_put(who, put, leases),
            Some(Request::RequestDeleteRange(delete)) => self.check_delete(who, delete),
            Some(Request::RequestTxn(_)) if checks == TxnChecks::TopLevel => Ok(()),
            Some(Request::RequestTxn(nested)) => self.check_txn(who, nested, leases, checks),
            None => Ok(()),
        })
    }

    pub(super) fn check_keys(
        &self,
        who: Option<&UserIdentity>,
        access: KeyAccess,
        suffices: impl FnOnce(&KeyIntervals) -> bool,
    ) -> Result<(), AuthError> {
        if !self.enabled {
            return Ok(());
        }
        let who = who.filter(|who| who.revision != 0).ok_or(AuthError::UserEmpty)?;
        if who.revision < self.revision {
            return Err(AuthError::OldRevision);
        }
        let account = self.user(&who.user).map_err(|_| AuthError::PermissionDenied)?;
        permit_if(account.has_role(ROOT) || suffices(self.permitted(account, access)))
    }
}

fn permit_if(permitted: bool) -> Result<(), AuthError> {
    if permitted { Ok(()) } else { Err(AuthError::PermissionDenied) }
}
