//! Notices that a removal finishes an upgrade.
//!
//! The cluster version is the lowest version of all members, including those that are down.

use super::observation::ClusterObservation;
use crate::base::release::Version;
use crate::client::Client;
use crate::ops::survey::EvidenceGap;
use crate::pb::etcdserverpb::StatusResponse;

/// A rise of the cluster version, as minor versions of etcd 3.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Upgrade {
    pub(crate) from: i64,
    pub(crate) to: i64,
}

impl Upgrade {
    /// Fails if the answer depends on a version that is unknown.
    pub(super) fn after_removal(
        cluster: &ClusterObservation,
        id: u64,
    ) -> Result<Option<Self>, Vec<EvidenceGap>> {
        let minor = |id| cluster.versions.get(&id).map(|version| version.minor);
        let staying = cluster.members.iter().map(|(member, _)| member.id).filter(|it| *it != id);
        let unknown = staying.clone().filter(|id| minor(*id).is_none());
        let mut gaps: Vec<_> = unknown.map(|id| cluster.release_gap(id)).collect();
        let Some(to) = staying.filter_map(minor).min() else {
            return if gaps.is_empty() { Ok(None) } else { Err(gaps) };
        };
        if cluster.downgrade.is_in_progress() || minor(id).is_some_and(|own| own >= to) {
            return Ok(None);
        }
        let Some(from) = cluster.cluster_version.as_ref().map(|it| it.minor).or(minor(id)) else {
            // Report the gap in the leader's metrics, which would have had the cluster version.
            let leader = cluster.roles.leader.and_then(|(_, id)| cluster.metrics_gaps.get(&id));
            gaps.push(leader.cloned().unwrap_or_else(|| cluster.release_gap(id)));
            return Err(gaps);
        };
        match Self::between(from, to) {
            Some(_) if !gaps.is_empty() => Err(gaps),
            upgrade => Ok(upgrade),
        }
    }

    /// Returns an upgrade only for a rise by one minor version. A larger rise is that of a new
    /// cluster, which has the version 3.0 until all of its members have answered.
    pub(crate) fn between(from: i64, to: i64) -> Option<Self> {
        (from.checked_add(1) == Some(to)).then_some(Self { from, to })
    }
}

/// Returns the storage version, which follows the cluster version since etcd 3.6.
pub(crate) fn storage_version(statuses: &[&StatusResponse]) -> Option<Version> {
    statuses.iter().find_map(|status| Version::parse(&status.storage_version))
}

/// Returns the cluster version, which all current members share.
pub(super) async fn fetch_cluster_version(
    member: &Client,
    statuses: &[&StatusResponse],
) -> Option<Version> {
    let page = member.http_page("/version").await.unwrap_or_default();
    let page: serde_json::Value = serde_json::from_str(&page).unwrap_or_default();
    match page["etcdcluster"].as_str() {
        Some(text) => Version::parse(text),
        // Fall back on the statuses, because the port may serve only gRPC.
        None => storage_version(statuses),
    }
}
