//! Adds the steps that keep a plan from doing harm, even if the diagnosis is wrong.
//!
//! A plan declares its [`StepEffect`] on each member, and has no steps of its own for these rules:
//!
//! - It has no commands if it would stop a voter that the quorum needs, or fill etcd's disk.
//! - It says first if it stops the whole cluster. Otherwise, a live check precedes the stop of a
//!   running voter.
//! - Before its first effect, it saves every running member that it affects.
//! - Before it replaces a running member, it checks that the others have all of its keys.
//! - It changes the entry of a member only while that member is stopped. `--if-safe` refuses if the
//!   ID is still connected, because that is another process.
//! - Before it changes the data of a member that it has started, it checks who answers.

use super::disk::MAX_COPIES;
use super::{Fix, RepairCommand, RepairMember, RepairPlan, Step, StepKind, backup};
use crate::base::excerpt::Url;
use crate::base::text::shell::quote;

/// Fewer voters than this have no quorum while one is stopped.
const MIN_VOTERS_TO_SPARE_ONE: usize = 3;

/// What the following instructions of a plan do to a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StepEffect {
    /// They stop it together with its whole cluster.
    Stop,
    /// They replace the files of the stopped member with a restored snapshot.
    Restore,
    /// They start it, or the user may restart it.
    Restart,
    /// They restart it while its cluster serves.
    Interrupt,
    /// They clear its alarm. For this effect and the next two, it answers by then.
    Disarm,
    Defragment,
    /// They discard its history, and defragment it.
    Compact,
    /// They change its peer URLs.
    Move,
    /// They remove the member with this ID or name, so it gives up its data.
    Remove(String),
    /// They add it anew, so it gives up its data.
    Join,
}

impl RepairMember {
    pub(crate) fn declare(&self, effect: StepEffect) -> RepairPlan {
        Step::new(StepKind::Effect(effect, Box::new(self.clone())), "", Vec::new()).into()
    }

    /// Returns whether even a healthy cluster has no quorum without this member.
    pub(crate) fn is_always_needed(&self) -> bool {
        !self.identity.is_learner
            && (1..MIN_VOTERS_TO_SPARE_ONE).contains(&self.state.cluster.voters)
    }

    fn is_needed_now(&self) -> bool {
        self.state.cluster.view.is_some_and(|view| view.is_needed)
    }
}

/// Replaces the declarations of `plan` with the steps that they require.
pub(super) fn apply(plan: RepairPlan) -> RepairPlan {
    if let Some(refusal) = effects(&plan).find_map(|(effect, member)| refuse(effect, member)) {
        return refusal;
    }
    let stops_cluster = effects(&plan).any(|(effect, _)| *effect == StepEffect::Stop);
    let mut guards = Guards { stops_cluster, ..Guards::default() };
    let mut result = RepairPlan { is_complete: plan.is_complete, ..RepairPlan::empty() };
    let mut is_prepared = false;
    for (at, part) in plan.steps().enumerate() {
        let StepKind::Effect(effect, member) = &part.kind else {
            debug_assert!(
                is_prepared || !part.fix().is_some_and(Fix::changes_membership),
                "a membership change must declare its effect"
            );
            let stop = guards.late_stop.take().unwrap_or_else(RepairPlan::empty);
            result = result.then(part.clone().into()).then(stop);
            continue;
        };
        if !is_prepared {
            is_prepared = true;
            let backups = save_all(&plan, &result, stops_cluster);
            result = result.then(announce_outage(&plan)).then(make_room(&plan)).then(backups);
        }
        let next = plan.steps().nth(at + 1).and_then(Step::fix);
        result = result.then(guards.before(effect, member, next, next_recipients(&plan, at)));
    }
    result
}

fn effects(plan: &RepairPlan) -> impl Iterator<Item = (&StepEffect, &RepairMember)> {
    plan.steps().filter_map(|part| match &part.kind {
        StepKind::Effect(effect, member) => Some((effect, &**member)),
        _ => None,
    })
}

/// Says what must be true first, if the effect would do harm in the state that the doctor has seen.
fn refuse(effect: &StepEffect, member: &RepairMember) -> Option<RepairPlan> {
    let name = &member.identity.name;
    let (condition, guide) = match effect {
        StepEffect::Defragment | StepEffect::Compact => {
            let shortage = member.state.disk.shortage(name, 1)?;
            (format!("{shortage} Then run the doctor again."), "docs/guides/database-full.md")
        }
        StepEffect::Move if member.is_always_needed() => {
            let text = format!(
                "The other members have no quorum without {name}. Run it at its stored peer URL, \
                 and keep it running for `ekctl member update ID --peer-urls {}`. If the stored \
                 address is gone, rebuild the cluster.",
                quote(&Url::join(&member.identity.peer_urls, ","))
            );
            (text, "docs/guides/lost-quorum.md")
        }
        StepEffect::Interrupt if member.is_always_needed() => return None,
        StepEffect::Interrupt | StepEffect::Move | StepEffect::Remove(_)
            if member.is_needed_now() =>
        {
            let remedy = match member.state.cluster.view {
                Some(view) if view.catching_up_suffices => "Let the other voters catch up",
                _ => "Start, replace or add other voters",
            };
            let text = format!(
                "Do not stop {name}, because the quorum needs it. Save it with `ekctl snapshot \
                 save`. {remedy} until they have a quorum without it, and run the doctor again."
            );
            (text, "docs/guides/replace-member.md")
        }
        _ => return None,
    };
    Some(RepairPlan::refusal(&condition, guide))
}

fn announce_outage(plan: &RepairPlan) -> RepairPlan {
    let stopped_voters = effects(plan)
        .filter(|(effect, member)| **effect == StepEffect::Stop && !member.identity.is_learner)
        .count();
    let is_outage = effects(plan).any(|(effect, member)| match effect {
        StepEffect::Stop => {
            member.state.may_be_up() || member.state.cluster.voters > stopped_voters
        }
        StepEffect::Interrupt => member.is_always_needed(),
        _ => false,
    });
    if is_outage {
        return RepairPlan::note("This stops the whole cluster for a while.");
    }
    let needed =
        effects(plan).find(|(effect, it)| **effect == StepEffect::Restart && it.is_needed_now());
    needed.map_or_else(RepairPlan::empty, |(_, member)| {
        let name = &member.identity.name;
        RepairPlan::note(format!(
            "The quorum needs {name}, so its restart stops the whole cluster."
        ))
    })
}

/// Asks for free space if the disk is known to be short of it. The old files stay, so the new ones
/// need room of their own.
fn make_room(plan: &RepairPlan) -> RepairPlan {
    let shortages = effects(plan).filter_map(|(effect, member)| {
        let copies = match effect {
            StepEffect::Restore => MAX_COPIES,
            StepEffect::Join => 1,
            _ => return None,
        };
        member.state.disk.shortage(&member.identity.name, copies)
    });
    shortages.map(RepairPlan::manual).fold(RepairPlan::empty(), RepairPlan::then)
}

/// Saves the members that the plan may stop, unless the `earlier` steps do.
fn save_all(plan: &RepairPlan, earlier: &RepairPlan, stops_cluster: bool) -> RepairPlan {
    let mut members = Vec::new();
    let mut backups = RepairPlan::empty();
    for (effect, member) in effects(plan) {
        let keeps_running =
            matches!(effect, StepEffect::Disarm | StepEffect::Defragment | StepEffect::Compact);
        if !keeps_running
            && insert(&mut members, member)
            && earlier.steps().filter_map(Step::fix).all(|fix| *fix != member.backup())
        {
            backups = backups.then(backup::save(member, stops_cluster));
        }
    }
    backups
}

/// What the steps so far have done.
#[derive(Default)]
struct Guards<'p> {
    stops_cluster: bool,
    stopped: Vec<&'p RepairMember>,
    compared: Vec<&'p RepairMember>,
    /// A stop that follows the next instruction.
    late_stop: Option<RepairPlan>,
}

impl<'p> Guards<'p> {
    /// Returns the steps before an effect, whose `next` command goes to the members `via`.
    fn before(
        &mut self,
        effect: &StepEffect,
        member: &'p RepairMember,
        next: Option<&Fix>,
        via: &[u64],
    ) -> RepairPlan {
        let id = match member.state.id {
            0 => member.identity.name.clone(),
            id => format!("{id:x}"),
        };
        match effect {
            StepEffect::Restart | StepEffect::Restore => RepairPlan::empty(),
            StepEffect::Stop => {
                insert(&mut self.stopped, member);
                RepairPlan::empty()
            }
            StepEffect::Disarm | StepEffect::Defragment => identify(member),
            StepEffect::Compact => identify(member).then(backup::save_history(member)),
            StepEffect::Interrupt if member.is_always_needed() => RepairPlan::empty(),
            StepEffect::Interrupt => check_quorum(member, &id).via(via),
            StepEffect::Move => check_quorum(member, &id).via(via).then(self.stop(member)),
            StepEffect::Remove(_) if is_removed_first(member, next) => {
                self.late_stop = Some(self.stop(member));
                RepairPlan::empty()
            }
            StepEffect::Remove(selector) => {
                let check = match next {
                    // Check even a member that was down. It may have returned, and this removal
                    // would not refuse.
                    Some(Fix::Remove { if_safe: false, .. }) => can_stop(member, selector),
                    _ => check_quorum(member, selector),
                };
                self.compare(member).then(check).via(via).then(self.stop(member))
            }
            StepEffect::Join => self.compare(member).via(via).then(self.stop(member)),
        }
    }

    fn compare(&mut self, member: &'p RepairMember) -> RepairPlan {
        if insert(&mut self.compared, member) {
            backup::compare(member, self.stops_cluster)
        } else {
            RepairPlan::empty()
        }
    }

    fn stop(&mut self, member: &'p RepairMember) -> RepairPlan {
        if insert(&mut self.stopped, member) && member.site.can_stop_alone() {
            member.site.stop(&member.identity.name).on(member)
        } else {
            RepairPlan::empty()
        }
    }
}

/// Returns whether the plan removes the member before it stops it. For a member that was not seen
/// to run, the removal is the live check. It fails if the member has returned or has been replaced,
/// so the plan then stops nothing.
fn is_removed_first(member: &RepairMember, removal: Option<&Fix>) -> bool {
    matches!(removal, Some(Fix::Remove { if_safe: true, .. })) && !member.state.is_up()
}

/// Checks the quorum again just before the stop, because a voter can fail, or a learner can be
/// promoted, after the diagnosis.
fn check_quorum(member: &RepairMember, selector: &str) -> RepairPlan {
    if member.state.may_be_up() { can_stop(member, selector) } else { RepairPlan::empty() }
}

fn can_stop(member: &RepairMember, selector: &str) -> RepairPlan {
    let text = format!("Check that the others have a quorum without {}.", member.identity.name);
    RepairPlan::ekctl(text, [Fix::CanStop { member: selector.to_owned() }])
}

/// Checks who answers at the address of a member that was down, because another etcd can have taken
/// it.
fn identify(member: &RepairMember) -> RepairPlan {
    let id = member.state.id;
    if id == 0 || member.state.runs() {
        return RepairPlan::empty();
    }
    let text = format!("Check that {} answers, and not another etcd.", member.identity.name);
    RepairPlan::ekctl(text, [Fix::Identify { id }]).via(&[id])
}

/// Returns the members that receive the first `ekctl` command after instruction `at`.
fn next_recipients(plan: &RepairPlan, at: usize) -> &[u64] {
    let mut commands = plan.steps().skip(at).flat_map(|part| &part.commands);
    let found = commands.find_map(|command| match command {
        RepairCommand::Ekctl { via, .. } => Some(via.as_slice()),
        RepairCommand::Shell(_) => None,
    });
    found.unwrap_or_default()
}

/// Adds `member` to a set, and returns whether it is new there.
fn insert<'m>(set: &mut Vec<&'m RepairMember>, member: &'m RepairMember) -> bool {
    if set.contains(&member) {
        return false;
    }
    set.push(member);
    true
}
