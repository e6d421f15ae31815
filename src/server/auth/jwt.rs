//! Signs and verifies JSON Web Tokens with etcd's claims.

use std::fmt;
use std::time::Duration;

use aws_lc_rs::rand::SystemRandom;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use jsonwebtoken::{Header, Validation};
use serde::Deserialize;
use serde_json::{Value, json};

use super::TokenConfigError;
use super::jwt_keys::Keys;
use crate::server::error::{Refused, texts};
use crate::store::auth::UserIdentity;

/// A signing method with its keys.
pub(crate) struct Jwt {
    keys: Keys,
    ttl: Duration,
}

impl fmt::Debug for Jwt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Jwt").field("ttl", &self.ttl).finish_non_exhaustive()
    }
}

/// The claims that etcd reads. Other issuers may write any of the numbers with a fraction.
#[derive(Deserialize)]
struct Claims {
    username: String,
    revision: f64,
    // These are not `Option`s, because serde would then treat `null` as an absent claim.
    #[serde(default = "never")]
    exp: f64,
    #[serde(default)]
    nbf: f64,
}

fn never() -> f64 {
    f64::INFINITY
}

impl Jwt {
    pub(super) fn new(
        method: &str,
        private_key: Option<&[u8]>,
        public_key: Option<&[u8]>,
        ttl: Duration,
    ) -> Result<Self, TokenConfigError> {
        Ok(Self { keys: Keys::load(method, private_key, public_key)?, ttl })
    }

    /// Issues a token. `now` is the time since the Unix epoch.
    pub(super) fn sign(&self, identity: &UserIdentity, now: Duration) -> Result<String, Refused> {
        let exp = now.saturating_add(self.ttl).as_secs();
        let claims =
            json!({ "exp": exp, "revision": identity.revision, "username": &*identity.user });
        match &self.keys {
            Keys::Common { algorithm, signing: Some(key), .. } => {
                jsonwebtoken::encode(&Header::new(*algorithm), &claims, key)
                    .map_err(Refused::unknown)
            }
            Keys::Es512 { signing: Some(key), .. } => {
                let message = [json!({ "alg": "ES512", "typ": "JWT" }), claims]
                    .map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string()))
                    .join(".");
                let signature =
                    key.sign(&SystemRandom::new(), message.as_bytes()).map_err(Refused::unknown)?;
                Ok(format!("{message}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature)))
            }
            _ => Err(texts::VERIFY_ONLY),
        }
    }

    /// Returns the identity in a valid token and the time at which the token expires.
    pub(super) fn verify(&self, token: &[u8], now: Duration) -> Option<(UserIdentity, Duration)> {
        let Claims { username, revision, exp, nbf } = self.signed_claims(token)?;
        let time = |at: f64| Duration::try_from_secs_f64(at.max(0.0)).unwrap_or(Duration::MAX);
        let valid = time(nbf)..time(exp);
        if !valid.contains(&now) || username.is_empty() {
            return None;
        }
        Some((UserIdentity { user: username.into(), revision: revision as u64 }, valid.end))
    }

    /// Returns the claims if the token is signed with the configured method and key.
    fn signed_claims(&self, token: &[u8]) -> Option<Claims> {
        match &self.keys {
            Keys::Common { algorithm, verifying, .. } => {
                // Turn off the library's claim checks. `Jwt::verify` checks the times itself, and
                // etcd neither requires an expiry nor checks the audience.
                let mut validation = Validation::new(*algorithm);
                validation.required_spec_claims.clear();
                validation.validate_exp = false;
                validation.validate_aud = false;
                Some(jsonwebtoken::decode(token, verifying, &validation).ok()?.claims)
            }
            Keys::Es512 { verifying, .. } => {
                let decode = |part: &str| BASE64_URL_SAFE_NO_PAD.decode(part).ok();
                let (message, signature) = str::from_utf8(token).ok()?.rsplit_once('.')?;
                verifying.verify(message.as_bytes(), &decode(signature)?).ok()?;
                let (header, claims) = message.split_once('.')?;
                let header: Value = serde_json::from_slice(&decode(header)?).ok()?;
                if header["alg"] != "ES512" {
                    return None;
                }
                serde_json::from_slice(&decode(claims)?).ok()
            }
        }
    }
}
