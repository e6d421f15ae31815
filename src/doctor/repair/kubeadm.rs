//! The commands for kubeadm's static Pod. The kubelet runs a Pod while its manifest is in place.

use std::path::PathBuf;

use super::{RepairPlan, rename, unused};
use crate::base::disk::parent_of;
use crate::base::text::shell::{quote, quote_path};
use crate::deployment::{Installer, MemberSettings};

/// Waits until the kubelet has read the manifests again, which it does at least every 20 seconds.
const AWAIT_KUBELET: &str = "sleep 20";

#[derive(Debug, Clone)]
pub(crate) struct Kubeadm {
    pub(crate) manifests: PathBuf,
    /// An earlier repair has taken etcd's manifest away, and the doctor has read it there.
    pub(crate) is_parked: bool,
}

/// The two places of a Pod's manifest.
struct Manifest<'p> {
    pod: &'p str,
    active: PathBuf,
    parked: PathBuf,
}

impl Kubeadm {
    pub(crate) fn of(settings: &MemberSettings) -> Option<Self> {
        let file = std::path::absolute(settings.files.first()?).ok()?;
        if settings.installer == Some(Installer::Kubeadm) {
            return Some(Self { manifests: parent_of(&file).to_owned(), is_parked: false });
        }
        let manifests = file.with_file_name("manifests");
        let is_parked =
            file.ends_with("etc/kubernetes/etcd.yaml") && !manifests.join("etcd.yaml").exists();
        is_parked.then_some(Self { manifests, is_parked })
    }

    /// Stops etcd and the API server. A running API server would keep its cache, and delay the
    /// kubelet by minutes.
    pub(super) fn stop(&self, name: &str) -> RepairPlan {
        RepairPlan::note(format!(
            "The next commands stop {name} and the API server. Run them as root."
        ))
        .then(self.stop_pods(&["kube-apiserver", "etcd"]))
    }

    pub(super) fn start(&self) -> RepairPlan {
        self.start_pods(&["etcd", "kube-apiserver"])
    }

    /// Restarts the other static Pods, which read some certificates only at their start.
    pub(crate) fn restart_control_plane(&self) -> RepairPlan {
        let pods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        self.stop_pods(&pods).then(self.start_pods(&pods))
    }

    /// Warns if an interrupted repair has left only the API server stopped.
    pub(crate) fn parked_api_server(&self) -> Option<String> {
        let pod = "kube-apiserver";
        let active = self.active(pod);
        let parked = self.first_parking_place(pod);
        if self.is_parked || !parked.exists() || active.exists() {
            return None;
        }
        Some(format!(
            "the kubelet does not run the API server, because its manifest was moved; when etcd is \
             repaired, run `{}`",
            rename(&parked, &active)
        ))
    }

    /// Edits the manifest so that etcd joins the existing cluster. The manifest of the first node
    /// lists only that node, so etcd would otherwise found an empty cluster.
    pub(super) fn configure_join(&self, cluster: Option<String>) -> RepairPlan {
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
        RepairPlan::shell(format!("Make it join the existing cluster. {text}"), [edit])
            .then(RepairPlan::shell("Check that the manifest has changed.", [check]))
    }

    fn stop_pods(&self, pods: &[&str]) -> RepairPlan {
        let running = self.present(pods).filter(|it| !self.was_parked(it.pod));
        let moves = running.map(|Manifest { pod, active, parked }| {
            RepairPlan::shell(
                format!("Take the manifest of {pod} away from the kubelet."),
                [rename(&active, &parked)],
            )
        });
        let wait =
            RepairPlan::shell("Wait until the kubelet has noticed.", [AWAIT_KUBELET.to_owned()]);
        moves.fold(RepairPlan::empty(), RepairPlan::then).then(wait)
    }

    fn start_pods(&self, pods: &[&str]) -> RepairPlan {
        let moves = self.present(pods).map(|Manifest { pod, active, parked }| {
            RepairPlan::shell(
                format!("Put the manifest back, which starts {pod}."),
                [rename(&parked, &active)],
            )
        });
        moves.fold(RepairPlan::empty(), RepairPlan::then)
    }

    /// Returns the manifests of those `pods` that this node has, such as only etcd's on the node of
    /// an external etcd. If the node is another machine, this assumes that it has all.
    fn present<'p>(&self, pods: &[&'p str]) -> impl Iterator<Item = Manifest<'p>> {
        let is_remote = !self.is_parked && !self.active("etcd").exists();
        let all = pods.iter().map(|pod| Manifest {
            pod,
            active: self.active(pod),
            parked: self.parked(pod),
        });
        all.filter(move |it| is_remote || it.active.exists() || self.was_parked(it.pod))
    }

    fn active(&self, pod: &str) -> PathBuf {
        self.manifests.join(format!("{pod}.yaml"))
    }

    fn first_parking_place(&self, pod: &str) -> PathBuf {
        self.manifests.with_file_name(format!("{pod}.yaml"))
    }

    fn was_parked(&self, pod: &str) -> bool {
        self.is_parked && !self.active(pod).exists() && self.first_parking_place(pod).exists()
    }

    fn parked(&self, pod: &str) -> PathBuf {
        if self.was_parked(pod) {
            return self.first_parking_place(pod);
        }
        unused(&parent_of(&self.manifests).join(pod), ".yaml")
    }
}
