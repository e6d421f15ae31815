//! Follows the leases through the WAL.

use std::collections::HashMap;

use prost::Message;

use super::admission::any_in;
use super::belief::{Belief, Doubt};
use super::journal::{Checkpoint, Journal};
use crate::format::schema::{Bucket, StorageVersion};
use crate::pb::etcdserverpb::LeaseCheckpoint;
use crate::pb::leasepb::Lease;
use crate::recovery::buckets::{Buckets, is_stored_ttl};
use crate::recovery::sources::CombinedSources;

#[derive(Clone, Copy)]
struct State {
    exists: Belief,
    /// `None` if the grant is lost.
    record: Option<Lease>,
}

#[derive(Default)]
pub(super) struct Leases {
    states: HashMap<i64, State>,
    /// No other lease exists, and all records are right.
    is_complete: bool,
    /// A continuous backup has supplied the leases. It can lack one that had no keys.
    is_filled: bool,
    stores_checkpoints: bool,
}

impl Leases {
    pub(super) fn new(sources: &CombinedSources<'_>) -> Self {
        let stores_checkpoints =
            matches!(sources.buckets.meta().version(), StorageVersion::Stored(_));
        let mut leases = Self { is_complete: true, stores_checkpoints, ..Self::default() };
        if !sources.logs.starts_empty() && sources.trees.iter().all(|tree| tree.index.is_none()) {
            leases.assume(&sources.buckets);
        }
        leases
    }

    /// Adds the unknown leases of a bucket that is damaged, or whose position is unknown.
    fn assume(&mut self, buckets: &Buckets) {
        for lease in buckets.leases() {
            let exists = Belief::guess(true, Doubt::LostWrite);
            let state = self.states.entry(lease.id).or_insert(State { exists, record: None });
            state.record.get_or_insert(lease);
        }
    }

    /// Takes the leases about which the WAL proves nothing from a continuous backup.
    pub(super) fn fill(&mut self, buckets: &Buckets) {
        if self.is_complete {
            return;
        }
        self.states.retain(|_, state| state.exists.is_proven());
        self.assume(buckets);
        self.is_filled = buckets.are_intact(&[Bucket::Lease]);
        if self.is_filled {
            for state in self.states.values_mut() {
                state.exists = Belief::proven(state.exists.likely);
            }
        }
    }

    /// Returns whether a lease exists before a step.
    pub(super) fn exists(&self, journal: &Journal<'_>, step: usize, id: i64) -> Belief {
        let unlisted =
            if self.is_complete { Belief::FALSE } else { Belief::guess(true, Doubt::LostWrite) };
        let own = self.states.get(&id).map_or(unlisted, |state| state.exists);
        if own.is_proven() {
            return own;
        }
        let unchanged = journal.checkpoints_ahead(step).find(|point| {
            point.tree.buckets.are_intact(&[Bucket::Lease])
                && !point.tree.is_recorded
                && !changes(journal, id, step..point.reach)
        });
        unchanged.map_or(own, |point| Belief::proven(point.tree.buckets.has_lease(id)))
    }

    /// Notes that a put on the lease succeeded.
    pub(super) fn confirm(&mut self, id: i64) {
        self.states.entry(id).or_insert(State { exists: Belief::TRUE, record: None }).exists =
            Belief::TRUE;
    }

    pub(super) fn grant(&mut self, id: i64, ttl: i64, allowed: Belief, existed: Belief) {
        if allowed != Belief::FALSE && existed != Belief::TRUE {
            // An allowed grant leaves the lease in place, whether or not it existed.
            let exists = if allowed.likely { allowed } else { allowed.or(existed) };
            self.states
                .insert(id, State { exists, record: Some(Lease { id, ttl, remaining_ttl: 0 }) });
        }
    }

    /// With `kept_keys`, the revisions show that the request deleted none of the lease's keys.
    pub(super) fn revoke(&mut self, id: i64, allowed: Belief, kept_keys: bool) {
        if allowed != Belief::FALSE && !kept_keys {
            let record = self.states.get(&id).and_then(|state| state.record);
            self.states.insert(id, State { exists: allowed.not(), record });
        }
    }

    pub(super) fn checkpoint(&mut self, checkpoints: &[LeaseCheckpoint]) {
        if !self.stores_checkpoints {
            return;
        }
        for checkpoint in checkpoints {
            if let Some(State { record: Some(record), .. }) = self.states.get_mut(&checkpoint.id) {
                record.remaining_ttl = checkpoint.remaining_ttl;
            }
        }
    }

    /// Notes that lost entries may have granted or revoked any lease.
    pub(super) fn forget(&mut self) {
        self.is_complete = false;
        self.is_filled = false;
        for state in self.states.values_mut() {
            state.exists = state.exists.doubted(Doubt::LostWrite);
        }
    }

    /// Takes the leases of a tree, and returns whether they agree with the replay. If they do not,
    /// `keep_own` keeps those of the replay.
    pub(super) fn take(
        &mut self,
        journal: &Journal<'_>,
        point: &Checkpoint<'_>,
        keep_own: bool,
    ) -> bool {
        let buckets = &point.tree.buckets;
        if !buckets.are_intact(&[Bucket::Lease]) {
            if !self.is_complete {
                self.assume(buckets);
            }
            return true;
        }
        let state = |lease: Lease| (lease.id, State { exists: Belief::TRUE, record: Some(lease) });
        let mut stored: HashMap<_, _> = buckets.leases().into_iter().map(state).collect();
        let may_be_ahead = |id: i64| changes(journal, id, point.position..point.reach);
        let agrees = |id: &i64| {
            if may_be_ahead(*id) {
                return true;
            }
            match (self.states.get(id), stored.get(id).and_then(|state| state.record)) {
                (None, _) => !self.is_complete,
                (Some(State { exists: Belief::TRUE, record: Some(own) }), Some(other))
                    if self.is_complete =>
                {
                    is_stored_ttl(own.ttl, other.ttl)
                }
                (Some(own), other) => own.exists != Belief::proven(other.is_none()),
            }
        };
        let all_agree = self.states.keys().chain(stored.keys()).all(agrees);
        if all_agree || !keep_own {
            let keeps_replayed_state = |id: &i64| self.is_complete && may_be_ahead(*id);
            stored.retain(|id, _| !keeps_replayed_state(id));
            stored.extend(self.states.drain().filter(|(id, _)| keeps_replayed_state(id)));
            self.states = stored;
            self.is_complete = true;
        }
        all_agree
    }

    /// Replaces bucket `lease`, and marks it if it may be wrong.
    pub(super) fn store(&self, buckets: &mut Buckets) {
        buckets.get_mut(Bucket::Lease).clear();
        let existing = self.states.values().filter(|state| state.exists.likely);
        for lease in existing.filter_map(|state| state.record) {
            buckets.set(Bucket::Lease, &lease.id.to_be_bytes(), lease.encode_to_vec());
        }
        buckets.damaged.remove(&Bucket::Lease);
        if !(self.is_complete || self.is_filled)
            || !self.states.values().all(|state| state.exists.is_proven())
        {
            buckets.damaged.insert(Bucket::Lease);
        }
    }
}

fn changes(journal: &Journal<'_>, id: i64, steps: std::ops::Range<usize>) -> bool {
    journal.lease_steps.get(&id).is_some_and(|all| any_in(all, steps))
}
