//! Looks for signs that a WAL without a damaged record has lost its end.
//!
//! A copy that lacks the newest segment is a valid, shorter WAL. If the database is no newer, no
//! index contradicts it. Two signs remain, and a crash at the wrong moment can leave either one.

use std::fmt;
use std::path::PathBuf;

use crate::snap::FileKind;
use crate::wal::Wal;

/// The size at which etcd closes a segment.
const SEGMENT_BYTES: u64 = 64_000_000;

/// The signs that entries are missing after the last one. At least one is present.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LostEnd {
    last_index: u64,
    /// The last segment is full and closed, so etcd had begun to create the next one.
    is_full: bool,
    /// The index of a `.snap` file that this member wrote after `last_index`.
    later_snapshot: Option<u64>,
}

impl LostEnd {
    /// `is_closed` says that the last segment ends with its last record. `last_index` is the
    /// highest index of an entry or a snapshot record.
    pub(crate) fn find(
        wal: &Wal,
        is_closed: bool,
        last_index: u64,
        snap_files: &[(PathBuf, FileKind)],
    ) -> Option<Self> {
        let (last, earlier) = wal.segments().split_last()?;
        // A repaired or trimmed segment is closed too, but it is not full. The earlier segments
        // show whether the server used a smaller size than etcd's.
        let limit = match earlier.iter().map(|segment| segment.image().len()).min() {
            Some(length @ 1..SEGMENT_BYTES) => 1 << length.ilog2(),
            _ => SEGMENT_BYTES,
        };
        let is_full = is_closed && last.image().len() >= limit;
        // A follower saves the leader's snapshot before it logs it, and has its database by then.
        let is_received =
            |index| snap_files.iter().any(|(_, kind)| *kind == FileKind::SnapDb(Some(index)));
        let later_snapshot = snap_files
            .iter()
            .filter_map(|(_, kind)| match kind {
                FileKind::Snap(Some(name)) => Some(name.index),
                _ => None,
            })
            .filter(|index| *index > last_index && !is_received(*index))
            .max();
        (is_full || later_snapshot.is_some()).then_some(Self {
            last_index,
            is_full,
            later_snapshot,
        })
    }

    /// Returns whether both signs are present, which no crash explains.
    pub(crate) fn is_certain(self) -> bool {
        self.is_full && self.later_snapshot.is_some()
    }
}

impl fmt::Display for LostEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the WAL ends at entry {}", self.last_index)?;
        if self.is_full {
            write!(f, " with a full segment that no other follows")?;
        }
        match self.later_snapshot {
            Some(index) => write!(f, ", but a .snap file has index {index}"),
            None => Ok(()),
        }
    }
}
