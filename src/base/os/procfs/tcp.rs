//! Parses `/proc/PID/net/tcp` and `tcp6`.

use std::fs;
use std::net::{IpAddr, SocketAddr};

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
