//! The `tracing` events for the result of an attempt, and for the end of the retries.
//!
//! Attempts are logged below the layers, so that the client's own probes appear as the RPCs that
//! the server sees.

use tokio::time::Instant;
use tracing::Level;

use super::error::AttemptError;
use super::method::{RpcMethod, RpcShape};
use super::stub::Stub;
use crate::base::excerpt::Url;
use crate::client::error::Failure;

pub(crate) const DEADLINE_PASSED: &str = "the deadline has passed";

/// Logs one attempt when it is dropped. An attempt without a result counts as abandoned.
pub(super) struct AttemptTrace {
    method: RpcMethod,
    stub: Stub,
    started: Instant,
    result: Option<Result<(), AttemptError>>,
}

impl AttemptTrace {
    /// Returns `None` unless a subscriber wants the event. The box keeps a call's future small.
    pub(super) fn start(stub: &Stub, method: &dyn Fn() -> RpcMethod) -> Option<Box<Self>> {
        if !tracing::enabled!(Level::DEBUG) {
            return None;
        }
        let method = method();
        Some(Box::new(Self { method, stub: stub.clone(), started: Instant::now(), result: None }))
    }

    pub(super) fn set_result(&mut self, error: Option<&tonic::Status>) {
        self.result = Some(error.map_or(Ok(()), |status| Err(self.stub.error(status))));
    }
}

impl Drop for AttemptTrace {
    fn drop(&mut self) {
        let (message, error) = match &self.result {
            None => ("abandoned", None),
            Some(Err(error)) => ("failed", Some(error)),
            Some(Ok(())) if self.method.shape == RpcShape::Unary => ("succeeded", None),
            Some(Ok(())) => ("stream opened", None),
        };
        tracing::debug!(
            method = self.method.path,
            endpoint = Url::new(&self.stub.channel.endpoint.text).to_string(),
            took_seconds = self.started.elapsed().as_secs_f64(),
            cause = error.map(tracing::field::display),
            "{message}"
        );
    }
}

pub(crate) fn not_retrying(method: RpcMethod, reason: &str) {
    tracing::debug!(method = method.path, reason, "not retrying");
}

/// Names the endpoints, because a call can be limited to some of the client's.
pub(crate) fn log_unreachable(method: RpcMethod, failures: &[Failure]) {
    let endpoints = failures.iter().map(|it| Url::new(&it.endpoint).to_string());
    tracing::debug!(
        method = method.path,
        reason = format!("cannot reach {}", endpoints.collect::<Vec<_>>().join(", ")),
        "not retrying"
    );
}
