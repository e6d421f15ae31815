//! What a plan must know about a member.

use std::path::{Path, PathBuf};

use super::{
    DataPersistence, Deployment, MemberState, RepairPlan, StepEffect, container, stateful_set,
};
use crate::base::container::Workload;
use crate::base::excerpt::Url;
use crate::base::text::shell::{quote, quote_path};
use crate::format::data_dir::layout;
use crate::inspect::MemberFacts;

const UNKNOWN_NAME: &str = "NAME";
const UNKNOWN_URLS: &str = "PEER_URLS";

#[derive(Debug, Clone)]
pub(crate) struct RepairMember {
    pub(crate) identity: MemberIdentity,
    pub(crate) site: Site,
    pub(crate) state: MemberState,
}

/// Two values are equal if they stand for the same process. A plan can change a member's name.
impl PartialEq for RepairMember {
    fn eq(&self, other: &Self) -> bool {
        self.state.id == other.state.id && self.site.files == other.site.files
    }
}

impl Eq for RepairMember {}

impl RepairMember {
    /// Saves the member and says why there is no plan, if a restart could erase its data.
    pub(super) fn obstacle(&self, name: &str, has_new_settings: bool) -> Option<RepairPlan> {
        Some(self.declare(StepEffect::Restart).then(self.site.obstacle(name, has_new_settings)?))
    }

    pub(super) fn stop(&self, name: &str) -> RepairPlan {
        self.declare(StepEffect::Stop).then(self.site.stop(name).on(self))
    }

    pub(super) fn restart(&self, name: &str, has_new_settings: bool) -> RepairPlan {
        self.declare(StepEffect::Restart).then(self.site.restart(name, has_new_settings).on(self))
    }
}

/// The name and peer URLs of a member. Placeholders stand for what is unknown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct MemberIdentity {
    pub(crate) name: String,
    pub(crate) peer_urls: Vec<Url>,
    pub(crate) is_learner: bool,
}

impl MemberIdentity {
    pub(crate) fn new(name: Option<&str>, peer_urls: &[Url], is_learner: bool) -> Self {
        let name = name.filter(|name| !name.is_empty()).unwrap_or(UNKNOWN_NAME).to_owned();
        let peer_urls =
            if peer_urls.is_empty() { vec![Url::new(UNKNOWN_URLS)] } else { peer_urls.to_vec() };
        Self { name, peer_urls, is_learner }
    }

    pub(crate) fn stored(member: &MemberFacts) -> Self {
        Self::new(member.name.as_deref(), &member.peer_url_list(), member.is_learner)
    }

    pub(crate) fn is_known(&self) -> bool {
        self.name != UNKNOWN_NAME && self.peer_urls != [Url::new(UNKNOWN_URLS)]
    }

    /// Returns how a sentence refers to the member.
    pub(super) fn label(&self) -> &str {
        if self.name == UNKNOWN_NAME { "the member" } else { &self.name }
    }

    /// Returns whether etcd accepts [`Self::cluster_entries`] from a joining member. Before 3.7, it
    /// also compares the logins of the URLs.
    pub(super) fn is_exact(&self) -> bool {
        self.is_known() && !self.peer_urls.iter().any(Url::is_redacted)
    }

    /// Returns this member's part of `--initial-cluster`.
    pub(crate) fn cluster_entries(&self) -> String {
        let entries = self.peer_urls.iter().map(|url| format!("{}={url}", self.name));
        entries.collect::<Vec<_>>().join(",")
    }

    /// Returns the flags that restore this member into `cluster`.
    pub(crate) fn restore_flags(&self, cluster: &str) -> String {
        let [name, cluster, urls] =
            [&self.name, cluster, &Url::join(&self.peer_urls, ",")].map(quote);
        format!("--name {name} --initial-cluster {cluster} --initial-advertise-peer-urls {urls}")
    }

    pub(super) fn placeholder_note(&self) -> RepairPlan {
        if self.is_known() {
            return RepairPlan::empty();
        }
        // Prefer the configured URL, because a mistyped one can be why the member has never joined
        // and has no name.
        RepairPlan::note(
            "Fill in the capitalized words from the member's configuration. If the printed peer URL \
             differs from the configured one, use the configured one.",
        )
    }
}

/// Returns a new name for a member that shares its name with another.
///
/// etcd merges `--initial-cluster` entries by name, so a member with a duplicate name cannot join.
pub(crate) fn unique_name(name: &str, id: u64) -> String {
    format!("{name}-{id:x}")
}

/// Where and how a member runs.
#[derive(Debug, Clone, Default)]
pub(crate) struct Site {
    pub(crate) deployment: Deployment,
    /// The operator or script that adds and removes the members.
    pub(crate) manager: Option<String>,
    pub(crate) files: FileAccess,
    /// The files in which the user changes a setting.
    pub(crate) config: Option<String>,
    /// Those of them that are on this machine.
    pub(crate) config_files: Vec<PathBuf>,
    pub(crate) storage: DataPersistence,
    /// The directory on the host of the container's data volume.
    pub(crate) volume: Option<PathBuf>,
}

impl Site {
    /// `data` is the data directory as etcd sees it, if that is known.
    pub(crate) fn of(workload: &Workload, data: Option<&Path>) -> Self {
        match workload {
            Workload::Container(found) => container::site(found, data),
            Workload::Pod(found) => stateful_set::site(found, data),
        }
    }

    /// Says why there is no plan, if a restart of the member `name` could erase its data.
    fn obstacle(&self, name: &str, has_new_settings: bool) -> Option<RepairPlan> {
        let reason = match self.storage {
            DataPersistence::Volatile(kind) => {
                format!("The data of {name} is on {kind}, so a restart erases it")
            }
            DataPersistence::Unknown if has_new_settings && self.data_on_no_volume().is_none() => {
                format!(
                    "The doctor cannot tell whether the data of {name} is on a lasting volume, \
                     so a new container could be empty"
                )
            }
            _ => return None,
        };
        let text = format!(
            "{reason}. Give it a lasting volume, and restore its backup there, as the guide \
             \"Back up and restore\" describes (docs/guides/backup-restore.md)."
        );
        Some(RepairPlan::manual(text).complete())
    }

    /// Stops the member `name`, and saves data that would not outlive its container.
    pub(super) fn stop(&self, name: &str) -> RepairPlan {
        match self.data_on_no_volume() {
            Some((container, data)) => container.stop_and_copy(name, data),
            None => self.deployment.stop(name),
        }
    }

    /// Returns false for a StatefulSet, whose Pods stop only together.
    pub(super) fn can_stop_alone(&self) -> bool {
        !matches!(self.deployment, Deployment::StatefulSet(_))
    }

    /// Undoes [`Site::stop`].
    pub(super) fn start(&self, name: &str) -> RepairPlan {
        match self.data_on_no_volume() {
            Some((container, data)) => container.recreate_with_volume(data),
            None => self.deployment.start(name),
        }
    }

    /// Starts a member after a membership change, with the settings that the doctor has read.
    pub(super) fn resume(&self, name: &str) -> RepairPlan {
        match self.deployment {
            Deployment::Systemd { .. } | Deployment::StatefulSet(_) => {
                self.deployment.restart(name, false)
            }
            _ => self.start(name),
        }
    }

    /// Restarts a member with its data.
    fn restart(&self, name: &str, has_new_settings: bool) -> RepairPlan {
        if has_new_settings && let Some((container, data)) = self.data_on_no_volume() {
            return self.stop(name).then(container.recreate_with_volume(data));
        }
        self.deployment.restart(name, has_new_settings)
    }

    /// Restarts a running member with new settings. No later command can reach the old process.
    pub(super) fn replace_process(&self, name: &str) -> RepairPlan {
        let (Deployment::Kubeadm(kubeadm), FileAccess::Local { data, .. }) =
            (&self.deployment, &self.files)
        else {
            return self.restart(name, true);
        };
        let wait = format!("flock --wait 300 {} true", quote_path(&data.join(layout::DATABASE)));
        kubeadm
            .stop(name)
            .then(RepairPlan::shell("Wait until the old process has exited.", [wait]))
            .then(kubeadm.start())
    }

    /// Returns what also holds for the other members of the cluster.
    pub(crate) fn of_peer(self) -> Self {
        let deployment = match self.deployment {
            same @ (Deployment::Kubeadm(_) | Deployment::Rancher(_)) => same,
            _ => Deployment::Unknown,
        };
        Self { deployment, manager: self.manager, ..Self::default() }
    }
}

/// How the printed commands reach a member's data.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum FileAccess {
    /// No command can, as with an archive, a Pod or another node.
    #[default]
    Elsewhere,
    /// The paths are on this machine.
    Local { data: PathBuf, wal: Option<PathBuf>, may_be_copy: bool },
    /// The paths are those of the member's container.
    Container { data: PathBuf, wal: Option<PathBuf> },
}

/// Returns a sentence if this user cannot create files in `directory`.
pub(super) fn access_note(directory: &Path) -> RepairPlan {
    use rustix::io::Errno;
    let remedy = match rustix::fs::access(directory, rustix::fs::Access::WRITE_OK) {
        Ok(()) | Err(Errno::NOENT) => return RepairPlan::empty(),
        Err(Errno::ROFS) => "mount it writable",
        Err(_) => "run them as root",
    };
    RepairPlan::note(format!(
        "The commands need write access to {}, so {remedy}.",
        directory.display()
    ))
}
