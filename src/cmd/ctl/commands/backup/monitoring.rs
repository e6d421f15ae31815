//! Serves `/metrics`, `/health` and `/livez`, and feeds systemd's watchdog.

use std::convert::Infallible;
use std::future::pending;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use futures_util::future::join_all;
use futures_util::stream::{self, StreamExt};
use http::{Method, Request, Response, StatusCode, Uri, header};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};

use super::metrics;
use crate::backup::record::{BackupRecorder, RecorderReport};
use crate::cmd::{Error, systemd};

/// Further connections wait in the kernel's queue.
const MAX_CONNECTIONS: usize = 64;
/// A connection serves one request, and gets this long for it.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);
const READY_POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Returns the `HOST:PORT` of a URL.
pub(super) fn parse_url(text: &str) -> Result<String, &'static str> {
    let url = text.trim().parse::<Uri>().ok().filter(|url| {
        url.scheme_str() == Some("http")
            && url.port().is_some()
            && url.path_and_query().is_none_or(|it| it == "/")
    });
    let address = url.and_then(|url| Some(url.authority()?.to_string()));
    address.ok_or("expected http://HOST:PORT, such as http://127.0.0.1:2381")
}

pub(super) async fn bind(address: &str) -> Result<TcpListener, Error> {
    let listener = TcpListener::bind(address).await;
    listener.map_err(|error| Error::new(format!("cannot listen on {address}: {error}")))
}

/// Reports on `recorder` until the future is dropped.
pub(super) async fn run(recorder: &BackupRecorder, listeners: Vec<TcpListener>) -> Infallible {
    let servers = join_all(listeners.iter().map(|listener| serve(recorder, listener)));
    tokio::join!(servers, feed_watchdog(recorder));
    pending().await
}

async fn feed_watchdog(recorder: &BackupRecorder) {
    // Ignore a failed notification. It ends in a restart, which the supervisor logs.
    while let RecorderReport { is_ready: false, is_alive, .. } = recorder.report() {
        // Extend the start timeout, because the replay of a long chain can outlast it.
        if is_alive {
            let _ = systemd::notify("EXTEND_TIMEOUT_USEC=60000000");
        }
        sleep(READY_POLL_INTERVAL).await;
    }
    let _ = systemd::notify("READY=1");
    let Some(limit) = systemd::watchdog_timeout() else { return };
    loop {
        if recorder.report().is_alive {
            let _ = systemd::notify("WATCHDOG=1");
        }
        sleep(limit / 4).await;
    }
}

async fn serve(recorder: &BackupRecorder, listener: &TcpListener) {
    let connections = stream::repeat(()).then(|()| listener.accept());
    connections.for_each_concurrent(MAX_CONNECTIONS, |accepted| handle(recorder, accepted)).await;
}

async fn handle(recorder: &BackupRecorder, accepted: io::Result<(TcpStream, SocketAddr)>) {
    let Ok((socket, _)) = accepted else { return sleep(ACCEPT_RETRY_DELAY).await };
    let service =
        service_fn(|request| async move { Ok::<_, Infallible>(respond(recorder, &request)) });
    let mut server = http1::Builder::new();
    let connection = server.keep_alive(false).serve_connection(TokioIo::new(socket), service);
    // A client that fails affects only itself.
    let _ = timeout(REQUEST_TIMEOUT, connection).await;
}

fn respond<B>(recorder: &BackupRecorder, request: &Request<B>) -> Response<String> {
    const TEXT: &str = "text/plain; version=0.0.4; charset=utf-8";
    let report = recorder.report();
    let verdict = |is_ok| if is_ok { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let (status, kind, body) = if [Method::GET, Method::HEAD].contains(request.method()) {
        match request.uri().path() {
            "/metrics" => (StatusCode::OK, TEXT, metrics::render(&report)),
            "/health" => (verdict(report.problems.is_empty()), "application/json", health(&report)),
            "/livez" => {
                let body = if report.is_alive { "ok\n" } else { "not recording\n" };
                (verdict(report.is_alive), TEXT, body.to_owned())
            }
            _ => (StatusCode::NOT_FOUND, TEXT, "use /metrics, /health or /livez\n".to_owned()),
        }
    } else {
        (StatusCode::METHOD_NOT_ALLOWED, TEXT, "use GET\n".to_owned())
    };
    let response = Response::builder().status(status).header(header::CONTENT_TYPE, kind);
    response.body(body).expect("the header is valid")
}

fn health(report: &RecorderReport) -> String {
    #[derive(serde::Serialize)]
    struct Health<'a> {
        /// A string, as in etcd's `/health`.
        health: String,
        #[serde(flatten)]
        report: &'a RecorderReport,
    }
    let health = Health { health: report.problems.is_empty().to_string(), report };
    serde_json::to_string(&health).expect("a report has only plain values") + "\n"
}
