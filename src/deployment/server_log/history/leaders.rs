//! Finds the leader of each term, and how it came to lead.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::deployment::server_log::Time;
use crate::deployment::server_log::attribute::roster::LogRoster;
use crate::deployment::server_log::collect::fact::Sighting;
use crate::deployment::server_log::report::{
    EventKind, Id, Leader, LeaderChange, LogEvent, LogSpan,
};

/// A transfer or a timeout explains only a change that is this close to it.
const MAX_DELAY: Duration = Duration::from_secs(10);

/// What the logs say about one leader in one term.
#[derive(Debug)]
struct Term {
    sighting: Sighting,
    span: LogSpan,
    /// A member that was already serving saw the change.
    interrupted: bool,
}

impl Term {
    /// Returns whether the leader wins this term for a second time, and not in a repeated record.
    fn is_won_again(&self, sighting: Sighting, span: &LogSpan) -> bool {
        self.sighting.is_win && sighting.is_win && !span.first.is_in_second_of(self.span.first)
    }

    /// Adds another sighting of the same leader in the same term.
    fn merge(&mut self, sighting: Sighting, span: &LogSpan, is_starting: bool) {
        if sighting.is_win {
            self.sighting.is_win = true;
            self.span = span.clone();
        } else if sighting.is_coarse && span.first.is_in_second_of(self.span.first) {
            // A coarse time is a lower bound, so the latest one is the best.
            self.span.first = span.first;
            self.span.last = span.first;
        }
        if !is_starting && span.first.since(self.span.first) < MAX_DELAY {
            self.interrupted = true;
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Leaders {
    terms: Vec<Term>,
    /// The position in `terms`, by term and leader.
    index: BTreeMap<(u64, u64), usize>,
    /// The times of transfers by term and target, and those of timeouts by term.
    causes: BTreeMap<(u64, Option<u64>), Vec<Time>>,
    /// The terms started again, as they do after a restore.
    pub(crate) was_reset: bool,
}

impl Leaders {
    /// Notes a transfer to `target`, or a timeout if there is no target.
    pub(crate) fn add_cause(&mut self, term: u64, target: Option<u64>, time: Time) {
        self.causes.entry((term, target)).or_default().push(time);
    }

    /// Notes that a member saw a leader. `is_starting` means that the member was not yet serving.
    pub(crate) fn add(&mut self, sighting: Sighting, span: &LogSpan, is_starting: bool) {
        let key = (sighting.term, sighting.id);
        if let Some(&position) = self.index.get(&key) {
            let known = &mut self.terms[position];
            if !known.is_won_again(sighting, span) {
                known.merge(sighting, span, is_starting);
                return;
            }
            self.was_reset = true;
        }
        self.index.insert(key, self.terms.len());
        self.terms.push(Term { sighting, span: span.clone(), interrupted: !is_starting });
    }

    /// Returns whether `term` follows a transfer to `target`, or a timeout if there is no target.
    fn has_cause(&self, term: &Term, target: Option<u64>) -> bool {
        let previous_term = term.sighting.term.wrapping_sub(1);
        let Some(causes) = self.causes.get(&(previous_term, target)) else { return false };
        let began = term.span.first;
        // Skip the causes that are too early, and check that the next one is not too late.
        let too_early = causes.partition_point(|cause| began.since(*cause) > MAX_DELAY);
        causes.get(too_early).is_some_and(|cause| cause.since(began) <= MAX_DELAY)
    }

    /// Returns how the leader of `term` came to lead, and the kind of its row in the timeline.
    fn classify(&self, term: &Term) -> (LeaderChange, EventKind) {
        if self.has_cause(term, Some(term.sighting.id)) {
            return (LeaderChange::Handover, EventKind::Handover);
        }
        let follows_timeout = self.has_cause(term, None);
        let change = if !term.interrupted {
            LeaderChange::Startup
        } else if follows_timeout {
            LeaderChange::Election
        } else {
            LeaderChange::Unknown
        };
        let kind = if follows_timeout { EventKind::Election } else { EventKind::Leader };
        (change, kind)
    }

    /// Returns each leader with its row of the timeline.
    pub(crate) fn finish(mut self, roster: &LogRoster) -> Vec<(Leader, LogEvent)> {
        // Sort by term, because terms are more reliable than the clocks of different hosts.
        if !self.was_reset {
            self.terms.sort_by_key(|term| term.sighting.term);
        }
        let mut rows = Vec::new();
        let mut previous_number = 0;
        for term in &self.terms {
            let Sighting { term: number, id, .. } = term.sighting;
            let (change, kind) = self.classify(term);
            let was_found_at_start = kind == EventKind::Leader && !term.interrupted;
            let action = if was_found_at_start { "was the leader" } else { kind.text() };
            let mut text = format!("{action} (term {number})");
            if self.was_reset && number <= previous_number {
                text += "; the terms began again, as after a restore";
            }
            previous_number = number;

            let name = roster.name(id);
            let time = term.span.first;
            let leader = Leader { term: number, id: Id(id), name: name.clone(), time, change };
            let event = LogEvent { kind, member: name, text, span: term.span.clone() };
            rows.push((leader, event));
        }
        rows
    }
}
