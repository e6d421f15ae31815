//! Finds the keys that may exist in a range, or on a lease.
//!
//! A put or a stored row admits a key. Repeated requests on one range stay linear, because a key
//! leaves again in one of two ways:
//!
//! - A request finds it absent, and has no doubt about that.
//! - A proven delete closes it. While the revision is inexact, every key with a row among the possible
//!   revisions is ambiguous, and would otherwise be part of every delete. A closed key returns if
//!   the replay passes one of its rows, or crosses a gap, which may have written that row.

use std::collections::{BTreeSet, HashMap};

use super::admission::Restricted;
use super::keys::Keys;
use super::request::Target;
use super::{KeyId, KeyState, TimelineReplay};
use crate::recovery::Error;

pub(super) struct Candidates<'j> {
    keys: &'j Keys,
    /// The ranks of the keys that may exist, for range requests.
    present: BTreeSet<u32>,
    /// The part of `present` that [`Self::take_fresh`] has not returned yet, once that was called.
    fresh: Option<BTreeSet<u32>>,
    /// The keys that may be attached to each lease.
    attached: HashMap<i64, BTreeSet<KeyId>>,
    /// The ambiguous keys that were closed since the last gap, each with its lease or 0.
    closed: Vec<(KeyId, i64)>,
    /// For each lease, a user who may write all its keys, apart from these later ones.
    permitted: HashMap<i64, (&'j Restricted, Vec<KeyId>)>,
    /// The number of stored rows that are certainly written by now.
    certain_rows: usize,
    /// The number of stored rows that may be written by now.
    possible_rows: usize,
}

impl<'j> Candidates<'j> {
    pub(super) fn new(keys: &'j Keys) -> Self {
        Self {
            keys,
            present: BTreeSet::new(),
            fresh: None,
            attached: HashMap::new(),
            closed: Vec::new(),
            permitted: HashMap::new(),
            certain_rows: 0,
            possible_rows: 0,
        }
    }

    pub(super) fn of(&self, target: Target) -> Box<dyn Iterator<Item = KeyId> + '_> {
        match target {
            Target::Key(key) => Box::new(std::iter::once(key)),
            Target::Range(range) => {
                let ranks = self.present.range(self.keys.ranks_in(range));
                Box::new(ranks.map(|rank| self.keys.with_rank(*rank)))
            }
            Target::Lease(lease) => {
                Box::new(self.attached.get(&lease).into_iter().flatten().copied())
            }
        }
    }

    pub(super) fn admit(&mut self, key: KeyId, lease: i64) {
        if let Some(rank) = self.keys.rank(key) {
            self.present.insert(rank);
            if let Some(fresh) = &mut self.fresh {
                fresh.insert(rank);
            }
        }
        if lease != 0
            && self.attached.entry(lease).or_default().insert(key)
            && let Some((_, later)) = self.permitted.get_mut(&lease)
        {
            later.push(key);
        }
    }

    /// Returns the keys of a range, each only once for each time that it was admitted.
    pub(super) fn take_fresh(&mut self, range: u32) -> Vec<KeyId> {
        let fresh = self.fresh.get_or_insert_with(|| self.present.clone());
        let ranks: Vec<_> = fresh.range(self.keys.ranks_in(range)).copied().collect();
        for rank in &ranks {
            fresh.remove(rank);
        }
        ranks.into_iter().map(|rank| self.keys.with_rank(rank)).collect()
    }

    fn remove(&mut self, target: Target, key: KeyId) {
        match target {
            Target::Key(_) => {}
            Target::Range(_) => drop(self.keys.rank(key).map(|rank| self.present.remove(&rank))),
            Target::Lease(lease) => drop(self.attached.entry(lease).or_default().remove(&key)),
        }
    }

    /// Notes that a proven delete has left `target` empty. `state` is that of the key before it.
    pub(super) fn close(&mut self, target: Target, key: KeyId, state: &KeyState) {
        let lease = match target {
            Target::Lease(lease) => lease,
            // The next request finds any other key absent, unless a tree disputes that.
            Target::Range(_) if state.is_ambiguous => 0,
            Target::Range(_) | Target::Key(_) => return,
        };
        self.remove(target, key);
        if state.is_ambiguous {
            self.closed.push((key, lease));
        }
    }

    /// Admits the closed keys again, after a gap.
    pub(super) fn reopen(&mut self) {
        for (key, lease) in std::mem::take(&mut self.closed) {
            self.admit(key, lease);
        }
    }

    /// Notes that `user` may write every key of a lease.
    pub(super) fn permit(&mut self, lease: i64, user: &'j Restricted) {
        self.permitted.insert(lease, (user, Vec::new()));
    }

    /// Returns whether [`Self::permit`] still holds, which needs only a check of the later keys.
    pub(super) fn is_permitted(&mut self, lease: i64, user: &Restricted) -> bool {
        let Some((known, later)) = self.permitted.get_mut(&lease) else { return false };
        if !known.has_rights_of(user) {
            return false;
        }
        while later.pop_if(|key| user.may_write(self.keys.name(*key))).is_some() {}
        later.is_empty()
    }
}

impl TimelineReplay<'_> {
    /// Admits the keys of the stored rows that may be written by now, or that now certainly are.
    pub(super) fn admit_rows(&mut self) -> Result<(), Error> {
        let rows = &self.journal.sources.table.rows;
        let advance = |start: usize, revision: i64| {
            start + rows[start..].iter().take_while(|row| row.main <= revision).count()
        };
        let Candidates { certain_rows, possible_rows, .. } = self.candidates;
        let certain = advance(certain_rows, self.now.low);
        let possible = advance(possible_rows, self.now.high);
        (self.candidates.certain_rows, self.candidates.possible_rows) = (certain, possible);
        let passed = certain_rows..certain.min(possible_rows);
        for number in passed.chain(possible_rows..possible) {
            if let Some(key) = self.journal.keys.key_of_row(number)
                && !rows[number].tombstone
                && !self.findings.confirmed[number]
            {
                let lease = self.journal.sources.table.read(&rows[number], |kv| kv.lease)?;
                self.candidates.admit(key, lease);
            }
        }
        Ok(())
    }

    /// Passes the keys that may exist in a target to `visit`, as long as it returns true.
    pub(super) fn scan(
        &mut self,
        target: Target,
        mut visit: impl FnMut(&Self, KeyId, KeyState) -> bool,
    ) -> Result<(), Error> {
        let mut absent = Vec::new();
        for key in self.candidates.of(target) {
            let mut state = self.state(key);
            if let Target::Lease(lease) = target {
                state.exists = self.record(&state)?.is_some_and(|record| record.lease == lease);
            }
            let is_in_doubt = match target {
                Target::Key(_) => !state.is_proven,
                Target::Range(_) | Target::Lease(_) => state.is_questioned || state.is_ambiguous,
            };
            if !state.exists && !is_in_doubt {
                absent.push(key);
            } else if !visit(self, key, state) {
                break;
            }
        }
        for key in absent {
            self.candidates.remove(target, key);
        }
        Ok(())
    }

    /// Returns the keys that may exist in a target, in key order.
    pub(super) fn keys_in(&mut self, target: Target) -> Result<Vec<(KeyId, KeyState)>, Error> {
        let mut found = Vec::new();
        self.scan(target, |_, key, state| {
            found.push((key, state));
            true
        })?;
        if let Target::Lease(_) = target {
            found.sort_unstable_by_key(|(key, _)| self.journal.keys.name(*key));
        }
        Ok(found)
    }

    /// Like [`Self::keys_in`], for a check in `step`. Returns `None` if that exceeds the budget.
    pub(super) fn keys_to_check(
        &mut self,
        step: usize,
        target: Target,
    ) -> Result<Option<Vec<(KeyId, KeyState)>>, Error> {
        if !self.budget.reads.spend(self.candidates.of(target)) {
            self.budget.exceeded_at.get_or_insert(step);
            return Ok(None);
        }
        self.keys_in(target).map(Some)
    }
}
