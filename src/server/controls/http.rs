//! The HTTP routes of the test controls.

use std::time::Duration;

use http_body_util::{BodyExt as _, Limited};
use hyper::body::Incoming;
use hyper::header::{ALLOW, HeaderValue, ORIGIN};
use hyper::{Method, Request, Response, StatusCode};
use serde_json::{Value, json};

use super::{Controls, Fault};
use crate::server::grpc::Body;
use crate::server::net::health::Query;
use crate::server::net::http::with_body;
use crate::server::node::Node;

pub(crate) const PREFIX: &str = "/ekd/test/";

type Rejection = (StatusCode, String);

fn invalid(reason: impl Into<String>) -> Rejection {
    (StatusCode::BAD_REQUEST, reason.into())
}

/// Handles a request whose path starts with [`PREFIX`].
pub(crate) async fn respond(
    controls: &Controls,
    node: &Node,
    request: Request<Incoming>,
) -> Response<Body> {
    let (status, body) = match run(controls, node, request).await {
        Ok(body) => (StatusCode::OK, body),
        Err((status, reason)) => (status, json!({ "error": reason })),
    };
    let kind = HeaderValue::from_static("application/json");
    let mut response = with_body(status, kind, format!("{body}\n"));
    response.headers_mut().insert(ALLOW, HeaderValue::from_static("POST"));
    response
}

async fn run(
    controls: &Controls,
    node: &Node,
    request: Request<Incoming>,
) -> Result<Value, Rejection> {
    let (head, body) = request.into_parts();
    // Reject browsers, because any web page can send requests to loopback. Browsers add Origin to
    // every POST, even a same-origin one, so this check also stops DNS rebinding.
    if head.headers.contains_key(ORIGIN) || head.headers.contains_key("sec-fetch-site") {
        return Err((StatusCode::FORBIDDEN, "browsers cannot use the test controls".into()));
    }
    if head.method != Method::POST {
        return Err((StatusCode::METHOD_NOT_ALLOWED, "the test controls require POST".into()));
    }
    if Limited::new(body, 0).collect().await.is_err() {
        return Err(invalid("the body must be empty; put the parameters in the query string"));
    }
    let query = Query::parse(head.uri.query().unwrap_or_default());
    match head.uri.path().strip_prefix(PREFIX).unwrap_or_default() {
        "advance-leases" => {
            let [seconds] = query.only(["seconds"]).map_err(invalid)?;
            let by = seconds
                .and_then(|text| Duration::try_from_secs_f64(text.parse().ok()?).ok())
                .ok_or_else(|| invalid("seconds must be a non-negative number"))?;
            match controls.advance_leases(node, by).await {
                Ok(expired) => Ok(json!({ "expired": expired })),
                Err(error) => Err((StatusCode::SERVICE_UNAVAILABLE, error.to_string())),
            }
        }
        "drop-streams" => {
            query.only([]).map_err(invalid)?;
            Ok(json!({ "dropped": controls.drop_streams().await }))
        }
        "fail-next" => {
            fault(&query).and_then(|fault| controls.fail_next(fault)).map_err(invalid)?;
            Ok(json!({}))
        }
        "clear-faults" => {
            query.only([]).map_err(invalid)?;
            Ok(json!({ "cleared": controls.clear_faults() }))
        }
        _ => Err((
            StatusCode::NOT_FOUND,
            "the controls are advance-leases, drop-streams, fail-next and clear-faults".into(),
        )),
    }
}

fn fault(query: &Query) -> Result<Fault, String> {
    let [error, method, count, when] = query.only(["error", "method", "count", "when"])?;
    let mut fault = Fault::new(error.unwrap_or_default());
    if let Some(method) = method {
        fault = fault.method(method);
    }
    if let Some(count) = count {
        let invalid = |_| format!("count must be between 1 and {}, found {count:?}", u32::MAX);
        fault = fault.count(count.parse().map_err(invalid)?);
    }
    match when {
        None | Some("before") => Ok(fault),
        Some("after") => Ok(fault.after_apply()),
        Some(other) => Err(format!("when must be before or after, found {other:?}")),
    }
}
