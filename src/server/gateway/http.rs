//! Gateway calls over plain HTTP: status codes, headers and chunked streams.

use std::net::SocketAddr;

use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use http_body::Body as _;
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HeaderName, HeaderValue, WWW_AUTHENTICATE};
use hyper::{Method, Request, Response, StatusCode};

use super::encode;
use super::reader::{max_json_bytes, too_large};
use super::routes::Route;
use super::rpc::{Replies, Rpc, rejected};
use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::grpc::{ResponseBody, Served};
use crate::server::net::context::Local;
use crate::server::net::http::{discard_body, with_body};

const JSON: HeaderValue = HeaderValue::from_static("application/json");

pub(super) const NOT_FOUND: Refused = Refused::new(Code::NotFound, "Not Found");

/// Handles a request for a gateway path. The caller passes any error to [`error_response`].
pub(crate) async fn respond(
    grpc: &Served<Local>,
    peer: Option<SocketAddr>,
    request: Request<Incoming>,
) -> Result<Response<ResponseBody>, Refused> {
    let Some(route) = Route::find(request.uri().path()) else {
        let error = rejected(grpc, request.uri().path(), peer)(NOT_FOUND);
        discard_body(request).await;
        return Err(error);
    };
    let reject = rejected(grpc, route.rpc, peer);
    if request.method() != Method::POST {
        discard_body(request).await;
        return Err(reject(Refused::new(Code::Unimplemented, "Method Not Allowed")));
    }
    let rpc = Rpc::new(route, request.headers(), peer).map_err(&reject)?;
    let body = request.into_body();
    let limit = max_json_bytes(&grpc.limits);
    if !route.method.is_client_streaming() && body.size_hint().lower() > limit as u64 {
        return Err(reject(too_large(limit)));
    }
    let body = body.into_data_stream().map_err(Refused::unknown).fuse().boxed_local();
    let mut replies = rpc.start(grpc, body).await?;
    let streams = route.method.is_server_streaming();
    match replies.next().await {
        Ok(Some(first)) if streams => Ok(success(lines(first, replies))),
        Ok(Some(reply)) => Ok(success(ResponseBody::plain(reply))),
        Ok(None) => Ok(Response::new(ResponseBody::plain(""))),
        Err(error) if streams => {
            Ok(with_body(http_status(error.code), JSON, encode::stream_error(&error)))
        }
        Err(error) => Err(error),
    }
}

/// Sends each reply as its own chunk, because some clients parse chunks instead of lines.
fn lines(first: Bytes, replies: Replies) -> ResponseBody {
    let rest = stream::try_unfold(replies, |mut replies| async {
        replies.next().await.map(|line| line.map(|line| (line, replies)))
    });
    let rest = rest.map(|line| line.unwrap_or_else(|error| encode::stream_error(&error).into()));
    ResponseBody::chunks(stream::iter([first]).chain(rest).boxed_local())
}

fn success(body: ResponseBody) -> Response<ResponseBody> {
    static GRPC_TYPE: HeaderName = HeaderName::from_static("grpc-metadata-content-type");
    let mut response = Response::new(body);
    response.headers_mut().insert(CONTENT_TYPE, JSON);
    response.headers_mut().insert(&GRPC_TYPE, HeaderValue::from_static("application/grpc"));
    response
}

pub(crate) fn error_response(error: &Refused) -> Response<ResponseBody> {
    let mut response = with_body(http_status(error.code), JSON, encode::error(error));
    if error.code == Code::Unauthenticated
        && let Ok(challenge) = HeaderValue::from_str(&error.text)
    {
        response.headers_mut().insert(WWW_AUTHENTICATE, challenge);
    }
    response
}

fn http_status(code: Code) -> StatusCode {
    match code {
        Code::Ok => StatusCode::OK,
        Code::InvalidArgument | Code::FailedPrecondition | Code::OutOfRange => {
            StatusCode::BAD_REQUEST
        }
        Code::Unauthenticated => StatusCode::UNAUTHORIZED,
        Code::PermissionDenied => StatusCode::FORBIDDEN,
        Code::NotFound => StatusCode::NOT_FOUND,
        Code::Aborted | Code::AlreadyExists => StatusCode::CONFLICT,
        Code::ResourceExhausted => StatusCode::TOO_MANY_REQUESTS,
        Code::Canceled => StatusCode::from_u16(499).expect("499 is a valid status code"),
        Code::Unknown | Code::Internal | Code::DataLoss => StatusCode::INTERNAL_SERVER_ERROR,
        Code::Unimplemented => StatusCode::NOT_IMPLEMENTED,
        Code::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        Code::DeadlineExceeded => StatusCode::GATEWAY_TIMEOUT,
    }
}
