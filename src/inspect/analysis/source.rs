//! Implements [`KeySource`] for a database file, so that queries can run without a server.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::sync::OnceLock;

use super::select::{find_deleted, scan_live};
use super::{RowId, StoredRevisions};
use crate::base::os::parallel;
use crate::format::schema::{Bucket, Row};
use crate::inspect::HistoryError;
use crate::keys::analysis::{
    Deletions, Fetch, KeyDeletion, KeyHistory, KeyList, KeySelector, KeySource, Level, OnProgress,
    PastValue, Predicate, SourceError, SourceStream,
};
use crate::pb::mvccpb::KeyValue;

/// How many rows are tested against a predicate in one parallel batch. Progress is reported between
/// batches.
const MATCH_BATCH: usize = 1 << 15;

impl From<HistoryError> for SourceError {
    fn from(error: HistoryError) -> Self {
        Self::Read(Box::new(error))
    }
}

/// A database file at one revision. Each query scans the file once and loads values on demand.
#[derive(Debug)]
pub(crate) struct FileSource<'r> {
    pub(crate) rows: &'r StoredRevisions<'r>,
    revision: i64,
    lease_ttls: OnceLock<HashMap<i64, i64>>,
}

impl<'r> FileSource<'r> {
    /// Creates a source that reads at `revision`, or at the current revision for 0.
    pub(crate) fn new(rows: &'r StoredRevisions<'r>, revision: i64) -> Result<Self, HistoryError> {
        Ok(Self { rows, revision: rows.resolve(revision)?, lease_ttls: OnceLock::new() })
    }

    /// Empties `batch`, and adds the rows that the predicate accepts to `keys`.
    fn keep_matching(
        &self,
        batch: &mut Vec<RowId>,
        accepts: Predicate<'_>,
        keys: &mut KeyList<RowId>,
    ) -> Result<(), HistoryError> {
        let verdicts = parallel::in_ranges(batch.len(), |range| {
            let test = |id: &RowId| {
                self.rows.read(*id, |row| {
                    accepts(row.kv.key, row.kv.value, row.bucket_key.revision.main)
                })
            };
            batch[range].iter().map(test).collect::<Result<Vec<_>, _>>()
        })?;
        let mut accepted = batch.drain(..).zip(verdicts.concat()).filter(|(_, accepted)| *accepted);
        accepted.try_for_each(|(id, _)| self.rows.read(id, |row| keys.push(row.kv.key, id)))
    }
}

/// The subdirectories in which a scan of one level has found a live key. It skips their other rows.
struct ListedDirectories<'a> {
    level: Option<Level<'a>>,
    names: RefCell<HashSet<Vec<u8>>>,
}

impl<'a> ListedDirectories<'a> {
    fn new(fetch: Fetch<'a>) -> Self {
        let level = if let Fetch::Level(level) = fetch { Some(level) } else { None };
        Self { level, names: RefCell::default() }
    }

    fn contain(&self, key: &[u8]) -> bool {
        let names = self.names.borrow();
        !names.is_empty() && self.subdirectory(key).is_some_and(|name| names.contains(name))
    }

    fn add(&self, key: &[u8]) {
        if let Some(name) = self.subdirectory(key) {
            self.names.borrow_mut().insert(name.to_vec());
        }
    }

    fn subdirectory<'k>(&self, key: &'k [u8]) -> Option<&'k [u8]> {
        self.level?.subdirectory(key)
    }
}

impl KeySource for FileSource<'_> {
    fn revision(&self) -> i64 {
        self.revision
    }

    fn scan<'a>(
        &'a self,
        selector: &'a KeySelector,
        fetch: Fetch<'a>,
        progress: OnProgress<'a>,
    ) -> Result<SourceStream<'a, KeyValue>, SourceError> {
        let mut keys = KeyList::default();
        let mut batch = Vec::new();
        let first_half = |done, total| progress(done, 2 * total);
        let listed = ListedDirectories::new(fetch);
        scan_live(
            self.rows,
            |key| !listed.contain(key) && selector.contains(key),
            self.revision,
            &first_half,
            |row| {
                let Fetch::Matching(accepts) = fetch else {
                    listed.add(row.kv.key);
                    keys.push(row.kv.key, RowId::of(row));
                    return Ok(());
                };
                batch.push(RowId::of(row));
                if batch.len() == MATCH_BATCH {
                    self.keep_matching(&mut batch, accepts, &mut keys)?;
                }
                Ok(())
            },
        )?;
        if let Fetch::Matching(accepts) = fetch {
            self.keep_matching(&mut batch, accepts, &mut keys)?;
        }
        let ids = keys.into_sorted_values();
        let total = ids.len() as u64;
        Ok(Box::new(ids.into_iter().zip(total..).map(move |(id, done)| {
            progress(done, 2 * total);
            Ok(if fetch.is_keys_only() {
                self.rows.pair_without_value(id)?
            } else {
                self.rows.pair(id)?
            })
        })))
    }

    fn changes(
        &self,
        selector: &KeySelector,
        progress: OnProgress<'_>,
    ) -> Result<KeyHistory<'_>, SourceError> {
        let mut found = KeyList::default();
        self.rows.scan(progress, |row| {
            let key = row.kv.key;
            if row.bucket_key.revision.main <= self.revision
                && !key.is_empty()
                && selector.contains(key)
            {
                found.push(key, RowId::of(row));
            }
            Ok(())
        })?;
        let ids = found.into_sorted_values();
        Ok(KeyHistory {
            compact_revision: self.rows.compact_revision(),
            len: ids.len(),
            event: Box::new(move |index| Ok(self.rows.event(ids[index])?)),
        })
    }

    fn deleted<'a>(
        &'a self,
        selector: &'a KeySelector,
        progress: OnProgress<'a>,
    ) -> Result<Deletions<'a>, SourceError> {
        let mut earlier = HashMap::<RowId, Vec<RowId>>::new();
        let keep = |last, id| earlier.entry(last).or_default().push(id);
        let found =
            find_deleted(self.rows, |key| selector.contains(key), self.revision, progress, keep)?;
        let load = move |id| Ok::<_, SourceError>(PastValue::stored(self.rows.pair(id)?));
        let keys = found.keys.into_iter().map(move |key| {
            let earlier = earlier.remove(&key.last_value).unwrap_or_default();
            Ok(KeyDeletion {
                last: load(key.last_value)?,
                deleted_revision: key.deleted_revision,
                earlier: Box::new(earlier.into_iter().map(load)),
            })
        });
        Ok(Deletions { keys: Box::new(keys), compacted: found.compacted })
    }

    fn lease_ttl(&self, id: i64) -> Result<Option<i64>, SourceError> {
        let mut ttls = HashMap::new();
        if self.lease_ttls.get().is_none() {
            self.rows.scan_bucket(Bucket::Lease, |row| {
                if let Row::Lease(lease) = row {
                    ttls.insert(lease.id, lease.ttl);
                }
            })?;
        }
        Ok(self.lease_ttls.get_or_init(|| ttls).get(&id).copied())
    }
}
