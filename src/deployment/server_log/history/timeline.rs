//! The wording of the timeline, and the folding of crash loops.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::deployment::server_log::report::{EventKind, LogEvent};

/// Restarts that are further apart are no loop. The kubelet waits for up to five minutes.
pub(crate) const MAX_LOOP_PERIOD: Duration = Duration::from_secs(15 * 60);

impl EventKind {
    /// Returns the text of a row that has no details.
    pub(crate) fn text(self) -> &'static str {
        match self {
            Self::Started => "started",
            Self::FailedStart => "failed to start",
            Self::Stopped => "stopped",
            Self::Exited => "exited",
            Self::CrashLoop => "restarted",
            Self::ForcedNewCluster => "dropped all other members with --force-new-cluster",
            Self::Election => "won an election",
            Self::Handover => "became leader by a planned handover",
            Self::Leader => "became leader",
            Self::Added => "was added to the cluster",
            Self::AddedLearner => "was added as a learner",
            Self::Promoted => "was promoted to a voter",
            Self::Updated => "got new peer URLs",
            Self::Removed => "was removed from the cluster",
            Self::Defragmented => "was defragmented",
            Self::ReceivedSnapshot => "caught up from the leader's snapshot",
        }
    }
}

/// Returns whether a process began soon after an earlier one, and has the same rows in `events`.
fn is_repetition(events: &[LogEvent], earlier: &[usize], later: &[usize]) -> bool {
    // Ignore the text of an election, whose term differs each time.
    let text = |row: &usize| {
        let event = &events[*row];
        (event.kind != EventKind::Election).then_some(&event.text)
    };
    let period = events[later[0]].span.first.since(events[earlier[0]].span.first);
    earlier.iter().map(text).eq(later.iter().map(text)) && period <= MAX_LOOP_PERIOD
}

/// Folds a member's consecutive processes into one row if each started and ended in the same way.
pub(crate) fn fold_loops(mut events: Vec<LogEvent>) -> Vec<LogEvent> {
    // The rows of each process, by member. A single member also elects itself at each start.
    let mut processes = BTreeMap::<String, Vec<Vec<usize>>>::new();
    for (row, event) in events.iter().enumerate() {
        let own = processes.entry(event.member.clone()).or_default();
        match (event.kind, own.last_mut()) {
            (EventKind::Started | EventKind::FailedStart, _) => own.push(vec![row]),
            (EventKind::Exited | EventKind::Stopped, Some(rows)) => rows.push(row),
            (EventKind::Election, Some(rows)) if rows[0] + 1 == row => rows.push(row),
            _ => {}
        }
    }
    let is_repeated =
        |earlier: &Vec<usize>, later: &Vec<usize>| is_repetition(&events, earlier, later);
    let loops: Vec<_> = processes.values().flat_map(|own| own.chunk_by(is_repeated)).collect();
    for repeats in loops {
        let first = repeats[0][0];
        let rows = repeats.concat();
        let has_failed = events[first].kind == EventKind::FailedStart;
        let min_repeats = if has_failed { 2 } else { 3 };
        if repeats.len() < min_repeats {
            continue;
        }
        let last = rows[rows.len() - 1];
        events[first].span.last = events[last].span.last;
        if matches!(events[last].kind, EventKind::Exited | EventKind::Stopped) {
            let end = format!(", and {}", events[last].text);
            events[first].text += &end;
        }
        if !has_failed {
            events[first].kind = EventKind::CrashLoop;
        }
        // A count of 0 marks a row for removal below.
        rows.iter().for_each(|row| events[*row].span.count = 0);
        events[first].span.count = repeats.len() as u64;
    }
    events.retain(|event| event.span.count > 0);
    events
}
