//! A backup in an S3 bucket.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind, Read};
use std::sync::Arc;
use std::time::Duration;

use bytes::{Buf, Bytes};
use futures_util::stream::{self, BoxStream, StreamExt, TryStreamExt};
use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::path::Path;
use object_store::{Certificate, ClientOptions, ObjectStore, ObjectStoreExt, PutMode, RetryConfig};
use tokio::runtime::Handle;
use tokio::sync::oneshot;

use super::Environment;
use super::s3_settings::{settings, without_body};
use super::store::{Download, Store};
use crate::backup::Error;

/// S3 accepts 10,000 parts, so an object can have 78 GiB.
const PART_SIZE: usize = 8 << 20;
const STALL_TIMEOUT: Duration = Duration::from_secs(60);

struct S3 {
    client: AmazonS3,
    bucket: String,
    prefix: Path,
    runtime: Arc<Runtime>,
}

/// A runtime on its own thread, which maintains idle connections between calls.
struct Runtime {
    handle: Handle,
    _stop: oneshot::Sender<()>,
}

impl Runtime {
    fn start() -> io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let (handle, (stop, stopped)) = (runtime.handle().clone(), oneshot::channel());
        std::thread::Builder::new().name("s3".into()).spawn(move || runtime.block_on(stopped))?;
        Ok(Self { handle, _stop: stop })
    }
}

pub(super) fn open(
    bucket: &str,
    prefix: &str,
    environment: &Environment,
) -> Result<Arc<dyn Store>, Error> {
    let settings = settings(environment)?;
    let invalid =
        |error: object_store::Error| Error::Invalid(format!("invalid S3 setting: {error}"));
    // Plain HTTP is used only if the endpoint's URL asks for it.
    let mut options = ClientOptions::new()
        .with_allow_http(true)
        .with_timeout_disabled()
        .with_read_timeout(STALL_TIMEOUT);
    if let Some(path) = environment.get("AWS_CA_BUNDLE") {
        let bundle = std::fs::read(path).map_err(Error::io(path))?;
        let roots = Certificate::from_pem_bundle(&bundle).map_err(invalid)?;
        options = roots.into_iter().fold(options, ClientOptions::with_root_certificate);
    }
    let mut builder = AmazonS3Builder::new()
        .with_bucket_name(bucket)
        .with_client_options(options)
        .with_retry(RetryConfig { max_retries: 4, ..RetryConfig::default() });
    for (name, value) in settings {
        builder = builder.with_config(name.to_lowercase().parse().map_err(invalid)?, value);
    }
    Ok(Arc::new(S3 {
        client: builder.build().map_err(invalid)?,
        bucket: bucket.to_owned(),
        prefix: Path::parse(prefix).map_err(|error| invalid(error.into()))?,
        runtime: Arc::new(Runtime::start().map_err(Error::io("the S3 client"))?),
    }))
}

impl S3 {
    fn path(&self, name: &str) -> Path {
        name.split_terminator('/').fold(self.prefix.clone(), Path::join)
    }

    fn run<T>(
        &self,
        path: &Path,
        request: impl Future<Output = object_store::Result<T>>,
    ) -> Result<T, Error> {
        let result = self.runtime.handle.block_on(request).map_err(to_io);
        result.map_err(Error::io(format_args!("s3://{}/{path}", self.bucket)))
    }
}

fn to_io(error: object_store::Error) -> io::Error {
    let mut message = error.to_string();
    let causes =
        std::iter::successors(Some(&error as &dyn std::error::Error), |each| each.source());
    if let Some(cause) = causes.last().map(ToString::to_string).filter(|it| !message.contains(it)) {
        message = format!("{message}: {cause}");
    }
    let message = without_body(&message);
    let kind = match error {
        _ if message.contains("NoSuchBucket") => ErrorKind::InvalidInput,
        object_store::Error::NotFound { .. } => ErrorKind::NotFound,
        object_store::Error::AlreadyExists { .. } => ErrorKind::AlreadyExists,
        _ => match message.split(' ').next() {
            Some("401" | "403") => ErrorKind::PermissionDenied,
            Some("400" | "501") => ErrorKind::InvalidInput,
            _ => ErrorKind::Other,
        },
    };
    io::Error::new(kind, message)
}

impl Store for S3 {
    fn list(&self, directory: &str) -> Result<BTreeMap<String, u64>, Error> {
        let path = self.path(directory);
        let found = self.run(&path, self.client.list_with_delimiter(Some(&path)))?;
        let files = found.objects.iter().map(|object| (&object.location, object.size));
        let entries = found.common_prefixes.iter().map(|prefix| (prefix, 0)).chain(files);
        Ok(entries.filter_map(|(path, size)| Some((path.filename()?.to_owned(), size))).collect())
    }

    fn open(&self, name: &str) -> Result<Option<Download>, Error> {
        let path = self.path(name);
        let object = match self.run(&path, self.client.get(&path)) {
            Err(Error::Io { source, .. }) if source.kind() == ErrorKind::NotFound => {
                return Ok(None);
            }
            other => other?,
        };
        let (size, runtime) = (object.meta.size, self.runtime.clone());
        Ok(Some((
            Box::new(Body { chunks: object.into_stream(), chunk: Bytes::new(), runtime }),
            size,
        )))
    }

    fn create(&self, name: &str, content: &[u8]) -> Result<bool, Error> {
        let path = self.path(name);
        let put = self.client.put_opts(&path, content.to_vec().into(), PutMode::Create.into());
        match self.run(&path, put) {
            Err(Error::Io { source, .. }) if source.kind() == ErrorKind::AlreadyExists => Ok(false),
            other => other.map(|_| true),
        }
    }

    fn write(&self, name: &str, content: &mut dyn Read) -> Result<u64, Error> {
        let (path, mut size) = (self.path(name), 0);
        let mut next_part = || {
            let mut part = Vec::new();
            let read = (&mut *content).take(PART_SIZE as u64).read_to_end(&mut part);
            size += read.map_err(Error::io(&path))? as u64;
            Ok::<_, Error>(part)
        };
        let mut part = next_part()?;
        if part.len() < PART_SIZE {
            return self.run(&path, self.client.put(&path, part.into())).map(|_| size);
        }
        let mut upload = self.run(&path, self.client.put_multipart(&path))?;
        let send = || {
            while !part.is_empty() {
                self.run(&path, upload.put_part(part.into()))?;
                part = next_part()?;
            }
            self.run(&path, upload.complete())
        };
        send().map(|_| size).inspect_err(|_| drop(self.run(&path, upload.abort())))
    }

    fn remove(&self, directory: &str, names: &[String]) -> Result<(), Error> {
        let path = self.path(directory);
        let paths: Vec<_> = names.iter().map(|name| Ok(path.clone().join(name.as_str()))).collect();
        let removed = self.client.delete_stream(stream::iter(paths).boxed());
        self.run(&path, removed.try_collect::<Vec<_>>()).map(drop)
    }
}

struct Body {
    chunks: BoxStream<'static, object_store::Result<Bytes>>,
    chunk: Bytes,
    runtime: Arc<Runtime>,
}

impl Read for Body {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.chunk.is_empty() {
            let Some(chunk) = self.runtime.handle.block_on(self.chunks.next()) else {
                self.chunks = stream::empty().boxed();
                return Ok(0);
            };
            self.chunk = chunk.map_err(to_io)?;
        }
        (&mut self.chunk).reader().read(buffer)
    }
}
