//! Computes `snapshot status`: the checksum, revision, keys, size and version.

use std::hash::RandomState;
use std::path::PathBuf;

use super::history::{HistoryError, KeyBucket, read_meta};
use super::key_count::{add_leaf, count_keys};
use super::leaves::BucketLeaves;
use crate::base::os::parallel;
use crate::format::bolt::check::{Finding, Problem, check_and_scan};
use crate::format::mvcc::Checksum;
use crate::format::schema::Bucket;
use crate::inspect::{Database, OpenError};

/// A summary of a database, as `snapshot status` prints it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    /// CRC-32C of every bucket's name, keys and values.
    pub hash: u32,
    /// Main revision of the last row of bucket `key`; 0 if there is none.
    pub revision: i64,
    /// The number of live keys. etcdutl 3.5 and earlier report the row count of all buckets here.
    pub total_key: u64,
    /// Whether `total_key` includes the empty key that `--bump-revision` adds.
    pub unnamed: bool,
    /// The size in bytes, up to the high-water mark.
    pub total_size: u64,
    /// The storage version in the `meta` bucket. It is empty for a database older than etcd 3.6.
    pub version: String,
}

/// An error from [`status`].
#[derive(Debug, thiserror::Error)]
pub enum StatusError {
    #[error(transparent)]
    History(#[from] HistoryError),
    #[error("{}: {} findings: {}", file.display(), findings.len(), findings[0])]
    Damaged { file: PathBuf, findings: Vec<Finding> },
    /// The root bucket contains a key that is not a bucket.
    #[error("{}: expected only buckets at the top level, found the key \"{}\"", file.display(), key.escape_ascii())]
    NilBucket { file: PathBuf, key: Vec<u8> },
}

impl From<crate::format::bolt::Error> for StatusError {
    fn from(error: crate::format::bolt::Error) -> Self {
        Self::History(error.into())
    }
}

impl From<OpenError> for StatusError {
    fn from(error: OpenError) -> Self {
        Self::History(error.into())
    }
}

/// Checks the structure of a database and returns its summary.
///
/// # Errors
/// Fails if the structure is damaged or a row of the `key` bucket cannot be decoded.
pub fn status(database: &Database<'_>) -> Result<Status, StatusError> {
    Ok(summarize(database, |_| true)?.0)
}

/// Like [`status`], and also returns the number of bytes in pages that are not free.
///
/// It accepts one invalid meta page, as a server does.
pub(crate) fn status_with_usage(database: &Database<'_>) -> Result<(Status, u64), StatusError> {
    summarize(database, |finding| !matches!(finding.wrong, Problem::Meta { .. }))
}

fn summarize(
    database: &Database<'_>,
    is_fatal: fn(&Finding) -> bool,
) -> Result<(Status, u64), StatusError> {
    let image = database.reader().image();
    let tx = database.tx();
    let seed = RandomState::new();
    let key_bucket = Bucket::Key.name().as_bytes();
    let (mut report, chunks) =
        check_and_scan(image, key_bucket, &|chunk, page| add_leaf(chunk, &tx, page, &seed))
            .map_err(OpenError::from)?;
    report.findings.retain(is_fatal);
    if !report.findings.is_empty() {
        let file = image.path().to_owned();
        return Err(StatusError::Damaged { file, findings: report.findings });
    }
    let (meta, _) = read_meta(&tx)?;
    let version = match meta.storage_version {
        Some(Ok(version)) => version.to_string(),
        _ => String::new(),
    };
    let mut buckets = Vec::new();
    let mut root = tx.root().cursor();
    root.first()?;
    while let Some(entry) = root.entry()? {
        let name = entry.key.to_vec();
        let Some(bucket) = root.bucket()? else {
            let file = tx.reader().image().path().to_owned();
            return Err(StatusError::NilBucket { file, key: name });
        };
        buckets.push((name, bucket));
        root.forward()?;
    }
    let history = KeyBucket::open(tx)?;
    let keys =
        count_keys(chunks.unwrap_or_default()).map_err(|error| history.first_fault(error))?;
    let mut sum = Checksum::default();
    for (name, bucket) in &buckets {
        sum.bytes(name);
        if name == key_bucket {
            sum = sum.then(keys.checksum);
        } else {
            let leaves = BucketLeaves::of(bucket)?;
            let parts = parallel::in_ranges(leaves.len(), |range| leaves.sum(range))?;
            sum = parts.into_iter().fold(sum, Checksum::then);
        }
    }
    let page_size = u64::from(tx.reader().page_size());
    let status = Status {
        hash: sum.value(),
        revision: history.last().unwrap_or(0),
        total_key: keys.live,
        unnamed: keys.has_empty_key,
        total_size: tx.meta().hwm.0.saturating_mul(page_size),
        version,
    };
    Ok((status, report.in_use.saturating_mul(page_size)))
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::inspect::aged_image::AgedImage;

    #[test]
    fn scattered_leaves_are_read_in_file_order() {
        let image = AgedImage::new(|_| {});
        let status = status(&Database::of(&image).unwrap()).unwrap();
        image.assert_read_in_file_order();
        let rows = image.rows.iter().flat_map(|(row, kv)| [row.clone(), kv.encode_to_vec()]);
        let hashed = [b"key".to_vec(), rows.flatten().collect(), b"meta".to_vec()].concat();
        assert_eq!(status.hash, crc32c::crc32c(&hashed));
        assert_eq!(status.total_key, image.live.len() as u64);
    }
}
