//! The procedures of k3s and RKE2, which write etcd's settings and manage its members themselves.

use std::path::{Path, PathBuf};

use super::deployment::systemctl;
use super::host::Host;
use super::{Fix, RepairMember, RepairPlan, StepEffect, check, set_aside, unused};
use crate::base::text::shell::{quote, quote_path};

#[derive(Debug, Clone)]
pub(crate) struct Rancher {
    /// `k3s` or `rke2`.
    program: &'static str,
    /// The program's own data directory, such as `/var/lib/rancher/k3s`.
    root: PathBuf,
}

impl Rancher {
    /// Recognizes etcd's data directory, or one of its certificates.
    pub(crate) fn of(path: &Path) -> Option<Self> {
        let path = std::path::absolute(path).ok()?;
        let is_etcd =
            |it: &&Path| it.ends_with("server/db/etcd") || it.ends_with("server/tls/etcd");
        let root = path.ancestors().find(is_etcd)?.ancestors().nth(3)?;
        let is_rke2 = root.ends_with("rke2") || root.join("agent/pod-manifests/etcd.yaml").exists();
        Some(Self { program: if is_rke2 { "rke2" } else { "k3s" }, root: root.to_owned() })
    }

    /// Returns the installation that a copy with the usual path has come from.
    pub(super) fn original(self) -> Self {
        let usual = Path::new("var/lib/rancher").join(self.program);
        if self.root.ends_with(&usual) {
            Self { root: Path::new("/").join(usual), ..self }
        } else {
            self
        }
    }

    pub(super) fn service(&self) -> &'static str {
        if self.program == "rke2" { "rke2-server" } else { "k3s" }
    }

    /// Stops the service. For RKE2, this also ends etcd's static Pod, which can outlive the
    /// service.
    pub(super) fn stop(&self) -> RepairPlan {
        let text = format!("As root, stop {}.", self.program);
        let stop = RepairPlan::shell(text, [systemctl("stop", self.service())]);
        match self.program {
            "rke2" => stop.then(RepairPlan::shell(
                "Stop etcd and all other Pods there.",
                ["rke2-killall.sh".to_owned()],
            )),
            _ => stop,
        }
    }

    pub(super) fn remove(&self, name: &str) -> RepairPlan {
        // Give the paths for RKE2, which adds neither its kubectl nor its kubeconfig to the
        // environment.
        let kubectl = match self.program {
            "rke2" => format!(
                "{} --kubeconfig /etc/rancher/rke2/rke2.yaml",
                quote_path(&self.root.join("bin/kubectl"))
            ),
            _ => "kubectl".to_owned(),
        };
        let node = quote(node_name(name).trim_start_matches('-'));
        let text = format!("Delete the node. {} then removes its member.", self.program);
        // Accept a missing node, because an interrupted repair may have deleted it.
        RepairPlan::shell(text, [format!("{kubectl} delete node {node} --ignore-not-found")])
            .on_host(&Host::Peer)
    }

    pub(super) fn join(&self) -> RepairPlan {
        let program = self.program;
        let port = if program == "rke2" { 9345 } else { 6443 };
        RepairPlan::manual(format!(
            "Make sure that /etc/rancher/{program}/config.yaml or the \
                 service's flags have `server: https://HOST:{port}` with the address of another \
                 server, the cluster's `token`, and no `cluster-init`. Without `server`, {program} \
                 creates a new, empty cluster."
        ))
        .then(RepairPlan::shell(
            "Set the data aside. The doctor then finds no configuration, so after an \
             interruption, continue with the next step.",
            [set_aside(&self.root.join("server/db"))],
        ))
        .then(RepairPlan::shell(
            format!("Start {program}. It adds and promotes its member."),
            [systemctl("start", self.service())],
        ))
    }

    /// Replaces etcd's certificates. A member that is down stays down, for its other repairs.
    pub(crate) fn rotate_certificates(&self, member: &RepairMember) -> RepairPlan {
        let program = self.program;
        let name = &member.identity.name;
        let command =
            format!("{program} certificate rotate --service etcd{}", self.data_dir_flag());
        let rotate = self.stop().then(RepairPlan::shell("Rotate etcd's certificates.", [command]));
        if !member.state.may_be_up() {
            return rotate.on(member);
        }
        let restart = rotate.then(member.site.start(program)).on(member);
        if member.state.cluster.voters == 1 && member.is_always_needed() {
            return member.declare(StepEffect::Interrupt).then(restart).then(check());
        }
        let needed =
            if member.is_always_needed() { "every voter" } else { "a quorum of the other members" };
        let condition = RepairPlan::note(format!(
            "This needs {needed}. If a backup or a check fails because other certificates have \
             expired too, go on, and rotate them on each server. The cluster can be down until you \
             have finished."
        ));
        if member.is_always_needed() {
            return condition
                .then(member.declare(StepEffect::Interrupt))
                .then(restart)
                .then(check());
        }
        let wait = Fix::AwaitMember { name: name.clone() };
        condition
            .then(member.declare(StepEffect::Interrupt))
            .then(restart)
            .then(RepairPlan::ekctl(format!("Wait until {name} answers."), [wait]))
            .then(check())
    }

    fn data_dir_flag(&self) -> String {
        if self.root.ends_with(Path::new("var/lib/rancher").join(self.program)) {
            return String::new();
        }
        format!(" --data-dir={}", quote_path(&self.root))
    }

    /// Returns a path for the snapshot outside etcd's data directory, because a reset renames that
    /// directory before it reads the snapshot.
    pub(super) fn snapshot_file(&self) -> PathBuf {
        unused(&self.root.join("server/db/salvaged"), ".db")
    }

    pub(super) fn reset(&self, snapshot: &Path) -> RepairPlan {
        let program = self.program;
        let command = format!(
            "{program} server --cluster-reset --etcd-s3=false --cluster-reset-restore-path={}{}",
            quote_path(snapshot),
            self.data_dir_flag()
        );
        let note = format!(
            "For the next command, remove any `server` setting from /etc/rancher/{program}/config.yaml, \
             and add the service's other flags. If an older release fails on the damaged data, rename \
             that directory and repeat the command."
        );
        let text = format!("Restore it with {program}, which keeps the old data as etcd-old-TIME.");
        RepairPlan::manual(note).then(RepairPlan::shell(text, [command]))
    }
}

/// Returns the name of a member's node. A member's name is that of its node, a dash and eight
/// hexadecimal digits.
fn node_name(member: &str) -> &str {
    let is_suffix = |end: &str| end.len() == 8 && end.bytes().all(|it| it.is_ascii_hexdigit());
    member.rsplit_once('-').filter(|(_, end)| is_suffix(end)).map_or(member, |(node, _)| node)
}
