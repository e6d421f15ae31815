//! The ways that etcd runs, and how each stops and starts it.

use super::container::Container;
use super::stateful_set::StatefulSet;
use super::{Kubeadm, Rancher, RepairPlan};
use crate::base::text::shell::quote;

#[derive(Debug, Clone, Default)]
pub(crate) enum Deployment {
    /// Any other supervisor. The plan has sentences instead of commands, because its stop or start
    /// could erase the data.
    #[default]
    Unknown,
    /// A unit that runs etcd itself.
    Systemd {
        unit: String,
    },
    Kubeadm(Kubeadm),
    /// Docker, Docker's Compose or plain Podman.
    Container(Container),
    StatefulSet(Box<StatefulSet>),
    /// k3s or RKE2.
    Rancher(Rancher),
}

impl Deployment {
    /// Stops the member `name`, so that nothing restarts it.
    pub(super) fn stop(&self, name: &str) -> RepairPlan {
        match self {
            Self::Unknown => RepairPlan::manual(format!("Stop {name}, and whatever restarts it.")),
            Self::Systemd { unit } => {
                RepairPlan::shell(format!("As root, stop {name}."), [systemctl("stop", unit)])
            }
            Self::Kubeadm(kubeadm) => kubeadm.stop(name),
            Self::Container(container) => container.stop(name),
            Self::StatefulSet(set) => set.stop(),
            Self::Rancher(rancher) => rancher.stop(),
        }
    }

    /// Undoes [`Deployment::stop`].
    pub(super) fn start(&self, name: &str) -> RepairPlan {
        let text = format!("Start {name}.");
        match self {
            Self::Unknown => RepairPlan::manual(format!("Start {name} with its usual settings.")),
            Self::Systemd { unit } => RepairPlan::shell(text, [systemctl("start", unit)]),
            Self::Kubeadm(kubeadm) => kubeadm.start(),
            Self::Container(container) => container.start(name),
            Self::StatefulSet(set) => set.start(),
            Self::Rancher(rancher) => {
                RepairPlan::shell(text, [systemctl("start", rancher.service())])
            }
        }
    }

    /// Restarts a member that the plan did not stop.
    pub(super) fn restart(&self, name: &str, has_new_settings: bool) -> RepairPlan {
        let text = format!("Restart {name}.");
        match self {
            Self::Unknown => RepairPlan::manual(text),
            Self::Systemd { unit } => RepairPlan::shell(
                "Make systemd read the unit again.",
                ["systemctl daemon-reload".to_owned()],
            )
            .then(RepairPlan::shell(text, [systemctl("restart", unit)])),
            Self::Kubeadm(kubeadm) if kubeadm.is_parked => kubeadm.start(),
            Self::Kubeadm(_) => {
                RepairPlan::note(format!("The kubelet then starts {name} within five minutes."))
            }
            Self::Container(container) if has_new_settings => container.recreate(),
            Self::Container(container) => container.restart(name),
            Self::StatefulSet(set) => set.restart(),
            Self::Rancher(rancher) => {
                RepairPlan::shell(text, [systemctl("restart", rancher.service())])
            }
        }
    }
}

pub(super) fn systemctl(verb: &str, unit: &str) -> String {
    format!("systemctl {verb} {}", quote(unit))
}
