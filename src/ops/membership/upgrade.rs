//! Notices that a removal finishes an upgrade.
//!
//! The cluster version is the lowest version of all members, including those that are down.

use super::observe::Observation;
use crate::client::Client;
use crate::pb::etcdserverpb::StatusResponse;
use crate::release::Version;

/// A rise of the cluster version, as minor versions of etcd 3.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Upgrade {
    pub(crate) from: i64,
    pub(crate) to: i64,
}

impl Upgrade {
    /// Also returns `None` if the version of a remaining member is unknown.
    pub(super) fn after_removal(cluster: &Observation, id: u64) -> Option<Self> {
        let from = cluster.cluster_version.as_ref()?.minor;
        let minor = |id| cluster.versions.get(&id).map(|version| version.minor);
        let staying = cluster.members.iter().filter(|(member, _)| member.id != id);
        let to = staying.map(|(member, _)| minor(member.id)).min()??;
        Self::between(from, to).filter(|_| minor(id).is_none_or(|own| own < to))
    }

    /// A new cluster has the version 3.0 until all of its members have answered.
    pub(crate) fn between(from: i64, to: i64) -> Option<Self> {
        (from.checked_add(1) == Some(to)).then_some(Self { from, to })
    }
}

/// Returns whether a downgrade keeps the cluster version from rising.
pub(crate) fn is_downgrading(statuses: &[&StatusResponse]) -> bool {
    statuses.iter().flat_map(|status| &status.downgrade_info).any(|info| info.enabled)
}

/// Since etcd 3.6, the storage version follows the cluster's.
pub(crate) fn storage_version(statuses: &[&StatusResponse]) -> Option<Version> {
    statuses.iter().find_map(|status| Version::parse(&status.storage_version))
}

/// Returns the cluster version, unless a downgrade keeps it from rising.
pub(super) async fn fetch_cluster_version(
    member: &Client,
    statuses: &[&StatusResponse],
) -> Option<Version> {
    if is_downgrading(statuses) {
        return None;
    }
    let page = member.http_page("/version").await.unwrap_or_default();
    let page: serde_json::Value = serde_json::from_str(&page).unwrap_or_default();
    match page["etcdcluster"].as_str() {
        Some(text) => Version::parse(text),
        // The port may serve only gRPC.
        None => storage_version(statuses),
    }
}
