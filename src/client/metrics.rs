//! Fetches a member's HTTP pages, such as `/metrics`, over a new HTTP connection, separate from the gRPC one.

use std::pin::pin;

use bytes::Bytes;
use http::header::{ACCEPT, HOST};
use http::{Request, Response, StatusCode};
use http_body_util::{BodyExt, Empty, LengthLimitError, Limited};
use hyper::body::Incoming;
use hyper::client::conn::{http1, http2};
use hyper_util::rt::{TokioExecutor, TokioIo};
use tokio::time::{Instant, timeout_at};

use super::error::{Cause, Error, Failure};
use super::rpc::Client;
use super::transport::channel::Dialing;
use super::transport::dial::dial;
use super::transport::endpoint::Endpoint;

const MAX_PAGE_MIB: usize = 64;

impl Client {
    /// Returns the Prometheus metrics of the endpoint chosen with [`Client::at`], or else of the
    /// first endpoint.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Unreachable`] if the request fails, or if the page is truncated or larger
    /// than 64 MiB.
    pub async fn metrics(&self) -> Result<String, Error> {
        self.http_page("/metrics").await
    }

    /// Like [`Client::metrics`], for any path.
    pub(crate) async fn http_page(&self, path: &str) -> Result<String, Error> {
        self.core.open_for_calls()?;
        let channel = match &self.options.endpoint {
            Some(channel) => channel.clone(),
            None => self.core.balancer.channels()[0].clone(),
        };
        let started = Instant::now();
        let page = fetch(&channel.endpoint, path, &self.core.balancer.shared);
        let default = || self.core.config.call_timeout.map(|timeout| started + timeout);
        let page = match self.limit().or_else(default) {
            Some(deadline) => timeout_at(deadline, page).await,
            None => Ok(page.await),
        };
        page.unwrap_or_else(|_| Err(Cause::Silent(started.elapsed()))).map_err(|cause| {
            Error::Unreachable(vec![Failure { endpoint: channel.endpoint.text.clone(), cause }])
        })
    }
}

/// Fetches the page. TLS endpoints use HTTP/2. Plaintext endpoints use HTTP/1, because etcd routes
/// plaintext HTTP/2 to its gRPC server.
async fn fetch(endpoint: &Endpoint, path: &str, dialing: &Dialing) -> Result<String, Cause> {
    let io = TokioIo::new(dial(endpoint, dialing).await?);
    let request = if endpoint.tls {
        Request::get(format!("https://{}{path}", endpoint.authority))
    } else {
        Request::get(path).header(HOST, endpoint.authority.as_str())
    };
    let request = request.header(ACCEPT, "text/plain").body(Empty::<Bytes>::new()).map_err(lost)?;
    if endpoint.tls {
        let (mut sender, connection) =
            http2::handshake(TokioExecutor::new(), io).await.map_err(lost)?;
        drive(connection, read_page(path, sender.send_request(request))).await
    } else {
        let (mut sender, connection) = http1::handshake(io).await.map_err(lost)?;
        drive(connection, read_page(path, sender.send_request(request))).await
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
    response: impl Future<Output = hyper::Result<Response<Incoming>>>,
) -> Result<String, Cause> {
    let response = response.await.map_err(lost)?;
    if response.status() != StatusCode::OK {
        return Err(Cause::Protocol(format!("{path} returned {}", response.status())));
    }
    let body = match Limited::new(response.into_body(), MAX_PAGE_MIB << 20).collect().await {
        Ok(body) => body.to_bytes(),
        Err(error) if error.is::<LengthLimitError>() => {
            return Err(Cause::Protocol(format!("{path} response exceeds {MAX_PAGE_MIB} MiB")));
        }
        Err(error) => return Err(lost(error)),
    };
    String::from_utf8(body.into())
        .map_err(|_| Cause::Protocol(format!("{path} response is not UTF-8")))
}

fn lost(error: impl std::fmt::Display) -> Cause {
    Cause::Lost(error.to_string())
}
