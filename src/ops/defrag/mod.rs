//! Defragments a cluster one member at a time, with the steps around it that clear a NOSPACE alarm.
//!
//! ```text
//! for each member, the leader last:
//!     select       skip it unless the condition holds
//!     wait         until it sends no backup and no snapshot
//!     probe        a member that receives a snapshot meanwhile can lose it (etcd#20271)
//!     compact      wait until this member has deleted the old revisions
//!     move leader  before a long pause, which would stall the lease renewals of all members
//!     defragment
//!     catch up
//! disarm           only if every member is below its quota
//! ```

mod catch_up;
mod condition;
mod disarm;
mod long_pause;
mod plan;
mod report;
mod rolling;
mod transfers;
mod usage;

pub(crate) use condition::SizeCondition;
pub(crate) use report::{DefragEvent, OnlineDefragError};
pub(crate) use rolling::{DefragOptions, defragment};
