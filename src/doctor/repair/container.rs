//! The commands for Docker, Podman and Compose.

use std::path::{Path, PathBuf};

use super::compose::Compose;
use super::{DataPersistence, Deployment, FileAccess, RepairPlan, Site, as_one, rename, unused};
use crate::base::container::{self, ContainerVolume};
use crate::base::text::shell::{quote, quote_path};
use crate::deployment::server_config::image::bitnami;
use crate::deployment::storage::is_supervised;

#[derive(Debug, Clone)]
pub(crate) struct Container {
    program: &'static str,
    name: String,
    compose: Option<Compose>,
    /// The container was created with `--rm`.
    is_temporary: bool,
    /// The paths in the container that outlive it.
    volumes: Vec<ContainerVolume>,
    started: String,
}

pub(super) fn site(found: &container::Container, data: Option<&Path>) -> Site {
    site_with(found, found.volumes(), data)
}

fn site_with(
    found: &container::Container,
    volumes: Vec<ContainerVolume>,
    data: Option<&Path>,
) -> Site {
    let container::Container { engine, name, inspect, .. } = found;
    let program = engine.program;
    let files = inspect.compose_label("project.config_files");
    let volume = data.and_then(|data| ContainerVolume::holding(&volumes, data)).cloned();
    let storage = DataPersistence::of_container(found, &volumes, data);
    let container = Container {
        program,
        name: name.clone(),
        compose: Compose::of(program, inspect),
        is_temporary: inspect.host_config.auto_remove,
        volumes,
        started: inspect.state.started_at.clone().unwrap_or_default(),
    };
    Site {
        deployment: if is_supervised(found) {
            Deployment::Unknown
        } else {
            Deployment::Container(container)
        },
        volume: volume.and_then(|it| it.source),
        manager: bitnami_script(inspect.path.iter().chain(&inspect.config.image)),
        config: Some(files.unwrap_or("the command that creates the container").to_owned()),
        storage,
        ..Site::default()
    }
}

/// Names the script of Bitnami's image, if one of `names` belongs to that image.
pub(super) fn bitnami_script<'a>(names: impl IntoIterator<Item = &'a String>) -> Option<String> {
    names
        .into_iter()
        .any(|name| bitnami::is_named_in(name))
        .then(|| "Bitnami's start script".to_owned())
}

impl Site {
    /// Returns the container and its data directory, if removing the container deletes the data.
    pub(super) fn data_on_no_volume(&self) -> Option<(&Container, &Path)> {
        match (&self.deployment, &self.files) {
            (Deployment::Container(it), FileAccess::Container { data, .. })
                if !it.has_volume(data) =>
            {
                Some((it, data.as_path()))
            }
            _ => None,
        }
    }
}

impl Container {
    pub(super) fn command(&self, verb: &str) -> String {
        format!("{} {verb} {}", self.program, quote(&self.name))
    }

    pub(super) fn stop(&self, name: &str) -> RepairPlan {
        if self.is_temporary {
            return RepairPlan::manual(format!(
                "Copy the data of {name} with `{} cp`, because a stop deletes a container with \
                 --rm and its anonymous volumes. Then stop it.",
                self.program
            ));
        }
        RepairPlan::shell(format!("Stop {name}."), [self.command("stop")])
    }

    pub(super) fn start(&self, name: &str) -> RepairPlan {
        if self.is_temporary {
            return RepairPlan::manual("Create the container again, with the same volumes.");
        }
        RepairPlan::shell(format!("Start {name}."), [self.command("start")])
    }

    pub(super) fn restart(&self, name: &str) -> RepairPlan {
        RepairPlan::shell(format!("Restart {name}."), [self.command("restart")])
    }

    /// Creates the container again, because a restart would keep the settings that it was created
    /// with.
    pub(super) fn recreate(&self) -> RepairPlan {
        let text = format!(
            "Create the container {} again, with the new settings and the same volumes.",
            self.name
        );
        match &self.compose {
            Some(compose) => compose.recreate(self, text),
            None => RepairPlan::manual(text),
        }
    }

    /// Returns a command that fails unless Compose's definition joins an existing cluster.
    pub(super) fn expect_existing(&self) -> Option<String> {
        Some(
            self.compose
                .as_ref()?
                .expect("existing", "the service's initial-cluster-state is not existing"),
        )
    }

    /// Returns whether `data` is on a volume. That volume can still end with the container's
    /// process, which [`Site::obstacle`] checks.
    pub(super) fn has_volume(&self, data: &Path) -> bool {
        ContainerVolume::holding(&self.volumes, data).is_some()
    }

    /// Returns the start of a command that runs `ekutl` on this container's volumes.
    pub(super) fn ekutl(&self) -> String {
        self.command("run --rm --pull never --user 0 --volumes-from") + " etcdkit ekutl"
    }

    /// Returns a command that renames `path` on a volume. It uses busybox, because etcd's image has
    /// no `mv`.
    pub(super) fn set_aside(&self, path: &Path) -> Option<String> {
        if !self.has_volume(path) || self.is_temporary {
            return None;
        }
        let old = format!("{}.{}.old", path.display(), self.repair_tag());
        let script = format!("test ! -e {} || {}", quote_path(path), rename(path, old.as_ref()));
        let run = self.command("run --rm --volumes-from");
        Some(format!("{run} busybox sh -c {}", quote(&script)))
    }

    pub(super) fn image_note(&self, data: &Path) -> RepairPlan {
        let has_path =
            ContainerVolume::holding(&self.volumes, data).is_some_and(|it| it.source.is_some());
        let reason = if has_path {
            format!(
                "This user cannot read the volume, so the commands need etcdkit's image. As root on the \
                 engine's own host, `ekutl doctor --container {}` prints commands that do not.",
                quote(&self.name)
            )
        } else {
            "The volume has no lasting path on the host, so the commands need etcdkit's image."
                .to_owned()
        };
        RepairPlan::note(format!(
            "{reason} To use a backup, copy it to the volume with `{} cp`, and give its path there.",
            self.program
        ))
    }

    /// Returns the time of the last start as digits, which differ between two repairs.
    pub(super) fn repair_tag(&self) -> String {
        self.started.chars().filter(char::is_ascii_digit).take("YYYYMMDDhhmmss".len()).collect()
    }

    pub(super) fn copy_path(&self) -> PathBuf {
        unused(&std::path::absolute(&self.name).unwrap_or(self.name.clone().into()), ".data")
    }

    /// Stops the container, and copies its data to the host. The copy later becomes a volume,
    /// because `cp` back into a container would merge the directories.
    pub(super) fn stop_and_copy(&self, name: &str, data: &Path) -> RepairPlan {
        let from = quote(&format!("{}:{}", self.name, data.display()));
        let copy = format!("{} cp {from} {}", self.program, quote_path(&self.copy_path()));
        let (verb, copy) = if self.is_temporary {
            ("Pause", as_one(&[copy, self.command("kill")]))
        } else {
            ("Stop", copy)
        };
        RepairPlan::shell(format!("{verb} {name}."), [self.command(&verb.to_lowercase())]).then(
            RepairPlan::shell("Its data is on no volume, so copy it out of the container.", [copy]),
        )
    }

    pub(super) fn recreate_with_volume(&self, data: &Path) -> RepairPlan {
        RepairPlan::manual(format!(
            "Give the copy to etcd's user, and create the container again with the volume {}:{}.",
            self.copy_path().display(),
            data.display()
        ))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::base::container::inspect::Inspect;
    use crate::doctor::repair::{
        CommandRoute, MemberIdentity, MemberPresence, MemberState, Repair, RepairMember,
    };

    #[test]
    fn unknown_supervisor_gets_a_backup_and_sentences() {
        let anonymous = &*"a".repeat(64);
        for (label, volume, expected) in [
            ("other", "data", " restart e1"),
            ("io.podman.compose.project", "data", "Restart etcd.\n"),
            ("PODMAN_SYSTEMD_UNIT", "data", "Restart etcd.\n"),
            ("PODMAN_SYSTEMD_UNIT", anonymous, "so a restart erases it"),
        ] {
            let inspect = json!({
                "Config": {"Labels": {label: "etcd"}},
                "HostConfig": {"AutoRemove": true},
                "Mounts": [{"Type": "volume", "Name": volume, "Destination": "/etcd"}],
            });
            let inspect: Inspect = serde_json::from_value(inspect).unwrap();
            let volumes = ContainerVolume::list(&inspect, &[]);
            let engine = Default::default();
            let found = container::Container {
                engine,
                name: "e1".into(),
                inspect: inspect.into(),
                note: None,
            };
            let member = &RepairMember {
                identity: MemberIdentity::new(Some("m0"), &[], false),
                site: site_with(&found, volumes, Some("/etcd".as_ref())),
                state: MemberState { presence: MemberPresence::Answers, ..MemberState::default() },
            };
            let plan = Repair::Restart { member, has_new_settings: false, then: None }
                .plan()
                .finish(&|_, _| CommandRoute::default());
            assert!(plan.steps[0].commands[0].starts_with("ekctl snapshot save"), "{plan:?}");
            let next =
                format!("{}{}\n", plan.steps[1].description, plan.steps[1].commands.concat());
            assert!(next.contains(expected), "{label}: {next}");
        }
    }
}
