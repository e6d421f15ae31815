//! One HTTP/2 connection and its health.
//!
//! ```text
//! Fresh   ──▶ Live      the server sends its first bytes
//! Fresh   ──▶ Suspect   nothing arrives within `patience` (at most half the connect timeout)
//! Live    ──▶ Suspect   nothing arrives for `patience` after a ping
//! Suspect ──▶ Live      the server sends any bytes
//! any     ──▶ Dead      the connection closes, fails, or hits the connect or keepalive timeout
//! ```
//!
//! `patience` is the timeout in `Config::patience`.
//!
//! On a `Fresh` connection, a read-only call is sent at once, but a write waits for the server's
//! SETTINGS frame. When a connection becomes `Suspect`, its read-only calls and watches move to
//! another endpoint. A write in flight keeps waiting, because its reply may only be late, and
//! giving up would leave its outcome unknown.

use std::io;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::Bytes;
use h2::client::{ResponseFuture, SendRequest};
use h2::{Ping, Reason, SendStream};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep_until};
use tokio_rustls::rustls::pki_types::CertificateDer;

use super::dial::{DialedStream, Peer};
use super::tls;
use crate::client::config::Keepalive;
use crate::client::error::Cause;

/// The minimum time from a ping's reply to the next ping.
///
/// etcd closes a connection after three pings that each arrive within `--grpc-keepalive-min-time`
/// of the previous one. That is 5 s by default, and operators set it for grpc-go, whose minimum is
/// 10 s. Counting from the reply keeps the distance at the server, whatever the network's delay.
const MIN_PING_INTERVAL: Duration = Duration::from_secs(10);

/// The HTTP/2 flow-control window of a stream. It fits a whole `RangeStream` chunk of up to 3 MiB,
/// so the server does not stall in the middle of a chunk.
const STREAM_WINDOW: u32 = 4 << 20;
/// The largest window that HTTP/2 allows. The stream windows bound the memory, and a smaller
/// connection window would let a few unread streams block every other reply.
const CONNECTION_WINDOW: u32 = (1 << 31) - 1;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConnectionHealth {
    Fresh,
    Live,
    Suspect,
    Dead,
}

/// The sending side of a connection. Dropping the last reference closes the connection.
#[derive(Debug)]
pub(crate) struct Conn {
    sender: SendRequest<Bytes>,
    shared: Arc<Shared>,
    pub(crate) peer: Option<Peer>,
    /// The server's certificates, leaf first. Empty unless the connection uses TLS.
    pub(crate) certificates: Vec<CertificateDer<'static>>,
    /// The server's cluster ID, once it was asked. The inner value is `None` if it reported none.
    cluster: OnceLock<Option<u64>>,
    /// The server's member ID, once it was asked. The value is 0 if it reported none.
    pub(crate) member_id: OnceLock<u64>,
    /// The leader that the server last reported, or 0.
    leader: AtomicU64,
    /// A minor version that the cluster is known to have reached, or 0.
    cluster_minor: AtomicU64,
}

#[derive(Debug)]
struct Shared {
    health: watch::Sender<ConnectionHealth>,
    /// Wakes the driver to send a ping. Signaled when a call has waited `patience` for a reply.
    probe: Notify,
    created: Instant,
    /// When the server's bytes last arrived, in microseconds after `created`. 0 means never.
    last_read: AtomicU64,
    /// The number of active calls and streams.
    busy: AtomicUsize,
    /// Why the connection ended. The first cause that is recorded wins.
    end: OnceLock<Cause>,
    patience: Duration,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct ConnectionTimes {
    pub(crate) connect: Duration,
    pub(crate) patience: Duration,
    pub(crate) keepalive: Option<Keepalive>,
}

/// A guard that counts a call as active until the guard is dropped.
#[derive(Debug)]
pub(crate) struct Busy(Arc<Shared>);

impl Drop for Busy {
    fn drop(&mut self) {
        self.0.busy.fetch_sub(1, Ordering::Relaxed);
    }
}

/// A transport failure of one call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Broken {
    pub(crate) cause: Cause,
    /// The peer has certainly not processed the request.
    pub(crate) unprocessed: bool,
}

/// Starts HTTP/2 on a stream. The connection makes progress only while `Driver::run` is polled.
pub(crate) async fn open(
    stream: DialedStream,
    times: ConnectionTimes,
    has_certificate: bool,
) -> Result<(Conn, Driver), Cause> {
    let shared = Arc::new(Shared {
        health: watch::Sender::new(ConnectionHealth::Fresh),
        probe: Notify::new(),
        created: Instant::now(),
        last_read: AtomicU64::new(0),
        busy: AtomicUsize::new(0),
        end: OnceLock::new(),
        patience: times.patience,
    });
    let peer = stream.peer();
    let certificates = stream.server_certificates();
    let stream = MonitoredStream { stream, shared: shared.clone(), has_certificate };
    let (sender, connection) = h2::client::Builder::new()
        .enable_push(false)
        .initial_window_size(STREAM_WINDOW)
        .initial_connection_window_size(CONNECTION_WINDOW)
        .handshake(stream)
        .await
        .map_err(|error| shared.broken(&error).cause)?;
    let conn = Conn {
        sender,
        shared: shared.clone(),
        peer,
        certificates,
        cluster: OnceLock::new(),
        member_id: OnceLock::new(),
        leader: AtomicU64::new(0),
        cluster_minor: AtomicU64::new(0),
    };
    Ok((conn, Driver { connection, shared, times }))
}

impl Conn {
    pub(crate) fn health(&self) -> ConnectionHealth {
        *self.shared.health.borrow()
    }

    /// Subscribes to health changes. The receiver does not keep the connection open.
    pub(crate) fn health_changes(&self) -> watch::Receiver<ConnectionHealth> {
        self.shared.health.subscribe()
    }

    pub(crate) fn is_usable(&self) -> bool {
        matches!(self.health(), ConnectionHealth::Fresh | ConnectionHealth::Live)
    }

    pub(crate) fn is_established(&self) -> bool {
        self.shared.last_read().is_some()
    }

    /// Returns why the connection is not usable.
    pub(crate) fn cause(&self) -> Cause {
        match self.health() {
            ConnectionHealth::Suspect | ConnectionHealth::Fresh => self.shared.silence(),
            _ => self.shared.cause(),
        }
    }

    pub(crate) fn cluster(&self) -> Option<Option<u64>> {
        self.cluster.get().copied()
    }

    pub(crate) fn set_cluster(&self, id: Option<u64>) {
        let _ = self.cluster.set(id);
    }

    pub(crate) fn cluster_minor(&self) -> u64 {
        self.cluster_minor.load(Ordering::Relaxed)
    }

    pub(crate) fn set_cluster_minor(&self, minor: u64) {
        self.cluster_minor.fetch_max(minor, Ordering::Relaxed);
    }

    pub(crate) fn last_leader(&self) -> Option<u64> {
        Some(self.leader.load(Ordering::Relaxed)).filter(|id| *id != 0)
    }

    pub(crate) fn note_leader(&self, leader: Option<u64>) {
        if let Some(id) = leader {
            self.leader.store(id, Ordering::Relaxed);
        }
    }

    pub(crate) fn patience(&self) -> Duration {
        self.shared.patience
    }

    /// Waits for the server's first frame. Fails if the connection becomes suspect or dead first.
    pub(crate) async fn established(&self) -> Result<(), Cause> {
        let mut health = self.shared.health.subscribe();
        let settled = health.wait_for(|now| *now != ConnectionHealth::Fresh).await;
        match settled.map(|now| *now) {
            Ok(ConnectionHealth::Live) => Ok(()),
            Ok(ConnectionHealth::Suspect) => Err(Cause::Silent(self.shared.created.elapsed())),
            _ => Err(self.shared.cause()),
        }
    }

    /// Waits until a call should move to another endpoint.
    ///
    /// `was_suspect` means that the connection was already suspect when the call began. Such a call
    /// had no better endpoint, so it waits until the connection is dead.
    pub(crate) async fn unresponsive(&self, was_suspect: bool) -> Cause {
        let over = |now: &ConnectionHealth| match now {
            ConnectionHealth::Suspect => !was_suspect,
            ConnectionHealth::Dead => true,
            ConnectionHealth::Fresh | ConnectionHealth::Live => false,
        };
        let mut health = self.shared.health.subscribe();
        match health.wait_for(over).await.map(|now| *now) {
            Ok(ConnectionHealth::Suspect) => self.shared.silence(),
            _ => self.shared.cause(),
        }
    }

    /// Asks the driver to ping the server if the connection has been quiet.
    pub(crate) fn probe(&self) {
        self.shared.probe.notify_one();
    }

    pub(crate) fn busy(&self) -> Busy {
        self.shared.busy.fetch_add(1, Ordering::Relaxed);
        Busy(self.shared.clone())
    }

    /// Sends the headers of a request. If this fails, the server has not processed the request.
    pub(crate) async fn open_stream(
        &self,
        request: http::Request<()>,
    ) -> Result<(ResponseFuture, SendStream<Bytes>), Cause> {
        let cause = |error| self.shared.broken(&error).cause;
        self.sender
            .clone()
            .ready()
            .await
            .map_err(cause)?
            .send_request(request, false)
            .map_err(cause)
    }

    pub(crate) fn broken(&self, error: &h2::Error) -> Broken {
        self.shared.broken(error)
    }
}

impl Shared {
    fn last_read(&self) -> Option<Instant> {
        match self.last_read.load(Ordering::Relaxed) {
            0 => None,
            micros => Some(self.created + Duration::from_micros(micros)),
        }
    }

    fn silence(&self) -> Cause {
        match self.last_read() {
            Some(last) => Cause::Unanswered(last.elapsed()),
            None => Cause::Silent(self.created.elapsed()),
        }
    }

    fn cause(&self) -> Cause {
        let lost = || Cause::Lost("the server closed it".to_owned());
        self.end.get().cloned().unwrap_or_else(lost)
    }

    fn read_some(&self, first: &[u8]) -> io::Result<()> {
        let micros = u64::try_from(self.created.elapsed().as_micros()).unwrap_or(u64::MAX);
        if self.last_read.swap(micros.max(1), Ordering::Relaxed) == 0
            && let Some(cause) = not_settings(first)
        {
            let text = cause.to_string();
            let _ = self.end.set(cause);
            return Err(io::Error::other(text));
        }
        self.health.send_if_modified(|health| {
            let changes = matches!(health, ConnectionHealth::Fresh | ConnectionHealth::Suspect);
            if changes {
                *health = ConnectionHealth::Live;
            }
            changes
        });
        Ok(())
    }

    fn broken(&self, error: &h2::Error) -> Broken {
        let reset = if error.is_remote() && error.is_reset() { error.reason() } else { None };
        let unprocessed = error.is_remote() && error.is_go_away()
            || reset.is_some_and(|reason| reason == Reason::REFUSED_STREAM);
        let cause = if unprocessed {
            Cause::Unprocessed(error.to_string())
        } else if let Some(reason) = reset {
            Cause::Reset(reason.into())
        } else if let Some(cause) = self.end.get() {
            // Prefer a recorded protocol or TLS error, which is more specific than the `h2` error.
            cause.clone()
        } else if let Some(io) = error.get_io() {
            Cause::Lost(lost_text(io))
        } else {
            Cause::Lost(error.to_string())
        };
        Broken { cause, unprocessed }
    }
}

fn lost_text(error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::BrokenPipe | io::ErrorKind::UnexpectedEof => {
            "the server closed it".to_owned()
        }
        _ => tls::io_text(error),
    }
}

/// Identifies the server's protocol if its first bytes are not a SETTINGS frame (type 4).
fn not_settings(first: &[u8]) -> Option<Cause> {
    if first.starts_with(&[0x15, 3]) {
        return Some(Cause::SpeaksTls);
    }
    let frame_type = *first.get(3)?;
    if frame_type == 4 {
        return None;
    }
    let line = first.split(|c| *c == b'\r' || *c == b'\n').next().unwrap_or_default();
    let line = line.get(..60).unwrap_or(line);
    Some(Cause::NotHttp2(String::from_utf8_lossy(line).into_owned()))
}

pub(crate) struct Driver {
    connection: h2::client::Connection<MonitoredStream>,
    shared: Arc<Shared>,
    times: ConnectionTimes,
}

impl Driver {
    /// Runs the connection. Returns why it ended, and whether the server ever sent a byte.
    pub(crate) async fn run(self) -> (Cause, bool) {
        let Self { mut connection, shared, times } = self;
        let mut pings = connection.ping_pong();
        let mut connection = pin!(connection);
        // When the unanswered ping was sent, if there is one.
        let mut pinged = None::<Instant>;
        let mut answered = None::<Instant>;
        let cause = loop {
            let wake = next_check(&shared, &times, pinged);
            tokio::select! {
                biased;
                end = &mut connection => break match end {
                    Ok(()) => shared.cause(),
                    // Do not report `Unprocessed`, because calls in flight inherit this cause, and
                    // the server may have processed them.
                    Err(error) => match shared.broken(&error).cause {
                        Cause::Unprocessed(text) => Cause::Lost(text),
                        cause => cause,
                    },
                },
                _ = pong(&mut pings), if pinged.is_some() => {
                    pinged = None;
                    answered = Some(Instant::now());
                }
                () = shared.probe.notified(), if pinged.is_none() => {
                    let quiet = shared.last_read().is_some_and(|at| at.elapsed() >= times.patience);
                    if quiet && answered.is_none_or(|at| at.elapsed() >= MIN_PING_INTERVAL) {
                        pinged = ping(&mut pings);
                    }
                }
                () = sleep_until(wake), if wake > shared.created => {
                    match check(&shared, &times, pinged) {
                        Check::Fine => {}
                        Check::Ping => pinged = ping(&mut pings),
                        Check::Suspect => {
                            shared.health.send_replace(ConnectionHealth::Suspect);
                        }
                        Check::Dead => break shared.silence(),
                    }
                }
            }
        };
        let _ = shared.end.set(cause.clone());
        shared.health.send_replace(ConnectionHealth::Dead);
        (cause, shared.last_read().is_some())
    }
}

/// Sends a ping, and returns the time. Returns `None` if it cannot be sent.
fn ping(pings: &mut Option<h2::PingPong>) -> Option<Instant> {
    pings.as_mut()?.send_ping(Ping::opaque()).ok()?;
    Some(Instant::now())
}

async fn pong(pings: &mut Option<h2::PingPong>) {
    match pings {
        // Ignore an error, because the connection's own future reports it.
        Some(pings) => {
            let _ = std::future::poll_fn(|cx| pings.poll_pong(cx)).await;
        }
        None => std::future::pending().await,
    }
}

#[derive(Debug, PartialEq, Eq)]
enum Check {
    Fine,
    Ping,
    Suspect,
    Dead,
}

/// Describes the current wait for the server's first frame or for a ping reply, if there is one.
/// Returns when the wait began, and the timeouts after which the connection is `Suspect` and
/// `Dead`.
fn awaited_reply(
    shared: &Shared,
    times: &ConnectionTimes,
    ping: Option<Instant>,
) -> Option<(Instant, Duration, Option<Duration>)> {
    match (shared.last_read(), ping) {
        (None, _) => {
            Some((shared.created, times.patience.min(times.connect / 2), Some(times.connect)))
        }
        (Some(read), Some(sent)) => {
            Some((read.max(sent), times.patience, times.keepalive.map(|keep| keep.limit())))
        }
        (Some(_), None) => None,
    }
}

/// Returns the time of the next health check, or `shared.created` if none is needed.
fn next_check(shared: &Shared, times: &ConnectionTimes, ping: Option<Instant>) -> Instant {
    if let Some((since, suspect, fatal)) = awaited_reply(shared, times, ping) {
        return match (*shared.health.borrow(), fatal) {
            (ConnectionHealth::Suspect, Some(fatal)) => since + fatal,
            (ConnectionHealth::Suspect, None) => shared.created,
            _ => since + suspect,
        };
    }
    match (times.keepalive, shared.last_read()) {
        (Some(keep), Some(read)) => {
            // An idle connection needs no ping now, so schedule another check.
            let next = read + keep.pace();
            if next <= Instant::now() && !wants_ping(shared, &keep) {
                Instant::now() + keep.pace()
            } else {
                next
            }
        }
        _ => shared.created,
    }
}

fn wants_ping(shared: &Shared, keep: &Keepalive) -> bool {
    keep.while_idle || shared.busy.load(Ordering::Relaxed) > 0
}

fn check(shared: &Shared, times: &ConnectionTimes, ping: Option<Instant>) -> Check {
    if let Some((since, suspect, fatal)) = awaited_reply(shared, times, ping) {
        let quiet = since.elapsed();
        return if fatal.is_some_and(|fatal| quiet >= fatal) {
            Check::Dead
        } else if quiet >= suspect && *shared.health.borrow() != ConnectionHealth::Suspect {
            Check::Suspect
        } else {
            Check::Fine
        };
    }
    match (times.keepalive, shared.last_read()) {
        (Some(keep), Some(read)) if read.elapsed() >= keep.pace() && wants_ping(shared, &keep) => {
            Check::Ping
        }
        _ => Check::Fine,
    }
}

/// Wraps the socket to record the time of each read and to inspect the first bytes.
struct MonitoredStream {
    stream: DialedStream,
    shared: Arc<Shared>,
    /// Whether the client has a TLS certificate. The meaning of an alert depends on it.
    has_certificate: bool,
}

impl MonitoredStream {
    /// Runs a write. If it fails before the first read, records why the server rejected the client.
    ///
    /// Such a server sends an HTTP/1 error or a TLS alert, and closes the socket. A write can fail
    /// while that reply is still unread, and `h2` reads nothing after a failed write. If the read
    /// is pending, the write's error is dropped, and `h2` polls the stream again.
    fn poll_writing<T>(
        &mut self,
        cx: &mut Context<'_>,
        write: impl FnOnce(Pin<&mut DialedStream>, &mut Context<'_>) -> Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        let written = ready!(write(Pin::new(&mut self.stream), cx));
        if written.is_err() && self.shared.last_read().is_none() {
            let mut bytes = [0; 64];
            let mut reply = ReadBuf::new(&mut bytes);
            let rejection = match ready!(Pin::new(&mut self.stream).poll_read(cx, &mut reply)) {
                Ok(()) => not_settings(reply.filled()),
                Err(error) => tls::cause(&error, self.has_certificate),
            };
            if let Some(cause) = rejection {
                let _ = self.shared.end.set(cause);
            }
        }
        Poll::Ready(written)
    }
}

impl AsyncRead for MonitoredStream {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let before = buf.filled().len();
        match Pin::new(&mut this.stream).poll_read(cx, buf) {
            Poll::Ready(Ok(())) => {
                let read = buf.filled().get(before..).unwrap_or_default();
                if read.is_empty() {
                    Poll::Ready(Ok(()))
                } else {
                    Poll::Ready(this.shared.read_some(read))
                }
            }
            Poll::Ready(Err(error)) => {
                if let Some(cause) = tls::cause(&error, this.has_certificate) {
                    let _ = this.shared.end.set(cause);
                }
                Poll::Ready(Err(error))
            }
            Poll::Pending => Poll::Pending,
        }
    }
}

impl AsyncWrite for MonitoredStream {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.get_mut().poll_writing(cx, |stream, cx| stream.poll_write(cx, buf))
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.get_mut().poll_writing(cx, |stream, cx| stream.poll_write_vectored(cx, bufs))
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.get_mut().poll_writing(cx, AsyncWrite::poll_flush)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncWriteExt;
    use tokio::net::UnixStream;
    use tokio_rustls::rustls::server::WebPkiClientVerifier;
    use tokio_rustls::rustls::{RootCertStore, ServerConfig};
    use tokio_rustls::{TlsAcceptor, TlsConnector};

    use super::*;

    /// Returns why `open` fails. The first write to a Unix socket fails if the peer has closed it.
    async fn failure(stream: DialedStream) -> Cause {
        let minute = Duration::from_secs(60);
        let times = ConnectionTimes { connect: minute, patience: minute, keepalive: None };
        open(stream, times, false).await.map(|(conn, _)| conn).unwrap_err()
    }

    #[tokio::test]
    async fn failed_write_reports_the_unread_reply() {
        let closed = || Cause::Lost("the server closed it".to_owned());
        let http1 = Cause::NotHttp2("HTTP/1.1 400 Bad Request".to_owned());
        let replies: [(&[u8], _); 4] = [
            (b"HTTP/1.1 400 Bad Request\r\n\r\n", http1),
            (b"\x15\x03\x03\x00\x02\x02\x0a", Cause::SpeaksTls),
            (b"\0\0\0\x04\0\0\0\0\0", closed()),
            (b"", closed()),
        ];
        for (reply, expected) in replies {
            let (client, mut server) = UnixStream::pair().unwrap();
            server.write_all(reply).await.unwrap();
            drop(server);
            assert_eq!(failure(DialedStream::Unix(client)).await, expected);
        }
    }

    #[tokio::test]
    async fn failed_write_reports_the_unread_tls_alert() {
        let own = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
        let provider = crate::base::tls::provider();
        let mut roots = RootCertStore::empty();
        roots.add(own.cert.der().clone()).unwrap();
        let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone());
        let config = ServerConfig::builder_with_provider(provider.clone())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_client_cert_verifier(verifier.build().unwrap())
            .with_single_cert(vec![own.cert.der().clone()], own.signing_key.into())
            .unwrap();

        // In TLS 1.3, the client finishes its handshake before the server checks its certificate.
        let (client, server) = UnixStream::pair().unwrap();
        let connector = TlsConnector::from(tls::probing().unwrap());
        let (client, server) = tokio::join!(
            connector.connect("localhost".try_into().unwrap(), DialedStream::Unix(client)),
            TlsAcceptor::from(Arc::new(config)).accept(server),
        );
        server.unwrap_err();
        let cause = failure(DialedStream::Tls(Box::new(client.unwrap()), true)).await;
        assert_eq!(cause, Cause::NoClientCertificate);
    }
}
