//! Checks that a cluster has the data that a repair should have given it.

use super::checks::ClusterCheck;
use super::finding::ClusterFinding;
use super::survey::{ClusterSurvey, State, SurveyedMember};
use crate::doctor::DoctorSeverity;

/// Checks that the cluster has reached the revision `expected`. An empty store passes every other
/// check.
pub(crate) fn check_revision(survey: &ClusterSurvey, expected: i64) -> ClusterFinding {
    let finding =
        |severity, message| ClusterFinding::new(ClusterCheck::Revision, severity, message);
    let found = survey.reachable().map(|(_, state)| state.revision()).max().unwrap_or(0);
    if found >= expected {
        return finding(DoctorSeverity::Ok, format!("{found}, which is at least {expected}"));
    }
    let message = format!("the revision is {found}, but should be at least {expected}");
    finding(DoctorSeverity::Error, message).hint(
        "etcd does not serve the expected data; stop it before clients write to it, and \
         check its --data-dir and its volume",
    )
}

/// Returns a revision that all of these members have reached, or 0.
pub(super) fn lowest_revision(members: &[&SurveyedMember]) -> i64 {
    members.iter().filter_map(|it| it.state.as_ref().ok()).map(State::revision).min().unwrap_or(0)
}
