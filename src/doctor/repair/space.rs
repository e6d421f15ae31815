//! Makes room in a database. Both doctors choose among these procedures.

use super::{Effect, Fix, Member, Plan, check};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Remedy {
    /// The database already fits its quota.
    Disarm,
    Defragment,
    Compact,
}

/// A procedure for a cluster that runs.
pub(crate) struct FreeSpace {
    pub(crate) remedy: Remedy,
    pub(crate) has_alarm: bool,
    /// A second voter can take over from the leader.
    pub(crate) has_peers: bool,
    /// The voter that is saved before a compaction. All voters have the same history.
    pub(crate) member: Member,
    /// The names of the members that are sending a snapshot to a client.
    pub(crate) senders: Vec<String>,
}

impl FreeSpace {
    pub(super) fn plan(self) -> Plan {
        let (move_leader, disarm) = (self.has_peers, self.has_alarm);
        let reclaim = |compact| Fix::Reclaim { compact, move_leader, disarm };
        let (text, fix) = match self.remedy {
            Remedy::Disarm => return clear_alarm(),
            Remedy::Defragment => (
                "Release the free space, which discards nothing. Each member pauses while it is defragmented.",
                reclaim(false),
            ),
            Remedy::Compact => (
                "Discard the old revisions, and release their space. To keep them, raise --quota-backend-bytes on every member instead.",
                reclaim(true),
            ),
        };
        let mut plan = Plan::empty();
        if !self.senders.is_empty() {
            plan = Plan::manual(format!(
                "End the snapshot transfer from {}: wait for that backup, or stop its client. A \
                 defragmentation would wait for it, and block all reads until then.",
                self.senders.join(", ")
            ));
        }
        if self.remedy == Remedy::Compact {
            plan = plan.then(self.member.declare(Effect::Compact));
        }
        plan.then(Plan::ekctl(text, [fix])).then(check())
    }
}

fn clear_alarm() -> Plan {
    Plan::ekctl("The quota has room for the database, so clear the alarm.", [Fix::DisarmAlarms])
        .then(check())
}

/// Restarts every member with a larger quota. One that keeps the old quota raises the alarm again.
pub(crate) struct RaiseQuota {
    pub(crate) bytes: u64,
    /// Each member with the name that the plan calls it, the examined one first.
    pub(crate) members: Vec<(String, Member)>,
    pub(crate) is_running: bool,
}

impl RaiseQuota {
    pub(super) fn plan(self) -> Plan {
        let Self { bytes, members, is_running } = self;
        let setting = format!("a --quota-backend-bytes of at least {bytes}");
        if let Some(obstacle) =
            members.iter().find_map(|(name, member)| member.obstacle(name, true))
        {
            return Plan::note(format!("Every member needs {setting}.")).then(obstacle);
        }
        let place = members[0].1.site.config.as_deref().unwrap_or("the configuration");
        // The kubelet restarts a static Pod as soon as its manifest changes.
        let mut plan = members[0].1.declare(Effect::Restart).then(Plan::manual(format!(
            "In {place}, give every member {setting}, so that you can clear the alarm."
        )));
        // Without a quorum, a member that has restarted does not answer.
        let is_rolling = is_running && members.len() > 1;
        for (name, member) in &members {
            plan = plan.then(match is_running {
                true => member.replace_process(name),
                false => member.restart(name, true),
            });
            if is_rolling {
                let wait = Fix::AwaitMember { name: name.clone() };
                plan = plan.then(Plan::ekctl(format!("Wait until {name} answers."), [wait]));
            }
        }
        plan.then(if is_rolling { Plan::empty() } else { super::await_answer() })
            .then(if is_running {
                Plan::empty()
            } else {
                super::safeguards::identify(&members[0].1)
            })
            .then(clear_alarm())
    }
}
