//! Creates a WAL, appends to it, and rotates and purges its segments.
//!
//! ```text
//!  create   write the first segment in <wal>.tmp: [crc 0][metadata][snapshot at index 0]
//!           sync it, rename <wal>.tmp to <wal>, and sync the parent directory
//!  append   write the batch in one call; fdatasync if it has entries, or a new term or vote
//!  rotate   truncate the full segment after its last batch, and sync it
//!           write [crc][metadata][state] to the preallocated 0.tmp or 1.tmp, and sync it
//!           rename that file to the new segment's name, and sync the directory
//! ```
//!
//! If the WAL directory already exists, `create` keeps it, because it may be a mount point or a
//! link. `create` then writes the segment there under a temporary name, and renames the file.
//!
//! A batch that needs a sync is durable when `append` returns. After a write or sync fails, every
//! later append or flush returns that first error.
//!
//! A failed fsync can leave bytes in the page cache that are not on disk. To make them durable,
//! `wal::open` writes the last segment's records again, unchanged, and syncs the file.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::base::disk::{self, Handle, Lock, Open, Storage, parent_of, with_suffix};
use crate::pb::raftpb::HardState;
use crate::pb::write::Release;

use super::encode::{EncodeError, Encoder, FrameBatch, Rotation};
use super::payload::{Entry, Metadata, SnapshotRecord};
use super::prepare::{Preallocation, Preparer};
use super::segment::{SEGMENT_BYTES, SegmentName};

/// The permission bits of a segment.
pub(super) const MODE: u32 = 0o600;
const DIRECTORY_MODE: u32 = 0o700;

/// The number of ancestors of the WAL directory to make durable: `member` and the data directory.
pub(super) const SYNCED_ANCESTORS: usize = 2;

/// Options for writing a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Options {
    /// The etcd release whose encoding is used.
    pub release: Release,
    /// The strategy for preparing the next segment.
    pub ahead: Preallocation,
    /// The size of a full segment, which is also preallocated. etcd always uses 64,000,000.
    pub segment_bytes: u64,
}

impl Options {
    /// Returns options that match the given etcd release.
    pub fn new(release: Release) -> Self {
        Self { release, ahead: Preallocation::DEFAULT, segment_bytes: SEGMENT_BYTES }
    }
}

/// The reason that a log cannot be written.
#[derive(Debug, thiserror::Error)]
pub enum WriteError {
    #[error(transparent)]
    Disk(#[from] disk::Error),
    /// [`create`] found existing files that it would have destroyed.
    #[error("{}: contains {found}; a new WAL needs an empty directory", folder.display())]
    Exists { folder: PathBuf, found: String },
    /// The records are invalid. Nothing was written, and the writer is still usable.
    #[error(transparent)]
    Refused(#[from] EncodeError),
    /// This or an earlier write or sync failed. The writer is no longer usable.
    #[error("{}: WAL writes are disabled after a failure: {cause}", folder.display())]
    Stopped { folder: PathBuf, cause: Arc<disk::Error> },
}

/// The half of a [`Writer`] that does the I/O.
#[derive(Debug)]
pub(crate) struct Appender {
    storage: Arc<dyn Storage>,
    folder: PathBuf,
    /// The segments that this writer has locked. It appends to the last one.
    locked: Vec<(SegmentName, Arc<dyn Handle>)>,
    /// The offset of the next write in the last segment.
    offset: u64,
    /// Buffered frames that need no sync. They only advance the commit index.
    buffered: Vec<u8>,
    preparer: Preparer,
    failure: Option<Arc<disk::Error>>,
    last_timing: (Duration, Duration),
}

/// The maximum number of bytes that are buffered until the next synced batch.
const MAX_BUFFERED_BYTES: usize = 16 * 1024;

impl Appender {
    /// Creates an appender for locked segments. The last one must be all zeros after `offset`.
    pub(super) fn new(
        storage: Arc<dyn Storage>,
        folder: &Path,
        locked: Vec<(SegmentName, Arc<dyn Handle>)>,
        offset: u64,
        options: &Options,
    ) -> Result<Self, disk::Error> {
        let preparer = Preparer::new(&storage, folder, options.segment_bytes, options.ahead)?;
        let folder = folder.to_owned();
        let buffered = Vec::new();
        let failure = None;
        let last_timing = (Duration::ZERO, Duration::ZERO);
        Ok(Self { storage, folder, locked, offset, buffered, preparer, failure, last_timing })
    }

    /// Runs `write` unless an earlier write failed. A failure disables all later writes.
    fn attempt(
        &mut self,
        write: impl FnOnce(&mut Self) -> Result<(), disk::Error>,
    ) -> Result<(), WriteError> {
        if let Some(cause) = &self.failure {
            return Err(WriteError::Stopped { folder: self.folder.clone(), cause: cause.clone() });
        }
        write(self).map_err(|error| {
            let cause = Arc::new(error);
            self.failure = Some(cause.clone());
            WriteError::Stopped { folder: self.folder.clone(), cause }
        })
    }

    /// Returns the durations of the write and of the sync for the last batch that was written.
    pub(crate) fn took(&self) -> (Duration, Duration) {
        self.last_timing
    }

    /// Writes a batch. Batches must be passed in the order in which they were encoded.
    ///
    /// If the batch [needs a sync](FrameBatch::must_sync), it and all earlier batches are durable when
    /// this returns.
    pub(crate) fn append(&mut self, batch: &FrameBatch) -> Result<(), WriteError> {
        self.attempt(|log| {
            if !batch.must_sync() && log.buffered.len() + batch.bytes.len() <= MAX_BUFFERED_BYTES {
                log.buffered.extend_from_slice(&batch.bytes);
                return Ok(());
            }
            let started = Instant::now();
            log.write(&batch.bytes)?;
            let written = started.elapsed();
            match &batch.rotation {
                Some(rotation) => log.rotate(rotation)?,
                None if batch.sync => log.last().sync_data()?,
                None => {}
            }
            log.last_timing = (written, started.elapsed() - written);
            log.preparer.step(log.offset);
            Ok(())
        })
    }

    fn last(&self) -> &Arc<dyn Handle> {
        &self.locked.last().expect("a writer holds the segment it writes to").1
    }

    /// Writes the buffered frames, followed by `bytes`.
    fn write(&mut self, bytes: &[u8]) -> Result<(), disk::Error> {
        let joined;
        let mut frames = bytes;
        if !self.buffered.is_empty() {
            self.buffered.extend_from_slice(bytes);
            joined = std::mem::take(&mut self.buffered);
            frames = &joined;
        }
        self.last().write_at(frames, self.offset)?;
        self.offset += frames.len() as u64;
        Ok(())
    }

    /// Truncates and syncs the current segment, and starts the next one.
    fn rotate(&mut self, rotation: &Rotation) -> Result<(), disk::Error> {
        let full = self.last();
        full.set_length(self.offset)?;
        full.sync_all()?;
        let next = self.preparer.take()?;
        next.file.write_at(&rotation.header, 0)?;
        next.file.sync_data()?;
        let path = self.folder.join(rotation.name.to_string());
        self.storage.rename(&next.path, &path)?;
        self.storage.sync_dir(&self.folder)?;
        self.locked.push((rotation.name, next.file.named(&path)));
        self.offset = rotation.header.len() as u64;
        Ok(())
    }

    /// Writes and syncs the buffered frames. Call this before a clean shutdown.
    pub(crate) fn flush(&mut self) -> Result<(), WriteError> {
        self.attempt(|log| {
            log.write(&[])?;
            log.last().sync_data()
        })
    }

    /// Unlocks the segments that are not needed to restart from a snapshot at `index`, so that they
    /// can be purged. As in etcd, the last segment that starts before `index` stays locked, and so
    /// do all later segments.
    pub(crate) fn release(&mut self, index: u64) {
        let needed = self.locked.iter().rposition(|(name, _)| name.index < index);
        self.locked.drain(..needed.unwrap_or(0));
    }

    /// Removes the oldest segments until at most `keep` remain, and returns their paths. A `keep`
    /// of 0 removes none.
    ///
    /// As in etcd, locked segments count toward `keep`, and the purge stops at the first locked
    /// segment. Each removal is synced before the next, so that a crash cannot leave a gap.
    pub(crate) fn purge(&mut self, keep: usize) -> Result<Vec<PathBuf>, WriteError> {
        let mut removed = Vec::new();
        if keep == 0 {
            return Ok(removed);
        }
        let names = self.storage.list(&self.folder)?;
        let parse = |name: &disk::Name| SegmentName::parse(name.name.to_str()?);
        let segments: Vec<_> = names.iter().filter_map(|name| Some((parse(name)?, name))).collect();
        let surplus = segments.len().saturating_sub(keep);
        for (segment, name) in segments.into_iter().take(surplus) {
            if self.locked.iter().any(|(locked, _)| *locked == segment) {
                break;
            }
            let path = self.folder.join(&name.name);
            let file = self.storage.open(&path, Open::Write)?;
            if !file.try_lock(Lock::Segment)? {
                break;
            }
            self.storage.remove(&path)?;
            self.storage.sync_dir(&self.folder)?;
            removed.push(path);
        }
        Ok(removed)
    }
}

/// A log that is open for writing. A caller can split it to drive the encoder and
/// the appender separately.
#[derive(Debug)]
pub struct Writer {
    encoder: Encoder,
    appender: Appender,
    batch: FrameBatch,
}

impl Writer {
    pub(super) fn new(encoder: Encoder, appender: Appender) -> Self {
        Self { encoder, appender, batch: FrameBatch::new() }
    }

    /// Splits the writer into its encoder and its appender.
    pub(crate) fn split(self) -> (Encoder, Appender) {
        (self.encoder, self.appender)
    }

    /// Returns the encoder, which knows the last index and hard state.
    pub fn encoder(&self) -> &Encoder {
        &self.encoder
    }

    /// Appends entries, followed by the hard state if there is one.
    ///
    /// The entries, term and vote are durable when this returns. As in etcd, a change to only the
    /// commit index may stay buffered until the next write.
    pub fn append<'a>(
        &mut self,
        entries: impl IntoIterator<Item = Entry<'a>> + Clone,
        state: Option<HardState>,
    ) -> Result<(), WriteError> {
        self.encoder.encode(&mut self.batch, entries, state)?;
        self.appender.append(&self.batch)
    }

    /// Appends a snapshot record and syncs it. The snapshot's file must already be durable.
    pub fn append_snapshot(&mut self, snapshot: &SnapshotRecord) -> Result<(), WriteError> {
        self.encoder.encode_snapshot(&mut self.batch, snapshot)?;
        self.appender.append(&self.batch)
    }

    /// See [`Appender::release`].
    pub fn release(&mut self, index: u64) {
        self.appender.release(index);
    }

    /// See [`Appender::purge`].
    pub fn purge(&mut self, keep: usize) -> Result<Vec<PathBuf>, WriteError> {
        self.appender.purge(keep)
    }

    /// See [`Appender::flush`].
    pub fn flush(&mut self) -> Result<(), WriteError> {
        self.appender.flush()
    }
}

/// Returns the temporary path under which [`create`] builds a log.
pub(crate) fn temporary_path(folder: &Path) -> PathBuf {
    with_suffix(folder, ".tmp")
}

/// Creates an empty WAL atomically.
///
/// If `folder` exists, it may contain only `lost+found` and `*.tmp` files.
pub fn create(
    storage: &Arc<dyn Storage>,
    folder: &Path,
    metadata: Metadata,
    options: &Options,
) -> Result<Writer, WriteError> {
    // Fill an existing directory instead of replacing it, because it may be a mount point or a
    // link.
    let kind = storage.kind(folder)?;
    if kind == Some(false) {
        let source = std::io::ErrorKind::NotADirectory.into();
        return Err(disk::Error::Io { file: folder.to_owned(), source }.into());
    }
    let in_place = kind.is_some();
    let temporary = temporary_path(folder);
    if in_place {
        remove_leftovers(&**storage, folder)?;
    } else {
        storage.create_dir_all(parent_of(folder), DIRECTORY_MODE)?;
        storage.remove_all(&temporary)?;
        storage.create_dir(&temporary, DIRECTORY_MODE)?;
    }

    let mut encoder = Encoder::new(options.release, options.segment_bytes, metadata.encode());
    let mut bytes = Vec::new();
    let mut snapshot_batch = FrameBatch::new();
    encoder.encode_header(&mut bytes);
    encoder.encode_snapshot(&mut snapshot_batch, &SnapshotRecord::default())?;
    bytes.extend_from_slice(snapshot_batch.bytes());
    encoder.offset = bytes.len() as u64;

    let name = encoder.segment;
    let segment = folder.join(name.to_string());
    let path = if in_place { temporary_path(&segment) } else { temporary.join(name.to_string()) };
    let file = storage.open(&path, Open::New(MODE))?;
    if !file.try_lock(Lock::Segment)? {
        return Err(disk::Error::Locked { file: path }.into());
    }
    file.allocate(options.segment_bytes)?;
    file.write_at(&bytes, 0)?;
    file.sync_all()?;
    if in_place {
        storage.rename(&path, &segment)?;
        storage.sync_dir(folder)?;
    } else {
        storage.sync_dir(&temporary)?;
        storage.rename(&temporary, folder)?;
    }
    storage.sync_above(folder, SYNCED_ANCESTORS)?;
    let locked = vec![(name, file.named(&segment))];
    let appender = Appender::new(storage.clone(), folder, locked, encoder.offset, options)?;
    Ok(Writer::new(encoder, appender))
}

/// Removes the `*.tmp` files of an interrupted `create`. Fails if the directory has other content.
fn remove_leftovers(storage: &dyn Storage, folder: &Path) -> Result<(), WriteError> {
    let mut entries = storage.list(folder)?;
    entries.retain(|entry| entry.name != "lost+found");
    for entry in &entries {
        let found = entry.name.to_string_lossy();
        if entry.is_dir || !found.ends_with(".tmp") {
            return Err(WriteError::Exists { folder: folder.to_owned(), found: found.into() });
        }
    }
    Ok(entries.iter().try_for_each(|entry| storage.remove(&folder.join(&entry.name)))?)
}
