//! Finds the WAL entry after which the replay continues a base.
//!
//! A backup's raft index gives that entry, unless the input refutes it. A continuous backup has
//! only the index of its snapshot, so its last writes are matched with the WAL.
//!
//! If clients only repeat values, no match is certain. To avoid applying a write twice, the
//! requests then count as recorded up to the first one that the backup cannot have. A request that
//! failed looks like such a one, so the result is never complete.

use super::CombinedSources;
use super::base::Base;
use super::writes::{AFTER_WAL, Match, Writes};
use crate::recovery::Error;
use crate::recovery::database::RecoveredTree;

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

/// Finds the newest writes that a base shares with the WAL. Returns `None` if it shares none, or if
/// the match can be a coincidence.
pub(super) fn trace(
    input: &CombinedSources,
    base: &Base,
    writes: &Writes,
) -> Result<Option<Trace>, Error> {
    let puts: Vec<_> = writes.shared(0..=base.highest_index()).take(MIN_PUTS).collect();
    let fits_the_others = |put: &&Match| puts.iter().all(|other| put.can_follow(other));
    let Some(&put) = puts.iter().find(fits_the_others) else { return Ok(None) };
    let last = writes.follow(put, base.highest_index())?;

    // etcd stores the term of a database's last entry. If the WAL has another term at that index, the
    // base is from another log.
    let matches_to_end = last.revision == base.revision();
    if matches_to_end && !base.is_rebuilt && !input.logs.has_term_of(&base.trees[0])? {
        return Ok(None);
    }

    // A client can set a key back to an earlier value. The index must therefore confirm the match,
    // or else the puts around it.
    let index = base.index();
    let is_at_index =
        matches_to_end && index <= input.logs.last_index() && writes.is_last(last, index);
    let has_enough_puts = puts.len() == MIN_PUTS || input.has_whole_wal();
    if !is_at_index && !has_puts_around(base, writes, put, has_enough_puts) {
        return Ok(None);
    }
    Ok(Some(Trace { put, last, is_certain: fit_each_other(input, base, &puts) }))
}

/// Returns whether the base also reflects most of the puts that were logged around a shared `put`.
fn has_puts_around(base: &Base, writes: &Writes, put: Match, has_enough_puts: bool) -> bool {
    // Compare as far back as the base has its history, and at least back to its index.
    let retained = (put.revision - base.trees[0].compacted).max(0).cast_unsigned();
    let distance = retained.max(put.index.saturating_sub(base.index())).min(LOOKBACK);
    // A few shared puts are weak evidence, so the entries up to the base's index must match too.
    let end = if has_enough_puts { put.index } else { base.index() };
    let around = put.index.saturating_sub(distance)..=end;
    around.contains(&put.index) && writes.has_most_puts(around)
}

/// Returns whether the newest shared `puts` and the end of the base can follow each other.
fn fit_each_other(input: &CombinedSources, base: &Base, puts: &[Match]) -> bool {
    let oldest = puts.get(MIN_PUTS - 1);
    let has_entries_between = oldest.is_some_and(|put| input.reaches(put.index));
    if !has_entries_between && !input.has_whole_wal() {
        return false;
    }
    // The index of a rebuilt base is only a lower bound, so it does not mark the end.
    let end = if base.is_rebuilt {
        None
    } else {
        Some(Match { index: base.index(), revision: base.revision() })
    };
    end.iter().chain(puts).is_sorted_by(|newer, older| newer.can_follow(older))
}

/// Decides at which entry of the input's WAL a base stands. The strongest evidence comes first.
pub(super) fn find(
    input: &CombinedSources<'_>,
    base: &Base<'_>,
    writes: &Writes<'_>,
    trace: Option<Trace>,
) -> Result<Position, Error> {
    let search = Search { input, base, writes, trace };
    let revision = base.revision();
    // Another term at the same index means that the index counts the entries of another log.
    let has_term = input.logs.has_term_of(&base.trees[0])?;

    if let Some(position) = search.place_by_shared_put(has_term) {
        return Ok(position);
    }
    if trace.is_none() && search.precedes_restore()? {
        return Ok(Position::Unplaced { revision, latest: Some(0) });
    }

    // No shared put places the base, so its index stands unless the input refutes it.
    let latest = search.latest_possible_entry()?;
    let may_have_all = latest == Some(AFTER_WAL);
    let index_may_lag = may_have_all || search.has_write_after_index()?;
    if has_term && !index_may_lag && search.fits_input_trees() {
        #[cfg(test)]
        if trace.is_none() && writes.count_puts(0..=base.index()) >= MIN_PUTS {
            cov_mark::hit!(base_shares_none_of_the_earlier_puts);
        }
        return Ok(Position::Stored);
    }

    let known = search.last_known_revision();
    if let Some(known) = known
        && search.is_after_wal(known, may_have_all)?
    {
        return Ok(Position::Found(search.estimate_after_wal(known)));
    }
    let is_latest_reliable = if may_have_all {
        // The base cannot have every write if the input has a later row.
        input.ends_by(revision)
    } else {
        // A failed request makes `latest` too early, so a known revision is the better guide.
        known.is_none()
    };
    Ok(Position::Unplaced { revision, latest: if is_latest_reliable { latest } else { None } })
}

/// The evidence about the position of one base.
struct Search<'a> {
    input: &'a CombinedSources<'a>,
    base: &'a Base<'a>,
    writes: &'a Writes<'a>,
    trace: Option<Trace>,
}

impl Search<'_> {
    /// Places a base that shares a put with the WAL, if that put settles its position.
    fn place_by_shared_put(&self, has_term: bool) -> Option<Position> {
        let Self { input, base, writes, trace } = *self;
        let Trace { put, last, .. } = trace?;
        let matches_to_end = last.revision == base.revision();
        let index_holds = if base.is_rebuilt {
            // Its index is only a lower bound, so its last write must be the last one up to there.
            matches_to_end && writes.is_last(last, base.index())
        } else {
            // The replay checks an index inside the WAL. An index after the WAL holds only if the base's
            // last write matches.
            matches_to_end || base.index() <= input.last_index
        };
        if has_term && index_holds {
            return Some(Position::Stored);
        }
        // The replay repeats the writes after the put, whose entries are less certain.
        if matches_to_end && base.holds(put.revision) {
            return Some(Position::Found(put));
        }
        None
    }

    /// Returns whether the input was restored after the base was taken. A restore restarts the
    /// indexes, so such a base can have any index.
    fn precedes_restore(&self) -> Result<bool, Error> {
        let Self { input, base, writes, .. } = *self;
        let is_newer = input.trees.iter().any(|own| base.revision() > own.revision.high);
        if is_newer || input.logs.starts_empty() {
            return Ok(false);
        }
        let index = base.index();
        if !input.logs.starts_restored() {
            // A purge can hide a restore. The revisions that clients name can still reveal it.
            let shares_few_puts = writes.shared(0..=index).count() < MIN_PUTS;
            return Ok(shares_few_puts && writes.names_later_revisions(&base.trees[0])?);
        }
        // The restored log has never reached this index, and shares no put with the base.
        if index > input.logs.last_index() {
            return Ok(true);
        }
        // Only a restored database has more revisions than entries.
        let is_just_restored =
            writes.count_puts(0..=index) == 0 && base.revision() > index.cast_signed();
        Ok(!is_just_restored && !self.wrote_last_row(0, base.highest_index())?)
    }

    /// Returns the last entry that the base can reflect, if it can have puts from after its index.
    fn latest_possible_entry(&self) -> Result<Option<u64>, Error> {
        let Self { base, writes, .. } = *self;
        if writes.count_puts(base.index() + 1..=base.highest_index()) == 0 {
            return Ok(None);
        }
        writes.latest_end(&base.trees[0]).map(Some)
    }

    /// Returns whether a row of the base matches an entry after its index.
    fn has_write_after_index(&self) -> Result<bool, Error> {
        let index = self.base.index();
        let highest = self.base.highest_index();
        let shares_later_put = self.writes.shared(index + 1..=highest).next().is_some();
        Ok(shares_later_put || self.wrote_last_row(index, highest)?)
    }

    /// Returns whether the index and the revision of the base fit those of the input's trees.
    fn fits_input_trees(&self) -> bool {
        // A damaged tree is weak evidence, but nothing else can check an index after the WAL.
        let claims_to_be_newer = self.base.index() > self.input.last_index;
        let mut trusted = self.input.trees.iter().filter(|own| own.is_intact || claims_to_be_newer);
        trusted.all(|own| is_reachable(own, &self.base.trees[0]))
    }

    /// Returns the newest entry whose revision is known, if the WAL has every entry after it.
    fn last_known_revision(&self) -> Option<Match> {
        let newest = match (self.input.last_state(), self.trace) {
            (Some(stored), Some(trace)) if stored.revision >= trace.last.revision => stored,
            (_, Some(trace)) => trace.last,
            (stored, None) => stored?,
        };
        self.input.reaches(newest.index).then_some(newest)
    }

    /// Returns whether the base has a revision after `known` that no later entry can have written.
    /// `may_have_all` says that the base lacks no request of the WAL.
    fn is_after_wal(&self, known: Match, may_have_all: bool) -> Result<bool, Error> {
        if self.base.revision() <= known.revision {
            return Ok(false);
        }
        let last = self.input.last_index;
        // A newer base can lack a few of the puts, because they may have failed.
        if !may_have_all && self.writes.count_puts(known.index + 1..=last) >= MIN_PUTS {
            return Ok(false);
        }
        Ok(!self.wrote_last_row(known.index, last)?)
    }

    /// Returns an index after the WAL that leaves one entry for each further revision of the base.
    fn estimate_after_wal(&self, known: Match) -> Match {
        let last_logged = self.input.logs.newest().map_or(0, |(_, log)| log.last_index());
        let from = self.trace.map_or(known, |trace| trace.put);
        let revision = self.base.revision();
        let index = last_logged.max(self.input.last_index) + revision.abs_diff(from.revision);
        Match { index, revision }
    }

    /// Returns whether an entry after `after`, up to `last`, can have written the base's last row.
    fn wrote_last_row(&self, after: u64, last: u64) -> Result<bool, Error> {
        let index = self.writes.next_after(after).map_or(after, |next| next - 1);
        let revision = self.base.table.rows.last().map_or(0, |row| row.main - 1);
        Ok(self.writes.follow(Match { index, revision }, last)?.index > index)
    }
}

/// Returns whether the entries between two trees can account for their revisions.
fn is_reachable(own: &RecoveredTree, base: &RecoveredTree) -> bool {
    own.index.zip(base.index).is_none_or(|(at, index)| {
        let (from, to) = if at < index { (own, base) } else { (base, own) };
        let added = to.revision.minus(from.revision);
        added.high >= 0 && added.low <= index.abs_diff(at).cast_signed()
    })
}
