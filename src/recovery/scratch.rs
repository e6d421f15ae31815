//! Temporary files and stores for WAL replay. They have no name, so nothing is left behind.

use std::path::Path;
use std::sync::Arc;

use super::Error;
use super::buckets::{AUTH, Buckets};
use super::log::WalIndex;
use super::rows::{Row, RowSource, SPILL, Status, Table};
use crate::base::disk::{Handle, OnDisk, Open, Storage, Unsynced, Window};
use crate::base::os::temporary_path::TemporaryPath;
use crate::format::bolt::{self, BulkBuilder, Db};
use crate::format::mvcc::{KeyValue, Revision};
use crate::format::schema::Bucket;
use crate::format::wal::Entry;
use crate::store::auth::AuthChange;
use crate::store::{self, Replayer};

const PAGE_SIZE: u32 = 4096;
const SPILL_BUFFER_BYTES: usize = 1 << 20;

/// Creates a private file in `directory` that ignores fsync. Dropping the path unlinks it.
pub(super) fn temporary_file(directory: &Path) -> Result<(Arc<dyn Handle>, TemporaryPath), Error> {
    let mut builder = tempfile::Builder::new();
    builder.prefix("ekutl-").suffix(".part");
    let created = TemporaryPath::create(|| Ok(builder.tempfile_in(directory)?.keep()?));
    let failed = |source: std::io::Error| Error::Output {
        path: directory.to_owned(),
        source: source.kind().into(),
    };
    let (_, path) = created.map_err(failed)?;
    Ok((Unsynced(OnDisk::default()).open(&path, Open::Write)?, path))
}

/// Creates a nameless file for a small store. It is in memory if `directory` is not writable.
fn store_file(directory: &Path) -> Result<Arc<dyn Handle>, Error> {
    match temporary_file(directory) {
        Err(Error::Output { path, source }) => memory_file().ok_or(Error::Scratch { path, source }),
        result => result.map(|(file, _)| file),
    }
}

#[cfg(target_os = "linux")]
fn memory_file() -> Option<Arc<dyn Handle>> {
    use std::os::fd::AsRawFd;

    let memory = rustix::fs::memfd_create("ekutl", rustix::fs::MemfdFlags::CLOEXEC).ok()?;
    let path = format!("/proc/self/fd/{}", memory.as_raw_fd());
    Unsynced(OnDisk::default()).open(Path::new(&path), Open::Write).ok()
}

#[cfg(not(target_os = "linux"))]
fn memory_file() -> Option<Arc<dyn Handle>> {
    None
}

/// Writes a database to an empty file. `keys` writes the rows of bucket `key`.
pub(super) fn write_database(
    file: &Arc<dyn Handle>,
    buckets: &Buckets,
    mut keys: impl FnMut(&mut BulkBuilder) -> Result<(), Error>,
) -> Result<(), Error> {
    let mut bulk = BulkBuilder::new(Arc::clone(file), PAGE_SIZE);
    for bucket in Bucket::ALL {
        bulk.bucket(bucket.name().as_bytes(), 0)?;
        if bucket == Bucket::Key {
            keys(&mut bulk)?;
        }
        for (key, value) in buckets.get(bucket) {
            bulk.put(key, value)?;
        }
    }
    // An even transaction ID puts the newer meta on page 0, as in a saved snapshot.
    bulk.finish(2)?;
    Ok(())
}

pub(super) fn write_row(bulk: &mut BulkBuilder, table: &Table<'_>, row: &Row) -> Result<(), Error> {
    let mut key = [b't'; Revision::LENGTH + 1];
    key[..Revision::LENGTH].copy_from_slice(&row.revision().encode());
    let key = if row.tombstone { &key[..] } else { &key[..Revision::LENGTH] };
    Ok(bulk.put(key, &table.bytes(row)?)?)
}

/// A store without keys, which applies auth, alarm and lease entries as a server does.
pub(super) struct ScratchStore {
    pub(super) replayer: Replayer,
    buckets: Buckets,
    /// Auth is enabled, but was turned off for this replay.
    auth_suspended: bool,
}

impl ScratchStore {
    /// If the auth data is damaged, every request counts as permitted, which is the best guess.
    pub(super) fn new(directory: &Path, mut buckets: Buckets) -> Result<Self, Error> {
        let auth_suspended = buckets.auth_enabled() && buckets.auth_is_damaged();
        if auth_suspended {
            buckets.set_auth_enabled(false);
        }
        let file = store_file(directory)?;
        write_database(&file, &buckets, |_| Ok(()))?;
        let path = file.path().to_owned();
        let options = bolt::Options::default();
        let loaded = store::load(Db::of_handle(file, &options)?, options)?;
        Ok(Self { replayer: Replayer::new(loaded, path)?, buckets, auth_suspended })
    }

    pub(super) fn apply(&mut self, entry: &Entry<'_>) -> Result<(), Error> {
        self.replayer
            .apply(entry)
            .map_err(|error| Error::Replay { index: entry.index, source: Box::new(error) })
    }

    /// Returns the buckets as the applied entries left them.
    pub(super) fn finish(mut self) -> Result<Buckets, Error> {
        self.replayer.commit()?;
        let writer = &self.replayer.loaded.writer;
        let view = writer.shared().view();
        for bucket in AUTH.into_iter().chain([Bucket::Lease, Bucket::Alarm]) {
            self.buckets.get_mut(bucket).clear();
            store::each_in_bucket(view.base().tx(), bucket, |key, value| {
                self.buckets.set(bucket, key, value);
                Ok(())
            })?;
        }
        if self.auth_suspended {
            self.buckets.set_auth_enabled(true);
        }
        Ok(self.buckets)
    }
}

/// Applies only the auth and lease entries after index `applied`, which need no keys.
pub(super) fn replay_without_keys(
    directory: &Path,
    buckets: Buckets,
    log: &WalIndex,
    applied: u64,
) -> Result<Buckets, Error> {
    let mut store = ScratchStore::new(directory, buckets)?;
    log.each_entry(applied + 1..=u64::MAX, |entry| {
        let relevant = entry.request().is_some_and(|request| {
            AuthChange::is_in(&request)
                || request.lease_grant.is_some()
                || request.lease_revoke.is_some()
        });
        if relevant { store.apply(entry) } else { Ok(()) }
    })?;
    store.finish()
}

/// A temporary file for rows that the database does not hold.
pub(super) struct Spill {
    file: Arc<dyn Handle>,
    written: u64,
    buffer: Vec<u8>,
}

impl Spill {
    pub(super) fn new(directory: &Path) -> Result<Self, Error> {
        let (file, _) = temporary_file(directory)?;
        Ok(Self { file, written: 0, buffer: Vec::new() })
    }

    /// Stores a row. A `kv` with version 0 is a tombstone.
    pub(super) fn push(
        &mut self,
        (main, sub): (i64, u32),
        kv: &KeyValue<'_>,
        source: RowSource,
    ) -> Result<Row, Error> {
        let start = self.buffer.len();
        kv.encode(&mut self.buffer);
        let offset = self.written + start as u64;
        let length = (self.buffer.len() - start) as u32;
        if self.buffer.len() >= SPILL_BUFFER_BYTES {
            self.flush()?;
        }
        let status = if source == RowSource::Wal { Status::Confirmed } else { Status::Unconfirmed };
        let tombstone = kv.version == 0;
        Ok(Row { main, sub, tombstone, source, status, trees: 0, file: SPILL, offset, length })
    }

    fn flush(&mut self) -> Result<(), Error> {
        self.file.write_at(&self.buffer, self.written)?;
        self.written += self.buffer.len() as u64;
        self.buffer.clear();
        Ok(())
    }

    pub(super) fn finish(mut self) -> Result<Arc<dyn Window>, Error> {
        self.flush()?;
        Ok(self.file.window(self.written)?)
    }
}
