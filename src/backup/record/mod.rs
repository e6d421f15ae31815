//! Records a cluster: takes snapshots, follows a watch and stores the changes.
//!
//! ```text
//!  machine      Survey ---> Stand by ---> Survey      A temporary error in any state leads to
//!                  |                                  a delay and another survey.
//!                  v
//!  session   +- receive -------------+           +- upload ------------------------------------+
//!            |                       |   spool   |                                             |
//!  cluster ->| Follow <--> Reconnect |---------->| Begin --> Extend <--> Rotate                |-> storage
//!            |                       |           |             |                               |
//!            |                       |           |             +--> Hand over (another writer) |
//!            +-----------------------+           +---------------------------------------------+
//! ```
//!
//! The survey chooses a member and a chain, as a new process would. A session then runs two tasks.
//! The receiver never uses the storage, and the uploader needs no member to drain the spool. They
//! share only `spool` and `link`, and neither imports the other.
//!
//! The recorder reaches the outside only through [`source::Cluster`], [`host::Host`] and the store,
//! so `simulation` can replace all three.
//!
//! # Invariants
//!
//! - **A received revision stays until it is stored**, or until the process ends. A full spool
//!   pauses the watch. A session discards revisions only if no chain can take them: their chain is
//!   gone or was never finished, or their member is not proven to continue it.
//! - **`--once` succeeds only if the current revision and any due snapshot are stored.**
//! - **One member's word never replaces a history.** A cluster ID is not an identity, so the data
//!   decides whether a member continues the backup, or else the raft index. A new history needs more
//!   than half of all endpoints, and no live writer. A standby compares histories too.
//! - **A snapshot leaves no gap.** One watch serves successive chains. A new chain takes its first
//!   revisions from the old one or from the spool, and becomes visible only when it has caught up.
//! - **Alive means recording.** Health comes from what was stored, not from what was attempted.
//!   Gaps, changes of history and overdue snapshots are stored in the backup.
//! - **A backup does not stall the cluster.** By default, a large database is hashed only to check a
//!   snapshot against two or more other members. A snapshot job replays no long history.
//! - The recorder uses one connection to one member.
//! - The recorder avoids watch fragments, because etcd builds them in quadratic time.

mod compare;
mod etcd;
mod full;
mod host;
mod index_lead;
mod link;
mod machine;
mod part;
mod peers;
mod pruning;
mod receive;
mod recorder;
mod schedule;
mod session;
mod settings;
#[cfg(test)]
mod simulation;
mod source;
mod spool;
mod standby;
mod status;
mod survey;
mod tip;
mod unhashed;
mod upload;
mod volume;
mod writes;

pub(crate) use machine::Recorded;
pub(crate) use recorder::BackupRecorder;
pub(crate) use settings::{FILE_SIZE, OnHistoryChange, RecorderSettings};
pub(crate) use status::{FailedPart, RecorderObserver, RecorderReport, RecorderRole};
