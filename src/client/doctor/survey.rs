//! Collects the state of every member with requests that need no quorum.

use std::cmp::Reverse;
use std::path::Path;

use futures_util::future::join_all;

use super::prometheus;
use crate::client::transport::endpoint::Endpoint;
use crate::client::{Client, Error, rpc_errors};
use crate::pb::etcdserverpb::{self as pb, HashKvRequest, MemberListRequest, StatusResponse};
use crate::tls::{CertificateInfo, read_certificates};

const FSYNC_METRIC: &str = "etcd_disk_wal_fsync_duration_seconds";
const COMPACTION_METRIC: &str = "etcd_debugging_mvcc_compact_revision";
const QUOTA_METRIC: &str = "etcd_server_quota_backend_bytes";

/// What is known about a cluster.
#[derive(Debug, Default)]
pub(crate) struct Survey {
    pub(crate) cluster_id: u64,
    pub(crate) members: Vec<Member>,
    /// Why the member list is unavailable. `members` then covers only the client's endpoints.
    pub(super) member_list_error: Option<String>,
    /// Failures of the client's endpoints that no member advertises.
    pub(super) failed_endpoints: Vec<String>,
    /// The client's endpoints that belong to another cluster.
    pub(super) foreign_endpoints: Vec<String>,
    /// The client's own certificates: a description, and the expiry in Unix seconds.
    pub(super) local_certificates: Vec<(&'static str, i64)>,
}

/// What is known about one member.
#[derive(Debug)]
pub(crate) struct Member {
    pub(crate) id: u64,
    /// The member's name, or its ID if it has none.
    pub(crate) name: String,
    pub(crate) endpoint: String,
    pub(crate) is_learner: bool,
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
    /// `None` if no hash was requested.
    pub(super) hash: Option<Result<KeyHash, String>>,
}

/// A hash of the key history. Two hashes are comparable only if both revisions match.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct KeyHash {
    pub(super) revision: i64,
    pub(super) compact_revision: i64,
    pub(super) value: u32,
}

impl Survey {
    pub(crate) fn reachable(&self) -> impl Iterator<Item = (&Member, &State)> + Clone {
        self.members.iter().filter_map(|member| Some((member, member.state.as_ref().ok()?)))
    }

    /// Returns the endpoints of the reachable voters, with the leader last.
    pub(crate) fn voter_endpoints(&self) -> Vec<&str> {
        let mut voters: Vec<_> =
            self.reachable().filter(|(member, _)| !member.is_learner).collect();
        voters.sort_by_key(|(member, _)| member.is_leader());
        voters.into_iter().map(|(member, _)| member.endpoint.as_str()).collect()
    }
}

impl Member {
    pub(crate) fn is_leader(&self) -> bool {
        self.state.as_ref().is_ok_and(|state| state.status.leader == self.id)
    }
}

impl State {
    pub(crate) fn revision(&self) -> i64 {
        header(&self.status).revision
    }

    /// Returns the database size as a percentage of the quota.
    pub(crate) fn quota_percent(&self) -> Option<i64> {
        self.status.db_size.saturating_mul(100).checked_div(self.quota?)
    }
}

/// One of the client's endpoints, and its reply to a status request.
type Seed = (String, Result<StatusResponse, Error>);

/// Surveys the cluster behind `client`, whose timeout applies to each request.
///
/// Fails only if none of the client's endpoints reports its status.
pub(crate) async fn survey(client: &Client, compare_hashes: bool) -> Result<Survey, Error> {
    let seeds: Vec<Seed> = join_all(client.endpoints().into_iter().map(async |endpoint| {
        let status = client.at(&endpoint).status().await;
        (endpoint, status)
    }))
    .await;
    let answered =
        seeds.iter().filter_map(|(endpoint, status)| Some((endpoint, status.as_ref().ok()?)));
    let Some(cluster_id) = answered.clone().next().map(|(_, status)| header(status).cluster_id)
    else {
        return Err(combined_error(&seeds));
    };
    let (mut own, foreign): (Vec<_>, Vec<_>) =
        answered.partition(|(_, status)| header(status).cluster_id == cluster_id);
    // A learner rejects MemberList, and a lagging member may have an old list.
    own.sort_by_key(|(_, status)| (status.is_learner, Reverse(status.raft_applied_index)));
    let list = client.at(own[0].0).member_list(MemberListRequest { linearizable: false }).await;
    let member_list_error = list.as_ref().err().map(Error::to_string);
    let mut listed = match list {
        Ok(list) => list.members,
        Err(_) => own.iter().map(|(_, status)| unlisted_member(status)).collect(),
    };
    listed.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
    listed.dedup_by_key(|member| member.id);

    let mut members =
        join_all(listed.iter().map(|member| locate(client, member, cluster_id, &seeds))).await;
    examine(client, &mut members, compare_hashes).await;
    let failed_endpoints = seeds
        .iter()
        .filter(|(seed, _)| !members.iter().any(|member| same_address(&member.endpoint, seed)))
        .filter_map(|(seed, status)| Some(format!("{seed}: {}", reason(status.as_ref().err()?))))
        .collect();
    Ok(Survey {
        cluster_id,
        members,
        member_list_error,
        failed_endpoints,
        foreign_endpoints: foreign.into_iter().map(|(endpoint, _)| endpoint.clone()).collect(),
        local_certificates: local_certificates(client),
    })
}

/// Finds an endpoint that reaches `listed`. The client's own endpoints come first, because the
/// advertised URLs may not work from here.
async fn locate(client: &Client, listed: &pb::Member, cluster_id: u64, seeds: &[Seed]) -> Member {
    let is_member = |status: &StatusResponse| {
        (header(status).cluster_id, header(status).member_id) == (cluster_id, listed.id)
    };
    let works = |(_, status): &&Seed| status.as_ref().is_ok_and(is_member);
    let mut found = seeds.iter().find(works).cloned();
    if found.is_none() {
        let tried = join_all(listed.client_ur_ls.iter().map(async |url| {
            // Do not wait for the same timeout twice.
            let status = match seeds.iter().find(|(seed, _)| same_address(seed, url)) {
                Some((_, timed_out @ Err(Error::Deadline { .. }))) => timed_out.clone(),
                _ => client.at(url).status().await,
            };
            (url.clone(), status)
        }))
        .await;
        found = tried.iter().find(works).or(tried.first()).cloned();
    }
    let state = match found.as_ref().map(|(_, status)| status) {
        Some(Ok(status)) if is_member(status) => Ok(State::default()),
        Some(Ok(_)) => Err("its advertised client URL leads to another member".to_owned()),
        Some(Err(error)) => Err(reason(error)),
        None => Err("it was added but has not started".to_owned()),
    };
    let name =
        if listed.name.is_empty() { format!("{:x}", listed.id) } else { listed.name.clone() };
    let endpoint = found.map(|(endpoint, _)| endpoint).unwrap_or_default();
    Member { id: listed.id, name, endpoint, is_learner: listed.is_learner, state }
}

/// Fills in the state of the reachable members.
async fn examine(client: &Client, members: &mut [Member], compare_hashes: bool) {
    // Sample all members at once, so that time spent on a dead member does not look like lag.
    join_all(members.iter_mut().filter(|member| member.state.is_ok()).map(async |member| {
        let status = client.at(&member.endpoint).status().await.map_err(|error| reason(&error));
        member.state = status.map(|status| State { status, ..State::default() });
    }))
    .await;
    let states = members.iter().filter_map(|member| member.state.as_ref().ok());
    let committed = states.clone().map(|state| state.status.raft_index).max().unwrap_or(0);
    let voters = states.filter(|state| !state.status.is_learner);
    let compare_hashes = compare_hashes && voters.clone().count() > 1;
    let revision = voters.map(State::revision).min().unwrap_or(0);

    join_all(members.iter_mut().map(async |member| {
        let Ok(state) = &mut member.state else { return };
        let client = client.at(&member.endpoint);
        state.lag = committed.saturating_sub(state.status.raft_applied_index);
        let certificate = client.core.channel(&member.endpoint).server_certificate();
        state.certificate_expiry = certificate.as_deref().and_then(expiry);
        read_metrics(&client, state).await;
        if compare_hashes && !state.status.is_learner {
            state.hash = Some(key_hash(&client, revision).await.map_err(|error| reason(&error)));
        }
    }))
    .await;
}

async fn read_metrics(client: &Client, state: &mut State) {
    let page = client.metrics().await;
    state.metrics_error = page.as_ref().err().map(reason);
    let page = page.unwrap_or_default();
    // The status includes the quota since etcd 3.6.
    let quota = prometheus::value(&page, QUOTA_METRIC).unwrap_or(0.0) as i64;
    state.quota = [state.status.db_size_quota, quota].into_iter().find(|quota| *quota > 0);
    state.compact_revision = prometheus::value(&page, COMPACTION_METRIC).unwrap_or(0.0) as i64;
    state.fsync_p99 = prometheus::quantile(&page, FSYNC_METRIC, 0.99);
    state.fsync_count =
        prometheus::value(&page, &format!("{FSYNC_METRIC}_count")).unwrap_or(0.0) as u64;
}

/// Hashes the keys at `revision`, or at the member's latest revision if that one is compacted.
async fn key_hash(client: &Client, revision: i64) -> Result<KeyHash, Error> {
    let (revision, reply) = match client.hash_kv(HashKvRequest { revision }).await {
        Err(error) if error.is_text(rpc_errors::COMPACTED) => {
            let reply = client.hash_kv(HashKvRequest { revision: 0 }).await?;
            (reply.header.unwrap_or_default().revision, reply)
        }
        reply => (revision, reply?),
    };
    Ok(KeyHash { revision, compact_revision: reply.compact_revision, value: reply.hash })
}

fn local_certificates(client: &Client) -> Vec<(&'static str, i64)> {
    let expiries = |path: Option<&Path>| {
        let certificates = path.and_then(|path| read_certificates(path).ok()).unwrap_or_default();
        certificates.into_iter().filter_map(|der| expiry(&der))
    };
    let tls = &client.core.config.tls;
    let own = expiries(tls.cert.as_deref()).min().map(|at| ("the client certificate", at));
    // A bundle may keep retired authorities, so only the last to expire counts.
    let authority = expiries(tls.ca.as_deref()).max().map(|at| ("the CA certificate", at));
    own.into_iter().chain(authority).collect()
}

fn expiry(der: &[u8]) -> Option<i64> {
    CertificateInfo::parse(der).map(|info| info.not_after)
}

fn unlisted_member(status: &StatusResponse) -> pb::Member {
    pb::Member { id: header(status).member_id, is_learner: status.is_learner, ..Default::default() }
}

fn header(status: &StatusResponse) -> pb::ResponseHeader {
    status.header.unwrap_or_default()
}

fn same_address(a: &str, b: &str) -> bool {
    Endpoint::parse(a, false).target == Endpoint::parse(b, false).target
}

/// Describes the failure of a request to one endpoint, without naming the endpoint.
fn reason(error: &Error) -> String {
    error.failures().first().map_or_else(|| error.to_string(), |failure| failure.cause.to_string())
}

/// Prefers a server's own error, such as a failed login, to a list of connection failures.
fn combined_error(seeds: &[Seed]) -> Error {
    let errors = || seeds.iter().filter_map(|(_, status)| status.as_ref().err());
    let specific =
        errors().find(|error| !matches!(error, Error::Unreachable(_) | Error::Deadline { .. }));
    specific
        .cloned()
        .unwrap_or_else(|| Error::Unreachable(errors().flat_map(Error::failures).collect()))
}
