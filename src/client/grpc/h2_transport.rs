//! The tower service that carries tonic's requests over one HTTP/2 connection.
//!
//! tonic's own transport does not report whether a failed request reached the server. This
//! transport records when the request is sent. It also recognizes GOAWAY and REFUSED_STREAM, with
//! which a server reports that it did not process a request.
//!
//! A server's error status is returned as an `AttemptError`, so that callers can distinguish it
//! from tonic's decoding errors.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use h2::{Reason, RecvStream, SendStream};
use http::header::CONTENT_TYPE;
use http::{HeaderMap, Request, Response, StatusCode};
use http_body::{Body, Frame};
use tokio::time::Instant;
use tower::Service;

use super::error::AttemptError;
use crate::client::error::{Code, Status};
use crate::client::transport::conn::{Broken, Busy, Conn};

#[derive(Debug, Clone)]
pub(super) struct H2Transport {
    pub(super) conn: Arc<Conn>,
    /// Set when the request is handed to the connection.
    pub(super) sent_at: Arc<OnceLock<Instant>>,
    /// Counts the bytes of the replies as they arrive.
    pub(super) received: Option<Arc<AtomicUsize>>,
    /// Whether the reply must consist of one message.
    pub(super) unary: bool,
}

impl Service<Request<tonic::body::Body>> for H2Transport {
    type Response = Response<ReplyBody>;
    type Error = AttemptError;
    type Future = BoxFuture<'static, Result<Self::Response, AttemptError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), AttemptError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<tonic::body::Body>) -> Self::Future {
        Box::pin(self.clone().exchange(request))
    }
}

impl H2Transport {
    async fn exchange(
        self,
        request: Request<tonic::body::Body>,
    ) -> Result<Response<ReplyBody>, AttemptError> {
        let Self { conn, sent_at, received, unary } = self;
        let busy = conn.busy();
        let (headers, body) = request.into_parts();
        let opened = conn.open_stream(Request::from_parts(headers, ())).await;
        let (mut response, stream) = opened.map_err(AttemptError::unsent)?;
        let mut upload = Upload { body: Some(body), stream };
        // A failure here counts as unsent, because a server never acts on headers alone.
        let queued = poll_fn(|cx| Poll::Ready(upload.flush(cx))).await;
        queued.map_err(|error| AttemptError::unsent(conn.broken(&error).cause))?;
        let _ = sent_at.set(Instant::now());

        // Keep sending the request body while waiting for the response headers. On a stream, etcd
        // sends the headers with its first reply, which cannot come before the first request.
        let response = poll_fn(|cx| {
            upload.advance(cx);
            Pin::new(&mut response).poll(cx)
        });
        let mut response =
            response.await.map_err(|error| AttemptError::Broken(conn.broken(&error)))?;
        let finished = check_status(response.headers_mut())?;
        if !finished {
            check_http_status(response.status())?;
            check_content_type(response.headers())?;
        }
        let single = unary.then(SingleMessage::default);
        Ok(response.map(|stream| ReplyBody {
            conn,
            stream,
            upload,
            single,
            received,
            finished,
            _busy: busy,
        }))
    }
}

/// The request body. It is sent whenever the reply is polled, so no separate task is needed.
#[derive(Debug)]
struct Upload {
    body: Option<tonic::body::Body>,
    stream: SendStream<Bytes>,
}

impl Upload {
    /// Queues all data that is ready.
    fn flush(&mut self, cx: &mut Context<'_>) -> Result<(), h2::Error> {
        let Some(mut body) = self.body.take() else { return Ok(()) };
        // One chunk is held back so that the last chunk can carry END_STREAM.
        let mut held = None;
        while let Poll::Ready(frame) = Pin::new(&mut body).poll_frame(cx) {
            let Some(frame) = frame else {
                return self.stream.send_data(held.unwrap_or_default(), true);
            };
            let Some(chunk) = frame.ok().and_then(|frame| frame.into_data().ok()) else {
                self.stream.send_reset(Reason::INTERNAL_ERROR);
                return Err(Reason::INTERNAL_ERROR.into());
            };
            if let Some(previous) = held.replace(chunk) {
                self.stream.send_data(previous, false)?;
            }
        }
        self.body = Some(body);
        held.map_or(Ok(()), |chunk| self.stream.send_data(chunk, false))
    }

    /// Like `flush`, but ignores errors. The reply stream reports them, with the server's status.
    fn advance(&mut self, cx: &mut Context<'_>) {
        let _ = self.flush(cx);
    }
}

/// The reply body. Dropping it early cancels the call on the server.
#[derive(Debug)]
pub(super) struct ReplyBody {
    conn: Arc<Conn>,
    stream: RecvStream,
    upload: Upload,
    single: Option<SingleMessage>,
    received: Option<Arc<AtomicUsize>>,
    finished: bool,
    _busy: Busy,
}

impl ReplyBody {
    fn poll_next(&mut self, cx: &mut Context<'_>) -> Poll<Result<Frame<Bytes>, AttemptError>> {
        self.upload.advance(cx);
        if let Some(chunk) = ready!(self.stream.poll_data(cx)) {
            let chunk = chunk.map_err(|error| self.interrupted(&error))?;
            // Reopen the flow-control window at once. Memory use stays bounded, because tonic
            // buffers only one message.
            let _ = self.stream.flow_control().release_capacity(chunk.len());
            if let Some(received) = &self.received {
                received.fetch_add(chunk.len(), Ordering::Relaxed);
            }
            if let Some(single) = &mut self.single {
                single.check(&chunk)?;
            }
            return Poll::Ready(Ok(Frame::data(chunk)));
        }
        let trailers = ready!(self.stream.poll_trailers(cx));
        self.finished = true;
        let mut trailers = trailers.map_err(|error| self.interrupted(&error))?.unwrap_or_default();
        Poll::Ready(if check_status(&mut trailers)? {
            Ok(Frame::trailers(trailers))
        } else {
            Err(AttemptError::protocol("the stream ended without a status"))
        })
    }

    /// Converts an error in the reply body. The server already sent headers, so the request never
    /// counts as unprocessed.
    fn interrupted(&self, error: &h2::Error) -> AttemptError {
        AttemptError::Broken(Broken { unprocessed: false, ..self.conn.broken(error) })
    }
}

impl Body for ReplyBody {
    type Data = Bytes;
    type Error = AttemptError;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, AttemptError>>> {
        if self.finished { Poll::Ready(None) } else { self.poll_next(cx).map(Some) }
    }
}

/// Rejects data after the first message of a unary reply, which tonic would discard silently.
#[derive(Debug, Default)]
struct SingleMessage {
    /// The gRPC message prefix: a compression flag, then the length as a big-endian `u32`.
    prefix: [u8; 5],
    received: usize,
}

impl SingleMessage {
    fn check(&mut self, chunk: &[u8]) -> Result<(), AttemptError> {
        for (slot, byte) in self.prefix.iter_mut().skip(self.received).zip(chunk) {
            *slot = *byte;
        }
        self.received += chunk.len();
        let [_, length @ ..] = self.prefix;
        if self.received.saturating_sub(self.prefix.len()) > u32::from_be_bytes(length) as usize {
            return Err(AttemptError::protocol("the server sent a second message"));
        }
        Ok(())
    }
}

/// Returns whether `headers` hold a gRPC status, and fails if that status is an error.
fn check_status(headers: &mut HeaderMap) -> Result<bool, AttemptError> {
    // Drop the details header. etcd never sends it, and tonic panics if it is not valid base64.
    headers.remove("grpc-status-details-bin");
    match tonic::Status::from_header_map(headers) {
        Some(status) if status.code() != tonic::Code::Ok => {
            let code = Code::from_number(status.code() as u32);
            Err(AttemptError::Status(Status::new(code, status.message())))
        }
        status => Ok(status.is_some()),
    }
}

/// Maps an HTTP error to a status as the gRPC specification does, with grpc-go's message.
fn check_http_status(status: StatusCode) -> Result<(), AttemptError> {
    let code = match status.as_u16() {
        200 => return Ok(()),
        400 => Code::Internal,
        401 => Code::Unauthenticated,
        403 => Code::PermissionDenied,
        404 => Code::Unimplemented,
        429 | 502 | 503 | 504 => Code::Unavailable,
        _ => Code::Unknown,
    };
    let message = format!("unexpected HTTP status code received from server: {status}");
    Err(AttemptError::Status(Status::new(code, message)))
}

fn check_content_type(headers: &HeaderMap) -> Result<(), AttemptError> {
    match headers.get(CONTENT_TYPE) {
        Some(value) if value.as_bytes().starts_with(b"application/grpc") => Ok(()),
        Some(value) => Err(AttemptError::protocol(&format!("unexpected content-type {value:?}"))),
        None => Err(AttemptError::protocol("missing content-type header")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn second_message_is_detected_at_any_chunk_size() {
        let bytes = [0, 0, 0, 0, 2, 8, 1, 0, 0, 0, 0, 0];
        for size in 1..=bytes.len() {
            let check = |bytes: &[u8]| {
                let mut single = SingleMessage::default();
                bytes.chunks(size).try_for_each(|chunk| single.check(chunk))
            };
            assert_eq!(check(&bytes[..7]), Ok(()));
            assert!(check(&bytes).is_err(), "chunks of {size}");
        }
    }

    #[test]
    fn status_is_decoded_despite_malformed_details() {
        let mut headers = HeaderMap::new();
        assert_eq!(check_status(&mut headers), Ok(false));
        headers.insert("grpc-message", "a%20b%C3%A9 %zz%".parse().unwrap());
        headers.insert("grpc-status-details-bin", "!".parse().unwrap());
        for (number, code) in [("14", Code::Unavailable), ("77", Code::Unknown)] {
            headers.insert("grpc-status", number.parse().unwrap());
            let expected = AttemptError::Status(Status::new(code, "a bé %zz%"));
            assert_eq!(check_status(&mut headers), Err(expected));
        }
    }
}
