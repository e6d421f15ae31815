//! Orders the data directories of one cluster, from the best one to keep to the worst.

use std::cmp::Reverse;

use super::comparison::{MemberReport, State};
use super::subject::ExaminedInput;

pub(super) struct Ranked<'s, 'i> {
    pub(super) subject: &'s ExaminedInput<'i>,
    pub(super) report: MemberReport,
    pub(super) log: Completeness,
}

/// How complete a log is. The fields are compared in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Completeness {
    /// The last entry that is known to be committed somewhere, and that this log can hold.
    committed: u64,
    /// Among logs that hold all committed entries, raft's election rule decides.
    last_term: u64,
    last_index: u64,
}

/// Returns the members in order. `reports` has one entry for each of the `subjects`.
pub(super) fn rank<'s, 'i>(
    subjects: &'s [ExaminedInput<'i>],
    reports: &[MemberReport],
) -> Vec<Ranked<'s, 'i>> {
    let committed = reports.iter().map(|report| report.committed).max().unwrap_or(0);
    let mut ranked = Vec::new();
    for (subject, report) in subjects.iter().zip(reports) {
        let log = completeness(report, reports, committed);
        ranked.push(Ranked { subject, report: report.clone(), log });
    }
    ranked.sort_by_key(|member| {
        let state = member.report.state;
        // Rank by the fault of the data, then by the log, and then by any obstacle to a start. A
        // newer log does not make up for wrong data.
        let needs_attention = state != State::Sound;
        (data_fault(state), Reverse(member.log), needs_attention, Reverse(member.report.revision))
    });
    ranked
}

/// Grades a fault of the data. Damaged data can be salvaged, but diverged data is wrong.
fn data_fault(state: State) -> u8 {
    match state {
        State::Sound | State::Blocked | State::Outdated | State::Removed | State::Unreadable => 0,
        State::Damaged => 1,
        State::Diverged => 2,
        State::Empty => 3,
    }
}

/// Measures the log of `member`. `committed` is the highest commit index of `all` members.
fn completeness(member: &MemberReport, all: &[MemberReport], committed: u64) -> Completeness {
    // Count no entry past the end of a log from a later term. That log has replaced this one's
    // uncommitted entries from there on.
    let mut limit = committed;
    for other in all {
        if other.state != State::Empty && other.last_term > member.last_term {
            limit = limit.min(other.last_index);
        }
    }
    Completeness {
        committed: member.last_index.min(limit.max(member.committed)),
        last_term: member.last_term,
        last_index: member.last_index,
    }
}
