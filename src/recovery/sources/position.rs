//! Finds the WAL entry after which the replay continues a base.

use super::Sources;
use super::base::Base;
use super::writes::{AFTER_WAL, Match, Writes};
use crate::recovery::Error;
use crate::recovery::database::Tree;

/// Fewer puts than this can match, or fail, by chance.
pub(super) const MIN_PUTS: usize = 3;
/// The number of entries before a shared put that are compared too, unless they are compacted.
const LOOKBACK: u64 = 1000;

#[derive(Debug, Clone, Copy)]
pub(super) enum Position {
    /// The base is at its consistent index.
    Stored,
    /// The base is at this entry, without its later revisions.
    Found(Match),
    /// Only the rows up to `revision` are usable. No entry after `latest` wrote them.
    Unplaced { revision: i64, latest: Option<u64> },
}

/// The writes that a base shares with the WAL.
#[derive(Clone, Copy)]
pub(super) struct Trace {
    /// The newest unrepeated put.
    pub(super) put: Match,
    /// The last match after that put.
    pub(super) last: Match,
    /// The newest shared puts fit each other and the end of the base. One put is not enough,
    /// because a failed request can repeat a row from before the WAL.
    pub(super) is_certain: bool,
}

pub(super) fn trace(input: &Sources, base: &Base, writes: &Writes) -> Result<Option<Trace>, Error> {
    let (logs, index) = (&input.logs, base.index());
    let puts: Vec<_> = writes.shared(0..=base.highest_index()).take(MIN_PUTS).collect();
    let put = puts.iter().find(|put| puts.iter().all(|other| put.can_follow(other)));
    let Some(&put) = put else { return Ok(None) };
    let last = writes.follow(put, base.highest_index())?;
    let is_whole = last.revision == base.revision();
    if is_whole && !base.is_rebuilt && !logs.has_term_of(&base.trees[0])? {
        return Ok(None);
    }
    // A client can set a key back to an earlier value. The index must therefore confirm the match,
    // or else the puts around it.
    let is_at_index = is_whole && index <= logs.last_index() && writes.is_last(last, index);
    let has_enough = puts.len() == MIN_PUTS || input.has_whole_wal();
    let retained = (put.revision - base.trees[0].compacted).max(0).cast_unsigned();
    let distance = retained.max(put.index.saturating_sub(index)).min(LOOKBACK);
    let around = put.index.saturating_sub(distance)..=if has_enough { put.index } else { index };
    let is_confirmed = is_at_index || around.contains(&put.index) && writes.has_most_puts(around);
    let is_unbroken = puts.get(MIN_PUTS - 1).is_some_and(|put| input.reaches(put.index));
    let end = (!base.is_rebuilt).then(|| Match { index, revision: base.revision() });
    let is_certain = (is_unbroken || input.has_whole_wal())
        && end.into_iter().chain(puts).is_sorted_by(Match::can_follow);
    Ok(is_confirmed.then_some(Trace { put, last, is_certain }))
}

pub(super) fn find(
    input: &Sources<'_>,
    base: &Base<'_>,
    writes: &Writes<'_>,
    trace: Option<Trace>,
) -> Result<Position, Error> {
    let (logs, tree, index, end) = (&input.logs, &base.trees[0], base.index(), base.revision());
    let has_term = logs.has_term_of(tree)?;
    let wrote_last_row = |after: u64, last: u64| {
        let after = writes.next_after(after).map_or(after, |next| next - 1);
        let revision = base.table.rows.last().map_or(0, |row| row.main - 1);
        writes.follow(Match { index: after, revision }, last).map(|it| it.index > after)
    };
    let mut known = input.last_state();
    if let Some(Trace { put, last, .. }) = trace {
        known = known.filter(|it| it.revision >= last.revision).or(Some(last));
        let is_whole = last.revision == end;
        let is_exact = !base.is_rebuilt && (is_whole || index <= input.last_index);
        if has_term && (is_exact || is_whole && writes.is_last(last, index)) {
            return Ok(Position::Stored);
        } else if is_whole && base.holds(put.revision) {
            // The replay repeats the writes after the put, whose entries are less certain.
            return Ok(Position::Found(put));
        }
    } else if input.trees.iter().all(|own| end <= own.revision.high) {
        // A restore restarts the indexes, so a base from before it can have any index.
        let is_before_wal = if logs.starts_restored() {
            // Only a restored database has more revisions than entries.
            let is_fresh = writes.count_puts(0..=index) == 0 && end > index.cast_signed();
            index > logs.last_index() || !(is_fresh || wrote_last_row(0, base.highest_index())?)
        } else {
            // A purge can hide a restore.
            !logs.starts_empty()
                && writes.shared(0..=index).count() < MIN_PUTS
                && writes.names_later_revisions(tree)?
        };
        if is_before_wal {
            return Ok(Position::Unplaced { revision: end, latest: Some(0) });
        }
    }
    let may_have_more = writes.count_puts(index + 1..=base.highest_index()) > 0;
    let latest = may_have_more.then(|| writes.latest_end(tree)).transpose()?;
    let may_have_all = latest == Some(AFTER_WAL);
    // No shared put places the base, so its index stands unless the input refutes it.
    let may_lag = may_have_all
        || writes.shared(index + 1..=base.highest_index()).next().is_some()
        || wrote_last_row(index, base.highest_index())?;
    let mut trusted = input.trees.iter().filter(|own| own.is_intact || index > input.last_index);
    if has_term && !may_lag && trusted.all(|own| is_reachable(own, tree)) {
        #[cfg(test)]
        if trace.is_none() && writes.count_puts(0..=index) >= MIN_PUTS {
            cov_mark::hit!(base_shares_none_of_the_earlier_puts);
        }
        return Ok(Position::Stored);
    }
    let known = known.filter(|it| input.reaches(it.index));
    if let Some(known) = known.filter(|it| it.revision < end)
        && (may_have_all || writes.count_puts(known.index + 1..=input.last_index) < MIN_PUTS)
        && !wrote_last_row(known.index, input.last_index)?
    {
        // Each revision after the end of the WAL took at least one entry.
        let last = logs.newest().map_or(0, |(_, log)| log.last_index()).max(input.last_index);
        let index = last + end.abs_diff(trace.map_or(known, |it| it.put).revision);
        return Ok(Position::Found(Match { index, revision: end }));
    }
    // A failed request makes `latest` too early, so a known revision is the better guide.
    let latest = latest.filter(|_| if may_have_all { input.ends_by(end) } else { known.is_none() });
    Ok(Position::Unplaced { revision: end, latest })
}

/// Returns whether the entries between two trees can account for their revisions.
fn is_reachable(own: &Tree, base: &Tree) -> bool {
    own.index.zip(base.index).is_none_or(|(at, index)| {
        let (from, to) = if at < index { (own, base) } else { (base, own) };
        let added = to.revision.minus(from.revision);
        added.high >= 0 && added.low <= index.abs_diff(at).cast_signed()
    })
}
