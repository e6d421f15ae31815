//! Interrupts a plan after each step, and follows further runs of the doctor.

use std::rc::Rc;

use super::cluster::{Cluster, Files, ModelMember};
use super::operator::{Operator, Outcome, Surprise};
use super::sentences::{Fact, Library, Script};
use super::situation::{Doctor, Fault, ROOMS, Run, Situation, Supervisor};
use super::{Violation, doctors, texts};

/// The limit on further runs of the doctor. A rebuild of five members can need one run to start a
/// member, one to promote it, and one for each of the others.
const MAX_RUNS: usize = 8;

/// Interrupts a plan after each step, and checks that further runs finish the repair. `first` has
/// followed the whole plan, which has the index `option`.
pub(super) fn check(
    first: &Operator<'_>,
    option: usize,
    library: &mut Library,
) -> Result<(), Violation> {
    let situation = first.situation;
    // Skip these situations. Little room and a clone only add words to a plan, and the small
    // clusters already cover a password.
    let is_large = situation.members.len() > 3;
    if situation.room != ROOMS[0] || situation.is_clone || (situation.has_password && is_large) {
        return Ok(());
    }
    for (state, step) in &first.trail {
        let mut cluster = state.clone();
        let mut runs = Vec::new();
        if let Err(rule) = resume(first, option, &mut cluster, &mut runs, library) {
            let plans = runs.iter().take(3).map(|(seen, scripts, at): &Advice| {
                format!("# {seen}\n{}", texts::render(&scripts[*at].plan))
            });
            let case = format!("{situation}\nafter: {step}\n{}", String::from_iter(plans));
            return Err((format!("after an interruption, {:?}: {rule}", situation.fault), case));
        }
    }
    Ok(())
}

/// What a doctor has seen, its options, and the one that the operator takes.
type Advice = (Situation, Rc<[Script]>, usize);

fn resume(
    first: &Operator<'_>,
    option: usize,
    cluster: &mut Cluster,
    runs: &mut Vec<Advice>,
    library: &mut Library,
) -> Result<(), String> {
    for _ in 0..MAX_RUNS {
        cluster.room = ROOMS[0];
        // Start a stopped m1 that has no fault, as a user does when the doctor says "would start".
        let own = &cluster.members[0];
        if first.situation.doctor != Doctor::Cluster
            && cluster.fault.is_none()
            && own.files == Files::Sound
        {
            cluster.start(0).map_err(|failure| format!("{failure:?}"))?;
        }
        if is_as_good(cluster, &first.cluster) {
            return Ok(());
        }
        let advice = advise(first.situation, option, cluster, library);
        let (seen, scripts, at) = advice.ok_or("the doctor has no advice")?;
        runs.push((seen.clone(), Rc::clone(&scripts), at));
        let mut operator = Operator::new(&seen, Surprise::None, cluster.clone());
        if let Outcome::Broke(rule, _) = operator.follow(&scripts[at]) {
            return Err(rule);
        }
        let needs_every_voter = operator.knows(Fact::NeedsEveryVoter);
        *cluster = operator.cluster;
        // If the plan needs every voter, start those that the first plan had left down.
        if needs_every_voter {
            let mut all = 0..cluster.members.len();
            all.try_for_each(|at| cluster.bring_back(at)).map_err(|it| format!("{it:?}"))?;
        }
    }
    Err("the advice does not finish the repair".to_owned())
}

/// Returns whether `cluster` is healthy, and tolerates as many failures as `goal`.
fn is_as_good(cluster: &Cluster, goal: &Cluster) -> bool {
    let tolerance = |cluster: &Cluster| cluster.voters().saturating_sub(1) / 2;
    let is_sound = cluster.fault.is_none() || !cluster.members[0].is_listed;
    is_sound
        && cluster.members.iter().all(|it| it.answers() || !it.is_listed)
        && tolerance(cluster) >= tolerance(goal)
}

/// Runs the same doctor again. Once m1 is repaired, this runs `ekctl doctor` instead, to which the
/// other doctors then refer.
fn advise(
    first: &Situation,
    option: usize,
    cluster: &Cluster,
    library: &mut Library,
) -> Option<Advice> {
    let mut seen = Situation {
        members: cluster.members.iter().map(ModelMember::run).collect(),
        ..first.clone()
    };
    if let Some(at) = cluster.members.iter().position(|it| it.is_rejected) {
        let scripts = Rc::from([library.read(doctors::after_rejection(first, at))]);
        return Some((Situation { doctor: Doctor::Node, ..seen }, scripts, 0));
    }
    let own = &cluster.members[0];
    // Hide the supervisor of a parked manifest. The real plan looks for such manifests on the disk,
    // so an integration test covers it.
    if own.settings.is_parked {
        seen.supervisor = Supervisor::Unknown;
    }
    let is_empty = own.files == Files::Empty;
    if first.doctor != Doctor::Cluster
        && let Some(fault) = cluster.fault.or(is_empty.then_some(Fault::Emptied))
    {
        // Show a member that does not run in its original role, because the files still have the
        // old membership.
        for (run, before) in seen.members.iter_mut().zip(&first.members) {
            if !run.is_up() {
                *run = if before.is_learner() { Run::Unstarted } else { Run::Down };
            }
        }
        // Give the doctor the settings. With only an empty directory, it can do no more than name
        // the guide.
        if fault == Fault::Emptied && seen.doctor == Doctor::Files {
            seen.doctor = Doctor::Config;
        }
        seen.fault = fault;
        let scripts = library.scripts(&seen);
        let at = option.min(scripts.len().checked_sub(1)?);
        return Some((seen, scripts, at));
    }
    seen.doctor = Doctor::Cluster;
    seen.fault = cluster.fault.filter(|it| own.runs || *it == Fault::Full).unwrap_or(Fault::Outage);
    let mut scripts = library.scripts(&seen);
    if scripts.is_empty() && cluster.is_restored {
        let listed = (0..cluster.members.len()).filter(|at| cluster.members[*at].is_listed);
        let warning = doctors::after_restore(first, &Vec::from_iter(listed))?;
        scripts = Rc::from([library.read(warning)]);
    }
    // Take the first plan with commands, because it covers all members that are down.
    let at = scripts.iter().position(|it| it.plan.has_commands()).unwrap_or(0);
    (!scripts.is_empty()).then_some((seen, scripts, at))
}
