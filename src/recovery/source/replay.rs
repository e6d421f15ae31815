//! Replays the WAL of a stopped or running member in memory.

use crate::base::disk;
use crate::format::data_dir::DataDir;
use crate::format::wal::ScannedWal;
use crate::inspect::{self, OpenError};
use crate::recovery::RecoveryInput;
use crate::store::{self, ReplayEnd, ReplayError, ReplayOptions, ReplayedStore};

/// How often a running member is read before an error counts.
const LIVE_ATTEMPTS: usize = 3;

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error(transparent)]
    Replay(#[from] ReplayError),
    #[error(transparent)]
    Copy(#[from] OpenError),
}

/// Replays a data directory without checking it. A running member's database is copied first.
///
/// `scanned` is the WAL of a stopped member, if the caller has read it.
pub(crate) fn replay(
    input: RecoveryInput<'_>,
    scanned: Option<&ScannedWal>,
    end: ReplayEnd,
) -> Result<ReplayedStore, Error> {
    let RecoveryInput { path, wal_dir, opening } = input;
    let directory = DataDir::open(path).map_err(ReplayError::from)?.with_wal_in(wal_dir);
    let options = ReplayOptions { no_mmap: opening.no_mmap, wait: opening.timeout };
    let file = match store::replay_onto(&directory, None, scanned, options, end) {
        Err(ReplayError::Disk(disk::Error::Locked { file })) if options.wait.is_none() => file,
        replayed => return Ok(replayed?),
    };
    let mut attempt = 1;
    loop {
        let copy = inspect::consistent_copy(&file, opening)?;
        match store::replay_onto(&directory, Some(copy.into()), None, options, end) {
            // Try again, because the server may have been writing a record, or adding or purging a
            // segment.
            Err(_) if attempt < LIVE_ATTEMPTS => attempt += 1,
            replayed => return Ok(replayed?),
        }
    }
}

/// Says what the replay did with the writes that are not known to be committed, if there are any.
pub(crate) fn describe_end(replayed: &ReplayedStore) -> Option<String> {
    let committed = replayed.uncommitted_writes?.after;
    let action = if replayed.to > committed { "included" } else { "left out" };
    Some(format!(
        "the writes after WAL entry {committed} are {action}; this member did not record them as \
         committed"
    ))
}
