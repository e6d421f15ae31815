//! Checks every kind of repair plan against a small model of a cluster.
//!
//! [`situation`] lists the states, [`doctors`] gets their plans from the real planners, and
//! [`operator`] follows the printed text on a [`cluster`]. No process runs. The rules are:
//!
//! - The operator knows every one of the [`sentences`] and [`commands`].
//! - A cluster keeps its quorum, unless the plan first says that it stops the whole cluster.
//! - A live check precedes the stop of a running voter. The checks decide with the real code.
//! - A step fails only because of another problem, which existed before the plan began. The plan
//!   must state that condition, unless the doctor could not see it.
//! - A command runs on the host that the plan named last.
//! - A backup or a change reaches the examined etcd.
//! - A new member has a version that can join.
//! - After every step, each key is in a member or in a saved file.
//! - After an [`interruption`] at any step, further runs of the doctor finish the repair.
//!
//! Each plan also runs after a [`Surprise`], which it need not have stated.
//!
//! The operator recognizes a sentence by its start. In a step with a command, it reads only the
//! host, the member and a few phrases such as "Skip this".

mod cluster;
mod commands;
mod doctors;
mod interruption;
mod operator;
mod sentences;
mod situation;
mod texts;

use std::collections::BTreeMap;
use std::thread;

use cluster::Cluster;
use operator::{Operator, Outcome, Surprise};
use sentences::{Library, Script};
use situation::{Doctor, Supervisor};
pub(super) use situation::{Fault, IN_USE, Run, SIZE, Situation};

use crate::sweep;

/// A broken rule, and a description of the case.
type Violation = (String, String);

/// Returns the first rule that an option for this situation breaks.
fn find_violation(situation: &Situation, library: &mut Library) -> Result<(), Violation> {
    for (option, script) in library.scripts(situation).iter().enumerate() {
        if !script.plan.has_commands() {
            continue;
        }
        for surprise in Surprise::ALL {
            let Some(cluster) = surprise.prepare(situation, &script.plan) else { continue };
            let mut operator = Operator::new(situation, surprise, cluster);
            match operator.follow(script) {
                Outcome::Broke(rule, step) => {
                    let plan = texts::render(&script.plan);
                    return Err((rule, format!("{situation}, {surprise:?}\nat: {step}\n{plan}")));
                }
                Outcome::Finished if surprise == Surprise::None && script.plan.is_complete => {
                    interruption::check(&operator, option, library)?;
                }
                Outcome::Finished | Outcome::Stopped(_) => {}
            }
        }
    }
    Ok(())
}

fn find_violations(situations: &[Situation]) -> Vec<Violation> {
    let mut library = Library::default();
    let mut found =
        Vec::from_iter(situations.iter().filter_map(|it| find_violation(it, &mut library).err()));
    let unknown = library.unknown_sentences();
    found.extend(unknown.map(|text| (format!("unknown sentence {text:?}"), String::new())));
    found
}

#[test]
fn every_plan_follows_the_rules() {
    const THREADS: usize = 4;
    let situations = sweep::choose(situation::all(), |it| {
        let Situation { doctor, fault, supervisor, upgraded, room, .. } = it;
        let switches = [it.has_password, it.is_clone, it.hides_metrics];
        [
            format!("{doctor:?} {fault:?} {supervisor:?}"),
            format!("{fault:?} {upgraded:?} {room} {switches:?}"),
            format!("{:?}", it.members),
        ]
    });
    let violations: Vec<_> = thread::scope(|scope| {
        let parts = situations.chunks(situations.len().div_ceil(THREADS));
        let threads: Vec<_> =
            parts.map(|part| scope.spawn(move || find_violations(part))).collect();
        threads.into_iter().flat_map(|it| it.join().unwrap()).collect()
    });
    let mut by_rule = BTreeMap::new();
    for (rule, example) in &violations {
        by_rule.entry(rule).or_insert((0, example)).0 += 1;
    }
    let report = by_rule.iter().map(|(rule, (count, it))| format!("{count}: {rule}: {it}"));
    let report = Vec::from_iter(report).join("\n");
    let failed = violations.len();
    assert!(failed == 0, "{failed} of {} situations fail:\n{report}", situations.len());
}

/// Checks that common faults get a plan that finishes. The rules alone would accept a planner that
/// prints no commands.
#[test]
fn ordinary_faults_are_repaired() {
    let mut library = Library::default();
    for (doctor, fault, members) in [
        (Doctor::Cluster, Fault::Outage, "daa"),
        (Doctor::Cluster, Fault::Diverged, "aaa"),
        (Doctor::Cluster, Fault::Full, "aaa"),
        (Doctor::Node, Fault::Damaged, "aaa"),
        (Doctor::Node, Fault::Damaged, "d"),
        (Doctor::Node, Fault::Full, "aaa"),
        (Doctor::Node, Fault::Moved, "daa"),
        (Doctor::Config, Fault::Outage, "add"),
    ] {
        for supervisor in Supervisor::ALL {
            let situation = Situation { supervisor, ..Situation::new(doctor, fault, members) };
            assert_repaired(&situation, &mut library);
        }
    }
    for members in ["a", "aaa"] {
        assert_repaired(&Situation::new(Doctor::Node, Fault::Expired, members), &mut library);
    }
}

fn assert_repaired(situation: &Situation, library: &mut Library) {
    let scripts = library.scripts(situation);
    let is_whole = |it: &&Script| it.plan.is_complete && it.plan.has_commands();
    assert!(scripts.iter().any(|it| is_whole(&it)), "{situation}");
    if !situation.is_possible() {
        return;
    }
    for script in scripts.iter().filter(is_whole) {
        let mut operator = Operator::new(situation, Surprise::None, Cluster::new(situation));
        let outcome = operator.follow(script);
        assert_eq!(outcome, Outcome::Finished, "{situation}\n{}", texts::render(&script.plan));
    }
}

#[test]
fn reworded_instruction_is_unknown() {
    let mut library = Library::default();
    library.read(super::repair::Procedure::new(
        "Stop m1, and whatever restarts it. Shut down m2.",
        [],
    ));
    assert_eq!(Vec::from_iter(library.unknown_sentences()), ["Shut down m2"]);
}
