//! Says where each step of a plan runs. The nodes of a cluster have the same paths and units, so a
//! command on the wrong node would succeed.

use super::{Deployment, FileAccess, RepairCommand, RepairMember, RepairPlan, Step, StepKind};

/// The machine on which a step runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Host {
    /// The `ekctl` commands have the addresses and the certificates of this machine.
    Doctor,
    /// The node of the member with this name. It is local if the doctor has read its own files there.
    Node { name: String, is_local: bool },
    /// The node of any healthy member.
    Peer,
}

impl Host {
    /// Returns the node on which the member's commands must run. A container or a Pod needs none,
    /// because the doctor's machine reaches it. Nor does an unknown supervisor, which gets
    /// sentences that name the member.
    fn of(member: &RepairMember) -> Option<Self> {
        use Deployment::{Kubeadm, Rancher, Systemd};
        if !matches!(member.site.deployment, Systemd { .. } | Kubeadm(_) | Rancher(_)) {
            return None;
        }
        Some(Self::Node {
            name: member.identity.label().to_owned(),
            is_local: matches!(member.site.files, FileAccess::Local { may_be_copy: false, .. }),
        })
    }

    /// Maps the local node to [`Host::Doctor`], so that both names of that machine compare equal.
    fn machine(self) -> Self {
        if matches!(self, Self::Node { is_local: true, .. }) { Self::Doctor } else { self }
    }

    fn heading(&self) -> String {
        match self {
            Self::Doctor => "Where you ran the doctor".to_owned(),
            Self::Node { name, .. } => format!("On the node of {name}"),
            Self::Peer => "On another server".to_owned(),
        }
    }
}

impl RepairPlan {
    /// Puts the actions on the node of `member`, except for the `ekctl` commands.
    pub(super) fn on(self, member: &RepairMember) -> Self {
        match Host::of(member) {
            Some(host) => self.on_host(&host),
            None => self,
        }
    }

    pub(super) fn on_host(mut self, host: &Host) -> Self {
        for step in &mut self.steps {
            if step.kind == StepKind::Action && step.fix().is_none() {
                step.host.get_or_insert_with(|| host.clone());
            }
        }
        self
    }
}

impl Step<RepairCommand> {
    fn runs_on(&self) -> Option<Host> {
        if self.host.is_none() && !self.commands.is_empty() {
            return Some(Host::Doctor);
        }
        self.host.clone()
    }
}

/// Puts the host before each step that runs on another one than the step before it.
pub(super) fn announce_changes(mut plan: RepairPlan) -> RepairPlan {
    let mut current = Host::Doctor;
    for step in &mut plan.steps {
        let Some(host) = step.runs_on() else { continue };
        let heading = host.heading();
        let machine = host.machine();
        if machine != current {
            step.description = format!("{heading}: {}", step.description);
        }
        current = machine;
    }
    plan
}
