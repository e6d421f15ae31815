//! Keeps two runs from each stopping a member.
//!
//! The lock is a lease with a fixed ID, so it needs no key and no permission on one. Each renewal
//! opens a stream of its own, because an open stream delays a member's graceful stop.

use std::cell::Cell;
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use crate::client::{Client, Error, KeepAliveError};
use crate::ops::survey::for_probes;
use crate::pb::errors;
use crate::pb::etcdserverpb::{LeaseGrantRequest, LeaseRevokeRequest, LeaseTimeToLiveRequest};

/// All releases of etcdkit must use the same ID.
pub(crate) const LOCK_ID: i64 = i64::from_be_bytes(*b"ekrestar");
pub(crate) const LOCK_TTL: Duration = Duration::from_secs(15);
const RENEWAL_INTERVAL: Duration = Duration::from_secs(2);

pub(super) struct RestartLock {
    client: Client,
    /// The lease lasts at least until then. After that, the ID may belong to another run.
    valid_until: Cell<Option<Instant>>,
}

pub(super) enum LockAttempt {
    Held,
    Taken,
    /// The lease exists, and may still be the one that this run has failed to renew.
    Lapsed,
    /// etcd grants no lease during a NOSPACE alarm.
    NoSpace,
}

impl RestartLock {
    pub(super) fn new(client: &Client) -> Self {
        Self { client: client.clone(), valid_until: Cell::new(None) }
    }

    pub(super) fn is_held(&self) -> bool {
        self.valid_until.get().is_some_and(|end| Instant::now() < end)
    }

    /// Returns whether any run holds the lock.
    pub(super) async fn exists(&self) -> Result<bool, Error> {
        let request = LeaseTimeToLiveRequest { id: LOCK_ID, keys: false };
        Ok(self.client.lease_time_to_live(request).await?.ttl >= 0)
    }

    /// Sends no request while the lock is held.
    pub(super) async fn acquire(&self) -> Result<LockAttempt, Error> {
        if self.is_held() {
            return Ok(LockAttempt::Held);
        }
        let sent = Instant::now();
        let request = LeaseGrantRequest { ttl: LOCK_TTL.as_secs().cast_signed(), id: LOCK_ID };
        let Err(error) = self.client.lease_grant(request).await else {
            self.valid_until.set(Some(sent + LOCK_TTL));
            return Ok(LockAttempt::Held);
        };
        if error.is(errors::NO_SPACE) {
            // Check whether the lock exists, because another run may have taken it before the
            // alarm.
            if !self.exists().await? {
                return Ok(LockAttempt::NoSpace);
            }
        } else if !error.is(errors::LEASE_EXISTS) {
            return Err(error);
        }
        Ok(if self.valid_until.get().is_some() { LockAttempt::Lapsed } else { LockAttempt::Taken })
    }

    /// Renews the lease whenever the lock is held. It never returns.
    pub(super) async fn renew<T>(&self) -> T {
        loop {
            sleep(RENEWAL_INTERVAL).await;
            if !self.is_held() {
                continue;
            }
            let sent = Instant::now();
            match for_probes(&self.client).keep_alive_once(LOCK_ID).await {
                Ok(_) if self.is_held() => self.valid_until.set(Some(sent + LOCK_TTL)),
                Err(KeepAliveError::Expired(_)) => self.valid_until.set(Some(sent)),
                _ => {}
            }
        }
    }

    /// Returns whether this run has taken the lock, and has then failed to renew it in time.
    pub(super) fn has_lapsed(&self) -> bool {
        self.valid_until.get().is_some() && !self.is_held()
    }

    /// Waits until a lapsed lease is gone, so that the next run can start.
    ///
    /// A restart of the only member gives the lease a new TTL. A revocation is not safe, because the
    /// ID may belong to another run by now. In that case, the wait times out.
    pub(super) async fn await_expiry(&self) {
        let expiry = async {
            while !matches!(self.exists().await, Ok(false)) {
                sleep(Duration::from_secs(1)).await;
            }
        };
        let _ = timeout(2 * LOCK_TTL, expiry).await;
    }

    /// If this fails, the lease expires.
    pub(super) async fn release(&self) {
        if self.is_held() {
            let _ = for_probes(&self.client).lease_revoke(LeaseRevokeRequest { id: LOCK_ID }).await;
        }
    }
}
