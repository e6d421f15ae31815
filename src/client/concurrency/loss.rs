//! Tells the holder of a lock to stop before its lease can expire.
//!
//! A server restarts the lease's timer after it receives a renewal. The lease therefore lasts for at
//! least one TTL from the moment when the last acknowledged renewal was sent.

use std::time::Duration;

use bytes::Bytes;
use tokio::time::{Instant, sleep_until};

use super::session::Session;
use crate::client::KeepAliveError;

/// Why the holder of a lock, or a leader, must stop its work.
///
/// Returned by [`LockGuard::lost`](crate::client::LockGuard::lost),
/// [`Mutex::lost`](crate::client::Mutex::lost) and
/// [`Election::lost`](crate::client::Election::lost).
#[derive(Debug, Clone, thiserror::Error)]
#[error("lost the lock: {reason}")]
#[non_exhaustive]
pub struct LockLost {
    reason: Reason,
    /// The earliest time at which another holder can start.
    deadline: Instant,
}

#[derive(Debug, Clone, thiserror::Error)]
enum Reason {
    #[error("it is not held")]
    NotHeld,
    #[error("its key was deleted")]
    Deleted,
    #[error("no renewal of its lease was confirmed for {:.1} s", .0.as_secs_f64())]
    Overdue(Duration),
    #[error(transparent)]
    Lease(KeepAliveError),
}

impl LockLost {
    pub(crate) fn reason(&self) -> String {
        self.reason.to_string()
    }

    /// Returns the time from now until the lease can expire, which is the time left to stop.
    ///
    /// It is zero if another holder may already be running.
    pub fn time_left(&self) -> Duration {
        self.deadline.saturating_duration_since(Instant::now())
    }
}

impl Session {
    /// Waits until `key` is lost or about to be. `held` is its create revision, if it is the holder.
    pub(super) async fn loss(self, key: Bytes, held: Option<i64>) -> LockLost {
        let reason = match held {
            None => Reason::NotHeld,
            Some(revision) => tokio::select! {
                biased;
                gone = self.gone() => Reason::Lease(gone),
                () = self.wait_for_deletion(&key, revision) => Reason::Deleted,
                () = self.renew_until_overdue() => Reason::Overdue(self.confirmed_at().elapsed()),
            },
        };
        let deadline = match reason {
            Reason::NotHeld | Reason::Deleted | Reason::Lease(KeepAliveError::Expired(_)) => {
                Instant::now()
            }
            Reason::Overdue(_) | Reason::Lease(_) => self.confirmed_at() + self.ttl(),
        };
        LockLost { reason, deadline }
    }

    fn overdue_at(&self) -> Instant {
        self.confirmed_at() + self.ttl() * 2 / 3
    }

    /// Returns whether the lease can expire within a third of its TTL.
    pub(crate) fn is_overdue(&self) -> bool {
        Instant::now() >= self.overdue_at()
    }

    /// Renews every tenth of the TTL. At the usual third, an election in the cluster could start
    /// with only another third left.
    async fn renew_until_overdue(&self) {
        let interval = self.ttl() / 10;
        let mut renew_at = self.confirmed_at() + interval;
        while !self.is_overdue() {
            if Instant::now() >= renew_at {
                self.renew_now();
                renew_at = Instant::now() + interval;
            }
            sleep_until(renew_at.min(self.overdue_at())).await;
        }
    }
}
