//! Shows a situation of the model to the cluster checks.

use std::time::Duration;

use tokio::time::Instant;

use super::{ClusterSurvey, MemberMetrics, Url, cluster_with};
use crate::client::Cause;
use crate::doctor::cluster::{ClusterFinding, integrity, membership, reachability, space};
use crate::doctor::model::{Fault, IN_USE, Run, SIZE, Situation};
use crate::doctor::repair::FreeBytes;

pub(in crate::doctor) fn survey(situation: &Situation) -> ClusterSurvey {
    let letter = |(at, run): (usize, &Run)| match run {
        Run::Answers if at == 0 && matches!(situation.fault, Fault::Diverged | Fault::Ahead) => 'b',
        Run::Answers => 'a',
        Run::Learns => 'L',
        Run::Silent | Run::Down | Run::Unstarted | Run::Removed => '-',
    };
    let letters: String = situation.members.iter().enumerate().map(letter).collect();
    let link = |peer| format!("etcd_network_active_peers{{Remote=\"{peer}\"}} 1\n");
    let page = String::from_iter((1..=letters.len()).map(link)) + "grpc_server_started_total 1\n";
    let mut survey = cluster_with(&letters, || MemberMetrics::new(page.clone(), Instant::now()));
    let first = |wanted| situation.members.iter().position(|run| *run == wanted);
    let leader = match first(Run::Answers).or(first(Run::Silent)) {
        Some(at) if situation.has_quorum() => at as u64 + 1,
        _ => 0,
    };
    for (at, (member, run)) in survey.members.iter_mut().zip(&situation.members).enumerate() {
        member.is_learner = run.is_learner();
        member.has_started = *run != Run::Unstarted;
        member.endpoint = Url::new("http://127.0.0.1:2379");
        if situation.hides_metrics {
            member.metrics = None;
        }
        let Ok(state) = &mut member.state else {
            member.cause =
                Some(if run.is_up() { Cause::Silent(Duration::ZERO) } else { Cause::Refused });
            continue;
        };
        // A learner holds no election, so it keeps naming a dead leader.
        let dead = if *run == Run::Learns && leader == 0 { first(Run::Down) } else { None };
        state.status.leader = dead.map_or(leader, |at| at as u64 + 1);
        if leader == 0 {
            state.peers.read = None;
            state.peers.probe = None;
        }
        state.status.version = format!("3.{}.1", situation.minor(at));
        let oldest = (0..situation.members.len()).map(|at| situation.minor(at)).min();
        state.status.storage_version = format!("3.{}.0", oldest.unwrap());
        state.needs_login = situation.has_password;
        state.free = FreeBytes { data: None, ..situation.free_bytes() };
        [state.status.db_size, state.status.db_size_in_use] = [SIZE, IN_USE].map(u64::cast_signed);
        if situation.fault == Fault::Full {
            state.status.errors.push("alarm:NOSPACE".to_owned());
            state.quota = Some(IN_USE.cast_signed());
        }
    }
    survey.members.retain(|member| situation.members[member.id as usize - 1] != Run::Removed);
    survey
}

/// Runs the checks that print a repair for `fault`.
pub(in crate::doctor) fn findings(survey: &ClusterSurvey, fault: Fault) -> Vec<ClusterFinding> {
    match fault {
        Fault::Full => Vec::from_iter(space::nospace_alarm(survey)),
        Fault::Diverged | Fault::Ahead => vec![integrity::hashes(survey)],
        _ => [reachability::check(survey), vec![membership::quorum(survey)]].concat(),
    }
}
