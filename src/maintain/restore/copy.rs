//! Copies the source database of a restore, and verifies its SHA-256 during the copy.

use std::path::Path;
use std::sync::{Arc, mpsc};
use std::thread;

use super::{RestoreError, RestoreSource};
use crate::base::disk::{self, Handle, Image, Lock, Open, Storage};
use crate::format::bolt::{Reader, trailer};

/// The number of bytes to copy at a time. The hashing thread is notified after each chunk.
const COPY_CHUNK: u64 = 4 << 20;

/// The maximum number of unused bytes to copy after the last page. etcd grows its file 16 MiB at a
/// time, so a normal database has fewer unused bytes than this.
const MAX_UNUSED: u64 = 32 << 20;

pub(super) enum CopySource<'a> {
    File(SnapshotFile),
    Image(&'a dyn Image),
}

impl<'a> CopySource<'a> {
    pub(super) fn open(
        storage: &dyn Storage,
        source: RestoreSource<'a>,
    ) -> Result<Self, RestoreError> {
        Ok(match source {
            RestoreSource::Snapshot(path) => Self::File(SnapshotFile::open(storage, path, false)?),
            RestoreSource::Unverified(path) | RestoreSource::Checked(path, _) => {
                Self::File(SnapshotFile::open(storage, path, true)?)
            }
            RestoreSource::Image(image) => Self::Image(image),
        })
    }

    /// Copies the database to an empty file and syncs it.
    pub(super) fn copy_to(&self, target: &dyn Handle) -> Result<(), RestoreError> {
        let image = match self {
            Self::File(file) => return file.copy_to(target),
            Self::Image(image) => *image,
        };
        let end = useful_length(image)?;
        for offset in (0..end).step_by(COPY_CHUNK as usize) {
            let length = COPY_CHUNK.min(end - offset);
            let bytes = image.bytes(offset, length as usize).map_err(RestoreError::Source)?;
            target.write_at(&bytes, offset)?;
        }
        Ok(target.sync_data()?)
    }
}

/// Returns how many bytes of a database to copy. Fails if the file is not a database.
fn useful_length(image: &dyn Image) -> Result<u64, RestoreError> {
    let reader = Reader::open(image)?;
    Ok(reader.offset(reader.tx().meta().hwm).saturating_add(MAX_UNUSED).min(image.len()))
}

#[derive(Debug)]
pub(super) struct SnapshotFile {
    /// Holds a shared lock, which keeps servers from writing to the snapshot.
    file: Arc<dyn Handle>,
    /// The offset at which copying stops.
    end: u64,
    /// Whether to verify the SHA-256 that is stored at `end`.
    verify_hash: bool,
}

impl SnapshotFile {
    /// Opens and locks the snapshot, and checks that its length is plausible.
    pub(super) fn open(
        storage: &dyn Storage,
        path: &Path,
        skip_hash_check: bool,
    ) -> Result<Self, RestoreError> {
        let file = storage.open(path, Open::Read).map_err(RestoreError::Source)?;
        if !file.try_lock(Lock::DatabaseShared).map_err(RestoreError::Source)? {
            return Err(RestoreError::InUse { file: path.to_owned() });
        }
        let length = file.length().map_err(RestoreError::Source)?;
        if length <= trailer::LENGTH {
            return Err(RestoreError::Short { file: path.to_owned(), length });
        }
        let hash_offset = trailer::offset(length);
        if hash_offset.is_none() && !skip_hash_check {
            return Err(RestoreError::NoHash);
        }
        let mut end = hash_offset.unwrap_or(length);
        let verify_hash = !skip_hash_check;
        if !verify_hash {
            end = end.min(useful_length(&file.window(length)?)?);
        }
        Ok(Self { file, end, verify_hash })
    }

    /// Copies the database to an empty file, syncs it, and verifies the hash.
    pub(super) fn copy_to(&self, target: &dyn Handle) -> Result<(), RestoreError> {
        let found = thread::scope(|scope| {
            // Hashing is slower than copying, so it runs concurrently on its own thread. Like
            // etcdutl, hash the copy and not the source.
            let (copied, progress) = mpsc::channel::<u64>();
            let hashing = if self.verify_hash {
                Some(thread::Builder::new().spawn_scoped(scope, move || hash(target, progress)))
            } else {
                drop(progress);
                None
            };
            let mut at = 0;
            while at < self.end {
                let wanted = (self.end - at).min(COPY_CHUNK);
                let count = target.copy_from(&*self.file, at, wanted)?;
                if count < wanted {
                    return Err(RestoreError::Source(past_end(&*self.file, at, count, wanted)));
                }
                at += count;
                // The send fails if no thread is hashing. If the thread stopped on an error, `join`
                // returns that error below.
                let _ = copied.send(at);
            }
            drop(copied);
            // Sync while the hashing continues, so that the later commit has little to write.
            target.sync_data()?;
            Ok(hashing.map(|hashing| match hashing {
                Ok(thread) => thread.join().expect("hashing does not panic"),
                // The thread could not be started, so hash on this thread.
                Err(_) => hash(target, [self.end]),
            }))
        })?;
        let Some(found) = found.transpose()? else { return Ok(()) };
        let mut expected = vec![0; 32];
        self.file.read_at(&mut expected, self.end).map_err(RestoreError::Source)?;
        if expected != found {
            let file = self.file.path().to_owned();
            return Err(RestoreError::Hash { file, expected, found });
        }
        Ok(())
    }
}

/// Returns the error for a read at `offset` that got only `count` of `wanted` bytes.
fn past_end(file: &dyn Handle, offset: u64, count: u64, wanted: u64) -> disk::Error {
    let length = offset + count;
    disk::Error::PastEnd { file: file.path().to_owned(), length, offset, wanted }
}

/// Returns the SHA-256 of a growing file. `progress` yields the file's successive lengths.
fn hash(
    file: &dyn Handle,
    progress: impl IntoIterator<Item = u64>,
) -> Result<Vec<u8>, disk::Error> {
    let read = |offset, wanted| {
        let mut buffer = vec![0; wanted];
        let count = file.read_at(&mut buffer, offset)?;
        if count < wanted {
            return Err(past_end(file, offset, count as u64, wanted as u64));
        }
        Ok(buffer)
    };
    trailer::digest_growing(progress, read).map(Vec::from)
}
