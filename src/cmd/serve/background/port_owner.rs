//! Finds the background server that has a port. Only Linux tells.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use crate::inspect::LOCK_FILE;
use crate::os::procfs;
use crate::text::shell::quote_path;

/// Returns a hint that names the server, if it is one that this user may examine.
pub(in crate::cmd::serve) fn hint(wanted: SocketAddr) -> Option<String> {
    let conflicts = |own: SocketAddr| {
        let has_wildcard = own.ip().is_unspecified() || wanted.ip().is_unspecified();
        own.port() == wanted.port() && (own.ip() == wanted.ip() || has_wildcard)
    };
    let sockets = procfs::tcp_sockets(std::process::id().into());
    let listeners = sockets.iter().filter(|it| it.is_listening && conflicts(it.local));
    let names = Vec::from_iter(listeners.map(|it| PathBuf::from(format!("socket:[{}]", it.inode))));
    let mut servers = procfs::processes_named("ekd").map(|pid| (pid, procfs::open_files(pid)));
    let (pid, files) = servers.find(|(_, files)| files.iter().any(|file| names.contains(file)))?;

    let directory_of =
        |name: &str| files.iter().find(|file| file.ends_with(name)).and_then(|it| Path::parent(it));
    if let Some(directory) = directory_of(LOCK_FILE).map(quote_path) {
        return Some(format!(
            "the ekd in {directory} has this port; to stop it, run `ekd stop --data-dir {directory}`"
        ));
    }
    Some(match directory_of(&format!("{LOCK_FILE} (deleted)")) {
        Some(directory) => format!(
            "the ekd in {} (process {pid}) has this port; it is stopping because its directory was \
             removed, so try again in a moment",
            quote_path(directory)
        ),
        None => format!("another ekd (process {pid}) has this port"),
    })
}
