//! Reads the buckets, rows and pages of a database file.
//!
//! # Examples
//!
//! ```
//! use std::path::Path;
//! use etcdkit::inspect::{OpenError, Opening, db, with_database};
//!
//! let path = Path::new("tests/fixtures/data-3.6");
//! let count = with_database(path, &Opening::default(), |database| {
//!     Ok::<_, OpenError>(db::buckets(&database.tx())?.len())
//! })?;
//! assert_eq!(count, 10);
//! # Ok::<(), OpenError>(())
//! ```

mod hash;
mod layout;
mod locate;
mod page;
mod pages;
mod rows;
mod scan;
mod stats;
mod tree;
mod walk;

pub use hash::database_hash;
pub(crate) use layout::{BucketLayout, PageUsage, TreePage};
pub(crate) use locate::{KeyRow, KeyRows};
pub use page::{PageError, read_page};
pub(crate) use pages::MissingHeader;
pub use pages::{PageRow, each_page};
pub use rows::{Direction, Row, RowPlace, Rows, render};
pub use scan::{ScanPlace, Scanned, scan_keys};
pub use stats::{Stats, stats};
pub use tree::{Node, bucket, buckets, structure, value};
pub(crate) use walk::{Problems, walk_pages};

pub(crate) use crate::format::bolt::Root;
pub use crate::format::bolt::check::{
    Finding, Reached, Report as CheckReport, check, check_below, reachable,
};
pub use crate::format::bolt::{
    Bucket, Error as BoltError, Fault, Kind, Meta, Metas, Page, PageHeader, Pgid, Reader, Tx,
};
pub use crate::format::mvcc::{KeyValue, RowKey};
pub use crate::format::schema::{Bucket as KnownBucket, Row as Record, Undecodable, decode};
