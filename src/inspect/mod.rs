//! Reads etcd snapshots and data directories without a server.
//!
//! Nothing in this module modifies its input. A path can name a snapshot, a `db` file or a data
//! directory of etcd 3.4 to 3.8, and the server may be running.
//!
//! | Task | Start with |
//! |---|---|
//! | Open a database | [`with_database`], [`with_steady_database`] |
//! | Read keys at a revision | [`get`] |
//! | Get the revision, size and hashes | [`status`], [`hashkv`] |
//! | Check for damage | [`verify::verify`] |
//! | List members | [`members()`] |
//! | Read buckets and pages | [`db`] |
//! | Read the write-ahead log | [`logs`] |
//!
//! A scan whose result does not depend on order sorts its pages by number. It compares keys by a
//! 96-bit fingerprint, because reading an earlier row again would be a random read.
//!
//! # Examples
//!
//! Summarize a snapshot:
//!
//! ```
//! use std::path::Path;
//! use etcdkit::inspect::{self, Opening};
//!
//! let path = Path::new("tests/fixtures/bolt/compacted-3.6.14.snapshot.db");
//! let status = inspect::with_database(path, &Opening::default(), inspect::status)?;
//! assert_eq!((status.revision, status.total_key), (703, 26));
//! # Ok::<(), inspect::StatusError>(())
//! ```
//!
//! Print the first ten keys of a data directory:
//!
//! ```
//! use std::path::Path;
//! use etcdkit::inspect::{self, GetRequest, HistoryError, Keys, Opening};
//!
//! let request = GetRequest { limit: 10, ..GetRequest::new(Keys::prefix(b"")) };
//! let path = Path::new("tests/fixtures/data-3.6");
//! inspect::with_steady_database(path, &Opening::default(), |database| {
//!     inspect::get(database, &request)?.each(|pair| {
//!         println!("{}: {} bytes", pair.key.escape_ascii(), pair.value.len());
//!         Ok::<_, HistoryError>(())
//!     })
//! })?;
//! # Ok::<(), HistoryError>(())
//! ```

#[cfg(test)]
mod aged_image;
pub(crate) mod analysis;
pub mod db;
mod keyspace;
mod live;
pub mod logs;
mod members;
mod open;
mod precheck;
pub(crate) mod restored;
pub(crate) mod snap;
mod unapplied;
pub mod verify;

pub use crate::base::disk::Error as DiskError;
pub(crate) use crate::base::disk::{clean, reader_locks};
pub use crate::format::bolt::Error as BoltError;
pub use crate::format::data_dir::{DataDir, Error as DataDirError};
pub use crate::format::mvcc::OutOfRange;
pub use keyspace::get::{Between, Found, GetRequest, Keys, Order, SortBy, get};
pub use keyspace::hashkv::{HashKvReport, hashkv};
pub(crate) use keyspace::hashkv::{current_revision, hashkv_after_compaction, oldest_revision};
pub use keyspace::history::{BadRow, HistoryError, RowFault};
pub(crate) use keyspace::status::status_with_usage;
pub use keyspace::status::{Status, StatusError, status};
pub(crate) use members::read_members;
pub use members::{MemberFacts, MembersReport, Membership, members};
pub use open::{
    Database, OpenError, Opening, Physical, database_path, expect_data_dir, expect_database,
    trailer, with_database, with_image, with_steady_database, with_steady_image,
};
pub(crate) use open::{consistent_copy, truncation};
pub(crate) use precheck::{LostMeta, is_of_another_program, lacks_key_bucket};
pub(crate) use unapplied::logged_ids;
pub use unapplied::{Unapplied, UnappliedCount, UnappliedError, applied, unapplied};
