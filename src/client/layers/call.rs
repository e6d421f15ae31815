//! The request and error types of the layers, and the record of a call's attempts.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::task::Poll;
use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use crate::client::error::{Cause, Error, Failure, Outcome};
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::RpcMethod;
use crate::client::state::balancer::CallRoute;
use crate::client::state::login::Token;
use crate::client::transport::channel::Channel;
use crate::client::transport::conn::Conn;
use crate::client::transport::dial::Peer;

/// One call, shared by all its attempts.
///
/// A timeout drops the call's future but not this record, so the timeout error can still say
/// whether a write may have been applied.
#[derive(Debug)]
pub(crate) struct ClientCall {
    pub(crate) method: RpcMethod,
    pub(crate) route: CallRoute,
    pub(crate) require_leader: bool,
    /// The vote on the cluster makes this call, so the call must not wait for the vote.
    pub(crate) is_part_of_vote: bool,
    pub(crate) started: Instant,
    pub(crate) deadline: Option<Instant>,
    /// Data that arrives postpones the deadline until this much later.
    pub(crate) max_silence: Option<Duration>,
    /// The bytes of replies that [`ClientCall::limit`] has not seen yet.
    pub(super) received: Arc<AtomicUsize>,
    history: Mutex<History>,
}

#[derive(Debug, Default)]
struct History {
    /// The last failure of each endpoint that was tried.
    failures: Vec<Failure>,
    /// The endpoint of the current attempt, and when its request was sent.
    in_flight: Option<(Arc<Channel>, Arc<OnceLock<Instant>>)>,
    /// An earlier attempt may have been applied.
    maybe_applied: bool,
    /// The deadline that the latest data has earned.
    extended: Option<Instant>,
}

/// The input of the deadline, retry and auth layers.
#[derive(Debug, Clone)]
pub(crate) struct CallRequest {
    pub(crate) call: Arc<ClientCall>,
    pub(crate) token: TokenChoice,
}

/// Which token the auth layer attaches.
#[derive(Debug, Clone)]
pub(crate) enum TokenChoice {
    /// The client's current token. If the client has not logged in yet, it logs in first.
    Current,
    /// A token that is newer than the given one, which a server rejected.
    NewerThan(Token),
    /// Exactly this token, without a login. The login request itself uses this variant.
    Fixed(Token),
}

/// A request that has its token.
#[derive(Debug)]
pub(crate) struct Authenticated {
    pub(crate) call: Arc<ClientCall>,
    pub(crate) token: Token,
}

/// A request that has its token and its connection.
#[derive(Debug, Clone)]
pub(crate) struct Routed {
    pub(crate) call: Arc<ClientCall>,
    pub(crate) token: Token,
    pub(crate) channel: Arc<Channel>,
    pub(crate) conn: Arc<Conn>,
}

/// The error of the layers below the retry layer.
#[derive(Debug)]
pub(crate) enum LayerError {
    /// An attempt was made and failed.
    Attempt(Box<FailedAttempt>),
    /// The client could not connect to any endpoint.
    Unreachable(Vec<Failure>),
    /// The vote or the login failed, or the client was closed.
    Aborted(Error),
}

#[derive(Debug)]
pub(crate) struct FailedAttempt {
    pub(crate) endpoint: String,
    pub(crate) peer: Option<Peer>,
    pub(crate) token: Token,
    pub(crate) error: AttemptError,
}

impl ClientCall {
    pub(crate) fn new(
        method: RpcMethod,
        route: CallRoute,
        require_leader: bool,
        started: Instant,
        deadline: Option<Instant>,
    ) -> Self {
        Self {
            method,
            route,
            require_leader,
            is_part_of_vote: false,
            started,
            deadline,
            max_silence: None,
            received: Arc::default(),
            history: Mutex::default(),
        }
    }

    /// Returns the time at which the call fails unless more data arrives.
    pub(crate) fn current_deadline(&self) -> Option<Instant> {
        let mut history = self.history();
        if self.received.swap(0, Ordering::Relaxed) > 0 {
            history.extended = self.max_silence.map(|time| Instant::now() + time);
        }
        self.deadline.map(|deadline| history.extended.map_or(deadline, |it| it.max(deadline)))
    }

    /// Runs `work`, which receives the call's reply. Returns `None` if the call times out first.
    pub(crate) async fn limit<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        let Some(deadline) = self.deadline else { return Some(work.await) };
        let mut work = pin!(work);
        let mut timer = pin!(sleep_until(deadline));
        poll_fn(|cx| {
            if let Poll::Ready(done) = work.as_mut().poll(cx) {
                return Poll::Ready(Some(done));
            }
            if let Some(later) = self.current_deadline().filter(|it| *it > timer.deadline()) {
                timer.as_mut().reset(later);
            }
            timer.as_mut().poll(cx).map(|()| None)
        })
        .await
    }

    fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().expect("no panic while it is held")
    }

    /// Records a new attempt. The transport fills the returned cell when it sends the request.
    pub(super) fn begin_attempt(&self, channel: &Arc<Channel>) -> Arc<OnceLock<Instant>> {
        let sent_at = Arc::new(OnceLock::new());
        self.history().in_flight = Some((channel.clone(), sent_at.clone()));
        sent_at
    }

    /// Records that the current attempt failed with the given outcome.
    pub(super) fn end_attempt(&self, failed: &FailedAttempt, outcome: Outcome) {
        let mut history = self.history();
        history.in_flight = None;
        history.maybe_applied |= outcome == Outcome::Unknown;
        history.failures.retain(|failure| failure.endpoint != failed.endpoint);
        let failure = Failure { endpoint: failed.endpoint.clone(), cause: failed.error.cause() };
        history.failures.push(failure);
    }

    /// Returns the outcome of the whole call, given the outcome of its last attempt.
    pub(super) fn outcome(&self, last: Outcome) -> Outcome {
        match last {
            Outcome::NotApplied if self.history().maybe_applied => Outcome::Unknown,
            _ => last,
        }
    }

    /// Returns `error`, or a `Lost` error if an earlier attempt may have been applied.
    pub(super) fn aborted(&self, error: Error) -> Error {
        let history = self.history();
        match history.failures.last() {
            Some(failure) if history.maybe_applied => {
                Error::Lost { failure: failure.clone(), outcome: Outcome::Unknown }
            }
            _ => error,
        }
    }

    /// Builds the error for a call whose endpoints all failed to connect.
    pub(super) fn unreachable(&self, current: Vec<Failure>) -> Error {
        let failures = merge(current, self.history().failures.clone());
        self.aborted(match failures.as_slice() {
            [Failure { cause: Cause::Files(error), .. }] => Error::Config(error.clone()),
            _ => Error::Unreachable(failures),
        })
    }

    pub(crate) fn timed_out(&self) -> Error {
        let history = self.history();
        let after = self.started.elapsed();
        let mut failures = merge(history.failures.clone(), self.route.failures());
        let mut maybe_applied = history.maybe_applied;
        if let Some((channel, sent_at)) = &history.in_flight
            && let Some(waited) = sent_at.get().map(Instant::elapsed)
        {
            maybe_applied |= self.method.writes;
            let endpoint = &channel.endpoint.text;
            // If this attempt ran for less than half of the call's duration, an earlier failure of
            // the same endpoint explains the timeout better. Report that failure instead.
            let cut_short = waited < after / 2;
            failures.retain(|failure| {
                failure.endpoint != *endpoint
                    || cut_short
                    || matches!(failure.cause, Cause::Status(_) | Cause::Silent(_))
            });
            let explained = failures.iter().any(|failure| {
                failure.endpoint == *endpoint
                    && (cut_short || matches!(failure.cause, Cause::Silent(_)))
            });
            if !explained {
                failures
                    .push(Failure { endpoint: endpoint.clone(), cause: Cause::Pending(waited) });
            }
        }
        let outcome = if maybe_applied { Outcome::Unknown } else { Outcome::NotApplied };
        Error::Deadline { after, failures, outcome }
    }
}

/// Returns `preferred`, followed by the failures in `others` that are for other endpoints.
fn merge(mut preferred: Vec<Failure>, mut others: Vec<Failure>) -> Vec<Failure> {
    others.retain(|other| preferred.iter().all(|failure| failure.endpoint != other.endpoint));
    preferred.append(&mut others);
    preferred
}
