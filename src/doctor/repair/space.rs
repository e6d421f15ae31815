//! Makes room in a database. Both doctors choose among these procedures.

use super::disk::megabytes;
use super::{
    Deployment, Fix, MemberPresence, RepairMember, RepairPlan, StepEffect, await_answer, check,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SpaceRemedy {
    /// The database already fits its quota.
    Disarm,
    Defragment,
    /// Defragment if that gets a database below this size, and otherwise compact. The doctor cannot
    /// choose, because the size in use can be from before the last compaction. `defrag` measures it.
    CompactAbove(i64),
    /// Compact at once. The size in use is current, or the disk has no room for the old revisions.
    Compact,
}

/// A procedure for a cluster that runs.
pub(crate) struct FreeSpace {
    pub(crate) remedy: SpaceRemedy,
    pub(crate) has_alarm: bool,
    /// The voter that is saved before a compaction. All voters have the same history.
    pub(crate) member: RepairMember,
    /// The names of the members that are sending a snapshot to a client.
    pub(crate) senders: Vec<String>,
}

impl FreeSpace {
    pub(super) fn plan(self) -> RepairPlan {
        let (effect, steps) = match self.remedy {
            SpaceRemedy::Disarm => return clear_alarm(&self.member),
            SpaceRemedy::Defragment => {
                (StepEffect::Defragment, self.defragment("", self.has_alarm, None))
            }
            SpaceRemedy::CompactAbove(size) => {
                let alarm = if self.has_alarm { ", and then clear the alarm" } else { "" };
                let text = format!(
                    "Discard the old revisions only if a database is still too large{alarm}."
                );
                let caution = RepairPlan::note(
                    "Skip the first defragmentation if a disk lacks room for it. A failed one \
                     leaves `member/snap/db.tmp*`, which you must delete.",
                );
                let first =
                    self.defragment(" if that is enough", false, Some(format!("used<{size}")));
                let second = self.compact(&text, Some(format!("size>{size}")));
                (StepEffect::Compact, caution.then(first).then(second))
            }
            SpaceRemedy::Compact => {
                let text = format!(
                    "Discard the old revisions and release their space, for which each member \
                     needs {}.",
                    self.room()
                );
                (StepEffect::Compact, self.compact(&text, None))
            }
        };
        let mut plan = RepairPlan::empty();
        if !self.senders.is_empty() {
            plan = RepairPlan::manual(format!(
                "End the snapshot transfer from {}: wait for that backup, or stop its client. A \
                 defragmentation would wait for it, and block all reads until then.",
                self.senders.join(", ")
            ));
        }
        plan.then(self.member.declare(effect)).then(steps).then(check())
    }

    fn room(&self) -> String {
        format!("up to {} free on its disk", megabytes(self.member.state.disk.in_use))
    }

    /// `limit` continues "Release the free space", and `condition` is the value of `--if`.
    fn defragment(&self, limit: &str, disarm: bool, condition: Option<String>) -> RepairPlan {
        let text = format!(
            "Release the free space{limit}, which discards nothing. Each member pauses while it is \
             defragmented, and needs {}.",
            self.room()
        );
        RepairPlan::ekctl(text, [Fix::Reclaim { compact: false, disarm, condition }])
    }

    fn compact(&self, text: &str, condition: Option<String>) -> RepairPlan {
        let text = format!(
            "{text} To keep the old revisions, raise --quota-backend-bytes on every member instead."
        );
        RepairPlan::ekctl(text, [Fix::Reclaim { compact: true, disarm: self.has_alarm, condition }])
    }
}

fn clear_alarm(member: &RepairMember) -> RepairPlan {
    let text = "The quota has room for the database, so clear the alarm.";
    member
        .declare(StepEffect::Disarm)
        .then(RepairPlan::ekctl(text, [Fix::DisarmAlarms]))
        .then(check())
}

/// Restarts every member with a larger quota. One that keeps the old quota raises the alarm again.
pub(crate) struct RaiseQuota {
    pub(crate) bytes: u64,
    /// Each member with the name that the plan calls it, the examined one first.
    pub(crate) members: Vec<(String, RepairMember)>,
    pub(crate) is_running: bool,
}

impl RaiseQuota {
    pub(super) fn plan(self) -> RepairPlan {
        let Self { bytes, mut members, is_running } = self;
        let state = &mut members[0].1.state;
        if is_running && !state.is_up() {
            state.presence = MemberPresence::Runs;
        }
        let setting = format!("a --quota-backend-bytes of at least {bytes}");
        if let Some(obstacle) =
            members.iter().find_map(|(name, member)| member.obstacle(name, true))
        {
            return RepairPlan::note(format!("Every member needs {setting}.")).then(obstacle);
        }
        let own = &members[0].1;
        let place = own.site.config.as_deref().unwrap_or("the configuration");
        let edit = |whom: &str| {
            RepairPlan::manual(format!(
                "In {place}, give {whom} {setting}, so that you can clear the alarm."
            ))
        };
        // For kubeadm, edit each manifest only at that member's turn, because the kubelet restarts
        // a static Pod as soon as its manifest changes.
        let edits_in_turn = matches!(own.site.deployment, Deployment::Kubeadm(_));
        let edit_one = |name: &str| if edits_in_turn { edit(name) } else { RepairPlan::empty() };
        let wait = |name: &String| match members.len() {
            1 => await_answer(),
            _ => {
                let wait = Fix::AwaitMember { name: name.clone() };
                RepairPlan::ekctl(format!("Wait until {name} answers."), [wait])
            }
        };
        let mut plan = own.declare(StepEffect::Restart);
        if !edits_in_turn {
            plan = plan.then(edit("every member"));
        }
        let all_run = is_running && members.iter().all(|(_, member)| member.state.may_be_up());
        if all_run && !edits_in_turn && members.len() > 2 {
            plan = plan.then(RepairPlan::note(
                "`ekctl member restart -- COMMAND` can do the following restarts, with their checks \
                 and waits (docs/guides/database-full.md).",
            ));
        }
        // Without a quorum, a member that has started does not answer. So all start before any wait.
        let (running, stopped): (Vec<_>, Vec<_>) =
            members.iter().partition(|(_, member)| member.state.may_be_up());
        for (name, member) in &stopped {
            plan = plan.then(edit_one(name)).then(member.restart(name, true));
        }
        if !is_running && running.iter().any(|(_, member)| !member.state.is_up()) {
            plan = plan.then(RepairPlan::manual("Start any other member that is stopped."));
        }
        plan = stopped.iter().map(|(name, _)| wait(name)).fold(plan, RepairPlan::then);
        for (name, member) in running {
            let restart = edit_one(name).then(member.site.replace_process(name)).on(member);
            plan = plan.then(member.declare(StepEffect::Interrupt)).then(restart).then(wait(name));
        }
        plan.then(clear_alarm(own))
    }
}
