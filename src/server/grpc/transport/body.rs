//! Response bodies: gRPC replies with their trailers, or plain HTTP content.

use std::convert::Infallible;
use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::Bytes;
use futures_util::stream::{LocalBoxStream, StreamExt as _};
use http_body::Frame;
use hyper::Response;
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};

use super::call::percent_encoded;
use super::frame::zip;
use super::reply_queue::{ReplyFrame, ReplyQueue};
use super::stream::Running;
use crate::server::error::Refused;

static STATUS: HeaderName = HeaderName::from_static("grpc-status");
static MESSAGE: HeaderName = HeaderName::from_static("grpc-message");
static ENCODING: HeaderName = HeaderName::from_static("grpc-encoding");

/// The body of a response.
pub struct ResponseBody(Kind);

impl std::fmt::Debug for ResponseBody {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ResponseBody").finish_non_exhaustive()
    }
}

enum Kind {
    /// No more data and no trailers.
    End,
    /// No data. The response headers already carry this status.
    Failed(Refused),
    Plain(Bytes),
    Chunks(LocalBoxStream<'static, Bytes>),
    /// One gRPC reply, followed by an OK status.
    Reply(Bytes),
    /// One gRPC reply that has a gap.
    Queued(Box<ReplyQueue>),
    /// Only the OK status remains.
    Succeeded,
    Stream(Running),
}

impl ResponseBody {
    /// Creates an HTTP body that sends each item as one chunk.
    pub(crate) fn chunks(chunks: LocalBoxStream<'static, Bytes>) -> Self {
        Self(Kind::Chunks(chunks))
    }

    /// Reads a gRPC response in-process. Returns its next bytes, or `None` at the end.
    pub(crate) async fn next_frames(&mut self) -> Result<Option<Bytes>, Refused> {
        if let Kind::Stream(running) = &mut self.0 {
            let data = std::future::poll_fn(|cx| running.poll_data(cx)).await;
            return data.map(Some).or_else(|status| status.map_or(Ok(None), Err));
        }
        if let Kind::Queued(queue) = &mut self.0 {
            return std::future::poll_fn(|cx| queue.poll_next(cx)).await.transpose();
        }
        match std::mem::replace(&mut self.0, Kind::End) {
            Kind::Reply(frame) => Ok(Some(frame)),
            Kind::Failed(status) => Err(status),
            _ => Ok(None),
        }
    }

    /// Creates an HTTP body of known length.
    pub fn plain(bytes: impl Into<Bytes>) -> Self {
        let bytes = bytes.into();
        Self(if bytes.is_empty() { Kind::End } else { Kind::Plain(bytes) })
    }
}

impl http_body::Body for ResponseBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let (frame, next) = match std::mem::replace(&mut self.0, Kind::End) {
            Kind::End | Kind::Failed(_) => return Poll::Ready(None),
            Kind::Chunks(mut chunks) => match chunks.poll_next_unpin(cx) {
                Poll::Pending => {
                    self.0 = Kind::Chunks(chunks);
                    return Poll::Pending;
                }
                Poll::Ready(Some(bytes)) => (Frame::data(bytes), Kind::Chunks(chunks)),
                Poll::Ready(None) => return Poll::Ready(None),
            },
            Kind::Plain(bytes) => (Frame::data(bytes), Kind::End),
            Kind::Reply(bytes) => (Frame::data(bytes), Kind::Succeeded),
            Kind::Queued(mut queue) => match queue.poll_next(cx) {
                Poll::Pending => {
                    self.0 = Kind::Queued(queue);
                    return Poll::Pending;
                }
                Poll::Ready(Some(Ok(bytes))) => (Frame::data(bytes), Kind::Queued(queue)),
                Poll::Ready(Some(Err(error))) => {
                    (Frame::trailers(trailers(Some(&error))), Kind::End)
                }
                Poll::Ready(None) => (Frame::trailers(trailers(None)), Kind::End),
            },
            Kind::Succeeded => (Frame::trailers(trailers(None)), Kind::End),
            Kind::Stream(running) => match running.poll_data(cx) {
                Poll::Pending => {
                    self.0 = Kind::Stream(running);
                    return Poll::Pending;
                }
                Poll::Ready(Ok(bytes)) => (Frame::data(bytes), Kind::Stream(running)),
                Poll::Ready(Err(end)) => (Frame::trailers(trailers(end.as_ref())), Kind::End),
            },
        };
        self.0 = next;
        Poll::Ready(Some(Ok(frame)))
    }

    fn is_end_stream(&self) -> bool {
        matches!(self.0, Kind::End | Kind::Failed(_))
    }

    fn size_hint(&self) -> http_body::SizeHint {
        match &self.0 {
            Kind::Plain(bytes) => http_body::SizeHint::with_exact(bytes.len() as u64),
            Kind::End | Kind::Failed(_) => http_body::SizeHint::with_exact(0),
            // A gRPC response has no Content-Length.
            _ => http_body::SizeHint::default(),
        }
    }
}

fn set(headers: &mut HeaderMap, refused: Option<&Refused>) {
    let Some(refused) = refused else {
        headers.insert(&STATUS, HeaderValue::from_static("0"));
        return;
    };
    headers.insert(&STATUS, HeaderValue::from(refused.code as u16));
    if !refused.text.is_empty() {
        headers.insert(&MESSAGE, percent_encoded(&refused.text));
    }
}

fn trailers(refused: Option<&Refused>) -> HeaderMap {
    let mut headers = HeaderMap::with_capacity(1);
    set(&mut headers, refused);
    headers
}

fn answer(content_type: HeaderValue, gzip: bool, kind: Kind) -> Response<ResponseBody> {
    let mut response = Response::new(ResponseBody(kind));
    // Allocate one entry. By default, the map would allocate six entries of about 100 bytes each.
    *response.headers_mut() = HeaderMap::with_capacity(1);
    response.headers_mut().insert(CONTENT_TYPE, content_type);
    if gzip {
        response.headers_mut().insert(&ENCODING, HeaderValue::from_static("gzip"));
    }
    response
}

/// Builds the response of a unary call. A reply with a gap is never compressed.
pub(crate) fn reply(
    content_type: HeaderValue,
    gzip: bool,
    frame: ReplyFrame,
) -> Response<ResponseBody> {
    if frame.gap.is_some() {
        let mut queue = Box::<ReplyQueue>::default();
        queue.push_frame(frame);
        return answer(content_type, gzip, Kind::Queued(queue));
    }
    let mut bytes = frame.bytes;
    if gzip {
        zip(&std::mem::take(&mut bytes), &mut bytes);
    }
    answer(content_type, gzip, Kind::Reply(bytes.freeze()))
}

/// Builds a response that streams the handler's replies.
pub(crate) fn stream(
    content_type: HeaderValue,
    gzip: bool,
    running: Running,
) -> Response<ResponseBody> {
    answer(content_type, gzip, Kind::Stream(running))
}

/// Builds a trailers-only response, whose headers carry the status.
pub(crate) fn refused(
    content_type: HeaderValue,
    refused: Option<&Refused>,
) -> Response<ResponseBody> {
    let mut response =
        answer(content_type, false, refused.cloned().map_or(Kind::End, Kind::Failed));
    set(response.headers_mut(), refused);
    response
}
