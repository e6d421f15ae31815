//! Looks up members by name, and finds an endpoint for each. No request here needs a quorum.

use std::cmp::Reverse;
use std::pin::pin;
use std::time::Duration;

use futures_util::future::{self, Either, join_all, select_ok};

use crate::base::diagnostic::Diagnostic;
use crate::base::excerpt::Url;
use crate::client::choice::{Candidate, EndpointStanding, majority};
use crate::client::transport::endpoint::Endpoint;
use crate::client::{Cause, Client, Error};
use crate::pb::etcdserverpb::{
    Member, MemberListRequest, MemberListResponse, ResponseHeader, StatusResponse,
};

/// The timeout for probing a member's advertised URLs when one of the client's endpoints already
/// reaches the member. It is short, because that endpoint can serve as a fallback.
const OPTIONAL_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// An endpoint, and its reply to a status request.
type Probe = (String, Result<StatusResponse, Error>);

/// Why a name or an ID does not select one member.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SelectError {
    #[error("no member has the name or ID {wanted:?}")]
    Unknown { wanted: String, members: String },
    #[error("several members have the name {wanted:?}")]
    Ambiguous { wanted: String, members: String },
}

impl From<SelectError> for Diagnostic {
    fn from(error: SelectError) -> Self {
        Self::new(&error).hint(match &error {
            SelectError::Unknown { members, .. } => format!("the members are {members}"),
            SelectError::Ambiguous { members, .. } => format!("use the ID of one: {members}"),
        })
    }
}

/// Returns the member with this hexadecimal ID, or else the only one with this name.
pub(crate) fn select<'m>(members: &'m [Member], wanted: &str) -> Result<&'m Member, SelectError> {
    let id = u64::from_str_radix(wanted, 16).ok();
    if let Some(member) = members.iter().find(|member| Some(member.id) == id) {
        return Ok(member);
    }
    let named: Vec<_> =
        members.iter().filter(|member| !wanted.is_empty() && member.name == wanted).collect();
    let wanted =
        if wanted.contains(':') { Url::new(wanted).to_string() } else { wanted.to_owned() };
    match named[..] {
        [member] => Ok(member),
        [] => Err(SelectError::Unknown { wanted, members: describe(members) }),
        _ => Err(SelectError::Ambiguous { wanted, members: describe(named) }),
    }
}

fn describe<'m>(members: impl IntoIterator<Item = &'m Member>) -> String {
    let describe = |member: &Member| match member.name.as_str() {
        "" => format!("{:x} (not started)", member.id),
        name => format!("{} ({:x})", name.escape_debug(), member.id),
    };
    members.into_iter().map(describe).collect::<Vec<_>>().join(", ")
}

/// Returns the member's name, or its ID if it has not started.
pub(crate) fn display_name(member: &Member) -> String {
    if member.name.is_empty() { format!("{:x}", member.id) } else { member.name.clone() }
}

/// The members of the cluster that most of a client's endpoints belong to.
#[derive(Debug, Default)]
pub(crate) struct Topology {
    pub(crate) cluster_id: u64,
    /// In name order.
    pub(crate) members: Vec<Member>,
    /// The error from `MemberList`, if it failed. `members` then holds only the members that
    /// responded at the client's endpoints.
    pub(crate) list_error: Option<Error>,
    /// The endpoints that the client was configured with, and the status reply of each.
    pub(crate) seeds: Vec<Probe>,
    /// The seeds that belong to another cluster.
    pub(crate) foreign: Vec<String>,
    /// The seeds that belong to another cluster with the same ID.
    pub(crate) split: Vec<String>,
    /// The seeds that are gRPC proxies.
    pub(crate) proxies: Vec<String>,
    /// The endpoints that [`Topology::discover_quickly`] did not wait for. They are not in `seeds`.
    slow: Vec<String>,
    /// Whether probes ask only for the IDs, which needs no login. Each status then has only a header.
    ids_only: bool,
}

/// The URLs at which a client may dial a member.
struct ClientUrls {
    /// No other member advertises these.
    own: Vec<String>,
    shared: Vec<String>,
}

/// The endpoint that was chosen for a member, and the result of probing it.
#[derive(Debug, Clone)]
pub(crate) struct LocatedMember {
    pub(crate) endpoint: String,
    /// The member's status, or why it is unreachable.
    pub(crate) status: Result<StatusResponse, String>,
    /// Why the request to `endpoint` failed, if it did.
    pub(crate) cause: Option<Cause>,
    /// The ID of the cluster that answered at the member's own URL, if it is not this one.
    pub(crate) other_cluster: Option<u64>,
    /// Whether a connection to one of the member's own URLs reached a server. `None` if none was tried.
    own_url_connects: Option<bool>,
}

impl LocatedMember {
    /// Returns whether the member was not reached because none of its own URLs connects.
    pub(crate) fn is_out_of_reach(&self) -> bool {
        self.status.is_err() && self.own_url_connects == Some(false)
    }
}

/// The hint for a machine that [`is_outside`].
pub(crate) const OUTSIDE_HINT: &str =
    "use --pod or --container, or forward a port to each member and list them all in --endpoints";

/// Returns whether this machine is outside the members' network, as behind a tunnel: no member's own
/// URL connects, not even that of a member that answers. The silence of the others then says nothing.
pub(crate) fn is_outside<'l>(locations: impl IntoIterator<Item = &'l LocatedMember>) -> bool {
    let tried: Vec<_> =
        locations.into_iter().filter(|location| location.own_url_connects.is_some()).collect();
    tried.iter().all(|location| location.own_url_connects == Some(false))
        && tried.iter().any(|location| location.status.is_ok())
        && tried.iter().any(|location| location.status.is_err())
}

impl Topology {
    /// Lists the members. Fails if no endpoint reports its status, or if no cluster has the most.
    pub(crate) async fn discover(client: &Client) -> Result<Self, Error> {
        Self::from_vetted(client, client.vet_endpoints().await?).await
    }

    /// Like [`Topology::discover`], but a silent endpoint delays only the search for its own member.
    pub(crate) async fn discover_quickly(client: &Client) -> Result<Self, Error> {
        let mut vetted = client.vet_endpoints_quickly().await?;
        // Count a member as slow if only the others have a leader, because it blocks on a new login
        // token.
        let has_leader = vetted
            .iter()
            .any(|each| each.is_in_cluster() && each.view.leader.is_some_and(|id| id != 0));
        let is_slow = |each: &mut Candidate| match each.standing {
            EndpointStanding::Silent => true,
            EndpointStanding::Unchecked => {
                has_leader && each.view.leader == Some(0) && !each.view.is_proxy
            }
            _ => false,
        };
        let slow = vetted.extract_if(.., is_slow).map(|each| each.endpoint).collect();
        Ok(Self { slow, ..Self::from_vetted(client, vetted).await? })
    }

    async fn from_vetted(client: &Client, vetted: Vec<Candidate>) -> Result<Self, Error> {
        let seeds: Vec<Probe> = join_all(vetted.iter().map(async |candidate| {
            let status = match &candidate.standing {
                EndpointStanding::Unreachable(error) => Err(error.clone()),
                _ => client.at(&candidate.endpoint).status().await,
            };
            (candidate.endpoint.clone(), status)
        }))
        .await;
        let Self { mut foreign, split, proxies, .. } = Self::classify(&vetted);
        let mut own: Vec<_> =
            seeds.iter().filter_map(|(seed, status)| Some((seed, status.as_ref().ok()?))).collect();
        own.retain(|(seed, _)| {
            !foreign.contains(seed) && !split.contains(seed) && !proxies.contains(seed)
        });
        // Compare the clusters again, because an endpoint can answer too late for the vote, or tell
        // its cluster only after a login.
        let cluster = majority(own.iter().map(|(_, status)| header(status).cluster_id), None);
        let cluster_id = cluster.map_or(0, |cluster| cluster.value);
        let late = own.extract_if(.., |(_, status)| header(status).cluster_id != cluster_id);
        foreign.extend(late.map(|(seed, _)| seed.clone()));
        if own.is_empty() {
            let proxy = proxies.first().map(|seed| Error::GrpcProxy { endpoint: seed.clone() });
            return Err(proxy.unwrap_or_else(|| combined_error(&seeds)));
        }
        // Ask the most up-to-date voter under the most common leader, whose list is the newest.
        // Learners reject MemberList.
        let leaders = own.iter().map(|(_, status)| status.leader).filter(|leader| *leader != 0);
        let leader = majority(leaders, None).map(|leader| leader.value);
        own.sort_by_key(|(_, status)| {
            (status.is_learner, Some(status.leader) != leader, Reverse(status.raft_applied_index))
        });
        let list = client.at(own[0].0).member_list(MemberListRequest { linearizable: false }).await;
        let (mut members, list_error) = match list {
            Ok(list) => (list.members, None),
            Err(error) => (own.iter().map(|(_, status)| unlisted(status)).collect(), Some(error)),
        };
        members.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
        members.dedup_by_key(|member| member.id);
        Ok(Self {
            cluster_id,
            members,
            list_error,
            seeds,
            foreign,
            split,
            proxies,
            slow: Vec::new(),
            ids_only: false,
        })
    }

    /// Returns a topology without members, in which only the unusable seeds are filled in.
    fn classify(vetted: &[Candidate]) -> Self {
        let with = |test: fn(&Candidate) -> bool| -> Vec<String> {
            vetted.iter().filter(|each| test(each)).map(|each| each.endpoint.clone()).collect()
        };
        Self {
            foreign: with(|each| matches!(each.standing, EndpointStanding::Foreign(_))),
            split: with(|each| matches!(each.standing, EndpointStanding::Split)),
            proxies: with(|each| each.view.is_proxy),
            ..Self::default()
        }
    }

    /// Finds an endpoint for each member of `list`. The user needs no right to call Status.
    pub(crate) async fn locate_all(
        client: &Client,
        list: MemberListResponse,
    ) -> Result<Vec<(Member, LocatedMember)>, Error> {
        let vetted = client.vet_endpoints().await?;
        let seeds = join_all(vetted.iter().map(async |each| {
            let status = if let EndpointStanding::Unreachable(error) = &each.standing {
                Err(error.clone())
            } else if client.service_at(&each.endpoint).is_some() {
                // A stopped container may be a removed member. `locate` waits for the listed ones.
                identify(&client.at(&each.endpoint).wait_for_ready(false)).await
            } else {
                identify(&client.at(&each.endpoint)).await
            };
            (each.endpoint.clone(), status)
        }));
        let topology = Self {
            cluster_id: list.header.unwrap_or_default().cluster_id,
            members: list.members,
            seeds: seeds.await,
            ids_only: true,
            ..Self::classify(&vetted)
        };
        let locations =
            join_all(topology.members.iter().map(|member| topology.locate(client, member))).await;
        Ok(topology.members.into_iter().zip(locations).collect())
    }

    /// Finds an endpoint that reaches `member`.
    ///
    /// Prefers a URL that only this member advertises. Any other address is only a fallback,
    /// because it may be a load balancer that picks a different member next time.
    pub(crate) async fn locate(&self, client: &Client, member: &Member) -> LocatedMember {
        let usual = pin!(self.locate_by_url(client, member));
        let slow = pin!(self.locate_among_slow(client, member));
        match future::select(usual, slow).await {
            Either::Left((location, slow)) if location.status.is_err() => {
                slow.await.unwrap_or(location)
            }
            Either::Left((location, _)) | Either::Right((Some(location), _)) => location,
            Either::Right((None, usual)) => usual.await,
        }
    }

    /// A slow endpoint, such as a forwarded port, can be the only way to a member.
    async fn locate_among_slow(&self, client: &Client, member: &Member) -> Option<LocatedMember> {
        if self.slow.is_empty() {
            return None;
        }
        let probes = self.slow.iter().map(|url| {
            Box::pin(async move {
                let probe = (url.clone(), client.at(url).status().await);
                if self.reaches(&probe, member) { Ok(probe) } else { Err(()) }
            })
        });
        let probes: Vec<_> = probes.collect();
        let ((endpoint, status), _) = select_ok(probes).await.ok()?;
        Some(LocatedMember {
            own_url_connects: advertises(member, &endpoint).then_some(true),
            endpoint,
            status: Ok(status.ok()?),
            cause: None,
            other_cluster: None,
        })
    }

    /// Returns the client's endpoints that belong to another cluster, including the slow ones.
    pub(crate) async fn strays(&self, client: &Client) -> Vec<String> {
        let slow = join_all(self.slow.iter().map(async |url| {
            let view = client.at(url).view().await.ok()?;
            let is_listed = self.members.iter().any(|member| member.id == view.member_id);
            let is_proven_unlisted = self.list_error.is_none() && !is_listed;
            let is_stray = view.cluster_id? != self.cluster_id || is_proven_unlisted;
            is_stray.then(|| url.clone())
        }));
        let slow = slow.await.into_iter().flatten();
        self.foreign.iter().chain(&self.split).cloned().chain(slow).collect()
    }

    /// Returns the statuses of the seeds that belong to this cluster.
    pub(crate) fn statuses(&self) -> impl Iterator<Item = &StatusResponse> {
        self.own_seeds().map(|(_, status)| status)
    }

    /// Returns the seeds that belong to this cluster and have answered, with their statuses.
    pub(crate) fn own_seeds(&self) -> impl Iterator<Item = (&str, &StatusResponse)> {
        let is_own =
            |(seed, _): &&Probe| !self.foreign.contains(seed) && !self.split.contains(seed);
        let own = self.seeds.iter().filter(is_own);
        own.filter_map(|(seed, status)| Some((seed.as_str(), status.as_ref().ok()?)))
    }

    /// Reports the first address that reaches `member`, or else why the best address does not.
    async fn locate_by_url(&self, client: &Client, member: &Member) -> LocatedMember {
        let urls = self.client_urls(client, member);
        let tried = self.probe_in_order(client, member, &urls).await;
        let to_own_urls = tried.iter().filter(|(url, _)| self.is_exclusive(client, &urls, url));
        let own_url_connects =
            to_own_urls.map(|(_, status)| !status.as_ref().is_err_and(found_no_server)).max();
        let working = tried.iter().find(|probe| self.reaches(probe, member));
        let Some((endpoint, reply)) = working.or(tried.first()) else {
            return LocatedMember {
                endpoint: String::new(),
                status: Err(explain_missing_url(member).to_owned()),
                cause: None,
                other_cluster: None,
                own_url_connects,
            };
        };
        let cluster_id = reply.as_ref().ok().map(|status| header(status).cluster_id);
        let other_cluster =
            cluster_id.filter(|id| *id != self.cluster_id && urls.own.contains(endpoint));
        let status = match reply {
            Ok(status) if working.is_some() => Ok(status.clone()),
            Ok(_) if other_cluster.is_some() => {
                Err("its advertised client URL leads to another cluster".to_owned())
            }
            Ok(_) => Err("its advertised client URL leads to another member".to_owned()),
            Err(error) => Err(reason(error)),
        };
        let cause = reply.as_ref().err().and_then(cause);
        LocatedMember { endpoint: endpoint.clone(), status, cause, other_cluster, own_url_connects }
    }

    fn client_urls(&self, client: &Client, member: &Member) -> ClientUrls {
        // Prefer the route to a container or a Pod, whose advertised URLs mean something else here.
        let mut urls = match client.core.balancer.shared.routes.service_of(member) {
            Some(service) => vec![service.endpoint()],
            // Commands print the chosen endpoint, and a client ignores the login in it.
            None => member.client_ur_ls.iter().map(|url| Url::new(url).address()).collect(),
        };
        // If all of the client's endpoints use TLS, skip the member's plaintext URLs, which would
        // expose credentials and data.
        let is_tls = |url: &str| Endpoint::parse(url, client.core.config.tls.is_set()).tls;
        if self.seeds.iter().all(|(seed, _)| is_tls(seed)) {
            urls.retain(|url| is_tls(url));
        }
        let (shared, own) = urls.into_iter().partition(|url| {
            self.members.iter().any(|other| other.id != member.id && advertises(other, url))
        });
        ClientUrls { own, shared }
    }

    /// Returns whether `address` cannot be a load balancer in front of other members.
    fn is_exclusive(&self, client: &Client, urls: &ClientUrls, address: &str) -> bool {
        self.members.len() == 1
            || client.service_at(address).is_some()
            || urls.own.iter().any(|url| same_address(url, address))
    }

    /// Returns the replies of the addresses that were tried for `member`, the best address first.
    ///
    /// An exclusive seed that reaches the member needs no request. Otherwise, the order is the
    /// member's own URLs, the other seeds that reach it, and the URLs that it shares.
    async fn probe_in_order(
        &self,
        client: &Client,
        member: &Member,
        urls: &ClientUrls,
    ) -> Vec<Probe> {
        let seeds: Vec<_> = self.seeds.iter().filter(|seed| self.reaches(seed, member)).collect();
        if let Some(&seed) = seeds.iter().find(|(url, _)| self.is_exclusive(client, urls, url)) {
            return vec![seed.clone()];
        }
        let mut tried = if seeds.is_empty() {
            self.probe(client, &urls.own).await
        } else {
            self.probe(&client.within(OPTIONAL_PROBE_TIMEOUT), &urls.own).await
        };
        tried.extend(seeds.into_iter().cloned());
        if !tried.iter().any(|probe| self.reaches(probe, member)) {
            tried.extend(self.probe(client, &urls.shared).await);
        }
        tried
    }

    /// Returns the client's endpoints that refuse connections.
    pub(crate) fn refusals(&self) -> impl Iterator<Item = &str> {
        let refuses = |error: &Error| cause(error) == Some(Cause::Refused);
        let seeds =
            self.seeds.iter().filter(move |(_, status)| status.as_ref().is_err_and(refuses));
        seeds.map(|(seed, _)| seed.as_str())
    }

    /// Returns whether several members advertise `url`.
    pub(crate) fn is_shared(&self, url: &str) -> bool {
        self.members.iter().filter(|member| advertises(member, url)).count() > 1
    }

    pub(crate) fn reaches(&self, (url, status): &Probe, member: &Member) -> bool {
        if self.split.iter().chain(&self.proxies).any(|seed| same_address(seed, url)) {
            return false;
        }
        let ids = status.as_ref().map(header).map(|header| (header.cluster_id, header.member_id));
        ids.is_ok_and(|ids| ids == (self.cluster_id, member.id))
    }

    async fn probe(&self, client: &Client, urls: &[String]) -> Vec<Probe> {
        join_all(urls.iter().map(async |url| {
            // If this address already timed out as a client endpoint, reuse that error.
            let earlier = self.seeds.iter().find(|(seed, _)| same_address(seed, url));
            let status = if let Some((_, timed_out @ Err(Error::Deadline { .. }))) = earlier {
                timed_out.clone()
            } else if self.ids_only {
                identify(&client.at(url)).await
            } else {
                client.at(url).status().await
            };
            (url.clone(), status)
        }))
        .await
    }
}

fn explain_missing_url(member: &Member) -> &'static str {
    if member.name.is_empty() {
        "it was added but has not started"
    } else if member.client_ur_ls.is_empty() {
        "it has no client URL"
    } else {
        "none of its client URLs uses TLS"
    }
}

/// Returns a status that has only the IDs of the member at an endpoint.
async fn identify(endpoint: &Client) -> Result<StatusResponse, Error> {
    let view = endpoint.view().await?;
    // Fall back to the status, because a learner that requires a login reports its IDs only there.
    let Some(cluster_id) = view.cluster_id else { return endpoint.status().await };
    let header = ResponseHeader { cluster_id, member_id: view.member_id, ..Default::default() };
    Ok(StatusResponse { header: Some(header), ..StatusResponse::default() })
}

pub(crate) fn advertises(member: &Member, url: &str) -> bool {
    member.client_ur_ls.iter().any(|own| same_address(own, url))
}

fn unlisted(status: &StatusResponse) -> Member {
    Member { id: header(status).member_id, is_learner: status.is_learner, ..Default::default() }
}

pub(crate) fn header(status: &StatusResponse) -> ResponseHeader {
    status.header.unwrap_or_default()
}

pub(crate) fn same_address(a: &str, b: &str) -> bool {
    Endpoint::parse(a, false).target == Endpoint::parse(b, false).target
}

fn cause(error: &Error) -> Option<Cause> {
    error.failures().into_iter().next().map(|failure| failure.cause)
}

fn found_no_server(error: &Error) -> bool {
    use Cause::{ConnectTimedOut, Refused, Resolve, Socket};
    matches!(cause(error), Some(Resolve { .. } | Refused | ConnectTimedOut(_) | Socket(_)))
}

/// Describes the failure of a request to one endpoint, without naming the endpoint.
pub(crate) fn reason(error: &Error) -> String {
    cause(error).map_or_else(|| error.to_string(), |cause| cause.to_string())
}

/// Combines the errors of all endpoints. A specific error, such as a failed login, takes precedence
/// over connection failures.
fn combined_error(seeds: &[Probe]) -> Error {
    let errors = || seeds.iter().filter_map(|(_, status)| status.as_ref().err());
    let specific =
        errors().find(|error| !matches!(error, Error::Unreachable(_) | Error::Deadline { .. }));
    specific
        .cloned()
        .unwrap_or_else(|| Error::Unreachable(errors().flat_map(Error::failures).collect()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_wins_over_a_name_and_a_name_must_be_unique() {
        let members = [(1, "db1"), (2, "1"), (3, "default"), (4, "default"), (5, "")]
            .map(|(id, name)| Member { id, name: name.to_owned(), ..Member::default() });
        let id = |wanted| select(&members, wanted).map(|member| member.id);
        assert_eq!([id("db1").unwrap(), id("1").unwrap()], [1, 1]);
        assert!(matches!(id("default"), Err(SelectError::Ambiguous { .. })));
        assert!(matches!(id(""), Err(SelectError::Unknown { .. })));
    }
}
