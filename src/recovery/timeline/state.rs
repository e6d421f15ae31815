//! Derives the state of a key from its stored rows and its replayed writes.
//!
//! The state starts from the last proven event. It is itself proven unless a later change could be
//! hidden: in a gap, or in a step whose outcome is unknown. The trees can rule out such a change.

use bytes::Bytes;
use rangemap::RangeMap;

use super::request::Target;
use super::{KeyId, ReplayedWrite, TimelineReplay, WriteCertainty};
use crate::recovery::Error;
use crate::recovery::span::{Span, UNBOUNDED};
use crate::store::RequestOperation;

/// What the replay has recorded about a key. Writes are indexes into [`TimelineReplay::writes`].
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Slot {
    pub(super) proven: Option<u32>,
    /// The remaining fields cover the steps after the proven write.
    pub(super) guessed: Option<u32>,
    /// The first and the last step that may have changed the key.
    pub(super) doubtful: Option<(u32, u32)>,
    /// The last step with a comparison on the key that could not be evaluated, or 0.
    pub(super) questioned: u32,
}

/// The deletes that exceeded the budget. They are recorded once, instead of for each key.
#[derive(Default)]
pub(super) struct UnlistedDeletes {
    /// The first and the last of their steps.
    pub(super) steps: Option<(u32, u32)>,
    /// The last range delete that covers each rank.
    ranges: RangeMap<u32, u32>,
    /// The last revocation. It can have deleted any key.
    revocation: Option<u32>,
}

/// Where the bytes of a value are.
#[derive(Debug, Clone, Copy)]
pub(super) enum Value {
    Stored { row: u32 },
    Logged { step: std::num::NonZeroU32, ordinal: u32 },
}

/// The content of a key that exists.
#[derive(Debug, Clone, Copy)]
pub(in crate::recovery) struct Record {
    pub(super) value: Value,
    pub(in crate::recovery) digest: u64,
    pub(in crate::recovery) lease: i64,
    pub(in crate::recovery) create: i64,
    pub(in crate::recovery) version: i64,
    /// `create` and `version` are proven.
    pub(in crate::recovery) counters_are_exact: bool,
}

/// The event that gave a key its state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::recovery) enum StateOrigin {
    None,
    Row(usize),
    Write(usize),
}

#[derive(Debug, Clone, Copy)]
pub(in crate::recovery) struct KeyState {
    pub(in crate::recovery) origin: StateOrigin,
    /// This can be false after a put, if a tree shows that the put was superseded.
    pub(in crate::recovery) exists: bool,
    pub(in crate::recovery) is_proven: bool,
    /// The state is not proven, for a reason that is specific to this key.
    pub(in crate::recovery) is_questioned: bool,
    /// A tree disagrees with the origin.
    pub(in crate::recovery) is_disputed: bool,
    /// A stored row may or may not be written yet.
    pub(in crate::recovery) is_ambiguous: bool,
}

/// What the trees say about a [`StateOrigin`].
struct Anchor {
    /// The revision of its row, or 0 without one.
    revision: i64,
    /// One bit for each tree that holds the row.
    trees: u32,
    /// The revision by which it was superseded, according to the trees that lack it.
    superseded_by: i64,
}

/// Holds the values of the last request that was read, because a transaction has many.
#[derive(Default)]
pub(in crate::recovery) struct ValueCache {
    step: u32,
    values: Vec<Bytes>,
}

impl TimelineReplay<'_> {
    /// Returns the state of a key at the current position.
    pub(in crate::recovery) fn state(&self, key: KeyId) -> KeyState {
        let stored = self.last_row(key, self.now.low);
        let state = self.resolve(stored, self.slot(key));
        if self.now.low < self.now.high && self.last_row(key, self.now.high) != stored {
            return KeyState { is_proven: false, is_disputed: false, is_ambiguous: true, ..state };
        }
        state
    }

    /// Returns the state that a key has if its last guessed write did not happen.
    pub(in crate::recovery) fn state_without_guess(&self, key: KeyId) -> KeyState {
        self.resolve(self.last_row(key, self.now.low), Slot { guessed: None, ..self.slot(key) })
    }

    /// Returns the slot of a key, with the doubt of the unlisted deletes.
    fn slot(&self, key: KeyId) -> Slot {
        let mut slot = self.slots[key.index()];
        if let Some((first, last)) = self.unlisted_steps(key) {
            let (own_first, own_last) = slot.doubtful.unwrap_or((first, last));
            slot.doubtful = Some((first.min(own_first), last.max(own_last)));
        }
        slot
    }

    /// Returns the steps between which an unlisted delete may have followed a key's last proven write.
    pub(super) fn unlisted_steps(&self, key: KeyId) -> Option<(u32, u32)> {
        let UnlistedDeletes { steps, ranges, revocation } = &self.unlisted;
        let (first, _) = (*steps)?;
        let in_range = self.journal.keys.rank(key).and_then(|rank| ranges.get(&rank).copied());
        let last = in_range.max(*revocation)?;
        let proven = self.slots[key.index()].proven;
        let start = proven.map_or(0, |write| self.writes[write as usize].step);
        (last >= start).then_some((first.max(start), last))
    }

    /// Returns the state of a key that no request affects, given its last row.
    pub(in crate::recovery) fn state_of_row(&self, row: usize) -> KeyState {
        self.resolve(Some(row), Slot::default())
    }

    /// Returns the last stored row of a key up to a revision.
    pub(in crate::recovery) fn last_row(&self, key: KeyId, revision: i64) -> Option<usize> {
        let all = self.journal.keys.rows(key);
        let table = &self.journal.sources.table;
        let count = all.partition_point(|row| table.rows[*row as usize].main <= revision);
        all[..count]
            .iter()
            .map(|row| *row as usize)
            .rfind(|row| !self.findings.overruled.contains(row))
    }

    /// Chooses the state of a key from its last `stored` row, its last proven write and its last
    /// guessed write. A guess counts only if the other two prove nothing.
    fn resolve(&self, stored: Option<usize>, slot: Slot) -> KeyState {
        let from_table = stored.map_or(StateOrigin::None, StateOrigin::Row);
        let origin = match slot.proven {
            Some(write) if self.is_after_row(write, stored) => StateOrigin::Write(write as usize),
            _ => from_table,
        };
        let mut state = self.check(origin, slot);
        if let StateOrigin::Write(write) = origin {
            let write = &self.writes[write];
            state.is_disputed |= self.tree_denies(write, stored);
            // Only an exact replay overrules a tree.
            if state.is_disputed && self.span_of(write).exact().is_none() {
                return KeyState {
                    origin: from_table,
                    exists: self.is_put(from_table),
                    is_proven: false,
                    is_questioned: true,
                    ..state
                };
            }
        }
        if state.is_proven {
            return state;
        }
        let Some(guess) = self.last_guess(stored, slot) else { return state };
        let write = &self.writes[guess];
        if !self.trees_may_hide(write) {
            return state;
        }
        KeyState { origin: StateOrigin::Write(guess), exists: write.record.is_some(), ..state }
    }

    /// Returns the revision of a stored row, or 0 without one.
    fn stored_revision(&self, stored: Option<usize>) -> i64 {
        stored.map_or(0, |row| self.journal.sources.table.rows[row].main)
    }

    /// Returns whether a write is certainly newer than the `stored` row.
    fn is_after_row(&self, write: u32, stored: Option<usize>) -> bool {
        self.span_of(&self.writes[write as usize]).low > self.stored_revision(stored)
    }

    /// Returns whether a tree has the `stored` put, and would also have the row of a later write.
    fn tree_denies(&self, write: &ReplayedWrite, stored: Option<usize>) -> bool {
        let Some(row) = stored else { return false };
        let row = &self.journal.sources.table.rows[row];
        write.has_row
            && !row.tombstone
            && self.journal.coverage.shows_successor(row.trees, self.span_of(write))
    }

    /// Returns the key's last guessed write, if that follows the `stored` row.
    fn last_guess(&self, stored: Option<usize>, slot: Slot) -> Option<usize> {
        let guess = slot.guessed?;
        if self.is_after_row(guess, stored) {
            return Some(guess as usize);
        }
        // If the order of a put and a stored deletion is open, the estimate decides. Otherwise, the
        // deletion would drop a put that the WAL alone recovers.
        let write = &self.writes[guess as usize];
        let follows_deletion = write.record.is_some()
            && !self.is_put(stored.map_or(StateOrigin::None, StateOrigin::Row))
            && self.is_last_change(write, slot)
            && self.revision_of(write) > self.stored_revision(stored);
        follows_deletion.then_some(guess as usize)
    }

    /// Returns whether a write can be a key's last one, although no tree has its row.
    fn trees_may_hide(&self, write: &ReplayedWrite) -> bool {
        let horizon = self.journal.coverage.horizon(self.span_of(write));
        if write.record.is_some() {
            // A tree that covers the revision of a current put would hold its row.
            horizon > self.now.low
        } else {
            // A compaction also removes a tombstone, so only a complete history rules one out.
            horizon > 0
        }
    }

    /// Returns whether no later step so far, and no gap, can have changed the key of a guessed write.
    fn is_last_change(&self, write: &ReplayedWrite, slot: Slot) -> bool {
        let end = self.journal.steps.len() - 1;
        slot.doubtful.is_some_and(|(_, last)| last == write.step)
            && self.journal.run_end(write.step as usize) == end
            && self.bounds.adds[end].high == 0
    }

    /// Decides whether a key is still as `origin` left it, or whether a later change may be hidden.
    fn check(&self, origin: StateOrigin, slot: Slot) -> KeyState {
        let coverage = &self.journal.coverage;
        let Anchor { revision, trees, superseded_by } = self.anchor(origin);

        // A change can lie in a step that names the key, or in a gap of the WAL.
        let since_origin = |span: Span| span.after(revision).intersect(Span::at_most(self.limit()));
        let own_steps = || self.doubtful_revisions(origin, slot).map(since_origin);
        let gaps_before = |step: usize| self.gaps_since_proven_write(slot, step).map(since_origin);
        let gaps = || gaps_before(usize::MAX);
        let can_hide_successor = |span: Span| !coverage.shows_successor(trees, span);

        // A tree that lacks a put shows that something superseded it. The key counts as deleted if
        // that change can be hidden somewhere. Otherwise, the sources contradict each other.
        let is_put = self.is_put(origin);
        let is_superseded = is_put && superseded_by <= self.now.low;
        let is_deleted = is_superseded && own_steps().chain(gaps()).any(can_hide_successor);
        let exists = is_put && !is_deleted;

        let can_change_state = |span: Span| {
            if exists {
                can_hide_successor(span)
            } else {
                // Only a lost put that is still current can bring an absent key back.
                coverage.horizon(span) > self.now.low
            }
        };
        let has_own_doubt = self.is_unreliable(origin) || own_steps().any(can_change_state);
        let is_proven = !has_own_doubt && !gaps().any(can_change_state);

        // A gap puts every key in doubt. These conditions single out this key.
        let mut is_questioned = has_own_doubt;
        if !is_proven && !is_questioned {
            let is_compared_after_gap = gaps_before(slot.questioned as usize).any(can_change_state);
            let until_superseded = |gap: Span| gap.intersect(Span::at_most(superseded_by));
            let has_successor_in_gap =
                is_superseded && gaps().map(until_superseded).any(can_change_state);
            is_questioned = is_compared_after_gap || has_successor_in_gap;
        }
        KeyState {
            origin,
            exists,
            is_proven,
            is_questioned,
            is_disputed: is_superseded && exists,
            is_ambiguous: false,
        }
    }

    fn anchor(&self, origin: StateOrigin) -> Anchor {
        let coverage = &self.journal.coverage;
        let without_row = |superseded_by| Anchor { revision: 0, trees: 0, superseded_by };
        let number = match origin {
            StateOrigin::None => return without_row(UNBOUNDED),
            StateOrigin::Row(number) => number,
            StateOrigin::Write(write) => match self.findings.replaced.get(&write) {
                // A write that corrects a row takes that row's place in the trees.
                Some(number) => *number,
                None => return without_row(coverage.horizon(self.span_of(&self.writes[write]))),
            },
        };
        let row = &self.journal.sources.table.rows[number];
        Anchor { revision: row.main, trees: row.trees, superseded_by: coverage.superseded_by(row) }
    }

    /// Returns the revisions at which a logged request may have changed a key after `origin`.
    fn doubtful_revisions(&self, origin: StateOrigin, slot: Slot) -> impl Iterator<Item = Span> {
        let unknown_outcome =
            slot.doubtful.map(|(first, last)| self.bounds.written(first as usize, last as usize));
        let unknown_order = match (origin, slot.proven) {
            // A proven write with an inexact revision may have come after the row.
            (StateOrigin::Row(_), Some(write)) => Some(self.span_of(&self.writes[write as usize])),
            _ => None,
        };
        unknown_outcome.into_iter().chain(unknown_order)
    }

    /// Returns the revisions of the gaps between a key's last proven write and step `end`.
    fn gaps_since_proven_write(&self, slot: Slot, end: usize) -> impl Iterator<Item = Span> {
        let start = slot.proven.map_or(0, |write| self.writes[write as usize].step as usize);
        let later = self.gaps.iter().rev().take_while(move |(step, _)| *step >= start);
        later.filter(move |(step, _)| *step < end).map(|(_, revisions)| *revisions)
    }

    /// Returns whether `origin` is a row that may be corrupt, and that the replay has not confirmed.
    fn is_unreliable(&self, origin: StateOrigin) -> bool {
        let StateOrigin::Row(row) = origin else { return false };
        !self.journal.sources.table.rows[row].is_evidence() && !self.findings.confirmed[row]
    }

    pub(in crate::recovery) fn is_put(&self, origin: StateOrigin) -> bool {
        match origin {
            StateOrigin::None => false,
            StateOrigin::Row(row) => !self.journal.sources.table.rows[row].tombstone,
            StateOrigin::Write(write) => self.writes[write].record.is_some(),
        }
    }

    /// Returns the content of a key in this state.
    pub(in crate::recovery) fn record(&self, state: &KeyState) -> Result<Option<Record>, Error> {
        let table = &self.journal.sources.table;
        match state.origin {
            StateOrigin::Write(write) if state.exists => Ok(self.writes[write].record),
            StateOrigin::Row(row) if state.exists => table.read(&table.rows[row], |kv| {
                Some(Record {
                    value: Value::Stored { row: row as u32 },
                    digest: self.journal.keys.digest(row),
                    lease: kv.lease,
                    create: kv.create,
                    version: kv.version,
                    counters_are_exact: true,
                })
            }),
            _ => Ok(None),
        }
    }

    pub(in crate::recovery) fn value(
        &self,
        record: &Record,
        cache: &mut ValueCache,
    ) -> Result<Bytes, Error> {
        let sources = self.journal.sources;
        let (step, ordinal) = match record.value {
            Value::Stored { row } => {
                let row = &sources.table.rows[row as usize];
                return sources.table.read(row, |kv| Bytes::copy_from_slice(kv.value));
            }
            Value::Logged { step, ordinal } => (step.get(), ordinal as usize),
        };
        if cache.step != step {
            *cache = ValueCache { step, values: Vec::new() };
            RequestOperation::of(&sources.logs.request(self.journal.index_of(step))?).each_write(
                &mut |op| {
                    if let RequestOperation::Put(put) = op {
                        cache.values.push(put.value.clone());
                    }
                },
            );
        }
        cache.values.get(ordinal).cloned().ok_or_else(|| Error::Changed("the WAL".into()))
    }

    /// Appends a write, and updates the slot of its key.
    pub(super) fn push(&mut self, write: ReplayedWrite) {
        let slot = &mut self.slots[write.key.index()];
        let number = Some(self.writes.len() as u32);
        match write.outcome {
            WriteCertainty::Proven => *slot = Slot { proven: number, ..Slot::default() },
            WriteCertainty::Guessed => slot.guessed = number,
            WriteCertainty::Possible => {}
        }
        if write.outcome != WriteCertainty::Proven {
            self.doubt(write.key, write.step);
        }
        if let Some(record) = write.record {
            self.candidates.admit(write.key, record.lease);
        }
        self.writes.push(write);
    }

    /// Notes that a step may have changed a key.
    pub(super) fn doubt(&mut self, key: KeyId, step: u32) {
        let doubtful = &mut self.slots[key.index()].doubtful;
        *doubtful = Some((doubtful.map_or(step, |(first, _)| first), step));
    }

    /// Notes that a step may have deleted any key in `target`.
    pub(super) fn doubt_all(&mut self, target: Target, step: u32) {
        let unlisted = &mut self.unlisted;
        unlisted.steps = Some((unlisted.steps.map_or(step, |(first, _)| first), step));
        match target {
            Target::Key(key) => self.doubt(key, step),
            // The range has a candidate, so it is not empty.
            Target::Range(range) => unlisted.ranges.insert(self.journal.keys.ranks_in(range), step),
            Target::Lease(_) => unlisted.revocation = Some(step),
        }
    }
}
