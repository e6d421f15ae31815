//! Why a configuration cannot be found or read.

use std::io;
use std::path::{Path, PathBuf};

use crate::base::tls::io_text;

const NOT_FOUND: &str = "found no configuration of etcd";

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("cannot read {}: {}", file.display(), io_text(source))]
    Unreadable { file: PathBuf, source: io::Error },
    #[error("{} is not valid YAML: {reason}", file.display())]
    Yaml { file: PathBuf, reason: String },
    #[error("{} is empty", .0.display())]
    EmptyManifest(PathBuf),
    #[error("{} is a Compose file, which --config does not read", .0.display())]
    Compose(PathBuf),
    #[error("{} has only a template for Pods, which --config does not read", .0.display())]
    PodTemplate(PathBuf),
    #[error("{} has no settings of etcd", .0.display())]
    NoSettings(PathBuf),
    #[error("this node has kubeadm's certificates for etcd, but {} is missing", .0.display())]
    MissingManifest(PathBuf),
    #[error(
        "{NOT_FOUND}; looked for the unit etcd.service and for:{}",
        String::from_iter(.0.iter().map(|file| format!("\n  {}", file.display())))
    )]
    NotFound(Vec<PathBuf>),
    #[error("found no process {0} in /proc")]
    NoProcess(u32),
    #[error("process {0} is not an etcd server")]
    NotEtcd(u32),
    #[error("process {0} is in another network namespace")]
    OtherNetwork(u32),
    #[error("cannot read the configuration of process {0}")]
    UnknownSettings(u32),
}

impl Error {
    /// Returns the message without the list of the places that were searched.
    pub(crate) fn summary(&self) -> String {
        match self {
            Self::NotFound(_) => NOT_FOUND.to_owned(),
            _ => self.to_string(),
        }
    }

    pub(crate) fn hint(&self) -> Option<&'static str> {
        Some(match self {
            Self::Unreadable { source, .. } if source.kind() == io::ErrorKind::PermissionDenied => {
                "run the command with sudo"
            }
            Self::Unreadable { .. } => return None,
            Self::Yaml { .. } => "if etcd or the kubelet reads this file, correct it first",
            Self::EmptyManifest(_) => {
                "the kubelet runs no etcd from an empty manifest; restore the file"
            }
            Self::Compose(_) => "use --container NAME; `docker compose ps --all` lists the names",
            Self::PodTemplate(_) => "use --pod NAME; `kubectl get pods` lists the names",
            Self::NoSettings(_) => {
                "--config takes a Pod manifest, a systemd unit, an environment file or etcd's YAML"
            }
            Self::MissingManifest(_) => {
                "the kubelet does not run etcd without it; if a repair has moved it, pass \
                 --config /etc/kubernetes/etcd.yaml; from another place, you must move it and \
                 kube-apiserver.yaml back when a step says to start etcd"
            }
            Self::NoProcess(_) if !cfg!(target_os = "linux") => "--pid needs Linux",
            Self::NoProcess(_) | Self::NotEtcd(_) => {
                "`pgrep -x etcd` lists the IDs of etcd's processes"
            }
            Self::OtherNetwork(_) => {
                "its addresses do not apply here; use --container NAME or --pod NAME"
            }
            Self::UnknownSettings(_) => {
                "if its --config-file has moved, pass that file with --config"
            }
            Self::NotFound(_) => "pass --config FILE, or a data directory, database or snapshot",
        })
    }
}

pub(super) fn unreadable(file: &Path, source: io::Error) -> Error {
    Error::Unreadable { file: file.to_owned(), source }
}
