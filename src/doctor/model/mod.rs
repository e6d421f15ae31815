//! Checks every kind of repair plan against a small model of a cluster.
//!
//! [`situation`] lists the states, [`doctors`] gets their plans from the real planners, and
//! [`operator`] follows the printed text on a [`cluster`]. No process runs. The rules are:
//!
//! - A cluster keeps its quorum, unless the plan first says that it stops the whole cluster.
//! - A live check precedes the stop of a running voter.
//! - A step fails only if it is a check, or if a condition that the plan has stated is false.
//! - A backup or a change reaches the examined etcd.
//! - After every step, each key is in a member or in a saved file.
//!
//! Each plan also runs after a [`Surprise`]. Any step may then fail, but none may do harm.

mod cluster;
mod doctors;
mod operator;
mod situation;
mod texts;

use std::collections::BTreeMap;
use std::thread;

use operator::{Outcome, Surprise, follow};
use situation::{Doctor, Supervisor};
pub(super) use situation::{Fault, IN_USE, Run, SIZE, Situation};

/// Returns the first rule that a plan breaks, and a description of the case.
fn find_violation(situation: &Situation) -> Option<(String, String)> {
    for plan in doctors::plans(situation) {
        for surprise in Surprise::ALL {
            if let Outcome::Broke(rule, step) = follow(situation, &plan, surprise) {
                let plan = texts::render(&plan);
                return Some((rule, format!("{situation}, {surprise:?}\nat: {step}\n{plan}")));
            }
        }
    }
    None
}

#[test]
fn every_plan_follows_the_rules() {
    const THREADS: usize = 4;
    let situations = situation::all();
    let violations: Vec<_> = thread::scope(|scope| {
        let check = |part: &[Situation]| Vec::from_iter(part.iter().filter_map(find_violation));
        let parts = situations.chunks(situations.len().div_ceil(THREADS));
        let threads: Vec<_> = parts.map(|part| scope.spawn(move || check(part))).collect();
        threads.into_iter().flat_map(|it| it.join().unwrap()).collect()
    });
    let mut by_rule = BTreeMap::new();
    for (rule, example) in &violations {
        by_rule.entry(rule).or_insert((0, example)).0 += 1;
    }
    let report = by_rule.iter().map(|(rule, (count, it))| format!("{count}: {rule}: {it}"));
    let (failed, report) = (violations.len(), Vec::from_iter(report).join("\n"));
    assert!(failed == 0, "{failed} of {} situations fail:\n{report}", situations.len());
}

/// A planner that printed no commands would follow every rule.
#[test]
fn ordinary_faults_are_repaired() {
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
            let mut plans = doctors::plans(&situation);
            plans.retain(|plan| plan.is_complete && plan.has_commands());
            assert!(!plans.is_empty(), "{situation}");
            for plan in plans.iter().filter(|_| situation.is_possible()) {
                let outcome = follow(&situation, plan, Surprise::None);
                assert_eq!(outcome, Outcome::Finished, "{situation}\n{}", texts::render(plan));
            }
        }
    }
}
