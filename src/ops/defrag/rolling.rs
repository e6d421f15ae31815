//! Defragments the followers first and the leader last. Stops at the first failure.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::condition::Condition;
use super::disarm::{disarm, quota};
use super::leadership::{is_leader, step_down, successor};
use super::report::{DefragError, Event, Report};
use super::transfers::TransferGuard;
use crate::client::choice::{Candidate, revision_read};
use crate::client::members::header;
use crate::client::{Client, Error};
use crate::excerpt::Url;
use crate::ops::survey::{Evidence, Listeners, Probe};
use crate::pb::errors;
use crate::pb::etcdserverpb::{CompactionRequest, StatusResponse};

const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The timeout of each check. The command's own timeout is often minutes.
pub(super) const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy)]
pub(crate) struct DefragOptions<'a> {
    /// There is one endpoint for each member of the cluster.
    pub(crate) whole_cluster: bool,
    pub(crate) condition: Option<Condition>,
    pub(crate) compact: bool,
    pub(crate) move_leader: bool,
    pub(crate) disarm: bool,
    pub(crate) dry_run: bool,
    /// The timeout of a compaction or a defragmentation. Other requests use the client's timeout.
    pub(crate) work_timeout: Duration,
    /// The URLs of separate `/metrics` listeners, in any order.
    pub(crate) metrics_urls: &'a [Url],
}

impl DefragOptions<'_> {
    /// Returns whether the endpoints must be members of one cluster that has a leader.
    fn needs_cluster(&self) -> bool {
        self.whole_cluster || self.compact || self.move_leader || self.disarm
    }
}

/// Defragments the members at the client's endpoints. Changes nothing if one is unreachable.
pub(crate) async fn defragment(
    client: &Client,
    options: DefragOptions<'_>,
    report: Report<'_>,
) -> Result<(), DefragError> {
    let planned = plan(client, &options, report).await?;
    let members = probe_all(&client.within(PROBE_TIMEOUT), &planned, options.metrics_urls).await;
    let transfers = TransferGuard::default();
    let mut run = Run { client, options, report, transfers, revision: None, done: Vec::new() };
    for (at, member) in members.iter().enumerate() {
        let is_defragmented = run.process(member, &members[at + 1..]).await?;
        if is_defragmented && options.needs_cluster() {
            wait_for_catch_up(member).await?;
            if at + 1 < members.len() {
                check_again(client, &members).await?;
            }
        }
    }
    if options.disarm {
        disarm(client, options.metrics_urls, options.dry_run, run.report).await?;
    }
    Ok(())
}

/// Returns a probe for each member. Its name is the member's endpoint.
async fn probe_all(
    client: &Client,
    members: &[(StatusResponse, String)],
    metrics_urls: &[Url],
) -> Vec<Probe> {
    let ids: Vec<_> = members.iter().map(|(status, _)| header(status).member_id).collect();
    // The other URLs may belong to members that are not among the endpoints.
    let listeners = Listeners::read(client, metrics_urls, |_| true).await;
    let probe = |(id, (_, endpoint)): (&u64, &(_, String))| {
        listeners.attach(client, Probe::new(client, *id, endpoint, endpoint))
    };
    ids.iter().zip(members).map(probe).collect()
}

/// Checks the members, and returns their statuses and endpoints in processing order.
async fn plan(
    client: &Client,
    options: &DefragOptions<'_>,
    report: Report<'_>,
) -> Result<Vec<(StatusResponse, String)>, DefragError> {
    if options.needs_cluster() {
        let vetted = client.vet_endpoints().await?;
        if let Some(doubt) = vetted.iter().find(|it| !it.is_in_cluster()).and_then(Candidate::doubt)
        {
            return Err(DefragError::Stray(doubt));
        }
    }
    let (mut members, mut proxies) = (Vec::new(), Vec::new());
    for endpoint in client.endpoints() {
        let member = client.at(&endpoint);
        let status = member.status().await?;
        if member.is_grpc_proxy().await {
            proxies.push(endpoint);
        } else {
            members.push((status, endpoint));
        }
    }
    for endpoint in proxies {
        if members.is_empty() {
            return Err(Error::GrpcProxy { endpoint }.into());
        }
        report(Event::Proxy { endpoint: &endpoint })?;
    }
    members.sort_by_key(|(status, _)| (is_leader(status), header(status).member_id));
    if options.needs_cluster() {
        check_leader(&members)?;
    }
    // A load balancer can lead to another member than it did when the endpoints were chosen.
    // Without a member list, equal IDs prove nothing, because separate clusters can have them.
    let id = |at: usize| header(&members[at].0).member_id;
    if let Some(at) = (1..members.len()).find(|at| options.whole_cluster && id(at - 1) == id(*at)) {
        let (one, other) = (members[at - 1].1.clone(), members[at].1.clone());
        return Err(DefragError::SameMember { one, other });
    }
    let mut alarms = members.iter().flat_map(|(status, _)| &status.errors);
    if options.compact && alarms.any(|text| text.contains("CORRUPT")) {
        return Err(DefragError::Corrupt);
    }
    if let Some((status, endpoint)) = members.last().filter(|(status, _)| is_leader(status))
        && options.move_leader
    {
        successor(client, endpoint, status.leader, &[], options.metrics_urls).await?;
    }
    Ok(members)
}

/// The next member stops serving, so all must still answer and have a leader, as at the start.
async fn check_again(client: &Client, members: &[Probe]) -> Result<(), DefragError> {
    let mut statuses = Vec::new();
    for member in members {
        statuses.push((client.at(&member.name).status().await?, member.name.clone()));
    }
    check_leader(&statuses)
}

fn check_leader(members: &[(StatusResponse, String)]) -> Result<(), DefragError> {
    match members.iter().find(|(status, _)| status.leader == 0) {
        None => Ok(()),
        Some(_) if members.iter().all(|(status, _)| status.leader == 0) => {
            Err(DefragError::NoLeader)
        }
        Some((_, endpoint)) => Err(DefragError::CutOff { endpoint: endpoint.clone() }),
    }
}

struct Run<'r> {
    client: &'r Client,
    options: DefragOptions<'r>,
    report: Report<'r>,
    transfers: TransferGuard,
    /// The revision to compact to. The first member that needs it chooses it.
    revision: Option<i64>,
    /// The IDs of the members that are defragmented.
    done: Vec<u64>,
}

impl Run<'_> {
    /// Takes the steps for one member. Returns whether it was defragmented.
    async fn process(&mut self, probe: &Probe, later: &[Probe]) -> Result<bool, DefragError> {
        let endpoint = probe.name.as_str();
        let member = self.client.at(endpoint);
        let status = member.status().await?;
        if status.is_learner {
            (self.report)(Event::Learner { endpoint })?;
            return Ok(false);
        }
        if !self.is_selected(probe, &status).await? {
            let StatusResponse { db_size: size, db_size_in_use: in_use, .. } = status;
            (self.report)(Event::Skipped { endpoint, size, in_use })?;
            return Ok(false);
        }
        let DefragOptions { compact, move_leader, dry_run, work_timeout, .. } = self.options;
        if !dry_run {
            self.transfers.wait(probe, later, work_timeout, self.report).await?;
        }
        if compact {
            self.compact(endpoint).await?;
        }
        if move_leader {
            step_down(self.client, endpoint, &self.done, &self.options, self.report).await?;
        }
        self.done.push(header(&status).member_id);
        let before = status.db_size;
        if dry_run {
            (self.report)(Event::Defragmented { endpoint, took: None, before, after: None })?;
            return Ok(false);
        }
        let started = Instant::now();
        let result = member.within(work_timeout).defragment().await;
        let took = started.elapsed();
        if let Err(source) = result {
            let source = Box::new(source);
            return Err(DefragError::Defragment { endpoint: endpoint.to_owned(), took, source });
        }
        let after = member.status().await.ok().map(|status| status.db_size);
        (self.report)(Event::Defragmented { endpoint, took: Some(took), before, after })?;
        Ok(true)
    }

    async fn is_selected(
        &self,
        probe: &Probe,
        status: &StatusResponse,
    ) -> Result<bool, DefragError> {
        let Some(condition) = self.options.condition else { return Ok(true) };
        let unknown = || DefragError::UnknownQuota { endpoint: probe.name.clone() };
        let quota = match condition.needs_quota() {
            true => Some(quota(probe, status).await.map_err(|_| unknown())?),
            false => None,
        };
        condition.holds(status, quota).ok_or_else(unknown)
    }

    /// Returns when the member has deleted the old revisions from its database.
    ///
    /// A physical compaction waits only for the member that receives it, so each member gets the
    /// request. etcd rejects a repeat, but only after that member has finished compacting.
    async fn compact(&mut self, endpoint: &str) -> Result<(), DefragError> {
        let failed = |source| DefragError::Compact { endpoint: endpoint.to_owned(), source };
        let member = self.client.at(endpoint);
        let is_first = self.revision.is_none();
        if is_first {
            let reply = member.range(revision_read()).await.map_err(failed)?;
            self.revision = reply.header.map(|header| header.revision);
        }
        let revision = self.revision.unwrap_or_default();
        if !self.options.dry_run {
            let request = CompactionRequest { revision, physical: true };
            match member.within(self.options.work_timeout).compact(request).await {
                Err(error) if !error.is(errors::COMPACTED) => return Err(failed(error)),
                _ => {}
            }
        }
        if is_first {
            (self.report)(Event::Compacted { revision })?;
        }
        Ok(())
    }
}

/// A linearizable read proves that the member has applied the writes that it missed.
async fn wait_for_catch_up(member: &Probe) -> Result<(), DefragError> {
    let started = Instant::now();
    while started.elapsed() < CATCH_UP_TIMEOUT {
        match member.read().await {
            Evidence::Found(_) => return Ok(()),
            Evidence::Missing(_) => sleep(POLL_INTERVAL).await,
        }
    }
    Err(DefragError::Lagging { endpoint: member.name.clone(), after: CATCH_UP_TIMEOUT })
}
