//! TCP and Unix listening sockets.
//!
//! Binding replaces a stale socket file left by a killed server. Dropping a [`BoundSocket`] removes
//! its file, unless another process has replaced it.

use std::ffi::OsString;
use std::fmt;
use std::fs::{self, Metadata};
use std::io;
use std::net::{IpAddr, Ipv6Addr, SocketAddr, TcpListener};
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStringExt as _;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _};
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::io::Errno;
use rustix::net::{self, AddressFamily, SocketAddrUnix, SocketType, sockopt};

use crate::server::grpc::transport::connection::Io;

/// The idle time before the first TCP keepalive probe, and between probes. The value is etcd's.
const TCP_KEEPALIVE: Duration = Duration::from_secs(30);

/// An address to listen on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ListenAddress {
    Tcp(SocketAddr),
    Unix(PathBuf),
}

impl ListenAddress {
    /// Returns the Unix socket address for a percent-encoded URL path.
    pub(crate) fn file(path: &str) -> Self {
        Self::Unix(OsString::from_vec(percent_encoding::percent_decode_str(path).collect()).into())
    }

    /// Returns Go's name for the network.
    pub(crate) fn network(&self) -> &'static str {
        match self {
            Self::Tcp(_) => "tcp",
            Self::Unix(_) => "unix",
        }
    }
}

impl fmt::Display for ListenAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tcp(address) => address.fmt(f),
            Self::Unix(path) => path.display().fmt(f),
        }
    }
}

/// A bound socket. The server binds first, so that a port conflict leaves its data unchanged.
#[derive(Debug)]
pub enum BoundSocket {
    Tcp(TcpListener),
    Unix(UnixListener, SocketFile),
}

/// The file of a Unix socket. Dropping this removes the file.
#[derive(Debug)]
pub struct SocketFile {
    path: PathBuf,
    /// The file's device and inode numbers. `None` in a duplicate, which must leave the file.
    identity: Option<(u64, u64)>,
}

impl Drop for SocketFile {
    fn drop(&mut self) {
        // Unlike etcd, keep the file if another process has replaced it.
        let is_ours = |metadata: &Metadata| Some((metadata.dev(), metadata.ino())) == self.identity;
        if fs::symlink_metadata(&self.path).is_ok_and(|metadata| is_ours(&metadata))
            && let Err(error) = fs::remove_file(&self.path)
        {
            tracing::warn!(path = %self.path.display(), %error, "failed to remove the socket file");
        }
    }
}

impl BoundSocket {
    /// Binds and listens. `reuse_port` sets `SO_REUSEPORT`.
    pub fn bind(address: &ListenAddress, reuse_port: bool) -> io::Result<Self> {
        let socket = match address {
            ListenAddress::Tcp(address) => Self::Tcp(bind_tcp(*address, reuse_port)?),
            ListenAddress::Unix(path) => {
                remove_stale_socket(path)?;
                let listener = UnixListener::bind(path)?;
                let metadata = fs::symlink_metadata(path)?;
                let identity = Some((metadata.dev(), metadata.ino()));
                Self::Unix(listener, SocketFile { path: path.clone(), identity })
            }
        };
        // Request the largest backlog that the system allows, as Go does. With the standard
        // library's 128, a burst of clients would wait a second or more to connect.
        match &socket {
            Self::Tcp(listener) => {
                net::listen(listener, i32::MAX)?;
                listener.set_nonblocking(true)?;
            }
            Self::Unix(listener, _) => {
                net::listen(listener, i32::MAX)?;
                listener.set_nonblocking(true)?;
            }
        }
        Ok(socket)
    }

    /// Returns the bound address, including the port that the system chose.
    pub fn address(&self) -> io::Result<ListenAddress> {
        Ok(match self {
            Self::Tcp(listener) => ListenAddress::Tcp(listener.local_addr()?),
            Self::Unix(_, file) => ListenAddress::Unix(file.path.clone()),
        })
    }

    /// Returns a second handle to the socket, which listens until both are dropped.
    pub(super) fn duplicate(&self) -> io::Result<Self> {
        Ok(match self {
            Self::Tcp(listener) => Self::Tcp(listener.try_clone()?),
            Self::Unix(listener, file) => {
                let file = SocketFile { path: file.path.clone(), identity: None };
                Self::Unix(listener.try_clone()?, file)
            }
        })
    }

    /// Registers the socket with the current runtime.
    pub(crate) fn into_listener(self) -> io::Result<Listener> {
        Ok(match self {
            Self::Tcp(listener) => Listener::Tcp(tokio::net::TcpListener::from_std(listener)?),
            Self::Unix(listener, file) => {
                Listener::Unix(tokio::net::UnixListener::from_std(listener)?, file)
            }
        })
    }
}

/// Binds a TCP socket. As in Go, a wildcard address accepts both IPv4 and IPv6 if possible.
pub(super) fn bind_tcp(address: SocketAddr, reuse_port: bool) -> Result<TcpListener, Errno> {
    let wildcard = IpAddr::V6(Ipv6Addr::UNSPECIFIED);
    if address.ip().is_unspecified() {
        match bind_exact(SocketAddr::new(wildcard, address.port()), reuse_port) {
            Err(Errno::AFNOSUPPORT | Errno::ADDRNOTAVAIL) if address.is_ipv4() => {}
            bound => return bound,
        }
    }
    bind_exact(address, reuse_port)
}

fn bind_exact(address: SocketAddr, reuse_port: bool) -> Result<TcpListener, Errno> {
    let family = if address.is_ipv4() { AddressFamily::INET } else { AddressFamily::INET6 };
    let socket = stream_socket(family)?;
    sockopt::set_socket_reuseaddr(&socket, true)?;
    if reuse_port {
        sockopt::set_socket_reuseport(&socket, true)?;
    }
    if address.is_ipv6() {
        sockopt::set_ipv6_v6only(&socket, false)?;
    }
    net::bind(&socket, &address)?;
    Ok(socket.into())
}

/// Creates a stream socket that child processes do not inherit.
#[cfg(not(target_vendor = "apple"))]
fn stream_socket(family: AddressFamily) -> Result<OwnedFd, Errno> {
    net::socket_with(family, SocketType::STREAM, net::SocketFlags::CLOEXEC, None)
}

/// Creates a stream socket that child processes do not inherit. macOS has no `SOCK_CLOEXEC`.
#[cfg(target_vendor = "apple")]
fn stream_socket(family: AddressFamily) -> Result<OwnedFd, Errno> {
    let socket = net::socket(family, SocketType::STREAM, None)?;
    rustix::io::fcntl_setfd(&socket, rustix::io::FdFlags::CLOEXEC)?;
    Ok(socket)
}

/// Removes the socket file at `path` if no process listens on it.
///
/// Fails if the socket is in use or the file is not a socket. etcd removes any file at the path.
fn remove_stale_socket(path: &Path) -> io::Result<()> {
    match fs::symlink_metadata(path) {
        Ok(metadata) if metadata.file_type().is_socket() => {}
        Ok(_) => {
            let text = "the path exists and is not a socket; remove it or choose another path";
            return Err(io::Error::new(io::ErrorKind::AlreadyExists, text));
        }
        // Leave any error other than a missing file for `bind` to report.
        Err(_) => return Ok(()),
    }
    let probe = stream_socket(AddressFamily::UNIX)?;
    rustix::io::ioctl_fionbio(&probe, true)?;
    match net::connect(&probe, &SocketAddrUnix::new(path)?) {
        Err(Errno::CONNREFUSED) => fs::remove_file(path),
        // EAGAIN means that a listener exists and its backlog is full.
        Ok(()) | Err(Errno::AGAIN) => Err(Errno::ADDRINUSE.into()),
        Err(error) => Err(error.into()),
    }
}

/// A socket that is registered with a runtime.
#[derive(Debug)]
pub(crate) enum Listener {
    Tcp(tokio::net::TcpListener),
    Unix(
        tokio::net::UnixListener,
        #[expect(dead_code, reason = "removed when dropped")] SocketFile,
    ),
}

impl Listener {
    pub(crate) async fn accept(&self) -> io::Result<Stream> {
        match self {
            Self::Tcp(listener) => {
                let (stream, mut peer) = listener.accept().await?;
                // Convert the IPv4-mapped address that a dual-stack socket reports for an IPv4
                // client.
                peer.set_ip(peer.ip().to_canonical());
                Ok(Stream::Tcp(stream.into_std()?, peer))
            }
            Self::Unix(listener, _) => Ok(Stream::Unix(listener.accept().await?.0.into_std()?)),
        }
    }
}

/// An accepted connection that is not yet registered with a runtime.
#[derive(Debug)]
pub(crate) enum Stream {
    Tcp(std::net::TcpStream, SocketAddr),
    Unix(std::os::unix::net::UnixStream),
}

impl Stream {
    /// Returns the client's address, or `None` on a Unix socket.
    pub(crate) fn peer(&self) -> Option<SocketAddr> {
        match self {
            Self::Tcp(_, peer) => Some(*peer),
            Self::Unix(_) => None,
        }
    }

    /// Sets the socket options and registers the stream with the current runtime.
    pub(crate) fn into_io(self) -> io::Result<Box<dyn Io>> {
        Ok(match self {
            Self::Tcp(stream, _) => {
                stream.set_nodelay(true)?;
                // Keepalive frees the watches of a vanished client and keeps NAT entries alive.
                sockopt::set_tcp_keepidle(&stream, TCP_KEEPALIVE)?;
                sockopt::set_tcp_keepintvl(&stream, TCP_KEEPALIVE)?;
                sockopt::set_socket_keepalive(&stream, true)?;
                let stream = tokio::net::TcpStream::from_std(stream)?;
                #[cfg(target_os = "linux")]
                let stream = super::short_queue::ShortQueue::new(stream);
                Box::new(stream)
            }
            Self::Unix(stream) => Box::new(tokio::net::UnixStream::from_std(stream)?),
        })
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::net::UnixStream;

    use super::*;

    fn bind_unix(path: &Path) -> io::Result<BoundSocket> {
        BoundSocket::bind(&ListenAddress::Unix(path.to_owned()), false)
    }

    #[tokio::test]
    async fn accepted_connections_use_tcp_keepalive() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let _client = std::net::TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (stream, peer) = listener.accept().unwrap();
        stream.set_nonblocking(true).unwrap();
        let _io = Stream::Tcp(stream.try_clone().unwrap(), peer).into_io().unwrap();
        assert!(sockopt::socket_keepalive(&stream).unwrap());
        assert_eq!(sockopt::tcp_keepidle(&stream).unwrap(), Duration::from_secs(30));
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn backlog_holds_more_than_128_clients() {
        let system_limit = fs::read_to_string("/proc/sys/net/core/somaxconn").unwrap();
        let clients = system_limit.trim().parse::<usize>().unwrap().min(300);
        let socket =
            BoundSocket::bind(&ListenAddress::Tcp("127.0.0.1:0".parse().unwrap()), false).unwrap();
        let ListenAddress::Tcp(address) = socket.address().unwrap() else { panic!("a port") };
        // A client that finds the backlog full retries after a second, which exceeds this limit.
        let limit = Duration::from_millis(900);
        let waiting: Vec<_> = (0..clients)
            .map(|_| std::net::TcpStream::connect_timeout(&address, limit).unwrap())
            .collect();
        assert_eq!(waiting.len(), clients);
    }

    #[test]
    fn stale_socket_file_is_replaced() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("s");
        // This socket never listens, so it refuses connections even if a child process inherits it.
        let stale = net::socket(AddressFamily::UNIX, SocketType::STREAM, None).unwrap();
        net::bind(&stale, &SocketAddrUnix::new(&path).unwrap()).unwrap();
        drop(stale);
        let socket = bind_unix(&path).unwrap();
        UnixStream::connect(&path).unwrap();
        drop(socket);
        assert!(!path.exists());
    }

    #[test]
    fn live_socket_file_is_kept() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("s");
        let served = bind_unix(&path).unwrap();
        assert_eq!(bind_unix(&path).unwrap_err().kind(), io::ErrorKind::AddrInUse);
        UnixStream::connect(&path).unwrap();
        drop(served);
    }

    #[test]
    fn only_a_socket_is_removed() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("precious");
        fs::write(&path, "text").unwrap();
        let error = bind_unix(&path).unwrap_err();
        assert_eq!(
            error.to_string(),
            "the path exists and is not a socket; remove it or choose another path"
        );
        assert_eq!(fs::read_to_string(&path).unwrap(), "text");
        // A file that has replaced the socket is kept too.
        let own = directory.path().join("s");
        let socket = bind_unix(&own).unwrap();
        fs::remove_file(&own).unwrap();
        fs::write(&own, "other").unwrap();
        drop(socket);
        assert_eq!(fs::read_to_string(&own).unwrap(), "other");
    }

    #[test]
    fn sharing_a_port_requires_reuse_port() {
        let any = ListenAddress::Tcp("127.0.0.1:0".parse().unwrap());
        let one = BoundSocket::bind(&any, true).unwrap();
        let address = one.address().unwrap();
        let other = BoundSocket::bind(&address, true).unwrap();
        assert_eq!(other.address().unwrap(), address);
        assert_eq!(
            BoundSocket::bind(&address, false).unwrap_err().kind(),
            io::ErrorKind::AddrInUse
        );
    }

    #[test]
    fn wildcard_address_accepts_ipv4_and_ipv6() {
        let reached = |listen: &str, from: &str| {
            let bound =
                BoundSocket::bind(&ListenAddress::Tcp(listen.parse().unwrap()), false).unwrap();
            let ListenAddress::Tcp(address) = bound.address().unwrap() else { panic!() };
            std::net::TcpStream::connect((from.parse::<IpAddr>().unwrap(), address.port())).is_ok()
        };
        assert!(reached("0.0.0.0:0", "127.0.0.1") && reached("[::]:0", "127.0.0.1"));
        assert!(!reached("127.0.0.1:0", "::1"));
        // Without IPv6, the wildcard address falls back to IPv4.
        let has_both = TcpListener::bind("[::1]:0").is_ok();
        assert_eq!(reached("0.0.0.0:0", "::1"), has_both);
    }
}
