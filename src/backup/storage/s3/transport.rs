//! Sends the HTTP requests of object_store.
//!
//! object_store's own transport rejects a self-signed certificate, has one timeout for requests of
//! every size, and reports an error response only as text.

use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::stream;
use http::Method;
use http::header::AUTHORIZATION;
use http_body_util::{BodyExt, Limited, StreamBody};
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse,
    HttpResponseBody, HttpService,
};
use tokio_rustls::rustls::ClientConfig;

use super::failure::{Credentials, Rejection};
use crate::backup::Error;
use crate::base::tls::{self, PemFile, Roots, ServerVerifier};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The time for the response to a GET to begin.
const GET_TIMEOUT: Duration = Duration::from_secs(20);
/// The time for any other response to begin, and the longest pause within a response.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// A request gets more time to send its body, at this many bytes per second.
const MIN_UPLOAD_RATE: u64 = 16 << 10;
/// The limit for a response that is searched for an error.
const MAX_REPLY_SIZE: usize = 8 << 20;
/// A shorter credential would match ordinary words.
const MIN_SECRET_LENGTH: usize = 8;

#[derive(Debug, Clone)]
pub(super) struct Transport {
    client: HttpClient,
    credentials: Credentials,
}

impl Transport {
    /// Trusts the system's CAs and those in `ca_bundle`.
    pub(super) fn new(ca_bundle: Option<&Path>, credentials: Credentials) -> Result<Self, Error> {
        let mut roots = Roots::system();
        if let Some(path) = ca_bundle {
            let bundle = PemFile::read(path).and_then(|file| Roots::from_pem(&file));
            roots
                .extend(bundle.map_err(|error| Error::invalid(format!("AWS_CA_BUNDLE: {error}")))?);
        }
        let client = reqwest::Client::builder()
            .tls_backend_preconfigured(client_config(roots))
            .user_agent(concat!("etcdkit/", env!("CARGO_PKG_VERSION")))
            .connect_timeout(CONNECT_TIMEOUT)
            .http1_only()
            // Follow no redirect, because it would take the data, the session token and the SSE-C
            // key to another host.
            .redirect(reqwest::redirect::Policy::none())
            .build()
            .map_err(|error| Error::invalid(format!("cannot create the S3 client: {error}")))?;
        Ok(Self { client: HttpClient::new(client), credentials })
    }

    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let is_signed = (request.headers().get(AUTHORIZATION))
            .is_some_and(|value| value.as_bytes().starts_with(b"AWS4-"));
        let credentials = if is_signed { self.credentials } else { Credentials::Requested };
        let secrets = secrets(&request);
        let method = request.method().clone();
        let sending = Duration::from_secs(request.body().content_length() as u64 / MIN_UPLOAD_RATE);
        let limit = if method == Method::GET { GET_TIMEOUT } else { STALL_TIMEOUT + sending };
        let response = within(limit, self.client.execute(request)).await??.map(with_stall_timeout);
        // Inspect the response to a POST even if it succeeds. A bulk delete and the completion of
        // an upload report errors with the status 200.
        if response.status().is_success() && method != Method::POST {
            return Ok(response);
        }
        let (head, body) = response.into_parts();
        let body = match Limited::new(body, MAX_REPLY_SIZE).collect().await {
            Ok(body) => body.to_bytes(),
            Err(error) => return Err(HttpError::new_boxed(HttpErrorKind::Interrupted, error)),
        };
        let text = String::from_utf8_lossy(&body);
        if head.status.is_success() && !text.contains("<Error") {
            return Ok(HttpResponse::from_parts(head, body.into()));
        }
        let rejection = Rejection::new(head.status, &head.headers, &text, credentials, &secrets);
        // object_store repeats a request after an error of the first kind.
        let kind =
            if rejection.is_retryable() { HttpErrorKind::Request } else { HttpErrorKind::Unknown };
        Err(HttpError::new(kind, rejection))
    }
}

impl HttpService for Transport {
    fn call<'this, 'future>(
        &'this self,
        request: HttpRequest,
    ) -> BoxFuture<'future, Result<HttpResponse, HttpError>>
    where
        'this: 'future,
    {
        Box::pin(self.send(request))
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

fn client_config(roots: Roots) -> ClientConfig {
    ClientConfig::builder_with_provider(Arc::clone(tls::provider()))
        .with_safe_default_protocol_versions()
        .expect("the default provider supports the default versions")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(ServerVerifier::Roots(roots)))
        .with_no_client_auth()
}

/// Returns the credentials that the response to `request` could repeat.
fn secrets(request: &HttpRequest) -> Vec<String> {
    let header = |name| request.headers().get(name)?.to_str().ok();
    let between = |text: Option<&str>, start, end| {
        Some(text?.split_once(start)?.1.split(end).next()?.to_owned())
    };
    let secrets = [
        header("x-amz-security-token").map(str::to_owned),
        header("x-amz-server-side-encryption-customer-key").map(str::to_owned),
        between(header("authorization"), "Credential=", '/'),
        between(request.uri().query(), "WebIdentityToken=", '&'),
    ];
    secrets.into_iter().flatten().filter(|secret| secret.len() >= MIN_SECRET_LENGTH).collect()
}

async fn within<T>(limit: Duration, work: impl Future<Output = T>) -> Result<T, HttpError> {
    tokio::time::timeout(limit, work).await.map_err(|_| {
        let message = format!("the service did not respond for {} seconds", limit.as_secs());
        HttpError::new(HttpErrorKind::Timeout, io::Error::new(ErrorKind::TimedOut, message))
    })
}

fn with_stall_timeout(body: HttpResponseBody) -> HttpResponseBody {
    let frames = stream::try_unfold(body, |mut body| async move {
        let frame = within(STALL_TIMEOUT, body.frame()).await?.transpose()?;
        Ok(frame.map(|frame| (frame, body)))
    });
    HttpResponseBody::new(StreamBody::new(frames))
}
