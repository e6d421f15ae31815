//! Chooses the chain and the revision for a restore.

use super::catalog::with_last_restorable;
use super::chain::Chain;
use super::error::finding;
use super::format::{Header, Mark, reason};
use super::{BackupCatalog, BackupTime, Error};
use crate::base::diagnostic::Diagnostic;

const LIST_HINT: &str = "`ekutl backup list` shows the restorable ranges";

/// What to restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RestorePoint {
    Latest,
    Revision(i64),
    Time(BackupTime),
}

/// A position in a chain.
#[derive(Debug, Clone, Copy)]
pub(super) struct Point {
    pub(super) revision: i64,
    /// Files up to this one apply even if they only change leases.
    pub(super) sequence: u64,
}

impl Point {
    pub(super) fn end(head: &Header) -> Self {
        Self { revision: head.state.revision, sequence: head.sequence }
    }
}

pub(super) struct Selection {
    /// The index of the chain.
    pub(super) index: usize,
    pub(super) point: Point,
    /// Why the cluster may have had a later revision at the requested time.
    pub(super) imprecision: Option<String>,
}

impl BackupCatalog {
    pub(super) fn select(&self, target: RestorePoint) -> Result<Selection, Error> {
        match target {
            RestorePoint::Latest => {
                self.end_of(self.chains.len() - 1)?;
                let index = self.furthest();
                let head = self.end_of(index)?;
                self.expect_highest(index, head)?;
                Ok(Selection { index, point: Point::end(head), imprecision: None })
            }
            RestorePoint::Revision(revision) => self.select_revision(revision),
            RestorePoint::Time(time) => self.select_time(time),
        }
    }

    /// Fails if an earlier history has a higher revision than the chain at `index`.
    ///
    /// A cluster that lost its data and started empty is recorded like one that was rolled back on
    /// purpose, so only the user knows which of the two histories is wanted.
    fn expect_highest(&self, index: usize, latest: &Header) -> Result<(), Error> {
        let is_higher = |head: &Header| {
            head.origin.history != latest.origin.history
                && head.state.revision > latest.state.revision
        };
        let Some((_, earlier)) = self.heads().find(|(at, head)| *at < index && is_higher(head))
        else {
            return Ok(());
        };
        let (old, new) = (&earlier.origin.name, &latest.origin.name);
        Err(Error::ambiguous(
            Diagnostic::new(format!(
                "the latest state is ambiguous: the cluster was restored or replaced after {}, and \
                 its revision fell from {} to {}",
                BackupTime(earlier.state.time),
                earlier.state.revision,
                latest.state.revision
            ))
            .hint(format!("for the earlier data, append /{old} to the location"))
            .hint(format!("for the current data, append /{new}")),
        ))
    }

    /// Returns the head of a chain, unless something that followed it may be lost.
    fn end_of(&self, index: usize) -> Result<&Header, Error> {
        let next = match self.chains.get(index + 1) {
            Some(next) => next.head().map(drop),
            None => self.end_problem.clone().map_or(Ok(()), |problem| Err(Error::damaged(problem))),
        };
        next.and(self.chains[index].end()).map_err(|error| self.explain(error, index))
    }

    /// Returns the chains that have a head with their indexes, newest first.
    fn heads(&self) -> impl Iterator<Item = (usize, &Header)> {
        let chains = self.chains.iter().enumerate().rev();
        chains.filter_map(|(index, chain)| Some((index, chain.head.as_ref()?)))
    }

    fn select_revision(&self, revision: i64) -> Result<Selection, Error> {
        let is_recorded =
            |head: &Header| (head.origin.revision..=head.state.revision).contains(&revision);
        // If the writer did not record the snapshot's oldest revision, the restore finds it out.
        let is_in_snapshot = |head: &Header| {
            (head.origin.oldest_revision.max(1)..head.origin.revision).contains(&revision)
        };
        let recorded = self.heads().find(|(_, head)| is_recorded(head));
        let found = recorded.or_else(|| self.heads().filter(|(_, it)| is_in_snapshot(it)).last());
        let Some((index, head)) = found else { return self.reject_revision(revision) };
        let may_differ = |chain: &&Chain| match &chain.head {
            Some(Header { origin, state, .. }) => {
                // A recorded revision wins over the same number in another history's snapshot.
                let first = if recorded.is_some() { origin.revision } else { origin.oldest() };
                origin.history != head.origin.history
                    && first <= revision
                    && (revision <= state.revision || chain.end_problem.is_some())
            }
            None => self.implied_history(chain.number) != Some(&head.origin.history),
        };
        if let Some(other) = self.chains.iter().find(may_differ) {
            return Err(ambiguous(&format!("revision {revision}"), other, "", &self.chains[index]));
        }
        Ok(Selection { index, point: Point { revision, sequence: 0 }, imprecision: None })
    }

    /// Returns the error for a revision that no chain has.
    pub(super) fn reject_revision<T>(&self, revision: i64) -> Result<T, Error> {
        let begun = || self.heads().filter(|(_, head)| head.origin.revision <= revision);
        let nearest = match begun().next() {
            Some((index, _)) => {
                let end = self.end_of(index)?.state.revision;
                // Take the highest end of all chains, because an earlier chain can end later.
                let intact = begun().filter_map(|(index, _)| self.chains[index].end().ok());
                let last = intact.map(|head| head.state.revision).fold(end, i64::max);
                format!("the last restorable revision before it is {last}")
            }
            None => {
                self.chains[0].head().map_err(|error| self.explain(error, 0))?;
                "it is older than every snapshot".to_owned()
            }
        };
        Err(Error::invalid(
            Diagnostic::new(format!("revision {revision} is not in the backup; {nearest}"))
                .hint(LIST_HINT),
        ))
    }

    fn select_time(&self, time: BackupTime) -> Result<Selection, Error> {
        let begun = || self.heads().filter(|(_, head)| head.origin.time <= time.0);
        let Some((index, head)) = begun().next() else {
            let first = self.chains[0].head().map_err(|error| self.explain(error, 0))?;
            return Err(Error::invalid(
                Diagnostic::new(format!(
                    "{time} is before the backup begins at {}",
                    BackupTime(first.origin.time)
                ))
                .hint(LIST_HINT),
            ));
        };
        let stepped = self.heads().find(|(_, head)| {
            head.origin.reason == reason::CLOCK_STEPPED && head.origin.time <= time.0
        });
        for (older, other) in begun().skip(1).filter(|(_, other)| time.0 <= other.state.time) {
            if other.origin.history != head.origin.history
                || stepped.is_some_and(|(at, _)| older < at)
            {
                // The end shows the user whether that chain's clock was wrong.
                let end = format!(" (which ends at {})", BackupTime(other.state.time));
                return Err(ambiguous(
                    &time.to_string(),
                    &self.chains[older],
                    &end,
                    &self.chains[index],
                ));
            }
        }
        let mut selection = self.time_in(index, time)?;
        // Prefer the previous chain if it is more precise. It kept recording while this chain's
        // snapshot was stored.
        if selection.imprecision.is_some()
            && let Some((older, other)) = begun().nth(1)
            && other.origin.history == head.origin.history
            && other.state.revision >= selection.point.revision
            && let Ok(earlier) = finding(self.time_in(older, time))?
            && (earlier.imprecision.is_none() || earlier.point.revision > selection.point.revision)
        {
            selection = earlier;
        }
        let chain = &self.chains[selection.index];
        let revision = selection.point.revision;
        let end = BackupTime(head.state.time.max(chain.head()?.state.time));
        if time.0 <= end.0 {
            return Ok(selection);
        }
        let problem = match self.chains.get(index + 1) {
            Some(next) if next.follows_pruned => format!("the chains for {time} were pruned"),
            Some(Chain { head: Some(next), .. }) => match next.origin.gap_after(revision) {
                Some([first, last]) => {
                    format!("{time} is in a gap: the backup lacks revisions {first} to {last}")
                }
                None => return Ok(selection),
            },
            Some(_) => return Ok(selection),
            None => {
                let text = format!(
                    "{time} is after the backup ends at {end}; the last restorable revision is \
                     {revision}"
                );
                let hint = "for the latest state, leave out the time";
                return Err(Error::invalid(Diagnostic::new(text).hint(hint)));
            }
        };
        Err(Error::invalid(with_last_restorable(&problem, chain, revision)))
    }

    fn time_in(&self, index: usize, time: BackupTime) -> Result<Selection, Error> {
        let (last, next, sequence) =
            marks_around(&self.chains[index], time).map_err(|error| self.explain(error, index))?;
        let revision = last.revision;
        let seen = BackupTime(last.time);
        let imprecision = match next {
            Some(next) if next.catch_up && next.revision > revision && seen < time => {
                let (first, last) = (revision + 1, next.revision);
                let which = if first == last {
                    format!("whether revision {first} was")
                } else {
                    format!("which of revisions {first} to {last} were")
                };
                Some(format!(
                    "the time is imprecise: the backup was catching up, and cannot tell {which} \
                     written by {time}"
                ))
            }
            Some(_) => None,
            None => {
                self.end_of(index)?;
                Some(format!(
                    "the time is imprecise: the backup has no record from {seen} to {time}"
                ))
            }
        };
        Ok(Selection { index, point: Point { revision, sequence }, imprecision })
    }
}

/// Returns the last mark by `time`, the next confirmed mark, and the last file written by then.
fn marks_around(chain: &Chain, time: BackupTime) -> Result<(Mark, Option<Mark>, u64), Error> {
    let head = chain.head()?;
    let mut low = 0;
    let mut high = head.sequence.saturating_add(1);
    while low < high {
        let middle = low.midpoint(high);
        // Nothing after a damaged file can be restored, so the search continues before it.
        match finding(chain.file(middle))? {
            Ok(file) if file.header.state.confirmed.time < time.0 => low = middle + 1,
            _ => high = middle,
        }
    }
    let mut next = None;
    for sequence in (0..=low).rev() {
        let is_head = sequence > head.sequence;
        let marks = if is_head { head.marks.clone() } else { chain.file(sequence)?.header.marks };
        next = next.or(marks.iter().copied().find(|mark| mark.confirmed && mark.time >= time.0));
        if let Some(last) = marks.iter().rfind(|mark| mark.time <= time.0) {
            let is_whole = !is_head && marks.last() == Some(last);
            return Ok((*last, next, if is_whole { sequence } else { sequence.saturating_sub(1) }));
        }
    }
    Err(Error::damaged(format!("{} has no time for its snapshot", chain.name)))
}

fn ambiguous(target: &str, first: &Chain, detail: &str, second: &Chain) -> Error {
    let cause =
        first.end_problem.as_ref().map(|problem| format!(" ({problem})")).unwrap_or_default();
    Error::ambiguous(
        Diagnostic::new(format!(
            "{target} is ambiguous: it may mean different data in {}{detail}{cause} and {}",
            first.name, second.name
        ))
        .hint("choose one with `ekutl backup restore --chain`, or append /CHAIN to the location"),
    )
}
