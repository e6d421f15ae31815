//! Adds the steps that keep a plan from doing harm, even if the diagnosis is wrong.
//!
//! A plan declares its [`Effect`] on each member, and has no steps of its own for these rules:
//!
//! - Before its first effect, it saves every running member that it affects.
//! - Before it replaces a running member, it checks that the others have all of its keys.
//! - Before it changes a member's entry in the cluster, it stops that member. `--if-safe` then
//!   refuses if the ID is still connected, because that is another process.

use std::path::PathBuf;

use super::{Command, Fix, Kind, Member, Plan, Presence, unused};
use crate::shell::quote_path;

/// What the following instructions of a plan do to a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Effect {
    /// They stop it, and leave it stopped.
    Stop,
    /// They may restart it.
    Restart,
    /// They discard its history. It answers by then, even if the plan had to start it.
    Compact,
    /// They change its peer URLs.
    Move,
    /// They remove it or add it anew, so it gives up its data.
    Replace,
}

impl Member {
    pub(crate) fn declare(&self, effect: Effect) -> Plan {
        Plan { kind: Kind::Effect(effect, Box::new(self.clone())), ..Plan::empty() }
    }
}

/// Replaces the declarations of `plan` with the steps that they require.
pub(super) fn apply(plan: Plan) -> Plan {
    let mut result = Plan { is_complete: plan.is_complete, ..Plan::empty() };
    let mut unsaved = affected(&plan);
    let (mut stopped, mut compared) = (Vec::new(), Vec::new());
    for (at, part) in plan.parts().enumerate() {
        let Kind::Effect(effect, member) = &part.kind else {
            debug_assert!(
                !stopped.is_empty() || !part.fix().is_some_and(Fix::changes_membership),
                "a membership change must declare its effect"
            );
            result = result.then(part.alone());
            continue;
        };
        unsaved.retain(|it| !result.parts().any(|part| part.fix() == Some(&it.backup())));
        result = result.then(save(&std::mem::take(&mut unsaved)));
        if *effect == Effect::Replace && member.process.runs() && insert(&mut compared, member) {
            let check = find_missing_keys(member, member.backup_file());
            result = result.then(check.via(next_recipients(&plan, at)));
        }
        match effect {
            Effect::Compact if !member.process.runs() => {
                let mut started = member.clone();
                started.process.presence = Presence::Answers;
                result = result.then(identify(member)).then(save(&[&started]));
            }
            Effect::Compact | Effect::Restart => {}
            Effect::Stop => _ = insert(&mut stopped, member),
            Effect::Move | Effect::Replace => {
                if insert(&mut stopped, member) && member.site.can_stop_alone() {
                    result = result.then(member.site.stop(&member.identity.name));
                }
            }
        }
    }
    result
}

/// Returns the members that receive the first `ekctl` command after instruction `at`.
fn next_recipients(plan: &Plan, at: usize) -> &[u64] {
    let mut commands = plan.parts().skip(at).flat_map(|part| &part.commands);
    let found = commands.find_map(|command| match command {
        Command::Ekctl { via, .. } => Some(via.as_slice()),
        Command::Shell(_) => None,
    });
    found.unwrap_or_default()
}

fn affected(plan: &Plan) -> Vec<&Member> {
    let mut members = Vec::new();
    for part in plan.parts() {
        if let Kind::Effect(_, member) = &part.kind {
            insert(&mut members, member);
        }
    }
    members
}

/// Adds `member` to a set, and returns whether it is new there.
fn insert<'m>(set: &mut Vec<&'m Member>, member: &'m Member) -> bool {
    let is_new = !set.contains(&member);
    set.extend(is_new.then_some(member));
    is_new
}

/// Another etcd can have taken the address of a member that was down.
pub(super) fn identify(member: &Member) -> Plan {
    let text = format!("Check that {} answers, and not another etcd.", member.identity.name);
    match member.process.id {
        0 => Plan::empty(),
        id => Plan::ekctl(text, [Fix::Identify { id }]).via(&[id]),
    }
}

/// An export needs a quorum. Without one, nothing changes the database, so a copy is consistent.
fn copy_open_file(member: &Member) -> Plan {
    let file = member.process.open_file.as_ref().filter(|_| member.process.needs_export());
    file.map_or_else(Plan::empty, |file| {
        Plan::note(format!(
            "Run `cp {} {}` instead if that fails for lack of a quorum, and give the copy to \
             `ekutl salvage` with --base.",
            quote_path(file),
            quote_path(&unused(&member.backup_file().with_extension(""), ".db"))
        ))
    })
}

fn save(members: &[&Member]) -> Plan {
    let mut plan = Plan::empty();
    for member in members {
        let name = &member.identity.name;
        let command = Command::Ekctl { fix: member.backup(), via: vec![member.process.id] };
        plan = plan.then(match member.process.presence {
            Presence::Down | Presence::Displaced => Plan::empty(),
            Presence::Unknown => Plan::manual(format!(
                "If {name} still answers, save its data with `ekctl {}` and its client URL in --endpoints.",
                member.backup()
            )),
            _ if member.process.has_lost_file => Plan::new(
                format!("Save the data of {name}. Do not stop it before that, because its database file is gone."),
                [command],
            )
            .then(copy_open_file(member)),
            Presence::Runs => Plan::new(
                format!("Save the data of {name}. Skip this only if it answers no client."),
                [command],
            ),
            Presence::Answers => Plan::new(format!("Save the data of {name}."), [command]),
        });
    }
    plan
}

/// Fails if `data` has keys that the cluster lacks, and says how to go on.
pub(crate) fn find_missing_keys(member: &Member, data: PathBuf) -> Plan {
    let name = &member.identity.name;
    let check = format!("Check that the other members have every key of {name}.");
    Plan::ekctl(check, [Fix::FindMissing { data }]).then(Plan::note(format!(
        "If that check lists only keys that clients have deleted, go on. Otherwise, rebuild the cluster from \
         the data directory of {name} with `ekutl doctor --quorum-lost DIR`."
    )))
}
