//! Fetches a member's HTTP pages, such as `/metrics`, over a new HTTP connection, separate from the gRPC one.

use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use http::header::{ACCEPT, HOST};
use http::{Method, Request, Response, StatusCode, Version};
use http_body_util::{BodyExt, Empty};
use hyper::body::Incoming;
use hyper::client::conn::{http1, http2};
use hyper_util::rt::{TokioExecutor, TokioIo};
use tokio::time::{Instant, timeout_at};

use crate::client::Client;
use crate::client::error::{Cause, Error, Failure};
use crate::client::members::reason;
use crate::client::transport::dial::{DialedStream, dial};
use crate::client::transport::endpoint::Endpoint;

/// A parsed page takes many times its size, and a command holds two pages for each member.
const MAX_METRICS_MIB: usize = 8;
const MAX_OTHER_MIB: usize = 1;
const MAX_LINES: usize = 100_000;

impl Client {
    /// Returns the Prometheus metrics of the endpoint chosen with [`Client::at`], or else of the
    /// first endpoint.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Unreachable`] if the request fails, or if the page is truncated, or has
    /// more than 8 MiB or 100,000 lines.
    pub async fn metrics(&self) -> Result<String, Error> {
        self.http_page("/metrics").await
    }

    /// Like [`Client::metrics`], for any path.
    pub(crate) async fn http_page(&self, path: &str) -> Result<String, Error> {
        self.fetch(Method::GET, path, |response| match response.status() {
            StatusCode::OK => Ok(response.into_body()),
            status => Err(Cause::Protocol(format!("{path} returned {status}"))),
        })
        .await
    }

    /// Sends a request without a body or a token, and returns the response whatever its status.
    pub(crate) async fn http_request(
        &self,
        method: Method,
        path: &str,
    ) -> Result<Response<String>, Error> {
        self.fetch(method, path, Ok).await
    }

    async fn fetch<T>(
        &self,
        method: Method,
        path: &str,
        read: impl FnOnce(Response<String>) -> Result<T, Cause>,
    ) -> Result<T, Error> {
        self.core.open_for_calls()?;
        let channel = match &self.options.endpoint {
            Some(channel) => channel.clone(),
            None => self.core.balancer.channels()[0].clone(),
        };
        let started = Instant::now();
        let has_begun = AtomicBool::new(false);
        let page = async {
            let endpoint = &channel.endpoint;
            let (stream, guess) = dial(endpoint, &self.core.balancer.shared, || {}).await?;
            if guess.is_some() {
                // Make a gRPC call first, because only gRPC can check who answers at this address.
                let view = self.at(&endpoint.text).view().await;
                view.map_err(|error| Cause::Socket(reason(&error)))?;
            }
            // Use HTTP/1.1 without TLS, because etcd routes plaintext HTTP/2 to its gRPC server.
            let version = if endpoint.tls { Version::HTTP_2 } else { Version::HTTP_11 };
            read(exchange(stream, endpoint, version, method, path, &has_begun).await?)
        };
        let default = || self.core.config.call_timeout.map(|timeout| started + timeout);
        let page = match self.limit().or_else(default) {
            Some(deadline) => timeout_at(deadline, page).await,
            None => Ok(page.await),
        };
        let timed_out = || {
            let waited = started.elapsed();
            if has_begun.load(Ordering::Relaxed) {
                Cause::Protocol(format!("{path} response is incomplete after {waited:.1?}"))
            } else {
                Cause::Silent(waited)
            }
        };
        page.unwrap_or_else(|_| Err(timed_out())).map_err(|cause| {
            Error::Unreachable(vec![Failure { endpoint: channel.endpoint.text.clone(), cause }])
        })
    }
}

/// Sends one request without a body, and reads the response. Sets `has_begun` after its headers.
pub(in crate::client) async fn exchange(
    stream: DialedStream,
    endpoint: &Endpoint,
    version: Version,
    method: Method,
    path: &str,
    has_begun: &AtomicBool,
) -> Result<Response<String>, Cause> {
    let io = TokioIo::new(stream);
    let request = Request::builder().method(method).header(ACCEPT, "text/plain");
    let request = match version {
        Version::HTTP_2 => request.uri(format!("https://{}{path}", endpoint.authority)),
        _ => request.uri(path).header(HOST, endpoint.authority.as_str()),
    };
    let request = request.body(Empty::<Bytes>::new()).map_err(lost)?;
    if version == Version::HTTP_2 {
        let (mut sender, connection) =
            http2::handshake(TokioExecutor::new(), io).await.map_err(lost)?;
        drive(connection, read_page(path, has_begun, sender.send_request(request))).await
    } else {
        let (mut sender, connection) = http1::handshake(io).await.map_err(lost)?;
        drive(connection, read_page(path, has_begun, sender.send_request(request))).await
    }
}

/// Polls `connection` until `exchange` completes. A connection error surfaces in `exchange`.
async fn drive<T>(connection: impl Future, exchange: impl Future<Output = T>) -> T {
    let mut exchange = pin!(exchange);
    tokio::select! {
        result = &mut exchange => return result,
        _ = connection => {}
    }
    exchange.await
}

async fn read_page(
    path: &str,
    has_begun: &AtomicBool,
    response: impl Future<Output = hyper::Result<Response<Incoming>>>,
) -> Result<Response<String>, Cause> {
    let (head, mut frames) = response.await.map_err(lost)?.into_parts();
    has_begun.store(true, Ordering::Relaxed);
    let max_mib = if path == "/metrics" { MAX_METRICS_MIB } else { MAX_OTHER_MIB };
    let mut body = Vec::new();
    while let Some(frame) = frames.frame().await {
        body.extend_from_slice(&frame.map_err(lost)?.into_data().unwrap_or_default());
        if body.len() > max_mib << 20 {
            return Err(Cause::Protocol(format!("{path} response exceeds {max_mib} MiB")));
        }
    }
    if memchr::memchr_iter(b'\n', &body).count() > MAX_LINES {
        return Err(Cause::Protocol(format!("{path} response exceeds {MAX_LINES} lines")));
    }
    String::from_utf8(body)
        .map(|text| Response::from_parts(head, text))
        .map_err(|_| Cause::Protocol(format!("{path} response is not UTF-8")))
}

fn lost(error: impl std::fmt::Display) -> Cause {
    Cause::Lost(error.to_string())
}
