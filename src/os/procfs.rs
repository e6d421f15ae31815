//! Reads the files of Linux under `/proc`.

use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

/// Returns the seconds since a process started. Only Linux tells.
pub(crate) fn process_age(pid: u64) -> Option<f64> {
    /// Linux fixes the clock ticks in `/proc/PID/stat` at this rate.
    const TICKS_PER_SECOND: f64 = 100.0;
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    // The name before this parenthesis can contain spaces.
    let ticks: f64 = stat.rsplit_once(") ")?.1.split(' ').nth(19)?.parse().ok()?;
    let uptime: f64 = fs::read_to_string("/proc/uptime").ok()?.split(' ').next()?.parse().ok()?;
    Some(uptime - ticks / TICKS_PER_SECOND)
}

/// Returns the ID that a process has in its own PID namespace.
pub(crate) fn innermost_pid(pid: i32) -> Option<i32> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let ids = status.lines().find_map(|line| line.strip_prefix("NSpid:"))?;
    ids.split_whitespace().next_back()?.parse().ok()
}

/// Returns the processes whose program is called `name`.
pub(crate) fn processes_named(name: &str) -> impl Iterator<Item = u64> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    pids.filter(move |pid: &u64| {
        fs::read_to_string(format!("/proc/{pid}/comm")).is_ok_and(|own| own.trim_end() == name)
    })
}

/// Returns the files that a process has open. A socket is `socket:[INODE]`, and the name of a
/// removed file ends in ` (deleted)`.
pub(crate) fn open_files(pid: u64) -> Vec<PathBuf> {
    let entries = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
    entries.filter_map(|entry| fs::read_link(entry.path()).ok()).collect()
}

pub(crate) struct TcpSocket {
    pub(crate) local: SocketAddr,
    pub(crate) remote: SocketAddr,
    pub(crate) is_listening: bool,
    pub(crate) inode: u64,
}

/// Returns the TCP sockets in the network namespace of a process.
pub(crate) fn tcp_sockets(pid: u64) -> Vec<TcpSocket> {
    let read = |table| fs::read_to_string(format!("/proc/{pid}/net/{table}")).unwrap_or_default();
    ["tcp6", "tcp"].map(read).iter().flat_map(|it| it.lines()).filter_map(tcp_socket).collect()
}

/// Parses a line that starts as in `0: 0100007F:094B 0100007F:D2F0 01`.
fn tcp_socket(line: &str) -> Option<TcpSocket> {
    const LISTEN: &str = "0A";
    let fields = Vec::from_iter(line.split_whitespace());
    let [_, local, remote, state, _, _, _, _, _, inode, ..] = fields[..] else { return None };
    Some(TcpSocket {
        local: socket_address(local)?,
        remote: socket_address(remote)?,
        is_listening: state == LISTEN,
        inode: inode.parse().ok()?,
    })
}

#[expect(clippy::host_endian_bytes, reason = "the kernel prints 32-bit words in that order")]
fn socket_address(text: &str) -> Option<SocketAddr> {
    let (ip, port) = text.split_once(':')?;
    let word = |at: usize| Some(u32::from_str_radix(ip.get(at..at + 8)?, 16).ok()?.to_ne_bytes());
    let ip = match ip.len() {
        8 => IpAddr::from(word(0)?),
        _ => {
            let bytes = [word(0)?, word(8)?, word(16)?, word(24)?].concat();
            IpAddr::from(<[u8; 16]>::try_from(bytes).ok()?)
        }
    };
    Some(SocketAddr::new(ip, u16::from_str_radix(port, 16).ok()?))
}
