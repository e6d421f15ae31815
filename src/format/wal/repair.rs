//! Truncates a torn record at the end of the last segment. Such a record was never acknowledged.
//!
//! ```text
//!   before   | record | record | rec 00 00 ..        torn: one sector never reached the disk
//!   after    | record | record |                     the old file is copied to <name>.wal.broken
//! ```
//!
//! etcd makes the same repair. etcdkit makes the copy durable before it changes the original.

use std::path::PathBuf;
use std::sync::Arc;

use crate::base::disk::{Error, Handle, Open, Storage, parent_of, with_suffix};

const CHUNK_BYTES: u64 = 1 << 20;

/// Saves a copy of the segment, and then truncates the segment to `end` bytes. Returns the path of
/// the copy, which replaces any older one.
pub(super) fn repair(
    storage: &dyn Storage,
    segment: &Arc<dyn Handle>,
    end: u64,
) -> Result<PathBuf, Error> {
    let copy = with_suffix(segment.path(), ".broken");
    let temporary = copy.with_extension("broken.tmp");
    storage.remove_all(&temporary)?;
    let file = storage.open(&temporary, Open::New(super::writer::MODE))?;
    let length = segment.length()?;
    for_each_chunk(&**segment, 0, length, |chunk, at| {
        // Skip chunks of zeros, so that the copy is sparse.
        if crate::base::disk::is_zero(chunk) { Ok(()) } else { file.write_at(chunk, at) }
    })?;
    file.set_length(length)?;
    file.sync_all()?;
    storage.rename(&temporary, &copy)?;
    storage.sync_dir(parent_of(&copy))?;
    segment.set_length(end)?;
    segment.sync_all()?;
    Ok(copy)
}

pub(super) fn for_each_chunk(
    file: &dyn Handle,
    start: u64,
    end: u64,
    mut each: impl FnMut(&[u8], u64) -> Result<(), Error>,
) -> Result<(), Error> {
    let mut buffer =
        vec![0; usize::try_from(CHUNK_BYTES.min(end.saturating_sub(start))).unwrap_or(0)];
    let mut at = start;
    while at < end {
        let wanted = usize::try_from(end - at).unwrap_or(usize::MAX).min(buffer.len());
        let Some(part) = buffer.get_mut(..wanted) else { break };
        let count = file.read_at(part, at)?;
        if count == 0 {
            break;
        }
        each(buffer.get(..count).unwrap_or_default(), at)?;
        at += count as u64;
    }
    Ok(())
}
