//! Reads and writes etcd's write-ahead log.
//!
//! ```text
//!  wal/0000000000000000-0000000000000000.wal    sequence - index of the first entry written to it
//!      0000000000000001-00000000000003a8.wal
//!      | frame | frame | frame | 00 00 ...      preallocated, zero up to 64 000 000 bytes
//!        record: type, checksum, data
//!          metadata   member and cluster id
//!          entry      index, term, and a request or a membership change
//!          state      term, vote, commit index
//!          crc        starts a segment: the checksum so far
//!          snapshot   a disk snapshot exists at this index and term
//! ```
//!
//! To read a log, open it with [`Wal::open`]. [`Cursor`] walks its records, [`read_all`] works out
//! what a server would replay, and [`check`] lists all damage.
//!
//! `docs/reference/formats/etcd.md` describes the format. The writer (`create`, `open` and
//! `Writer`) is internal to etcdkit, and is hidden from this documentation.
//!
//! The writer allocates the first segment with `fallocate`, for a quick start. Later ones are
//! zeroed in the background once the current one is half full, which makes their fsyncs faster.
//! Without fsync, the segments stay sparse.
//!
//! # Examples
//!
//! Find what a server would replay after the snapshot at index 714:
//!
//! ```
//! use std::path::Path;
//! use etcdkit::wal::{self, Access, Listing, Start, Wal};
//!
//! let start = Start { index: 714, term: 2 };
//! let listing = Listing::read(Path::new("tests/fixtures/data-3.6/member/wal"))?;
//! let log = Wal::open(&listing, listing.select(start.index)?, Access::Mapped)?;
//!
//! let summary = wal::read_all(&log, start).expect("the log is intact");
//! assert_eq!((summary.entries, summary.last_index), (4, Some(718)));
//! assert!(wal::check(&log).findings.is_empty());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![cfg_attr(
    not(test),
    warn(clippy::indexing_slicing, clippy::unwrap_used, clippy::cast_possible_truncation)
)]

mod check;
mod cursor;
mod frame;
mod log;
mod payload;
mod plain_put;
mod request;
mod scanned;
mod segment;
mod tail;

pub(crate) mod encode;
mod leader_snapshot;
pub(crate) mod open;
mod order;
pub(crate) mod prepare;
mod repair;
pub(crate) mod writer;

pub(crate) use check::check_and_visit;
pub use check::{Change, Fault, Finding, Report, Severity, UnsupportedRequest, check};
pub use cursor::{Break, BreakKind, Cursor, Event, Located, Position};
pub(crate) use frame::FrameLength;
pub use frame::{Record, RecordKind};
pub use log::{
    Live, ReadAllError, Start, Summary, describe, first_metadata, read_across, read_all,
    valid_snapshots,
};
pub(crate) use log::{REREAD_FAILED, reread_entries, reread_error};
pub use open::{OpenError, open_all_read_only, open_read_only_from, open_read_only_if_exists};
pub use payload::{
    ConfChange, ConfChangeType, Entry, EntryKind, Metadata, SnapshotRecord, hard_state,
};
pub(crate) use request::{EntryPayload, PayloadError};
pub(crate) use scanned::{ScannedWal, WalScanner};
pub use segment::{
    Access, Error, Listing, Segment, SegmentName, Wal, has_segment_header, is_named_segment,
};
pub(crate) use segment::{SEGMENT_BYTES, has_segment_extension, has_segments};
pub(crate) use tail::corrupt_tail;

pub(crate) use self::{
    encode::{Encoder, FrameBatch},
    open::{OpenedWal, open},
    prepare::Preallocation,
    writer::{Appender, Options, WriteError, Writer, create},
};
