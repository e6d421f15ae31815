//! The HTTP routes of the test controls.

use std::sync::Arc;
use std::time::Duration;

use http_body_util::{BodyExt as _, Limited};
use hyper::body::Incoming;
use hyper::header::{ALLOW, HeaderValue, ORIGIN};
use hyper::{Method, Request, Response, StatusCode};
use serde_json::{Value, json};

use super::fault::Calls;
use super::{Controls, Delay, Fault, OpenConnection, Restart};
use crate::server::grpc::ResponseBody;
use crate::server::net::health::QueryString;
use crate::server::net::http::with_body;
use crate::server::node::ServerNode;

pub(crate) const PREFIX: &str = "/ekd/test/";

type Rejection = (StatusCode, String);

fn invalid(reason: impl Into<String>) -> Rejection {
    (StatusCode::BAD_REQUEST, reason.into())
}

/// Handles a request whose path starts with [`PREFIX`]. `controls` is `None` if they are disabled.
pub(crate) async fn respond(
    controls: Option<&(Arc<Controls>, OpenConnection)>,
    node: &ServerNode,
    request: Request<Incoming>,
) -> Response<ResponseBody> {
    let (status, body) = match run(controls, node, request).await {
        Ok(body) => (StatusCode::OK, body),
        Err((status, reason)) => (status, json!({ "error": reason })),
    };
    let kind = HeaderValue::from_static("application/json");
    let mut response = with_body(status, kind, format!("{body}\n"));
    response.headers_mut().insert(ALLOW, HeaderValue::from_static("POST"));
    if controls.is_some_and(|(controls, _)| controls.has_disrupted_clients()) {
        response.headers_mut().insert("ekd-disrupted-clients", HeaderValue::from_static("true"));
    }
    response
}

async fn run(
    controls: Option<&(Arc<Controls>, OpenConnection)>,
    node: &ServerNode,
    request: Request<Incoming>,
) -> Result<Value, Rejection> {
    let Some((controls, caller)) = controls else {
        let text = "the test controls are disabled; start the server with --test-controls";
        return Err((StatusCode::NOT_FOUND, text.into()));
    };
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
    let query = QueryString::parse(head.uri.query().unwrap_or_default());
    let restart = async |restart| match controls.restart(restart, caller).await {
        Ok(()) => Ok(json!({})),
        Err(reason) => Err((StatusCode::CONFLICT, reason.to_owned())),
    };
    match head.uri.path().strip_prefix(PREFIX).unwrap_or_default() {
        "advance-leases" => {
            let [seconds] = query.only(["seconds"]).map_err(invalid)?;
            match controls.advance_leases(node, duration(seconds.unwrap_or_default())?).await {
                Ok(expired) => Ok(json!({ "expired": expired })),
                Err(error) => Err((StatusCode::SERVICE_UNAVAILABLE, error.to_string())),
            }
        }
        "drop-streams" => {
            query.only([]).map_err(invalid)?;
            Ok(json!({ "dropped": controls.drop_streams().await }))
        }
        "fail-next" => {
            let (error, calls) = calls(&query, "error").map_err(invalid)?;
            controls.fail_next(Fault { error: error.to_owned(), calls }).map_err(invalid)?;
            Ok(json!({}))
        }
        "delay-next" => {
            let (seconds, calls) = calls(&query, "seconds").map_err(invalid)?;
            controls.delay_next(Delay { duration: duration(seconds)?, calls }).map_err(invalid)?;
            Ok(json!({}))
        }
        "clear-faults" => {
            query.only([]).map_err(invalid)?;
            Ok(json!({ "cleared": controls.clear_faults() }))
        }
        "restart" => {
            let [seconds] = query.only(["seconds"]).map_err(invalid)?;
            restart(Restart::SameData { away: duration(seconds.unwrap_or("0"))? }).await
        }
        "reset" => {
            query.only([]).map_err(invalid)?;
            restart(Restart::InitialData).await
        }
        _ => {
            let names = "advance-leases, drop-streams, fail-next, delay-next, clear-faults, restart and reset";
            Err((StatusCode::NOT_FOUND, format!("the controls are {names}")))
        }
    }
}

fn duration(seconds: &str) -> Result<Duration, Rejection> {
    let duration = seconds.parse().ok().and_then(|it| Duration::try_from_secs_f64(it).ok());
    duration.ok_or_else(|| invalid("seconds must be a non-negative number"))
}

/// Reads the parameters that select calls. Also returns the value of the parameter `effect`.
fn calls<'a>(query: &'a QueryString, effect: &str) -> Result<(&'a str, Calls), String> {
    let [effect, method, count, when] = query.only([effect, "method", "count", "when"])?;
    let count = count.unwrap_or("1");
    let invalid = |_| format!("count must be between 1 and {}, found {count:?}", u32::MAX);
    let count = count.parse().map_err(invalid)?;
    let after_apply = match when {
        None | Some("before") => false,
        Some("after") => true,
        Some(other) => return Err(format!("when must be before or after, found {other:?}")),
    };
    let calls = Calls { method: method.map(str::to_owned), count, after_apply };
    Ok((effect.unwrap_or_default(), calls))
}
