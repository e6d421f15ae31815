//! Finds the WAL entry after which the replay continues a base.
//!
//! The stored index can be wrong. A restore restarts the numbering, and a continuous backup keeps
//! the index of its snapshot.

use super::Sources;
use super::base::Base;
use super::writes::{Trace, Writes};
use crate::recovery::Error;
use crate::recovery::database::Tree;

/// The number of matching revisions that place a base without the help of its index.
const MIN_MATCHES: usize = 3;
/// Fewer puts than this can all have failed.
const MIN_MISSES: usize = 8;
/// The newest shared puts can be coincidences, so this many are tried.
const MAX_TRACES: usize = 8;

#[derive(Debug, Clone, Copy)]
pub(super) enum Position {
    /// The base is at its consistent index.
    Stored,
    /// At this index, the base has this revision.
    Found(u64, i64),
    /// The base is from before the restore with which the WAL starts.
    BeforeWal,
    /// Only the rows up to this revision are usable.
    Unplaced(i64),
}

/// Also returns the logged writes that the base shares, unless they may just repeat its writes.
pub(super) fn find(
    input: &Sources<'_>,
    base: &Base<'_>,
    writes: &Writes<'_>,
) -> Result<(Position, Option<Trace>), Error> {
    let tree = &base.trees[0];
    let (logs, index, end) = (&input.logs, tree.index.unwrap_or(0), tree.revision.low);
    let mut has_same_term = false;
    logs.each_entry(index..=index, |entry| {
        has_same_term = tree.index_may_lag() || tree.buckets.meta().term == Some(entry.term);
        Ok(())
    })?;
    let at_index = writes.look_back(index, end);
    let confirms_index = |trace: &Trace| {
        let is_close = !base.is_rebuilt
            || tree.compacted > trace.start.revision
            || writes.between(trace.end.index, index).is_empty();
        trace.end.revision == end && trace.end.index <= index && at_index.is_some() && is_close
    };
    let has_every_write = logs.starts_empty() && logs.run_start(logs.last_index()) == Some(1);
    // A client can set a key back to an earlier value, so one put cannot move a base.
    let stands_alone = |trace: &Trace| {
        writes.look_back(trace.end.index, trace.end.revision).is_some_and(|it| {
            let is_anchored = trace.start.index <= index || has_same_term && it.skipped == 0;
            let matches = if is_anchored { it.matched } else { it.unrepeated };
            it.is_dense && it.matched > it.missed && (matches >= MIN_MATCHES || has_every_write)
        })
    };
    let (mut trace, mut may_be_ahead) = (None, false);
    for found in writes.traces().take(MAX_TRACES) {
        let found = found?;
        if found.end.index > index && !base.is_rebuilt && tree.is_intact && !has_every_write {
            continue;
        } else if has_same_term && confirms_index(&found) || stands_alone(&found) {
            trace = Some(found);
            break;
        }
        may_be_ahead |= found.end.revision == end && found.end.index > index;
    }

    let is_in_wal = logs.run_start(index + 1).or(logs.run_start(index)).is_some();
    // An entry adds at most one revision.
    let is_reachable = |other: &Tree| {
        other.index.filter(|_| other.is_intact || !is_in_wal).is_none_or(|at| {
            let (from, to) = if at < index { (other, tree) } else { (tree, other) };
            let added = to.revision.minus(from.revision);
            added.high >= 0 && added.low <= index.abs_diff(at).cast_signed()
        })
    };
    let has_plausible_index = input.trees.iter().all(is_reachable)
        && at_index.is_some_and(|it| match &trace {
            Some(trace) => trace.end.index <= index,
            // An intact input does not need the index, so a doubtful one can only do harm.
            None if is_in_wal && !input.damaged && !it.is_dense && it.skipped >= MIN_MISSES => {
                false
            }
            // Only a restored database has more revisions than entries.
            None if logs.starts_restored() => {
                is_in_wal && (it.matched > 0 || it.missed == 0 && end > index.cast_signed())
            }
            None if may_be_ahead => is_in_wal && it.missed <= it.matched,
            None => has_same_term || it.missed < MIN_MISSES * (it.matched + 1),
        });
    // Each revision after the end of the input took at least one entry.
    let last = logs.newest().map_or(0, |(_, log)| log.last_index()).max(input.last_index);
    let after_wal = |known: i64| Position::Found(last + (end - known).cast_unsigned(), end);
    let position = match (&trace, input.last_state()) {
        (Some(trace), _) if confirms_index(trace) => Position::Stored,
        _ if !tree.is_intact && (trace.is_some() || !logs.starts_restored()) => Position::Stored,
        (Some(trace), _) if trace.end.revision == end => {
            // The replay repeats the writes after the unrepeated put, if the base can go back there.
            let at = if tree.compacted <= trace.start.revision { trace.start } else { trace.end };
            Position::Found(at.index, at.revision)
        }
        _ if has_plausible_index => Position::Stored,
        (Some(trace), _)
            if input.reaches(trace.end.index)
                && writes.count_puts(trace.end.index, last) < MIN_MISSES =>
        {
            after_wal(trace.start.revision)
        }
        (_, Some((_, at, revision))) if end - revision > writes.between(at, last).len() as i64 => {
            after_wal(revision)
        }
        (None, _) if logs.starts_restored() => Position::BeforeWal,
        _ => Position::Unplaced(end),
    };
    Ok((position, trace))
}
