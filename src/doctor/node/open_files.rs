//! Notices that etcd is at its limit of open files, and names the host with the most connections.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use super::member::ExaminedMember;
use crate::base::os::procfs;
use crate::base::text::count;

/// Each client listener accepts this many connections fewer than the limit.
const RESERVED_FILES: usize = 150;

pub(super) fn near_limit(member: &ExaminedMember<'_>) -> Option<String> {
    let process = member.lock_holder.as_ref()?;
    let limits = fs::read_to_string(procfs::entry(process.pid, "limits")).ok()?;
    let row = limits.lines().find_map(|line| line.strip_prefix("Max open files"))?;
    let limit: usize = row.split_whitespace().next()?.parse().ok()?;
    let files = procfs::open_files(process.pid.into());
    if files.len() + RESERVED_FILES < limit {
        return None;
    }
    let mut text = format!(
        "{process} has {} of {limit} open files, and etcd accepts no client within \
         {RESERVED_FILES} of that limit",
        files.len()
    );

    let files = BTreeSet::from_iter(files);
    let mut hosts = BTreeMap::new();
    for socket in procfs::tcp_sockets(process.pid.into()) {
        let name = PathBuf::from(format!("socket:[{}]", socket.inode));
        if !socket.is_listening && files.contains(&name) {
            *hosts.entry(socket.remote.ip().to_canonical()).or_insert(0_u64) += 1;
        }
    }
    if let Some((host, connections)) = hosts.into_iter().max_by_key(|(_, number)| *number) {
        text += &format!("; {host} holds {}", count(connections, "connection"));
    }
    Some(text)
}
