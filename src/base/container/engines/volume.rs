//! Where the mounts of a container keep their files.

use std::path::{Path, PathBuf};

use super::inspect::{Inspect, Mount, MountKind, NamedVolume};
use crate::base::container::Container;

#[derive(Debug, Clone)]
pub(crate) struct ContainerVolume {
    /// The path in the container.
    pub(crate) destination: PathBuf,
    /// The directory on the engine's host that has the files, also while the container is stopped.
    pub(crate) source: Option<PathBuf>,
    /// The files are in memory, and end with the container's process.
    pub(crate) is_volatile: bool,
}

impl Container {
    /// Lists the mounts. This asks the engine about each named volume.
    pub(crate) fn volumes(&self) -> Vec<ContainerVolume> {
        let names: Vec<_> =
            self.inspect.mounts.iter().filter_map(|it| it.name.as_deref()).collect();
        let call = self.engine.call(&["volume", "inspect"]).args(&names);
        let named = if names.is_empty() { Vec::new() } else { call.json().unwrap_or_default() };
        ContainerVolume::list(&self.inspect, &named)
    }
}

impl ContainerVolume {
    /// Lists the mounts of a container. A volume that `named` lacks counts as a plain directory.
    pub(crate) fn list(inspect: &Inspect, named: &[NamedVolume]) -> Vec<Self> {
        let plain = NamedVolume::default();
        let mut volumes = Vec::new();
        for mount in &inspect.mounts {
            let Some(destination) = &mount.destination else { continue };
            let volume =
                named.iter().find(|it| Some(&it.name) == mount.name.as_ref()).unwrap_or(&plain);
            volumes.push(Self {
                destination: destination.into(),
                source: lasting_source(mount, volume)
                    .map(|root| [root].into_iter().chain(inspect.subpath(mount)).collect()),
                is_volatile: mount.kind == MountKind::Tmpfs
                    || volume.options.file_system == "tmpfs",
            });
        }
        for path in inspect.host_config.tmpfs.keys() {
            volumes.push(Self { destination: path.into(), source: None, is_volatile: true });
        }
        volumes
    }

    /// Returns the innermost of `volumes` that holds `path`.
    pub(crate) fn holding<'v>(volumes: &'v [Self], path: &Path) -> Option<&'v Self> {
        let outer = volumes.iter().filter(|it| path.starts_with(&it.destination));
        outer.max_by_key(|it| it.destination.components().count())
    }
}

/// The engine mounts a device or a plugin's volume at `Source` only while a container uses it.
fn lasting_source<'a>(mount: &'a Mount, volume: &'a NamedVolume) -> Option<&'a str> {
    let is_local = volume.driver.as_deref().is_none_or(|driver| driver == "local");
    match &volume.options.device {
        Some(directory) if volume.options.flags.contains("bind") => Some(directory),
        None if is_local => mount.source.as_deref(),
        _ => None,
    }
}
