//! Chooses loopback ports.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::ops::Range;

use tokio::net::TcpSocket;

use super::error::Error;

/// Peer ports are part of the stored membership, so a later run needs the same ones. Ports below
/// the ephemeral range are not taken by outgoing connections in the meantime.
const PEER_PORTS: Range<u16> = 20_000..30_000;
const MAX_ATTEMPTS: usize = 200;

/// A port on which etcd will listen.
///
/// On Linux, a socket that is bound but not listening keeps the kernel from giving the port to
/// anyone else, also while the member is down. etcd can still bind it, because both sockets have
/// `SO_REUSEADDR`. Other systems do not allow that, so the port is only known to have been free.
#[derive(Debug)]
pub(super) struct Port {
    pub(super) number: u16,
    _reservation: Option<TcpSocket>,
}

impl Port {
    /// Reserves `preferred` if it is free, and otherwise any port.
    pub(super) fn reserve(preferred: Option<u16>) -> io::Result<Self> {
        Self::exactly(preferred.unwrap_or(0)).or_else(|_| Self::exactly(0))
    }

    /// Reserves the client port that `--port` assigns: `first + N` for the member `mN`. Returns `None`
    /// without that flag, or for a member with another name.
    pub(super) fn assigned(first: Option<u16>, name: &str) -> Result<Option<Self>, Error> {
        let index = name.strip_prefix('m').and_then(|digits| digits.parse::<u16>().ok());
        let Some((first, index)) = first.zip(index) else { return Ok(None) };
        let port = u32::from(first) + u32::from(index);
        let number = u16::try_from(port).map_err(|_| io::Error::other("the highest port is 65535"));
        let unavailable = |source| Error::ClientPortTaken { name: name.to_owned(), port, source };
        number.and_then(Self::exactly).map(Some).map_err(unavailable)
    }

    fn exactly(number: u16) -> io::Result<Self> {
        let socket = TcpSocket::new_v4()?;
        socket.set_reuseaddr(true)?;
        socket.bind(loopback(number))?;
        let number = socket.local_addr()?.port();
        Ok(Self { number, _reservation: cfg!(target_os = "linux").then_some(socket) })
    }
}

pub(super) fn loopback(port: u16) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, port).into()
}

/// Listens on a free port for the relay of a new member.
pub(super) fn listen_on_new_peer_port() -> io::Result<TcpListener> {
    let attempts =
        (0..MAX_ATTEMPTS).map(|_| TcpListener::bind(loopback(fastrand::u16(PEER_PORTS))));
    attempts.flatten().next().map_or_else(|| TcpListener::bind(loopback(0)), Ok)
}

/// Returns the address of a plaintext peer URL on loopback.
pub(super) fn peer_address(url: &str) -> Option<SocketAddr> {
    let address = url.strip_prefix("http://")?.replace("localhost:", "127.0.0.1:");
    address.parse().ok().filter(|address: &SocketAddr| address.ip().is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reserved_port_can_be_bound_and_a_taken_one_is_avoided() {
        let port = Port::reserve(None).unwrap();
        let _server = TcpListener::bind(loopback(port.number)).unwrap();
        assert_ne!(Port::reserve(Some(port.number)).unwrap().number, port.number);
    }

    #[test]
    fn relays_listen_only_on_loopback() {
        assert_eq!(peer_address("http://localhost:7"), Some(loopback(7)));
        for url in ["http://0.0.0.0:7", "http://10.0.0.1:7", "https://127.0.0.1:7"] {
            assert_eq!(peer_address(url), None, "{url}");
        }
    }
}
