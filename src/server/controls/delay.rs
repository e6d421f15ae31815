//! Describes which calls are delayed, and for how long.

use std::time::Duration;

use super::fault::{Calls, PendingFault};
use crate::server::grpc::transport::injection::InjectedEffect;

const MAX_DELAY: Duration = Duration::from_secs(3600);

/// A delay for [`Server::delay_next`](crate::server::embedded::Server::delay_next) to inject.
///
/// ```
/// use std::time::Duration;
///
/// use etcdkit::server::embedded::{Delay, Server};
///
/// let server = Server::builder().test_controls(true).start()?;
/// // The next put is applied at once, but its reply takes five seconds.
/// server.delay_next(Delay::new(Duration::from_secs(5)).method("Put").after_apply())?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone)]
#[must_use = "pass it to `Server::delay_next`"]
#[non_exhaustive]
pub struct Delay {
    pub(super) duration: Duration,
    pub(super) calls: Calls,
}

impl Delay {
    /// Delays one call to the KV service before it runs. `duration` must be at most an hour.
    pub fn new(duration: Duration) -> Self {
        Self { duration, calls: Calls::ONE }
    }

    /// Delays only calls to this gRPC method. For a stream, only its start is delayed.
    pub fn method(mut self, method: impl Into<String>) -> Self {
        self.calls.method = Some(method.into());
        self
    }

    /// Delays this many calls. A client's retry counts as a separate call.
    pub fn count(mut self, count: u32) -> Self {
        self.calls.count = count;
        self
    }

    /// Runs each call at once, and delays its reply.
    ///
    /// [`Self::method`] must not name a stream.
    pub fn after_apply(mut self) -> Self {
        self.calls.after_apply = true;
        self
    }

    pub(super) fn validate(self) -> Result<PendingFault, String> {
        if self.duration > MAX_DELAY {
            return Err(format!("a delay must be at most {} seconds", MAX_DELAY.as_secs()));
        }
        self.calls.validate(InjectedEffect::Delay(self.duration))
    }
}
