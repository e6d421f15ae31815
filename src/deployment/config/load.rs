//! Reads a configuration file, and recognizes its form by its content.

use std::io;
use std::path::{Path, PathBuf};

use serde_json::Value;

use super::launch::{Launch, apply_yaml};
use super::{checks, env_file, pod, unit};
use crate::base::container::manifest::Manifest;
use crate::base::container::{Workload, WorkloadState};
use crate::base::text::bounded;
use crate::deployment::error::unreadable;
use crate::deployment::server_config::Flag;
use crate::deployment::server_config::config_file::{document, etcd_settings};
use crate::deployment::server_config::file_keys::mismatches;
use crate::deployment::{Error, EtcdProcess, Installer, MemberSettings, NodeRoot};
use crate::format::input::decode_text;

pub(super) const MAX_FILE_BYTES: u64 = 1 << 20;
const RKE2_MANIFEST: &str = "/var/lib/rancher/rke2/agent/pod-manifests/etcd.yaml";

/// Reads `file`. If an installer's unit or Pod refers to it, that supplies the other settings.
pub(crate) fn load(file: &Path, root: &NodeRoot) -> Result<MemberSettings, Error> {
    let installer = Installer::of(&std::path::absolute(file).unwrap_or_default());
    let file = root.confine(file);
    let launcher = match installer {
        Some(Installer::Rke2) => Some(root.locate(RKE2_MANIFEST)).filter(|it| it.is_file()),
        Some(Installer::Kubespray | Installer::Debian | Installer::Rpm) => {
            unit::find("etcd.service", root)
        }
        _ => None,
    };
    let uses_file = |it: &MemberSettings| {
        it.files.iter().any(|used| used.canonicalize().ok() == file.canonicalize().ok())
    };
    let whole = launcher.map(|launcher| read(&launcher, root)).transpose()?.filter(uses_file);
    let mut settings = whole.map_or_else(|| read(&file, root), Ok)?;
    settings.installer =
        installer.or_else(|| settings.files.iter().find_map(|it| Installer::of(it)));
    Ok(settings)
}

/// Reads a Pod manifest or etcd's YAML file to connect to its etcd. The result has no defaults.
pub(crate) fn load_for_client(file: &Path, root: &NodeRoot) -> Result<MemberSettings, Error> {
    let text = read_text(file).map_err(|error| unreadable(file, error))?;
    let document = parse_yaml(file, &text)?;
    let mut settings = MemberSettings {
        root: root.clone(),
        files: vec![file.to_owned()],
        ..MemberSettings::default()
    };
    match Manifest::from_document(&document) {
        Some(manifest) => pod::read(&manifest, &mut settings).guess(&mut settings),
        None => apply_yaml(&document, &mut settings),
    }
    Ok(settings)
}

/// Returns whether `file` is readable, and describes a Pod.
pub(crate) fn is_pod_manifest(file: &Path) -> bool {
    let Ok(text) = read_named(file) else { return false };
    parse_yaml(file, &text).is_ok_and(|document| Manifest::from_document(&document).is_some())
}

/// Reads the arguments, the variables and the config file of a running etcd.
pub(crate) fn load_process(pid: u32) -> Result<MemberSettings, Error> {
    let process = EtcdProcess::open(pid)?;
    let launch = Launch {
        command: process.command.clone(),
        arguments: Some(process.command[1..].to_vec()),
        environment: process.variables()?,
        has_all_variables: true,
        uses_host_network: true,
    };
    let working_directory = Some(process.directory.clone());
    let mut settings =
        MemberSettings { working_directory, process: Some(process), ..MemberSettings::default() };
    launch.apply(&mut settings)?;
    // Fail if no value is known. A config file replaces all other values, even if it cannot be
    // read.
    if !settings.is_complete && settings.values.is_empty() {
        return Err(Error::UnknownSettings(pid));
    }
    Ok(settings)
}

fn read(file: &Path, root: &NodeRoot) -> Result<MemberSettings, Error> {
    let text = read_text(file).map_err(|error| unreadable(file, error))?;
    let mut settings = MemberSettings {
        root: root.clone(),
        files: vec![file.to_owned()],
        ..MemberSettings::default()
    };
    if text.trim().is_empty() && Installer::of(file) == Some(Installer::Kubeadm) {
        return Err(Error::EmptyManifest(file.to_owned()));
    }
    if unit::is_unit(&text) {
        unit::read(file, &text, &mut settings)?.apply(&mut settings)?;
    } else if env_file::is_env_file(&text) {
        let mut launch = Launch::default();
        env_file::read(&text, &mut launch.environment);
        launch.apply(&mut settings)?;
    } else {
        let document = parse_yaml(file, &text)?;
        if let Some(manifest) = Manifest::from_document(&document) {
            if !manifest.is_live() {
                settings.rival_manifests = pod::rivals(file, &manifest, root);
            } else {
                // kubectl printed this manifest, possibly on another machine than the Pod's node.
                settings.is_remote = root.directory().is_none()
                    && manifest.spec.node_name != Some(unit::host_name(root));
                settings.state = settings.is_remote.then(|| WorkloadState::of_pod(&manifest));
            }
            pod::read(&manifest, &mut settings).apply(&mut settings)?;
        } else if document["services"].is_object() {
            return Err(Error::Compose(file.to_owned()));
        } else if document["spec"]["template"].is_object() {
            return Err(Error::PodTemplate(file.to_owned()));
        } else if etcd_settings(&document).is_empty() && mismatches(&document).is_empty() {
            return Err(Error::NoSettings(file.to_owned()));
        } else {
            apply_yaml(&document, &mut settings);
            checks::finish(&mut settings);
        }
    }
    Ok(settings)
}

pub(super) fn read_text(file: &Path) -> io::Result<String> {
    let bytes = bounded::read_file(file, MAX_FILE_BYTES)?;
    // Replace invalid bytes, because etcd accepts a comment in another encoding.
    let text = decode_text(&bytes).unwrap_or_else(|| String::from_utf8_lossy(&bytes).into_owned());
    Ok(text.replace("\r\n", "\n"))
}

/// Reads a file that another file names. A pipe would block.
pub(crate) fn read_named(file: &Path) -> io::Result<String> {
    if !file.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    read_text(file)
}

/// Reads the file of `--config-file` out of a container. Returns its path there, and its text.
pub(super) fn copy_config_file(settings: &MemberSettings) -> Option<(PathBuf, String)> {
    let path = settings.working_directory.as_ref()?.join(settings.text(Flag::ConfigFile)?);
    if let Some(process) = &settings.process {
        return read_named(&process.current_path(&path)).ok().map(|text| (path, text));
    }
    let Some(Workload::Container(container)) = &settings.workload else { return None };
    container.read_text(&path, MAX_FILE_BYTES).map(|text| (path, text))
}

pub(super) fn parse_yaml(file: &Path, text: &str) -> Result<Value, Error> {
    document(text).map_err(|reason| Error::Yaml { file: file.to_owned(), reason })
}
