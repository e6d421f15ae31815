//! Decides whether a base belongs to the history of the input.
//!
//! A base is proven up to the newest unrepeated put that it shares with the input, and through the
//! matching writes directly after it. Older rows and member IDs prove nothing, because an abandoned
//! history has them too.
//!
//! The wrong backup can pass in three cases: a script repeated its last writes after a restore or a
//! rollback, the input has no write of its own since then, or a rollback abandoned only changes to
//! users, roles or leases.

use super::CombinedSources;
use super::base::Base;
use super::position::{self, MIN_PUTS, Position, Trace};
use super::writes::{Match, Writes};
use crate::recovery::Error;
use crate::recovery::log::WalIndex;
use crate::recovery::rows::Table;
use crate::store::auth::AuthChange;

pub(super) enum Trust {
    Proven(Position),
    Unknown(PartialProof),
    /// The base is from another history, for this reason.
    Contradicted(String),
}

pub(super) struct PartialProof {
    pub(super) position: Position,
    /// The last proven revision, or 0 if the base shares no write.
    pub(super) through: i64,
    /// The newest shared put, if the WAL has other writes after it.
    pub(super) fork: Option<Match>,
}

/// Compares a base with the input and the bases that are proven so far. `wanted` is the revision
/// to recover, if that is not the last one.
pub(super) fn judge(
    input: &CombinedSources,
    base: &Base,
    wanted: Option<i64>,
) -> Result<Trust, Error> {
    if let Some(trust) = judge_by_wal(input, base)? {
        return Ok(trust);
    }
    let Some(tree) = base.trees.first() else {
        let position = Position::Stored;
        return Ok(Trust::Unknown(PartialProof { position, through: 0, fork: None }));
    };
    let writes = Writes::read(&base.table, &input.table, &input.logs)?;
    let trace = position::trace(input, base, &writes)?;
    let position = position::find(input, base, &writes, trace)?;
    let index = match position {
        Position::Stored => base.index(),
        Position::Found(at) => at.index,
        Position::Unplaced { .. } => 0,
    };
    // The base adds no entry: the input has its index, and the base's WAL ends there.
    let is_older = index <= input.last_index && base.logs.last_index() <= base.index();

    // The input's WAL proves the base up to some revision, and the input's rows can prove more.
    let logged = trace.map(|trace| last_proven_write(base, &writes, trace, is_older));
    let through = logged.map_or(0, |write| write.revision);
    let (through, difference) = compare_rows(&input.table, &base.table, &writes, through)?;

    // The two share one history if either has the last writes of the other.
    let is_inside_input = is_older && through >= base.revision();
    if is_inside_input && !has_other_auth(input, base, &writes, trace)? {
        return Ok(Trust::Proven(position));
    }
    if continues(input, base, &writes, logged, through)? {
        return Ok(Trust::Proven(position));
    }
    // What follows the wanted revision does not matter.
    if wanted.is_some_and(|wanted| (tree.compacted..=through).contains(&wanted)) {
        return Ok(Trust::Proven(Position::Unplaced { revision: through, latest: None }));
    }
    let fork = trace.and_then(|trace| find_fork(input, base, &writes, trace, is_older));
    Ok(match difference {
        Some(at) => Trust::Contradicted(format!("their writes differ from revision {at} on")),
        None => Trust::Unknown(PartialProof { position, through, fork }),
    })
}

/// Judges a base by its own WAL. Returns `None` if it has none, or if the two WALs do not overlap.
fn judge_by_wal(input: &CombinedSources, base: &Base) -> Result<Option<Trust>, Error> {
    let Some(log) = base.logs.all.first() else { return Ok(None) };
    let cluster_id = |log: &WalIndex| log.summary.metadata.map(|metadata| metadata.cluster_id);
    if let Some(own) = input.logs.all.iter().find_map(cluster_id)
        && let Some(other) = cluster_id(log)
        && own != other
    {
        return Ok(Some(Trust::Contradicted(format!("its cluster ID is {other:x}, not {own:x}"))));
    }
    // The members of one cluster have the same committed entries.
    let shared_entries = input.logs.compare(log, 0..=log.committed(&base.buckets))?;
    Ok(match shared_entries {
        Err(index) => Some(Trust::Contradicted(format!("WAL entry {index} differs"))),
        Ok(1..) => Some(Trust::Proven(Position::Stored)),
        Ok(0) => None,
    })
}

/// Returns the last write of a base that the input's WAL proves.
fn last_proven_write(base: &Base, writes: &Writes, trace: Trace, is_older: bool) -> Match {
    let Trace { put, last, .. } = trace;
    // A request between two matches must have failed, which only a replay from the put can check.
    let is_replayed =
        is_older && last.revision == base.revision() && base.trees[0].compacted <= put.revision;
    if is_replayed || writes.is_unbroken(put, last) { last } else { put }
}

/// Returns the shared put to which an unproven base is rewound, so that its later writes do not
/// replace those of the WAL.
fn find_fork(
    input: &CombinedSources,
    base: &Base,
    writes: &Writes,
    trace: Trace,
    is_older: bool,
) -> Option<Match> {
    // Without writes of the input after the match, the base may simply be newer.
    let wal_goes_on =
        is_older || writes.count_puts(trace.last.index + 1..=input.last_index) >= MIN_PUTS;
    // Rewinding needs the keys as of that put, and would discard the base's own WAL.
    let can_rewind = base.holds(trace.put.revision) && base.logs.all.is_empty();
    if !wal_goes_on || !can_rewind {
        return None;
    }
    // Rewind only after a certain match, because a match by chance would discard good writes.
    if !trace.is_certain {
        #[cfg(test)]
        cov_mark::hit!(uncertain_put_could_rewind_the_base);
        return None;
    }
    Some(trace.put)
}

/// Returns whether the WAL lacks an auth change that the base made after the shared put. A replay
/// from that base would deny every later write.
fn has_other_auth(
    input: &CombinedSources,
    base: &Base,
    writes: &Writes,
    trace: Option<Trace>,
) -> Result<bool, Error> {
    let Some(trace) = trace else { return Ok(false) };
    if !base.buckets.auth_enabled() {
        return Ok(false);
    }
    // The auth data of etcd 3.4 can be ahead of its index, until the next write.
    let Some(end) = writes.next_after(base.index().max(trace.last.index)) else { return Ok(false) };
    let known = base.buckets.auth_revision();
    let mut is_logged = false;
    input.logs.each_request(trace.put.index..=end, |_, request| {
        is_logged |= AuthChange::is_in(request)
            || request.header.as_ref().is_some_and(|it| it.auth_revision >= known);
        Ok(())
    })?;
    Ok(!is_logged)
}

/// Returns whether a base has the last writes of the input, in its rows or in its WAL.
fn continues(
    input: &CombinedSources,
    base: &Base,
    writes: &Writes,
    logged: Option<Match>,
    through: i64,
) -> Result<bool, Error> {
    let has_rows = input.ends_by(through);
    let is_last =
        |at: &Match| input.reaches(at.index) && writes.count_after(*at, input.last_index) == 0;
    // A restored cluster shares its initial rows with the history that it abandoned.
    let has_own_write = logged.is_some() || !input.logs.starts_restored();
    let stored = input.last_state().filter(|it| has_own_write && is_last(it));
    if has_rows && logged.filter(is_last).or(stored).is_some_and(|it| it.revision <= through) {
        return Ok(true);
    }
    if base.logs.all.is_empty() {
        return Ok(false);
    }
    let Some(last) = stored else { return Ok(false) };
    let writes = Writes::read(&input.table, &base.table, &base.logs)?;
    let Some(put) = writes.shared(0..=last.index).next() else { return Ok(false) };
    let end = writes.follow(put, last.index)?;
    Ok(end.revision == last.revision && writes.is_unbroken(put, end))
}

/// Extends the `proven` revision by identical rows. Also returns the first later one that differs.
fn compare_rows(
    input: &Table,
    base: &Table,
    writes: &Writes,
    mut proven: i64,
) -> Result<(i64, Option<i64>), Error> {
    let mut first = None;
    let mut diverges = false;
    for (number, row) in base.rows.iter().enumerate().skip(base.count_through(proven)) {
        let Some(copy) = row.copy_in(&input.rows) else { continue };
        if input.bytes(copy)? == base.bytes(row)? {
            if (first.is_none() && row.main == proven + 1) || writes.is_unrepeated[number] {
                proven = row.main;
                first = None;
                diverges = false;
            }
        } else if row.is_evidence()
            && copy.is_evidence()
            && !input.has_zeroed_sectors(copy)?
            && !base.has_zeroed_sectors(row)?
        {
            // Do not take one differing row of the same length for another history. It may just
            // have overwritten bytes.
            diverges |= first.is_some() || copy.length != row.length;
            proven = proven.min(row.main - 1);
            first = first.or(Some(row.main));
        }
    }
    Ok((proven, if diverges { first } else { None }))
}
