//! The state shared by a server's threads, and the delivery of applied batches to each runtime.

use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tokio::sync::{mpsc as channel, watch};

use crate::pb::etcdserverpb::{AlarmMember, AlarmType};
use crate::pb::write::Release;
use crate::store;
use crate::store::auth::AuthError;

use super::auth::SharedAuth;
use super::cluster::features::Feature;
use super::cluster::members::{AppliedCluster, MembershipRules};
use super::lessor::Lessor;
use super::maintenance::hashes::CompactionHashes;
use super::maintenance::workers::Workers;
use super::metrics::ServerCounters;
use super::sync::lock;
use super::write::propose::{ApplyOutcome, Unanswered, Waiter};
use crate::server::options::ServerOptions;
use crate::server::write::batch::{BatchChanges, BatchResult, LeaseChange};

/// The membership and alarms that readers see.
#[derive(Debug, Default)]
pub(crate) struct ClusterState {
    pub cluster: AppliedCluster,
    pub alarms: Vec<AlarmMember>,
}

/// The run state of a server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RunState {
    Serving,
    /// A shutdown was requested.
    Stopping,
    /// A write, an fsync or the store failed. The server acknowledges no further requests.
    Failed(Arc<str>),
}

/// The state shared by a server's threads and handles.
pub struct State {
    pub(super) member: u64,
    pub(super) cluster_id: u64,
    pub(super) term: u64,
    pub(super) release: Release,
    pub(super) rules: MembershipRules,
    pub(super) quota: Option<u64>,
    pub(super) max_request_bytes: usize,
    pub(super) max_wals: usize,
    pub(super) store: Arc<store::SharedStore>,
    pub(super) cluster_state: Mutex<Arc<ClusterState>>,
    pub(super) durable: AtomicU64,
    pub(super) applied: AtomicU64,
    /// Set while the cluster has several voters. ekd has no peers, so no entry can commit then.
    pub(super) leaderless: AtomicBool,
    pub(super) pending_proposals: AtomicUsize,
    /// Set while a NOSPACE alarm is proposed but not yet applied.
    pub(super) alarm_pending: AtomicBool,
    pub(super) next_id: AtomicU64,
    pub(super) runtimes: Mutex<Vec<Runtime>>,
    pub(super) auth: SharedAuth,
    pub(super) lessor: Lessor,
    pub(super) hashes: Arc<CompactionHashes>,
    pub(super) workers: Workers,
    pub(super) counters: ServerCounters,
    pub(super) features: Vec<(Feature, bool)>,
    pub(super) warn_apply: Duration,
    pub(super) run_state: watch::Sender<RunState>,
}

impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("State")
            .field("member", &format_args!("{:x}", self.member))
            .field("term", &self.term)
            .field("release", &self.release)
            .field("durable", &self.durable)
            .field("applied", &self.applied)
            .finish_non_exhaustive()
    }
}

#[derive(Debug)]
pub(super) struct Runtime {
    pub(super) inbox: channel::UnboundedSender<AppliedBatch>,
    pub(super) watches: Arc<AtomicBool>,
}

impl State {
    pub(super) fn new(
        member: u64,
        cluster_id: u64,
        term: u64,
        release: Release,
        store: &Arc<store::SharedStore>,
        options: &ServerOptions,
        auth: SharedAuth,
    ) -> Self {
        // As in etcd, a request ID is 16 bits of member ID, 40 bits of milliseconds and a counter
        // byte.
        let first = (member & 0xffff) << 48 | (options.now & ((1 << 40) - 1)) << 8;
        Self {
            member,
            cluster_id,
            term,
            release,
            rules: options.rules,
            quota: options.quota,
            max_request_bytes: options.max_request_bytes,
            max_wals: options.max_wals,
            store: Arc::clone(store),
            cluster_state: Mutex::default(),
            durable: AtomicU64::new(0),
            applied: AtomicU64::new(0),
            leaderless: AtomicBool::new(false),
            pending_proposals: AtomicUsize::new(0),
            alarm_pending: AtomicBool::new(false),
            next_id: AtomicU64::new(first),
            runtimes: Mutex::default(),
            auth,
            lessor: Lessor::new(options.lease_checkpoint),
            hashes: Arc::default(),
            workers: Workers::default(),
            counters: ServerCounters::default(),
            features: options.features.clone(),
            warn_apply: options.warn_apply,
            run_state: watch::channel(RunState::Serving).0,
        }
    }

    pub(crate) fn member(&self) -> u64 {
        self.member
    }

    /// Returns the etcd release whose format the data directory uses.
    pub fn release(&self) -> Release {
        self.release
    }

    /// Returns a unique request ID.
    pub fn next_id(&self) -> u64 {
        self.next_id.fetch_add(1, Ordering::Relaxed).wrapping_add(1)
    }

    pub(super) fn publish(&self, cluster: AppliedCluster, alarms: Vec<AlarmMember>) {
        let single_voter = cluster.voters().count() < 2;
        self.leaderless.store(!single_voter, Ordering::SeqCst);
        if alarms.iter().any(|alarm| alarm.alarm == AlarmType::Nospace as i32) {
            self.alarm_pending.store(false, Ordering::Relaxed);
        }
        *lock(&self.cluster_state) = Arc::new(ClusterState { cluster, alarms });
    }

    pub(super) fn set_applied(&self, index: u64) {
        self.applied.store(index, Ordering::Release);
    }

    pub(super) fn set_durable(&self, index: u64) {
        self.durable.store(index, Ordering::Release);
    }

    pub(super) fn cluster_state(&self) -> Arc<ClusterState> {
        Arc::clone(&lock(&self.cluster_state))
    }

    pub(super) fn leaderless(&self) -> bool {
        self.leaderless.load(Ordering::SeqCst)
    }

    pub(super) fn failed(&self) -> bool {
        matches!(*self.run_state.borrow(), RunState::Failed(_))
    }

    /// Marks the server as failed. Only the first reason is kept.
    pub(super) fn fail(&self, reason: &str) {
        self.run_state.send_if_modified(|state| {
            let first = !matches!(state, RunState::Failed(_));
            if first {
                tracing::error!(reason, "stopping after a fatal error; fix the cause and restart");
                *state = RunState::Failed(reason.into());
            }
            first
        });
    }

    /// Passes lease changes to the lessor.
    pub(super) fn update_leases(&self, leases: &[LeaseChange]) {
        if !leases.is_empty() {
            self.lessor.follow(leases, Instant::now());
        }
    }

    /// Answers a proposal that the auth state machine rejected.
    pub(super) fn deny(&self, waiter: Waiter, error: AuthError) {
        self.pending_proposals.fetch_sub(1, Ordering::Relaxed);
        waiter.deny(error);
    }

    /// Gives each runtime a batch's changes and replies. Call this after publishing the new view.
    pub(super) fn deliver(&self, batch: BatchResult) {
        let BatchResult { changes, outcomes, leases, .. } = batch;
        self.update_leases(&leases);
        self.pending_proposals.fetch_sub(outcomes.len(), Ordering::Relaxed);
        let runtimes = lock(&self.runtimes);
        let mut parts: Vec<Vec<_>> = runtimes.iter().map(|_| Vec::new()).collect();
        for (waiter, outcome) in outcomes {
            match waiter.runtime.and_then(|runtime| parts.get_mut(runtime)) {
                Some(part) => part.push((waiter, outcome)),
                None => waiter.complete(outcome),
            }
        }
        for (runtime, replies) in runtimes.iter().zip(parts) {
            let watches = !changes.rows.is_empty() && runtime.watches.load(Ordering::SeqCst);
            if watches || !replies.is_empty() {
                // Sending fails only if the runtime has stopped, and then its callers are gone too.
                let _ = runtime.inbox.send(AppliedBatch { changes: Arc::clone(&changes), replies });
            }
        }
    }
}

/// An applied batch's changes, and the replies that belong to one runtime.
#[derive(Debug)]
pub struct AppliedBatch {
    /// The batch's changes, which may be empty. Pass them to the watchers before replying.
    pub changes: Arc<BatchChanges>,
    replies: Vec<(Waiter, Result<ApplyOutcome, Unanswered>)>,
}

impl AppliedBatch {
    /// Sends the replies to the calls that wait on this runtime.
    pub fn complete(self) {
        for (waiter, outcome) in self.replies {
            waiter.complete(outcome);
        }
    }
}

/// Receives the applied batches for one runtime.
#[derive(Debug)]
pub struct Inbox {
    pub(super) receiver: channel::UnboundedReceiver<AppliedBatch>,
    pub(super) interest: Interest,
}

impl Inbox {
    /// Returns the next batch, or `None` once the server has stopped.
    pub async fn next(&mut self) -> Option<AppliedBatch> {
        self.receiver.recv().await
    }

    /// Returns the flag with which the runtime subscribes to all changes.
    pub fn interest(&self) -> Interest {
        self.interest.clone()
    }
}

/// Whether a runtime receives every batch that changes keys, or only those with its own replies.
///
/// To miss no change, set the flag before calling [`super::ServerNode::view`]. Every later batch
/// then arrives in the inbox. Batches that are already in the view may arrive too, so skip those at
/// or below the view's revision.
#[derive(Debug, Clone)]
pub struct Interest(pub(super) Arc<AtomicBool>);

impl Interest {
    pub fn set(&self, watches: bool) {
        self.0.store(watches, Ordering::SeqCst);
    }
}
