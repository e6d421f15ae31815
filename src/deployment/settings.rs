//! A member's settings, in whichever form they were written.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::discover::OtherConfiguration;
use super::{EtcdProcess, Installer, NodeRoot, Obsolete, SettingForm, UnitNeed};
use crate::base::container::{Workload, WorkloadState};
use crate::base::disk::{OnDisk, Storage as _};
use crate::base::excerpt::{Url, is_key_data};
use crate::base::release::EtcdVersion;
use crate::base::text::initial_cluster;
use crate::deployment::server_config::file_keys::TypeMismatch;
use crate::deployment::server_config::image::default_data_dir;
use crate::deployment::server_config::{Flag, FlagKind};
use crate::inspect::MemberFacts;

/// Stands for a part of a value that only the running system knows. No argument can contain it.
pub(crate) const UNKNOWN: &str = "\0";

/// The flag with which etcd 3.4 starts on the data of 3.5.
pub(crate) const NEXT_VERSION_FLAG: &str = "next-cluster-version-compatible";

/// The values can hold passwords, so this type has no `Debug`.
#[derive(Default)]
pub(crate) struct MemberSettings {
    pub(crate) root: NodeRoot,
    pub(crate) installer: Option<Installer>,
    /// The container or Pod that `--container` or `--pod` named.
    pub(crate) workload: Option<Workload>,
    /// The process that `--pid` named.
    pub(crate) process: Option<EtcdProcess>,
    /// The workloads of the other members, the running ones first.
    pub(crate) peers: Vec<Workload>,
    /// What the container runtime says about etcd.
    pub(crate) state: Option<WorkloadState>,
    /// Nothing shows that etcd's files are on this machine, so no local path stands for them.
    pub(crate) is_remote: bool,
    /// The files that were read, the main one first.
    pub(crate) files: Vec<PathBuf>,
    /// Names the file of `--config-file`, which replaces all flags and variables.
    pub(super) config_file: Option<String>,
    /// That file, if it is on this machine.
    pub(crate) config_path: Option<PathBuf>,
    /// The values that apply, by flag. A boolean is `true` or `false`.
    pub(super) values: BTreeMap<Flag, String>,
    pub(super) sources: BTreeMap<Flag, SettingForm>,
    /// Every source of settings was read, so a flag without a value has its default.
    pub(crate) is_complete: bool,
    /// The names of the flags on the command line, if that is known.
    pub(crate) command_line: Option<BTreeSet<String>>,
    /// The settings that apply, and that some release no longer has.
    pub(crate) obsolete: Vec<Obsolete>,
    pub(crate) rejections: Vec<RejectedSetting>,
    /// [`NEXT_VERSION_FLAG`] is on. No later version has that flag, so it is not among the values.
    pub(crate) accepts_next_version: bool,
    /// `--discovery` is set. etcd 3.7 lacks that flag, so it is not among the values either.
    pub(crate) uses_v2_discovery: bool,
    /// The server is `ekd`. It logs the newest version, but runs a directory at its stored one.
    pub(crate) is_ekd: bool,
    /// `ekd` runs with `--ephemeral` or `--from`.
    pub(super) has_temporary_data: bool,
    /// The version in the name of the image.
    pub(crate) version: Option<EtcdVersion>,
    pub(crate) user_id: Option<u32>,
    /// Whether etcd's user is in a group, for each group ID for which that is known.
    pub(crate) groups: BTreeMap<u32, bool>,
    /// etcd is known to reach its files through the host's directories.
    pub(crate) has_host_paths: bool,
    /// The unit may create paths before it starts etcd.
    pub(crate) prepares_paths: bool,
    pub(crate) working_directory: Option<PathBuf>,
    pub(crate) mounts: Vec<Mount>,
    /// The URLs, without paths, of the probes whose failure makes the kubelet stop etcd.
    pub(crate) probe_urls: Vec<Url>,
    /// The other files in the manifest's directory that define the same Pod, with their data.
    pub(crate) rival_manifests: Vec<(PathBuf, Option<PathBuf>)>,
    /// Another program starts etcd, possibly in a container with other paths.
    pub(crate) is_wrapped: bool,
    /// The name of the systemd unit.
    pub(crate) unit: Option<String>,
    pub(crate) unit_needs: Vec<UnitNeed>,
    pub(crate) other_configurations: Vec<OtherConfiguration>,
    pub(crate) warnings: Vec<String>,
    /// The sources that could not be read, each with the reason.
    pub(crate) skipped: Vec<String>,
}

pub(crate) struct Mount {
    pub(crate) container: PathBuf,
    /// `None` if the volume has no known path on the host.
    pub(crate) host: Option<PathBuf>,
}

/// A setting that keeps etcd from starting. It holds names, and never a value.
pub(crate) enum RejectedSetting {
    Undefined {
        flag: String,
        similar: Option<&'static str>,
    },
    /// A flag that etcd 3.6 introduced.
    TooNew(Flag),
    /// `peer-transport-security` has no keys, which etcd rejects since 3.6.
    EmptyPeerSection,
    /// A key of the config file has the wrong type, lacks a value, or conflicts with its successor.
    FileKey(TypeMismatch),
    Conflict {
        flag: String,
        variable: String,
    },
    Invalid {
        flag: Flag,
        source: String,
        expected: &'static str,
    },
    /// etcd rejects the known settings, unless a source that was not read sets `missing`.
    Incomplete {
        missing: Flag,
        rule: String,
    },
    /// The argument at this position, from 1, is not a flag with a value.
    Stray(usize),
    MissingFile(PathBuf),
}

impl MemberSettings {
    /// Returns empty settings, for a node whose configuration was not found.
    pub(crate) fn unavailable(root: &NodeRoot, reason: &str) -> Self {
        let skipped = vec![format!("the settings and certificates: {reason}")];
        Self { root: root.clone(), skipped, ..Self::default() }
    }

    /// Takes the paths for those of the node, and supplies the installer's CA if they name none.
    pub(crate) fn installed_by(self, installer: Installer, root: &NodeRoot) -> Self {
        let mut settings =
            Self { installer: Some(installer), root: root.clone(), mounts: Vec::new(), ..self };
        let ca = settings.path(Flag::TrustedCaFile).ok().flatten();
        if !ca.is_some_and(|file| file.try_exists().unwrap_or(true)) {
            settings
                .values
                .extend(installer.authority().map(|it| (Flag::TrustedCaFile, it.to_owned())));
        }
        settings
    }

    #[cfg(test)]
    pub(crate) fn set(&mut self, flag: Flag, value: &str) {
        self.values.insert(flag, value.to_owned());
    }

    pub(crate) fn is_set(&self, flag: Flag) -> bool {
        self.values.contains_key(&flag)
    }

    /// Returns whether the command line has the flag, as opposed to a variable or a file.
    pub(crate) fn has_argument(&self, name: &str) -> bool {
        self.command_line.as_ref().is_some_and(|line| line.contains(name))
    }

    /// Returns the form in which a setting is written, if it is set.
    pub(crate) fn source(&self, flag: Flag) -> Option<SettingForm> {
        if self.is_set(flag) { self.sources.get(&flag).copied() } else { None }
    }

    /// Returns the flags that are set, in the order of their names.
    pub(crate) fn flags(&self) -> impl Iterator<Item = Flag> {
        let mut flags = Vec::from_iter(self.values.keys().copied());
        flags.sort_by_key(|flag| flag.name());
        flags.into_iter()
    }

    pub(crate) fn is_known(&self, flag: Flag) -> bool {
        self.raw(flag).is_some()
    }

    /// Returns a value that is set and known, with any secret in it.
    pub(super) fn raw(&self, flag: Flag) -> Option<&str> {
        self.values.get(&flag).map(String::as_str).filter(|value| !value.contains(UNKNOWN))
    }

    /// Returns a value that is set and known. It must not be one that holds URLs.
    pub(crate) fn text(&self, flag: Flag) -> Option<&str> {
        debug_assert!(
            flag.kind() != FlagKind::Urls && flag != Flag::InitialCluster,
            "--{flag} holds URLs"
        );
        self.raw(flag)
    }

    pub(crate) fn urls(&self, flag: Flag) -> Vec<Url> {
        Url::list(self.raw(flag).unwrap_or_default())
    }

    /// Returns the name and the URL of each entry of `--initial-cluster` that has a name.
    pub(crate) fn initial_cluster(&self) -> Vec<(&str, Url)> {
        self.cluster_entries().filter_map(|(name, url)| Some((name, Url::new(url?)))).collect()
    }

    /// A folded line in YAML leaves a space after each comma.
    fn cluster_entries(&self) -> impl Iterator<Item = (&str, Option<&str>)> {
        let text = self.raw(Flag::InitialCluster).unwrap_or_default().trim_end();
        initial_cluster::entries(text).map(|(name, url)| (name.trim_start(), url))
    }

    /// Returns whether other machines use TLS, even if the member also has a plaintext listener.
    pub(crate) fn advertises_tls(&self) -> bool {
        self.urls(Flag::AdvertiseClientUrls).iter().any(Url::is_https)
    }

    pub(crate) fn is_on(&self, flag: Flag) -> bool {
        self.text(flag) == Some("true")
    }

    pub(crate) fn list(&self, flag: Flag) -> Vec<String> {
        let items = self.text(flag).unwrap_or_default().split(',').map(str::trim);
        items.filter(|item| !item.is_empty()).map(str::to_owned).collect()
    }

    /// Returns the files among the values of `--log-outputs`, as etcd sees them.
    pub(crate) fn log_files(&self) -> Vec<String> {
        let mut outputs = self.list(Flag::LogOutputs);
        outputs.retain(|it| {
            !["default", "stderr", "stdout", "systemd/journal"].contains(&it.as_str())
                && !["/dev/", "/proc/"].iter().any(|start| it.starts_with(start))
                && !it.contains("://")
        });
        outputs
    }

    /// Returns the local path that a flag names, or the reason why it is unknown.
    pub(crate) fn path(&self, flag: Flag) -> Result<Option<PathBuf>, String> {
        let path = self.values.get(&flag).map(|value| self.locate(value)).transpose();
        path.map_err(|reason| format!("--{flag} {reason}"))
    }

    /// Translates a path that etcd sees. The error continues a sentence about the setting.
    pub(crate) fn locate(&self, value: &str) -> Result<PathBuf, String> {
        if value.contains(UNKNOWN) {
            return Err("depends on a variable whose value is unknown".to_owned());
        }
        if is_key_data(value) {
            return Err("holds the content of a file instead of its path".to_owned());
        }
        let inside = || {
            if matches!(self.workload, Some(Workload::Container(_))) {
                format!("is {value}, which is inside the container")
            } else if self.is_remote {
                format!("is {value}, which is inside the Pod")
            } else {
                format!("is {value}, which is on no hostPath volume of the Pod")
            }
        };
        if self.is_remote {
            return Err(inside());
        }
        let path = self.working_directory.as_deref().unwrap_or(Path::new("")).join(value);
        if path.is_relative() {
            return Err(format!("is {value}, and etcd's working directory is unknown"));
        }
        if let Some(process) = &self.process {
            return process.lasting_path(&path).ok_or_else(|| {
                match process.current_path(&path).metadata() {
                    Ok(_) => format!("is {value}, which has no path that outlives the process"),
                    Err(error) => format!("is {value}, which cannot be read: {error}"),
                }
            });
        }
        if self.unit.is_some()
            && path.starts_with("/run/credentials")
            && !self.root.locate(&path).exists()
        {
            return Err(format!("is {value}, which systemd provides only while the unit runs"));
        }
        if self.is_wrapped && !self.root.locate(&path).exists() {
            return Err(format!("is {value}, which may be a path inside a container"));
        }
        if self.mounts.is_empty() && self.workload.is_none() {
            return Ok(self.root.locate(path));
        }
        let mounts = self.mounts.iter();
        let matches =
            mounts.filter_map(|it| Some((&it.host, path.strip_prefix(&it.container).ok()?)));
        match matches.min_by_key(|(_, rest)| rest.components().count()) {
            // Unlike `join`, this adds no slash to a mounted file.
            Some((Some(host), rest)) => {
                Ok(self.root.locate(host.iter().chain(rest).collect::<PathBuf>()))
            }
            _ => Err(inside()),
        }
    }

    pub(crate) fn data_dir(&self) -> Result<PathBuf, String> {
        let configured = self.path(Flag::DataDir)?;
        if self.has_temporary_data {
            return Err("ekd uses a temporary directory".to_owned());
        }
        match configured {
            Some(path) => Ok(path),
            None if self.is_complete => self
                .locate(&self.default_data_dir())
                .map_err(|reason| format!("the default --data-dir {reason}")),
            None => Err("the configuration does not set --data-dir".to_owned()),
        }
    }

    /// Returns whether `path` is the configured data directory.
    pub(crate) fn has_data_dir(&self, path: &Path) -> bool {
        let disk = OnDisk::default();
        self.data_dir().is_ok_and(|own| disk.resolve(&own) == disk.resolve(path))
    }

    /// Returns the data directory as etcd sees it.
    pub(crate) fn own_data_dir(&self) -> Option<PathBuf> {
        if self.has_temporary_data {
            return None;
        }
        let value = match self.values.get(&Flag::DataDir) {
            Some(value) => value.clone(),
            None if self.is_complete => self.default_data_dir(),
            None => return None,
        };
        let path = self.working_directory.as_deref().unwrap_or(Path::new("")).join(&value);
        (path.is_absolute() && !value.contains(UNKNOWN)).then_some(path)
    }

    fn default_data_dir(&self) -> String {
        default_data_dir(self.values.get(&Flag::Name).map_or("default", String::as_str))
    }

    /// Returns the configured name and peer URLs, or etcd's defaults if they apply.
    ///
    /// Like those of a stored member, these URLs are exact, for comparisons.
    pub(crate) fn member_facts(&self) -> MemberFacts {
        let value = |flag: Flag| {
            let has_default = self.is_complete && !self.is_set(flag);
            self.raw(flag).or(has_default.then_some(flag.default_value()))
        };
        let urls = value(Flag::InitialAdvertisePeerUrls);
        MemberFacts {
            name: value(Flag::Name).map(str::to_owned),
            peer_urls: urls.map(|urls| urls.split(',').map(|it| it.trim().to_owned()).collect()),
            ..MemberFacts::default()
        }
    }

    /// Returns whether a member without data would look for other members.
    pub(crate) fn has_peers(&self) -> bool {
        self.names_other_members() || self.text(Flag::InitialClusterState) == Some("existing")
    }

    /// Returns whether `--initial-cluster` is known to have no other member, and nothing replaces it.
    pub(crate) fn lists_only_itself(&self) -> bool {
        let is_default = self.is_complete && !self.is_set(Flag::InitialCluster);
        (is_default || self.is_known(Flag::InitialCluster)) && !self.names_other_members()
    }

    fn names_other_members(&self) -> bool {
        let mut names = self.cluster_entries().map(|(name, _)| name);
        names.next().is_some_and(|first| names.any(|name| name != first))
            || self.uses_v2_discovery
            || [Flag::DiscoverySrv, Flag::DiscoveryToken].into_iter().any(|flag| self.is_set(flag))
    }

    /// Names the files in which the user changes a setting.
    pub(crate) fn place(&self) -> String {
        let is_generated = self.installer.and_then(Installer::supervisor).is_some();
        match &self.config_file {
            Some(file) if !is_generated => file.clone(),
            _ => self.all_places(),
        }
    }

    /// Also names the files that only hold the command line, the volumes or the probes.
    pub(crate) fn all_places(&self) -> String {
        if let Some(name) = self.installer.and_then(Installer::supervisor) {
            return format!("the etcd-arg setting of {name}");
        }
        if self.files.is_empty()
            && let Some(workload) = &self.workload
        {
            return format!("the definition of {workload}");
        }
        let files: Vec<_> = self.files.iter().map(|file| file.display().to_string()).collect();
        if files.is_empty() { "etcd's configuration".to_owned() } else { files.join(" or ") }
    }
}
