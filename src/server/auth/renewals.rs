//! Remembers who may renew each lease.
//!
//! A keepalive needs write permission on every key of its lease, and only the apply thread knows
//! those keys. This cache lets repeated keepalives skip that thread. Only the apply thread changes
//! the cache, so an approval never outlives the keys it was computed from.

use std::collections::HashMap;
use std::sync::Mutex;

use crate::server::sync::lock;
use crate::store::RequestOperation;
use crate::store::auth::UserIdentity;

/// The last identity that was allowed to renew each lease.
#[derive(Default)]
pub(crate) struct Renewals(Mutex<HashMap<i64, UserIdentity>>);

impl Renewals {
    pub(super) fn is_approved(&self, lease: i64, identity: &UserIdentity) -> bool {
        lock(&self.0).get(&lease) == Some(identity)
    }

    pub(super) fn approve(&self, lease: i64, identity: UserIdentity) {
        lock(&self.0).insert(lease, identity);
    }

    pub(super) fn clear(&self) {
        lock(&self.0).clear();
    }

    /// Drops the approval of each lease that `op` revokes or may attach a key to.
    pub(crate) fn invalidate(&self, op: RequestOperation<'_>) {
        op.each_write(&mut |write| match write {
            RequestOperation::Put(put) if put.lease != 0 => drop(lock(&self.0).remove(&put.lease)),
            RequestOperation::LeaseRevoke(revoke) => drop(lock(&self.0).remove(&revoke.id)),
            _ => {}
        });
    }
}
