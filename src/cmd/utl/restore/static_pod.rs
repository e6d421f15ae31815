//! The two places of a static Pod's manifest. Stopping the Pod moves it one directory up.
//!
//! A dry run reads the manifest while etcd runs, so the line that it prints names the other place.

use std::path::{Path, PathBuf};

use crate::base::text::shell::quote_path;
use crate::cmd::Error;
use crate::deployment::server_config::Flag;
use crate::deployment::{self, NodeRoot, is_pod_manifest};
use crate::maintain::parent_of;

const DIRECTORY: &str = "manifests";
const API_SERVER: &str = "kube-apiserver.yaml";

/// A manifest that the kubelet still reads.
pub(super) struct StaticPod {
    pub(super) active: PathBuf,
    pub(super) parked: PathBuf,
}

impl StaticPod {
    /// `config` can also be the parked path, before the manifest has moved there.
    pub(super) fn of(config: &Path) -> Option<Self> {
        let file = std::path::absolute(config).ok()?;
        let active = match file.try_exists() {
            Ok(false) => active_path(&file)?,
            _ => file,
        };
        let parked = parked_path(&active)?;
        if is_pod_manifest(&active) { Some(Self { active, parked }) } else { None }
    }

    /// Returns the command that stops etcd, and the API server if this node has one.
    pub(super) fn stop_command(&self) -> String {
        let directory = parent_of(&self.parked);
        let mut files = vec![self.active.with_file_name(API_SERVER), self.active.clone()];
        files.retain(|file| file.exists());
        let replaces_copy = files.iter().filter_map(|it| parked_path(it)).any(|it| it.exists());
        let backup = if replaces_copy { " --backup=numbered" } else { "" };
        let files = Vec::from_iter(files.iter().map(|file| quote_path(file))).join(" ");
        format!("mv{backup} {files} {}", quote_path(directory))
    }
}

/// Returns the hint for a `config` that the stop has probably moved.
///
/// The restore does not read that file by itself, because it can also be an outdated copy.
pub(super) fn moved_hint(config: &Path) -> Option<String> {
    let parked = parked_path(config)?;
    if config.exists() || !is_pod_manifest(&parked) {
        return None;
    }
    Some(format!("if you have moved the manifest, pass --config {}", quote_path(&parked)))
}

/// Fails if `config` is a copy of a manifest that has not moved, and leads to other directories.
///
/// The line of a dry run names such a copy if etcd was stopped without the printed `mv`.
pub(super) fn reject_outdated_copy(config: &Path) -> Result<(), Error> {
    let Some(active) = active_path(config) else { return Ok(()) };
    let directories = |file: &Path| {
        let settings = deployment::load(file, &NodeRoot::default()).ok()?;
        Some((settings.data_dir(), settings.path(Flag::WalDir)))
    };
    if is_pod_manifest(&active)
        && let Some(of_copy) = directories(config)
        && let Some(of_manifest) = directories(&active)
        && of_copy != of_manifest
    {
        let (copy, manifest) = (config.display(), active.display());
        return Err(Error::usage(format!(
            "{copy} names another data or WAL directory than {manifest}, which the kubelet reads"
        ))
        .hint(format!("to restore the current member, pass --config {}", quote_path(&active)))
        .hint(format!("to restore the directory that {copy} names, also give it as --data-dir")));
    }
    Ok(())
}

fn active_path(parked: &Path) -> Option<PathBuf> {
    Some(parked.with_file_name(DIRECTORY).join(parked.file_name()?))
}

fn parked_path(active: &Path) -> Option<PathBuf> {
    let directory = active.parent().filter(|directory| directory.ends_with(DIRECTORY))?;
    Some(directory.with_file_name(active.file_name()?))
}
