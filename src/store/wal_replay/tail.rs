//! Checks whether a replay reaches the real end of the WAL.

use super::ReplayError;
use crate::data_dir::DataDir;
use crate::wal::{self, Access, Listing, Summary, Wal};

/// What follows the last entry that was read.
pub(super) enum Tail {
    Clean,
    /// A crash interrupted a write, which was therefore never acknowledged.
    Torn(String),
    /// Damage hides entries that may have been acknowledged.
    Corrupt(String),
}

impl Tail {
    /// `live` means that a server may be appending to the WAL.
    pub(super) fn check(
        directory: &DataDir,
        wal: &Wal,
        summary: &Summary,
        live: bool,
    ) -> Result<Self, ReplayError> {
        let mut tail = Self::Clean;
        if let Some(torn) = &summary.torn {
            let (file, offset, problem) = (wal.path(torn.at.segment), torn.at.offset, torn.words());
            // A crash can tear only the last segment.
            if torn.at.segment + 1 < wal.segments().len() {
                return Err(ReplayError::Log { file: file.to_owned(), offset, problem });
            }
            if !live {
                let name = file.file_name().unwrap_or_default().display();
                tail =
                    Self::Torn(format!("{name}: byte {offset}: ignored a torn write: {problem}"));
            }
        }
        let Some(finding) = find_corruption(directory)? else { return Ok(tail) };
        // An append that overtakes the reader looks like a gap, but only real damage stays in place.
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

fn find_corruption(directory: &DataDir) -> Result<Option<wal::Finding>, wal::Error> {
    let listing = Listing::read(directory.wal())?;
    let count = listing.segments.len();
    Ok(wal::corrupt_tail(&Wal::open(&listing, count.saturating_sub(1)..count, Access::Positioned)?))
}
