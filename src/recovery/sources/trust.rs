//! Decides whether a base belongs to the history of the input.
//!
//! A base is proven up to the newest unrepeated put that it shares with the input, and through the
//! matching writes directly after it. Older rows and member IDs prove nothing, because an abandoned
//! history has them too.

use std::collections::HashMap;

use super::Sources;
use super::base::Base;
use super::position::{self, Position};
use super::writes::{Trace, Writes, count, digest_row};
use crate::recovery::Error;
use crate::recovery::database::Tree;
use crate::recovery::rows::{Row, Table};

pub(super) enum Trust {
    Proven(Position),
    Unknown(Position, Proof),
    /// The base is from another history, for this reason.
    Contradicted(String),
}

#[derive(Clone, Copy, Default)]
pub(in crate::recovery) struct Proof {
    /// The last proven revision, or 0 if the base shares no write.
    pub(in crate::recovery) through: i64,
    /// A shared write is recent enough to be in the WAL.
    pub(super) is_logged: bool,
}

/// Compares a base with the input and the bases that are proven so far.
pub(super) fn judge(
    input: &Sources<'_>,
    base: &Base<'_>,
    wanted: Option<i64>,
) -> Result<Trust, Error> {
    match base.logs.all.first().map(|log| input.compare_log(log, &base.buckets)).transpose()? {
        Some(Err(reason)) => return Ok(Trust::Contradicted(reason)),
        Some(Ok(1..)) => return Ok(Trust::Proven(Position::Stored)),
        _ => {}
    }
    let Some(tree) = base.trees.first() else {
        return Ok(Trust::Unknown(Position::Stored, Proof::default()));
    };
    let end = base.revision();
    let writes = Writes::read(&base.table, tree, &input.logs)?;
    let (position, trace) = position::find(input, base, &writes)?;
    let mut through = trace.map_or(0, |trace| trace.through);
    if through < end {
        through = through.max(shared_rows(&input.table, &base.table, &writes)?);
    }
    // Repeated requests can leave the position open. Only an intact database would expose a mistake.
    let is_placed = !input.damaged
        || match (trace, position) {
            (Some(trace), Position::Found(index, _)) => {
                index != trace.end.index || trace.has_exact_end
            }
            (None, Position::Stored) => !writes.is_written_after(tree.index.unwrap_or(0), end),
            _ => true,
        };
    let proves_base = through >= end && base.logs.last_index() <= tree.index.unwrap_or(0);
    if is_placed && (proves_base || continues_input(input, base, &writes, trace, through)?) {
        return Ok(Trust::Proven(position));
    } else if wanted.is_some_and(|wanted| (tree.compacted..=through).contains(&wanted)) {
        return Ok(Trust::Proven(Position::Unplaced(through)));
    }
    let differences = [
        trace.and_then(|trace| trace.difference).filter(|revision| *revision > through),
        first_difference(&input.table, &input.trees, &base.table, through)?,
        first_difference(&base.table, &base.trees, &input.table, through)?,
    ];
    Ok(match differences.into_iter().flatten().min() {
        Some(at) => Trust::Contradicted(format!("their writes differ from revision {at} on")),
        None => Trust::Unknown(position, Proof { through, is_logged: trace.is_some() }),
    })
}

/// Returns whether a base has the last writes of the input, in its rows or in its WAL.
fn continues_input(
    input: &Sources<'_>,
    base: &Base<'_>,
    writes: &Writes<'_>,
    trace: Option<Trace>,
    through: i64,
) -> Result<bool, Error> {
    let has_rows = input.table.rows.last().is_none_or(|row| row.main <= through);
    // Later deletes may have had no effect. The replay checks that, unless they are compacted.
    let is_last = |index| {
        let rest = writes.between(index, input.last_index);
        let is_checked = base.trees[0].compacted <= through;
        input.reaches(index) && rest.iter().all(|request| request.put.is_none() && is_checked)
    };
    if has_rows && trace.is_some_and(|it| it.end.revision == through && is_last(it.end.index)) {
        return Ok(true);
    }
    // A restored cluster shares its initial rows with the history that it abandoned.
    let has_own_write = trace.is_some() || !input.logs.starts_restored();
    let state = input.last_state().filter(|(_, index, _)| has_own_write && is_last(*index));
    let Some((own, index, revision)) = state else { return Ok(false) };
    Ok(has_rows && revision <= through || {
        let trace = Writes::read(&input.table, own, &base.logs)?.traces().next().transpose()?;
        trace.is_some_and(|trace| trace.through == revision && trace.end.index <= index)
    })
}

fn copy_of<'t>(table: &'t Table<'_>, row: &Row) -> Option<&'t Row> {
    table.rows.binary_search_by_key(&row.revision(), Row::revision).ok().map(|at| &table.rows[at])
}

/// Returns the revision up to which identical rows prove a base, or 0.
fn shared_rows(input: &Table<'_>, base: &Table<'_>, writes: &Writes<'_>) -> Result<i64, Error> {
    let others = input.rows.iter().filter(|row| copy_of(base, row).is_none());
    let mut others = others.map(|row| digest_row(input, row)).collect::<Result<Vec<_>, _>>()?;
    others.sort_unstable();
    // The first and the last revision of the identical rows that were just visited.
    let mut run = None;
    for (number, row) in base.rows.iter().enumerate().rev() {
        let copy = copy_of(input, row).map(|copy| input.bytes(copy)).transpose()?;
        if copy != Some(base.bytes(row)?) {
            run = None;
            continue;
        }
        let last = run.filter(|(first, _)| row.main + 1 >= *first).map_or(row.main, |run| run.1);
        if writes.is_unrepeated(number) && count(&others, writes.digests[number]) == 0 {
            return Ok(last);
        }
        run = Some((row.main, last));
    }
    Ok(0)
}

/// Returns the first revision after `proven` at which `other` has a write that `table` rules out.
fn first_difference(
    table: &Table<'_>,
    trees: &[Tree],
    other: &Table<'_>,
    proven: i64,
) -> Result<Option<i64>, Error> {
    let (mut current, mut first) = (HashMap::new(), None);
    for row in &table.rows {
        table.read(row, |kv| current.insert(kv.key.to_vec(), (row, kv.create)))?;
    }
    for row in other.rows[other.count_through(proven)..].iter().filter(|row| row.is_evidence()) {
        let differs = match copy_of(table, row) {
            Some(copy) if !copy.is_evidence() || table.bytes(copy)? == other.bytes(row)? => false,
            Some(copy) if table.has_zeroed_sectors(copy)? || other.has_zeroed_sectors(row)? => {
                false
            }
            // One row of the same length may just have overwritten bytes.
            Some(copy) => *first.get_or_insert(row.main) < row.main || copy.length != row.length,
            // A compacted tree still shows that the key did not change then.
            None => other.read(row, |kv| {
                current.get(kv.key).is_some_and(|(last, create)| {
                    let mut holders =
                        trees.iter().zip(0..).filter(|(_, bit)| last.trees >> bit & 1 == 1);
                    last.main < row.main
                        && !last.tombstone
                        && (row.tombstone || kv.create == *create)
                        && holders.any(|(tree, _)| tree.is_intact && tree.covers(row.main))
                })
            })?,
        };
        if differs {
            return Ok(first.or(Some(row.main)));
        }
    }
    Ok(None)
}
