//! Follows the leases through a WAL without gaps.

use std::collections::HashMap;

use crate::pb::etcdserverpb::LeaseGrantRequest;
use crate::recovery::buckets::{Buckets, is_stored_ttl};
use crate::store::check_grant;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Absent,
    /// The lease was granted before the WAL begins.
    Earlier,
    Granted {
        ttl: i64,
    },
}

pub(super) struct LeaseTable {
    states: HashMap<i64, State>,
    /// The state of a lease that no entry has named yet. If `Earlier` is wrong, a put lacks its row,
    /// or the database lacks the lease.
    unnamed: State,
}

impl LeaseTable {
    pub(super) fn new(starts_empty: bool) -> Self {
        let unnamed = if starts_empty { State::Absent } else { State::Earlier };
        Self { states: HashMap::new(), unnamed }
    }

    /// Returns whether a put can have this lease.
    #[inline]
    pub(super) fn accepts(&mut self, id: i64) -> bool {
        id == 0 || *self.states.entry(id).or_insert(self.unnamed) != State::Absent
    }

    pub(super) fn grant(&mut self, grant: &LeaseGrantRequest) {
        let state = self.states.entry(grant.id).or_insert(State::Absent);
        if *state == State::Absent && check_grant(grant).is_ok() {
            *state = State::Granted { ttl: grant.ttl };
        }
    }

    pub(super) fn predates_wal(&self, id: i64) -> bool {
        id != 0 && *self.states.get(&id).unwrap_or(&self.unnamed) == State::Earlier
    }

    /// Returns whether the lease existed.
    pub(super) fn revoke(&mut self, id: i64) -> bool {
        self.states.insert(id, State::Absent).unwrap_or(self.unnamed) != State::Absent
    }

    pub(super) fn agree_with(&self, stored: &Buckets) -> bool {
        let ttls: HashMap<_, _> = stored.leases().iter().map(|it| (it.id, it.ttl)).collect();
        let agrees = |id: &i64| match (*self.states.get(id).unwrap_or(&self.unnamed), ttls.get(id))
        {
            (State::Absent, None) | (State::Earlier, Some(_)) => true,
            (State::Granted { ttl }, Some(stored)) => is_stored_ttl(ttl, *stored),
            _ => false,
        };
        self.states.keys().chain(ttls.keys()).all(agrees)
    }
}
