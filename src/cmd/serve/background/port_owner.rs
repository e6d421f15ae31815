//! Finds the background server that has a port. Only Linux tells.

use std::net::SocketAddr;
use std::path::PathBuf;

use crate::base::os::procfs;
use crate::base::text::shell::quote_path;
use crate::format::data_dir::LOCK_FILE;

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

    let lock = files.iter().find(|file| file.ends_with(LOCK_FILE));
    Some(match lock.and_then(|lock| lock.parent()).map(quote_path) {
        Some(directory) => format!(
            "the ekd in {directory} has this port; to stop it, run `ekd stop --data-dir {directory}`"
        ),
        None => format!("another ekd (process {pid}) has this port"),
    })
}
