//! Turns the replayed writes into rows, and marks the stored rows that they supersede.

use std::path::Path;
use std::sync::Arc;

use super::verdict::Verdict;
use crate::disk::Window;
use crate::mvcc::KeyValue;
use crate::recovery::Error;
use crate::recovery::rows::{Row, Source, Status, Table, merge};
use crate::recovery::scratch::Spill;
use crate::recovery::timeline::{Origin, Outcome, Replay, ValueCache, Write};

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
        replay: &Replay<'_>,
        verdicts: &[Verdict],
        compacted: i64,
        scratch: &Path,
    ) -> Result<Self, Error> {
        let (journal, findings) = (replay.journal, &replay.findings);
        let rows = &journal.sources.table.rows;
        let statuses = rows.iter().enumerate().map(|(number, row)| {
            let is_kept = row.main <= replay.now.low && !findings.overruled.contains(&number);
            let is_superseded =
                journal.coverage.superseded_by(row) <= compacted && row.main <= compacted;
            is_kept.then(|| if is_superseded { Status::Superseded } else { status(replay, number) })
        });
        let mut plan = Plan { replay, compacted, statuses: statuses.collect(), inexact_through: 0 };
        let writes = plan.select_writes(verdicts);
        verdicts.iter().for_each(|verdict| plan.enforce(verdict));

        let (mut spill, mut cache, mut added) =
            (Spill::new(scratch)?, ValueCache::default(), Vec::new());
        for (write, free_sub) in writes.into_iter().rev().zip(FIRST_FREE_SUB..) {
            let (key, main) =
                (journal.keys.name(write.key), replay.revision_of(write).min(replay.revision()));
            let value = write.record.map(|record| replay.value(&record, &mut cache)).transpose()?;
            let mut kv = KeyValue { key, ..KeyValue::default() };
            if let Some((record, value)) = write.record.zip(value.as_deref()) {
                // Estimated counters must still be a pair that etcd could have written.
                let create = if record.version == 1 { main } else { record.create.min(main - 1) };
                let version =
                    if write.is_exact { record.version } else { record.version.min(main) };
                kv = KeyValue { key, create, modified: main, version, value, lease: record.lease };
            }
            added.push(if write.is_exact {
                spill.push((main, write.sub), &kv, Source::Wal)?
            } else {
                spill.push((main, free_sub), &kv, Source::Inferred)?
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

fn status(replay: &Replay<'_>, row: usize) -> Status {
    if replay.findings.confirmed[row] { Status::Confirmed } else { Status::Unconfirmed }
}

struct Plan<'r> {
    replay: &'r Replay<'r>,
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

    /// Returns the writes that need a new row, newest first.
    fn select_writes(&mut self, verdicts: &[Verdict]) -> Vec<&'r Write> {
        let (replay, mut selected) = (self.replay, Vec::new());
        let (rows, coverage) = (&replay.journal.sources.table.rows, &replay.journal.coverage);
        // Whether the key's state at the compacted revision is found.
        let mut is_done = vec![false; replay.journal.keys.all().len()];
        for (number, write) in replay.writes.iter().enumerate().rev() {
            let (span, state) = (replay.span_of(write), verdicts[write.key.index()].state);
            let is_final = state.origin == Origin::Write(number);
            let precedes_final = match state.origin {
                Origin::None => false,
                Origin::Row(row) => span.low <= rows[row].main,
                Origin::Write(last) => number < last,
            };
            if !is_final && (!precedes_final || write.outcome != Outcome::Proven)
                || is_done[write.key.index()]
            {
                continue;
            }
            // A tree can lack a row in a range that it seems to cover.
            let overrules_tree = replay.findings.replaced.contains_key(&number)
                || is_final && state.exists
                || write.is_exact && span.low > self.compacted && (is_final || replay.checksummed);
            let is_lost =
                !write.is_stored && (overrules_tree || coverage.horizon(span) > self.compacted);
            let is_needed = if span.high <= self.compacted {
                is_done[write.key.index()] = true;
                self.supersede(replay.last_row(write.key, span.low - 1));
                let stored = replay.last_row(write.key, self.compacted);
                write.record.is_some() && stored.is_none_or(|row| rows[row].main < span.low)
            } else {
                if is_lost && !write.is_exact && !span.is_empty() {
                    self.inexact_through = self.inexact_through.max(replay.revision_of(write));
                }
                write.is_exact || is_final && write.record.is_some()
            };
            if is_lost && is_needed && !ends_without_row(replay, &verdicts[write.key.index()]) {
                selected.push(write);
            }
        }
        selected
    }

    /// Makes the last stored row of a key agree with its verdict.
    fn enforce(&mut self, verdict: &Verdict) {
        let (replay, state) = (self.replay, verdict.state);
        let last = match (state.origin, verdict.key) {
            (Origin::Row(row), _) => Some(row),
            (_, key) => key.and_then(|key| replay.last_row(key, replay.now.low)),
        };
        let Some(number) = last else { return };
        let row = &replay.journal.sources.table.rows[number];
        if state.exists && state.origin == Origin::Row(number) {
            self.statuses[number] = Some(status(replay, number));
        } else if ends_without_row(replay, verdict) && !row.tombstone {
            self.supersede(last);
            self.inexact_through = self.inexact_through.max(row.main);
        }
    }
}

/// Returns whether a key is absent at the end, although no exact tombstone deletes it.
fn ends_without_row(replay: &Replay<'_>, Verdict { state, .. }: &Verdict) -> bool {
    let is_inexact = matches!(state.origin, Origin::Write(write) if !replay.writes[write].is_exact);
    !state.exists && (replay.is_put(state.origin) || is_inexact)
}
