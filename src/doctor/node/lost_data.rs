//! Reports a member that started without its earlier data, and formed an empty cluster.

use std::time::{Duration, UNIX_EPOCH};

use super::findings::Findings;
use super::log::{Log, on};
use super::member::ExaminedMember;
use crate::base::causes::CauseId;
use crate::deployment::server_log::{LogProblem, Time};
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;
use crate::format::data_dir::layout;

/// A cluster that has run for longer was probably emptied on purpose, so it gets only a warning.
const MAX_FAULT_AGE: Duration = Duration::from_secs(24 * 3600);

pub(super) fn check(member: &ExaminedMember<'_>, log: &Log<'_>, found: &mut Findings) {
    let Some(problem) = log.unended().find(|it| it.kind == CauseId::EmptyCluster) else {
        return check_only_member(member, log, found);
    };
    let place = found.cite(problem);
    // Leave it to these faults, whose repair takes the data from the other members.
    let has_peers_with_data =
        found.has(CauseId::ClusterIdMismatch) || found.has(CauseId::SplitCluster);
    if has_peers_with_data || !has_data_of_that_start(member, problem) {
        return;
    }
    let text = format!("{} {place}", describe(member, problem.span.last));
    if log.age(problem.span.last) <= MAX_FAULT_AGE {
        let repair = Procedure::new(problem.next_step, []).complete();
        found.fault(problem.kind, StartForecast::Starts, text, repair);
    } else {
        found.warnings.push(text);
    }
}

fn describe(member: &ExaminedMember<'_>, time: Time) -> String {
    format!(
        "{} started without its earlier data{}, and created a new, empty cluster",
        member.name,
        on(time)
    )
}

/// Returns whether the member still has the data that the logged start created. The log does not
/// show a later restore, or that the old directory is back.
fn has_data_of_that_start(member: &ExaminedMember<'_>, problem: &LogProblem) -> bool {
    let Some(data) = member.data() else { return !member.is_empty && problem.since_last_start };
    let created = || {
        let modified = member.data_dir?.join(layout::MEMBER).metadata().ok()?.modified().ok()?;
        Time::from_seconds(modified.duration_since(UNIX_EPOCH).ok()?.as_secs_f64())
    };
    // Trust the log for a running member, and for a copy, whose file times say nothing.
    let is_same_process = problem.since_last_start && (member.is_running() || member.may_be_copy());
    let was_created_then =
        || created().is_some_and(|time| (problem.span.first..=problem.span.last).contains(&time));
    data.wal.is_full_history && (is_same_process || was_created_then())
}

/// Warns about a sole member that lost its data in a start with other settings, such as another
/// `--data-dir`. A member with peers is exempt, because it can get its data back from them.
fn check_only_member(member: &ExaminedMember<'_>, log: &Log<'_>, found: &mut Findings) {
    if let Some(time) = log.member.last_start.as_ref().and_then(|start| start.lost_data)
        && member.data().is_some_and(|data| data.wal.is_full_history)
        && !member.has_peers()
    {
        found.warnings.push(format!(
            "{}; unless you intended that, check --data-dir and its volume",
            describe(member, time)
        ));
    }
}
