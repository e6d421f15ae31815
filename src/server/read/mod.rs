//! The read path.
//!
//! Reads run on a `StoreView` of the store and never enter the WAL, because with one voter the
//! applied state is linearizable. A stored record is already an encoded `KeyValue`, so it is copied
//! straight into the reply. A large reply to Range, or to RangeStream in key order, is copied only
//! while it is sent. A transaction, gzip and the gateway still need the whole reply in memory.

mod deferred;
pub(crate) mod prefetch;
mod range;
mod reply;
mod scan;
mod sink;
mod stream;
mod txn;

pub use range::range;
pub(crate) use range::{Page, encoded, is_page};
pub(crate) use scan::has_filters;
pub(crate) use stream::RangeChunks;
pub(crate) use txn::txn;
