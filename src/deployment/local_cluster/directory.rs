//! The directory of a cluster.
//!
//! ```text
//!  cluster.json    the members and their ports, for the next run
//!  cluster.lock    locked while a cluster runs here
//!  cluster.pid     the process of the running `ekd cluster`
//!  cluster.sock    a link to the control socket
//!  cluster.loading the members' initial data, until all of it is written
//!  m0/, m0.log     the data directory and the log of each member
//! ```

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io;
use std::net::TcpListener;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::binary::Etcd;
use super::data::{Facts, InitialData, has_data};
use super::error::Error;
use super::{flags, ports};
use crate::base::disk::AtomicFile;
use crate::format::data_dir::layout;
use crate::maintain::{InitialCluster, RestoreError};
use crate::recovery::source::CheckedInput;

const DEFAULT_SIZE: usize = 3;
const LAYOUT_FILE: &str = "cluster.json";
pub(crate) const STAGING_DIRECTORY: &str = "cluster.loading";
pub(crate) const LOCK_FILE: &str = "cluster.lock";
pub(crate) const PID_FILE: &str = "cluster.pid";
/// The files that belong to no member.
pub(crate) const OWN_FILES: [&str; 4] = [LAYOUT_FILE, super::control::LINK, PID_FILE, LOCK_FILE];

/// How far the creation of the cluster has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Stage {
    /// The members have no data yet.
    Loading,
    /// The members have their initial data, if there is any, but have never all been ready.
    Loaded,
    Started,
}

/// The contents of `cluster.json`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Layout {
    pub(super) stage: Stage,
    /// The backup that the cluster was created from.
    origin: Option<String>,
    /// The default for `--quota-backend-bytes`, if the initial data needs more than etcd's.
    pub(super) quota_bytes: Option<u64>,
    pub(super) members: Vec<Seat>,
}

/// What a member keeps from one run to the next.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Seat {
    pub(super) name: String,
    pub(super) peer_url: String,
    pub(super) client_port: Option<u16>,
    /// Relative to the cluster's directory, unless it is outside of it.
    pub(super) data_dir: PathBuf,
}

impl Layout {
    /// Returns the value of `--initial-cluster`.
    pub(super) fn initial_cluster(&self) -> String {
        let pairs = self.members.iter().map(|seat| format!("{}={}", seat.name, seat.peer_url));
        pairs.collect::<Vec<_>>().join(",")
    }

    /// Returns false after a first start that stored nothing.
    fn is_worth_keeping(&self, root: &Path) -> bool {
        match self.stage {
            Stage::Loading => false,
            Stage::Loaded => self.members.iter().any(|seat| has_data(&root.join(&seat.data_dir))),
            Stage::Started => true,
        }
    }

    pub(super) fn save(&self, root: &Path) -> Result<(), Error> {
        let path = root.join(LAYOUT_FILE);
        let text = serde_json::to_vec_pretty(self).map_err(io::Error::from);
        text.and_then(|text| AtomicFile::write(&path, &text)).map_err(Error::at(&path))
    }
}

/// A locked cluster directory, with a listener on the peer URL of each member.
#[derive(Debug)]
pub(crate) struct ClusterDirectory {
    pub(super) root: PathBuf,
    pub(super) layout: Layout,
    pub(super) relays: Vec<TcpListener>,
    pub(super) lock: File,
}

impl ClusterDirectory {
    /// Opens the cluster in `root`, or plans a new one with `size` members.
    pub(crate) fn open(root: &Path, size: Option<usize>) -> Result<Self, Error> {
        if has_data(root) || root.join(layout::DATABASE_IN_MEMBER).exists() {
            return Err(Error::ForeignData(root.to_owned()));
        }
        DirBuilder::new().recursive(true).mode(0o700).create(root).map_err(Error::at(root))?;
        let root = fs::canonicalize(root).map_err(Error::at(root))?;
        let lock = lock(&root)?;
        let layout = match read_layout(&root)? {
            Some(layout) if layout.is_worth_keeping(&root) => layout,
            Some(unfinished) => {
                remove_members(&root, &unfinished)?;
                return Self::plan(root, size, lock);
            }
            None => return Self::plan(root, size, lock),
        };
        let found = layout.members.len();
        if let Some(wanted) = size.filter(|size| *size != found) {
            return Err(Error::SizeDiffers { root, found, wanted });
        }
        let relays = layout.members.iter().map(|seat| listen(&seat.name, &seat.peer_url));
        Ok(Self { relays: relays.collect::<Result<_, _>>()?, root, layout, lock })
    }

    fn plan(root: PathBuf, size: Option<usize>, lock: File) -> Result<Self, Error> {
        let mut members = Vec::new();
        let mut relays = Vec::new();
        for number in 0..size.unwrap_or(DEFAULT_SIZE) {
            let name = format!("m{number}");
            let path = root.join(&name);
            if has_data(&path) {
                return Err(Error::ForeignData(path));
            }
            if fs::symlink_metadata(&path).is_ok() {
                return Err(Error::Leftover(path));
            }
            let relay = ports::listen_on_new_peer_port().map_err(Error::system("open a port"))?;
            let address = relay.local_addr().map_err(Error::system("open a port"))?;
            let peer_url = format!("http://{address}");
            members.push(Seat { data_dir: (&name).into(), name, peer_url, client_port: None });
            relays.push(relay);
        }
        let layout = Layout { stage: Stage::Loading, origin: None, quota_bytes: None, members };
        Ok(Self { root, layout, relays, lock })
    }

    /// Returns the canonical path.
    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// Returns whether the cluster has yet to be created.
    pub(crate) fn is_new(&self) -> bool {
        self.layout.stage == Stage::Loading
    }

    /// Returns the backup that the cluster was created from.
    pub(crate) fn origin(&self) -> Option<&str> {
        self.layout.origin.as_deref()
    }

    /// Records the backup that a new cluster is created from, and the quota that it needs.
    pub(crate) fn set_origin(&mut self, origin: String, quota_bytes: Option<u64>) {
        self.layout.origin = Some(origin);
        self.layout.quota_bytes = quota_bytes;
    }

    /// Gives each member of a new cluster a copy of `source`, which is not modified.
    pub(crate) fn load(
        &mut self,
        source: &CheckedInput,
        etcd: &Etcd,
        etcd_flags: &[String],
    ) -> Result<(), Error> {
        let input = source.path();
        let data = InitialData::new(source, etcd)?;
        let cluster = InitialCluster::parse(&self.layout.initial_cluster())
            .map_err(|error| Error::Restore(Box::new(RestoreError::Cluster(error))))?;
        let token = flags::value(etcd_flags, "initial-cluster-token").unwrap_or("etcd-cluster");
        // Load into a staging directory, so that the files of an interrupted load are safe to
        // delete.
        let staging = self.root.join(STAGING_DIRECTORY);
        for seat in &self.layout.members {
            let staged = staging.join(&seat.name);
            if staged.exists() && !fs::canonicalize(input).is_ok_and(|it| it.starts_with(&staged)) {
                fs::remove_dir_all(&staged).map_err(Error::at(&staged))?;
            }
            data.restore(&cluster, token, &seat.name, &staged, etcd)?;
        }
        for seat in &self.layout.members {
            let target = self.root.join(&seat.data_dir);
            fs::rename(staging.join(&seat.name), &target).map_err(Error::at(&target))?;
        }
        // This fails if someone else has put a file there.
        let _ = fs::remove_dir(&staging);
        Layout { stage: Stage::Loaded, ..self.layout.clone() }.save(&self.root)
    }

    /// Returns whether the stored data has authentication enabled.
    pub(crate) fn auth_enabled(&self) -> bool {
        let databases = self.layout.members.iter().map(|seat| self.root.join(&seat.data_dir));
        databases.filter_map(|path| Facts::of_path(&path).ok()).any(|facts| facts.auth_enabled)
    }
}

/// Listens on the advertised peer URL of the member `name`.
pub(super) fn listen(name: &str, url: &str) -> Result<TcpListener, Error> {
    let name = name.to_owned();
    let url = url.to_owned();
    let Some(address) = ports::peer_address(&url) else {
        return Err(Error::RemotePeerUrl { name, url });
    };
    TcpListener::bind(address).map_err(|source| Error::PeerUrlTaken { name, url, source })
}

/// Keeps any other cluster out of `root`, for as long as the file is open.
pub(crate) fn lock(root: &Path) -> Result<File, Error> {
    let path = root.join(LOCK_FILE);
    let file = File::create(&path).map_err(Error::at(&path))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(Error::DirectoryInUse(root.to_owned())),
        Err(TryLockError::Error(source)) => Err(Error::Io { path, source }),
    }
}

pub(super) fn read_layout(root: &Path) -> Result<Option<Layout>, Error> {
    let path = root.join(LAYOUT_FILE);
    match fs::read(&path) {
        Ok(text) => serde_json::from_slice(&text).map_err(io::Error::from),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
    .map_err(Error::at(&path))
}

/// Removes the layout of a start that stored nothing, and the empty directories that etcd created.
///
/// Any file in a member's directory may be the user's. It stays, and the next step reports it.
fn remove_members(root: &Path, unfinished: &Layout) -> Result<(), Error> {
    for seat in &unfinished.members {
        for path in [layout::SNAP, layout::MEMBER, ""] {
            let _ = fs::remove_dir(root.join(&seat.name).join(path));
        }
    }
    let path = root.join(LAYOUT_FILE);
    fs::remove_file(&path).map_err(Error::at(&path))
}
