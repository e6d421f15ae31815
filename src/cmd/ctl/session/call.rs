//! Runs requests and turns their errors into messages.

use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use super::attempt_log::{NEVER_READY, balancer_text, log_attempt, target};
use super::leader::MIN_PROBE_TIMEOUT;
use super::{Behavior, CommandRuntime, RpcName};
use crate::base::calendar::Timestamp;
use crate::base::diagnostic::Diagnostic;
use crate::base::tls::{CertificateInfo, read_certificates};
use crate::client::{self, Cause, Client, Identity, LoggedIn};
use crate::cmd::config::connection::FlagSources;
use crate::cmd::ctl::globals::Globals;
use crate::cmd::ctl::log::{Field, LogLine, client_warns};
use crate::cmd::output::{OutputOptions, warn, write_stderr_line};
use crate::cmd::rpc_error::LIST_MEMBERS;
use crate::cmd::workload::CONTAINER_HINT;
use crate::cmd::{Error, Exit, Mode};
use crate::ops::survey::await_current;
use crate::pb::errors;

/// The timeout of a local read after the search for a current member has timed out.
const LOCAL_READ_TIMEOUT: Duration = Duration::from_secs(1);

/// A client and the runtime that drives it.
#[derive(Debug)]
pub(crate) struct CtlSession {
    pub(crate) mode: Mode,
    pub(crate) behavior: Behavior,
    pub(crate) output: OutputOptions,
    pub(crate) globals: Globals,
    pub(crate) client: Client,
    pub(super) sources: FlagSources,
    pub(super) logger: &'static str,
    pub(super) read_only_hint: Option<&'static str>,
    pub(super) logs_in: bool,
    /// The number of attempts logged for the current request.
    pub(super) attempts: Arc<AtomicU32>,
    pub(crate) runtime: Rc<CommandRuntime>,
}

impl CtlSession {
    pub(crate) fn block_on<F: Future>(&self, work: F) -> F::Output {
        self.runtime.block_on(work)
    }

    /// Returns the value of `--command-timeout`.
    pub(crate) fn timeout(&self) -> Duration {
        self.globals.command_timeout.wait()
    }

    /// Returns a client whose requests time out at `by`.
    pub(crate) fn client_with_deadline(&self, by: Instant) -> Client {
        self.client.with_deadline(by.into())
    }

    /// Returns the client for commands that have no timeout in etcdctl. Native mode applies
    /// `--command-timeout` to them.
    pub(crate) fn client_with_timeout(&self) -> Client {
        if self.behavior.limits_every_call {
            self.client.within(self.timeout()).while_receiving(self.timeout())
        } else {
            self.client.clone()
        }
    }

    /// In compatibility mode, logs in with the password. Native mode logs in on first use.
    pub(crate) fn log_in(&self) -> Result<(), Error> {
        self.block_on(self.log_in_async())
    }

    /// Like `log_in`, for use inside the runtime.
    pub(crate) async fn log_in_async(&self) -> Result<(), Error> {
        if !self.behavior.logs_in_early || !self.logs_in {
            return Ok(());
        }
        match self.client.log_in().await {
            Ok(LoggedIn::NotEnabled) => {
                let error = "rpc error: code = FailedPrecondition desc = \
                             etcdserver: authentication is not enabled";
                self.log_attempt(RpcName::AUTHENTICATE, self.client.endpoints().first(), error);
                Ok(())
            }
            Ok(_) => Ok(()),
            Err(error) => {
                Err(self.failed(RpcName::AUTHENTICATE, &error).with_exit(Exit::BadConnection))
            }
        }
    }

    /// Runs the requests of a command or flag that etcdctl lacks. A failure becomes a message.
    pub(crate) fn run<T>(
        &self,
        request: impl Future<Output = Result<T, client::Error>>,
    ) -> Result<T, Error> {
        self.block_on(self.run_async(request))
    }

    /// Like `run`, for use inside the runtime.
    pub(crate) async fn run_async<T>(
        &self,
        request: impl Future<Output = Result<T, client::Error>>,
    ) -> Result<T, Error> {
        debug_assert!(!self.behavior.logs_as_clientv3, "compatibility mode needs `run_logged`");
        match request.await {
            Ok(reply) => Ok(reply),
            Err(error) => Err(self.convert(None, error).await),
        }
    }

    /// Runs a request that etcdctl also sends. Compatibility mode logs a failure as etcdctl does.
    pub(crate) fn run_logged<T>(
        &self,
        rpc: RpcName,
        request: impl Future<Output = Result<T, client::Error>>,
    ) -> Result<T, Error> {
        self.block_on(self.run_logged_async(rpc, request))
    }

    /// Like `run_logged`, for use inside the runtime.
    pub(crate) async fn run_logged_async<T>(
        &self,
        rpc: RpcName,
        request: impl Future<Output = Result<T, client::Error>>,
    ) -> Result<T, Error> {
        self.attempts.store(0, Ordering::Relaxed);
        match request.await {
            Ok(reply) => Ok(reply),
            Err(error) => Err(self.convert(Some(rpc), error).await),
        }
    }

    /// Converts the error of a request that has already ended, as `run` would.
    pub(crate) fn explain_request(&self, error: client::Error) -> Error {
        self.block_on(self.convert(None, error))
    }

    async fn convert(&self, rpc: Option<RpcName>, error: client::Error) -> Error {
        let error = self.explained(error).await;
        if matches!(error, client::Error::Login(_)) {
            return self.failed(RpcName::AUTHENTICATE, &error).with_exit(Exit::BadConnection);
        }
        match rpc {
            Some(rpc) => self.failed(rpc, &error),
            None => self.advise(&error),
        }
    }

    /// With `--wait-for-ready`, waits for an endpoint to respond, up to `--command-timeout`.
    ///
    /// Call this before a step that has a shorter timeout of its own, or that does not retry.
    pub(crate) async fn wait_until_ready(&self) -> Result<(), Error> {
        if self.globals.wait_for_ready {
            self.run_async(self.client.within(self.timeout()).view()).await?;
        }
        Ok(())
    }

    /// Sends a read that etcd answers from a member's local state, however old that is.
    ///
    /// Native mode first finds a member that is current. If there is none, it warns.
    pub(crate) fn run_current<T>(
        &self,
        rpc: RpcName,
        client: &Client,
        read: impl AsyncFn(&Client) -> Result<T, client::Error>,
    ) -> Result<T, Error> {
        self.run_current_or_local(rpc, client, read).map(|(reply, _)| reply)
    }

    /// Like `run_current`, and also returns whether it has warned.
    pub(crate) fn run_current_or_local<T>(
        &self,
        rpc: RpcName,
        client: &Client,
        read: impl AsyncFn(&Client) -> Result<T, client::Error>,
    ) -> Result<(T, bool), Error> {
        if !self.behavior.checks_leader {
            return Ok((self.run_logged(rpc, read(client))?, false));
        }
        self.block_on(self.wait_until_ready())?;
        let current = async {
            let error = match await_current(client).await {
                Ok(member) => return Ok((read(&member).await?, false)),
                Err(error @ client::Error::Deadline { .. }) => self.explained(error).await,
                Err(error) => return Err(error),
            };
            let local = self.client.require_leader(false).within(LOCAL_READ_TIMEOUT);
            let Ok(reply) = read(&local).await else { return Err(error) };
            warn(format_args!("this may be outdated, because no leader confirmed it: {error}"));
            Ok((reply, true))
        };
        self.run_logged(rpc, current)
    }

    /// In native mode, adds to a timeout whether the unresponsive member has lost its leader.
    pub(crate) async fn explained(&self, mut error: client::Error) -> client::Error {
        if !self.behavior.checks_leader {
            return error;
        }
        let is_leaderless = async |endpoint: &str| {
            self.client.at(endpoint).within(MIN_PROBE_TIMEOUT).is_leaderless().await
        };
        let is_timeout = |status: &client::Status| status.message.starts_with(errors::TIMEOUT);
        let inner = match &mut error {
            client::Error::Login(inner) => inner,
            other => other,
        };
        match inner {
            client::Error::Deadline { after, failures, .. } => {
                for failure in failures {
                    let time = match &failure.cause {
                        Cause::Pending(time) => *time,
                        Cause::Status(status) if is_timeout(status) => *after,
                        _ => continue,
                    };
                    if is_leaderless(&failure.endpoint).await {
                        failure.cause = Cause::Leaderless(time);
                    }
                }
            }
            // The server's own timeout came first. The message begins with the endpoint.
            client::Error::Status { endpoint, status, .. }
                if is_timeout(status) && is_leaderless(endpoint).await =>
            {
                endpoint.push_str(" has no leader");
            }
            _ => {}
        }
        error
    }

    /// Logs a failed unary request and converts its error.
    pub(crate) fn failed(&self, rpc: RpcName, error: &client::Error) -> Error {
        if self.behavior.logs_as_clientv3 {
            let (endpoint, text) = self.attempt(error);
            self.log_attempt(rpc, endpoint.as_ref(), &text);
        }
        self.advise(error)
    }

    /// Converts an error, with the hints that depend on the target and on the certificates.
    pub(crate) fn advise(&self, error: &client::Error) -> Error {
        if let (client::Error::ReadOnly { .. }, Some(hint)) = (error, self.read_only_hint) {
            return Error::from(error).without_hints().hint(hint);
        }
        let failure = match self.workload_hint(error).or_else(|| self.certificate_hint(error)) {
            Some(hint) => Error::from(error).without_hints().hint(hint),
            None => error.into(),
        };
        let failure = failure.hints(self.found_no_etcd(error).then_some(CONTAINER_HINT));
        let failure = failure.hints(self.import_hint(error));
        if error.is(errors::PERMISSION_DENIED) {
            return self.name_user(failure);
        }
        failure.name_sources(&self.sources)
    }

    /// Returns a hint for an error that the content of the client certificate explains.
    fn certificate_hint(&self, error: &client::Error) -> Option<String> {
        let config = self.client.config();
        let path = config.tls.cert.as_deref()?;
        let read = || CertificateInfo::parse(read_certificates(path).ok()?.first()?);
        if error.is(errors::PERMISSION_DENIED) && matches!(config.identity, Identity::None) {
            let name = read()?.common_name?;
            return Some(format!(
                "the user is {name:?}, the common name of the client certificate; grant it a role, or pass --user"
            ));
        }
        let failures = error.failures();
        if !failures.iter().any(|failure| failure.cause.is_bad_client_certificate()) {
            return None;
        }
        let now = Timestamp::now().unix_seconds();
        if read()?.not_after >= now {
            return None;
        }
        Some(format!("the client certificate {} has expired; renew it", path.display()))
    }

    /// In native mode, warns if a command that acts on one member went through a gRPC proxy.
    pub(crate) fn warn_if_proxy(&self, endpoint: &str) {
        if self.behavior.warns && self.block_on(self.client.at(endpoint).is_grpc_proxy()) {
            let text = format!("{endpoint} is a gRPC proxy, so any member may have served this");
            write_stderr_line(Diagnostic::warning(text).hint(LIST_MEMBERS));
        }
    }

    /// Returns the endpoint that an attempt reached, if any, and grpc-go's text for the error.
    pub(crate) fn attempt(&self, error: &client::Error) -> (Option<String>, String) {
        match error {
            client::Error::Login(error) => self.attempt(error),
            client::Error::Status { endpoint, status, .. } => (
                Some(endpoint.clone()),
                format!("rpc error: code = {} desc = {}", status.code, status.message),
            ),
            client::Error::Reply { endpoint, .. } => {
                (Some(endpoint.clone()), error.upstream_text())
            }
            client::Error::Lost { failure, .. } => {
                (Some(failure.endpoint.clone()), error.upstream_text())
            }
            client::Error::Unreachable(failures) | client::Error::Deadline { failures, .. } => {
                // The deadline passed before any attempt. On a busy machine only the flag shows that.
                let at_once = self.timeout().as_millis() < 3
                    || matches!(error, client::Error::Deadline { after, .. }
                    if after.as_millis() < 3);
                // Find a connected endpoint, which received the request but did not respond.
                let asked = self
                    .client
                    .endpoints()
                    .into_iter()
                    .find(|endpoint| !at_once && self.client.peer(endpoint).is_some());
                let text = if at_once || asked.is_some() {
                    "context deadline exceeded".to_owned()
                } else if let Some(failure) = failures.first() {
                    balancer_text(&failure.endpoint, &failure.cause)
                } else {
                    NEVER_READY.to_owned()
                };
                (asked, format!("rpc error: code = DeadlineExceeded desc = {text}"))
            }
            _ => (None, error.upstream_text()),
        }
    }

    /// In compatibility mode, logs a warning as etcd's client does.
    pub(crate) fn warn(&self, caller: &str, msg: &str, fields: &[(&str, Field<'_>)]) {
        if self.behavior.logs_as_clientv3 && client_warns() {
            LogLine { level: "warn", logger: self.logger, caller, msg, fields }.write();
        }
    }

    /// Logs the last attempt of a call.
    fn log_attempt(&self, rpc: RpcName, endpoint: Option<&String>, error: &str) {
        if !self.behavior.logs_as_clientv3 {
            return;
        }
        let first = self.client.endpoints().first().cloned().unwrap_or_default();
        let peer = endpoint.and_then(|endpoint| self.client.peer(endpoint));
        let method = rpc.path();
        let number = self.attempts.swap(0, Ordering::Relaxed);
        log_attempt(self.logger, &target(&first, &self.attempts), peer, &method, number, error);
    }
}
