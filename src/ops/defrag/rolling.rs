//! Defragments the followers first and the leader last. Stops at the first failure.

use std::time::Duration;

use tokio::time::Instant;

use super::catch_up::{self, Turn};
use super::condition::SizeCondition;
use super::disarm::{disarm, quota};
use super::long_pause::predicts_long_pause;
use super::plan::{check_again, plan};
use super::report::{DefragCallback, DefragEvent, OnlineDefragError};
use super::transfers::TransferGuard;
use super::usage::measure;
use crate::base::excerpt::Url;
use crate::client::Client;
use crate::client::choice::revision_read;
use crate::client::members::header;
use crate::ops::leadership::{LeaderMove, is_leader, step_down};
use crate::ops::survey::{Listeners, MemberProbe, alarmed};
use crate::pb::errors;
use crate::pb::etcdserverpb::{CompactionRequest, StatusResponse};

/// The timeout of each check. The command's own timeout is often minutes.
pub(super) const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy)]
pub(crate) struct DefragOptions<'a> {
    /// There is one endpoint for each member of the cluster.
    pub(crate) whole_cluster: bool,
    pub(crate) condition: Option<SizeCondition>,
    pub(crate) compact: bool,
    /// `None` moves the leadership only before a long pause.
    pub(crate) move_leader: Option<bool>,
    pub(crate) disarm: bool,
    pub(crate) dry_run: bool,
    /// A member need not have caught up, and may be sending its database.
    pub(crate) force: bool,
    /// The timeout of a compaction or a defragmentation. Other requests use the client's timeout.
    pub(crate) work_timeout: Duration,
    /// The URLs of separate `/metrics` listeners, in any order.
    pub(crate) metrics_urls: &'a [Url],
}

impl DefragOptions<'_> {
    /// Returns whether the endpoints must be members of one cluster that has a leader.
    pub(super) fn needs_cluster(&self) -> bool {
        self.whole_cluster || self.compact || self.disarm
    }
}

/// Defragments the members at the client's endpoints. It reports each one that it skips.
pub(crate) async fn defragment(
    client: &Client,
    options: DefragOptions<'_>,
    report: DefragCallback<'_>,
) -> Result<(), OnlineDefragError> {
    let planned = plan(client, &options, report).await?;
    let Some((first, _)) = planned.first() else { return Ok(()) };
    let members = probe_all(&client.within(PROBE_TIMEOUT), &planned, options.metrics_urls).await;
    let mut run = Run {
        client,
        options,
        report,
        is_alone: members.len() == 1 && !options.needs_cluster(),
        is_mixed: planned.iter().any(|(it, _)| header(it).cluster_id != header(first).cluster_id),
        transfers: TransferGuard::default(),
        revision: None,
        done: Vec::new(),
        longest: None,
    };
    for (at, member) in members.iter().enumerate() {
        let later = &members[at + 1..];
        let is_defragmented = run.process(member, later).await?;
        let has_next_step = !later.is_empty() || options.needs_cluster();
        if is_defragmented && has_next_step && !options.force {
            catch_up::after_turn(member).await?;
            if !later.is_empty() {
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
) -> Vec<MemberProbe> {
    let ids: Vec<_> = members.iter().map(|(status, _)| header(status).member_id).collect();
    // The other URLs may belong to members that are not among the endpoints.
    let listeners = Listeners::read(client, metrics_urls, |_| true).await;
    let probe = |(id, (_, endpoint)): (&u64, &(_, String))| {
        listeners.attach(client, MemberProbe::new(client, *id, endpoint, endpoint))
    };
    ids.iter().zip(members).map(probe).collect()
}

struct Run<'r> {
    client: &'r Client,
    options: DefragOptions<'r>,
    report: DefragCallback<'r>,
    /// The run has one member, and no step that needs a quorum.
    is_alone: bool,
    /// The endpoints belong to several clusters, so the client cannot survey each one.
    is_mixed: bool,
    transfers: TransferGuard,
    /// The revision to compact to. The first member that needs it chooses it.
    revision: Option<i64>,
    /// The IDs of the members that are defragmented.
    done: Vec<u64>,
    /// The longest defragmentation so far.
    longest: Option<Duration>,
}

impl Run<'_> {
    /// Takes the steps for one member. Returns whether it was defragmented.
    async fn process(
        &mut self,
        probe: &MemberProbe,
        later: &[MemberProbe],
    ) -> Result<bool, OnlineDefragError> {
        let endpoint = probe.name.as_str();
        let member = self.client.at(endpoint);
        let DefragOptions {
            condition, compact, mut move_leader, dry_run, force, work_timeout, ..
        } = self.options;
        let mut status = member.status().await?;
        if condition.is_some_and(|condition| condition.may_change_with_use(&status)) {
            if dry_run {
                (self.report)(DefragEvent::Unmeasured { endpoint })?;
            } else {
                status = measure(&member, status, work_timeout).await?;
            }
        }
        if !self.is_selected(probe, &status).await? {
            let StatusResponse { db_size: size, db_size_in_use: in_use, .. } = status;
            (self.report)(DefragEvent::Skipped { endpoint, size, in_use })?;
            return Ok(false);
        }
        if !dry_run && !force {
            self.transfers.wait(probe, later, work_timeout, self.report).await?;
            match catch_up::before_turn(probe, self.is_alone, work_timeout, self.report).await? {
                Turn::CaughtUp => {}
                Turn::WithoutQuorum => move_leader = Some(false),
                Turn::Skipped => return Ok(false),
            }
        }
        if compact {
            self.compact(endpoint).await?;
        }
        if move_leader != Some(false) {
            self.move_leader(endpoint).await?;
        }
        self.done.push(header(&status).member_id);
        let before = status.db_size;
        if dry_run {
            (self.report)(DefragEvent::Defragmented { endpoint, took: None, before, after: None })?;
            return Ok(false);
        }
        let started = Instant::now();
        let result = member.within(work_timeout).defragment().await;
        let took = started.elapsed();
        if let Err(source) = result {
            let source = Box::new(source);
            return Err(OnlineDefragError::Defragment {
                endpoint: endpoint.to_owned(),
                took,
                source,
            });
        }
        self.longest = self.longest.max(Some(took));
        let after = member.status().await.ok().map(|status| status.db_size);
        (self.report)(DefragEvent::Defragmented { endpoint, took: Some(took), before, after })?;
        Ok(true)
    }

    /// Moves the leadership away from the member, if that was asked for or is worth its cost.
    async fn move_leader(&mut self, endpoint: &str) -> Result<(), OnlineDefragError> {
        let status = self.client.at(endpoint).status().await?;
        if !is_leader(&status) {
            return Ok(());
        }
        let is_requested = self.options.move_leader == Some(true);
        if !is_requested && !predicts_long_pause(&status, self.longest) {
            return Ok(());
        }
        let reason = if self.is_mixed {
            "another endpoint belongs to another cluster"
        } else if !is_requested && !alarmed([&status].into_iter(), "CORRUPT").is_empty() {
            "a CORRUPT alarm is active"
        } else {
            let DefragOptions { metrics_urls, dry_run, .. } = self.options;
            let report = |step: LeaderMove<'_>| {
                (self.report)(match step {
                    LeaderMove::NotChecked(unchecked) => DefragEvent::NotChecked(unchecked),
                    LeaderMove::Moved { to } => DefragEvent::LeaderMoved { endpoint, to },
                    LeaderMove::Stays { reason } => DefragEvent::StaysLeader { endpoint, reason },
                })
            };
            step_down(self.client, endpoint, &self.done, metrics_urls, dry_run, report).await?;
            return Ok(());
        };
        Ok((self.report)(DefragEvent::StaysLeader { endpoint, reason })?)
    }

    async fn is_selected(
        &self,
        probe: &MemberProbe,
        status: &StatusResponse,
    ) -> Result<bool, OnlineDefragError> {
        let Some(condition) = self.options.condition else { return Ok(true) };
        let unknown = || OnlineDefragError::UnknownQuota { endpoint: probe.name.clone() };
        let quota = if condition.needs_quota() {
            Some(quota(probe, status).await.map_err(|_| unknown())?)
        } else {
            None
        };
        condition.holds(status, quota).ok_or_else(unknown)
    }

    /// Returns when the member has deleted the old revisions from its database.
    ///
    /// A physical compaction waits only for the member that receives it, so each member gets the
    /// request. etcd rejects a repeat, but only after that member has finished compacting.
    async fn compact(&mut self, endpoint: &str) -> Result<(), OnlineDefragError> {
        let failed = |source| OnlineDefragError::Compact { endpoint: endpoint.to_owned(), source };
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
            (self.report)(DefragEvent::Compacted { revision })?;
        }
        Ok(())
    }
}
