//! etcd's revision model, independent of files.
//!
//! Each row of the `key` bucket is a [`RowKey`] and a [`KeyValue`]. A [`KeyIndex`] holds the rows of
//! one user key, in generations that each end with a tombstone. [`HashKv`] selects the rows that
//! etcd includes in its history checksum.

mod hash;
mod index;
mod key_set;
mod key_value;
mod newest;
pub(crate) mod range_order;
mod revision;
#[cfg(test)]
mod weak_hasher;

pub use hash::{Bounds, Checksum, HashKv, OutOfRange};
pub use index::{At, Generation, KeyIndex, OutOfOrder};
pub use key_set::{KeyAt, KeySet};
pub use key_value::{KeyValue, NotKeyValue};
pub use newest::{Found, Newest};
pub use revision::{BadRowKey, Revision, RowKey};
