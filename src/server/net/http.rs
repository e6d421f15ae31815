//! The HTTP endpoints other than the gateway: version, metrics and health.

use std::rc::Rc;
use std::time::Duration;

use http_body::Body as _;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderValue, LOCATION, X_CONTENT_TYPE_OPTIONS};
use hyper::{Method, Request, Response, StatusCode, Version};

use super::context::Local;
use super::health::{Probe, QueryString, health};
use crate::server::cluster::version::VERSION;
use crate::server::grpc::ResponseBody;
use crate::server::metrics;

pub(super) const PLAIN: HeaderValue = HeaderValue::from_static("text/plain; charset=utf-8");

/// Reads the body of a rejected HTTP/2 request, if its declared length is small.
///
/// Responding before the body arrives resets the stream. curl then shows the reset, not the error.
pub(crate) async fn discard_body(request: Request<Incoming>) {
    const MAX_BYTES: u64 = 64 << 10;
    const TIMEOUT: Duration = Duration::from_secs(10);
    let version = request.version();
    let mut body = request.into_body();
    if version == Version::HTTP_2 && body.size_hint().exact().is_some_and(|it| it <= MAX_BYTES) {
        let read = async { while let Some(Ok(_)) = body.frame().await {} };
        let _ = tokio::time::timeout(TIMEOUT, read).await;
    }
}

/// Handles a request on a metrics listener.
pub(crate) async fn answer_metrics_only(
    local: Rc<Local>,
    request: Request<Incoming>,
) -> Response<ResponseBody> {
    let path = request.uri().path();
    if let Some(elsewhere) = redirect_unclean_path(&request) {
        return elsewhere;
    }
    let served = ["/metrics", "/health"].contains(&path) || Probe::for_path(path).is_some();
    if served { answer(local, request).await } else { not_found() }
}

/// Handles an HTTP request on a gRPC-only listener.
pub(crate) async fn answer_not_found(_: Rc<Local>, _: Request<Incoming>) -> Response<ResponseBody> {
    not_found()
}

fn not_found() -> Response<ResponseBody> {
    error(StatusCode::NOT_FOUND, "404 page not found\n")
}

/// Redirects a path with empty, `.` or `..` segments, as Go's `ServeMux` does.
pub(super) fn redirect_unclean_path<B>(request: &Request<B>) -> Option<Response<ResponseBody>> {
    redirect(request, &clean_path(request.uri().path())?)
}

/// Redirects to `path` and keeps the query string.
pub(super) fn redirect<B>(request: &Request<B>, path: &str) -> Option<Response<ResponseBody>> {
    let query = request.uri().query().map_or_else(String::new, |query| format!("?{query}"));
    // Like Go, escape the path again even if it already contains escapes.
    let location = format!("{}{query}", path.replace('%', "%25"));
    let mut response = Response::new(ResponseBody::plain(""));
    if [Method::GET, Method::HEAD].contains(request.method()) {
        let shown = location.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
        let shown = shown.replace('"', "&#34;").replace('\'', "&#39;");
        let page = format!("<a href=\"{shown}\">Temporary Redirect</a>.\n\n");
        let kind = HeaderValue::from_static("text/html; charset=utf-8");
        response = with_body(StatusCode::OK, kind, page);
    }
    *response.status_mut() = StatusCode::TEMPORARY_REDIRECT;
    response.headers_mut().insert(LOCATION, HeaderValue::try_from(location).ok()?);
    Some(response)
}

/// Resolves empty, `.` and `..` segments. Returns `None` if the path has none.
fn clean_path(path: &str) -> Option<String> {
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop(),
            part => parts.push(part),
        }
    }
    let end = if path.ends_with('/') && !parts.is_empty() { "/" } else { "" };
    let clean = format!("/{}{end}", parts.join("/"));
    (clean != path).then_some(clean)
}

/// Handles a request on a client listener.
pub(crate) async fn answer(local: Rc<Local>, request: Request<Incoming>) -> Response<ResponseBody> {
    let path = request.uri().path();
    let query = QueryString::parse(request.uri().query().unwrap_or_default());
    if path == "/metrics" {
        // etcd serves metrics for any HTTP method.
        let kind = HeaderValue::from_static(metrics::CONTENT_TYPE);
        return with_body(StatusCode::OK, kind, metrics::render(&local.node));
    }
    let known =
        ["/version", "/health", "/debug/vars"].contains(&path) || Probe::for_path(path).is_some();
    if !known {
        return not_found();
    }
    if request.method() != Method::GET {
        let mut response = error(StatusCode::METHOD_NOT_ALLOWED, "Method Not Allowed\n");
        response.headers_mut().insert(ALLOW, HeaderValue::from_static("GET"));
        return response;
    }
    match path {
        "/version" => version(&local),
        "/health" => health(&local, &query).await,
        "/debug/vars" => {
            let kind = HeaderValue::from_static("application/json; charset=utf-8");
            with_body(StatusCode::OK, kind, metrics::variables(&local.node))
        }
        path => match Probe::for_path(path) {
            Some(probe) => probe.answer(&local, &query).await,
            None => not_found(),
        },
    }
}

pub(crate) fn with_body(
    status: StatusCode,
    kind: HeaderValue,
    body: impl Into<bytes::Bytes>,
) -> Response<ResponseBody> {
    let mut response = Response::new(ResponseBody::plain(body));
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, kind);
    response
}

/// Builds a plain-text response with the headers of Go's `http.Error`.
pub(crate) fn error(status: StatusCode, text: impl Into<bytes::Bytes>) -> Response<ResponseBody> {
    let mut response = with_body(status, PLAIN, text);
    response.headers_mut().insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

fn version(local: &Local) -> Response<ResponseBody> {
    let status = local.node.status();
    let cluster = status.cluster_version.map_or("not_decided".to_owned(), |v| v.to_string());
    let storage = status.storage_version.map_or("unknown".to_owned(), |v| v.to_string());
    let text =
        format!(r#"{{"etcdserver":"{VERSION}","etcdcluster":"{cluster}","storage":"{storage}"}}"#);
    with_body(StatusCode::OK, HeaderValue::from_static("application/json"), text)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected paths come from etcd 3.7.1.
    #[test]
    fn paths_are_cleaned() {
        for (path, clean) in [
            ("//health", "/health"),
            ("/a/../health", "/health"),
            ("/./", "/"),
            ("/a//b/", "/a/b/"),
            ("/..", "/"),
            ("//health/.", "/health"),
            ("/version/..//health/", "/health/"),
            ("/b/%2F/../x", "/b/x"),
        ] {
            assert_eq!(clean_path(path).as_deref(), Some(clean), "{path}");
        }
        for path in ["/", "/health", "/health/", "/%2e/health", "/..a"] {
            assert_eq!(clean_path(path), None, "{path}");
        }
        let redirected = |method: &str, uri: &str| {
            let request = Request::builder().method(method).uri(uri).body(()).unwrap();
            let response = redirect_unclean_path(&request).unwrap();
            assert_eq!(response.status(), StatusCode::TEMPORARY_REDIRECT);
            let kind = response.headers().contains_key(CONTENT_TYPE);
            (response.headers()[LOCATION].to_str().unwrap().to_owned(), kind)
        };
        assert_eq!(redirected("GET", "//health?x=1"), ("/health?x=1".to_owned(), true));
        assert_eq!(redirected("POST", "//a%20b"), ("/a%2520b".to_owned(), false));
    }
}
