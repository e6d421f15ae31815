//! Decides whether the data of a container or a Pod survives a restart.

use std::path::Path;

use crate::base::container::manifest::VolumeMount;
use crate::base::container::{Container, ContainerVolume, Pod, Workload};

/// The labels of programs that replace a stopped container with a new one.
const ORCHESTRATOR_LABELS: [&str; 2] = ["com.docker.swarm.task.id", "io.kubernetes.pod.name"];
/// The labels of a unit, such as Quadlet's, and of podman-compose.
const SUPERVISOR_LABELS: [&str; 2] = ["PODMAN_SYSTEMD_UNIT", "io.podman.compose.project"];

/// What a member's data survives.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum DataPersistence {
    #[default]
    Lasting,
    /// A restart erases it. The text names the kind of storage.
    Volatile(&'static str),
    /// It may be in the container's own file system, which a new container does not have.
    Unknown,
}

impl DataPersistence {
    /// `data` is the data directory as etcd sees it, if that is known.
    pub(crate) fn of(workload: &Workload, data: Option<&Path>) -> Self {
        match workload {
            Workload::Container(found) => Self::of_container(found, &found.volumes(), data),
            Workload::Pod(found) => Self::of_pod(found, data),
        }
    }

    pub(crate) fn of_container(
        found: &Container,
        volumes: &[ContainerVolume],
        data: Option<&Path>,
    ) -> Self {
        let is_supervised = is_supervised(found);
        let is_removed_at_stop = has_label(found, &ORCHESTRATOR_LABELS)
            || is_supervised && found.inspect.host_config.auto_remove;
        let Some(data) = data else { return Self::Unknown };
        if let Some(volume) = ContainerVolume::holding(volumes, data) {
            if volume.is_volatile {
                return Self::Volatile("a tmpfs");
            }
            if !is_supervised || !is_unnamed(found, volume) {
                return Self::Lasting;
            }
        }
        if is_removed_at_stop {
            Self::Volatile("storage that is deleted with its container")
        } else {
            Self::Unknown
        }
    }

    /// Without the data directory, any lasting volume that etcd can write to counts.
    pub(crate) fn of_pod(pod: &Pod, data: Option<&Path>) -> Self {
        let writable = mounts(pod).iter().filter(|mount| !mount.read_only);
        let mut candidates: Vec<_> =
            writable.filter_map(|mount| Some((mount.mount_path.as_ref()?, mount))).collect();
        if let Some(data) = data {
            // Keep only the innermost mount that contains the directory.
            candidates.retain(|(path, _)| data.starts_with(path));
            candidates.sort_by_key(|(path, _)| std::cmp::Reverse(path.len()));
            candidates.truncate(1);
        }
        let mut volumes =
            candidates.iter().filter_map(|(_, mount)| pod.manifest.spec.volume_of(mount));
        if volumes.any(|volume| !volume.ends_with_pod()) {
            Self::Lasting
        } else {
            Self::Volatile("an emptyDir or another volume that ends with its Pod")
        }
    }
}

/// Returns whether another program starts and stops the container.
pub(crate) fn is_supervised(found: &Container) -> bool {
    has_label(found, &ORCHESTRATOR_LABELS) || has_label(found, &SUPERVISOR_LABELS)
}

fn has_label(found: &Container, names: &[&str]) -> bool {
    names.iter().any(|name| found.inspect.label(name).is_some())
}

/// Returns whether the engine has generated the name of a volume.
pub(crate) fn is_anonymous(name: &str) -> bool {
    name.len() == 64 && name.bytes().all(|it| it.is_ascii_hexdigit())
}

/// Returns the mounts of the Pod's etcd container.
pub(crate) fn mounts(pod: &Pod) -> &[VolumeMount] {
    pod.etcd_container().map_or(&[], |container| &container.volume_mounts)
}

/// Returns whether the engine chose the name of a container's volume.
fn is_unnamed(container: &Container, volume: &ContainerVolume) -> bool {
    container.inspect.mounts.iter().any(|mount| {
        mount.destination.as_deref() == volume.destination.to_str()
            && mount.name.as_deref().is_some_and(is_anonymous)
    })
}
