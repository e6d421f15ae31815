//! Tells a lost quorum from a member that is only cut off.
//!
//! Both look the same from that member. The quorum counts as lost only if too few voters can be
//! serving out of this machine's sight. A voter is down if both its ports refuse connections.
//!
//! A lost host is silent, so a voter also counts as lost if both its ports are, and this machine
//! should reach it. That needs an answer from a member on another host, because all other hosts are
//! silent to one that has lost its own network. A refusal is no such answer: that host can be on this
//! side of a partition.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};
use std::time::Duration;

use futures_util::future::{join, join_all};
use tokio::net::lookup_host;
use tokio::time::{Instant, timeout};

use super::{Liveness, MemberSurvey, Reply, for_probes};
use crate::base::text::host::is_loopback;
use crate::client::members::{Topology, advertises};
use crate::client::{Cause, Client, Endpoint, Error};
use crate::format::schema::quorum;
use crate::pb::etcdserverpb::{Member, MemberListResponse, StatusResponse};

const PEER_PORT_TIMEOUT: Duration = Duration::from_secs(2);

/// The voters of a cluster in which an endpoint has no working leader.
#[derive(Debug, Default)]
pub(crate) struct Census {
    pub(crate) is_quorum_lost: bool,
    /// The endpoint and the status of each voter that answers with its listed ID.
    pub(crate) voters: Vec<(String, StatusResponse)>,
}

impl Census {
    /// Without a member list, the result has no voters, and proves no loss.
    pub(crate) async fn take(client: &Client) -> Self {
        let client = &for_probes(client).wait_for_ready(false);
        let survey = match Topology::discover_quickly(client).await {
            Ok(topology) if topology.list_error.is_none() => MemberSurvey::new(topology, &[]),
            _ => return Self::default(),
        };
        let liveness = survey.liveness(client, client).await;
        let listed: Vec<_> = survey.members().iter().filter(|member| !member.is_learner).collect();
        let mut voters = Vec::new();
        let mut absent = Vec::new();
        let mut may_serve = false;
        for member in &listed {
            let location = survey.locate(client, member).await;
            match (&location.status, &liveness[&member.id]) {
                (Ok(status), liveness) => {
                    may_serve |= liveness.failure().is_none();
                    voters.push((location.endpoint.clone(), status.clone()));
                }
                (Err(_), Liveness::Down) if !answers_peers(client, member).await => {}
                (Err(_), _) => absent.push(member),
            }
        }
        if may_serve {
            return Self { is_quorum_lost: false, voters };
        }
        let survivors = join_all(voters.iter().map(|(endpoint, _)| is_own_address(endpoint)));
        let has_network = survivors.await.contains(&Some(false));
        let losses = absent.into_iter().map(|member| survey.is_lost(client, member, has_network));
        let unseen = join_all(losses).await.into_iter().filter(|is_lost| !is_lost).count();
        Self { is_quorum_lost: unseen < quorum(listed.len()), voters }
    }
}

/// Returns whether the sender of a member list is its only voter. No member has a newer state then.
pub(crate) fn is_from_only_voter(list: &MemberListResponse) -> bool {
    let voters = list.members.iter().filter(|member| !member.is_learner);
    list.sender().is_some_and(|sender| voters.map(|voter| voter.id).eq([sender]))
}

/// Like [`Client::confirm_current`], but waits for a slow member as long as the client allows.
///
/// A member without a leader rejects the read, so a lost quorum does not use up that time.
pub(crate) async fn await_current(client: &Client) -> Result<Client, Error> {
    let Some(deadline) = client.limit() else { return client.confirm_current().await };
    let client = client.with_deadline(deadline);
    loop {
        match client.confirm_current().await {
            Err(error) if is_pending(&error) && Instant::now() < deadline => {}
            result => return result,
        }
    }
}

fn is_pending(error: &Error) -> bool {
    matches!(error, Error::Deadline { .. })
        && error.failures().iter().any(|failure| matches!(failure.cause, Cause::Pending(_)))
}

/// Returns whether nothing listens at an address of this machine. On the way to another machine, a
/// firewall can also refuse a connection.
pub(crate) fn has_no_listener(address: &Endpoint, cause: Option<&Cause>) -> bool {
    cause == Some(&Cause::Refused) && is_loopback(&address.name)
}

impl MemberSurvey {
    /// Returns whether a voter without a status has stopped, or has vanished with its host.
    async fn is_lost(&self, client: &Client, member: &Member, has_network: bool) -> bool {
        if self.has_stopped(client, member).await || self.refuses_both_ports(client, member).await {
            return true;
        }
        let location = self.locate(client, member).await;
        let is_silent =
            location.is_out_of_reach() || matches!(location.cause, Some(Cause::Silent(_)));
        if !is_silent || client.service_at(&location.endpoint).is_some() {
            return false;
        }
        if !has_network && is_own_address(&location.endpoint).await != Some(true) {
            return false;
        }
        if client.endpoints().iter().any(|given| advertises(member, given)) {
            !answers_peers(client, member).await
        } else {
            self.has_closed_peer_port(client, member).await
        }
    }

    /// Returns whether the host of a member is up, and has no listener on either port.
    async fn refuses_both_ports(&self, client: &Client, member: &Member) -> bool {
        let location = self.locate(client, member).await;
        if location.cause != Some(Cause::Refused)
            || client.service_at(&location.endpoint).is_some()
            || member.peer_ur_ls.is_empty()
        {
            return false;
        }
        let ports = Vec::from_iter(member.peer_ur_ls.iter().map(|url| Endpoint::parse(url, false)));
        // Do not judge a loopback address, which for a remote member would lead to this machine.
        if Endpoint::parse(&location.endpoint, false).is_local()
            || ports.iter().any(Endpoint::is_local)
        {
            return false;
        }
        let deadline = Instant::now() + PEER_PORT_TIMEOUT;
        let greetings = join_all(ports.iter().map(|port| client.observe_port(port, deadline)));
        greetings.await.iter().all(|greeting| matches!(greeting, Err(Cause::Refused)))
    }

    /// Returns whether something shows that a member without a status does not run. Silence does not.
    pub(crate) async fn has_stopped(&self, client: &Client, member: &Member) -> bool {
        let location = self.locate(client, member).await;
        if let Some(service) = client.service_at(&location.endpoint) {
            return !service.workload.state().is_running;
        }
        // A member without a name has never started.
        if member.name.is_empty() {
            return true;
        }
        let address = |url: &str| Endpoint::parse(url, false);
        // Trust a refusal on loopback only if the cluster is on this machine. The loopback address
        // of a remote member would also lead here.
        let is_local = self.topology.own_seeds().any(|(seed, _)| address(seed).is_local());
        if !is_local || !has_no_listener(&address(&location.endpoint), location.cause.as_ref()) {
            return false;
        }
        !answers_peers(client, member).await
    }

    /// Returns whether both ports of a member are closed, although this machine reaches the peer port
    /// of a voter. A firewall that lets it replicate would hardly cause that.
    pub(crate) async fn has_closed_ports(&self, client: &Client, member: &Member) -> bool {
        let location = self.locate(client, member).await;
        location.is_out_of_reach()
            && client.service_at(&location.endpoint).is_none()
            && self.has_closed_peer_port(client, member).await
    }

    async fn has_closed_peer_port(&self, client: &Client, member: &Member) -> bool {
        let voters = self.members().iter().filter(|it| !it.is_learner);
        let voters = join_all(voters.map(|voter| answers_peers(client, voter)));
        let (answers, voters) = join(answers_peers(client, member), voters).await;
        !answers && voters.contains(&true)
    }
}

/// Returns whether the URL leads to this machine, or `None` if it has no address or no route.
async fn is_own_address(url: &str) -> Option<bool> {
    let endpoint = Endpoint::parse(url, false);
    if endpoint.is_local() {
        return Some(true);
    }
    let lookup = lookup_host((endpoint.name.as_str(), endpoint.port()?));
    let address = timeout(PEER_PORT_TIMEOUT, lookup).await.ok()?.ok()?.next()?;
    let any: IpAddr =
        if address.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    // This sends no packet. The route to an own address has that address as its source.
    let socket = UdpSocket::bind((any, 0)).ok()?;
    socket.connect(address).ok()?;
    Some(address.ip().is_loopback() || socket.local_addr().ok()?.ip() == address.ip())
}

async fn answers_peers(client: &Client, member: &Member) -> bool {
    let ports = member.peer_ur_ls.iter().map(|url| Endpoint::parse(url, false));
    join_all(ports.map(|port| peer_port_answers(client, port))).await.contains(&true)
}

async fn peer_port_answers(client: &Client, port: Endpoint) -> bool {
    let deadline = Instant::now() + PEER_PORT_TIMEOUT;
    match client.observe_port(&port, deadline).await {
        Ok(greeting) if port.tls => greeting.into_handshake().is_some(),
        Ok(_) => client.peer_page(&port, "/version", deadline).await.is_some(),
        Err(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_an_address_of_this_machine_is_its_own() {
        for url in ["http://127.0.0.2:2379", "localhost:2379", "unix:etcd.sock"] {
            assert_eq!(is_own_address(url).await, Some(true), "{url}");
        }
        // This address is reserved for documentation.
        assert_ne!(is_own_address("http://192.0.2.1:2379").await, Some(true));
    }
}
