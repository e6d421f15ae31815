//! Collects evidence from the members of a live cluster, for `status`, the doctor and every guard.
//!
//! A [`MemberSurvey`] finds the members, and gives a [`MemberProbe`] for each. A probe returns
//! [`MemberEvidence`]: the reply of the member that was asked, or the [`EvidenceGap`] that explains
//! its absence.
//! A check that lacks evidence refuses, or adds its question to an [`Unchecked`].
//! A [`MemberView`] gathers the status and the metrics of one member.
//!
//! [`Liveness`] says whether a member works. Only its probe and a password login append to the raft
//! log. Only those and the linearizable requests need a quorum.

mod census;
mod debug_vars;
mod evidence;
mod links;
mod liveness;
mod member_view;
mod members;
mod metrics;
mod overview;
mod probe;
mod readiness;
mod roles;
mod status;
mod unchecked;

pub(crate) use census::{Census, await_current, has_no_listener, is_from_only_voter};
pub(crate) use debug_vars::{CATCH_UP_TIME, fetch_arguments, find_missing_entries, find_zombies};
pub(crate) use evidence::{EvidenceGap, EvidenceSource, MemberEvidence, Reply};
pub(crate) use links::{ElectionForecast, PeerLinks, describe_broken_links};
pub(crate) use liveness::{Liveness, for_probes};
pub(crate) use member_view::MemberView;
pub(crate) use members::{Listeners, MemberSurvey};
pub(crate) use metrics::{FSYNC, MemberMetrics, Sample, Transfer};
pub(crate) use overview::{ClusterOverview, MemberActivity, OverviewExtent};
pub(crate) use probe::MemberProbe;
pub(crate) use readiness::{Lag, Readiness, Replication};
pub(crate) use roles::{RaftRoles, Testimony};
pub(crate) use status::{alarmed, is_cut_off, lag};
pub(crate) use unchecked::{METRICS_HINT, Unchecked};
