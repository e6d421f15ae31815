//! Analyzes database files and WALs: space, writes, history, differences and exports.
//!
//! Most analyses scan the `key` bucket from its newest row to its oldest, so the first row seen for
//! a key is that key's current state. They keep row IDs and read values only when needed.

#[cfg(feature = "browse")]
mod browse;
mod churn;
mod defrag_size;
mod diff;
mod divergence;
mod key_table;
mod leases;
mod recent;
mod report;
mod row_sizes;
mod rows;
mod select;
mod source;
mod top;

#[cfg(feature = "browse")]
pub(crate) use browse::FileStore;
pub(crate) use churn::{churn, open_wal};
pub(crate) use diff::{Change, Side, diff};
pub(crate) use divergence::{Divergence, divergence};
pub(crate) use leases::{StoredLease, leases};
pub(crate) use report::{DatabaseOverview, overview};
pub(crate) use rows::{RowId, StoredRevisions};
pub(crate) use select::{DeletedKey, DeletedKeys, arrange, deleted};
pub(crate) use source::FileSource;
pub(crate) use top::{KeyUsage, Top, top};
