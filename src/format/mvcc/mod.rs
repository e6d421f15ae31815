//! etcd's revision model. This module does no file I/O.
//!
//! Each row of the `key` bucket is a [`RowKey`] and a [`KeyValue`]. A [`KeyIndex`] groups the
//! revisions of each user key into generations. A tombstone ends a generation. [`HashKv`] selects
//! the rows that etcd includes in its history checksum.

pub(crate) mod hash;
pub(crate) mod index;
pub(crate) mod key_range;
mod key_set;
mod key_value;
pub(crate) mod range_order;
mod revision;
#[cfg(test)]
mod weak_hasher;

pub use hash::{Bounds, OutOfRange};
pub(crate) use hash::{Checksum, HashKv};
pub(crate) use index::KeyIndex;
pub(crate) use key_range::{End, KeyRange};
pub(crate) use key_set::{KeyAt, KeyLocationSet};
pub use key_value::{KeyValue, NotKeyValue};
pub use revision::{BadRowKey, Revision, RowKey};
