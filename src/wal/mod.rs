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
//! To write a log, call [`create`], or [`open`], which also repairs a torn tail. Both provide a
//! [`Writer`]. It combines an [`Encoder`], which produces bytes, and an [`Appender`], which stores
//! them. `docs/formats/wal.md` describes the format.

#![cfg_attr(
    not(test),
    warn(clippy::indexing_slicing, clippy::unwrap_used, clippy::cast_possible_truncation)
)]

mod check;
mod cursor;
mod frame;
mod log;
mod payload;
mod request;
mod segment;
mod tail;

mod encode;
mod open;
mod order;
mod prepare;
mod received;
mod repair;
mod writer;

pub use check::{Change, Fault, Finding, Report, Severity, Unserved, check};
pub use cursor::{Break, BreakKind, Cursor, Event, Located, Position};
pub use encode::{Batch, Encoder, Refusal};
pub use frame::{Record, RecordKind};
pub use log::{
    Live, ReadAllError, Start, Summary, describe, first_metadata, read_across, read_all,
    valid_snapshots,
};
pub use open::{OpenError, Opened, look, look_at_all, look_from, open};
pub use payload::{
    ConfChange, ConfChangeType, Entry, EntryKind, Metadata, SnapshotRecord, hard_state,
};
pub use prepare::Ahead;
pub(crate) use request::{Payload, PayloadError};
pub use segment::{Access, Error, Listing, Segment, SegmentName, Wal, begins, is_named_segment};
pub(crate) use tail::corrupt_tail;
pub use writer::{Appender, Options, WriteError, Writer, create, unfinished};
