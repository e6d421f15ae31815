//! Runs one gateway call through the gRPC method table.

use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use hyper::HeaderMap;
use hyper::header::{AUTHORIZATION, HeaderName};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};

use super::reader::JsonReader;
use super::routes::Route;
use super::{decode, encode};
use crate::pb::framing::{Frames, HEADER_BYTES};
use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::grpc::transport::call;
use crate::server::grpc::transport::frame::{Chunks, GrpcEncoding};
use crate::server::grpc::transport::observer::Rejected;
use crate::server::grpc::{ResponseBody, Served, ServerCall};
use crate::server::net::context::Local;

/// How long a client has to send the request of a method that takes a single message.
const BODY_TIMEOUT: Duration = Duration::from_secs(60);

/// Larger messages are converted on another thread, so that they do not delay other clients.
const MAX_INLINE_BYTES: usize = 128 << 10;

/// Limits the threads and memory that large conversions use.
static CONVERSION_SLOTS: Semaphore = Semaphore::const_new(4);

/// A gateway call whose body has not been read yet.
pub(super) struct Rpc {
    pub(super) route: &'static Route,
    call: ServerCall,
}

impl Rpc {
    /// Takes the call's metadata and deadline from the HTTP headers.
    pub(super) fn new(
        route: &'static Route,
        headers: &HeaderMap,
        peer: Option<SocketAddr>,
    ) -> Result<Self, Refused> {
        let call = ServerCall {
            method: route.rpc,
            streams: route.method.is_server_streaming(),
            deadline: deadline(headers)?,
            peer,
            headers: metadata(headers),
            encoding: GrpcEncoding::Identity,
            common_name: None,
            via_gateway: true,
        };
        Ok(Self { route, call })
    }

    /// Starts the handler and waits until it has a reply or has finished.
    pub(super) async fn start(
        self,
        grpc: &Served<Local>,
        body: Chunks,
    ) -> Result<Replies, Refused> {
        let route = self.route;
        let streams = grpc.stop.streams();
        let reader = JsonReader::new(body, &grpc.limits, streams.unfinished.clone());
        let requests = if route.method.is_client_streaming() {
            request_stream(route, reader)
        } else {
            let request = single_request(route, reader).await;
            let request = request.map_err(rejected(grpc, route.rpc, self.call.peer))?;
            stream::iter([Ok(request)]).boxed_local()
        };
        let response =
            grpc.table.call_in_process(&grpc.state, streams, &grpc.limits, self.call, requests)?;
        Ok(Replies { route, body: response.await.into_body(), frames: Frames::default() })
    }
}

/// Returns a function that logs the error of a call that did not reach its method.
pub(crate) fn rejected<'a>(
    grpc: &'a Served<Local>,
    path: &'a str,
    peer: Option<SocketAddr>,
) -> impl Fn(Refused) -> Refused + 'a {
    move |error| {
        grpc.table.log_rejected(&Rejected { path, peer, via_gateway: true, error: &error });
        error
    }
}

/// The replies of a call. Dropping this cancels the call.
pub(super) struct Replies {
    route: &'static Route,
    body: ResponseBody,
    frames: Frames,
}

impl Replies {
    /// Returns the next reply as JSON, or `None` after the last.
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>, Refused> {
        let method = &self.route.method;
        loop {
            if let Some(reply) = self.frames.take() {
                return convert(reply, move |reply| encode::reply(method, reply)).await.map(Some);
            }
            let Some(frames) = self.body.next_frames().await? else { return Ok(None) };
            self.frames.push(frames);
        }
    }
}

/// Forwards `Authorization`, and each `Grpc-Metadata-NAME` header as `NAME`.
fn metadata(headers: &HeaderMap) -> HeaderMap {
    let forwarded = |name: &HeaderName| match name.as_str().strip_prefix("grpc-metadata-") {
        Some(name) => HeaderName::try_from(name).ok(),
        None => (name == AUTHORIZATION).then_some(AUTHORIZATION),
    };
    headers.iter().filter_map(|(name, value)| Some((forwarded(name)?, value.clone()))).collect()
}

fn deadline(headers: &HeaderMap) -> Result<Option<Instant>, Refused> {
    let Some(value) = headers.get("grpc-timeout") else { return Ok(None) };
    let timeout = call::timeout(value.as_bytes()).map_err(|_| {
        let value = String::from_utf8_lossy(value.as_bytes());
        Refused::with(Code::InvalidArgument, format!("invalid grpc-timeout: {value}"))
    })?;
    if timeout.is_zero() {
        return Ok(None);
    }
    Ok(Instant::now().checked_add(timeout))
}

async fn single_request(route: &'static Route, mut reader: JsonReader) -> Result<Bytes, Refused> {
    let json = timeout(BODY_TIMEOUT, reader.read_to_end()).await.map_err(|_| {
        let text = format!("the request body did not arrive within {BODY_TIMEOUT:?}");
        Refused::with(Code::DeadlineExceeded, text)
    })??;
    request_frame(route, json).await
}

/// Converts each message of the body as the handler asks for it.
///
/// As in etcd, invalid JSON ends the requests but not the replies. A watch without a valid first
/// request would then hang forever, so it fails instead.
fn request_stream(route: &'static Route, reader: JsonReader) -> Chunks {
    const EMPTY: Refused =
        Refused::new(Code::InvalidArgument, "the request body is empty; send a create_request");
    let is_watch = route.method.name() == "Watch";
    let requests =
        stream::try_unfold((reader, is_watch), move |(mut reader, required)| async move {
            let frame = match reader.next_message().await? {
                Some(json) => request_frame(route, json).await,
                None => Err(EMPTY),
            };
            match frame {
                Ok(frame) => Ok(Some((frame, (reader, false)))),
                Err(error) if required => Err(error),
                Err(_) => Ok(None),
            }
        });
    requests.boxed_local()
}

/// Converts one JSON message to a gRPC frame.
async fn request_frame(route: &'static Route, json: Bytes) -> Result<Bytes, Refused> {
    convert(json, move |json| {
        let mut frame = Vec::with_capacity(HEADER_BYTES + json.len());
        frame.resize(HEADER_BYTES, 0);
        decode::to_protobuf(&route.method.input(), &json, &mut frame)?;
        let length = u32::try_from(frame.len() - HEADER_BYTES).unwrap_or(u32::MAX);
        frame[1..HEADER_BYTES].copy_from_slice(&length.to_be_bytes());
        Ok(frame.into())
    })
    .await
}

async fn convert(
    input: Bytes,
    conversion: impl FnOnce(Bytes) -> Result<Bytes, Refused> + Send + 'static,
) -> Result<Bytes, Refused> {
    if input.len() <= MAX_INLINE_BYTES {
        return conversion(input);
    }
    let slot = CONVERSION_SLOTS.acquire().await.map_err(Refused::unknown)?;
    let task = tokio::task::spawn_blocking(move || {
        let _slot = slot;
        conversion(input)
    });
    task.await.map_err(Refused::unknown)?
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::grpc::TransportLimits;

    #[tokio::test(start_paused = true)]
    async fn stalled_body_times_out() {
        let body = stream::iter([Ok("{".into())]).chain(stream::pending()).boxed_local();
        let reader = JsonReader::new(body, &TransportLimits::default(), Default::default());
        let error = single_request(Route::find("/v3/kv/put").unwrap(), reader).await.unwrap_err();
        assert_eq!(error.text, "the request body did not arrive within 60s");
    }
}
