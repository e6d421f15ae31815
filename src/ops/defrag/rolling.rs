//! Defragments the followers first and the leader last. Stops at the first failure.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::condition::Condition;
use super::disarm::{disarm, quota};
use super::leadership::{is_leader, step_down, successor};
use super::report::{DefragError, Event, Report};
use crate::client::choice::{Candidate, revision_read};
use crate::client::members::header;
use crate::client::{Client, Error};
use crate::ops::survey::Metrics;
use crate::pb::errors;
use crate::pb::etcdserverpb::{CompactionRequest, StatusResponse};

/// A defragmented member has caught up when it lags by at most this many raft entries.
const MAX_LAG: u64 = 100;
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const BACKUP_POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy)]
pub(crate) struct DefragOptions {
    /// There is one endpoint for each member of the cluster.
    pub(crate) whole_cluster: bool,
    pub(crate) condition: Option<Condition>,
    pub(crate) compact: bool,
    pub(crate) move_leader: bool,
    pub(crate) disarm: bool,
    pub(crate) dry_run: bool,
    /// The timeout of a compaction or a defragmentation. Other requests use the client's timeout.
    pub(crate) work_timeout: Duration,
}

impl DefragOptions {
    /// Returns whether the endpoints must be members of one cluster that has a leader.
    fn needs_cluster(&self) -> bool {
        self.whole_cluster || self.compact || self.move_leader || self.disarm
    }
}

/// Defragments the members at the client's endpoints. Changes nothing if one is unreachable.
pub(crate) async fn defragment(
    client: &Client,
    options: DefragOptions,
    report: Report<'_>,
) -> Result<(), DefragError> {
    let endpoints = plan(client, &options, report).await?;
    let mut run = Run { client, options, report, revision: None, done: Vec::new() };
    for endpoint in &endpoints {
        let is_defragmented = run.process(endpoint).await?;
        if is_defragmented && options.needs_cluster() {
            wait_for_catch_up(client, endpoint, &endpoints).await?;
        }
    }
    if options.disarm {
        disarm(client, options.dry_run, run.report).await?;
    }
    Ok(())
}

/// Checks the members, and returns their endpoints in processing order.
async fn plan(
    client: &Client,
    options: &DefragOptions,
    report: Report<'_>,
) -> Result<Vec<String>, DefragError> {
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
        successor(client, endpoint, status.leader, &[]).await?;
    }
    Ok(members.into_iter().map(|(_, endpoint)| endpoint).collect())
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
    options: DefragOptions,
    report: Report<'r>,
    /// The revision to compact to. The first member that needs it chooses it.
    revision: Option<i64>,
    /// The IDs of the members that are defragmented.
    done: Vec<u64>,
}

impl Run<'_> {
    /// Takes the steps for one member. Returns whether it was defragmented.
    async fn process(&mut self, endpoint: &str) -> Result<bool, DefragError> {
        let member = self.client.at(endpoint);
        let status = member.status().await?;
        if status.is_learner {
            (self.report)(Event::Learner { endpoint })?;
            return Ok(false);
        }
        if !self.is_selected(endpoint, &status).await? {
            let StatusResponse { db_size: size, db_size_in_use: in_use, .. } = status;
            (self.report)(Event::Skipped { endpoint, size, in_use })?;
            return Ok(false);
        }
        let DefragOptions { compact, move_leader, dry_run, work_timeout, .. } = self.options;
        if !dry_run {
            self.wait_for_backup(endpoint).await?;
        }
        if compact {
            self.compact(endpoint).await?;
        }
        if move_leader {
            step_down(self.client, endpoint, &self.done, dry_run, self.report).await?;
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

    /// A defragmentation would wait for the backup too, but would block the member meanwhile.
    async fn wait_for_backup(&mut self, endpoint: &str) -> Result<(), DefragError> {
        let (started, mut is_reported) = (Instant::now(), false);
        while Metrics::fetch(self.client, endpoint).await.is_ok_and(|it| it.sends_backup()) {
            if started.elapsed() >= self.options.work_timeout {
                return Err(DefragError::SendsBackup { endpoint: endpoint.to_owned() });
            }
            if !is_reported {
                (self.report)(Event::AwaitsBackup { endpoint })?;
                is_reported = true;
            }
            sleep(BACKUP_POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn is_selected(
        &self,
        endpoint: &str,
        status: &StatusResponse,
    ) -> Result<bool, DefragError> {
        let Some(condition) = self.options.condition else { return Ok(true) };
        let quota = match condition.needs_quota() {
            true => quota(&self.client.at(endpoint), status).await,
            false => None,
        };
        let unknown = || DefragError::UnknownQuota { endpoint: endpoint.to_owned() };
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

async fn wait_for_catch_up(
    client: &Client,
    endpoint: &str,
    all: &[String],
) -> Result<(), DefragError> {
    let started = Instant::now();
    while started.elapsed() < CATCH_UP_TIMEOUT {
        let mut furthest = 0;
        for other in all.iter().filter(|other| *other != endpoint) {
            if let Ok(status) = client.at(other).status().await {
                furthest = status.raft_applied_index.max(furthest);
            }
        }
        // Query this member last, so that new writes do not count as lag.
        if let Ok(status) = client.at(endpoint).status().await
            && status.leader != 0
            && furthest.saturating_sub(status.raft_applied_index) <= MAX_LAG
        {
            return Ok(());
        }
        sleep(POLL_INTERVAL).await;
    }
    Err(DefragError::Lagging { endpoint: endpoint.to_owned(), after: CATCH_UP_TIMEOUT })
}
