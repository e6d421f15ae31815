//! Exchanges a password for a token, and a token for an identity.
//!
//! A login writes no WAL entry. etcd writes one only to share a simple token with other members.

use std::sync::{Arc, Mutex};
use std::time::Instant;

use super::sessions::{Session, Sessions};
use super::{SharedAuth, TokenProvider};
use crate::base::calendar::unix_time;
use crate::pb::status::Code;
use crate::server::error::{Refused, texts};
use crate::server::sync::lock;
use crate::store::auth::{AuthError, AuthState, UserIdentity};

const MAX_SIMPLE_TOKENS: usize = 100_000;
const MAX_CACHED_JWTS: usize = 10_000;
/// A longer JWT is verified on every call.
const MAX_CACHED_JWT_BYTES: usize = 4096;

impl SharedAuth {
    /// Fails if the token keys could not be loaded. Auth would then lock out every user.
    pub(crate) fn check_token_keys(&self) -> Result<(), Refused> {
        let TokenProvider::Unusable(reason) = &self.tokens.provider else { return Ok(()) };
        let text = format!("auth needs a usable --auth-token: {reason}");
        Err(Refused::with(Code::FailedPrecondition, text))
    }

    /// Checks a password and returns a new token. A simple token ends in `applied_index`.
    pub(crate) async fn log_in(
        &self,
        user: &str,
        password: String,
        applied_index: u64,
        deadline: Option<tokio::time::Instant>,
    ) -> Result<String, Refused> {
        let before = self.state();
        if !before.enabled() {
            return Err(texts::AUTH_NOT_ENABLED);
        }
        let account = before.user(user).map_err(|_| texts::AUTH_FAILED)?;
        let hash = account.password_hash().ok_or(AuthError::NoPassword)?;
        let matches = self.passwords.verify(password, hash.clone(), deadline).await?;
        // Read the state again, because it may have changed while bcrypt ran.
        let after = self.state();
        if !after.enabled() {
            return Err(texts::AUTH_NOT_ENABLED);
        }
        if !matches || !after.login_is_valid(user, before.revision()) {
            return Err(texts::AUTH_FAILED);
        }
        let identity = UserIdentity { user: user.into(), revision: after.revision() };
        self.tokens.issue(identity, applied_index).await
    }
}

/// Issues and resolves the tokens of one provider.
pub(super) struct Tokens {
    provider: TokenProvider,
    sessions: Mutex<Sessions>,
    /// The origin of the monotonic clock by which simple tokens expire.
    started: Instant,
}

impl Tokens {
    pub(super) fn new(provider: TokenProvider) -> Self {
        let is_jwt = matches!(provider, TokenProvider::Jwt(_));
        let sessions = Sessions::new(if is_jwt { MAX_CACHED_JWTS } else { MAX_SIMPLE_TOKENS });
        Self { provider, sessions: Mutex::new(sessions), started: Instant::now() }
    }

    async fn issue(&self, identity: UserIdentity, applied_index: u64) -> Result<String, Refused> {
        match &self.provider {
            TokenProvider::Simple { ttl } => {
                let token = format!("{}.{applied_index}", random_secret()?);
                let now = self.started.elapsed();
                let session = Session { identity, expires: now.saturating_add(*ttl) };
                lock(&self.sessions).insert(token.as_bytes(), session, now);
                Ok(token)
            }
            TokenProvider::Jwt(jwt) => {
                // Sign on a blocking thread, because an RSA signature takes milliseconds.
                let jwt = Arc::clone(jwt);
                let signed = tokio::task::spawn_blocking(move || jwt.sign(&identity, unix_time()));
                signed.await.map_err(|_| texts::STOPPED)?
            }
            TokenProvider::Disabled | TokenProvider::Unusable(_) => Err(texts::AUTH_FAILED),
        }
    }

    /// Returns the identity behind a valid token. Using a simple token restarts its TTL.
    pub(super) fn resolve(&self, token: &[u8], state: &AuthState) -> Option<UserIdentity> {
        match &self.provider {
            TokenProvider::Simple { ttl } => {
                let now = self.started.elapsed();
                let mut sessions = lock(&self.sessions);
                let Session { identity, expires } = sessions.get(token, now)?;
                if identity.revision < state.revision() {
                    if !state.login_is_valid(&identity.user, identity.revision) {
                        return None;
                    }
                    // Unlike a JWT, a simple token survives unrelated auth changes.
                    identity.revision = state.revision();
                }
                *expires = now.saturating_add(*ttl);
                Some(UserIdentity { user: Arc::clone(&identity.user), revision: state.revision() })
            }
            TokenProvider::Jwt(jwt) => {
                let now = unix_time();
                if let Some(session) = lock(&self.sessions).get(token, now) {
                    return Some(session.identity.clone());
                }
                let (identity, expires) = jwt.verify(token, now)?;
                if token.len() <= MAX_CACHED_JWT_BYTES {
                    let session = Session { identity: identity.clone(), expires };
                    lock(&self.sessions).insert(token, session, now);
                }
                Some(identity)
            }
            TokenProvider::Disabled | TokenProvider::Unusable(_) => None,
        }
    }
}

/// Returns 16 ASCII letters from the secure random number generator.
pub(crate) fn random_secret() -> Result<String, Refused> {
    const LETTERS: usize = 16;
    let mut secret = String::new();
    let mut bytes = [0; 128];
    while secret.len() < LETTERS {
        aws_lc_rs::rand::fill(&mut bytes).map_err(Refused::unknown)?;
        secret.extend(bytes.into_iter().filter(u8::is_ascii_alphabetic).map(char::from));
    }
    secret.truncate(LETTERS);
    Ok(secret)
}
