//! Checks whether a replay reaches the real end of the WAL.

use super::ReplayError;
use crate::base::disk;
use crate::format::data_dir::DataDir;
use crate::format::wal::{self, Access, Listing, Position, Summary, Wal};

/// What follows the last entry that was read.
pub(super) enum WalTail {
    Clean,
    /// Data that looks like an interrupted write. An interrupted write was never acknowledged.
    Torn(String),
    /// Damage hides entries that may have been acknowledged.
    Corrupt(String),
}

impl WalTail {
    /// Classifies the end of the WAL. `live` means that a server may be appending to it.
    pub(super) fn check(
        directory: &DataDir,
        wal: &Wal,
        summary: &Summary,
        live: bool,
    ) -> Result<Self, ReplayError> {
        let (at, problem) = match &summary.torn {
            // Reject a tear in an earlier segment, because a crash can tear only the last one.
            Some(torn) if torn.at.segment + 1 < wal.segments().len() => {
                let file = wal.path(torn.at.segment).to_owned();
                return Err(ReplayError::Log {
                    file,
                    offset: torn.at.offset,
                    problem: torn.message(),
                });
            }
            Some(torn) => (torn.at, torn.message()),
            None if has_data_after(wal, summary.end)? => {
                (summary.end, "a length field of 0 ends the WAL, but data follows it".to_owned())
            }
            None => return Ok(Self::Clean),
        };
        let name = wal.path(at.segment).file_name().unwrap_or_default().display();
        let message = format!("{name}: byte {}: ignored a torn write: {problem}", at.offset);
        let tail = if live { Self::Clean } else { Self::Torn(message) };
        let Some(finding) = find_corruption(directory)? else { return Ok(tail) };
        // A read that races with an append can see data after a gap, which looks like corruption.
        // Check a live WAL twice, because only real damage is found at the same offset again.
        let is_same =
            |again: wal::Finding| (&again.file, again.offset) == (&finding.file, finding.offset);
        if live && !find_corruption(directory)?.is_some_and(is_same) {
            return Ok(tail);
        }
        Ok(Self::Corrupt(format!(
            "the replay stopped at corruption, so acknowledged writes may be missing: {finding}"
        )))
    }
}

/// Returns whether the last segment has a nonzero byte after `end`.
fn has_data_after(wal: &Wal, end: Position) -> Result<bool, disk::Error> {
    static ZEROS: [u8; 1 << 16] = [0; 1 << 16];
    let Some(image) = wal.segments().last().map(wal::Segment::image) else { return Ok(false) };
    let mut offset = if end.segment + 1 == wal.segments().len() { end.offset } else { 0 };
    while let Some(start) = image.data_from(offset).filter(|start| *start < image.len()) {
        let count = (image.len() - start).min(ZEROS.len() as u64) as usize;
        if *image.bytes(start, count)? != ZEROS[..count] {
            return Ok(true);
        }
        offset = start + count as u64;
    }
    Ok(false)
}

fn find_corruption(directory: &DataDir) -> Result<Option<wal::Finding>, wal::Error> {
    let listing = Listing::read(directory.wal())?;
    let count = listing.segments.len();
    Ok(wal::corrupt_tail(&Wal::open(&listing, count.saturating_sub(1)..count, Access::Positioned)?))
}
