//! Builds object_store clients that share their connections and credentials.

use std::io;
use std::path::Path;
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use http::{HeaderMap, HeaderValue};
use md5::{Digest, Md5};
use object_store::aws::{AmazonS3, AmazonS3Builder, Checksum};
use object_store::{ClientOptions, RetryConfig};
use tokio::runtime::Handle;
use tokio::sync::oneshot;

use super::failure::{Credentials, to_io};
use super::settings::{customer_key, has_static_keys, settings};
use super::transport::Transport;
use crate::backup::{Error, StorageEnvironment};

const MAX_RETRIES: usize = 4;
/// A small request is not repeated after this time, so that its caller learns of an outage soon.
const SMALL_RETRY_PERIOD: Duration = Duration::from_secs(30);

/// What a client is for.
#[derive(Debug, Clone, Copy)]
pub(super) enum Purpose {
    /// A request that is cheap for the caller to repeat.
    Small,
    /// A download or one part of an upload. It is resumed or repeated however long it has run.
    Transfer,
    /// The last request of a multipart upload.
    Completion,
    /// One request for each object to delete.
    SingleDeletes,
}

pub(super) struct Clients {
    builder: AmazonS3Builder,
    /// The SSE-C key. object_store omits it when it completes an upload.
    key_headers: HeaderMap,
}

impl Clients {
    pub(super) fn new(bucket: &str, environment: &StorageEnvironment) -> Result<Self, Error> {
        let settings = settings(bucket, environment)?;
        let ca_bundle = environment.get("AWS_CA_BUNDLE").map(Path::new);
        let credentials = match (has_static_keys(environment), environment.get("AWS_SESSION_TOKEN"))
        {
            (true, Some(_)) => Credentials::Session,
            (true, None) => Credentials::Static,
            (false, _) => Credentials::Renewed,
        };
        let mut builder = AmazonS3Builder::new()
            .with_bucket_name(bucket)
            .with_http_connector(Transport::new(ca_bundle, credentials)?)
            .with_retry(retry(SMALL_RETRY_PERIOD));
        for (name, value) in settings {
            builder = builder.with_config(name.to_lowercase().parse().map_err(invalid)?, value);
        }
        let provider = builder.clone().build().map_err(invalid)?.credentials().clone();
        let key_headers = customer_key(environment).map(key_headers).transpose()?;
        Ok(Self {
            builder: builder.with_credentials(provider),
            key_headers: key_headers.unwrap_or_default(),
        })
    }

    /// Returns a client. With `checksum`, its uploads have a SHA-256 header.
    pub(super) fn get(&self, purpose: Purpose, checksum: bool) -> AmazonS3 {
        let mut builder = self.builder.clone();
        if checksum {
            builder = builder.with_checksum_algorithm(Checksum::SHA256);
        }
        let builder = match purpose {
            Purpose::Small => builder,
            Purpose::Transfer => builder.with_retry(retry(Duration::MAX)),
            Purpose::Completion => builder.with_retry(retry(Duration::MAX)).with_client_options(
                ClientOptions::new().with_default_headers(self.key_headers.clone()),
            ),
            Purpose::SingleDeletes => builder.with_disable_bulk_delete(true),
        };
        builder.build().expect("`new` has built a client from these settings")
    }
}

pub(super) fn invalid(error: impl std::fmt::Display) -> Error {
    Error::invalid(format!("invalid S3 setting: {error}"))
}

fn retry(retry_timeout: Duration) -> RetryConfig {
    RetryConfig { max_retries: MAX_RETRIES, retry_timeout, ..RetryConfig::default() }
}

fn key_headers(key: &str) -> Result<HeaderMap, Error> {
    let digest = BASE64_STANDARD.encode(Md5::digest(BASE64_STANDARD.decode(key).map_err(invalid)?));
    let mut headers = HeaderMap::new();
    for (name, value) in [
        ("x-amz-server-side-encryption-customer-algorithm", "AES256"),
        ("x-amz-server-side-encryption-customer-key", key),
        ("x-amz-server-side-encryption-customer-key-md5", &digest),
    ] {
        headers.insert(name, HeaderValue::from_str(value).map_err(invalid)?);
    }
    Ok(headers)
}

/// A runtime on its own thread, which maintains idle connections between calls.
pub(super) struct Runtime {
    pub(super) handle: Handle,
    _stop: oneshot::Sender<()>,
}

impl Runtime {
    pub(super) fn start() -> io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let handle = runtime.handle().clone();
        let (stop, stopped) = oneshot::channel();
        std::thread::Builder::new().name("s3".into()).spawn(move || runtime.block_on(stopped))?;
        Ok(Self { handle, _stop: stop })
    }

    pub(super) fn run<T>(
        &self,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> io::Result<T> {
        self.handle.block_on(request).map_err(to_io)
    }
}
