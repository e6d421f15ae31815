//! [`ServerNode`], the handle through which request handlers read and write.
//!
//! ```text
//!   runtime 0..n   propose ---------> one channel ---> persist thread ---> apply thread
//!                  Inbox <------- one AppliedBatch { changes, replies } per batch --------+
//!   ServerNode::view, header, status: read shared state without waiting for a thread
//! ```
//! Each tokio runtime calls [`ServerNode::join`] once and drains its [`Inbox`]. The runtime passes
//! each batch's changes to its watchers, and then sends the replies with `AppliedBatch::complete`.
//! If a handle did not come from `join`, the apply thread sends its replies directly.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, SyncSender};
use std::time::Duration;

use tokio::sync::{mpsc as channel, oneshot};

use crate::base::disk::Storage;
use crate::format::schema::{Member, Version};
use crate::format::wal::SnapshotRecord;
use crate::pb::etcdserverpb::{AlarmMember, AlarmType, LeaseRevokeRequest, ResponseHeader};
use crate::pb::write::Release;
use crate::store::auth::UserIdentity;
use crate::store::{self, Commits, StoreView};

use super::auth::SharedAuth;
use super::cluster::features::Feature;
use super::cluster::members::{self, MemberRequest};
use super::lessor::Lessor;
use super::maintenance::hashes::CompactionHash;
use super::maintenance::snapshot::Purge;
use super::metrics::ServerCounters;
use super::request_log::RequestSink;
use super::state::{ClusterState, Inbox, Interest, RunState, Runtime, State};
use super::write::apply::EntryApplier;
use super::write::persist::Durable;
use super::write::propose::{
    ApplyOutcome, ClusterChange, ProposalError, Unanswered, Waiter, WriteCommand, WriteProposal,
    WriteRequest, no_space_alarm,
};
use crate::server::sync::lock;

/// The timeout of a proposal or a linearizable read: etcd's 5 seconds plus two election timeouts.
pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(7);

/// The limit on proposals in flight. etcd also limits committed but unapplied entries to 5,000. ekd
/// needs no such limit, because the apply thread's queue is bounded.
const MAX_PENDING_PROPOSALS: usize = 200_000;

/// A command whose result [`ServerNode::outcome`] waits for.
#[must_use]
pub(crate) struct Enqueued(Option<oneshot::Receiver<Result<ApplyOutcome, ProposalError>>>);

pub(crate) enum PersistMessage {
    Propose(WriteProposal),
    /// Appends the record of a durable `.snap` file to the WAL, then purges old files.
    RecordSnapshot(SnapshotRecord, Purge),
    /// Passes a message to the apply thread, after the batches of all earlier proposals.
    Forward(ApplyMessage),
    Stop,
}

pub(crate) enum ApplyMessage {
    Batch(Durable),
    /// Makes the apply thread start the work that is due, and set its timer again.
    Wake,
    Query(Box<dyn FnOnce(&mut EntryApplier) + Send>),
    /// Commits everything applied so far to the database, then replies.
    Commit(oneshot::Sender<()>),
    /// Begins shutdown. Queues `FinishSnapshots` behind all pending proposals.
    Drain(SyncSender<()>),
    /// Finishes any disk snapshot in progress, disables further snapshots, then replies.
    FinishSnapshots(SyncSender<()>),
    Stop,
}

/// A handle to a running server. It is cheap to clone and can be used from any thread.
#[derive(Clone)]
pub struct ServerNode {
    pub(super) state: Arc<State>,
    pub(super) persist_tx: Sender<PersistMessage>,
    pub(super) apply_tx: Sender<ApplyMessage>,
    pub(super) commits: Commits,
    pub(super) storage: Arc<dyn Storage>,
    pub(super) runtime: Option<usize>,
}

impl fmt::Debug for ServerNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerNode")
            .field("state", &self.state)
            .field("runtime", &self.runtime)
            .finish()
    }
}

/// The IDs in every response header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ids {
    pub cluster: u64,
    pub member: u64,
    pub term: u64,
}

/// The values that Status, `/health` and `/metrics` report.
#[derive(Debug, Clone)]
pub struct NodeStatus {
    /// The database size in bytes at the last commit, with and without free pages.
    pub db_size: u64,
    pub db_size_in_use: u64,
    /// The index of the last committed entry.
    pub raft_index: u64,
    pub applied_index: u64,
    /// The leader's ID, or 0 if there is no leader.
    pub leader: u64,
    /// The storage version. A directory from etcd 3.4 has none.
    pub storage_version: Option<Version>,
    pub cluster_version: Option<Version>,
    pub alarms: Vec<AlarmMember>,
    /// The quota in bytes, or `None` for no limit.
    pub quota: Option<u64>,
    /// The target version of a downgrade in progress.
    pub downgrade: Option<String>,
    pub is_learner: bool,
    /// The number of proposals that have not been answered.
    pub proposals_pending: u64,
}

impl ServerNode {
    /// Registers a runtime. Returns its handle and the inbox that receives its applied batches.
    pub fn join(&self) -> (Self, Inbox) {
        let (inbox, receiver) = channel::unbounded_channel();
        let watches = Arc::new(AtomicBool::new(false));
        let interest = Interest(Arc::clone(&watches));
        let mut runtimes = lock(&self.state.runtimes);
        runtimes.push(Runtime { inbox, watches });
        let runtime = Some(runtimes.len() - 1);
        drop(runtimes);
        (Self { runtime, ..self.clone() }, Inbox { receiver, interest })
    }

    pub fn ids(&self) -> Ids {
        let State { member, cluster_id, term, .. } = *self.state;
        Ids { cluster: cluster_id, member, term }
    }

    /// Builds a response header with the given revision.
    pub(crate) fn header(&self, revision: i64) -> ResponseHeader {
        let Ids { cluster, member, term } = self.ids();
        ResponseHeader { cluster_id: cluster, member_id: member, revision, raft_term: term }
    }

    /// Builds a response header with the current revision.
    pub(crate) fn header_now(&self) -> ResponseHeader {
        self.header(self.view().revision())
    }

    /// Returns the applied state. With one voter, it includes every acknowledged write.
    pub fn view(&self) -> Arc<StoreView> {
        self.state.store.view()
    }

    /// Checks that [`ServerNode::view`] is linearizable. With one voter, this succeeds at once.
    ///
    /// ekd has no peers, so with several voters this times out like an etcd read without a quorum.
    pub async fn linearizable(&self) -> Result<(), Unanswered> {
        if !self.state.leaderless() {
            return Ok(());
        }
        tokio::time::sleep(REQUEST_TIMEOUT).await;
        Err(Unanswered::TimedOut)
    }

    /// Returns whether the cluster has a leader.
    pub fn has_leader(&self) -> bool {
        !self.state.leaderless()
    }

    /// Writes a request to the WAL and applies it with root's permissions, without validating it.
    ///
    /// Returns once the request is durable and visible, or after [`REQUEST_TIMEOUT`]. Dropping the
    /// future does not withdraw the request.
    pub async fn propose(&self, request: WriteRequest) -> Result<ApplyOutcome, Unanswered> {
        let outcome = self.propose_as(self.root_identity(), request.into()).await;
        outcome.map_err(ProposalError::into_unanswered)
    }

    /// Like [`ServerNode::propose`], but with the permissions of `identity`.
    pub(super) async fn propose_as(
        &self,
        identity: Option<UserIdentity>,
        command: WriteCommand,
    ) -> Result<ApplyOutcome, ProposalError> {
        self.outcome(self.enqueue(identity, command)?).await
    }

    /// Queues a command for the WAL. Without a leader, nothing is queued and `outcome` times out.
    pub(super) fn enqueue(
        &self,
        identity: Option<UserIdentity>,
        command: WriteCommand,
    ) -> Result<Enqueued, Unanswered> {
        if !self.has_leader() {
            return Ok(Enqueued(None));
        }
        let answer = self.submit(identity, command)?;
        Ok(Enqueued(Some(answer)))
    }

    /// Waits until a queued command is durable and applied, for at most `REQUEST_TIMEOUT`.
    pub(super) async fn outcome(&self, enqueued: Enqueued) -> Result<ApplyOutcome, ProposalError> {
        let failed = |unanswered| {
            self.state.counters.failed.fetch_add(1, Ordering::Relaxed);
            Err(ProposalError::Unanswered(unanswered))
        };
        let Some(answer) = enqueued.0 else {
            tokio::time::sleep(REQUEST_TIMEOUT).await;
            return failed(Unanswered::NoLeader);
        };
        match tokio::time::timeout(REQUEST_TIMEOUT, answer).await {
            Ok(Ok(outcome)) => outcome,
            Ok(Err(_)) => failed(Unanswered::Stopped),
            Err(_) if self.state.leaderless() => failed(Unanswered::NoLeader),
            Err(_) => failed(Unanswered::TimedOut),
        }
    }

    /// Encodes a command and sends it to the persist thread.
    fn submit(
        &self,
        identity: Option<UserIdentity>,
        command: WriteCommand,
    ) -> Result<oneshot::Receiver<Result<ApplyOutcome, ProposalError>>, Unanswered> {
        let state = &*self.state;
        let (reply, answer) = oneshot::channel();
        let waiter = Some(Waiter { runtime: self.runtime, reply });
        let id = store::auth::mark_request_id(state.next_id());
        let proposal = WriteProposal::new_as(identity, command, id, state.release, waiter);
        if proposal.data.len() > state.max_request_bytes {
            return Err(Unanswered::TooLarge);
        }
        if state.pending_proposals.fetch_add(1, Ordering::Relaxed) > MAX_PENDING_PROPOSALS {
            state.pending_proposals.fetch_sub(1, Ordering::Relaxed);
            return Err(Unanswered::TooMany);
        }
        self.persist_tx.send(PersistMessage::Propose(proposal)).map_err(|_| Unanswered::Stopped)?;
        Ok(answer)
    }

    /// Checks that the quota has room for `cost` bytes, as computed by [`WriteRequest::cost`].
    /// Returns [`store::Refusal::NoSpace`] and raises the NOSPACE alarm if the quota is exhausted.
    /// A cost of 0 always succeeds.
    pub(crate) fn check_quota(&self, cost: u64) -> Result<(), store::ApplyRefusal> {
        let state = &*self.state;
        let exceeds = |quota| state.store.sizes().0.saturating_add(cost) >= quota;
        if cost == 0 || !state.quota.is_some_and(exceeds) {
            return Ok(());
        }
        let nospace = AlarmType::Nospace as i32;
        let raised = state.cluster_state().alarms.iter().any(|alarm| alarm.alarm == nospace);
        if !raised && !state.alarm_pending.swap(true, Ordering::Relaxed) {
            // Sending fails only if the server has stopped, and then no alarm is needed.
            let proposal = WriteProposal::new(
                no_space_alarm(state.member),
                state.next_id(),
                state.release,
                None,
            );
            let _ = self.persist_tx.send(PersistMessage::Propose(proposal));
        }
        Err(store::ApplyRefusal::NoSpace)
    }

    /// Changes the membership. Returns the ID of the affected member and the new member list.
    ///
    /// Unlike other proposals, this one has no timeout.
    pub async fn change_members(
        &self,
        change: MemberRequest,
    ) -> Result<(u64, Vec<Member>), Unanswered> {
        if self.state.leaderless() && matches!(change, MemberRequest::Promote(_)) {
            // Fail after a timeout, like etcd when it finds no leader to forward a promotion to.
            tokio::time::sleep(REQUEST_TIMEOUT).await;
            return Err(members::MembershipRefused::NoLeader.into());
        }
        let conf = self.state.cluster_state().cluster.validate_change(
            &change,
            self.state.next_id(),
            self.state.rules,
        )?;
        let member_id = conf.node;
        if self.state.leaderless() {
            return std::future::pending().await;
        }
        let request = WriteRequest::Cluster(Box::new(ClusterChange::Conf(conf)));
        match self.submit(None, request.into())?.await {
            Ok(Ok(_)) => Ok((member_id, self.members())),
            Ok(Err(error)) => Err(error.into_unanswered()),
            Err(_) => Err(Unanswered::Stopped),
        }
    }

    /// Proposes a change to a member's attributes, the cluster version or the downgrade state.
    pub(crate) async fn change_cluster(
        &self,
        change: ClusterChange,
    ) -> Result<ApplyOutcome, Unanswered> {
        self.propose(WriteRequest::Cluster(Box::new(change))).await
    }

    /// Returns the members, ordered by ID.
    pub fn members(&self) -> Vec<Member> {
        self.state.cluster_state().cluster.members().cloned().collect()
    }

    /// Returns the applied membership and alarms.
    pub(crate) fn cluster_state(&self) -> Arc<ClusterState> {
        self.state.cluster_state()
    }

    /// Validates a membership change without proposing it.
    pub(crate) fn validate_member_change(
        &self,
        change: &MemberRequest,
    ) -> Result<(), members::MembershipRefused> {
        self.state.cluster_state().cluster.validate_change(change, 0, self.state.rules).map(drop)
    }

    /// Returns the tracker of lease deadlines.
    pub fn lessor(&self) -> &Lessor {
        &self.state.lessor
    }

    pub(super) async fn revoke_expired(
        &self,
        id: i64,
        sink: Option<&RequestSink>,
    ) -> Result<(), Unanswered> {
        let outcome = self.propose(WriteRequest::LeaseRevoke(LeaseRevokeRequest { id })).await?;
        if let Some(sink) = sink {
            sink.log_event("LeaseExpired", &format!("lease={id:016x}"), Some(outcome.revision));
        }
        self.counters().expired.fetch_add(1, Ordering::Relaxed);
        Ok(())
    }

    /// Generates a non-negative ID for a lease whose grant request has none.
    pub fn lease_id(&self) -> i64 {
        (self.state.next_id() & (u64::MAX >> 1)).cast_signed()
    }

    /// Runs `query` on the apply thread between batches. It blocks all writes, so keep it short.
    pub async fn query<T: Send + 'static>(
        &self,
        query: impl FnOnce(&mut EntryApplier) -> T + Send + 'static,
    ) -> Result<T, Unanswered> {
        let (reply, answer) = oneshot::channel();
        let query = Box::new(move |applier: &mut EntryApplier| drop(reply.send(query(applier))));
        self.apply_tx.send(ApplyMessage::Query(query)).map_err(|_| Unanswered::Stopped)?;
        answer.await.map_err(|_| Unanswered::Stopped)
    }

    /// Commits all applied entries, and returns a view whose [`StoreView::base`] contains them.
    pub async fn committed(&self) -> Result<Arc<StoreView>, Unanswered> {
        let (reply, answer) = oneshot::channel();
        self.apply_tx.send(ApplyMessage::Commit(reply)).map_err(|_| Unanswered::Stopped)?;
        answer.await.map_err(|_| Unanswered::Stopped)?;
        Ok(self.view())
    }

    /// Rewrites the database without its free pages. Reads and writes continue meanwhile.
    pub async fn defragment(&self) -> Result<(), DefragmentError> {
        self.committed().await?;
        let commits = self.commits.clone();
        let storage = Arc::clone(&self.storage);
        let (reply, answer) = oneshot::channel();
        let state = Arc::clone(&self.state);
        self.state
            .workers
            .spawn("defragment", move || {
                state.counters.defragmenting.fetch_add(1, Ordering::Relaxed);
                let outcome = commits.defrag(storage);
                state.counters.defragmenting.fetch_sub(1, Ordering::Relaxed);
                // The caller may have stopped waiting.
                let _ = reply.send(outcome);
            })
            .map_err(|source| DefragmentError::Failed(source.to_string()))?;
        match answer.await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(error)) => Err(DefragmentError::Failed(error.to_string())),
            Err(_) => Err(Unanswered::Stopped.into()),
        }
    }

    /// Returns the hash of the compaction at `revision`, if this process ran that compaction
    /// recently. Waits if the hash is still being computed.
    pub(crate) async fn compaction_hash(&self, revision: i64) -> Option<CompactionHash> {
        self.state.hashes.get(revision).await
    }

    pub(crate) fn auth(&self) -> &SharedAuth {
        &self.state.auth
    }

    pub(super) fn counters(&self) -> &ServerCounters {
        &self.state.counters
    }

    pub(super) fn store(&self) -> &store::SharedStore {
        &self.state.store
    }

    pub(super) fn features(&self) -> &[(Feature, bool)] {
        &self.state.features
    }

    /// Returns the revision of the last compaction that finished deleting rows, or -1 if none has.
    pub fn finished_compaction(&self) -> i64 {
        self.state.store.finished_compaction()
    }

    /// Waits until the compaction at `revision` has finished deleting rows.
    pub async fn compaction(&self, revision: i64) -> Result<(), Unanswered> {
        while self.finished_compaction() < revision {
            if self.run_state() != RunState::Serving {
                return Err(Unanswered::Stopped);
            }
            tokio::time::sleep(10 * super::write::apply_worker::POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// Returns the etcd release whose format the data directory uses.
    pub fn release(&self) -> Release {
        self.state.release
    }

    /// Returns whether a WAL entry must contain the plain password. etcd 3.4 ignores the hash in an
    /// entry, so it would replay an entry without a password as setting an empty password.
    pub(super) fn wal_needs_password(&self) -> bool {
        self.release() == Release::V3_4
    }

    /// Returns the values that Status, `/health` and `/metrics` report.
    pub fn status(&self) -> NodeStatus {
        let state = &*self.state;
        let ClusterState { cluster, alarms } = &*state.cluster_state();
        let (db_size, db_size_in_use) = state.store.sizes();
        let cluster_version = cluster.version().cloned();
        NodeStatus {
            db_size,
            db_size_in_use,
            raft_index: state.durable.load(Ordering::Acquire),
            applied_index: state.applied.load(Ordering::Acquire),
            leader: if state.leaderless() { 0 } else { state.member },
            storage_version: match state.release {
                Release::V3_4 => None,
                // etcd 3.5 stores no version, but later releases infer 3.5.0 from the schema.
                Release::V3_5 => Some(Version::new(3, 5, 0)),
                Release::V3_6 | Release::V3_7 => cluster_version.clone(),
            },
            cluster_version,
            alarms: alarms.clone(),
            quota: state.quota,
            downgrade: cluster.downgrade().map(str::to_owned),
            is_learner: cluster.member(state.member).is_some_and(|own| own.is_learner),
            proposals_pending: state.pending_proposals.load(Ordering::Relaxed) as u64,
        }
    }

    pub(super) fn fail(&self, reason: &str) {
        self.state.fail(reason);
    }

    /// Returns whether the server is serving, stopping or failed.
    pub fn run_state(&self) -> RunState {
        self.state.run_state.borrow().clone()
    }

    /// Waits until the server begins to stop or fails.
    pub async fn ended(&self) -> RunState {
        let mut states = self.state.run_state.subscribe();
        let ended = states.wait_for(|state| *state != RunState::Serving).await;
        ended.map_or(RunState::Stopping, |state| state.clone())
    }
}

/// Why a defragmentation failed.
#[derive(Debug, thiserror::Error)]
pub enum DefragmentError {
    #[error(transparent)]
    Unanswered(#[from] Unanswered),
    #[error("{0}")]
    Failed(String),
}
