//! Derives the state of a key from its stored rows and its replayed writes.
//!
//! The state starts from the last proven event. It is itself proven unless a later change could be
//! hidden: in a gap, or in a step whose outcome is unknown. The trees can rule out such a change.

use bytes::Bytes;

use super::{KeyId, Outcome, Replay, Write};
use crate::recovery::Error;
use crate::recovery::span::{Span, UNBOUNDED};
use crate::store::Op;

/// What the replay has recorded about a key. Writes are indexes into [`Replay::writes`].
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
pub(in crate::recovery) enum Origin {
    None,
    Row(usize),
    Write(usize),
}

#[derive(Debug, Clone, Copy)]
pub(in crate::recovery) struct KeyState {
    pub(in crate::recovery) origin: Origin,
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

/// Holds the values of the last request that was read, because a transaction has many.
#[derive(Default)]
pub(in crate::recovery) struct ValueCache {
    step: u32,
    values: Vec<Bytes>,
}

impl Replay<'_> {
    /// Returns the state of a key at the current position.
    pub(in crate::recovery) fn state(&self, key: KeyId) -> KeyState {
        let stored = self.last_row(key, self.now.low);
        let state = self.resolve(stored, self.slots[key.index()]);
        if self.now.low < self.now.high && self.last_row(key, self.now.high) != stored {
            return KeyState { is_proven: false, is_disputed: false, is_ambiguous: true, ..state };
        }
        state
    }

    /// Returns the state that a key has if its last guessed write did not happen.
    pub(in crate::recovery) fn state_without_guess(&self, key: KeyId) -> KeyState {
        self.resolve(
            self.last_row(key, self.now.low),
            Slot { guessed: None, ..self.slots[key.index()] },
        )
    }

    /// Returns the state of a key that no request affects, given its last row.
    pub(in crate::recovery) fn state_of_row(&self, row: usize) -> KeyState {
        self.resolve(Some(row), Slot::default())
    }

    /// Returns the last stored row of a key up to a revision.
    pub(in crate::recovery) fn last_row(&self, key: KeyId, revision: i64) -> Option<usize> {
        let (all, table) = (self.journal.keys.rows(key), &self.journal.sources.table);
        let count = all.partition_point(|row| table.rows[*row as usize].main <= revision);
        all[..count]
            .iter()
            .map(|row| *row as usize)
            .rfind(|row| !self.findings.overruled.contains(row))
    }

    fn resolve(&self, stored: Option<usize>, slot: Slot) -> KeyState {
        let stored_at = stored.map_or(0, |row| self.journal.sources.table.rows[row].main);
        let is_newer = |write: &u32| self.span_of(&self.writes[*write as usize]).low > stored_at;
        let from_table = stored.map_or(Origin::None, Origin::Row);
        let origin =
            slot.proven.filter(is_newer).map_or(from_table, |write| Origin::Write(write as usize));
        let mut state = self.check(origin, slot);
        if let Origin::Write(write) = origin {
            let (write, coverage) = (&self.writes[write], &self.journal.coverage);
            let span = self.span_of(write);
            let shows_no_change = |row: usize| {
                let row = &self.journal.sources.table.rows[row];
                !row.tombstone && coverage.shows_successor(row.trees, span)
            };
            state.is_disputed |= write.has_row && stored.is_some_and(shows_no_change);
            if state.is_disputed && span.exact().is_none() {
                // Only an exact replay overrules a tree.
                let exists = self.is_put(from_table);
                return KeyState {
                    origin: from_table,
                    exists,
                    is_proven: false,
                    is_questioned: true,
                    ..state
                };
            }
        }
        // If the order of a put and a stored deletion is open, the estimate decides. Otherwise, the
        // deletion would drop a put that the WAL alone recovers.
        let follows_deletion = |guess: &u32| {
            let write = &self.writes[*guess as usize];
            write.record.is_some()
                && !self.is_put(from_table)
                && self.is_last_change(write, slot)
                && self.revision_of(write) > stored_at
        };
        let guess = slot.guessed.filter(|it| is_newer(it) || follows_deletion(it));
        if let Some(guess) = guess.filter(|_| !state.is_proven) {
            let write = &self.writes[guess as usize];
            let exists = write.record.is_some();
            // A tree that covers the revision of a current put would hold its row.
            let horizon = self.journal.coverage.horizon(self.span_of(write));
            if horizon > if exists { self.now.low } else { 0 } {
                state = KeyState { origin: Origin::Write(guess as usize), exists, ..state };
            }
        }
        state
    }

    /// Returns whether no later step so far, and no gap, can have changed the key of a guessed write.
    fn is_last_change(&self, write: &Write, slot: Slot) -> bool {
        let end = self.journal.steps.len() - 1;
        slot.doubtful.is_some_and(|(_, last)| last == write.step)
            && self.journal.run_end(write.step as usize) == end
            && self.bounds.adds[end].high == 0
    }

    /// Looks for a change that may be hidden after `origin`.
    fn check(&self, origin: Origin, slot: Slot) -> KeyState {
        let (coverage, rows) = (&self.journal.coverage, &self.journal.sources.table.rows);
        let proven = slot.proven.map(|write| &self.writes[write as usize]);
        let of_row =
            |row: usize| (rows[row].main, rows[row].trees, coverage.superseded_by(&rows[row]));
        let (after, trees, superseded_by) = match origin {
            Origin::None => (0, 0, UNBOUNDED),
            Origin::Row(row) => of_row(row),
            Origin::Write(write) => match self.findings.replaced.get(&write) {
                Some(row) => of_row(*row),
                None => (0, 0, coverage.horizon(self.span_of(&self.writes[write]))),
            },
        };
        let clip = |span: Span| span.after(after).intersect(Span::at_most(self.limit()));
        let doubtful =
            slot.doubtful.map(|(first, last)| self.bounds.written(first as usize, last as usize));
        // A proven write with an inexact revision may have come after the row.
        let unordered =
            proven.filter(|_| matches!(origin, Origin::Row(_))).map(|write| self.span_of(write));
        let own = [doubtful, unordered].into_iter().flatten().map(clip);
        let first_step = proven.map_or(0, |write| write.step as usize);
        let gaps_before = |end: usize| {
            let later = self.gaps.iter().rev().take_while(move |gap| gap.0 >= first_step);
            later.filter(move |gap| gap.0 < end).map(move |gap| clip(gap.1))
        };
        let gaps = gaps_before(usize::MAX);

        let is_put = self.is_put(origin);
        let is_superseded = is_put && superseded_by <= self.now.low;
        let hides_change = |span: Span| !coverage.shows_successor(trees, span);
        let exists =
            is_put && !(is_superseded && own.clone().chain(gaps.clone()).any(hides_change));
        let is_open = |span: Span| {
            if exists { hides_change(span) } else { coverage.horizon(span) > self.now.low }
        };
        let is_unreliable = matches!(origin, Origin::Row(row) if !rows[row].is_evidence() && !self.findings.confirmed[row]);
        let has_own_doubt = is_unreliable || own.into_iter().any(is_open);
        let is_proven = !has_own_doubt && !gaps.clone().any(is_open);
        // A gap puts every key in doubt. These conditions single out this key.
        let has_lost_successor = || {
            is_superseded
                && gaps.clone().any(|gap| is_open(gap.intersect(Span::at_most(superseded_by))))
        };
        let is_singled_out =
            || gaps_before(slot.questioned as usize).any(is_open) || has_lost_successor();
        KeyState {
            origin,
            exists,
            is_proven,
            is_questioned: has_own_doubt || !is_proven && is_singled_out(),
            is_disputed: is_superseded && exists,
            is_ambiguous: false,
        }
    }

    pub(in crate::recovery) fn is_put(&self, origin: Origin) -> bool {
        match origin {
            Origin::None => false,
            Origin::Row(row) => !self.journal.sources.table.rows[row].tombstone,
            Origin::Write(write) => self.writes[write].record.is_some(),
        }
    }

    /// Returns the content of a key in this state.
    pub(in crate::recovery) fn record(&self, state: &KeyState) -> Result<Option<Record>, Error> {
        let table = &self.journal.sources.table;
        match state.origin {
            Origin::Write(write) if state.exists => Ok(self.writes[write].record),
            Origin::Row(row) if state.exists => table.read(&table.rows[row], |kv| {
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
            Op::of(&sources.logs.request(self.journal.index_of(step))?).each_write(&mut |op| {
                if let Op::Put(put) = op {
                    cache.values.push(put.value.clone());
                }
            });
        }
        cache.values.get(ordinal).cloned().ok_or_else(|| Error::Changed("the WAL".into()))
    }

    /// Appends a write, and updates the slot of its key.
    pub(super) fn push(&mut self, write: Write) {
        let (slot, number) = (&mut self.slots[write.key.index()], Some(self.writes.len() as u32));
        match write.outcome {
            Outcome::Proven => *slot = Slot { proven: number, ..Slot::default() },
            Outcome::Guessed => slot.guessed = number,
            Outcome::Possible => {}
        }
        if write.outcome != Outcome::Proven {
            self.doubt(write.key, write.step);
        }
        if let Some(record) = write.record {
            self.admit(write.key, record.lease);
        }
        self.writes.push(write);
    }

    /// Notes that a step may have changed a key.
    pub(super) fn doubt(&mut self, key: KeyId, step: u32) {
        let doubtful = &mut self.slots[key.index()].doubtful;
        *doubtful = Some((doubtful.map_or(step, |(first, _)| first), step));
    }
}
