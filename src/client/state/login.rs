//! Obtains and renews the client's auth token. Concurrent callers share one login.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::select_all;
use http::HeaderValue;
use tokio::time::Instant;

use super::core::{Core, HandleOptions};
use crate::base::excerpt::Url;
use crate::client::Client;
use crate::client::choice::revision_read;
use crate::client::config::Identity;
use crate::client::error::{ConfigError, Error};
use crate::client::layers::auth::TokenSource;
use crate::client::layers::call::TokenChoice;
use crate::client::rpc::rpc_errors;
use crate::client::transport::channel::Channel;
use crate::pb::etcdserverpb::{AuthenticateRequest, AuthenticateResponse, RangeRequest};
use crate::pb::redact::debug_only;

/// How many new tokens in a row a server may reject before the client gives up.
pub(crate) const MAX_LOGIN_ATTEMPTS: u32 = 3;
/// A token that is rejected within this time has not expired.
const YOUNG_TOKEN: Duration = Duration::from_secs(1);
/// How long followers get to apply a login before its token is used, after such a rejection.
const FOLLOWER_DELAY: Duration = Duration::from_millis(200);
/// The longest wait for a login before another endpoint gets one too.
const MAX_LOGIN_STAGGER: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Default)]
pub(crate) struct Token {
    pub(crate) value: Option<HeaderValue>,
    /// The number of logins completed when this token was stored. A newer token has a higher
    /// number.
    pub(crate) generation: u64,
    pub(crate) stored_at: Option<Instant>,
}

impl Token {
    /// Returns whether the token is old enough to have expired.
    pub(crate) fn may_have_expired(&self) -> bool {
        self.value.is_some() && self.stored_at.is_some_and(|at| at.elapsed() >= YOUNG_TOKEN)
    }

    pub(crate) fn is_jwt(&self) -> bool {
        let value = self.value.as_ref().map(HeaderValue::as_bytes).unwrap_or_default();
        value.starts_with(b"ey") && value.iter().filter(|byte| **byte == b'.').count() == 2
    }
}

/// The result of [`Client::log_in`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoggedIn {
    /// The client holds a token.
    Yes,
    /// The server has authentication disabled.
    NotEnabled,
    /// The client has no user name or no password.
    NoCredentials,
}

pub(crate) struct Login {
    credentials: Option<(String, String)>,
    token: Mutex<Token>,
    /// Held during a login. Other callers that need a login wait for this lock and reuse the token.
    /// It holds the time and the error of the last wrong password, which they reuse too.
    gate: tokio::sync::Mutex<Option<(Instant, Error)>>,
    timeout: Option<Duration>,
    /// See [`Client::keep_token`].
    keeps_token: AtomicBool,
}

// Omit the credentials, which include the password.
debug_only!(Login: timeout);

impl Login {
    pub(crate) fn new(identity: &Identity, timeout: Option<Duration>) -> Result<Self, ConfigError> {
        let (credentials, value) = match identity {
            Identity::Password { user, password } if !user.is_empty() && !password.is_empty() => {
                (Some((user.clone(), password.clone())), None)
            }
            Identity::Token(token) if !token.is_empty() => (None, Some(header(token)?)),
            _ => (None, None),
        };
        Ok(Self {
            credentials,
            token: Mutex::new(Token { value, ..Token::default() }),
            gate: tokio::sync::Mutex::new(None),
            timeout,
            keeps_token: AtomicBool::new(false),
        })
    }

    pub(crate) fn can_log_in(&self) -> bool {
        self.credentials.is_some()
    }

    /// Returns the token, if only a rejection may replace it.
    pub(in crate::client) fn kept(&self) -> Option<Token> {
        if !self.keeps_token.load(Relaxed) {
            return None;
        }
        let token = self.held();
        token.value.is_some().then_some(token)
    }

    fn held(&self) -> Token {
        self.token.lock().expect("no panic while it is held").clone()
    }

    /// Logs in, unless another caller has already replaced the token `used`. Other calls keep
    /// sending the old token until the login completes.
    pub(crate) async fn renew(
        &self,
        core: &Arc<Core>,
        used: &Token,
        deadline: Option<Instant>,
    ) -> Result<LoggedIn, Error> {
        self.renew_within(core, used, deadline, self.timeout).await
    }

    async fn renew_within(
        &self,
        core: &Arc<Core>,
        used: &Token,
        deadline: Option<Instant>,
        timeout: Option<Duration>,
    ) -> Result<LoggedIn, Error> {
        if !self.can_log_in() {
            return Ok(LoggedIn::NoCredentials);
        }
        let began = Instant::now();
        let mut rejection = self.gate.lock().await;
        let held = self.held();
        if held.generation > used.generation {
            return Ok(state(&held));
        }
        if let Some((_, error)) = rejection.as_ref().filter(|(at, _)| *at > began) {
            return Err(error.clone());
        }
        let options = HandleOptions { deadline, ..HandleOptions::default() };
        let (token, _) = self.authenticate(core, options, timeout).await.inspect_err(|error| {
            if error.is_text(rpc_errors::AUTH_FAILED) {
                *rejection = Some((Instant::now(), error.clone()));
            }
        })?;
        // A follower rejects a simple token until it has applied the login. If that may just have
        // happened, the new token would meet the same fate without a pause.
        if held.stored_at.is_some_and(|at| at.elapsed() < YOUNG_TOKEN) && used.value.is_some() {
            tokio::time::sleep(FOLLOWER_DELAY).await;
        }
        self.store(&token);
        Ok(state(&token))
    }

    /// Logs in, and returns the token without storing it, and the endpoint that issued it. Without
    /// a password, returns the token that the client has.
    pub(in crate::client) async fn obtain(
        &self,
        core: &Arc<Core>,
        options: HandleOptions,
    ) -> Result<(Token, Option<String>), Error> {
        self.authenticate(core, options, self.timeout).await
    }

    async fn authenticate(
        &self,
        core: &Arc<Core>,
        options: HandleOptions,
        timeout: Option<Duration>,
    ) -> Result<(Token, Option<String>), Error> {
        let Some((user, password)) = &self.credentials else { return Ok((self.held(), None)) };
        let request = AuthenticateRequest { name: user.clone(), password: password.clone() };
        let own = timeout.map(|timeout| Instant::now() + timeout);
        let deadline = [own, options.deadline].into_iter().flatten().min();
        let reply = send_login(core, &HandleOptions { deadline, ..options }, &request).await;
        let (value, issuer) = match reply {
            Ok((reply, channel)) => (Some(header(&reply.token)?), channel.endpoint.text.clone()),
            Err(ref error @ Error::Status { ref endpoint, .. })
                if error.is_text(rpc_errors::AUTH_NOT_ENABLED) =>
            {
                (None, endpoint.clone())
            }
            // Do not wrap the error twice. It comes from the login of the vote before this one.
            Err(error @ Error::Login(_)) => return Err(error),
            Err(error) => return Err(Error::Login(Box::new(error))),
        };
        if value.is_some() {
            tracing::debug!(endpoint = Url::new(&issuer).to_string(), "logged in");
        }
        Ok((Token { value, ..Token::default() }, Some(issuer)))
    }

    /// Makes `token` the client's token.
    pub(in crate::client) fn store(&self, token: &Token) {
        let mut held = self.token.lock().expect("no panic while it is held");
        let generation = held.generation + 1;
        *held = Token { value: token.value.clone(), generation, stored_at: Some(Instant::now()) };
    }
}

/// Returns the first result of a login, and the endpoint that sent it.
///
/// A member whose proposals are lost keeps its leader and answers pings, so only the delay shows the
/// fault. Each endpoint gets a share of the time before the next one is asked. The earlier requests
/// stay open, because a password check can also be slow.
async fn send_login(
    core: &Arc<Core>,
    options: &HandleOptions,
    request: &AuthenticateRequest,
) -> Result<(AuthenticateResponse, Arc<Channel>), Error> {
    let may_move = options.endpoint.is_none() && core.pin.is_enabled();
    let endpoints = if may_move { core.balancer.channels().len() as u32 } else { 1 };
    let time_budget =
        options.deadline.map_or(Duration::MAX, |at| (at - Instant::now()) / endpoints);
    let logins = (0..endpoints).map(|turn| {
        Box::pin(async move {
            if turn > 0 {
                tokio::time::sleep(time_budget.min(MAX_LOGIN_STAGGER) * turn).await;
            }
            // Before 3.4.28, etcd rejects a login that carries an expired token.
            core.unary(options, request.clone(), TokenChoice::Fixed(Token::default())).await
        })
    });
    select_all(logins.collect::<Vec<_>>()).await.0
}

impl Client {
    /// Returns the token of the client's password login, if it has logged in.
    pub(crate) fn login_token(&self) -> Option<String> {
        if !self.core.login.can_log_in() {
            return None;
        }
        let token = self.core.login.held().value?;
        token.to_str().ok().map(str::to_owned)
    }

    /// Returns whether the member chosen with [`Client::at`] has not applied the client's login. It
    /// then blocks on a simple token, or rejects it. A JWT needs no log entry.
    pub(crate) async fn lacks_login(&self) -> bool {
        let read = RangeRequest { serializable: true, ..revision_read() };
        self.range(read).await.is_err_and(|error| {
            matches!(error, Error::Deadline { .. }) || error.is_text(rpc_errors::INVALID_TOKEN)
        })
    }

    /// Makes all clones log in again only if a member rejects the token. Otherwise, a lost
    /// connection and each comparison of the endpoints also cause a login, which needs a quorum.
    pub(crate) fn keep_token(&self, keep: bool) {
        self.core.login.keeps_token.store(keep, Relaxed);
    }
}

impl TokenSource for Arc<Core> {
    async fn token(
        &self,
        rejected: Option<Token>,
        deadline: Option<Instant>,
    ) -> Result<Token, Error> {
        // If no token was rejected, treat generation 0 as stale, so that the first call logs in.
        let stale = rejected.unwrap_or_default();
        if self.login.can_log_in() && self.login.held().generation <= stale.generation {
            // Boxed to keep the future of the common case small.
            Box::pin(self.login.renew(self, &stale, deadline)).await?;
        }
        let held = self.login.held();
        if !self.may_have_outlived_cluster(&held) {
            return Ok(held);
        }
        // The login stands in for the call, so it has the call's deadline and reports its errors.
        match Box::pin(self.login.renew_within(self, &held, deadline, None)).await {
            Err(Error::Login(error)) if error.is_transient() => Err(*error),
            result => result.map(|_| self.login.held()),
        }
    }
}

impl Core {
    /// Returns whether the cluster may have been restored since it issued `token`.
    ///
    /// A simple token holds a raft index, and a member blocks a request until it has applied that
    /// index. A restored cluster starts a new log, so it would block instead of rejecting the token.
    fn may_have_outlived_cluster(&self, token: &Token) -> bool {
        self.detects_restores
            && !self.login.keeps_token.load(Relaxed)
            && token.value.is_some()
            && !token.is_jwt()
            && token
                .stored_at
                .is_some_and(|at| self.balancer.shared.has_lost_a_connection_since(at))
    }
}

fn state(token: &Token) -> LoggedIn {
    if token.value.is_some() { LoggedIn::Yes } else { LoggedIn::NotEnabled }
}

fn header(token: &str) -> Result<HeaderValue, ConfigError> {
    let mut value = HeaderValue::from_str(token).map_err(|_| ConfigError::Header("token"))?;
    value.set_sensitive(true);
    Ok(value)
}
