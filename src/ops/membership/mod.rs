//! Predicts the effect of a membership change on a live cluster.
//!
//! [`observe()`] finds out which members take part in raft. [`Forecast::new`] applies a
//! [`ProposedChange`] to that, and does no I/O.

mod corruption;
mod downgrade;
mod forecast;
mod observation;
mod observe;
mod stray_learner;
mod upgrade;

pub(crate) use corruption::find_suspects;
pub(crate) use downgrade::DowngradeState;
pub(crate) use forecast::{Forecast, MembershipRisk, ProposedChange};
pub(crate) use observation::{ClusterObservation, RaftPresence};
pub(crate) use observe::observe;
pub(crate) use stray_learner::await_learner;
pub(crate) use upgrade::{Upgrade, storage_version};

#[cfg(test)]
pub(crate) mod tests;
