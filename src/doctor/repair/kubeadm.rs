//! The commands for kubeadm's static Pod. The kubelet runs a Pod while its manifest is in place.

use std::path::PathBuf;

use super::{Plan, rename, unused};
use crate::deployment::{Installer, Settings};
use crate::disk::parent_of;
use crate::text::shell::{quote, quote_path};

/// The kubelet reads the manifests at least every 20 seconds.
const AWAIT_KUBELET: &str = "sleep 20";

#[derive(Debug, Clone)]
pub(crate) struct Kubeadm {
    pub(crate) manifests: PathBuf,
}

impl Kubeadm {
    pub(crate) fn of(settings: &Settings) -> Option<Self> {
        let is_kubeadm = settings.installer == Some(Installer::Kubeadm);
        let manifest = std::path::absolute(settings.files.first().filter(|_| is_kubeadm)?).ok()?;
        Some(Self { manifests: parent_of(&manifest).to_owned() })
    }

    /// Also stops the API server. It would keep its cache, and delay the kubelet by minutes.
    pub(super) fn stop(&self, name: &str) -> Plan {
        Plan::note(format!(
            "The next commands stop {name} and the API server. Run them as root on its node."
        ))
        .then(self.stop_pods(&["kube-apiserver", "etcd"]))
    }

    pub(super) fn start(&self) -> Plan {
        self.start_pods(&["etcd", "kube-apiserver"])
    }

    /// Restarts the other static Pods, which read some certificates only at their start.
    pub(crate) fn restart_control_plane(&self) -> Plan {
        let pods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        self.stop_pods(&pods).then(self.start_pods(&pods))
    }

    /// Warns if an interrupted repair has left the API server stopped.
    pub(crate) fn parked_api_server(&self) -> Option<String> {
        let file = "kube-apiserver.yaml";
        let (active, parked) = (self.manifests.join(file), parent_of(&self.manifests).join(file));
        (parked.exists() && !active.exists()).then(|| {
            format!(
                "the kubelet does not run the API server, because its manifest was moved; when \
                 etcd is repaired, run `{}`",
                rename(&parked, &active)
            )
        })
    }

    /// The manifest of the first node lists only that node, so etcd would found an empty cluster.
    pub(super) fn configure_join(&self, cluster: Option<String>) -> Plan {
        let manifest = self.parked("etcd");
        let is_plain = |list: &&String| {
            list.chars().all(|c| c.is_ascii_alphanumeric() || "=,:/.-_[]".contains(c))
        };
        let (list, text) = match cluster.as_ref().filter(is_plain) {
            Some(list) => {
                (list.as_str(), "Check that the list has the members that `member add` printed.")
            }
            None => (
                "ETCD_INITIAL_CLUSTER",
                "Replace ETCD_INITIAL_CLUSTER with the value that `member add` printed.",
            ),
        };
        let script = format!(
            r"/- --initial-cluster-state=/d; s|^\( *- --initial-cluster\)=.*|\1={list}\n\1-state=existing|"
        );
        let manifest = quote_path(&manifest);
        let edit = format!("sed -i {} {manifest}", quote(&script));
        let check = format!("grep initial-cluster-state=existing {manifest}");
        Plan::shell(format!("Make it join the existing cluster. {text}"), [edit])
            .then(Plan::shell("Check that the manifest has changed.", [check]))
    }

    fn stop_pods(&self, pods: &[&str]) -> Plan {
        let moves = self.present(pods).map(|(pod, active, parked)| {
            Plan::shell(
                format!("Take the manifest of {pod} away from the kubelet."),
                [rename(&active, &parked)],
            )
        });
        let wait = Plan::shell("Wait until the kubelet has noticed.", [AWAIT_KUBELET.to_owned()]);
        moves.fold(Plan::empty(), Plan::then).then(wait)
    }

    fn start_pods(&self, pods: &[&str]) -> Plan {
        let moves = self.present(pods).map(|(pod, active, parked)| {
            Plan::shell(
                format!("Put the manifest back, which starts {pod}."),
                [rename(&parked, &active)],
            )
        });
        moves.fold(Plan::empty(), Plan::then)
    }

    /// Returns each Pod with both places of its manifest. The node of an external etcd has only etcd's.
    fn present<'p>(&self, pods: &[&'p str]) -> impl Iterator<Item = (&'p str, PathBuf, PathBuf)> {
        let is_remote = !self.manifests.join("etcd.yaml").exists();
        let pairs = pods
            .iter()
            .map(|pod| (*pod, self.manifests.join(format!("{pod}.yaml")), self.parked(pod)));
        pairs.filter(move |(_, active, _)| is_remote || active.exists())
    }

    fn parked(&self, pod: &str) -> PathBuf {
        unused(&parent_of(&self.manifests).join(pod), ".yaml")
    }
}
