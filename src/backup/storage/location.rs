//! Turns a path or a URL into a store.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::Path;
use std::sync::{Arc, LazyLock};

use regex::Regex;

use super::directory::Directory;
#[cfg(feature = "s3")]
use super::s3::open as open_s3;
use super::store::{BackupStore, Download};
use crate::backup::Error;
use crate::base::diagnostic::Diagnostic;

/// The environment variables that are set and not empty. They include credentials.
pub(crate) type StorageEnvironment = BTreeMap<String, String>;

fn split_url(location: &Path) -> Option<(&str, &str)> {
    let (scheme, rest) = location.to_str()?.split_once("://")?;
    let is_scheme = !scheme.is_empty() && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric());
    is_scheme.then_some((scheme, rest))
}

pub(crate) fn is_url(location: &Path) -> bool {
    split_url(location).is_some()
}

/// Fails for a path that would create a local entry with a name such as `user@host:` or `s3:`.
pub(crate) fn reject_remote_path(location: &Path) -> Result<(), Error> {
    // A digit after the colon is a time, as in `etcd@10:30`.
    static REMOTE: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"^(.+:~?$|(s3|.+@[^:]+):\D)").expect("the pattern is valid"));
    let first = Path::new(location.iter().next().unwrap_or_default());
    if is_url(location) || !REMOTE.is_match(&first.to_string_lossy()) || first.exists() {
        return Ok(());
    }
    // The message omits the location, which may contain a password.
    Err(Error::invalid(
        Diagnostic::new("a location of the form HOST:PATH or SCHEME:/PATH is not supported").hint(
            "use a local path or s3://BUCKET/PATH; for a local name with a colon, put ./ first",
        ),
    ))
}

/// Opens a location without accessing it.
pub(crate) fn open(
    location: &Path,
    environment: &StorageEnvironment,
) -> Result<Arc<dyn BackupStore>, Error> {
    let Some((scheme, rest)) = split_url(location) else {
        reject_remote_path(location)?;
        return Ok(Arc::new(Directory(location.to_owned())));
    };
    if scheme != "s3" {
        return Err(Error::invalid(
            Diagnostic::new(format!("{scheme}:// URLs are not supported")).hint(
                "use a local path or s3://BUCKET/PATH; \
             AWS_ENDPOINT_URL selects an S3-compatible service",
            ),
        ));
    }
    let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
    if bucket.is_empty() || !bucket.bytes().all(is_allowed) || prefix.contains('?') {
        // The message omits the URL, which may contain a secret.
        return Err(Error::invalid(
            Diagnostic::new("expected a URL of the form s3://BUCKET/PATH").hint(
                "put other settings in \
             AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_ENDPOINT_URL",
            ),
        ));
    }
    open_s3(bucket, prefix.trim_matches('/'), environment)
}

#[cfg(not(feature = "s3"))]
fn open_s3(_: &str, _: &str, _: &StorageEnvironment) -> Result<Arc<dyn BackupStore>, Error> {
    Err(Error::invalid(
        Diagnostic::new("this build does not support s3:// URLs")
            .hint("build etcdkit with the feature `s3`"),
    ))
}

/// The single object that a URL names.
pub(crate) struct RemoteFile(Arc<dyn BackupStore>);

impl RemoteFile {
    /// Returns `None` if the URL names a bucket or ends with a slash.
    pub(crate) fn new(url: &Path, environment: &StorageEnvironment) -> Result<Option<Self>, Error> {
        let Some((_, rest)) = split_url(url) else { return Ok(None) };
        if !rest.contains('/') || rest.ends_with('/') {
            return Ok(None);
        }
        Ok(Some(Self(open(url, environment)?)))
    }

    pub(crate) fn download(&self) -> Result<Option<Download>, Error> {
        self.0.open("")
    }

    /// Replaces the object, unless the upload fails.
    pub(crate) fn upload(&self, content: &mut dyn Read) -> Result<u64, Error> {
        self.0.write("", content)
    }
}
