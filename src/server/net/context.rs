//! The state shared by one runtime's handlers, and the checks that precede every handler.

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use hyper::header::HeaderName;
use tokio::sync::Semaphore;

use crate::pb::status::Code;
use crate::server::auth::rules;
use crate::server::error::{Refused, texts};
use crate::server::grpc::{Admit, CallOutcome, ServerCall};
use crate::server::metrics::CallCounters;
use crate::server::node::ServerNode;
use crate::server::read::prefetch::Prefetcher;
use crate::server::request_log::stats;
use crate::server::state::Interest;
use crate::server::watch::driver::{NOTIFY_INTERVAL, WatchDriver};

/// The settings for handling requests.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LocalRules {
    /// `--max-txn-ops`.
    pub max_txn_ops: usize,
    /// `--max-request-bytes`, which is also the target size of a RangeStream chunk.
    pub max_request_bytes: usize,
    /// The origins in `--cors`. `*` allows all.
    pub cors: Vec<String>,
    /// Whether a request from any other origin gets 403. etcd runs it, and only hides the reply.
    pub rejects_other_origins: bool,
    /// The hosts in `--host-whitelist`. An empty list or `*` allows all.
    pub hosts: Vec<String>,
    /// The minimum lease TTL in seconds. Must equal [`crate::server::ServerOptions::least_ttl`].
    pub least_ttl: i64,
    /// `--watch-progress-notify-interval`.
    pub notify_interval: Duration,
    /// `--warning-unary-request-duration`. A slower call is logged.
    pub warn_from: Duration,
    /// `--metrics=extensive`, which records a latency histogram for every method.
    pub timed: bool,
    /// `--election-timeout`. Every lease is extended by this much at startup.
    pub election_timeout: Duration,
}

impl Default for LocalRules {
    /// Returns etcd's defaults.
    fn default() -> Self {
        Self {
            max_txn_ops: 128,
            max_request_bytes: crate::server::options::MAX_REQUEST_BYTES,
            cors: vec!["*".to_owned()],
            rejects_other_origins: false,
            hosts: Vec::new(),
            least_ttl: 2,
            notify_interval: NOTIFY_INTERVAL,
            warn_from: Duration::from_millis(300),
            timed: false,
            election_timeout: Duration::from_secs(1),
        }
    }
}

/// The state that the handlers of one runtime share.
#[derive(Debug)]
pub(crate) struct Local {
    pub node: ServerNode,
    pub rules: Rc<LocalRules>,
    pub watching: WatchDriver,
    pub ahead: Rc<Prefetcher>,
    /// Allows one scan of the whole database at a time.
    pub heavy: Arc<Semaphore>,
    pub(crate) calls: Arc<CallCounters>,
    /// Becomes true after three election timeouts without a leader.
    pub leaderless: tokio::sync::watch::Receiver<bool>,
}

impl Local {
    /// Creates the state of a runtime. `interest` must belong to that runtime's inbox.
    pub(crate) fn new(
        node: ServerNode,
        rules: LocalRules,
        interest: Interest,
        leaderless: tokio::sync::watch::Receiver<bool>,
    ) -> Self {
        let calls = node.counters().join(rules.timed);
        let bytes = rules.max_request_bytes;
        let interval = rules.notify_interval;
        let watching = WatchDriver::new(&node, interest, bytes, interval, Arc::clone(&calls));
        let heavy = Arc::new(Semaphore::new(1));
        let ahead = Rc::default();
        Self { node, rules: Rc::new(rules), watching, ahead, heavy, calls, leaderless }
    }

    /// Runs a stream handler. As in etcd, a call that requires a leader is ended with an error
    /// after three election timeouts without one.
    pub(crate) async fn unless_leaderless(
        &self,
        call: &ServerCall,
        work: impl Future<Output = Result<(), Refused>>,
    ) -> Result<(), Refused> {
        if !requires_leader(call) {
            return work.await;
        }
        let mut leaderless = self.leaderless.clone();
        tokio::select! {
            biased;
            done = work => done,
            Ok(_) = leaderless.wait_for(|leaderless| *leaderless) => Err(texts::NO_LEADER),
        }
    }
}

fn requires_leader(call: &ServerCall) -> bool {
    static HAS_LEADER: HeaderName = HeaderName::from_static("hasleader");
    call.metadata(&HAS_LEADER) == Some(b"true")
}

impl Admit for Local {
    fn admit(&self, call: &ServerCall) -> Result<(), Refused> {
        static VERSION: HeaderName = HeaderName::from_static("client-api-version");
        let version = call.metadata(&VERSION).map(std::str::from_utf8);
        self.calls.started(call.method, call.streams, version.and_then(Result::ok));
        if !self.node.has_leader() && requires_leader(call) {
            return Err(texts::NO_LEADER);
        }
        match version {
            Some(Err(_)) => Err(texts::INVALID_CLIENT_API_VERSION),
            _ => rules::admit(&self.node, call),
        }
    }

    fn answered(&self, _: &'static str, _: Code) {}

    fn ended(&self, call: &CallOutcome) {
        self.calls.ended(call);
    }

    fn unary_ended(&self, call: &CallOutcome, request: Option<&Bytes>, reply: Option<&[u8]>) {
        stats::log(call, call.took > self.rules.warn_from, request, reply);
    }
}
