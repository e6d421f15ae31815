//! Obtains and renews the client's auth token. Concurrent callers share one login.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use http::HeaderValue;
use tokio::time::Instant;

use crate::client::config::Identity;
use crate::client::core::{Core, Options};
use crate::client::error::{ConfigError, Error};
use crate::client::layers::auth::TokenSource;
use crate::client::layers::call::TokenChoice;
use crate::client::rpc_errors;
use crate::pb::etcdserverpb::AuthenticateRequest;

/// How many new tokens in a row a server may reject before the client gives up.
pub(crate) const MAX_LOGIN_ATTEMPTS: u32 = 3;
/// A token that is rejected within this time has not expired.
const YOUNG_TOKEN: Duration = Duration::from_secs(1);
/// How long followers get to apply a login before its token is used, after such a rejection.
const FOLLOWER_DELAY: Duration = Duration::from_millis(200);

#[derive(Debug, Clone, Default)]
pub(crate) struct Token {
    pub(crate) value: Option<HeaderValue>,
    /// The number of logins completed when this token was stored. A newer token has a higher
    /// number.
    pub(crate) generation: u64,
    pub(crate) stored_at: Option<Instant>,
}

impl Token {
    pub(crate) fn is_jwt(&self) -> bool {
        let value = self.value.as_ref().map(HeaderValue::as_bytes).unwrap_or_default();
        value.starts_with(b"ey") && value.iter().filter(|byte| **byte == b'.').count() == 2
    }
}

/// The result of [`Client::log_in`](super::Client::log_in).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoggedIn {
    /// The client holds a token.
    Yes,
    /// The server has authentication disabled.
    NotEnabled,
    /// The client has no user name or no password.
    NoCredentials,
}

#[derive(Debug)]
pub(crate) struct Login {
    credentials: Option<(String, String)>,
    token: Mutex<Token>,
    /// Held during a login. Other callers that need a login wait for this lock and reuse the token.
    gate: tokio::sync::Mutex<()>,
    timeout: Option<Duration>,
}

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
            gate: tokio::sync::Mutex::new(()),
            timeout,
        })
    }

    pub(crate) fn can_log_in(&self) -> bool {
        self.credentials.is_some()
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
        by: Option<Instant>,
    ) -> Result<LoggedIn, Error> {
        if !self.can_log_in() {
            return Ok(LoggedIn::NoCredentials);
        }
        let _gate = self.gate.lock().await;
        let held = self.held();
        if held.generation > used.generation {
            return Ok(state(&held));
        }
        let token = self.obtain(core, Options { by, ..Options::default() }).await?;
        // A follower rejects a simple token until it has applied the login. If that may just have
        // happened, the new token would meet the same fate without a pause.
        if held.stored_at.is_some_and(|at| at.elapsed() < YOUNG_TOKEN) && used.value.is_some() {
            tokio::time::sleep(FOLLOWER_DELAY).await;
        }
        self.store(&token);
        Ok(state(&token))
    }

    /// Logs in, and returns the token without storing it. Without a password, returns the token
    /// that the client has.
    pub(super) async fn obtain(&self, core: &Arc<Core>, options: Options) -> Result<Token, Error> {
        let held = self.held();
        let Some((user, password)) = &self.credentials else { return Ok(held) };
        let request = AuthenticateRequest { name: user.clone(), password: password.clone() };
        let own = self.timeout.map(|timeout| Instant::now() + timeout);
        let options = Options { by: [own, options.by].into_iter().flatten().min(), ..options };
        let value = match core.unary(&options, request, TokenChoice::Fixed(held)).await {
            Ok((reply, _)) => Some(header(&reply.token)?),
            Err(error) if error.is_text(rpc_errors::AUTH_NOT_ENABLED) => None,
            // The vote before this login made a login of its own.
            Err(error @ Error::Login(_)) => return Err(error),
            Err(error) => return Err(Error::Login(Box::new(error))),
        };
        Ok(Token { value, ..Token::default() })
    }

    /// Makes `token` the client's token.
    pub(super) fn store(&self, token: &Token) {
        let mut held = self.token.lock().expect("no panic while it is held");
        let generation = held.generation + 1;
        *held = Token { value: token.value.clone(), generation, stored_at: Some(Instant::now()) };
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
        Ok(self.login.held())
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
