//! Gateway calls over WebSocket. Each message holds one JSON request or reply.

use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{self, SplitSink, SplitStream};
use futures_util::{SinkExt as _, StreamExt as _};
use hyper::header::{AUTHORIZATION, COOKIE, HeaderValue, SEC_WEBSOCKET_PROTOCOL, UPGRADE};
use hyper::{HeaderMap, Request, Response};
use tokio::sync::mpsc;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::server::create_response_with_body;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, Role, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Error, Message, Utf8Bytes};

use super::encode;
use super::http::NOT_FOUND;
use super::reader::{max_json_bytes, too_large};
use super::routes::Route;
use super::rpc::Rpc;
use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::grpc::transport::connection::Io;
use crate::server::grpc::{ResponseBody, Served};
use crate::server::net::context::Local;

/// Requests are small, and tungstenite's default would cost 128 KiB per idle watch.
const READ_BUFFER_BYTES: usize = 4 << 10;

/// How long a client has to read the last message and the close frame.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

type Socket<'a> = WebSocketStream<&'a mut dyn Io>;

/// Returns whether a request asks for a WebSocket upgrade.
pub(crate) fn is_upgrade(headers: &HeaderMap) -> bool {
    headers.get(UPGRADE).is_some_and(|value| value.as_bytes().eq_ignore_ascii_case(b"websocket"))
}

/// An accepted upgrade that waits for hyper to release the connection.
pub(crate) struct Session {
    grpc: Rc<Served<Local>>,
    rpc: Rpc,
}

impl Session {
    /// Validates the handshake and returns the session with its `101` response.
    pub(crate) fn accept<B>(
        grpc: &Rc<Served<Local>>,
        peer: Option<SocketAddr>,
        mut request: Request<B>,
    ) -> Result<(Self, Response<ResponseBody>), Refused> {
        let route = Route::find(request.uri().path()).ok_or(NOT_FOUND)?;
        let mut response = create_response_with_body(&request, || ResponseBody::plain(""))
            .map_err(|error| Refused::with(Code::InvalidArgument, error.to_string()))?;
        if let Some(token) = subprotocol_token(request.headers()) {
            request.headers_mut().insert(AUTHORIZATION, token);
            let protocol = HeaderValue::from_static("Bearer");
            response.headers_mut().insert(SEC_WEBSOCKET_PROTOCOL, protocol);
        }
        if let Some(token) = cookie_token(request.headers()) {
            request.headers_mut().insert(AUTHORIZATION, token);
        }
        let rpc = Rpc::new(route, request.headers(), peer)?;
        Ok((Self { grpc: Rc::clone(grpc), rpc }, response))
    }

    /// Runs the call until it finishes or the client leaves, then sends a close frame.
    pub(crate) async fn run(self, stream: &mut dyn Io) {
        let limit = max_json_bytes(&self.grpc.limits);
        let config = WebSocketConfig::default()
            .read_buffer_size(READ_BUFFER_BYTES)
            .max_message_size(Some(limit))
            .max_frame_size(Some(limit));
        let socket = WebSocketStream::from_raw_socket(stream, Role::Server, Some(config)).await;
        let (mut sink, source) = socket.split();
        let (sender, requests) = mpsc::channel(1);
        let streams = self.rpc.route.method.is_server_streaming();
        let outcome = tokio::select! {
            outcome = forward_requests(source, sender, limit) => outcome,
            outcome = self.forward_replies(requests, &mut sink) => outcome,
        };
        // These writes fail if the client has already closed, which needs no handling.
        let close = async {
            if let Err(error) = outcome {
                let json =
                    if streams { encode::stream_error(&error) } else { encode::error(&error) };
                let _ = sink.send(Message::text(json.trim_end())).await;
            }
            let frame = CloseFrame { code: CloseCode::Normal, reason: "".into() };
            let _ = sink.send(Message::Close(Some(frame))).await;
            let _ = sink.close().await;
        };
        let _ = tokio::time::timeout(CLOSE_TIMEOUT, close).await;
    }

    async fn forward_replies(
        self,
        mut requests: mpsc::Receiver<Bytes>,
        sink: &mut SplitSink<Socket<'_>, Message>,
    ) -> Result<(), Refused> {
        let count = if self.rpc.route.method.is_client_streaming() { usize::MAX } else { 1 };
        let body = stream::poll_fn(move |cx| requests.poll_recv(cx)).take(count).map(Ok);
        let mut replies = self.rpc.start(&self.grpc, body.boxed_local()).await?;
        while let Some(mut json) = replies.next().await? {
            json.truncate(json.trim_ascii_end().len());
            let text = Utf8Bytes::try_from(json).map_err(Refused::unknown)?;
            sink.send(Message::Text(text)).await.map_err(Refused::unknown)?;
        }
        Ok(())
    }
}

/// Reads `Sec-WebSocket-Protocol: Bearer, TOKEN`. Browsers send the token this way, because they
/// cannot set `Authorization` on a WebSocket request.
fn subprotocol_token(headers: &HeaderMap) -> Option<HeaderValue> {
    let token = headers.get(SEC_WEBSOCKET_PROTOCOL)?.as_bytes().strip_prefix(b"Bearer,")?;
    HeaderValue::from_bytes(token.trim_ascii()).ok()
}

/// Reads the cookie named `token`. As in etcd, it takes precedence over the subprotocol.
fn cookie_token(headers: &HeaderMap) -> Option<HeaderValue> {
    let lines = headers.get_all(COOKIE).into_iter();
    let mut cookies = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
    match cookies.find_map(|cookie| cookie.trim_ascii().strip_prefix(b"token="))? {
        [b'"', token @ .., b'"'] | token => HeaderValue::from_bytes(token).ok(),
    }
}

/// Passes the client's messages to the call, and returns when the client leaves.
async fn forward_requests(
    mut source: SplitStream<Socket<'_>>,
    requests: mpsc::Sender<Bytes>,
    limit: usize,
) -> Result<(), Refused> {
    while let Some(message) = source.next().await {
        match message {
            // Reading continues after the call's last request, to answer pings and see the close.
            Ok(data @ (Message::Text(_) | Message::Binary(_))) => {
                let _ = requests.send(data.into_data()).await;
            }
            Ok(_) => {}
            Err(Error::Capacity(_)) => return Err(too_large(limit)),
            Err(error) => return Err(Refused::with(Code::InvalidArgument, error.to_string())),
        }
    }
    Ok(())
}
