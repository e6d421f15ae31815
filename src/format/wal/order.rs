//! Checks raft's ordering rules: terms and commit indexes never decrease, and a member votes once
//! per term.
//!
//! ```text
//!  written, as index/term   7/2  8/2  9/3  8/4  9/4    8/4 overwrites 8/2 and 9/3
//!  live (not overwritten)   7/2  8/4  9/4
//!  `Order::runs`            (7, 2)  (8, 4)             term 2 from index 7, term 4 from index 8
//! ```
//!
//! etcd does not check these rules at startup. A member that breaks them contradicts what it told
//! its peers.

use crate::pb::raftpb::HardState;

use super::check::Fault;
use super::log::Start;
use super::payload::{Entry, SnapshotRecord};

/// The terms and the hard state seen so far.
#[derive(Debug, Default)]
pub(super) struct Order {
    /// The first index and the term of each run of consecutive live entries with the same term.
    runs: Vec<(u64, u64)>,
    /// The indexes of the first and last live entry.
    bounds: Option<(u64, u64)>,
    state: Option<HardState>,
}

impl Order {
    /// Checks the next entry. `follows` is false if records may have been lost before it.
    pub(super) fn entry(&mut self, entry: &Entry<'_>, follows: bool) -> Option<Fault> {
        let (index, term) = (entry.index, entry.term);
        let mut fault = None;
        match self.bounds {
            Some((first, last)) if last.checked_add(1) == Some(index) => {
                let before = self.term_of(last).unwrap_or(0);
                if term < before && follows {
                    fault = Some(Fault::EntryTerm { entry: index, term, before });
                }
                self.bounds = Some((first, index));
            }
            Some((first, last)) if (first..=last).contains(&index) => {
                while self.runs.last().is_some_and(|(from, _)| *from >= index) {
                    self.runs.pop();
                }
                self.bounds = Some((first, index));
            }
            // This is the first entry, or it follows a gap.
            _ => {
                self.runs.clear();
                self.bounds = Some((index, index));
            }
        }
        if self.runs.last().is_none_or(|(_, last)| *last != term) {
            self.runs.push((index, term));
        }
        fault
    }

    /// Forgets the earlier entries. Call this after an entry that cannot be trusted.
    pub(super) fn reset(&mut self) {
        self.runs.clear();
        self.bounds = None;
    }

    /// Continues from a snapshot that was received from a leader.
    pub(super) fn continue_from(&mut self, start: Start) {
        self.runs = vec![(start.index, start.term)];
        self.bounds = Some((start.index, start.index));
    }

    /// Returns the term of a live entry.
    fn term_of(&self, index: u64) -> Option<u64> {
        let (first, last) = self.bounds?;
        if !(first..=last).contains(&index) {
            return None;
        }
        let run = self.runs.partition_point(|(from, _)| *from <= index).checked_sub(1)?;
        self.runs.get(run).map(|(_, term)| *term)
    }

    pub(super) fn state(&mut self, state: HardState) -> Vec<Fault> {
        let Some(before) = self.state.replace(state) else { return Vec::new() };
        let mut faults = Vec::new();
        for (what, before, found) in
            [("term", before.term(), state.term()), ("commit", before.commit(), state.commit())]
        {
            if found < before {
                faults.push(Fault::Back { what, before, found });
            }
        }
        let votes = (before.vote(), state.vote());
        if before.term() == state.term() && votes.0 != votes.1 && votes.0 != 0 {
            faults.push(Fault::Votes { term: state.term(), votes: [votes.0, votes.1] });
        }
        faults
    }

    /// Compares a snapshot record's term with the entry at its index, if the log has that entry.
    ///
    /// The snapshot's term may be higher if the entry is uncommitted, because a leader's snapshot
    /// can replace an entry of an older term.
    pub(super) fn snapshot(&self, record: &SnapshotRecord) -> Option<Fault> {
        let entry = self.term_of(record.index)?;
        let (index, term) = (record.index, record.term);
        let committed = self.state.is_some_and(|state| index <= state.commit());
        let mismatch = if committed { entry != term } else { entry > term };
        mismatch.then_some(Fault::SnapshotTerm { index, term, entry })
    }
}

#[cfg(test)]
mod tests {
    use super::super::payload::EntryKind;
    use super::*;

    fn entry(index: u64, term: u64) -> Entry<'static> {
        Entry { kind: EntryKind::Normal, term, index, data: None }
    }

    fn state(term: u64, vote: u64, commit: u64) -> HardState {
        HardState { term: Some(term), vote: Some(vote), commit: Some(commit) }
    }

    #[test]
    fn term_may_decrease_only_when_an_entry_is_overwritten() {
        let mut order = Order::default();
        for (index, term) in [(7, 2), (8, 2), (9, 4), (9, 3), (10, 3)] {
            assert_eq!(order.entry(&entry(index, term), true), None, "{index}");
        }
        assert_eq!(order.term_of(8), Some(2));
        assert_eq!(order.term_of(9), Some(3));
        assert_eq!((order.term_of(6), order.term_of(11)), (None, None));
        let fault = Fault::EntryTerm { entry: 11, term: 2, before: 3 };
        assert_eq!(order.entry(&entry(11, 2), true), Some(fault));
        assert_eq!(order.entry(&entry(12, 1), false), None, "records were lost before it");
    }

    #[test]
    fn hard_state_never_decreases_and_has_one_vote_per_term() {
        let mut order = Order::default();
        assert_eq!(order.state(state(2, 0, 3)), []);
        assert_eq!(order.state(state(2, 7, 3)), [], "the vote of this term");
        assert_eq!(order.state(state(3, 8, 4)), [], "another term, another vote");
        let votes = Fault::Votes { term: 3, votes: [8, 9] };
        assert_eq!(order.state(state(3, 9, 4)), [votes]);
        let term = Fault::Back { what: "term", before: 3, found: 2 };
        let commit = Fault::Back { what: "commit", before: 4, found: 1 };
        assert_eq!(order.state(state(2, 9, 1)), [term, commit]);
    }

    #[test]
    fn snapshot_record_must_match_the_term_of_a_committed_entry() {
        let mut order = Order::default();
        let record = |index, term| SnapshotRecord { index, term, conf_state: None };
        assert_eq!(order.entry(&entry(7, 2), true), None);
        assert_eq!(order.snapshot(&record(7, 2)), None);
        assert_eq!(order.snapshot(&record(6, 9)), None, "entry 6 is not in the log");
        let fault = |term| Some(Fault::SnapshotTerm { index: 7, term, entry: 2 });
        assert_eq!(order.snapshot(&record(7, 1)), fault(1));
        assert_eq!(order.snapshot(&record(7, 3)), None, "a leader's snapshot replaces entry 7");
        assert_eq!(order.state(state(3, 0, 7)), []);
        assert_eq!(order.snapshot(&record(7, 3)), fault(3), "entry 7 was committed");
    }
}
