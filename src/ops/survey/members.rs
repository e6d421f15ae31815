//! Finds the way to each member of a cluster, and to its metrics.

use std::collections::BTreeMap;
use std::sync::Mutex;

use futures_util::future::{join, join_all};
use tokio::sync::OnceCell;

use super::probe::{MAX_ATTEMPTS, pause};
use super::{EvidenceSource, MemberEvidence, MemberMetrics, MemberProbe, Reply};
use crate::base::excerpt::Url;
use crate::client::members::{LocatedMember, Topology, display_name};
use crate::client::{Cause, Client, Error};
use crate::pb::etcdserverpb::Member;

/// The members of a cluster, as `status`, the doctor and every guard reach them.
///
/// It looks for a member when a check first needs it, so a silent client port delays only the
/// evidence of its own member. That first caller's client sets the timeout. Every probe waits until
/// the metrics listeners are identified.
#[derive(Debug)]
pub(crate) struct MemberSurvey {
    pub(crate) topology: Topology,
    locations: BTreeMap<u64, OnceCell<LocatedMember>>,
    metrics_urls: Vec<Url>,
    listeners: OnceCell<Listeners>,
}

/// The separate metrics listeners of `--metrics-urls`.
#[derive(Debug, Default)]
pub(crate) struct Listeners {
    /// By the ID of the member that answered there.
    urls: BTreeMap<u64, String>,
    /// The pages that named those members, until a check takes them.
    first_pages: Mutex<BTreeMap<u64, MemberMetrics>>,
    /// One error for each other URL.
    pub(crate) errors: Vec<String>,
}

impl MemberSurvey {
    pub(crate) fn new(topology: Topology, metrics_urls: &[Url]) -> Self {
        Self {
            locations: topology.members.iter().map(|it| (it.id, OnceCell::new())).collect(),
            topology,
            metrics_urls: metrics_urls.to_vec(),
            listeners: OnceCell::new(),
        }
    }

    /// Lists the members, which needs no quorum.
    pub(crate) async fn list(client: &Client, metrics_urls: &[Url]) -> Result<Self, Error> {
        let topology = Topology::discover_quickly(client).await?;
        if let Some(error) = topology.list_error {
            return Err(error);
        }
        Ok(Self::new(topology, metrics_urls))
    }

    pub(crate) fn members(&self) -> &[Member] {
        &self.topology.members
    }

    pub(crate) async fn listeners(&self, client: &Client) -> &Listeners {
        let is_member = |id| self.locations.contains_key(&id);
        self.listeners.get_or_init(|| Listeners::read(client, &self.metrics_urls, is_member)).await
    }

    /// Looks for `member` once, and keeps the result. It must be one of [`MemberSurvey::members`].
    pub(crate) async fn locate(&self, client: &Client, member: &Member) -> &LocatedMember {
        let search = async {
            let mut location = self.topology.locate(client, member).await;
            for attempt in 1..MAX_ATTEMPTS {
                if !self.may_be_balancer(&location) {
                    break;
                }
                pause(member.id, attempt).await;
                location = self.topology.locate(client, member).await;
            }
            location
        };
        self.locations[&member.id].get_or_init(|| search).await
    }

    /// Returns whether another member answered at a URL that several members advertise.
    fn may_be_balancer(&self, location: &LocatedMember) -> bool {
        let is_other_member =
            location.status.is_err() && location.cause.is_none() && !location.endpoint.is_empty();
        is_other_member && self.topology.is_shared(&location.endpoint)
    }

    pub(crate) async fn probe(&self, client: &Client, member: &Member) -> MemberProbe {
        let (location, listeners) = join(self.locate(client, member), self.listeners(client)).await;
        let port = || client.at(&location.endpoint);
        // Read the metrics even of a member whose status is pending. A defragmentation blocks the
        // status, but not the metrics.
        let is_busy = matches!(location.cause, Some(Cause::Pending(_)));
        let probe = MemberProbe {
            id: member.id,
            name: display_name(member),
            port: location.status.as_ref().map(|_| port()).map_err(String::clone),
            metrics_port: is_busy.then(port),
            listener_errors: Vec::new(),
        };
        listeners.attach(client, probe)
    }

    /// Returns a reading of the member's metrics, which can be as old as this survey.
    pub(crate) async fn first_metrics(
        &self,
        client: &Client,
        member: &Member,
    ) -> MemberEvidence<MemberMetrics> {
        match self.listeners(client).await.take_first_page(member.id) {
            Some(page) => MemberEvidence::new(
                member.id,
                &display_name(member),
                EvidenceSource::Metrics,
                Ok(page),
            ),
            None => self.probe(client, member).await.metrics().await,
        }
    }
}

impl Listeners {
    /// Finds out which member answers at each URL.
    pub(crate) async fn read(
        client: &Client,
        urls: &[Url],
        is_member: impl Fn(u64) -> bool,
    ) -> Self {
        let pages = join_all(urls.iter().map(async |url| {
            let page = MemberMetrics::fetch(&client.at(&url.address())).await?;
            let id = page.sender().filter(|id| is_member(*id));
            Ok::<_, String>((id.ok_or("its metrics belong to no member of this cluster")?, page))
        }));
        let mut listeners = Self::default();
        let mut first_pages = BTreeMap::new();
        for (url, page) in urls.iter().zip(pages.await) {
            match page {
                Ok((id, page)) => {
                    listeners.urls.insert(id, url.address());
                    first_pages.insert(id, page);
                }
                Err(reason) => listeners.errors.push(format!("{url}: {reason}")),
            }
        }
        Self { first_pages: Mutex::new(first_pages), ..listeners }
    }

    pub(crate) fn has(&self, id: u64) -> bool {
        self.urls.contains_key(&id)
    }

    /// Makes `probe` read its metrics from the member's listener, if it has one.
    pub(crate) fn attach(&self, client: &Client, probe: MemberProbe) -> MemberProbe {
        match self.urls.get(&probe.id) {
            Some(url) => MemberProbe { metrics_port: Some(client.at(url)), ..probe },
            None => MemberProbe { listener_errors: self.errors.clone(), ..probe },
        }
    }

    fn take_first_page(&self, id: u64) -> Option<MemberMetrics> {
        self.first_pages.lock().expect("no panic while it is held").remove(&id)
    }
}
