//! Serves one connection: protocol detection, HTTP/1 and HTTP/2 settings, and shutdown.
//!
//! | Protocol | Plaintext | TLS |
//! |---|---|---|
//! | HTTP/1 | HTTP handler | HTTP handler |
//! | HTTP/2 | gRPC | gRPC or the HTTP handler, by content type |

use std::convert::Infallible;
use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::rc::Rc;
use std::task::Poll;
use std::time::Duration;

use bytes::BytesMut;
use futures_util::FutureExt as _;
use hyper::Request;
use hyper::body::Incoming;
use hyper::server::conn::{http1, http2};
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite};

use super::call::{ClientPeer, is_grpc};
use super::coalesce::Coalescing;
use super::guarded::{Activity, Guarded, MAX_FRAMES_PER_TURN};
use super::half_close::HalfClose;
use super::hooks::Admit;
use super::keepalive;
use super::rewind::Rewind;
use super::router::{AnswerFuture, MethodTable};
use super::slices::{FRAME_BYTES, Sliced};
use super::stream::Streams;
use super::wait::PingAcks;
use crate::server::error::Refused;
use crate::server::options::{GRPC_OVERHEAD_BYTES, MAX_REQUEST_BYTES};

/// Limits on what clients can make the server hold.
#[derive(Debug, Clone)]
pub struct TransportLimits {
    /// The maximum size of a request message, in bytes.
    pub receive: usize,
    /// The maximum total size of partly received requests per runtime, in bytes.
    pub unfinished: usize,
    /// The maximum number of concurrent calls per connection, if any.
    pub streams: Option<u32>,
    /// How long a connection is idle before the server pings it. `None` disables pings.
    pub ping_after: Option<Duration>,
    /// How long the server waits for a ping reply before it closes the connection.
    pub ping_timeout: Duration,
}

impl Default for TransportLimits {
    /// Returns etcd's defaults.
    fn default() -> Self {
        Self {
            receive: MAX_REQUEST_BYTES + GRPC_OVERHEAD_BYTES,
            // Enough for about 170 concurrent requests of 1.5 MiB, the default request limit.
            unfinished: 256 << 20,
            streams: None,
            ping_after: Some(Duration::from_secs(2 * 60 * 60)),
            ping_timeout: Duration::from_secs(20),
        }
    }
}

const MAX_HEADER_BYTES: u32 = 64 << 10;

/// The flow-control window of one call. Most requests fit in it.
const STREAM_WINDOW: u32 = 1 << 20;

/// The flow-control window of a connection.
///
/// h2 charges up to 256 bytes for each unread small DATA frame, and closes the connection when the
/// total exceeds half this window. A burst of lease renewals can fill a stream window with frames
/// as small as 5 bytes, so this window must be at least 103 stream windows.
const CONNECTION_WINDOW: u32 = 128 * STREAM_WINDOW;

/// How long a client has to send its first bytes or its HTTP/1 headers. The value is etcd's.
pub(crate) const HEADER_TIMEOUT: Duration = Duration::from_secs(5 * 60);

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/// A byte stream: TCP, a Unix socket, or TLS over either.
pub(crate) trait Io: AsyncRead + AsyncWrite + Unpin {}

impl<T: AsyncRead + AsyncWrite + Unpin> Io for T {}

pub(crate) type ConnectionError = Box<dyn std::error::Error + Send + Sync>;

/// Shuts down the connections and streams of one runtime.
#[derive(Debug, Clone, Default)]
pub struct TransportStop(Rc<Streams>);

impl TransportStop {
    /// Ends all streams with the status `with`. Each connection closes after its last open call.
    pub fn begin(&self, with: Refused) {
        self.0.end(with);
    }

    /// Waits until shutdown begins.
    pub(crate) async fn begun(&self) {
        self.0.ended().await;
    }

    pub(crate) fn streams(&self) -> &Rc<Streams> {
        &self.0
    }
}

/// The state that the connections of one runtime share.
#[derive(Debug)]
pub struct Served<S> {
    pub table: MethodTable<S>,
    pub state: Rc<S>,
    pub limits: TransportLimits,
    pub stop: TransportStop,
    pub answers: PingAcks,
}

/// Runs hyper's tasks on the current thread.
#[derive(Debug, Clone, Copy)]
struct LocalExecutor;

impl<F: Future<Output = ()> + 'static> hyper::rt::Executor<F> for LocalExecutor {
    fn execute(&self, work: F) {
        tokio::task::spawn_local(work);
    }
}

/// Serves a plaintext connection until it closes. Must run on a [`tokio::task::LocalSet`].
/// Fails if an I/O or protocol error ends the connection.
pub async fn connection<S: Admit, T>(
    served: Rc<Served<S>>,
    stream: T,
    peer: Option<SocketAddr>,
) -> Result<(), Box<dyn std::error::Error + Send + Sync>>
where
    T: AsyncRead + AsyncWrite + Unpin + 'static,
{
    let peer = ClientPeer { address: peer, ..ClientPeer::default() };
    let http = |request| served.table.plain(&served.state, request);
    serve_connection(&served, Box::new(stream), &peer, &http).await.map(drop)
}

/// Serves a connection and passes requests that are not gRPC to `http`.
///
/// Returns the stream of an HTTP/1 connection, so that the caller can complete an upgrade.
pub(crate) async fn serve_connection<S: Admit>(
    served: &Served<S>,
    mut stream: Box<dyn Io>,
    peer: &ClientPeer,
    http: &dyn Fn(Request<Incoming>) -> AnswerFuture,
) -> Result<Option<Box<dyn Io>>, ConnectionError> {
    let head = tokio::select! {
        head = tokio::time::timeout(HEADER_TIMEOUT, read_preface(&mut stream)) => head??,
        () = served.stop.begun() => return Ok(None),
    };
    if *head == *PREFACE {
        serve_http2(served, stream, peer, http).await?;
        Ok(None)
    } else {
        Ok(Some(serve_http1(&served.stop, Rewind::new(head, stream), http).await?))
    }
}

async fn serve_http2<S: Admit>(
    served: &Served<S>,
    stream: Box<dyn Io>,
    peer: &ClientPeer,
    http: &dyn Fn(Request<Incoming>) -> AnswerFuture,
) -> Result<(), ConnectionError> {
    let Served { table, state, limits, stop, answers } = served;
    let activity = Rc::<Activity>::default();
    let service = service_fn(|request: Request<Incoming>| {
        let answer = if peer.tls && !is_grpc(request.headers()) {
            http(request)
        } else {
            let started = table.call(state, stop.streams(), limits, peer, request);
            started.unwrap_or_else(|rejection| Box::pin(std::future::ready(*rejection)))
        };
        let turns = Rc::clone(&activity.turns);
        answer.map(|response| Ok::<_, Infallible>(response.map(|body| Sliced::new(body, turns))))
    });
    let mut builder = http2::Builder::new(LocalExecutor);
    builder
        .auto_date_header(false)
        .max_concurrent_streams(limits.streams)
        .max_header_list_size(MAX_HEADER_BYTES)
        .max_send_buf_size(FRAME_BYTES)
        // `Guarded` bounds floods, so no client can reach these two limits.
        .max_pending_accept_reset_streams(MAX_FRAMES_PER_TURN)
        .max_local_error_reset_streams(None)
        .initial_stream_window_size(STREAM_WINDOW)
        .initial_connection_window_size(CONNECTION_WINDOW);

    let stream = Guarded::new(PREFACE, stream, Rc::clone(&activity), answers.clone());
    let io = TokioIo::new(Coalescing::new(stream, Rc::clone(&activity.turns)));
    let mut connection = pin!(builder.serve_connection(io, service));
    let mut stopping = pin!(stop.begun().fuse());
    let mut silent = pin!(keepalive::until_silent(&activity, limits));
    poll_fn(|cx| {
        if stopping.as_mut().poll(cx).is_ready() {
            connection.as_mut().graceful_shutdown();
        }
        activity.begin_turn();
        // Read first. After a pause of the server, the client's answer can still be in the socket.
        if let Poll::Ready(closed) = connection.as_mut().poll(cx) {
            return Poll::Ready(closed.map_err(ConnectionError::from));
        }
        silent.as_mut().poll(cx).map(|()| Err("the client did not answer a ping".into()))
    })
    .await
}

async fn serve_http1(
    stop: &TransportStop,
    stream: Rewind<Box<dyn Io>>,
    http: &dyn Fn(Request<Incoming>) -> AnswerFuture,
) -> hyper::Result<Box<dyn Io>> {
    let stream = HalfClose::new(stream);
    let http = stream.track(http);
    let service = service_fn(|request| http(request).map(Ok::<_, Infallible>));
    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT);
    let mut connection = builder.serve_connection(TokioIo::new(stream), service);
    tokio::select! {
        done = &mut connection => done?,
        () = stop.begun() => {
            std::pin::Pin::new(&mut connection).graceful_shutdown();
            (&mut connection).await?;
        }
    }
    let parts = connection.into_parts();
    Ok(Box::new(Rewind::new(parts.read_buf.into(), parts.io.into_inner().into_inner())))
}

/// Reads until the bytes equal the HTTP/2 preface or differ from it.
async fn read_preface<T: AsyncRead + Unpin>(stream: &mut T) -> io::Result<BytesMut> {
    let mut head = BytesMut::with_capacity(PREFACE.len());
    while PREFACE.starts_with(&head) && head.len() < PREFACE.len() {
        let mut rest = (&mut *stream).take((PREFACE.len() - head.len()) as u64);
        if rest.read_buf(&mut head).await? == 0 {
            break;
        }
    }
    Ok(head)
}
