//! Finds the leader of each term, and how it came to lead.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::deployment::server_log::Time;
use crate::deployment::server_log::attribute::roster::Roster;
use crate::deployment::server_log::collect::fact::Sighting;
use crate::deployment::server_log::report::{Event, EventKind, Id, Leader, LeaderChange, Span};

/// A transfer or a timeout explains only a change that is this close to it.
const MAX_DELAY: Duration = Duration::from_secs(10);

#[derive(Debug)]
struct Term {
    sighting: Sighting,
    span: Span,
    /// A member that was already serving saw the change.
    interrupted: bool,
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

    pub(crate) fn add(&mut self, sighting: Sighting, span: &Span, is_starting: bool) {
        let key = (sighting.term, sighting.id);
        if let Some(term) = self.index.get(&key).map(|index| &mut self.terms[*index]) {
            let is_same_second = span.first.is_in_second_of(term.span.first);
            if !(sighting.is_win && term.sighting.is_win) || is_same_second {
                // A coarse time is a lower bound, so the latest one is the best.
                if sighting.is_win {
                    term.span = span.clone();
                } else if sighting.is_coarse && is_same_second {
                    (term.span.first, term.span.last) = (span.first, span.first);
                }
                term.sighting.is_win |= sighting.is_win;
                term.interrupted |= !is_starting && span.first.since(term.span.first) < MAX_DELAY;
                return;
            }
            self.was_reset = true;
        }
        self.index.insert(key, self.terms.len());
        self.terms.push(Term { sighting, span: span.clone(), interrupted: !is_starting });
    }

    fn has_cause(&self, term: &Term, target: Option<u64>) -> bool {
        let time = term.span.first;
        self.causes.get(&(term.sighting.term.wrapping_sub(1), target)).is_some_and(|times| {
            let first = times.partition_point(|cause| time.since(*cause) > MAX_DELAY);
            times.get(first).is_some_and(|cause| cause.since(time) <= MAX_DELAY)
        })
    }

    /// Returns each leader with its row of the timeline.
    pub(crate) fn finish(mut self, roster: &Roster) -> Vec<(Leader, Event)> {
        // Terms are more reliable than the clocks of different hosts.
        if !self.was_reset {
            self.terms.sort_by_key(|term| term.sighting.term);
        }
        let mut previous = 0;
        let describe = |each: &Term| {
            let Sighting { term, id, .. } = each.sighting;
            let (change, kind) = match (self.has_cause(each, None), each.interrupted) {
                _ if self.has_cause(each, Some(id)) => {
                    (LeaderChange::Handover, EventKind::Handover)
                }
                (true, true) => (LeaderChange::Election, EventKind::Election),
                (true, false) => (LeaderChange::Startup, EventKind::Election),
                (false, true) => (LeaderChange::Unknown, EventKind::Leader),
                (false, false) => (LeaderChange::Startup, EventKind::Leader),
            };
            let was_found = kind == EventKind::Leader && !each.interrupted;
            let text = if was_found { "was the leader" } else { kind.text() };
            let is_reset = std::mem::replace(&mut previous, term) >= term && self.was_reset;
            let reset = if is_reset { "; the terms began again, as after a restore" } else { "" };
            let (name, span) = (roster.name(id), each.span.clone());
            let leader = Leader { term, id: Id(id), name: name.clone(), time: span.first, change };
            (
                leader,
                Event { kind, member: name, text: format!("{text} (term {term}){reset}"), span },
            )
        };
        self.terms.iter().map(describe).collect()
    }
}
