//! Tracks lease deadlines. The store tracks the keys attached to each lease.
//!
//! The apply thread reports grants, revocations and checkpoints. Keepalives bypass the WAL. Twice a
//! second, `net::background::expire_leases` proposes revocations for expired leases, and any
//! checkpoints that are due.
//!
//! A heap orders leases by deadline. A keepalive updates only the lease, and the stale heap entry
//! is corrected when it reaches the top. Deadlines use a monotonic clock that the caller supplies.
//! After a restart, a lease starts from its full TTL or its last checkpoint.
//!
//! A lease does not expire while the server keeps its holder from renewing it. Deadlines start when
//! the server begins to serve, and expiry stops when shutdown begins. A keepalive that waits for
//! the apply thread holds its lease, and does not delay the renewals behind it.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use tokio::sync::oneshot;

use crate::pb::etcdserverpb::LeaseCheckpoint;
use crate::server::sync::lock;
use crate::server::write::batch::LeaseChange;

/// The interval between scans for expired leases. This value and the limits below are etcd's.
pub(super) const EXPIRY_INTERVAL: Duration = Duration::from_millis(500);
pub(super) const MAX_EXPIRED_PER_SCAN: usize = 500;
/// How long to wait before returning an expired lease again if it has not been revoked yet.
const REVOKE_RETRY_DELAY: Duration = Duration::from_secs(7);
/// The interval between checkpoints. A lease is checkpointed only if its TTL is longer than this.
const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(300);
/// The maximum number of checkpoints in one request.
pub(super) const MAX_CHECKPOINTS: usize = 1000;
/// The maximum expiry rate after a restart, if there are at least [`SPREAD_THRESHOLD`] leases.
const MAX_EXPIRIES_PER_SECOND: usize = 750;
const SPREAD_THRESHOLD: usize = 1000;

#[derive(Debug)]
struct Lease {
    /// The granted TTL, in seconds.
    ttl: i64,
    /// The remaining TTL at the last checkpoint, in seconds, or 0 if there is no checkpoint.
    remaining: i64,
    deadline: Instant,
    /// The earliest time at which `Lessor::expired` returns this lease again.
    retry_at: Option<Instant>,
    /// When the next checkpoint is due. Heap entries with any other time are stale.
    checkpoint: Option<Instant>,
    /// Keepalives that arrived after the deadline. Dropping the lease wakes them.
    waiting: Vec<oneshot::Sender<()>>,
    /// The number of calls of `hold` without a `release`. The lease does not expire while it has one.
    holds: usize,
}

/// The result of a keepalive.
#[derive(Debug)]
pub(crate) enum Renewal {
    /// The lease was renewed for its granted TTL, in seconds.
    Renewed(i64),
    /// The lease does not exist.
    Gone,
    /// The lease has expired. Its revocation closes the receiver, and the caller should then retry.
    Expired(oneshot::Receiver<()>),
    /// A checkpoint must be cleared first: propose a checkpoint with a remaining TTL of 0, then
    /// call [`Lessor::renew_cleared`].
    Checkpointed,
}

/// The granted and remaining TTL of a lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimeToLive {
    /// The granted TTL, in seconds.
    pub granted: i64,
    /// The remaining seconds, rounded toward zero. Negative once the lease is a second overdue.
    pub seconds: i64,
}

#[derive(Debug, Default)]
struct State {
    leases: HashMap<i64, Lease>,
    deadlines: BinaryHeap<Reverse<(Instant, i64)>>,
    checkpoints: BinaryHeap<Reverse<(Instant, i64)>>,
    renewed: u64,
}

/// The deadlines of all leases, shared between threads.
#[derive(Debug)]
pub struct Lessor {
    state: Mutex<State>,
    /// Whether the `LeaseCheckpoint` feature gate is enabled.
    checkpoints: bool,
}

/// The longest TTL that can be granted. Clamping to it keeps `Instant` arithmetic from overflowing.
const MAX_TTL_SECONDS: i64 = 9_000_000_000;

fn seconds(count: i64) -> Duration {
    Duration::from_secs(count.clamp(0, MAX_TTL_SECONDS).cast_unsigned())
}

impl Lease {
    fn initial_ttl(&self) -> i64 {
        if self.remaining > 0 { self.remaining } else { self.ttl }
    }
}

impl Lessor {
    /// Creates an empty lessor. `checkpoints` is the `LeaseCheckpoint` feature gate.
    pub(crate) fn new(checkpoints: bool) -> Self {
        Self { state: Mutex::default(), checkpoints }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Records the lease changes of an applied batch.
    pub(crate) fn follow(&self, changes: &[LeaseChange], now: Instant) {
        let mut state = self.state();
        for change in changes {
            match *change {
                LeaseChange::Granted { id, ttl, remaining } => {
                    let mut lease = Lease {
                        ttl,
                        remaining,
                        deadline: now,
                        retry_at: None,
                        checkpoint: None,
                        waiting: Vec::new(),
                        holds: 0,
                    };
                    lease.deadline += seconds(lease.initial_ttl());
                    state.deadlines.push(Reverse((lease.deadline, id)));
                    state.leases.insert(id, lease);
                    self.schedule_checkpoint(&mut state, id, now);
                }
                // Dropping the lease wakes the keepalives that wait for it.
                LeaseChange::Revoked { id } => drop(state.leases.remove(&id)),
                LeaseChange::Checkpointed { id, remaining } => {
                    if let Some(lease) = state.leases.get_mut(&id) {
                        lease.remaining = remaining;
                        self.schedule_checkpoint(&mut state, id, now);
                    }
                }
            }
        }
        state.prune_heaps();
    }

    /// Restarts every lease from its full TTL or its last checkpoint.
    ///
    /// `extend` is added to each deadline, so that clients have time to reconnect. If many leases
    /// would expire together, their deadlines are spread out.
    pub(crate) fn promote(&self, now: Instant, extend: Duration) {
        let mut state = self.state();
        let mut order: Vec<(Instant, i64)> = state
            .leases
            .iter()
            .map(|(id, lease)| (now + extend + seconds(lease.initial_ttl()), *id))
            .collect();
        order.sort_unstable();
        if order.len() >= SPREAD_THRESHOLD {
            for at in MAX_EXPIRIES_PER_SECOND..order.len() {
                let earliest = order[at - MAX_EXPIRIES_PER_SECOND].0 + Duration::from_secs(1);
                order[at].0 = order[at].0.max(earliest);
            }
        }
        state.deadlines = order.iter().copied().map(Reverse).collect();
        for (deadline, id) in order {
            if let Some(lease) = state.leases.get_mut(&id) {
                lease.deadline = deadline;
                lease.retry_at = None;
            }
            self.schedule_checkpoint(&mut state, id, now);
        }
    }

    /// Moves every deadline earlier by `by`. Returns the leases to revoke, in order of expiry.
    pub(super) fn advance(&self, now: Instant, by: Duration) -> Vec<i64> {
        let mut state = self.state();
        let State { leases, deadlines, .. } = &mut *state;
        let mut expired = Vec::new();
        deadlines.clear();
        for (id, lease) in leases {
            let left = lease.deadline.saturating_duration_since(now).saturating_sub(by);
            if left.is_zero() {
                expired.push((lease.deadline, *id));
                lease.retry_at = Some(now + REVOKE_RETRY_DELAY);
            }
            lease.deadline = now + left;
            deadlines.push(Reverse((lease.deadline, *id)));
        }
        expired.sort_unstable();
        expired.into_iter().map(|(_, id)| id).collect()
    }

    fn schedule_checkpoint(&self, state: &mut State, id: i64, now: Instant) {
        if !self.checkpoints {
            return;
        }
        let Some(lease) = state.leases.get_mut(&id) else { return };
        lease.checkpoint = (seconds(lease.initial_ttl()) > CHECKPOINT_INTERVAL)
            .then_some(now + CHECKPOINT_INTERVAL);
        if let Some(at) = lease.checkpoint {
            state.checkpoints.push(Reverse((at, id)));
        }
    }

    /// Postpones the expiry of a lease until [`Lessor::release`]. Returns false if the lease is gone
    /// or its deadline has passed, so that a series of holds cannot keep a lease alive.
    pub(super) fn hold(&self, id: i64, now: Instant) -> bool {
        let mut state = self.state();
        let lease = state.leases.get_mut(&id).filter(|lease| lease.deadline > now);
        lease.map(|lease| lease.holds += 1).is_some()
    }

    /// Ends a hold. With `renewed_at`, the lease starts over from that time.
    pub(super) fn release(&self, id: i64, renewed_at: Option<Instant>) {
        // Skip a lease without holds, because the ID may have been revoked and granted again.
        if let Some(lease) = self.state().leases.get_mut(&id).filter(|lease| lease.holds > 0) {
            lease.holds -= 1;
            lease.deadline = renewed_at.map_or(lease.deadline, |now| now + seconds(lease.ttl));
        }
    }

    /// Handles a keepalive.
    pub(crate) fn renew(&self, id: i64, now: Instant) -> Renewal {
        let mut state = self.state();
        let Some(lease) = state.leases.get_mut(&id) else { return Renewal::Gone };
        if lease.deadline <= now && lease.holds == 0 {
            let (end, woken) = oneshot::channel();
            // Prune only before the list grows, so that a burst of keepalives takes linear time.
            if lease.waiting.len() == lease.waiting.capacity() {
                lease.waiting.retain(|waiting| !waiting.is_closed());
            }
            lease.waiting.push(end);
            return Renewal::Expired(woken);
        }
        // Move the deadline first, because clearing a checkpoint waits for the disk.
        lease.deadline = now + seconds(lease.ttl);
        if self.checkpoints && lease.remaining > 0 {
            return Renewal::Checkpointed;
        }
        let ttl = lease.ttl;
        state.renewed += 1;
        Renewal::Renewed(ttl)
    }

    /// Finishes a keepalive after [`Renewal::Checkpointed`]. Returns the TTL if the lease exists.
    pub(crate) fn renew_cleared(&self, id: i64, now: Instant) -> Option<i64> {
        let mut state = self.state();
        let lease = state.leases.get_mut(&id)?;
        lease.deadline = now + seconds(lease.initial_ttl());
        let ttl = lease.ttl;
        state.renewed += 1;
        Some(ttl)
    }

    /// Returns the TTL of a lease, or `None` if it does not exist.
    pub fn left(&self, id: i64, now: Instant) -> Option<TimeToLive> {
        let state = self.state();
        let lease = state.leases.get(&id)?;
        let ahead = lease.deadline.saturating_duration_since(now).as_secs();
        let overdue = now.saturating_duration_since(lease.deadline).as_secs();
        let seconds = ahead.cast_signed() - overdue.cast_signed();
        Some(TimeToLive { granted: lease.ttl, seconds })
    }

    /// Returns the IDs of all leases, earliest deadline first.
    pub(crate) fn by_deadline(&self) -> Vec<i64> {
        let state = self.state();
        let mut order: Vec<_> = state.leases.iter().map(|(id, l)| (l.deadline, *id)).collect();
        drop(state);
        order.sort_unstable();
        order.into_iter().map(|(_, id)| id).collect()
    }

    /// Returns the number of successful keepalives.
    pub fn renewed(&self) -> u64 {
        self.state().renewed
    }

    /// Returns up to `max` expired leases for the caller to revoke.
    ///
    /// A lease that still exists after the retry delay is returned again.
    pub(crate) fn expired(&self, now: Instant, max: usize) -> Vec<i64> {
        let mut state = self.state();
        let mut expired = Vec::new();
        while expired.len() < max {
            let State { leases, deadlines, .. } = &mut *state;
            let Some(&Reverse((at, id))) = deadlines.peek() else { break };
            if at > now {
                break;
            }
            deadlines.pop();
            let Some(lease) = leases.get_mut(&id) else { continue };
            let mut due = lease.retry_at.unwrap_or(lease.deadline).max(lease.deadline);
            if lease.holds > 0 {
                due = due.max(now + EXPIRY_INTERVAL);
            }
            if due <= now {
                lease.retry_at = Some(now + REVOKE_RETRY_DELAY);
                expired.push(id);
            }
            deadlines.push(Reverse((lease.retry_at.unwrap_or(due).max(due), id)));
        }
        expired
    }

    /// Returns up to 1,000 checkpoints that are due.
    pub(crate) fn due_checkpoints(&self, now: Instant) -> Vec<LeaseCheckpoint> {
        let mut state = self.state();
        let mut due = Vec::new();
        while due.len() < MAX_CHECKPOINTS {
            let State { leases, checkpoints, .. } = &mut *state;
            let Some(&Reverse((at, id))) = checkpoints.peek() else { break };
            if at > now {
                break;
            }
            checkpoints.pop();
            let Some(lease) = leases.get_mut(&id).filter(|l| l.checkpoint == Some(at)) else {
                continue;
            };
            // Schedule a retry. `follow` replaces the retry if this checkpoint is applied.
            lease.checkpoint = Some(now + CHECKPOINT_INTERVAL);
            checkpoints.push(Reverse((now + CHECKPOINT_INTERVAL, id)));
            let left = lease.deadline.saturating_duration_since(now);
            let whole_seconds = left.as_secs().cast_signed();
            let left = if left.subsec_nanos() > 0 { whole_seconds + 1 } else { whole_seconds };
            if left > 0 && left < lease.ttl {
                due.push(LeaseCheckpoint { id, remaining_ttl: left });
            }
        }
        due
    }
}

impl State {
    /// Rebuilds a heap once most of its entries are stale, for example after many revocations.
    fn prune_heaps(&mut self) {
        let max = 2 * self.leases.len() + 1024;
        if self.deadlines.len() > max {
            let entry = |(id, lease): (&i64, &Lease)| Reverse((lease.deadline, *id));
            self.deadlines = self.leases.iter().map(entry).collect();
        }
        if self.checkpoints.len() > max {
            let entry = |(id, lease): (&i64, &Lease)| Some(Reverse((lease.checkpoint?, *id)));
            self.checkpoints = self.leases.iter().filter_map(entry).collect();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(start: Instant, millis: u64) -> Instant {
        start + Duration::from_millis(millis)
    }

    fn grant(id: i64, ttl: i64) -> LeaseChange {
        LeaseChange::Granted { id, ttl, remaining: 0 }
    }

    fn renewed(lessor: &Lessor, id: i64, now: Instant) -> Option<i64> {
        match lessor.renew(id, now) {
            Renewal::Renewed(ttl) => Some(ttl),
            Renewal::Gone => None,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn lease_expires_unless_renewed() {
        let lessor = Lessor::new(false);
        let start = Instant::now();
        lessor.follow(&[grant(1, 10), grant(2, 10), grant(3, 5)], start);
        assert_eq!(lessor.by_deadline(), [3, 1, 2]);
        let left = |id, millis| lessor.left(id, after(start, millis)).map(|left| left.seconds);
        assert_eq!(
            (left(1, 1), left(1, 9500), left(1, 10_500), left(4, 0)),
            (Some(9), Some(0), Some(0), None)
        );
        assert_eq!(left(1, 12_100), Some(-2));
        assert_eq!(renewed(&lessor, 2, after(start, 4000)), Some(10));
        assert_eq!(renewed(&lessor, 9, start), None);
        assert_eq!(lessor.expired(after(start, 4999), 10), [0; 0]);
        assert_eq!(lessor.expired(after(start, 10_000), 10), [3, 1]);
        // A lease is not reported again until the retry delay has passed.
        assert_eq!(lessor.expired(after(start, 13_999), 10), [0; 0]);
        assert_eq!(lessor.expired(after(start, 14_000), 10), [2]);
        lessor.follow(&[LeaseChange::Revoked { id: 1 }, LeaseChange::Revoked { id: 2 }], start);
        assert_eq!(lessor.expired(after(start, 17_000), 10), [3]);
        assert_eq!(lessor.state().leases.len(), 1);
    }

    #[test]
    fn late_keepalive_waits_for_the_revocation() {
        let lessor = Lessor::new(false);
        let start = Instant::now();
        lessor.follow(&[grant(1, 2)], start);
        let Renewal::Expired(mut woken) = lessor.renew(1, after(start, 2000)) else {
            panic!("the lease should have expired")
        };
        assert_eq!(woken.try_recv(), Err(oneshot::error::TryRecvError::Empty));
        lessor.follow(&[LeaseChange::Revoked { id: 1 }], after(start, 2100));
        assert_eq!(woken.try_recv(), Err(oneshot::error::TryRecvError::Closed));
        assert_eq!(renewed(&lessor, 1, after(start, 2100)), None);
    }

    #[test]
    fn hold_postpones_expiry_only_if_it_began_in_time() {
        let lessor = Lessor::new(false);
        let start = Instant::now();
        lessor.follow(&[grant(1, 2), grant(2, 2)], start);
        assert!(lessor.hold(1, after(start, 1999)) && lessor.hold(2, after(start, 1999)));
        assert!(!lessor.hold(2, after(start, 2000)));
        assert_eq!(lessor.expired(after(start, 60_000), 10), [0; 0]);
        lessor.release(1, Some(after(start, 60_000)));
        lessor.release(2, None);
        assert_eq!(lessor.expired(after(start, 61_000), 10), [2]);
        assert_eq!(lessor.expired(after(start, 62_000), 10), [1]);
    }

    #[test]
    fn lease_does_not_expire_while_its_checkpoint_is_cleared() {
        let lessor = Lessor::new(true);
        let start = Instant::now();
        lessor.follow(&[LeaseChange::Granted { id: 1, ttl: 1000, remaining: 2 }], start);
        assert!(matches!(lessor.renew(1, after(start, 1000)), Renewal::Checkpointed));
        assert_eq!(lessor.expired(after(start, 60_000), 10), [0; 0]);
    }

    #[test]
    fn expiry_scans_are_bounded_and_start_with_the_oldest() {
        let lessor = Lessor::new(false);
        let start = Instant::now();
        let all: Vec<_> = (0..1200).map(|id| grant(id, 2 + id % 2)).collect();
        lessor.follow(&all, start);
        let first = lessor.expired(after(start, 60_000), MAX_EXPIRED_PER_SCAN);
        assert!(first.len() == 500 && first.iter().all(|id| id % 2 == 0));
        let second = lessor.expired(after(start, 60_500), MAX_EXPIRED_PER_SCAN);
        assert_eq!(second.iter().filter(|id| *id % 2 == 0).count(), 100);
        assert_eq!(lessor.expired(after(start, 61_000), MAX_EXPIRED_PER_SCAN).len(), 200);
        assert_eq!(lessor.expired(after(start, 61_500), MAX_EXPIRED_PER_SCAN), [0; 0]);
    }

    #[test]
    fn restart_resumes_from_the_full_ttl_or_the_checkpoint() {
        let lessor = Lessor::new(true);
        let start = Instant::now();
        lessor.follow(
            &[grant(1, 10), LeaseChange::Granted { id: 2, ttl: 1000, remaining: 400 }],
            start,
        );
        let restart = after(start, 60_000);
        lessor.promote(restart, Duration::from_secs(1));
        assert_eq!(lessor.left(1, restart), Some(TimeToLive { granted: 10, seconds: 11 }));
        assert_eq!(lessor.left(2, restart), Some(TimeToLive { granted: 1000, seconds: 401 }));
        assert_eq!(lessor.expired(restart, 10), [0; 0]);
        // A renewal restores the full TTL only after the checkpoint is cleared.
        assert!(matches!(lessor.renew(2, restart), Renewal::Checkpointed));
        lessor.follow(&[LeaseChange::Checkpointed { id: 2, remaining: 0 }], restart);
        assert_eq!(lessor.renew_cleared(2, restart), Some(1000));
        assert_eq!(lessor.left(2, restart).unwrap().seconds, 1000);
        assert_eq!(lessor.renew_cleared(3, restart), None);
    }

    #[test]
    fn restart_spreads_out_simultaneous_expiries() {
        let lessor = Lessor::new(false);
        let start = Instant::now();
        let all: Vec<_> = (0..3000).map(|id| grant(id, 5)).collect();
        lessor.follow(&all, start);
        lessor.promote(start, Duration::ZERO);
        let mut counts = Vec::new();
        for second in 5..10 {
            counts.push(lessor.expired(after(start, second * 1000), 5000).len());
        }
        assert_eq!(counts, [750, 750, 750, 750, 0]);
    }

    #[test]
    fn long_leases_are_checkpointed_every_five_minutes() {
        let lessor = Lessor::new(true);
        let start = Instant::now();
        lessor.follow(&[grant(1, 1000), grant(2, 300), grant(3, 500)], start);
        assert_eq!(lessor.due_checkpoints(after(start, 299_999)), []);
        let now = after(start, 300_000);
        let due = lessor.due_checkpoints(now);
        let expected = [(1, 700), (3, 200)];
        let expected = expected.map(|(id, remaining_ttl)| LeaseCheckpoint { id, remaining_ttl });
        assert_eq!(due, expected);
        assert_eq!(lessor.due_checkpoints(now), []);
        let applied =
            due.iter().map(|d| LeaseChange::Checkpointed { id: d.id, remaining: d.remaining_ttl });
        lessor.follow(&applied.collect::<Vec<_>>(), now);
        let second = lessor.due_checkpoints(after(start, 600_000));
        assert_eq!(
            second,
            [LeaseCheckpoint { id: 1, remaining_ttl: 400 }],
            "lease 3 is too short for another checkpoint"
        );
        // With the gate disabled, there are no checkpoints and a renewal needs no WAL entry.
        let plain = Lessor::new(false);
        plain.follow(&[LeaseChange::Granted { id: 1, ttl: 1000, remaining: 600 }], start);
        assert_eq!(plain.due_checkpoints(after(start, 900_000)), []);
        assert_eq!(renewed(&plain, 1, start), Some(1000));
    }

    #[test]
    fn revoked_leases_are_pruned_from_the_heaps() {
        let lessor = Lessor::new(true);
        let start = Instant::now();
        for id in 0..10_000 {
            lessor.follow(&[grant(id, i64::MAX), LeaseChange::Revoked { id }], start);
        }
        let state = lessor.state();
        assert!(state.deadlines.len() < 2000 && state.checkpoints.len() < 2000);
    }
}
