//! Facts about data directories and snapshots: paths in, typed reports out, nothing written.

pub(crate) mod analysis;
pub mod db;
mod keyspace;
mod live;
pub mod logs;
mod members;
mod open;
mod unapplied;
pub mod verify;

pub use crate::bolt::Error as BoltError;
pub use crate::data_dir::{DataDir, Error as DataDirError};
pub(crate) use crate::disk::TerminationHook;
pub use crate::disk::{Error as DiskError, clean, outlive_signals, tell_of_lost_bytes};
pub use crate::mvcc::OutOfRange;
pub use keyspace::get::{Between, Found, GetRequest, Keys, Order, SortBy, get};
pub use keyspace::hashkv::{HashKvReport, hashkv};
pub use keyspace::history::{BadRow, HistoryError, RowFault};
pub use keyspace::status::{Status, StatusError, status};
pub use members::{MemberFacts, MembersReport, Membership, members};
pub use open::{
    Database, OpenError, Opening, Physical, database_path, expect_data_dir, expect_database,
    trailer, with_database, with_image, with_steady_database, with_steady_image,
};
pub use unapplied::{Ahead, Beyond, BeyondError, applied, beyond};
