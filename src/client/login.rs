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

#[derive(Debug, Clone, Default)]
pub(crate) struct Token {
    pub(crate) value: Option<HeaderValue>,
    /// The number of logins completed when this token was stored. A newer token has a higher
    /// number.
    pub(crate) generation: u64,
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
            token: Mutex::new(Token { value, generation: 0 }),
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
        let Some((user, password)) = &self.credentials else {
            return Ok(LoggedIn::NoCredentials);
        };
        let _gate = self.gate.lock().await;
        let held = self.held();
        if held.generation > used.generation {
            return Ok(state(&held));
        }
        let request = AuthenticateRequest { name: user.clone(), password: password.clone() };
        let own = self.timeout.map(|timeout| Instant::now() + timeout);
        let by = [own, by].into_iter().flatten().min();
        let options = Options { by, ..Options::default() };
        let value = match core.unary(&options, request, TokenChoice::Fixed(held.clone())).await {
            Ok((reply, _)) => Some(header(&reply.token)?),
            Err(error) if error.is_text(rpc_errors::AUTH_NOT_ENABLED) => None,
            Err(error) => return Err(Error::Login(Box::new(error))),
        };
        let token = Token { value, generation: held.generation + 1 };
        let state = state(&token);
        *self.token.lock().expect("no panic while it is held") = token;
        Ok(state)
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
