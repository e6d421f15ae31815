//! Collects the state of every member. Only the linearizable reads need a quorum.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use futures_util::future::join_all;

use super::client_urls::{self, ClientUrls};
use super::compare::{Comparison, compare};
use super::membership::without;
use super::peers::{self, PeerState};
use super::upgrade::{Flags, Release, fetch_flags};
use crate::analysis::LeaseSpace;
use crate::client::members::{Topology, display_name, header, reason, same_address};
use crate::client::{Client, Error, prometheus};
use crate::ops::space::{lease_space, quota_of};
use crate::pb::etcdserverpb::{self as pb, ResponseHeader, StatusResponse};
use crate::schema::quorum;
use crate::tls::{CertificateInfo, read_certificates};

const FSYNC_METRIC: &str = "etcd_disk_wal_fsync_duration_seconds";
const COMPACTION_METRIC: &str = "etcd_debugging_mvcc_compact_revision";
const LEADER_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct SurveyOptions<'a> {
    pub(crate) compare_hashes: bool,
    /// The URLs of separate `/metrics` listeners (`--listen-metrics-urls`), in any order.
    pub(crate) metrics_urls: &'a [String],
    pub(crate) upgrade: Option<&'static Release>,
}

/// What is known about a cluster.
#[derive(Debug, Default)]
pub(crate) struct Survey {
    pub(crate) cluster_id: u64,
    pub(crate) members: Vec<Member>,
    /// Why the member list is unavailable. `members` then covers only the client's endpoints.
    pub(super) member_list_error: Option<String>,
    /// One error per failed metrics URL, and per failed client endpoint that matches no member.
    pub(super) failed_endpoints: Vec<String>,
    /// The client's endpoints that belong to another cluster.
    pub(super) foreign_endpoints: Vec<String>,
    /// The client's endpoints that report this cluster's ID, but are not in the member list.
    pub(super) unlisted_endpoints: Vec<String>,
    /// The client's own certificates: a description, and the expiry in Unix seconds.
    pub(super) local_certificates: Vec<(&'static str, i64)>,
    pub(super) client_urls: ClientUrls,
    pub(super) comparison: Comparison,
    /// `None` if there is no leader, or if it does not list its leases.
    pub(super) leases: Option<LeaseSpace>,
    /// The release that the cluster is to be upgraded to.
    pub(super) upgrade: Option<&'static Release>,
}

/// What is known about one member.
#[derive(Debug)]
pub(crate) struct Member {
    pub(crate) id: u64,
    /// The member's name, or its ID if it has none.
    pub(crate) name: String,
    pub(crate) endpoint: String,
    pub(crate) is_learner: bool,
    /// One of the client's own endpoints leads to this member.
    pub(crate) is_seed: bool,
    pub(super) has_started: bool,
    /// The member runs, but it has no leader and does not accept the login token.
    pub(super) is_cut_off: bool,
    pub(super) peer_urls: Vec<String>,
    /// The member's state, or why it is unreachable.
    pub(crate) state: Result<State, String>,
}

/// The state of a reachable member.
#[derive(Debug, Default)]
pub(crate) struct State {
    pub(crate) status: StatusResponse,
    /// How many of the cluster's committed entries the member has not applied.
    pub(crate) lag: u64,
    pub(crate) quota: Option<i64>,
    /// The 99th percentile of WAL fsync time since the member started, in seconds.
    pub(crate) fsync_p99: Option<f64>,
    pub(super) fsync_count: u64,
    /// 0 if unknown.
    pub(super) compact_revision: i64,
    pub(super) metrics_error: Option<String>,
    /// When the server certificate expires, in Unix seconds.
    pub(crate) certificate_expiry: Option<i64>,
    pub(super) peers: PeerState,
    /// `None` unless an upgrade is checked.
    pub(super) flags: Option<Result<Flags, String>>,
}

impl Survey {
    pub(crate) fn reachable(&self) -> impl Iterator<Item = (&Member, &State)> + Clone {
        self.members.iter().filter_map(|member| Some((member, member.state.as_ref().ok()?)))
    }

    pub(super) fn unreachable(&self) -> Vec<&Member> {
        self.members.iter().filter(|member| member.state.is_err()).collect()
    }

    pub(crate) fn member(&self, id: u64) -> Option<&Member> {
        self.members.iter().find(|member| member.id == id)
    }

    /// Returns the term and leader ID from the newest term in which any member reports a leader.
    pub(super) fn leader(&self) -> Option<(u64, u64)> {
        let views =
            self.reachable().map(|(_, state)| (state.status.raft_term, state.status.leader));
        views.filter(|(_, leader)| *leader != 0).max()
    }

    pub(super) fn voter_ids(&self) -> Vec<u64> {
        self.members.iter().filter(|member| !member.is_learner).map(|member| member.id).collect()
    }

    /// Returns the reachable voters, with the leader last.
    pub(super) fn responding_voters(&self) -> Vec<&Member> {
        let mut voters: Vec<_> = self
            .reachable()
            .map(|(member, _)| member)
            .filter(|member| !member.is_learner)
            .collect();
        voters.sort_by_key(|member| member.is_leader());
        voters
    }

    /// Returns the reachable voters that follow the leader and serve reads, with the leader last.
    pub(super) fn active_voters(&self) -> Vec<&Member> {
        let leader = self.leader().map(|(_, id)| id);
        let mut voters = self.responding_voters();
        voters.retain(|member| {
            member.state.as_ref().is_ok_and(|state| {
                Some(state.status.leader) == leader && !matches!(state.peers.read, Some(Err(_)))
            })
        });
        voters
    }

    /// Returns whether the cluster has a quorum without `members`.
    pub(super) fn can_spare(&self, members: &[&Member]) -> bool {
        self.member_list_error.is_none()
            && without(self.active_voters(), members).len() >= quorum(self.voter_ids().len())
    }

    /// Returns the IDs of the members that have this alarm. The set contains 0 if an alarm message
    /// has no member ID.
    ///
    /// This reads the status replies, because the Alarm RPC needs a quorum and appends to the log.
    pub(super) fn alarmed(&self, alarm: &str) -> BTreeSet<u64> {
        let id =
            |text: &str| text.split_once("memberID:")?.1.split_whitespace().next()?.parse().ok();
        let errors = self.reachable().flat_map(|(_, state)| &state.status.errors);
        errors.filter(|text| text.contains(alarm)).map(|text| id(text).unwrap_or(0)).collect()
    }

    pub(super) fn has_alarm(&self, alarm: &str) -> bool {
        !self.alarmed(alarm).is_empty()
    }

    pub(super) fn all_agree(&self, members: &[&Member]) -> bool {
        members.iter().all(|a| members.iter().all(|b| self.comparison.agreement.agree(a.id, b.id)))
    }

    pub(super) fn has_diverged(&self) -> bool {
        self.comparison.agreement.differences().next().is_some()
    }

    pub(super) fn data_is_in_doubt(&self) -> bool {
        self.has_diverged()
            || self.has_alarm("CORRUPT")
            || !self.unlisted_endpoints.is_empty()
            || !peers::list_differences(&self.members).is_empty()
    }
}

pub(super) fn names(members: &[&Member]) -> String {
    members.iter().map(|member| member.name.as_str()).collect::<Vec<_>>().join(", ")
}

const WRONG_SENDER: &str = "its endpoint also leads to other members";

impl Member {
    pub(super) async fn status(&self, client: &Client) -> Result<StatusResponse, String> {
        let status = client.at(&self.endpoint).status().await.map_err(|error| reason(&error))?;
        self.check_sender(&header(&status))?;
        Ok(status)
    }

    /// Rejects a reply that a load balancer got from another member.
    pub(super) fn check_sender(&self, header: &ResponseHeader) -> Result<(), String> {
        if header.member_id == self.id { Ok(()) } else { Err(WRONG_SENDER.to_owned()) }
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.state.as_ref().is_ok_and(|state| state.status.leader == self.id)
    }
}

impl State {
    pub(crate) fn revision(&self) -> i64 {
        header(&self.status).revision
    }

    pub(crate) fn quota_percent(&self) -> Option<i64> {
        self.status.db_size.saturating_mul(100).checked_div(self.quota?)
    }
}

/// Surveys the cluster behind `client`, whose timeout applies to each request.
///
/// Fails only if none of the client's endpoints reports its status.
pub(crate) async fn survey(client: &Client, options: SurveyOptions<'_>) -> Result<Survey, Error> {
    let topology = Topology::discover(client).await?;
    let mut members =
        join_all(topology.members.iter().map(|member| locate(client, &topology, member))).await;
    let mut failed_endpoints = Vec::new();
    let mut unlisted_endpoints = Vec::new();
    for (seed, status) in &topology.seeds {
        match status {
            _ if topology.foreign.contains(seed) => {}
            _ if topology.proxies.contains(seed) => {
                failed_endpoints.push(format!("{seed}: it is a gRPC proxy, not a member"));
            }
            _ if topology.split.contains(seed) => unlisted_endpoints.push(seed.clone()),
            Ok(status) if members.iter().all(|member| member.id != header(status).member_id) => {
                unlisted_endpoints.push(seed.clone());
            }
            Err(error) if !members.iter().any(|member| same_address(&member.endpoint, seed)) => {
                failed_endpoints.push(format!("{seed}: {}", reason(error)));
            }
            _ => {}
        }
    }
    let mut pages = BTreeMap::new();
    let fetched = options.metrics_urls.iter().map(|url| metrics_page(client, url, &members));
    for (url, page) in options.metrics_urls.iter().zip(join_all(fetched).await) {
        pages.extend(page.map_err(|why| failed_endpoints.push(format!("{url}: {why}"))));
    }
    examine(client, &mut members, &pages, options.upgrade).await;
    peers::examine(client, &mut members).await;
    let leases = match members.iter().find(|member| member.is_leader()) {
        Some(leader) => lease_space(&client.at(&leader.endpoint)).await,
        None => None,
    };
    Ok(Survey {
        leases,
        cluster_id: topology.cluster_id,
        client_urls: client_urls::examine(client, &topology, &members).await,
        comparison: compare(client, &members, options.compare_hashes).await,
        members,
        member_list_error: topology.list_error.map(|error| error.to_string()),
        failed_endpoints,
        foreign_endpoints: topology.foreign,
        upgrade: options.upgrade,
        unlisted_endpoints,
        local_certificates: local_certificates(client),
    })
}

async fn locate(client: &Client, topology: &Topology, listed: &pb::Member) -> Member {
    let location = topology.locate(client, listed).await;
    let is_cut_off = location.status.is_err()
        && !location.endpoint.is_empty()
        && client.at(&location.endpoint).within(LEADER_PROBE_TIMEOUT).is_leaderless().await;
    Member {
        id: listed.id,
        name: display_name(listed),
        endpoint: location.endpoint,
        is_learner: listed.is_learner,
        is_seed: topology.seeds.iter().any(|seed| topology.reaches(seed, listed)),
        has_started: !listed.name.is_empty(),
        is_cut_off,
        peer_urls: listed.peer_ur_ls.clone(),
        state: location.status.map(|status| State { status, ..State::default() }),
    }
}

/// Fetches the page of a metrics listener, and returns it with its member's ID.
async fn metrics_page(
    client: &Client,
    url: &str,
    members: &[Member],
) -> Result<(u64, String), String> {
    let page = client.at(url).metrics().await.map_err(|error| reason(&error))?;
    let id =
        prometheus::member_id(&page).filter(|id| members.iter().any(|member| member.id == *id));
    Ok((id.ok_or("its metrics belong to no member of this cluster")?, page))
}

/// Fills in the state of the reachable members. `pages` holds prefetched metrics by member ID.
async fn examine(
    client: &Client,
    members: &mut [Member],
    pages: &BTreeMap<u64, String>,
    upgrade: Option<&Release>,
) {
    // Request every status again, concurrently. The earlier replies can be far apart in time if a
    // dead member caused a timeout, and the writes in between would look like lag.
    join_all(members.iter_mut().filter(|member| member.state.is_ok()).map(async |member| {
        member.state =
            member.status(client).await.map(|status| State { status, ..State::default() });
    }))
    .await;
    let states = members.iter().filter_map(|member| member.state.as_ref().ok());
    let committed = states.map(|state| state.status.raft_index).max().unwrap_or(0);

    join_all(members.iter_mut().map(async |member| {
        let Ok(state) = &mut member.state else { return };
        state.lag = committed.saturating_sub(state.status.raft_applied_index);
        let certificate = client.server_certificate(&member.endpoint);
        state.certificate_expiry = certificate.as_deref().and_then(expiry);
        let page = match pages.get(&member.id) {
            Some(page) => Ok(page.clone()),
            None => client.at(&member.endpoint).metrics().await.map_err(|error| reason(&error)),
        };
        let page = page.and_then(|page| match prometheus::member_id(&page) {
            Some(id) if id != member.id => Err(WRONG_SENDER.to_owned()),
            _ => Ok(page),
        });
        read_metrics(page, state);
        if let Some(target) = upgrade {
            state.flags = Some(fetch_flags(&client.at(&member.endpoint), target).await);
        }
    }))
    .await;
}

fn read_metrics(page: Result<String, String>, state: &mut State) {
    state.metrics_error = page.as_ref().err().cloned();
    let page = page.unwrap_or_default();
    state.quota = quota_of(&state.status, &page);
    state.compact_revision = prometheus::value(&page, COMPACTION_METRIC).unwrap_or(0.0) as i64;
    state.fsync_p99 = prometheus::quantile(&page, FSYNC_METRIC, 0.99);
    state.fsync_count =
        prometheus::value(&page, &format!("{FSYNC_METRIC}_count")).unwrap_or(0.0) as u64;
}

fn local_certificates(client: &Client) -> Vec<(&'static str, i64)> {
    let expiries = |path: Option<&Path>| {
        let certificates = path.and_then(|path| read_certificates(path).ok()).unwrap_or_default();
        certificates.into_iter().filter_map(|der| expiry(&der))
    };
    let tls = &client.config().tls;
    let own = expiries(tls.cert.as_deref()).min().map(|at| ("the client certificate", at));
    // A CA bundle may include retired certificates, so only the latest expiry counts.
    let authority = expiries(tls.ca.as_deref()).max().map(|at| ("the CA certificate", at));
    own.into_iter().chain(authority).collect()
}

fn expiry(der: &[u8]) -> Option<i64> {
    CertificateInfo::parse(der).map(|info| info.not_after)
}
