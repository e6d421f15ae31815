//! Keeps a listening address across restarts.

use std::io;
use std::net::TcpListener;
use std::time::Duration;

use rustix::net::sockopt;

use super::socket::{BoundSocket, ListenAddress, bind_tcp};

/// A bound address. While it is open, clients wait in its backlog for the next server to accept.
#[derive(Debug)]
pub(super) struct Port {
    address: ListenAddress,
    reuse_port: bool,
    socket: Option<BoundSocket>,
    /// A socket that is bound but does not listen.
    placeholder: Option<TcpListener>,
}

impl Port {
    pub(super) fn new(socket: BoundSocket) -> io::Result<Self> {
        let reuse_port = match &socket {
            BoundSocket::Tcp(listener) => sockopt::socket_reuseport(listener)?,
            BoundSocket::Unix(..) => false,
        };
        Ok(Self { address: socket.address()?, reuse_port, socket: Some(socket), placeholder: None })
    }

    pub(super) fn address(&self) -> &ListenAddress {
        &self.address
    }

    /// Returns a handle for a server to accept from. Binds the address again if it was closed.
    pub(super) fn open(&mut self) -> io::Result<BoundSocket> {
        self.placeholder = None;
        let socket = match self.socket.take() {
            Some(socket) => socket,
            None => self.bind()?,
        };
        self.socket.insert(socket).duplicate()
    }

    /// Makes the system refuse connections as soon as the server has dropped its handle.
    pub(super) fn close(&mut self) {
        self.socket = None;
    }

    /// Keeps the system from giving a closed port to another socket, if that is possible.
    pub(super) fn reserve(&mut self) {
        // macOS drops the packets for a bound socket that does not listen, so clients would hang.
        if !cfg!(target_os = "linux") {
            return;
        }
        if let (ListenAddress::Tcp(address), None) = (&self.address, &self.placeholder) {
            self.placeholder = bind_tcp(*address, self.reuse_port).ok();
        }
    }

    /// Retries briefly, because a forked child process holds the old socket until it calls exec.
    fn bind(&self) -> io::Result<BoundSocket> {
        for _ in 0..50 {
            match BoundSocket::bind(&self.address, self.reuse_port) {
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
                bound => return bound,
            }
            std::thread::sleep(Duration::from_millis(20));
        }
        BoundSocket::bind(&self.address, self.reuse_port)
    }
}
