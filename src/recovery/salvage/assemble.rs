//! Turns the replayed writes into rows, and marks the stored rows that they supersede.

use std::path::Path;
use std::sync::Arc;

use super::verdict::KeyVerdict;
use crate::base::disk::Window;
use crate::format::mvcc::KeyValue;
use crate::recovery::Error;
use crate::recovery::rows::{Row, RowSource, Status, Table, merge};
use crate::recovery::scratch::Spill;
use crate::recovery::timeline::{
    ReplayedWrite, StateOrigin, TimelineReplay, ValueCache, WriteCertainty,
};

/// Rows without a proven position are numbered from here, so that they collide with no other row.
const FIRST_FREE_SUB: u32 = 1 << 30;

/// The changes that give the table its final state.
pub(super) struct Assembly {
    /// The new status of each stored row, or `None` to remove it.
    statuses: Vec<Option<Status>>,
    added: Vec<Row>,
    spill: Arc<dyn Window>,
    /// The history up to this revision is not exact, so it must be compacted.
    pub(super) inexact_through: i64,
}

impl Assembly {
    /// `compacted` is the revision up to which no history is needed.
    pub(super) fn new(
        replay: &TimelineReplay<'_>,
        verdicts: &[KeyVerdict],
        compacted: i64,
        scratch: &Path,
    ) -> Result<Self, Error> {
        let journal = replay.journal;
        let findings = &replay.findings;
        let rows = &journal.sources.table.rows;
        let statuses = rows.iter().enumerate().map(|(number, row)| {
            let is_kept = row.main <= replay.now.low && !findings.overruled.contains(&number);
            let is_superseded =
                journal.coverage.superseded_by(row) <= compacted && row.main <= compacted;
            if !is_kept {
                return None;
            }
            Some(if is_superseded { Status::Superseded } else { status(replay, number) })
        });
        let mut plan = Plan { replay, compacted, statuses: statuses.collect(), inexact_through: 0 };
        let writes = plan.select_writes(verdicts);
        verdicts.iter().for_each(|verdict| plan.enforce(verdict));

        let mut spill = Spill::new(scratch)?;
        let mut cache = ValueCache::default();
        let mut added = Vec::new();
        for (write, free_sub) in writes.into_iter().rev().zip(FIRST_FREE_SUB..) {
            let key = journal.keys.name(write.key);
            let main = replay.revision_of(write).min(replay.revision());
            let value = write.record.map(|record| replay.value(&record, &mut cache)).transpose()?;
            let mut kv = KeyValue { key, ..KeyValue::default() };
            if let Some((record, value)) = write.record.zip(value.as_deref()) {
                // Clamp the estimated counters to a pair that etcd could have written.
                let create = if record.version == 1 { main } else { record.create.min(main - 1) };
                let version =
                    if write.is_exact { record.version } else { record.version.min(main) };
                kv = KeyValue { key, create, modified: main, version, value, lease: record.lease };
            }
            added.push(if write.is_exact {
                spill.push((main, write.sub), &kv, RowSource::Wal)?
            } else {
                spill.push((main, free_sub), &kv, RowSource::Inferred)?
            });
        }
        let Plan { statuses, inexact_through, .. } = plan;
        Ok(Self {
            statuses,
            added,
            spill: spill.finish()?,
            inexact_through: inexact_through.min(replay.revision()),
        })
    }

    pub(super) fn apply(self, table: &mut Table<'_>) {
        let mut statuses = self.statuses.into_iter();
        table.rows.retain_mut(|row| {
            statuses.next().flatten().map(|status| row.status = status).is_some()
        });
        merge(&mut table.rows, self.added);
        table.spill = Some(self.spill);
    }
}

fn status(replay: &TimelineReplay<'_>, row: usize) -> Status {
    if replay.findings.confirmed[row] { Status::Confirmed } else { Status::Unconfirmed }
}

struct Plan<'r> {
    replay: &'r TimelineReplay<'r>,
    compacted: i64,
    statuses: Vec<Option<Status>>,
    inexact_through: i64,
}

impl<'r> Plan<'r> {
    fn supersede(&mut self, row: Option<usize>) {
        if let Some(status) = row.and_then(|row| self.statuses[row].as_mut()) {
            *status = Status::Superseded;
        }
    }

    /// Returns the writes that need a new row, newest first. It also marks the stored rows that
    /// they supersede, and records how far the history is inexact.
    fn select_writes(&mut self, verdicts: &[KeyVerdict]) -> Vec<&'r ReplayedWrite> {
        let replay = self.replay;
        let mut selected = Vec::new();
        // Whether the key's state at the compacted revision is found. Older writes do not matter.
        let mut has_state_at_compaction = vec![false; replay.journal.keys.all().len()];
        for (number, write) in replay.writes.iter().enumerate().rev() {
            let key = write.key.index();
            let verdict = &verdicts[key];
            let is_final = verdict.state.origin == StateOrigin::Write(number);
            let is_in_history = is_final || self.is_proven_before(number, verdict.state.origin);
            if has_state_at_compaction[key] || !is_in_history {
                continue;
            }

            let span = replay.span_of(write);
            let is_lost = self.has_lost_row(number, verdict);
            let is_needed = if span.high <= self.compacted {
                has_state_at_compaction[key] = true;
                self.supersede(replay.last_row(write.key, span.low - 1));
                self.survives_compaction(write)
            } else {
                if is_lost && !write.is_exact && !span.is_empty() {
                    self.inexact_through = self.inexact_through.max(replay.revision_of(write));
                }
                // A row at an estimated revision is justified only by a key's current value.
                write.is_exact || (is_final && write.record.is_some())
            };
            if is_lost && is_needed && !ends_without_row(replay, verdict) {
                selected.push(write);
            }
        }
        selected
    }

    /// Returns whether a write certainly happened, and precedes the `last` event of its key.
    fn is_proven_before(&self, number: usize, last: StateOrigin) -> bool {
        let write = &self.replay.writes[number];
        let rows = &self.replay.journal.sources.table.rows;
        let is_earlier = match last {
            StateOrigin::None => false,
            StateOrigin::Row(row) => self.replay.span_of(write).low <= rows[row].main,
            StateOrigin::Write(last) => number < last,
        };
        is_earlier && write.outcome == WriteCertainty::Proven
    }

    /// Returns whether the table lacks a write's row because of damage, not compaction.
    fn has_lost_row(&self, number: usize, verdict: &KeyVerdict) -> bool {
        let replay = self.replay;
        let write = &replay.writes[number];
        if write.is_stored {
            return false;
        }
        let span = replay.span_of(write);
        let trees_may_lack_it = replay.journal.coverage.horizon(span) > self.compacted;

        // A tree can also lack a row in a range that it seems to cover. Each of these shows that.
        let is_final = verdict.state.origin == StateOrigin::Write(number);
        let corrects_a_row = replay.findings.replaced.contains_key(&number);
        let is_current_value = is_final && verdict.state.exists;
        let is_after_compaction = write.is_exact && span.low > self.compacted;
        let is_trusted = is_final || replay.checksummed;
        trees_may_lack_it
            || corrects_a_row
            || is_current_value
            || (is_after_compaction && is_trusted)
    }

    /// Returns whether a key's last write before the compaction must have a row. A compaction keeps
    /// only a put, and only if no stored row is as new.
    fn survives_compaction(&self, write: &ReplayedWrite) -> bool {
        let replay = self.replay;
        let rows = &replay.journal.sources.table.rows;
        let stored = replay.last_row(write.key, self.compacted);
        write.record.is_some()
            && stored.is_none_or(|row| rows[row].main < replay.span_of(write).low)
    }

    /// Makes the last stored row of a key agree with its verdict.
    fn enforce(&mut self, verdict: &KeyVerdict) {
        let replay = self.replay;
        let state = verdict.state;
        let last = match (state.origin, verdict.key) {
            (StateOrigin::Row(row), _) => Some(row),
            (_, key) => key.and_then(|key| replay.last_row(key, replay.now.low)),
        };
        let Some(number) = last else { return };
        let row = &replay.journal.sources.table.rows[number];
        if state.exists && state.origin == StateOrigin::Row(number) {
            self.statuses[number] = Some(status(replay, number));
        } else if ends_without_row(replay, verdict) && !row.tombstone {
            self.supersede(last);
            self.inexact_through = self.inexact_through.max(row.main);
        }
    }
}

/// Returns whether a key is absent at the end, although no exact tombstone deletes it.
fn ends_without_row(replay: &TimelineReplay<'_>, KeyVerdict { state, .. }: &KeyVerdict) -> bool {
    let is_inexact =
        matches!(state.origin, StateOrigin::Write(write) if !replay.writes[write].is_exact);
    !state.exists && (replay.is_put(state.origin) || is_inexact)
}
