//! The parts of `inspect` and `volume inspect` that etcdkit reads, for Docker and Podman.
//!
//! Arguments and variables can hold passwords, so these types have no `Debug`.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Deserializer};

use crate::base::container::reply::non_empty;

/// An engine's description of a container.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct Inspect {
    #[serde(deserialize_with = "non_empty")]
    pub(crate) id: Option<String>,
    /// Docker puts a slash before the name.
    #[serde(deserialize_with = "non_empty")]
    pub(crate) name: Option<String>,
    /// The program of the main process.
    pub(crate) path: Option<String>,
    pub(crate) args: Vec<String>,
    /// The container's `/etc/hostname`, as a path on the engine's host.
    #[serde(deserialize_with = "non_empty")]
    pub(crate) hostname_path: Option<String>,
    pub(crate) restart_count: u64,
    pub(crate) state: ProcessState,
    pub(crate) config: Config,
    pub(crate) host_config: HostConfig,
    pub(crate) mounts: Vec<Mount>,
    pub(crate) network_settings: NetworkSettings,
}

impl Inspect {
    pub(crate) fn label(&self, name: &str) -> Option<&str> {
        self.config.labels.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    /// Returns one of Compose's labels, such as `project` or `service`.
    pub(crate) fn compose_label(&self, name: &str) -> Option<&str> {
        self.label(&format!("com.docker.compose.{name}"))
    }

    /// Returns the program and its arguments.
    pub(crate) fn command(&self) -> Vec<String> {
        let mut command: Vec<_> = self.path.iter().chain(&self.args).cloned().collect();
        // Podman repeats a program without arguments in `Args`.
        let is_one_word = self.config.entrypoint.len() + self.config.cmd.len() == 1;
        if is_one_word && matches!(&command[..], [program, argument] if program == argument) {
            command.pop();
        }
        command
    }

    /// Returns the name and the value of each environment variable.
    pub(crate) fn variables(&self) -> impl Iterator<Item = (&str, &str)> {
        self.config.env.iter().filter_map(|entry| entry.split_once('='))
    }

    /// Returns the directory of a volume that `mount` shows, unless it shows the whole volume.
    pub(in crate::base::container) fn subpath<'a>(&'a self, mount: &'a Mount) -> Option<&'a str> {
        // Podman reports it with the mount, and Docker only with the request.
        let destination = Path::new(mount.destination.as_ref()?);
        let request =
            self.host_config.mounts.iter().find(|it| Path::new(&it.target) == destination);
        let subpath =
            mount.sub_path.as_ref().or_else(|| request?.volume_options.subpath.as_ref())?;
        Some(subpath.trim_matches('/')).filter(|path| !path.is_empty())
    }

    pub(crate) fn uses_host_network(&self) -> bool {
        self.host_config.network_mode == "host"
    }

    /// Returns the container whose network this one shares.
    pub(in crate::base::container) fn network_owner(&self) -> Option<&str> {
        self.host_config.network_mode.strip_prefix("container:")
    }
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct ProcessState {
    #[serde(deserialize_with = "non_empty")]
    pub(crate) status: Option<String>,
    pub(crate) running: bool,
    pub(crate) restarting: bool,
    pub(crate) paused: bool,
    #[serde(rename = "OOMKilled")]
    pub(crate) oom_killed: bool,
    pub(crate) pid: Option<u64>,
    pub(crate) exit_code: i64,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) error: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) started_at: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) finished_at: Option<String>,
    pub(crate) health: Health,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct Health {
    pub(crate) status: String,
}

/// The settings of the image, merged with those of the container.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct Config {
    #[serde(deserialize_with = "non_empty")]
    pub(crate) image: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) hostname: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) user: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) working_dir: Option<String>,
    #[serde(deserialize_with = "words")]
    pub(crate) entrypoint: Vec<String>,
    pub(crate) cmd: Vec<String>,
    pub(crate) env: Vec<String>,
    pub(crate) labels: BTreeMap<String, String>,
}

/// Podman 4 has one string where the other engines have a list.
fn words<'de, D: Deserializer<'de>>(field: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged)]
    enum Words {
        List(Vec<String>),
        Line(String),
    }
    Ok(match Words::deserialize(field)? {
        Words::List(words) => words,
        Words::Line(line) if line.is_empty() => Vec::new(),
        Words::Line(line) => vec![line],
    })
}

/// What the creator of the container asked for.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct HostConfig {
    pub(crate) network_mode: String,
    pub(crate) auto_remove: bool,
    /// The values of `--volume`.
    pub(crate) binds: Vec<String>,
    /// The values of `--mount`. Only Docker lists them.
    pub(crate) mounts: Vec<MountRequest>,
    /// The options of each `--tmpfs`, by its path.
    pub(crate) tmpfs: BTreeMap<String, String>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct MountRequest {
    pub(crate) source: String,
    target: String,
    volume_options: VolumeOptions,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct VolumeOptions {
    subpath: Option<String>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct Mount {
    #[serde(rename = "Type")]
    pub(crate) kind: MountKind,
    /// The name of the volume.
    #[serde(deserialize_with = "non_empty")]
    pub(crate) name: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) source: Option<String>,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) destination: Option<String>,
    #[serde(rename = "RW")]
    pub(crate) is_writable: Option<bool>,
    sub_path: Option<String>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum MountKind {
    Bind,
    Volume,
    Tmpfs,
    #[default]
    #[serde(other)]
    Other,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct NetworkSettings {
    /// Where each port, such as `2379/tcp`, is published.
    pub(crate) ports: BTreeMap<String, Vec<PortBinding>>,
    pub(crate) networks: BTreeMap<String, Network>,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct PortBinding {
    /// Podman 4 leaves this empty for all interfaces.
    #[serde(deserialize_with = "non_empty")]
    pub(crate) host_ip: Option<String>,
    pub(crate) host_port: String,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct Network {
    #[serde(rename = "IPAddress", deserialize_with = "non_empty")]
    pub(crate) ipv4: Option<String>,
    #[serde(rename = "GlobalIPv6Address", deserialize_with = "non_empty")]
    pub(crate) ipv6: Option<String>,
}

/// An item of `volume inspect`.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct NamedVolume {
    pub(crate) name: String,
    #[serde(deserialize_with = "non_empty")]
    pub(crate) driver: Option<String>,
    pub(crate) options: DriverOptions,
}

/// The arguments that the `local` driver passes to `mount`.
#[derive(Clone, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(crate) struct DriverOptions {
    #[serde(rename = "device", deserialize_with = "non_empty")]
    pub(crate) device: Option<String>,
    #[serde(rename = "type")]
    pub(crate) file_system: String,
    #[serde(rename = "o")]
    pub(crate) flags: String,
}
