//! The operations of a [`BackupStore`] on S3, and their fallbacks for services that differ from
//! AWS.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind, Read};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use bytes::{Buf, Bytes};
use futures_util::stream::{self, BoxStream, StreamExt};
use object_store::aws::AmazonS3;
use object_store::list::{PaginatedListOptions, PaginatedListStore};
use object_store::multipart::{MultipartStore, PartId};
use object_store::path::{Path, PathPart};
use object_store::{GetOptions, MultipartId, ObjectStore, ObjectStoreExt, PutMode};

use super::client::{Clients, Purpose, Runtime, invalid};
use super::failure::{Rejection, to_io};
use crate::backup::storage::store::{BackupStore, Download, read_all};
use crate::backup::{Error, StorageEnvironment};

/// S3 accepts 10,000 parts, so an object can have 78 GiB.
const PART_SIZE: usize = 8 << 20;
/// The pause before each repetition of a conditional write that got the status 409.
const CONFLICT_DELAYS: [Duration; 2] = [Duration::from_millis(100), Duration::from_millis(400)];

struct S3 {
    clients: Clients,
    bucket: String,
    prefix: Path,
    runtime: Arc<Runtime>,
    /// The service has rejected an upload without a checksum. Other services reject the header.
    needs_checksum: AtomicBool,
    /// The service has rejected `If-None-Match`.
    lacks_conditions: AtomicBool,
}

pub(in crate::backup::storage) fn open(
    bucket: &str,
    prefix: &str,
    environment: &StorageEnvironment,
) -> Result<Arc<dyn BackupStore>, Error> {
    Ok(Arc::new(S3 {
        clients: Clients::new(bucket, environment)?,
        bucket: bucket.to_owned(),
        prefix: Path::parse(prefix).map_err(invalid)?,
        runtime: Arc::new(Runtime::start().map_err(Error::io("the S3 client"))?),
        needs_checksum: false.into(),
        lacks_conditions: false.into(),
    }))
}

impl S3 {
    /// Runs `work` on the object `name`, and adds the object's URL to an error.
    fn at<T>(&self, name: &str, work: impl FnOnce(&Path) -> io::Result<T>) -> Result<T, Error> {
        let path = name.split_terminator('/').fold(self.prefix.clone(), join);
        work(&path).map_err(Error::io(format_args!("s3://{}/{path}", self.bucket)))
    }

    fn client(&self, purpose: Purpose) -> AmazonS3 {
        self.clients.get(purpose, self.needs_checksum.load(Relaxed))
    }

    fn get(&self, path: &Path, purpose: Purpose) -> io::Result<Option<Download>> {
        let request = || self.runtime.run(self.client(purpose).get(path));
        // Keys that may list only a prefix can get a denial for a missing object.
        let is_unclear =
            |rejection: &Rejection| rejection.is_access_denied() || rejection.is_bare_not_found();
        let response = match request() {
            Err(error) if Rejection::of(&error).is_some_and(is_unclear) => {
                match self.is_listed(path) {
                    Ok(false) => return Ok(None),
                    // The listing has the object, so repeat the request. Another process may have
                    // created the object since the first request.
                    Ok(true) => request(),
                    Err(other) if other.kind() == ErrorKind::Other => Err(other),
                    Err(_) => Err(error),
                }
            }
            response => response,
        };
        let object = match response {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            response => response?,
        };
        let size = object.meta.size;
        let runtime = self.runtime.clone();
        let body = Body { chunks: object.into_stream(), chunk: Bytes::new(), runtime };
        Ok(Some((Box::new(body), size)))
    }

    fn is_listed(&self, path: &Path) -> io::Result<bool> {
        let options = PaginatedListOptions { max_keys: Some(1), ..PaginatedListOptions::default() };
        let client = self.client(Purpose::Small);
        let page = self.runtime.run(client.list_paginated(Some(path.as_ref()), options))?;
        Ok(page.result.objects.iter().any(|object| object.location == *path))
    }

    /// Runs `upload`, and runs it again with a checksum if the service asks for one.
    fn with_checksum_fallback<T>(&self, upload: impl Fn() -> io::Result<T>) -> io::Result<T> {
        let had_checksum = self.needs_checksum.load(Relaxed);
        match upload() {
            Err(error)
                if !had_checksum
                    && Rejection::of(&error).is_some_and(Rejection::asks_for_checksum) =>
            {
                self.needs_checksum.store(true, Relaxed);
                upload()
            }
            result => result,
        }
    }

    fn put(&self, path: &Path, content: &Bytes, mode: &PutMode) -> io::Result<()> {
        self.with_checksum_fallback(|| {
            let client = self.client(Purpose::Small);
            let request = client.put_opts(path, content.clone().into(), mode.clone().into());
            self.runtime.run(request).map(drop)
        })
    }

    fn put_new(&self, path: &Path, content: &Bytes) -> io::Result<bool> {
        let mut delays = CONFLICT_DELAYS.into_iter();
        while !self.lacks_conditions.load(Relaxed) {
            let Err(error) = self.put(path, content, &PutMode::Create) else { return Ok(true) };
            match error.kind() {
                ErrorKind::AlreadyExists => return Ok(false),
                ErrorKind::Unsupported => break,
                // AWS answers 409 while another request for this name is in progress.
                ErrorKind::ResourceBusy if self.get(path, Purpose::Small)?.is_some() => {
                    return Ok(false);
                }
                ErrorKind::ResourceBusy => std::thread::sleep(delays.next().ok_or(error)?),
                _ => return Err(error),
            }
        }
        self.put(path, content, &PutMode::Overwrite)?;
        self.lacks_conditions.store(true, Relaxed);
        Ok(true)
    }

    /// Stores `first` and then `rest` as a multipart upload, and returns the size.
    fn put_parts(&self, path: &Path, first: Bytes, rest: &mut dyn Read) -> io::Result<u64> {
        let (id, part) = self.with_checksum_fallback(|| {
            let id = self.runtime.run(self.client(Purpose::Small).create_multipart(path))?;
            let part = self.put_part(path, &id, 0, first.clone());
            part.map_err(|error| self.abort(path, &id, error)).map(|part| (id, part))
        })?;
        let mut size = first.len() as u64;
        drop(first);
        let finish = || {
            let mut parts = vec![part];
            loop {
                let content = read_part(rest)?;
                if content.is_empty() {
                    break;
                }
                size += content.len() as u64;
                parts.push(self.put_part(path, &id, parts.len(), content)?);
            }
            let client = self.client(Purpose::Completion);
            self.runtime.run(client.complete_multipart(path, &id, parts)).map(|_| size)
        };
        finish().map_err(|error| self.abort(path, &id, error))
    }

    fn put_part(
        &self,
        path: &Path,
        id: &MultipartId,
        index: usize,
        content: Bytes,
    ) -> io::Result<PartId> {
        self.runtime.run(self.client(Purpose::Transfer).put_part(path, id, index, content.into()))
    }

    /// Discards the parts of an upload that failed with `error`, and returns the error to report.
    fn abort(&self, path: &Path, id: &MultipartId, error: io::Error) -> io::Error {
        let Err(failure) = self.runtime.run(self.client(Purpose::Small).abort_multipart(path, id))
        else {
            return error;
        };
        // The first part was rejected, so no data is left, and the caller needs the response.
        if Rejection::of(&error).is_some_and(Rejection::asks_for_checksum) {
            return error;
        }
        io::Error::new(error.kind(), format!("{error}; the upload could not be aborted: {failure}"))
    }

    fn delete(&self, paths: &[Path], purpose: Purpose) -> io::Result<()> {
        let requests = Vec::from_iter(paths.iter().cloned().map(Ok));
        let mut results = self.client(purpose).delete_stream(stream::iter(requests).boxed());
        while let Some(result) = self.runtime.handle.block_on(results.next()) {
            match (result.map_err(to_io), purpose) {
                // Some services answer 404 if the object is already gone.
                (Err(error), Purpose::SingleDeletes) if error.kind() == ErrorKind::NotFound => {}
                // Confirm the 404 with a listing, which fails too if the 404 came from a proxy.
                (Err(error), Purpose::SingleDeletes) if is_bare_not_found(&error) => {
                    self.is_listed(&paths[0])?;
                }
                (result, _) => drop(result?),
            }
        }
        Ok(())
    }
}

/// Appends `name` as a URL and a listing spell it. [`Path::join`] alone would escape `%` and `é`.
fn join(path: Path, name: &str) -> Path {
    path.join(PathPart::parse(name).unwrap_or_else(|_| name.into()))
}

fn is_bare_not_found(error: &io::Error) -> bool {
    Rejection::of(error).is_some_and(Rejection::is_bare_not_found)
}

fn read_part(content: &mut dyn Read) -> io::Result<Bytes> {
    let mut part = Vec::new();
    content.take(PART_SIZE as u64).read_to_end(&mut part)?;
    Ok(part.into())
}

impl BackupStore for S3 {
    fn list(&self, directory: &str) -> Result<BTreeMap<String, u64>, Error> {
        let client = self.client(Purpose::Small);
        let found =
            self.at(directory, |path| self.runtime.run(client.list_with_delimiter(Some(path))))?;
        let files = found.objects.iter().map(|object| (&object.location, object.size));
        let entries = found.common_prefixes.iter().map(|prefix| (prefix, 0)).chain(files);
        Ok(entries.filter_map(|(path, size)| Some((path.filename()?.to_owned(), size))).collect())
    }

    fn open(&self, name: &str) -> Result<Option<Download>, Error> {
        self.at(name, |path| self.get(path, Purpose::Transfer))
    }

    fn probe(&self, name: &str) -> Result<Option<u64>, Error> {
        self.at(name, |path| {
            // HEAD succeeds for an archived object, so this requests one byte.
            let options = GetOptions { range: Some((0..1).into()), ..GetOptions::default() };
            match self.runtime.run(self.client(Purpose::Small).get_opts(path, options)) {
                Ok(object) => Ok(Some(object.meta.size)),
                // Fall back to a plain request. An empty object has no such range, and a service
                // may ignore ranges.
                Err(_) => Ok(self.get(path, Purpose::Transfer)?.map(|(_, size)| size)),
            }
        })
    }

    fn read(&self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        self.at(name, |path| self.get(path, Purpose::Small)?.map(read_all).transpose())
    }

    fn create(&self, name: &str, content: &[u8]) -> Result<bool, Error> {
        self.at(name, |path| self.put_new(path, &Bytes::copy_from_slice(content)))
    }

    fn write(&self, name: &str, content: &mut dyn Read) -> Result<u64, Error> {
        self.at(name, |path| {
            let first = read_part(content)?;
            if first.len() == PART_SIZE {
                return self.put_parts(path, first, content);
            }
            self.put(path, &first, &PutMode::Overwrite).map(|()| first.len() as u64)
        })
    }

    fn remove(&self, directory: &str, names: &[String]) -> Result<(), Error> {
        let delete = |purpose| {
            self.at(directory, |path| {
                let paths = names.iter().map(|name| join(path.clone(), name));
                self.delete(&Vec::from_iter(paths), purpose)
            })
        };
        match delete(Purpose::Small) {
            // Fall back to single deletes after any permanent error, because services without
            // DeleteObjects reject it in many ways.
            Err(error) if error.is_permanent() => delete(Purpose::SingleDeletes),
            Err(Error::Io { source, .. }) if is_bare_not_found(&source) => {
                delete(Purpose::SingleDeletes)
            }
            result => result,
        }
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
