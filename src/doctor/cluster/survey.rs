//! Collects the state of every member. Only the raft probes and the linearizable reads need a quorum.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::{join_all, join3};

use super::client_urls::{self, ClientUrls};
use super::compare::{Comparison, HashPolicy, compare};
use super::downgrade::{self, DowngradeState};
use super::gateway::{self, Gateway};
use super::metrics;
use super::peers::{self, PeerState};
use super::ports::{self, PeerPort};
use super::readiness;
use super::upgrade::{fetch_flags, fetch_v2_api};
use crate::base::container::Workload;
use crate::base::excerpt::Url;
use crate::base::release::EtcdVersion;
use crate::base::release::faults::authorization_fix;
use crate::base::tls::CertificateChain;
use crate::client::members::{Topology, advertises, header, is_outside, reason, same_address};
use crate::client::{Cause, Client, Endpoint, Error, prometheus};
use crate::doctor::repair::{FreeBytes, Site};
use crate::doctor::upgrade::Flags;
use crate::format::schema::Version;
use crate::keys::analysis::LeaseSpace;
use crate::ops::space::{lease_space, quota_of, quota_percent};
use crate::ops::survey::{
    self, FSYNC, Liveness, MemberEvidence, MemberMetrics, MemberProbe, MemberSurvey, MemberView,
    RaftRoles, Sample, Testimony,
};
use crate::ops::v2_api::V2Api;
use crate::pb::etcdserverpb::{self as pb, StatusResponse};

const COMPACTION_METRIC: &str = "etcd_debugging_mvcc_compact_revision";

#[derive(Debug)]
pub(crate) struct SurveyOptions<'a> {
    pub(crate) hashes: HashPolicy,
    /// The URLs of separate `/metrics` listeners (`--listen-metrics-urls`), in any order.
    pub(crate) metrics_urls: &'a [Url],
    /// The least time between the two readings of the metrics.
    pub(crate) sample: Duration,
    pub(crate) upgrade: Option<EtcdVersion>,
}

/// What is known about a cluster.
#[derive(Debug, Default)]
pub(crate) struct ClusterSurvey {
    pub(crate) cluster_id: u64,
    pub(crate) members: Vec<SurveyedMember>,
    /// Why the member list is unavailable. `members` then covers only the client's endpoints.
    pub(super) member_list_error: Option<String>,
    /// One error per failed metrics URL, and per failed client endpoint that matches no member.
    pub(super) failed_endpoints: Vec<String>,
    /// The client's endpoints that belong to another cluster.
    pub(super) foreign_endpoints: Vec<Url>,
    /// The client's endpoints that report this cluster's ID, but are not in the member list.
    pub(super) unlisted_endpoints: Vec<Url>,
    pub(super) client_urls: ClientUrls,
    pub(super) comparison: Comparison,
    /// `None` if no voter has a leader.
    pub(super) leases: Option<Result<LeaseSpace, String>>,
    /// The IDs of the listed members that the leader's raft status lacks.
    pub(super) zombies: Vec<u64>,
    /// Why any unreachable member may be a zombie.
    pub(super) zombie_gap: Option<String>,
    /// Why it is unknown whether the authorization bypasses of a member's release matter.
    pub(super) authentication_gap: Option<String>,
    /// How many committed entries each follower lacks, by ID, from the leader's `/debug/vars`.
    pub(super) missing_entries: BTreeMap<u64, u64>,
    /// The release that the cluster is to be upgraded to.
    pub(super) upgrade: Option<EtcdVersion>,
    pub(super) downgrade: DowngradeState,
}

/// What is known about one member.
#[derive(Debug)]
pub(crate) struct SurveyedMember {
    pub(crate) id: u64,
    /// The member's name, or its ID if it has none.
    pub(crate) name: String,
    pub(crate) endpoint: Url,
    pub(crate) is_learner: bool,
    /// One of the client's own endpoints leads to this member.
    pub(crate) is_seed: bool,
    /// How the member runs. The survey cannot see that, so its caller fills it in.
    pub(crate) site: Site,
    /// The container or Pod that `endpoint` stands for.
    pub(crate) workload: Option<Workload>,
    /// The member may be healthy, because this machine is outside its network.
    pub(super) is_out_of_reach: bool,
    pub(super) has_started: bool,
    /// The member runs, but it has no leader and does not accept the login token.
    pub(super) is_cut_off: bool,
    /// An address that the user gave for it refuses connections.
    pub(super) is_refusing: bool,
    pub(super) peer_urls: Vec<Url>,
    /// The member's state, or why it is unreachable.
    pub(crate) state: Result<State, String>,
    /// Why the first request to `endpoint` failed.
    pub(crate) cause: Option<Cause>,
    /// The ID of another cluster that answered at the member's client URL.
    pub(super) other_cluster: Option<u64>,
    pub(super) server_certificate: Option<CertificateChain>,
    pub(super) peer_port: PeerPort,
    /// An unreachable member has metrics if it has a separate listener for them.
    pub(super) metrics: Option<MemberMetrics>,
}

/// The state of a reachable member.
#[derive(Debug, Default)]
pub(crate) struct State {
    pub(crate) status: StatusResponse,
    /// How many of the cluster's committed entries the member has not applied. etcd 3.3 and older
    /// report no applied index.
    pub(crate) lag: Option<u64>,
    pub(crate) quota: Option<i64>,
    /// -1 before the first compaction, and 0 if unknown.
    pub(super) compact_revision: i64,
    pub(super) metrics_error: Option<String>,
    pub(super) gateway: Option<Gateway>,
    pub(super) peers: PeerState,
    /// Authentication is on, and the release has known authorization bypasses.
    pub(super) has_auth_bypass: bool,
    /// The member denies a read without a login.
    pub(super) needs_login: bool,
    /// The room for its backup on this machine.
    pub(super) free: FreeBytes,
    /// `None` unless an upgrade is checked.
    pub(super) flags: Option<Result<Flags, String>>,
    /// `None` unless the checked upgrade removes that API.
    pub(super) v2_api: Option<V2Api>,
}

impl ClusterSurvey {
    pub(crate) fn reachable(&self) -> impl Iterator<Item = (&SurveyedMember, &State)> + Clone {
        self.members.iter().filter_map(|member| Some((member, member.state.as_ref().ok()?)))
    }

    pub(super) fn unreachable(&self) -> Vec<&SurveyedMember> {
        self.members.iter().filter(|member| member.state.is_err()).collect()
    }

    pub(super) fn is_outside(&self) -> bool {
        self.members.iter().any(|member| member.is_out_of_reach)
    }

    pub(crate) fn member(&self, id: u64) -> Option<&SurveyedMember> {
        self.members.iter().find(|member| member.id == id)
    }

    pub(crate) fn roles(&self) -> RaftRoles {
        let members = self.members.iter().filter(|it| !self.zombies.contains(&it.id));
        RaftRoles::decide(members.map(|member| Testimony {
            id: member.id,
            is_listed_as_learner: member.is_learner,
            status: member.state.as_ref().ok().map(|state| &state.status),
            metrics: member.metrics.as_ref(),
        }))
    }

    /// Returns the term and the ID of the leader.
    pub(super) fn leader(&self) -> Option<(u64, u64)> {
        self.roles().leader
    }

    pub(super) fn voter_ids(&self) -> Vec<u64> {
        self.roles().voters
    }

    /// Returns the reachable voters, with the leader last.
    pub(super) fn responding_voters(&self) -> Vec<&SurveyedMember> {
        let ids = self.voter_ids();
        let mut voters: Vec<_> = self
            .reachable()
            .map(|(member, _)| member)
            .filter(|member| ids.contains(&member.id))
            .collect();
        voters.sort_by_key(|member| member.is_leader());
        voters
    }

    /// Returns the reachable voters that work, with the leader last.
    pub(super) fn active_voters(&self) -> Vec<&SurveyedMember> {
        let mut voters = self.responding_voters();
        voters.retain(|member| self.is_active(member) && self.lag_of(member).is_none());
        voters
    }

    /// Returns whether the member follows the leader, and failed no request.
    pub(super) fn is_active(&self, member: &SurveyedMember) -> bool {
        let leader = self.leader().map(|(_, id)| id);
        member.state.as_ref().is_ok_and(|state| {
            Some(state.status.leader) == leader && (member.is_learner || state.has_quorum())
        })
    }

    /// Returns whether the member works with its peers. For an unreachable member, their metrics
    /// must show that.
    pub(super) fn is_connected(&self, member: &SurveyedMember) -> bool {
        if member.state.is_ok() {
            return self.is_active(member);
        }
        let peers = || self.samples().filter(|(peer, _)| self.is_active(peer)).map(|(_, it)| it);
        peers().any(|sample| sample.has_heard(member.id))
            && peers().all(|sample| sample.is_always_linked(member.id))
    }

    pub(super) fn samples(&self) -> impl Iterator<Item = (&SurveyedMember, Sample<'_>)> {
        self.members.iter().filter_map(|member| Some((member, member.sample()?)))
    }

    pub(super) fn version_of<'m>(&self, member: &'m SurveyedMember) -> Option<&'m str> {
        let port = &member.peer_port;
        match &member.state {
            Ok(state) => Some(&state.status.version),
            Err(_) if port.cluster_id == Some(self.cluster_id) => port.version.as_deref(),
            Err(_) => None,
        }
    }

    /// See [`survey::alarmed`].
    pub(super) fn alarmed(&self, alarm: &str) -> BTreeSet<u64> {
        survey::alarmed(self.reachable().map(|(_, state)| &state.status), alarm)
    }

    pub(super) fn has_alarm(&self, alarm: &str) -> bool {
        !self.alarmed(alarm).is_empty()
    }

    pub(super) fn all_agree(&self, members: &[&SurveyedMember]) -> bool {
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

pub(super) fn names(members: &[&SurveyedMember]) -> String {
    members.iter().map(|member| member.name.as_str()).collect::<Vec<_>>().join(", ")
}

pub(super) fn ids(members: &[&SurveyedMember]) -> Vec<u64> {
    members.iter().map(|member| member.id).collect()
}

/// Returns a list such as "m2 or m3".
pub(super) fn alternatives(members: &[&SurveyedMember]) -> String {
    members.iter().map(|member| member.name.as_str()).collect::<Vec<_>>().join(" or ")
}

impl SurveyedMember {
    /// Returns the probe of its client port.
    pub(super) fn probe(&self, client: &Client) -> MemberProbe {
        MemberProbe::new(client, self.id, &self.name, &self.endpoint.address())
    }

    pub(super) async fn status(&self, client: &Client) -> Result<StatusResponse, String> {
        self.probe(client).status().await.required().map_err(|gap| gap.reason)
    }

    /// Returns whether something shows that the member does not run. Silence does not.
    pub(super) fn is_down(&self) -> bool {
        if let Some(workload) = &self.workload {
            return !workload.state().is_running;
        }
        let is_closed = survey::has_no_listener(&Endpoint::of(&self.endpoint), self.cause.as_ref());
        !self.has_started || self.is_refusing || (is_closed && !self.peer_port.has_answered())
    }

    /// Returns whether the member is `ekd`, which reports a version of etcd, but has none of its
    /// code.
    pub(super) fn is_ekd(&self) -> bool {
        self.metrics.as_ref().is_some_and(|metrics| metrics.value("ekd_version").is_some())
    }

    pub(super) fn sample(&self) -> Option<Sample<'_>> {
        self.metrics.as_ref()?.sample()
    }

    /// Returns the 99th percentile of WAL fsync time since the member started, in seconds.
    pub(crate) fn fsync_p99(&self) -> Option<f64> {
        self.metrics.as_ref()?.histogram(FSYNC, &[]).quantile(0.99)
    }

    /// Returns when the server certificate expires, in Unix seconds.
    pub(crate) fn certificate_expiry(&self) -> Option<i64> {
        Some(self.server_certificate.as_ref()?.leaf.not_after)
    }

    pub(crate) fn peer_certificate_expiry(&self) -> Option<i64> {
        Some(self.peer_port.handshake.as_ref()?.chain.leaf.not_after)
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.state.as_ref().is_ok_and(|state| state.status.leader == self.id)
    }
}

impl State {
    /// Returns whether the member has a leader and no alarm, and failed no request.
    pub(crate) fn serves(&self) -> bool {
        self.has_quorum() && self.status.errors.is_empty()
    }

    /// Returns whether the member has a leader, and failed no request. Unlike [`Self::serves`],
    /// this also holds during an alarm.
    pub(crate) fn has_quorum(&self) -> bool {
        let is_stalled = !self.status.is_learner && self.stall().is_some();
        self.status.leader != 0 && !is_stalled && !matches!(self.peers.read, Some(Err(_)))
    }

    /// Says why the member has failed the raft probe.
    pub(super) fn stall(&self) -> Option<&str> {
        self.peers.probe.as_ref()?.failure()
    }

    pub(crate) fn revision(&self) -> i64 {
        header(&self.status).revision
    }

    pub(crate) fn quota_percent(&self) -> Option<i64> {
        quota_percent(&self.status, self.quota?)
    }
}

/// Surveys the cluster behind `client`, whose timeout applies to each request.
///
/// Fails only if none of the client's endpoints reports its status.
pub(crate) async fn survey(
    client: &Client,
    options: SurveyOptions<'_>,
) -> Result<ClusterSurvey, Error> {
    let mut topology = Topology::discover(client).await?;
    // Remove the logins from the URLs, because the client quotes the URLs that it dials, and keeps
    // each server's certificate by its URL.
    for url in topology.members.iter_mut().flat_map(|member| &mut member.client_ur_ls) {
        *url = Url::new(&url).address();
    }
    let probes = &MemberSurvey::new(topology, options.metrics_urls);
    let topology = &probes.topology;
    let mut members = gather_members(client, probes).await;
    let mut failed_endpoints = Vec::new();
    let mut unlisted_endpoints = Vec::new();
    let is_listed = |status: &StatusResponse| {
        members.iter().any(|member| member.id == header(status).member_id)
    };
    for (seed, status) in &topology.seeds {
        let url = Url::new(seed);
        if topology.foreign.contains(seed) {
            continue;
        }
        if topology.proxies.contains(seed) {
            failed_endpoints.push(format!("{url}: it is a gRPC proxy, not a member"));
        } else if topology.split.contains(seed)
            || status.as_ref().is_ok_and(|status| !is_listed(status))
        {
            unlisted_endpoints.push(url);
        } else if let Err(error) = status
            && !members.iter().any(|member| same_address(&member.endpoint.address(), seed))
        {
            let is_unlisted = topology.list_error.is_none()
                && client.service_at(seed).is_none()
                && !topology.members.iter().any(|member| advertises(member, seed));
            let note = if is_unlisted { "; no member advertises that address" } else { "" };
            failed_endpoints.push(format!("{url}: {}{note}", reason(error)));
        }
    }
    failed_endpoints.extend(probes.listeners(client).await.errors.iter().cloned());
    let from_leader = readiness::ask_leader(client, &members);
    let from_members = async {
        ports::examine(client, &mut members).await;
        examine(client, topology, &mut members, options.upgrade).await;
        peers::examine(client, &mut members).await;
    };
    let (missing_entries, (), mut liveness) =
        join3(from_leader, from_members, probes.liveness(client, client)).await;
    for member in &mut members {
        let probe = liveness.remove(&member.id);
        match &mut member.state {
            Ok(state) => state.peers.probe = probe,
            Err(_) => member.is_refusing = probe == Some(Liveness::Down),
        }
    }
    let authentication_gap = find_auth_bypasses(client, &mut members).await.err();
    let leases = match best_voter(&members) {
        Some(voter) => {
            let leases = lease_space(&client.at(&voter.endpoint.address())).await;
            Some(leases.map_err(|error| reason(&error)))
        }
        None => None,
    };
    let (zombies, zombie_gap) = match find_zombies(client, probes, &members).await {
        Ok(zombies) => (zombies, None),
        Err(reason) => (Vec::new(), Some(reason)),
    };
    let downgrade = downgrade::find(client, &members).await;
    let client_urls = client_urls::examine(client, topology, &members).await;
    let comparison = compare(client, &members, options.hashes).await;
    metrics::finish(client, probes, &mut members, options.sample).await;
    Ok(ClusterSurvey {
        leases,
        zombies,
        zombie_gap,
        authentication_gap,
        downgrade,
        missing_entries,
        cluster_id: topology.cluster_id,
        client_urls,
        comparison,
        members,
        member_list_error: topology.list_error.as_ref().map(Error::to_string),
        failed_endpoints,
        foreign_endpoints: topology.foreign.iter().map(Url::new).collect(),
        upgrade: options.upgrade,
        unlisted_endpoints,
    })
}

/// Returns a voter that has a leader. It prefers one that has served a read, and then the leader.
fn best_voter(members: &[SurveyedMember]) -> Option<&SurveyedMember> {
    let has_leader =
        |it: &&SurveyedMember| it.state.as_ref().is_ok_and(|state| state.status.leader != 0);
    let voters = members.iter().filter(|member| !member.is_learner).filter(has_leader);
    voters.max_by_key(|it| (it.state.as_ref().is_ok_and(State::has_quorum), it.is_leader()))
}

async fn find_zombies(
    client: &Client,
    probes: &MemberSurvey,
    members: &[SurveyedMember],
) -> Result<Vec<u64>, String> {
    // Examine only the silent members, because a zombie never answers.
    let silent: Vec<_> = members.iter().filter(|it| it.state.is_err()).map(|it| it.id).collect();
    if silent.is_empty() {
        return Ok(Vec::new());
    }
    let leader = best_voter(members).filter(|voter| voter.is_leader()).map(|leader| leader.id);
    let leader = probes.members().iter().find(|member| Some(member.id) == leader);
    let leader = probes.probe(client, leader.ok_or("the leader does not answer")?).await;
    Ok(survey::find_zombies(&leader, &silent).await?)
}

/// Marks the members whose release has authorization bypasses, if authentication is on.
async fn find_auth_bypasses(client: &Client, members: &mut [SurveyedMember]) -> Result<(), String> {
    let is_affected = |member: &SurveyedMember| {
        let version = member.state.as_ref().ok().and_then(|it| Version::parse(&it.status.version));
        !member.is_ekd() && version.is_some_and(|it| authorization_fix(&it).is_some())
    };
    let states = || members.iter().flat_map(|member| &member.state);
    let affected = members.iter().find(|member| is_affected(member));
    let Some(affected) = affected else { return Ok(()) };
    let endpoint = client.at(&best_voter(members).unwrap_or(affected).endpoint.address());
    let endpoint = endpoint.with_deadline(ports::deadline(client));
    let is_on = states().any(|state| state.needs_login)
        || endpoint.has_authentication().await.map_err(|error| reason(&error))?;
    for member in members.iter_mut().filter(|member| is_affected(member)) {
        if let Ok(state) = &mut member.state {
            state.has_auth_bypass = is_on;
        }
    }
    Ok(())
}

/// Returns the members in the order of `probes`, with their statuses and a first reading of their
/// metrics.
async fn gather_members(client: &Client, probes: &MemberSurvey) -> Vec<SurveyedMember> {
    let listed = probes.members();
    let mut views =
        join_all(listed.iter().map(|member| MemberView::find(client, probes, member))).await;
    join_all(views.iter_mut().map(|view| view.check_cut_off(client))).await;
    for view in &mut views {
        // Like every later request of the doctor, the next one goes to the URL without its login.
        view.endpoint = Url::new(&view.endpoint).address();
    }
    join_all(views.iter_mut().map(|view| view.refresh_status(client))).await;
    join_all(views.iter_mut().map(|view| view.read_metrics(client, probes))).await;
    let is_outside = is_outside(views.iter().map(|view| &view.location));
    let found = listed.iter().zip(views);
    found
        .map(|(member, view)| describe(client, &probes.topology, member, view, is_outside))
        .collect()
}

fn describe(
    client: &Client,
    topology: &Topology,
    listed: &pb::Member,
    view: MemberView,
    is_outside: bool,
) -> SurveyedMember {
    let metrics_error = view.metrics_gap().map(|gap| gap.reason.clone());
    let metrics = match view.metrics_reply {
        Some(MemberEvidence::Found(metrics)) => Some(metrics.into_reply()),
        Some(MemberEvidence::Missing(_)) | None => None,
    };
    let location = view.location;
    SurveyedMember {
        id: view.id,
        name: view.name,
        workload: client.service_at(&location.endpoint).map(|it| it.workload.clone()),
        is_out_of_reach: is_outside && location.is_out_of_reach(),
        endpoint: Url::new(location.endpoint),
        is_learner: view.is_learner,
        is_seed: topology.seeds.iter().any(|seed| topology.reaches(seed, listed)),
        has_started: !listed.name.is_empty(),
        is_cut_off: view.is_cut_off,
        is_refusing: false,
        cause: location.cause,
        other_cluster: location.other_cluster,
        server_certificate: None,
        site: Site::default(),
        peer_port: PeerPort::default(),
        metrics,
        peer_urls: listed.peer_ur_ls.iter().map(Url::new).collect(),
        // The reachability check names a member without a status, so its metrics need no error.
        state: view.answer.map(|answer| State {
            status: answer.status,
            metrics_error,
            ..State::default()
        }),
    }
}

/// Fills in the state of the reachable members.
async fn examine(
    client: &Client,
    topology: &Topology,
    members: &mut [SurveyedMember],
    upgrade: Option<EtcdVersion>,
) {
    let states = members.iter().filter_map(|member| member.state.as_ref().ok());
    let committed = states.map(|state| state.status.raft_index).max().unwrap_or(0);

    join_all(members.iter_mut().zip(&topology.members).map(async |(member, listed)| {
        let probe = member.probe(client);
        let Ok(state) = &mut member.state else { return };
        state.lag = survey::lag(&state.status, committed);
        let page = member.metrics.as_ref().map_or("", |metrics| &metrics.text);
        state.quota = quota_of(&state.status, page);
        state.compact_revision = prometheus::value(page, COMPACTION_METRIC).unwrap_or(0.0) as i64;
        state.gateway = gateway::probe(
            &client.at(&member.endpoint.address()).with_deadline(ports::deadline(client)),
        )
        .await;
        state.free = FreeBytes::measure(None);
        let endpoint = client.at(&member.endpoint.address()).with_deadline(ports::deadline(client));
        state.needs_login = endpoint.denies_anonymous_reads().await;
        if let Some(target) = upgrade {
            state.flags = Some(fetch_flags(&probe, target).await);
            state.v2_api =
                fetch_v2_api(&endpoint, &listed.client_ur_ls, &state.status.version, target).await;
        }
    }))
    .await;
}
