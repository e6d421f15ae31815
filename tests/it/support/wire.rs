//! A minimal gRPC client on `h2` that exposes the server's exact response.

use std::io::Read as _;
use std::net::SocketAddr;
use std::sync::OnceLock;

use bytes::{BufMut as _, Bytes, BytesMut};
use etcdkit::client::Code;
use etcdkit::pb::etcdserverpb::PutResponse;
use http::{HeaderMap, Request};
use prost::Message;
use tokio::runtime::Runtime;

/// A complete HTTP/2 response.
pub(crate) struct RawResponse {
    pub(crate) http: u16,
    pub(crate) headers: HeaderMap,
    pub(crate) data: Bytes,
    pub(crate) trailers: HeaderMap,
}

impl RawResponse {
    /// Returns `grpc-status`, `grpc-message`, and whether they were in the headers instead of the
    /// trailers.
    pub(crate) fn status(&self) -> (String, String, bool) {
        let in_headers = self.headers.contains_key("grpc-status");
        let fields = if in_headers { &self.headers } else { &self.trailers };
        let text = |name: &str| {
            fields.get(name).map(|value| value.to_str().unwrap().to_owned()).unwrap_or_default()
        };
        (text("grpc-status"), text("grpc-message"), in_headers)
    }

    /// Asserts that the response has this status in its headers, and no messages.
    pub(crate) fn assert_rejected(&self, code: Code, text: &str) {
        let want = ((code as u32).to_string(), text.to_owned(), true);
        assert_eq!(self.status(), want);
        assert!(self.data.is_empty());
    }

    /// Returns the messages, decompressed.
    pub(crate) fn messages(&self) -> Vec<Bytes> {
        let mut rest = self.data.clone();
        let mut out = Vec::new();
        while !rest.is_empty() {
            let header = rest.split_to(5);
            let length = u32::from_be_bytes(header[1..].try_into().unwrap()) as usize;
            let mut message = rest.split_to(length);
            if header[0] == 1 {
                let mut plain = Vec::new();
                flate2::read::GzDecoder::new(&*message).read_to_end(&mut plain).unwrap();
                message = plain.into();
            }
            out.push(message);
        }
        out
    }

    /// Returns the revision in each message's `ResponseHeader`.
    pub(crate) fn revisions(&self) -> Vec<i64> {
        let revision = |message| PutResponse::decode(message).unwrap().header.unwrap_or_default();
        self.messages().into_iter().map(|message| revision(message).revision).collect()
    }
}

/// Encodes an uncompressed gRPC frame.
pub(crate) fn framed(message: &impl Message) -> Vec<u8> {
    raw(0, &message.encode_to_vec())
}

/// Encodes a gRPC frame with the given compression flag.
pub(crate) fn raw(flag: u8, bytes: &[u8]) -> Vec<u8> {
    let mut out = vec![flag];
    out.put_u32(bytes.len() as u32);
    out.extend_from_slice(bytes);
    out
}

pub(crate) const GRPC: (&str, &str) = ("content-type", "application/grpc");

pub(crate) type Sender = h2::client::SendRequest<Bytes>;

/// Returns the runtime that drives the connections. The test's own runtime would deadlock: it is
/// blocked while the test stops a server, and the server waits for its clients to respond.
fn driver() -> &'static Runtime {
    static DRIVER: OnceLock<Runtime> = OnceLock::new();
    let mut builder = tokio::runtime::Builder::new_multi_thread();
    DRIVER.get_or_init(|| builder.worker_threads(1).enable_all().build().unwrap())
}

pub(crate) async fn connect(address: SocketAddr) -> Sender {
    let connected = driver().spawn(async move {
        let stream = tokio::net::TcpStream::connect(address).await.unwrap();
        // With the default window, h2 treats many small unread replies as a flood.
        let mut builder = h2::client::Builder::new();
        builder.initial_connection_window_size(1 << 24);
        let (sender, connection) = builder.handshake(stream).await.unwrap();
        tokio::spawn(connection);
        sender.ready().await.unwrap()
    });
    connected.await.unwrap()
}

pub(crate) fn request(path: &str, method: &str, headers: &[(&str, &str)]) -> Request<()> {
    let mut request =
        Request::builder().method(method).uri(format!("http://localhost{path}")).body(()).unwrap();
    for (name, value) in headers {
        let name = http::HeaderName::from_bytes(name.as_bytes()).unwrap();
        request.headers_mut().append(name, value.parse().unwrap());
    }
    request
}

pub(crate) async fn finish(
    response: impl Future<Output = Result<http::Response<h2::RecvStream>, h2::Error>>,
) -> RawResponse {
    let (parts, mut body) = response.await.unwrap().into_parts();
    let mut data = BytesMut::new();
    while let Some(chunk) = body.data().await {
        let chunk = chunk.unwrap();
        body.flow_control().release_capacity(chunk.len()).unwrap();
        data.extend_from_slice(&chunk);
    }
    let trailers = body.trailers().await.unwrap().unwrap_or_default();
    RawResponse {
        http: parts.status.as_u16(),
        headers: parts.headers,
        data: data.freeze(),
        trailers,
    }
}

pub(crate) async fn send(
    sender: &Sender,
    path: &str,
    method: &str,
    headers: &[(&str, &str)],
    body: Vec<u8>,
) -> RawResponse {
    let mut sender = sender.clone().ready().await.unwrap();
    let (response, mut stream) =
        sender.send_request(request(path, method, headers), false).unwrap();
    // The server may have responded and closed the stream already.
    let _ = stream.send_data(body.into(), true);
    finish(response).await
}

pub(crate) async fn call(sender: &Sender, path: &str, body: Vec<u8>) -> RawResponse {
    send(sender, path, "POST", &[GRPC, ("te", "trailers")], body).await
}

/// Makes a unary call, and returns the reply or the status code and message.
pub(crate) async fn unary<R: Message + Default>(
    sender: &Sender,
    method: &str,
    request: &impl Message,
) -> Result<R, (u32, String)> {
    let response = call(sender, &format!("/etcdserverpb.{method}"), framed(request)).await;
    match response.status() {
        (code, _, _) if code == "0" => Ok(R::decode(response.messages().remove(0)).unwrap()),
        (code, text, _) => Err((code.parse().unwrap(), text)),
    }
}
