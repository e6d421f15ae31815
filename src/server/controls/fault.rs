//! Describes which calls fail, and how.

use crate::pb::errors;
use crate::pb::status::Code;
use crate::server::error::{Refused, texts};
use crate::server::grpc::transport::injection::{InjectedEffect, Injection};
use crate::server::net::listener_kind::ListenerKind;
use crate::server::net::routes::table;

static ERRORS: [(&str, Refused); 17] = [
    ("no-leader", texts::NO_LEADER),
    // Offer this alias, because users look for the name of the gRPC code.
    ("unavailable", texts::NO_LEADER),
    ("leader-changed", texts::LEADER_CHANGED),
    ("timeout", texts::TIMEOUT),
    ("timeout-leader-failure", Refused::new(Code::Unavailable, errors::TIMEOUT_LEADER_FAILURE)),
    ("timeout-connection-lost", Refused::new(Code::Unavailable, errors::TIMEOUT_CONNECTION_LOST)),
    ("stopped", texts::STOPPED),
    ("unhealthy", texts::UNHEALTHY),
    ("too-many-requests", texts::TOO_MANY_REQUESTS),
    ("request-too-large", texts::REQUEST_TOO_LARGE),
    ("no-space", texts::NO_SPACE),
    ("corrupt", texts::CORRUPT),
    ("compacted", texts::COMPACTED),
    ("future-revision", texts::FUTURE_REVISION),
    ("lease-not-found", texts::LEASE_NOT_FOUND),
    ("permission-denied", texts::PERMISSION_DENIED),
    ("invalid-auth-token", texts::INVALID_AUTH_TOKEN),
];

/// An error for [`Server::fail_next`](crate::server::embedded::Server::fail_next) to inject.
///
/// ```
/// use etcdkit::server::embedded::{Fault, Server};
///
/// let server = Server::builder().test_controls(true).start()?;
/// // The next two puts are applied, but their callers receive a timeout.
/// server.fail_next(Fault::new("timeout").method("Put").count(2).after_apply())?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone)]
#[must_use = "pass it to `Server::fail_next`"]
#[non_exhaustive]
pub struct Fault {
    pub(super) error: String,
    pub(super) calls: Calls,
}

/// Selects the calls that get an error or a delay.
#[derive(Debug, Clone)]
pub(super) struct Calls {
    pub(super) method: Option<String>,
    pub(super) count: u32,
    pub(super) after_apply: bool,
}

/// A validated error or delay that waits for calls.
#[derive(Debug)]
pub(super) struct PendingFault {
    pub(super) paths: Vec<&'static str>,
    pub(super) remaining: u32,
    pub(super) injection: Injection,
}

impl Fault {
    /// Fails one call to the KV service, such as `Range`, `Put` or `Txn`, without applying it.
    ///
    /// `error` is a name such as `no-leader`, `timeout` or `no-space`. `docs/reference/ekd.md`
    /// lists all names, and so does the error for an unknown one.
    pub fn new(error: impl Into<String>) -> Self {
        Self { error: error.into(), calls: Calls::ONE }
    }

    /// Fails only calls to this gRPC method, such as `Txn`, `LeaseGrant` or `Watch`.
    pub fn method(mut self, method: impl Into<String>) -> Self {
        self.calls.method = Some(method.into());
        self
    }

    /// Fails this many calls. A client's retry counts as a separate call.
    pub fn count(mut self, count: u32) -> Self {
        self.calls.count = count;
        self
    }

    /// Runs each call and then replaces its result with the error.
    ///
    /// [`Self::method`] must not name a stream.
    pub fn after_apply(mut self) -> Self {
        self.calls.after_apply = true;
        self
    }

    pub(super) fn validate(self) -> Result<PendingFault, String> {
        let Some((_, error)) = ERRORS.iter().find(|(name, _)| *name == self.error) else {
            let names = ERRORS.each_ref().map(|(name, _)| *name).join(", ");
            return Err(format!("error must be one of {names}; found {:?}", self.error));
        };
        self.calls.validate(InjectedEffect::Error(error.clone()))
    }
}

impl Calls {
    pub(super) const ONE: Self = Self { method: None, count: 1, after_apply: false };

    pub(super) fn validate(self, effect: InjectedEffect) -> Result<PendingFault, String> {
        if self.count == 0 {
            return Err("count must be at least 1".to_owned());
        }
        let injection = Injection { effect, after_handler: self.after_apply };
        Ok(PendingFault { paths: self.paths()?, remaining: self.count, injection })
    }

    fn paths(&self) -> Result<Vec<&'static str>, String> {
        let table = table(ListenerKind::Client);
        // Skip the health service, because its `Watch` method would make that name ambiguous.
        let paths = || table.paths().filter(|path| !path.starts_with("/grpc."));
        let Some(method) = &self.method else {
            return Ok(paths().filter(|path| path.starts_with("/etcdserverpb.KV/")).collect());
        };
        let name = |path: &'static str| path.rsplit('/').next().unwrap_or(path);
        match paths().find(|path| name(path).eq_ignore_ascii_case(method)) {
            Some(path) if self.after_apply && table.is_stream(path) => {
                Err(format!("{method} is a stream, so it can fail or wait only before it starts"))
            }
            Some(path) => Ok(vec![path]),
            None => {
                let mut names: Vec<_> = paths().map(name).collect();
                names.sort_unstable();
                Err(format!("method must be one of {}; found {method:?}", names.join(", ")))
            }
        }
    }
}
