//! Records a cluster: takes snapshots, follows a watch and stores the changes.
//!
//! `machine` has the states. The recorder reaches the outside only through [`source::Cluster`],
//! [`host::Host`] and the store, so `simulation` can replace all three.
//!
//! # Invariants
//!
//! - **One member's word never replaces a history.** A cluster ID is not an identity, so only data
//!   decides whether a member continues the backup. A new history needs more than half of all
//!   endpoints, and no live writer. A standby compares histories too.
//! - **An unbroken watch leaves no gap.** One watch serves successive chains. A new chain copies
//!   its first revisions from the old one, or from a local spool, and becomes visible only when it
//!   has caught up. During a storage outage, the changes wait in that spool.
//! - **Alive means recording.** A permanent error ends the process. Health comes from what was
//!   stored, not from what was attempted. Gaps, changes of history and overdue snapshots are stored
//!   in the backup.
//! - The recorder uses one connection to one member.
//! - The recorder avoids watch fragments, because etcd builds them in quadratic time.

mod batch;
mod compare;
mod etcd;
mod follow;
mod full;
mod host;
mod leases;
mod machine;
mod peers;
mod pruning;
mod recorder;
mod schedule;
#[cfg(test)]
mod simulation;
mod source;
mod spool;
mod standby;
mod status;
mod successor;
mod survey;
mod tip;
mod upload;

pub(crate) use recorder::{FILE_SIZE, Observer, OnHistoryChange, Recorded, Recorder, Settings};
pub(crate) use status::{Failure, Report, Role};
