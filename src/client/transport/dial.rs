//! Connects to an endpoint: name lookup, socket, proxy tunnel and TLS handshake.

use std::io;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadBuf};
use tokio::net::{TcpStream, UnixStream};
use tokio::time::{Instant, sleep, timeout_at};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};

use super::blocking::run_on_thread;
use super::channel::Dialing;
use super::endpoint::{Endpoint, Target};
use super::tls::{self, io_text};
use crate::base::container::{ContainerAddress, Guess, WorkloadRoute};
use crate::client::error::Cause;

/// How long to wait for one of a host's addresses before also dialing the next.
const NEXT_ADDRESS_DELAY: Duration = Duration::from_millis(300);

/// An engine in a virtual machine drops the packets for its containers' addresses. This timeout
/// reports that before a command's default deadline.
const ROUTED_CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub(crate) enum DialedStream {
    Tcp(TcpStream),
    Unix(UnixStream),
    /// A tunnel, and the addresses of the connection to its proxy.
    Tunnel(TokioIo<Upgraded>, Option<Peer>),
    /// A TLS stream, and whether the server requested a client certificate.
    Tls(Box<TlsStream<DialedStream>>, bool),
}

/// The two ends of a TCP connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Peer {
    /// The address of the server, or of the proxy if one is used.
    pub remote: SocketAddr,
    /// The client's address.
    pub local: SocketAddr,
    /// Whether the connection uses TLS.
    pub tls: bool,
}

impl DialedStream {
    /// Returns the addresses of the TCP connection, or `None` for a Unix socket.
    pub(crate) fn peer(&self) -> Option<Peer> {
        match self {
            Self::Tcp(stream) => tcp_peer(stream),
            Self::Tunnel(_, peer) => *peer,
            Self::Unix(_) => None,
            Self::Tls(stream, _) => {
                stream.get_ref().0.peer().map(|peer| Peer { tls: true, ..peer })
            }
        }
    }

    /// Returns the server's certificates, leaf first.
    pub(crate) fn server_certificates(&self) -> Vec<CertificateDer<'static>> {
        let Self::Tls(stream, _) = self else { return Vec::new() };
        stream.get_ref().1.peer_certificates().unwrap_or_default().to_vec()
    }

    pub(crate) fn wants_client_certificate(&self) -> bool {
        matches!(self, Self::Tls(_, true))
    }
}

fn tcp_peer(stream: &TcpStream) -> Option<Peer> {
    Some(Peer { remote: stream.peer_addr().ok()?, local: stream.local_addr().ok()?, tls: false })
}

/// Connects to `endpoint` within the connect timeout. Calls `on_accept` before the TLS handshake.
///
/// A stream that comes with a guess may lead to another etcd.
pub(crate) async fn dial(
    endpoint: &Endpoint,
    dialing: &Dialing,
    on_accept: impl FnOnce(),
) -> Result<(DialedStream, Option<Guess>), Cause> {
    let trust = &dialing.trust;
    let limit = dialing.times.connect;
    let by = Instant::now() + limit;
    let (stream, guess) = match dialing.route(endpoint) {
        Some(route) => routed(route.clone(), by, limit).await?,
        None => (socket(endpoint, dialing, by, limit).await?, None),
    };
    on_accept();
    if !endpoint.tls {
        return Ok((stream, guess));
    }
    let (settings, asked) = trust.noting()?;
    let own_name = dialing.route(endpoint).map_or(&endpoint.name, |it| &it.service.server_name);
    let name = trust.server_name().unwrap_or(own_name).to_owned();
    let name = ServerName::try_from(name.clone())
        .map_err(|_| Cause::Tls(format!("{name:?} is not a valid server name")))?;
    let handshake = TlsConnector::from(settings).connect(name, stream);
    match timeout_at(by, handshake).await {
        // One possible cause is a plaintext server that is waiting for more input.
        Err(_) => Err(Cause::Silent(limit)),
        // In TLS 1.2, Go rejects a missing certificate with an alert that gives no reason.
        Ok(Err(error))
            if tls::is_alert(&error)
                && asked.load(Ordering::Relaxed)
                && !trust.has_certificate() =>
        {
            Err(Cause::NoClientCertificate)
        }
        Ok(Err(error)) => match handshake_cause(&error, trust.has_certificate()) {
            // Test for a plaintext etcd, which closes the connection when it receives a TLS hello.
            Cause::HandshakeClosed => {
                let by = by.min(Instant::now() + Duration::from_secs(2));
                let plain = answers_to_plaintext(endpoint, dialing, by, limit).await;
                Err(if plain { Cause::SpeaksPlaintext } else { Cause::HandshakeClosed })
            }
            cause => Err(cause),
        },
        Ok(Ok(stream)) => match stream.get_ref().1.alpn_protocol() {
            Some(b"h2") => {
                Ok((DialedStream::Tls(Box::new(stream), asked.load(Ordering::Relaxed)), guess))
            }
            _ => Err(Cause::Tls("the server does not offer HTTP/2".to_owned())),
        },
    }
}

/// Like [`dial`], for a port that does not speak HTTP/2. The caller must limit the handshake's time.
pub(crate) async fn dial_http1(endpoint: &Endpoint, dialing: &Dialing) -> Option<DialedStream> {
    let limit = dialing.times.connect;
    let stream = socket(endpoint, dialing, Instant::now() + limit, limit).await.ok()?;
    if !endpoint.tls {
        return Some(stream);
    }
    let (mut settings, asked) = dialing.trust.noting().ok()?;
    Arc::make_mut(&mut settings).alpn_protocols.clear();
    let name = ServerName::try_from(endpoint.name.clone()).ok()?;
    let stream = TlsConnector::from(settings).connect(name, stream).await.ok()?;
    Some(DialedStream::Tls(Box::new(stream), asked.load(Ordering::Relaxed)))
}

/// Opens a connection without a TLS handshake. `limit` is the timeout that an error reports.
pub(crate) async fn socket(
    endpoint: &Endpoint,
    dialing: &Dialing,
    by: Instant,
    limit: Duration,
) -> Result<DialedStream, Cause> {
    if let Some(route) = dialing.route(endpoint) {
        return Ok(routed(route.clone(), by, limit).await?.0);
    }
    match &endpoint.target {
        Target::Bad(why) => Err(Cause::BadAddress(why.clone())),
        Target::Tcp { host, port } => {
            let Some(tunnel) = dialing.proxy.tunnel_to(host, *port)? else {
                return tcp(host, *port, by, limit).await.map(DialedStream::Tcp);
            };
            let socket = tcp(&tunnel.host, tunnel.port, by, limit).await;
            let socket = socket.map_err(|cause| tunnel.error(cause))?;
            let peer = tcp_peer(&socket);
            let stream = timeout_at(by, tunnel.open(socket)).await;
            Ok(DialedStream::Tunnel(
                stream.map_err(|_| tunnel.error(Cause::Pending(limit)))??,
                peer,
            ))
        }
        Target::Unix(path) => {
            let socket = timeout_at(by, UnixStream::connect(path)).await;
            let socket = socket.map_err(|_| Cause::ConnectTimedOut(limit))?;
            socket.map(DialedStream::Unix).map_err(|error| socket_cause(&error))
        }
    }
}

/// Connects to a container or a Pod.
async fn routed(
    route: Arc<WorkloadRoute>,
    by: Instant,
    limit: Duration,
) -> Result<(DialedStream, Option<Guess>), Cause> {
    let resolver = route.clone();
    let address = timeout_at(by, run_on_thread(move || resolver.address())).await;
    let address = address
        .map_err(|_| Cause::ConnectTimedOut(limit))?
        .map_err(|error| socket_cause(&error))?
        .map_err(|error| Cause::Socket(error.to_string()))?;
    let limit = limit.min(ROUTED_CONNECT_TIMEOUT);
    let ContainerAddress { host, port, .. } = &address;
    let stream = tcp(host, *port, by.min(Instant::now() + limit), limit).await;
    let stream = stream.map_err(|cause| match cause {
        Cause::Refused => cause,
        _ => Cause::Socket(format!(
            "cannot reach port {port} of {host} ({cause}); publish the port on an address that \
             this machine can reach"
        )),
    })?;
    let client = stream.local_addr().map_err(|error| socket_cause(&error))?.port();
    let guess = timeout_at(by, run_on_thread(move || route.confirm(&address, client))).await;
    let guess =
        guess.map_err(|_| Cause::ConnectTimedOut(limit))?.map_err(|it| socket_cause(&it))?;
    Ok((DialedStream::Tcp(stream), guess.map_err(Cause::Socket)?))
}

/// Returns whether an endpoint answers a plaintext HTTP/2 preface with a SETTINGS frame.
async fn answers_to_plaintext(
    endpoint: &Endpoint,
    dialing: &Dialing,
    by: Instant,
    limit: Duration,
) -> bool {
    let ask = async {
        let mut stream = socket(endpoint, dialing, by, limit).await.ok()?;
        stream.write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").await.ok()?;
        stream.write_all(&[0, 0, 0, 4, 0, 0, 0, 0, 0]).await.ok()?;
        let mut head = [0; 9];
        stream.read_exact(&mut head).await.ok()?;
        Some(head[3] == 4 && head[5..] == [0; 4])
    };
    timeout_at(by, ask).await.ok().flatten().unwrap_or(false)
}

/// Returns whether the endpoint answers a TLS hello. This probe is needed because Go's TLS servers
/// close plaintext connections without an alert.
pub(crate) async fn answers_to_tls(
    endpoint: &Endpoint,
    dialing: &Dialing,
    limit: Duration,
) -> bool {
    let Ok(settings) = tls::probing() else { return false };
    let Ok(name) = ServerName::try_from("localhost") else { return false };
    let by = Instant::now() + limit;
    let Ok(stream) = socket(endpoint, dialing, by, limit).await else { return false };
    match timeout_at(by, TlsConnector::from(settings).connect(name, stream)).await {
        Ok(Ok(_)) => true,
        // An alert shows that the server understood the TLS hello.
        Ok(Err(error)) => tls::is_alert(&error),
        Err(_) => false,
    }
}

async fn lookup(host: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
    if let Ok(address) = host.parse::<IpAddr>() {
        return Ok(vec![SocketAddr::new(address, port)]);
    }
    let host = host.to_owned();
    run_on_thread(move || Ok((host.as_str(), port).to_socket_addrs()?.collect())).await?
}

async fn tcp(host: &str, port: u16, by: Instant, limit: Duration) -> Result<TcpStream, Cause> {
    let resolve = |reason: String| Cause::Resolve { host: host.to_owned(), reason };
    let mut found = timeout_at(by, lookup(host, port)).await;
    // Retry without the trailing dot that SRV targets have. When glibc searches the hosts file, it
    // treats the dot as part of the name, whereas Go ignores it.
    if let (Ok(Err(_)), Some(bare)) = (&found, host.strip_suffix('.')) {
        found = timeout_at(by, lookup(bare, port)).await;
    }
    let addresses = found
        .map_err(|_| resolve("the lookup timed out".to_owned()))?
        .map_err(|error| resolve(io_text(&error)))?;
    let socket = timeout_at(by, connect_any(addresses)).await;
    let socket =
        socket.map_err(|_| Cause::ConnectTimedOut(limit))?.map_err(|error| socket_cause(&error))?;
    // `TCP_NODELAY` only lowers latency, so a failure to set it is harmless.
    let _ = socket.set_nodelay(true);
    Ok(socket)
}

/// Returns the first connection that succeeds. An address that hangs does not block the others.
async fn connect_any(addresses: Vec<SocketAddr>) -> io::Result<TcpStream> {
    let mut addresses = addresses.into_iter();
    let mut connecting = FuturesUnordered::new();
    let mut last_error = io::Error::other("the host has no address");
    loop {
        connecting.extend(addresses.next().map(TcpStream::connect));
        tokio::select! {
            result = connecting.next() => match result {
                Some(Ok(socket)) => return Ok(socket),
                Some(Err(error)) => last_error = error,
                None => return Err(last_error),
            },
            () = sleep(NEXT_ADDRESS_DELAY), if addresses.len() > 0 => {}
        }
    }
}

fn socket_cause(error: &io::Error) -> Cause {
    match error.kind() {
        io::ErrorKind::ConnectionRefused => Cause::Refused,
        _ => Cause::Socket(io_text(error)),
    }
}

fn handshake_cause(error: &io::Error, has_certificate: bool) -> Cause {
    tls::cause(error, has_certificate).unwrap_or_else(|| match error.kind() {
        io::ErrorKind::UnexpectedEof | io::ErrorKind::ConnectionReset => Cause::HandshakeClosed,
        _ => Cause::Socket(io_text(error)),
    })
}

impl AsyncRead for DialedStream {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Tcp(stream) => Pin::new(stream).poll_read(cx, buf),
            Self::Unix(stream) => Pin::new(stream).poll_read(cx, buf),
            Self::Tunnel(stream, _) => Pin::new(stream).poll_read(cx, buf),
            Self::Tls(stream, _) => Pin::new(stream.as_mut()).poll_read(cx, buf),
        }
    }
}

impl AsyncWrite for DialedStream {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        match self.get_mut() {
            Self::Tcp(stream) => Pin::new(stream).poll_write(cx, buf),
            Self::Unix(stream) => Pin::new(stream).poll_write(cx, buf),
            Self::Tunnel(stream, _) => Pin::new(stream).poll_write(cx, buf),
            Self::Tls(stream, _) => Pin::new(stream.as_mut()).poll_write(cx, buf),
        }
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        match self.get_mut() {
            Self::Tcp(stream) => Pin::new(stream).poll_write_vectored(cx, bufs),
            Self::Unix(stream) => Pin::new(stream).poll_write_vectored(cx, bufs),
            Self::Tunnel(stream, _) => Pin::new(stream).poll_write_vectored(cx, bufs),
            Self::Tls(stream, _) => Pin::new(stream.as_mut()).poll_write_vectored(cx, bufs),
        }
    }

    fn is_write_vectored(&self) -> bool {
        match self {
            Self::Tcp(stream) => stream.is_write_vectored(),
            Self::Unix(stream) => stream.is_write_vectored(),
            Self::Tunnel(stream, _) => stream.is_write_vectored(),
            Self::Tls(stream, _) => stream.is_write_vectored(),
        }
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Tcp(stream) => Pin::new(stream).poll_flush(cx),
            Self::Unix(stream) => Pin::new(stream).poll_flush(cx),
            Self::Tunnel(stream, _) => Pin::new(stream).poll_flush(cx),
            Self::Tls(stream, _) => Pin::new(stream.as_mut()).poll_flush(cx),
        }
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self.get_mut() {
            Self::Tcp(stream) => Pin::new(stream).poll_shutdown(cx),
            Self::Unix(stream) => Pin::new(stream).poll_shutdown(cx),
            Self::Tunnel(stream, _) => Pin::new(stream).poll_shutdown(cx),
            Self::Tls(stream, _) => Pin::new(stream.as_mut()).poll_shutdown(cx),
        }
    }
}
