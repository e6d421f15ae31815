//! The read path.
//!
//! Reads run on a `View` of the store and never enter the WAL, because with one voter the applied
//! state is linearizable. A stored record is already an encoded `KeyValue`, so it is copied
//! straight into the reply.

pub(crate) mod prefetch;
mod range;
mod released;
mod scan;
mod sink;
mod stream;
mod txn;

pub use range::{Page, encoded, is_page, range};
pub(crate) use scan::has_filters;
pub use stream::RangeChunks;
pub use txn::txn;

#[doc(hidden)]
pub use released::*;
