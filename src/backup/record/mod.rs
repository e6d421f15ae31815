//! Records a cluster: takes snapshots, follows a watch and stores the changes.
//!
//! `machine` has the states, and docs/architecture.md has the invariants that they keep. The
//! recorder reaches the outside only through [`source::Cluster`], [`host::Host`] and the store, so
//! `simulation` can replace all three.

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
