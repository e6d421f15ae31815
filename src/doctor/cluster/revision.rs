//! Checks that a cluster has the data that a repair should have given it.

use super::checks::Check;
use super::finding::Finding;
use super::survey::{Member, State, Survey};
use crate::doctor::Severity;

/// An empty store passes every other check, but its revision is low.
pub(crate) fn check_revision(survey: &Survey, expected: i64) -> Finding {
    let finding = |severity, message| Finding::new(Check::Revision, severity, message);
    let found = survey.reachable().map(|(_, state)| state.revision()).max().unwrap_or(0);
    if found >= expected {
        return finding(Severity::Ok, format!("{found}, which is at least {expected}"));
    }
    let message = format!("the revision is {found}, but should be at least {expected}");
    finding(Severity::Error, message).hint(
        "etcd does not serve the expected data; stop it before clients write to it, and \
         check its --data-dir and its volume",
    )
}

/// Returns a revision that all of these members have reached, or 0.
pub(super) fn lowest_revision(members: &[&Member]) -> i64 {
    members.iter().filter_map(|it| it.state.as_ref().ok()).map(State::revision).min().unwrap_or(0)
}
