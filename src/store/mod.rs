//! The live key space: an index in memory, rows in the database file, and batched commits.
//!
//! ```text
//!                apply thread                             commit thread
//!  requests -->  Writer  -------------- Job ----------->  Committer  -->  database file
//!                (index, history, active rows)                |
//!                  |                                          |
//!                  +-- publishes -->  View  <-- publishes ----+
//!                                      |
//!                                      v
//!                            readers, which clone one Arc
//! ```
//! Only [`StoreWriter`] changes the key space, and only [`Committer`] changes the file. Readers see
//! a change once its batch is published as a [`StoreView`]. A later [`CommitJob`] commits the
//! change to the file. Until then the WAL holds the change, so a crash loses nothing. [`replay()`]
//! applies the WAL entries that the file lacks, without a server.
//!
//! A row is one key-value pair of a database bucket. Each put or deletion of a user key adds a row
//! to the `key` bucket.
//!
//! `StoreWriter` and `Committer` start no threads, and `StoreWriter` takes the time as a parameter.
//! [`Background`] runs the committer on a thread.
//!
//! # Invariants
//!
//! - In any view, a row is in exactly one place: the file, the frozen rows (which are being
//!   committed) or the active rows (which wait for the next job).
//! - The consistent index commits in the same transaction as the rows it covers.
//! - A compaction is recorded in the file before its first row is deleted.
//! - Apply fills one row buffer while the commit thread writes the other. A view holds the index,
//!   both buffers and a database snapshot. No read waits for a commit.
//! - The index is a copy-on-write tree with live counts in its inner nodes, so counting a range
//!   takes logarithmic time. A start builds it bottom-up from sorted partitions.
//! - Data that outlives a request is copied out of the network buffer.
//! - A stream or a large reply keeps moving to the newest view, or pins one under a stall timeout.
//!   A slow client cannot hold pages indefinitely.
//! - A defragmentation copies while reads and writes continue, and apply pauses only for the last
//!   changes. The new file is synced and locked before the rename. No WAL segment is released until
//!   the new file has a commit.

mod alarm_doubts;
mod apply;
pub(crate) mod auth;
mod background;
mod changes;
mod committer;
mod compactions;
mod counting;
mod durations;
mod error;
mod history;
mod index;
mod leases;
mod load;
mod overlay;
mod pace;
mod published;
mod rows;
mod shared;
mod view;
mod wal_replay;
mod writer;

pub(crate) use crate::format::mvcc::{End, KeyRange};
pub(crate) use alarm_doubts::AlarmDoubts;
pub use apply::Applied;
pub(crate) use apply::{
    Alarms, ApplyFailure, ApplyRefusal, Comparing, Ranges, RequestOperation, apply,
};
pub(crate) use apply::{check_grant, compare_missing_key, compare_record};
pub use background::Background;
pub(crate) use background::Commits;
pub use changes::StoreChange;
pub(crate) use committer::Committer;
pub use committer::{CommitJob, Defrag};
pub(crate) use compactions::Compactions;
pub use counting::Counting;
pub(crate) use durations::Durations;
pub use error::Error;
pub(crate) use leases::{Lease, StoreLeases};
pub(crate) use load::each as each_in_bucket;
pub(crate) use load::read_meta;
pub use load::{LoadedStore, each_row, load};
pub(crate) use overlay::Overlay;
pub use pace::BatchLimits;
pub(crate) use published::PublishedRows;
pub(crate) use shared::SharedStore;
pub(crate) use view::RangeSummary;
pub use view::{RangeItem, StoreView, WalkOutcome};
pub(crate) use wal_replay::ReplayedStore;
pub(crate) use wal_replay::admission::WalAdmission;
pub(crate) use wal_replay::replay_onto;
pub(crate) use wal_replay::replayer::Replayer;
pub(crate) use wal_replay::uncommitted::{ReplayEnd, UncommittedWrites};
pub use wal_replay::{ReplayError, ReplayOptions, replay};
pub(crate) use writer::BATCH_BYTES;
pub use writer::StoreWriter;
