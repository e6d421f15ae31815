//! Applies durable entries to the key space, the cluster and the auth state.
//!
//! After a batch, the server publishes the new view, then queues watch events, then sends replies.
//! A client that has received a reply or an event can therefore read the change.
//!
//! [`EntryApplier`] starts no thread and takes the time as a parameter, so the apply thread,
//! recovery and simulations can all drive it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::pb::etcdserverpb::AlarmType;
use crate::pb::write::Release;
use crate::store::auth::{AuthChange, AuthError, AuthState, UserIdentity};
use crate::store::{self, Alarms, Applied, ApplyFailure, ApplyRefusal, StoreWriter};

use super::batch::{BatchChanges, BatchResult, LeaseChange};
use super::persist::Durable;
use super::propose::{
    ApplyOutcome, ClusterChange, ProposalError, Unanswered, WriteCommand, WriteProposal,
    WriteRequest,
};
use crate::server::cluster::members::{AppliedCluster, ClusterRows};
use crate::server::metrics::ApplyTally;
use crate::server::read;
use crate::server::state::State;

/// The settings of an [`EntryApplier`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct ApplyOptions {
    /// The etcd release whose format the data directory uses.
    pub release: Release,
    pub member: u64,
    pub max_learners: usize,
    /// The database size limit in bytes, or `None` for no limit.
    pub quota: Option<u64>,
}

/// The state machine that applies WAL entries.
#[derive(Debug)]
pub struct EntryApplier {
    pub(crate) writer: StoreWriter,
    pub(crate) alarms: Alarms,
    pub(crate) cluster: AppliedCluster,
    pub(crate) auth: Arc<AuthState>,
    /// Whether `auth` differs from the published state.
    auth_changed: bool,
    options: ApplyOptions,
    leases: Vec<LeaseChange>,
    proposals: Vec<WriteRequest>,
    compacted_before: Option<i64>,
    /// Whether `cluster` or `alarms` differs from the published state.
    cluster_changed: bool,
}

impl EntryApplier {
    pub(crate) fn new(
        writer: StoreWriter,
        alarms: Alarms,
        cluster: AppliedCluster,
        options: ApplyOptions,
    ) -> Self {
        Self {
            writer,
            alarms,
            cluster,
            auth: Arc::default(),
            auth_changed: false,
            options,
            leases: Vec::new(),
            proposals: Vec::new(),
            compacted_before: None,
            cluster_changed: true,
        }
    }

    /// Returns the store's writer, which has the latest keys and leases.
    pub fn writer(&self) -> &StoreWriter {
        &self.writer
    }

    pub(crate) fn cluster(&self) -> &AppliedCluster {
        &self.cluster
    }

    /// Applies a batch and publishes it.
    ///
    /// An error means that the store failed and the server must stop. A rejected request is not an
    /// error: its caller receives the rejection as the outcome.
    pub(crate) fn step(
        &mut self,
        batch: Durable,
        state: &State,
        now: Instant,
    ) -> Result<BatchResult, store::Error> {
        let first = batch.first_index();
        let term = batch.term();
        let proposals = batch.into_proposals();
        let mut outcomes = Vec::with_capacity(proposals.len());
        let mut tally = ApplyTally::default();
        let mut denied = Vec::new();
        for (index, WriteProposal { command, identity, waiter, .. }) in (first..).zip(proposals) {
            let lease_keys = match &command {
                WriteCommand::Request(WriteRequest::LeaseRevoke(revoke)) => {
                    self.writer.leases().get(revoke.id).map_or(0, |lease| lease.keys.len())
                }
                _ => 0,
            };
            let outcome = self.apply(index, term, identity.as_ref(), &command, true)?;
            match &command {
                WriteCommand::Request(request) => {
                    tally.count(request, outcome.is_ok());
                    if let Ok(outcome) = &outcome {
                        state.counters.operations.applied(request, &outcome.applied, lease_keys);
                    }
                    if self.auth.enabled() {
                        state.auth.renewals.invalidate(request.op());
                    }
                }
                WriteCommand::Auth(change) => {
                    tally.count_auth(change, outcome.is_ok());
                    if outcome.is_ok() {
                        log_auth_change(identity.as_ref(), change);
                    }
                }
            }
            let Some(waiter) = waiter else { continue };
            match outcome {
                Ok(outcome) => outcomes.push((waiter, Ok(outcome))),
                Err(ProposalError::Unanswered(error)) => outcomes.push((waiter, Err(error))),
                Err(ProposalError::Auth(error)) => denied.push((waiter, error)),
            }
        }
        self.writer.touch(now);
        let changes = self.publish(state);
        // Reply after publishing, so that a retry sees the auth change that caused the denial.
        for (waiter, error) in denied {
            state.deny(waiter, error);
        }
        let leases = std::mem::take(&mut self.leases);
        let proposals = std::mem::take(&mut self.proposals);
        for lease in &leases {
            if let LeaseChange::Granted { ttl, .. } = lease {
                state.counters.lease_ttls.record(Duration::from_secs(ttl.cast_unsigned()));
            }
        }
        let compacted_before = self.compacted_before.take();
        Ok(BatchResult { changes, outcomes, leases, proposals, tally, compacted_before })
    }

    /// Makes everything applied so far visible.
    pub(crate) fn publish(&mut self, state: &State) -> Arc<BatchChanges> {
        // Publish auth first, so that no reader can use a revoked permission on the new keys.
        if std::mem::take(&mut self.auth_changed) {
            state.auth.publish(&self.auth);
        }
        let rows = self.writer.publish();
        if std::mem::take(&mut self.cluster_changed) {
            state.publish(self.cluster.clone(), self.alarms.iter().collect());
        }
        state.set_applied(self.writer.applied().0);
        Arc::new(BatchChanges { view: self.writer.shared().view(), rows })
    }

    /// Applies an entry that the server generated during startup. The entry has no user.
    pub(crate) fn entry(
        &mut self,
        index: u64,
        term: u64,
        request: &WriteRequest,
        respond: bool,
    ) -> Result<Result<ApplyOutcome, Unanswered>, store::Error> {
        let outcome = self.apply(index, term, None, &request.clone().into(), respond)?;
        Ok(outcome.map_err(ProposalError::into_unanswered))
    }

    /// Applies one entry on behalf of `who`. A replay passes `respond = false`, which skips the
    /// quota check and the range operations of transactions.
    pub(crate) fn apply(
        &mut self,
        index: u64,
        term: u64,
        who: Option<&UserIdentity>,
        command: &WriteCommand,
        respond: bool,
    ) -> Result<Result<ApplyOutcome, ProposalError>, store::Error> {
        let outcome = match command {
            WriteCommand::Request(WriteRequest::Cluster(change)) => self.cluster_change(change),
            WriteCommand::Request(request) => self.request(who, request, respond),
            WriteCommand::Auth(change) => self.auth_change(who, change),
        };
        self.writer.set_applied(index, term);
        match outcome {
            Ok(applied) => Ok(Ok(ApplyOutcome { revision: self.writer.revision(), applied })),
            Err(ApplyError::Refused(refused)) => Ok(Err(refused.into())),
            Err(ApplyError::Denied(error)) => Ok(Err(ProposalError::Auth(error))),
            Err(ApplyError::Store(error)) => Err(error),
        }
    }

    fn auth_change(
        &mut self,
        who: Option<&UserIdentity>,
        change: &AuthChange,
    ) -> Result<Applied, ApplyError> {
        Arc::make_mut(&mut self.auth)
            .apply(who, change, &mut self.writer)
            .map_err(ApplyError::Denied)?;
        self.auth_changed = true;
        Ok(Applied::Elsewhere)
    }

    fn request(
        &mut self,
        who: Option<&UserIdentity>,
        request: &WriteRequest,
        respond: bool,
    ) -> Result<Applied, ApplyError> {
        self.auth
            .check_op(who, request.op(), Some(self.writer.leases()))
            .map_err(ApplyError::Denied)?;
        let exceeds_quota = respond && self.exceeds_quota(request.cost());
        let mut answer = read::range;
        let ranges: store::Ranges<'_> = if respond { Some(&mut answer) } else { None };
        // From 3.6 on, etcd persists lease checkpoints and enforces NOSPACE in nested transactions.
        let checkpoints = self.options.release >= Release::V3_6;
        let op = request.op();
        let compacted = self.writer.compacted();
        let applied = store::apply(&mut self.writer, &mut self.alarms, op, ranges, checkpoints)?;
        if matches!(request, WriteRequest::Compact(_)) {
            self.compacted_before = Some(compacted);
        }
        self.record_changes(request);
        if exceeds_quota {
            // As in etcd, the write is applied, but the client gets NOSPACE.
            if !self.alarms.raised(AlarmType::Nospace) {
                self.proposals
                    .push(crate::server::write::propose::no_space_alarm(self.options.member));
            }
            return Err(ApplyRefusal::NoSpace.into());
        }
        Ok(applied)
    }

    fn exceeds_quota(&self, cost: u64) -> bool {
        cost > 0
            && self
                .options
                .quota
                .is_some_and(|quota| self.writer.shared().sizes().0.saturating_add(cost) >= quota)
    }

    /// Records the lease and alarm changes that an applied request made.
    fn record_changes(&mut self, request: &WriteRequest) {
        match request {
            WriteRequest::LeaseGrant(grant) => {
                if let Some(lease) = self.writer.leases().get(grant.id) {
                    let id = lease.id;
                    let ttl = lease.ttl;
                    self.leases.push(LeaseChange::Granted { id, ttl, remaining: 0 });
                }
            }
            WriteRequest::LeaseRevoke(revoke) => {
                self.leases.push(LeaseChange::Revoked { id: revoke.id });
            }
            WriteRequest::LeaseCheckpoint(checkpoint) => {
                for each in &checkpoint.checkpoints {
                    let id = each.id;
                    let remaining = each.remaining_ttl;
                    if self.writer.leases().get(id).is_some() {
                        self.leases.push(LeaseChange::Checkpointed { id, remaining });
                    }
                }
            }
            WriteRequest::Alarm(_) => self.cluster_changed = true,
            _ => {}
        }
    }

    fn cluster_change(&mut self, change: &ClusterChange) -> Result<Applied, ApplyError> {
        let rows =
            &mut ClusterRows { writer: Some(&mut self.writer), release: self.options.release };
        self.cluster
            .apply(change, self.options.max_learners, rows)
            .map_err(|refused| ApplyError::Refused(refused.into()))?;
        self.cluster_changed |= *change != ClusterChange::Nothing;
        Ok(Applied::Elsewhere)
    }
}

fn log_auth_change(who: Option<&UserIdentity>, change: &AuthChange) {
    let (user, role) = change.subjects();
    let by = who.map(|who| &*who.user);
    tracing::info!(request = change.name(), user, role, by, "applied an auth change");
}

enum ApplyError {
    Denied(AuthError),
    Refused(Unanswered),
    Store(store::Error),
}

impl From<ApplyRefusal> for ApplyError {
    fn from(refusal: ApplyRefusal) -> Self {
        Self::Refused(refusal.into())
    }
}

impl From<ApplyFailure> for ApplyError {
    fn from(failure: ApplyFailure) -> Self {
        match failure {
            ApplyFailure::Refused(refusal) => refusal.into(),
            ApplyFailure::Broken(error) => Self::Store(error),
        }
    }
}
