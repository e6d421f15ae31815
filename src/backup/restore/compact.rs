//! Removes the history from a restored database, or estimates how much space it takes.

use std::collections::{BTreeMap, HashMap};
use std::hash::BuildHasher;
use std::sync::Arc;

use foldhash::fast::RandomState;

use super::database::each_entry;
use crate::backup::Error;
use crate::base::disk::Handle;
use crate::format::bolt::{self, BulkBuilder, Reader};
use crate::format::mvcc::{KeyValue, Revision};
use crate::format::schema::{Bucket, keys};

/// The bytes that a row needs besides its value: its key, and its element in the page.
const ROW_OVERHEAD: u64 = Revision::LENGTH as u64 + 16;

/// Copies `source` to `out` as a compaction at `revision`, which is its last one, would leave it.
pub(super) fn write(
    source: &Reader<'_>,
    revision: i64,
    out: &Arc<dyn Handle>,
) -> Result<(), Error> {
    let mut bulk = BulkBuilder::new(out.clone(), source.page_size());
    for (name, bucket) in &source.tx().buckets()? {
        bulk.bucket(name, bucket.sequence())?;
        match Bucket::named(name) {
            Some(Bucket::Key) => write_current_rows(bucket, &mut bulk)?,
            Some(Bucket::Meta) => write_meta(bucket, revision, &mut bulk)?,
            _ => each_entry(bucket, &mut |key, value| Ok(bulk.put(key, value)?))?,
        }
    }
    bulk.finish(2)?;
    Ok(())
}

fn write_current_rows(rows: &bolt::Bucket<'_>, bulk: &mut BulkBuilder) -> Result<(), Error> {
    let mut current = HashMap::<Vec<u8>, u64, RandomState>::default();
    let mut count = 0;
    each_entry(rows, &mut |_, value| {
        let row = KeyValue::decode(value)?;
        count += 1;
        if row.version == 0 {
            current.remove(row.key);
        } else {
            current.insert(row.key.to_vec(), count);
        }
        Ok(())
    })?;
    // The last row stays even if it is a deletion, because etcdutl reads the revision from it.
    let mut kept = Vec::from_iter(current.into_values().chain([count]));
    kept.sort_unstable();
    let mut position = 0;
    each_entry(rows, &mut |key, value| {
        position += 1;
        if kept.binary_search(&position).is_ok() {
            bulk.put(key, value)?;
        }
        Ok(())
    })
}

fn write_meta(meta: &bolt::Bucket<'_>, revision: i64, bulk: &mut BulkBuilder) -> Result<(), Error> {
    let mut entries = BTreeMap::new();
    each_entry(meta, &mut |key, value| {
        entries.insert(key.to_vec(), value.to_vec());
        Ok(())
    })?;
    for key in [keys::FINISHED_COMPACT, keys::SCHEDULED_COMPACT] {
        entries.insert(key.to_vec(), Revision::new(revision, 0).encode().to_vec());
    }
    entries.iter().try_for_each(|(key, value)| Ok(bulk.put(key, value)?))
}

/// Estimates the size of a database after [`write`], from its rows in order.
#[derive(Default)]
pub(super) struct Estimate {
    /// The size of each existing key's row, by the key's hash.
    current: HashMap<u64, u64, RandomState>,
    total: u64,
}

impl Estimate {
    pub(super) fn add(&mut self, row: &KeyValue<'_>, encoded_length: usize) {
        let size = encoded_length as u64 + ROW_OVERHEAD;
        let key = self.current.hasher().hash_one(row.key);
        self.total += size;
        if row.version == 0 {
            self.current.remove(&key);
        } else {
            self.current.insert(key, size);
        }
    }

    /// Scales the size of the file with all rows.
    pub(super) fn compacted(&self, file_bytes: u64) -> u64 {
        let current: u64 = self.current.values().sum();
        let scaled = (u128::from(file_bytes) * u128::from(current)).checked_div(self.total.into());
        scaled.and_then(|bytes| bytes.try_into().ok()).unwrap_or(file_bytes)
    }
}
