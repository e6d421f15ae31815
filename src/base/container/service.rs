//! What a workload's settings say about the etcd in it, and which workloads form one cluster.

use super::{Workload, WorkloadIdentity};
use crate::base::excerpt::Url;
use crate::pb::etcdserverpb::Member;

/// The etcd in a workload. A setting that cannot be read is `None` or empty.
#[derive(Debug, Clone)]
pub(crate) struct EtcdService {
    pub(crate) workload: Workload,
    /// The member's name and client URLs, as far as the settings give them.
    pub(crate) identity: WorkloadIdentity,
    /// The address on which etcd has bound its client port.
    pub(crate) listener: String,
    pub(crate) port: u16,
    pub(crate) uses_tls: Option<bool>,
    /// The name to expect in the server certificate.
    pub(crate) server_name: String,
    pub(crate) requires_client_certificate: bool,
    pub(crate) peer_urls: Vec<Url>,
    /// The peer URLs of the other members in `--initial-cluster`.
    pub(crate) initial_peers: Vec<Url>,
    /// The settings start a cluster of one member.
    pub(crate) starts_alone: bool,
    /// Reads the settings again, after a restart. Higher layers know etcd's flags and its log.
    pub(crate) read_settings: fn(Workload) -> Self,
    /// Reads the identity from the log's record of the start.
    pub(crate) read_log: fn(&Workload) -> Option<WorkloadIdentity>,
}

impl EtcdService {
    /// Returns the endpoint that stands for this service. Only [`super::WorkloadRoutes`] can
    /// resolve it.
    ///
    /// Unlike a forwarded port or an IP address, it stays the same after a restart. Unlike an
    /// advertised URL, it is always known and unique.
    pub(crate) fn endpoint(&self) -> String {
        let scheme = self.uses_tls.map_or("", |tls| if tls { "https://" } else { "http://" });
        format!("{scheme}{}:{}", self.host(), self.port)
    }

    pub(super) fn host(&self) -> String {
        match &self.workload {
            Workload::Container(container) => container.name.clone(),
            Workload::Pod(pod) => format!("{}.{}", pod.name, pod.namespace),
        }
    }

    /// Selects the services that may be the other members. Only a member list proves that.
    pub(crate) fn peers_among(&self, mut neighbors: Vec<Self>) -> Vec<Self> {
        // Two copies of one Compose file have equal peer URLs, and they can share a network.
        let mut twins = neighbors.clone();
        twins.retain(|other| overlap(&self.peer_urls, &other.peer_urls));
        let is_in_copy = |other: &Self| {
            !self.is_deployed_with(other) && twins.iter().any(|twin| twin.is_deployed_with(other))
        };
        neighbors.retain(|other| self.is_peer(other) && !is_in_copy(other));
        // Of the containers with one peer URL, keep the best, because a member's former container
        // may still exist. Prefer the same deployment, and then a running container.
        neighbors.sort_by_key(|it| (!self.is_deployed_with(it), !it.workload.state().is_running));
        let mut peers = Vec::<Self>::new();
        for other in neighbors {
            if !peers.iter().chain([self]).any(|it| overlap(&it.peer_urls, &other.peer_urls)) {
                peers.push(other);
            }
        }
        peers
    }

    fn is_deployed_with(&self, other: &Self) -> bool {
        match (&self.workload, &other.workload) {
            (Workload::Container(one), Workload::Container(other)) => one.is_deployed_with(other),
            _ => true,
        }
    }

    fn is_peer(&self, other: &Self) -> bool {
        let is_sibling = matches!(
            (&self.workload, &other.workload),
            (Workload::Pod(one), Workload::Pod(other)) if one.is_sibling(other)
        );
        is_sibling && !(self.starts_alone && other.starts_alone) || self.is_configured_with(other)
    }

    /// Returns whether `--initial-cluster` of one service has the peer URL of the other.
    pub(crate) fn is_configured_with(&self, other: &Self) -> bool {
        overlap(&self.initial_peers, &other.peer_urls)
            || overlap(&other.initial_peers, &self.peer_urls)
    }

    pub(crate) fn may_run(&self, member: &Member) -> bool {
        self.likeness(member).is_some()
    }

    /// Returns how strongly the settings show that this service runs `member`, if they do.
    pub(super) fn likeness(&self, member: &Member) -> Option<u8> {
        let name = self.workload.name();
        let address = match &self.workload {
            Workload::Pod(pod) => pod.manifest.status.pod_ip.as_deref(),
            Workload::Container(_) => None,
        };
        let has_own_host = |url: &Url| {
            let url = url.address();
            url.split(['/', '.', ':']).nth(3) == Some(name)
                || address
                    .is_some_and(|it| url.replace(['[', ']'], "").contains(&format!("/{it}:")))
        };
        let urls: Vec<_> = member.peer_ur_ls.iter().map(Url::new).collect();
        if overlap(&self.peer_urls, &urls) {
            Some(2)
        } else if self.identity.name.as_deref().unwrap_or(name) == member.name {
            Some(1)
        } else {
            (self.peer_urls.is_empty() && urls.iter().any(has_own_host)).then_some(0)
        }
    }
}

fn overlap(one: &[Url], other: &[Url]) -> bool {
    one.iter().any(|url| url.is_among(other))
}
