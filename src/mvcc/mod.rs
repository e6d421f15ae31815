//! etcd's revision model. This module does no file I/O.
//!
//! Each row of the `key` bucket is a [`RowKey`] and a [`KeyValue`]. A [`KeyIndex`] groups the
//! revisions of each user key into generations. A tombstone ends a generation. [`HashKv`] selects
//! the rows that etcd includes in its history checksum.

mod hash;
mod index;
mod key_range;
mod key_set;
mod key_value;
mod newest;
pub(crate) mod range_order;
mod released;
mod revision;
#[cfg(test)]
mod weak_hasher;

pub use hash::{Bounds, Checksum, HashKv, OutOfRange};
pub use index::{Generation, KeyIndex, KeyState, OutOfOrder};
pub use key_range::{End, KeyRange};
#[doc(hidden)]
pub use key_set::{KeyAt, KeySet};
pub use key_value::{KeyValue, NotKeyValue};
#[doc(hidden)]
pub use newest::{KeyRow, Newest};
pub use revision::{BadRowKey, Revision, RowKey};

#[doc(hidden)]
pub use released::*;
