//! Finds a running etcd and its files through Linux's `/proc`.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::error::unreadable;
use super::{Error, NodeRoot};
use crate::base::excerpt::Url;
use crate::base::os::procfs::{self, command_line, entry, mounts};
use crate::client::Endpoint;

/// The files below these directories go away with a process, its unit or its Pod.
const TRANSIENT: [&str; 4] = ["/proc", "/dev/fd", "/run/credentials", "/var/lib/kubelet/pods"];

/// An etcd server in this network namespace. Its arguments can hold passwords.
pub(crate) struct EtcdProcess {
    pub(crate) pid: u32,
    pub(super) command: Vec<String>,
    /// The target of `chroot`, or `/`.
    root: PathBuf,
    /// The working directory, as the process sees it.
    pub(super) directory: PathBuf,
}

impl EtcdProcess {
    /// Returns the IDs of the etcd servers on this machine, in order.
    pub(crate) fn list() -> Vec<u32> {
        let mut pids: Vec<u32> = procfs::pids()
            .filter(|pid| command_line(pid).is_ok_and(|command| is_server(&command)))
            .collect();
        pids.sort_unstable();
        pids
    }

    pub(super) fn open(pid: u32) -> Result<Self, Error> {
        let command = command_line(pid).map_err(|error| match error.kind() {
            ErrorKind::NotFound => Error::NoProcess(pid),
            _ => unreadable(&entry(pid, "cmdline"), error),
        })?;
        if !is_server(&command) {
            return Err(Error::NotEtcd(pid));
        }
        let link = |path: PathBuf| fs::read_link(&path).map_err(|error| unreadable(&path, error));
        let root = link(entry(pid, "root"))?;
        let directory = link(entry(pid, "cwd"))?;
        if link(entry(pid, "ns/net"))? != link(entry("self", "ns/net"))? {
            return Err(Error::OtherNetwork(pid));
        }
        let directory = Path::new("/").join(directory.strip_prefix(&root).unwrap_or(&directory));
        Ok(Self { pid, command, root, directory })
    }

    pub(super) fn variables(&self) -> Result<BTreeMap<String, String>, Error> {
        procfs::environment(self.pid)
            .map_err(|error| unreadable(&entry(self.pid, "environ"), error))
    }

    /// Returns whether the process has TCP listeners, and none of them can be at `url`.
    pub(crate) fn listens_elsewhere(&self, url: &Url) -> bool {
        let files = procfs::open_files(self.pid.into());
        let mut listeners = procfs::tcp_sockets(self.pid.into());
        listeners.retain(|socket| {
            let name = PathBuf::from(format!("socket:[{}]", socket.inode));
            socket.is_listening && files.contains(&name)
        });
        let endpoint = Endpoint::of(url);
        let wanted = endpoint.name.parse::<IpAddr>().ok().filter(|ip| !ip.is_unspecified());
        let may_serve = |bound: SocketAddr| {
            Some(bound.port()) == endpoint.port()
                && (bound.ip().is_unspecified() || wanted.is_none_or(|ip| ip == bound.ip()))
        };
        !listeners.is_empty() && !listeners.iter().any(|socket| may_serve(socket.local))
    }

    /// Translates an absolute path of the process into one that works while the process runs.
    pub(super) fn current_path(&self, path: &Path) -> PathBuf {
        NodeRoot::at(&entry(self.pid, "root")).locate(path)
    }

    /// Translates an absolute path of the process into one that outlives the process.
    pub(super) fn lasting_path(&self, path: &Path) -> Option<PathBuf> {
        let id =
            |path: &Path| path.metadata().ok().map(|metadata| (metadata.dev(), metadata.ino()));
        let current = self.current_path(path);
        let wanted = id(&current)?;
        let resolved = Path::new("/").join(current.strip_prefix(entry(self.pid, "root")).ok()?);
        // A path with its links comes first, because a renewal can point them to other files.
        let mut candidates = vec![rebase(path, Path::new("/"), &self.root)?];
        candidates.extend(
            [path, &resolved].into_iter().flat_map(|spelling| self.mount_sources(spelling)),
        );
        candidates
            .into_iter()
            .find(|candidate| id(candidate) == Some(wanted) && !is_transient(candidate))
    }

    /// Returns the local paths that a file on a volume of the process may have.
    fn mount_sources(&self, path: &Path) -> Vec<PathBuf> {
        let local = mounts("self");
        let mut sources = Vec::new();
        // Skip the container's root file system, which is removed with the container.
        for volume in mounts(self.pid).iter().filter(|mount| mount.point.parent().is_some()) {
            let Some(on_device) = rebase(path, &volume.point, &volume.root) else { continue };
            let same = local.iter().filter(|mount| mount.device == volume.device);
            sources.extend(same.filter_map(|mount| rebase(&on_device, &mount.root, &mount.point)));
        }
        sources
    }
}

/// The program's name can end in a version, as in `etcd-v3.6.1`.
fn is_server(command: &[String]) -> bool {
    let suffix = command.first().and_then(|path| path.rsplit('/').next()?.strip_prefix("etcd"));
    suffix.is_some_and(|it| it.bytes().all(|byte| byte.is_ascii_digit() || b"-_.v".contains(&byte)))
        // Exclude etcd's subcommands, which start proxies.
        && command.get(1).is_none_or(|word| word.starts_with('-'))
}

fn is_transient(path: &Path) -> bool {
    TRANSIENT.iter().any(|directory| path.starts_with(directory))
        || path.to_string_lossy().contains("/tmp/systemd-private-")
}

fn rebase(path: &Path, from: &Path, to: &Path) -> Option<PathBuf> {
    Some(to.iter().chain(path.strip_prefix(from).ok()?).collect())
}
