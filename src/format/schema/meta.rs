//! The `meta` bucket, and detection of a database's storage version.
//!
//! ```text
//!  key                   value                          written by
//!  consistent_index      u64 big-endian, raft index     all releases; 3.4 updates it lazily
//!  term                  u64 big-endian, raft term      3.5 and later
//!  confState             JSON, raft's ConfState         3.5 and later
//!  scheduledCompactRev   a revision, 17 bytes           all releases, before a compaction starts
//!  finishedCompactRev    a revision, 17 bytes           all releases, when the compaction ends
//!  storageVersion        text, "3.6.0"                  3.6 and later
//! ```

use super::{Bucket, ConfState, Row, Undecodable, Version, decode, keys};
use crate::format::mvcc::{Bounds, RowKey};

/// The contents of the `meta` bucket. A field is `None` if its key is absent.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Meta {
    /// The index of the last raft entry that the database reflects.
    pub consistent_index: Option<u64>,
    /// The raft term of the entry at the consistent index.
    pub term: Option<u64>,
    pub conf_state: Option<ConfState>,
    pub scheduled_compact: Option<RowKey>,
    pub finished_compact: Option<RowKey>,
    /// The stored version, or the raw text if it is not a valid version.
    pub storage_version: Option<Result<Version, String>>,
}

/// The etcd version whose format a database uses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StorageVersion {
    /// The version that etcd 3.6 and later store explicitly.
    Stored(Version),
    /// The database has a term but no stored version, so it uses the format of etcd 3.5.
    V3_5,
    /// The database has no version and no term. It is from etcd 3.4, or no entry was applied yet.
    Unmarked,
}

impl Meta {
    /// Records a row of the `meta` bucket. Ignores unknown keys.
    ///
    /// # Errors
    /// Fails if the value is malformed. The caller can continue with the remaining rows.
    pub fn take(&mut self, key: &[u8], value: &[u8]) -> Result<(), Undecodable> {
        let row = decode(Bucket::Meta.name().as_bytes(), key, value).inspect_err(|_| {
            if key == keys::STORAGE_VERSION {
                let text = String::from_utf8_lossy(value).into_owned();
                self.storage_version = Some(Err(text));
            }
        })?;
        match row {
            Row::ConsistentIndex(index) => self.consistent_index = Some(index),
            Row::Term(term) => self.term = Some(term),
            Row::ConfState(state) => self.conf_state = Some(state),
            Row::ScheduledCompact(row) => self.scheduled_compact = Some(row),
            Row::FinishedCompact(row) => self.finished_compact = Some(row),
            Row::StorageVersion(version) => self.storage_version = Some(Ok(version)),
            _ => {}
        }
        Ok(())
    }

    /// Detects the storage version as etcd 3.6 and 3.7 do.
    ///
    /// etcd reports [`StorageVersion::Unmarked`] as "missing term information".
    pub fn version(&self) -> StorageVersion {
        match (&self.storage_version, self.consistent_index, self.term) {
            (Some(Ok(version)), _, _) => StorageVersion::Stored(version.clone()),
            // etcd reads the term only if there is also a consistent index.
            (_, Some(_), Some(term)) if term > 0 => StorageVersion::V3_5,
            _ => StorageVersion::Unmarked,
        }
    }

    /// Returns the range of revisions that the database can serve.
    ///
    /// `last` is the main revision of the last row in the `key` bucket.
    pub fn bounds(&self, last: Option<i64>) -> Bounds {
        let main = |mark: Option<RowKey>| mark.map(|row| row.revision.main);
        Bounds::new(main(self.finished_compact), main(self.scheduled_compact), last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_detection_matches_etcd() {
        let mut meta = Meta::default();
        assert_eq!(meta.version(), StorageVersion::Unmarked);
        meta.take(b"term", &2u64.to_be_bytes()).unwrap();
        assert_eq!(meta.version(), StorageVersion::Unmarked);
        meta.take(b"consistent_index", &9u64.to_be_bytes()).unwrap();
        assert_eq!(meta.version(), StorageVersion::V3_5);
        meta.take(b"storageVersion", b"three").unwrap_err();
        assert_eq!(meta.storage_version, Some(Err("three".into())));
        assert_eq!(meta.version(), StorageVersion::V3_5);
        meta.take(b"storageVersion", b"3.7.0").unwrap();
        assert_eq!(meta.version(), StorageVersion::Stored(Version::new(3, 7, 0)));
    }
}
