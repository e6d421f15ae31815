//! Collects facts about the members of a live cluster, for `status`, `member` and the doctor.
//!
//! Apart from a password login, no request here needs a quorum or appends to the raft log.

mod debug_vars;
mod metrics;
mod overview;
mod readiness;
mod roles;
mod status;

pub(crate) use debug_vars::{CATCH_UP_TIME, fetch_arguments, find_missing_entries, find_zombies};
pub(crate) use metrics::{FSYNC, METRICS_HINT, Metrics, Sample};
pub(crate) use overview::{Activity, MemberView, Overview};
pub(crate) use readiness::{Lag, Readiness, Replication};
pub(crate) use roles::{Roles, Testimony};
pub(crate) use status::{alarmed, check_sender, fetch_status, is_cut_off, lag};
