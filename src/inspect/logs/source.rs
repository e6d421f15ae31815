//! Opens the WAL of an input at one moment, together with what the other files say about it.

use std::path::Path;
use std::time::Duration;

use super::{EndProblem, Listing, Log, MemberFiles, OpenError, RawLog, open_raw};
use crate::format::data_dir::layout;
use crate::format::snap;
use crate::inspect::{self, Opening, with_database};

/// How often the segments are listed, if a running server purges one before it is opened.
pub(super) const LIST_ATTEMPTS: usize = 3;

/// Where a WAL is stored.
#[derive(Debug, Clone, Copy)]
pub(crate) struct WalLocation<'a> {
    /// The WAL directory, or one segment.
    pub(crate) wal: &'a Path,
    pub(crate) is_segment: bool,
    /// The directory with the database and the `.snap` files, if the input has one.
    pub(crate) snap: Option<&'a Path>,
    pub(crate) no_mmap: bool,
}

impl WalLocation<'_> {
    pub(super) fn list(self) -> Result<Listing, OpenError> {
        if self.is_segment { Ok(Log::list_segment(self.wal)) } else { Log::list(self.wal) }
    }

    /// Opens all segments. It skips one that has just been purged, and [`Log::verdict`] reports the
    /// others that are missing or unreadable.
    pub(crate) fn open_all(self) -> Result<Log, OpenError> {
        let member_files = self.member_files();
        Ok(Log::open_each(&self.list()?, self.no_mmap)?.with_member_files(member_files))
    }

    /// Opens the files that a raw dump reads.
    pub(crate) fn open_raw(self) -> Result<RawLog, OpenError> {
        if self.is_segment {
            return Ok(RawLog { log: self.open_all()?, unopened: None, others: Vec::new() });
        }
        let member_files = self.member_files();
        let mut raw = open_raw(self.wal, self.no_mmap)?;
        for _ in 1..LIST_ATTEMPTS {
            if raw.unopened.as_ref().is_some_and(|error| !error.file().exists()) {
                raw = open_raw(self.wal, self.no_mmap)?;
            }
        }
        Ok(RawLog { log: raw.log.with_member_files(member_files), ..raw })
    }

    /// Returns why entries may be missing at the end. This reads only the last two segments.
    pub(crate) fn end_problem(self) -> Option<EndProblem> {
        let member_files = self.member_files();
        let listing = self.list().ok()?;
        let (first, _) = listing.segments.iter().rev().take(2).next_back()?;
        let log = Log::open(&listing, first.index, self.no_mmap).ok()?;
        log.with_member_files(member_files).verdict().end
    }

    /// Reads the other files. Call it before the WAL is listed, because a server writes them later.
    pub(super) fn member_files(self) -> MemberFiles {
        let Some(folder) = self.snap else { return MemberFiles::default() };
        // The database of a running member is not read, because that can wait for a compaction.
        let timeout = Some(Duration::from_nanos(1));
        let opening = Opening { no_mmap: self.no_mmap, timeout, ..Opening::default() };
        let applied = with_database(&folder.join(layout::DATABASE_NAME), &opening, |database| {
            Ok::<_, inspect::OpenError>(inspect::applied(database))
        });
        let snap_files = snap::list(folder).unwrap_or_default();
        let is_live = applied.as_ref().is_err_and(inspect::OpenError::is_timeout);
        MemberFiles { applied: applied.ok(), snap_files, is_live }
    }
}
