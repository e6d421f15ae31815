//! Reads and writes bbolt files, the database format of etcd.
//!
//! ```text
//!  page 0      1      2 ...                      high-water mark
//!   +------+------+--------+------+--------+------------------+
//!   | meta | meta | branch | leaf | free   | ...              |   unused space follows
//!   +------+------+--------+------+--------+------------------+
//! ```
//!
//! The current meta page is the valid one with the higher transaction ID (txid). It points to the
//! root tree, whose leaves list the buckets. Each bucket is a tree whose leaves hold its keys and
//! values.
//!
//! To read, open a [`Reader`], take its [`Tx`], look up a [`Bucket`] and move a [`Cursor`] through
//! it. These types borrow from a [`crate::base::disk::Image`], so a mapped file is never copied. They
//! accept any bytes, and report corruption as an error with its offset. [`check`] lists all
//! structural damage in a file.
//!
//! The writer (`Db` for transactions, and `BulkBuilder` for building a file from sorted keys) is
//! internal to etcdkit, and is hidden from this documentation.
//!
//! # Examples
//!
//! ```no_run
//! use std::path::Path;
//!
//! use etcdkit::{bolt, disk};
//!
//! let path = Path::new("backup.db");
//! let file = disk::open_read_only(path)?;
//! let image = disk::image(path, &file, false)?;
//! for (name, _) in bolt::Reader::open(&*image)?.tx().buckets()? {
//!     println!("{}", name.escape_ascii());
//! }
//! # Ok::<(), bolt::Error>(())
//! ```
//!
//! # bbolt versions
//!
//! | | 3.4 and 3.5 with bbolt 1.3.6 | Later patch releases, 3.6, 3.7 |
//! |---|---|---|
//! | File length | Ends at the highest page ever written | Grows in steps of 16 MiB |
//! | Page size | From meta page 0, or else the system's | From the first valid meta page |
//! | Key order | Not checked | A violation prevents a start if the file has no freelist |

#![warn(clippy::indexing_slicing, clippy::unwrap_used, clippy::cast_possible_truncation)]

mod alloc;
mod bucket;
pub(crate) mod bulk;
pub mod check;
mod commit;
mod cursor;
pub(crate) mod db;
mod file_order;
mod meta;
mod multi_get;
mod node;
mod page;
mod reader;
pub(crate) mod trailer;
mod tx;

pub use bucket::{Bucket, Parts, Root};
pub(crate) use bulk::{BulkBuilder, SCAN_RELEASE_BYTES};
pub use cursor::{Cursor, Entry};
pub(crate) use db::{CommitSnapshot, Db, Options, WriteError, WriteTx};
pub use meta::{Meta, MetaFault};
pub(crate) use page::with_leaf_element;
pub use page::{BranchElement, Fault, Kind, LeafElement, Page, PageHeader, Pgid};
pub use reader::{Error, Metas, Reader};
pub use tx::Tx;
