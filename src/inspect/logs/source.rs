//! Opens the WAL of an input at one moment, together with what the other files say about it.

use std::path::Path;
use std::time::Duration;

use super::{Listing, Log, OpenError, RawLog, Witnesses, open_raw};
use crate::inspect::{self, Opening, with_database};
use crate::snap;

/// Where a WAL is stored.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Source<'a> {
    /// The WAL directory, or one segment.
    pub(crate) wal: &'a Path,
    pub(crate) is_segment: bool,
    /// The directory with the database and the `.snap` files, if the input has one.
    pub(crate) snap: Option<&'a Path>,
    pub(crate) no_mmap: bool,
}

impl Source<'_> {
    pub(super) fn list(self) -> Result<Listing, OpenError> {
        if self.is_segment { Ok(Log::list_segment(self.wal)) } else { Log::list(self.wal) }
    }

    /// Opens all segments. [`Log::verdict`] reports those that are missing or unreadable.
    pub(crate) fn open_all(self) -> Result<Log, OpenError> {
        let witnesses = self.witnesses();
        Ok(Log::open_each(&self.list()?, self.no_mmap)?.with_witnesses(witnesses))
    }

    /// Opens the files that a raw dump reads.
    pub(crate) fn open_raw(self) -> Result<RawLog, OpenError> {
        if self.is_segment {
            return Ok(RawLog { log: self.open_all()?, unopened: None, others: Vec::new() });
        }
        let witnesses = self.witnesses();
        let raw = open_raw(self.wal, self.no_mmap)?;
        Ok(RawLog { log: raw.log.with_witnesses(witnesses), ..raw })
    }

    /// Reads the other files. Call it before the WAL is listed, because a server writes them later.
    pub(super) fn witnesses(self) -> Witnesses {
        let Some(folder) = self.snap else { return Witnesses::default() };
        // The database of a running member is not read, because that can wait for a compaction.
        let timeout = Some(Duration::from_nanos(1));
        let opening = Opening { no_mmap: self.no_mmap, timeout, ..Opening::default() };
        let applied = with_database(&folder.join("db"), &opening, |database| {
            Ok::<_, inspect::OpenError>(inspect::applied(database))
        });
        let snap_files = snap::list(folder).unwrap_or_default();
        let is_live = applied.as_ref().is_err_and(inspect::OpenError::is_timeout);
        Witnesses { applied: applied.ok(), snap_files, is_live }
    }
}
