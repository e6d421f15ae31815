//! Why a cluster did not start or a control command failed, and what to do about it.

use std::io;
use std::path::{Path, PathBuf};

use crate::base::release::READABLE;
use crate::base::text::shell::{quote, quote_path};
use crate::format::schema::Version;
use crate::inspect::{DataDirError, OpenError};
use crate::maintain::RestoreError;

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error("cannot {action}: {source}")]
    System { action: &'static str, source: io::Error },

    #[error("cannot find {}{}", .0.display(), if .0.components().count() == 1 { " in PATH" } else { "" })]
    EtcdMissing(PathBuf),
    #[error("{} is ekd, which cannot form a cluster; a real etcd is needed", .0.display())]
    EtcdIsEkd(PathBuf),
    #[error("{} is not a usable etcd server: {reason}", path.display())]
    NotEtcd { path: PathBuf, reason: String },
    #[error("{} is etcd {version}, but only {READABLE} are supported", path.display())]
    EtcdVersion { path: PathBuf, version: Box<Version> },
    #[error(
        "{} has data of etcd 3.{minor}, which is too new for etcd {version} ({})",
        data.display(), etcd.display()
    )]
    TooNew { data: PathBuf, minor: i64, etcd: PathBuf, version: Box<Version> },
    #[error("--{name} cannot be passed to etcd, because {reason}")]
    ManagedFlag { name: String, reason: &'static str },

    #[error("{} is in use by a running cluster", .0.display())]
    DirectoryInUse(PathBuf),
    #[error("{} holds etcd data that `ekd cluster` did not create", .0.display())]
    ForeignData(PathBuf),
    #[error("{} already exists, but has no WAL", .0.display())]
    Leftover(PathBuf),
    #[error("{} holds a cluster of {found} members, but --size is {wanted}", root.display())]
    SizeDiffers { root: PathBuf, found: usize, wanted: usize },
    #[error("the client port of {name}, {port}, is unavailable: {source}")]
    ClientPortTaken { name: String, port: u32, source: io::Error },
    #[error("the peer URL of {name}, {url}, is unavailable: {source}")]
    PeerUrlTaken { name: String, url: String, source: io::Error },
    #[error(transparent)]
    Input(#[from] DataDirError),
    #[error(transparent)]
    Database(#[from] OpenError),
    #[error(transparent)]
    Restore(Box<RestoreError>),

    /// A member ended without being told to. `excerpt` is the part of its log that says why.
    #[error("{name} {how}; from {}:\n{excerpt}", log.display())]
    Exited { name: String, how: String, log: PathBuf, excerpt: String },
    #[error("{0} exited, because it was removed from the cluster")]
    Removed(String),
    #[error("timed out after {seconds} s: {reason}")]
    Timeout { seconds: u64, reason: String },
    #[error("no member is named {name:?}; the members are {}", known.join(", "))]
    UnknownMember { name: String, known: Vec<String> },
    #[error("{0:?} cannot name a member; use letters, digits, `-` and `_`")]
    InvalidName(String),
    #[error("the cluster has no leader")]
    NoLeader,
    #[error("no member that `leader` named earlier has that fault")]
    NoFormerLeader,
    #[error("no member has data in {}", .0.display())]
    NoData(PathBuf),
    /// The path is the data directory of a remaining member.
    #[error("the cluster cannot start, because its running members have no quorum")]
    NoQuorum(PathBuf),
    #[error("{0} is not running")]
    NotRunning(String),
    #[error("{0} is already running")]
    AlreadyRunning(String),
    #[error("{name} has no data in {}, and {reason}", data_dir.display())]
    CannotJoin { name: String, data_dir: PathBuf, peer_url: String, reason: &'static str },
    #[error(
        "{name} was added with the peer URL {url}, but it needs one like http://127.0.0.1:PORT"
    )]
    RemotePeerUrl { name: String, url: String },
    #[error("several added members have not started, so {0} could be any of them")]
    SeveralAdded(String),

    #[error("no cluster is running")]
    NoCluster,
    #[error("no cluster is running in {}", .0.display())]
    NoClusterIn(PathBuf),
    #[error("{} clusters are running; choose one:{}", .0.len(), choices(.0))]
    SeveralClusters(Vec<PathBuf>),
    #[error("{} must be a directory that only you can access", .0.display())]
    RegistryNotPrivate(PathBuf),
    #[error("the cluster ended before it replied")]
    NoReply,
    /// An error that is already text, such as one that the cluster sent to a control command.
    #[error("{message}")]
    Rendered { message: String, hint: Option<String> },
}

fn choices(directories: &[PathBuf]) -> String {
    directories.iter().map(|path| format!("\n  --data-dir {}", quote_path(path))).collect()
}

impl Error {
    pub(super) fn at(path: &Path) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Io { path: path.to_owned(), source }
    }

    pub(super) fn system(action: &'static str) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::System { action, source }
    }

    pub(crate) fn hint(&self) -> Option<String> {
        Some(match self {
            Self::EtcdMissing(_)
            | Self::EtcdIsEkd(_)
            | Self::NotEtcd { .. }
            | Self::EtcdVersion { .. } => {
                format!("install etcd {READABLE}, and name its `etcd` program with --etcd")
            }
            Self::TooNew { minor, .. } => format!("name etcd 3.{minor} or later with --etcd"),
            Self::DirectoryInUse(_) => "stop that cluster, or choose another --data-dir".to_owned(),
            Self::ForeignData(path) => format!(
                "choose another --data-dir; `--from {}` starts a cluster with a copy of this data",
                quote_path(path)
            ),
            Self::Leftover(_) => {
                "if a failed first start has left the members' directories, remove \
                 them; otherwise, choose another --data-dir"
                    .to_owned()
            }
            Self::NoQuorum(member) => format!(
                "to start a new cluster with a copy of the data, pass `--from {}` and another --data-dir",
                quote_path(member)
            ),
            Self::SizeDiffers { .. } => "remove --size, or choose another --data-dir".to_owned(),
            Self::ClientPortTaken { .. } => {
                "choose another --port; the members use consecutive ports".to_owned()
            }
            Self::PeerUrlTaken { .. } => {
                "the membership records this URL, so stop the program that uses its port".to_owned()
            }
            Self::UnknownMember { .. } => {
                "to start a new member, first add it to this cluster".to_owned()
            }
            Self::Exited { excerpt, .. } if excerpt.contains("panic") => {
                "run `ekutl doctor DATA_DIR --etcd-version VERSION` on the member's data directory"
                    .to_owned()
            }
            Self::NoData(_) => "choose another --data-dir".to_owned(),
            Self::NoLeader | Self::NoFormerLeader => {
                "name a member; `ekd cluster status` lists them".to_owned()
            }
            Self::NotRunning(name) => format!("run `ekd cluster start {}`", quote(name)),
            Self::AlreadyRunning(name) => {
                format!("to restart it, first run `ekd cluster stop {}`", quote(name))
            }
            Self::CannotJoin { name, peer_url, .. } => format!(
                "a member without data must be added anew; add {} to this cluster with the peer URL {}",
                quote(name),
                quote(peer_url)
            ),
            Self::SeveralAdded(_) => "add and start one member at a time".to_owned(),
            Self::NoCluster => {
                "start one with `ekd cluster`, or name its directory with --data-dir".to_owned()
            }
            Self::Rendered { hint, .. } => return hint.clone(),
            _ => return None,
        })
    }
}
