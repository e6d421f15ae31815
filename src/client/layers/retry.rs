//! The layer that retries failed attempts. [`retry_policy`] decides which failures are retried.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::time::{Instant, sleep, sleep_until};
use tower::{Service, ServiceExt};

use super::call::{CallRequest, ClientCall, FailedAttempt, LayerError, TokenChoice};
use super::retry_policy::{self, CallFacts, Decision};
use crate::base::excerpt::Url;
use crate::client::config::{Config, Retried};
use crate::client::error::{Cause, Code, Error, Outcome, Status};
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::RpcShape;
use crate::client::grpc::trace::{DEADLINE_PASSED, log_unreachable, not_retrying};
use crate::client::rpc::rpc_errors;
use crate::client::state::login::MAX_LOGIN_ATTEMPTS;
use crate::client::transport::conn::Broken;

/// A write is retried only if this much time remains between the end of the backoff delay and the
/// deadline. With less time, the retry would probably time out and leave the outcome unknown. If
/// the call's timeout is under one second, a tenth of the timeout is used instead.
const WRITE_MARGIN: Duration = Duration::from_millis(100);

/// Retries a call, with the attempt limit and the backoff from its [`Config`].
#[derive(Debug, Clone)]
pub(crate) struct Retry<S> {
    pub(crate) inner: S,
    pub(crate) config: Arc<Config>,
    /// Whether a rejected token can be replaced.
    pub(crate) can_log_in: bool,
}

impl<S> Service<CallRequest> for Retry<S>
where
    S: Service<CallRequest, Error = LayerError, Future: Send> + Clone + Send + 'static,
{
    type Response = S::Response;
    type Error = Error;
    type Future = BoxFuture<'static, Result<S::Response, Error>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, mut request: CallRequest) -> Self::Future {
        let Self { inner, config, can_log_in } = self.clone();
        let call = request.call.clone();
        let facts = CallFacts {
            can_log_in: can_log_in && !matches!(request.token, TokenChoice::Fixed(_)),
            asked_for_leader: call.require_leader,
            endpoints: call.route.len(),
        };
        Box::pin(async move {
            let mut counts = Counts::default();
            loop {
                let failed = match inner.clone().oneshot(request.clone()).await {
                    Ok(response) => return Ok(response),
                    Err(LayerError::Attempt(failed)) => *failed,
                    Err(LayerError::Unreachable(causes)) => {
                        log_unreachable(call.method, &causes);
                        return Err(call.unreachable(causes));
                    }
                    Err(LayerError::Aborted(error)) => return Err(call.aborted(error)),
                };
                if is_own_deadline(call.deadline, &failed.error) {
                    not_retrying(call.method, DEADLINE_PASSED);
                    return Err(call.timed_out());
                }
                let outcome =
                    retry_policy::outcome(call.method, &failed.error, call.require_leader);
                call.end_attempt(&failed, outcome);
                let decision = retry_policy::decide(call.method, &failed.error, facts);
                if matches!(decision, Decision::Retry | Decision::LogIn) {
                    counts.report(&config, &call, &failed);
                }
                if !counts.admit(decision, &failed.endpoint, &config, facts.endpoints) {
                    not_retrying(call.method, reason_to_stop(decision));
                    return Err(failed.error.into_error(&failed.endpoint, call.outcome(outcome)));
                }
                let delay = if decision == Decision::LogIn {
                    None
                } else {
                    counts.delay(&failed.error, &config, facts.endpoints)
                };
                tracing::debug!(
                    method = call.method.path,
                    endpoint = Url::new(&failed.endpoint).to_string(),
                    delay_seconds = delay.unwrap_or_default().as_secs_f64(),
                    attempt = counts.attempts + counts.logins,
                    cause = %failed.error,
                    "retrying call"
                );
                if decision == Decision::LogIn {
                    request.token = TokenChoice::NewerThan(failed.token);
                } else if let Some(delay) = delay {
                    wait(&call, delay).await?;
                }
            }
        })
    }
}

/// Explains why [`Counts::admit`] allowed no further attempt.
fn reason_to_stop(decision: Decision) -> &'static str {
    match decision {
        Decision::Return(Outcome::Unknown) => "the write may have been applied",
        Decision::Return(Outcome::Applied) => "the write was applied",
        Decision::Return(Outcome::NotApplied) => "this error is final for this request",
        Decision::LogIn => "the limit on logins is reached",
        Decision::Overloaded => "every endpoint that was tried is overloaded",
        Decision::Resend | Decision::Retry | Decision::Learner => {
            "the limit on attempts is reached"
        }
    }
}

/// How much of each retry limit a call has used.
#[derive(Debug, Default)]
struct Counts {
    attempts: u32,
    logins: u32,
    no_leader: u32,
    reported: u32,
    /// The endpoints that answered "too many requests".
    overloaded: Vec<String>,
}

impl Counts {
    /// Counts a failed attempt, and returns whether another may follow.
    fn admit(&mut self, decision: Decision, endpoint: &str, config: &Config, total: usize) -> bool {
        match decision {
            Decision::Return(_) => return false,
            Decision::LogIn => {
                self.logins += 1;
                return self.logins <= MAX_LOGIN_ATTEMPTS;
            }
            Decision::Overloaded => {
                let seen = self.overloaded.iter().any(|other| other == endpoint);
                self.overloaded.push(endpoint.to_owned());
                if seen || self.overloaded.len() >= total {
                    return false;
                }
            }
            Decision::Resend | Decision::Retry | Decision::Learner => {}
        }
        self.attempts += 1;
        self.attempts < config.max_attempts
    }

    fn delay(&mut self, error: &AttemptError, config: &Config, total: usize) -> Option<Duration> {
        let delay = backoff(config, self.attempts, total);
        if error.server_message() != Some(rpc_errors::NO_LEADER) {
            return delay;
        }
        // One member may be cut off alone, so try the others first.
        self.no_leader += 1;
        let Some(repeats) = self.no_leader.checked_sub(u32::try_from(total).unwrap_or(u32::MAX))
        else {
            return delay;
        };
        // An election takes a second or more, so each further error lengthens the delay, up to
        // 500 ms.
        let grown = config.backoff.as_secs_f64() * 1.5f64.powi(repeats.min(40).cast_signed());
        delay.max(Some(Duration::from_secs_f64(grown.min(0.5) * (0.75 + 0.25 * fastrand::f64()))))
    }

    /// Calls the [`Config::retried`] callback. Like clientv3, reports only unary attempts that
    /// reached an HTTP/2 server.
    fn report(&mut self, config: &Config, call: &ClientCall, failed: &FailedAttempt) {
        let Some(callback) = &config.retried else { return };
        let reached_server = matches!(
            failed.error.cause(),
            Cause::Lost(_) | Cause::Reset(_) | Cause::Unprocessed(_) | Cause::Status(_)
        );
        if reached_server && call.method.shape == RpcShape::Unary {
            let error = failed.error.clone().into_error(&failed.endpoint, Outcome::NotApplied);
            let path = call.method.path;
            let number = self.reported;
            (callback.0)(&Retried { path, number, peer: failed.peer, error: &error });
            self.reported += 1;
        }
    }
}

/// Sleeps before a retry. If too little time then remains to retry a write, waits for the deadline
/// and returns a timeout error.
async fn wait(call: &ClientCall, delay: Duration) -> Result<(), Error> {
    sleep(delay).await;
    if let Some(deadline) = call.deadline
        && call.method.writes
        && deadline - Instant::now() < WRITE_MARGIN.min((deadline - call.started) / 10)
    {
        not_retrying(call.method, "too little time is left for a write");
        sleep_until(deadline).await;
        return Err(call.timed_out());
    }
    Ok(())
}

/// Returns the delay after `failures` attempts. Like clientv3, the client waits only after every
/// `endpoints / 2 + 1` failed attempts.
pub(crate) fn backoff(config: &Config, failures: u32, endpoints: usize) -> Option<Duration> {
    let quorum = u32::try_from(endpoints / 2 + 1).unwrap_or(u32::MAX);
    if !failures.is_multiple_of(quorum) {
        return None;
    }
    let jitter = config.jitter * (2.0 * fastrand::f64() - 1.0);
    Some(config.backoff.mul_f64((1.0 + jitter).max(0.0)))
}

/// Returns whether the server ended the attempt only because the call's own deadline passed.
pub(crate) fn is_own_deadline(deadline: Option<Instant>, error: &AttemptError) -> bool {
    let near = deadline.is_some_and(|at| at <= Instant::now() + Duration::from_millis(5));
    near && match error {
        AttemptError::Status(Status { code, message }) => match code {
            Code::DeadlineExceeded | Code::Canceled => true,
            Code::Unknown => rpc_errors::bare(message).starts_with("context "),
            _ => false,
        },
        AttemptError::Broken(Broken { cause: Cause::Reset(reason), .. }) => {
            h2::Reason::from(*reason) == h2::Reason::CANCEL
        }
        _ => false,
    }
}
