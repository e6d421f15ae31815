//! The server's auth settings, and the parser for `--auth-token`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::jwt::Jwt;
use crate::store::auth::DEFAULT_BCRYPT_COST;

const DEFAULT_TOKEN_TTL: Duration = Duration::from_secs(300);

#[derive(Debug, Clone)]
pub struct AuthOptions {
    pub(crate) tokens: TokenProvider,
    /// The cost of new password hashes. A value outside 4 to 31 selects the default.
    pub(crate) bcrypt_cost: u32,
    /// Whether the common name of a client certificate identifies a user.
    pub(crate) client_cert_auth: bool,
}

impl Default for AuthOptions {
    fn default() -> Self {
        let tokens = TokenProvider::Simple { ttl: DEFAULT_TOKEN_TTL };
        Self { tokens, bcrypt_cost: DEFAULT_BCRYPT_COST, client_cert_auth: false }
    }
}

/// The kind of token that a login returns.
#[derive(Debug, Clone)]
pub(crate) enum TokenProvider {
    /// Random tokens in memory. Each expires `ttl` after its last use.
    Simple {
        ttl: Duration,
    },
    Jwt(Arc<Jwt>),
    /// No tokens. Only client certificates identify users.
    Disabled,
    /// The keys could not be loaded, for this reason. The server may run only without auth.
    Unusable(String),
}

/// Why an `--auth-token` value is unusable. Each message starts with etcd's error text.
#[derive(Debug, thiserror::Error)]
pub(crate) enum TokenConfigError {
    #[error("auth: invalid auth options: {0}")]
    Invalid(String),
    #[error("auth: invalid auth options: cannot read {option} {path}: {source}")]
    Read { option: &'static str, path: String, source: std::io::Error },
    #[error("auth: missing key data: set {0} to a key file that is not empty")]
    MissingKey(&'static str),
    #[error("auth: public and private keys don't match: check pub-key and priv-key")]
    KeyMismatch,
}

impl TokenProvider {
    /// Parses a value such as `jwt,sign-method=RS256,priv-key=key.pem` and reads its key files.
    ///
    /// A zero `simple_ttl` selects the default. `parse_duration` reads the `ttl` option.
    pub(crate) fn parse(
        spec: &str,
        simple_ttl: Duration,
        parse_duration: impl Fn(&str) -> Option<Duration>,
    ) -> Result<Self, TokenConfigError> {
        use TokenConfigError::Invalid;
        let mut parts = spec.split(',');
        let kind = parts.next().unwrap_or_default();
        let mut options = BTreeMap::new();
        for part in parts {
            let Some((name, value)) = part.split_once('=') else {
                return Err(Invalid(format!("expected NAME=VALUE, found {part:?}")));
            };
            if options.insert(name, value).is_some() {
                return Err(Invalid(format!("{name} is set twice")));
            }
        }
        let mut take = |name: &str| options.remove(name).filter(|value| !value.is_empty());
        let provider = match kind {
            "" => Self::Disabled,
            "simple" if simple_ttl.is_zero() => Self::Simple { ttl: DEFAULT_TOKEN_TTL },
            "simple" => Self::Simple { ttl: simple_ttl },
            "jwt" => {
                let ttl = take("ttl").map_or(Ok(DEFAULT_TOKEN_TTL), |text| {
                    parse_duration(text).ok_or_else(|| {
                        Invalid(format!("ttl must be a duration such as 10m, found {text:?}"))
                    })
                })?;
                let private = read_key("priv-key", take("priv-key"))?;
                let public = read_key("pub-key", take("pub-key"))?;
                let method = take("sign-method").unwrap_or_default();
                Self::Jwt(Arc::new(Jwt::new(method, private.as_deref(), public.as_deref(), ttl)?))
            }
            _ => return Err(Invalid(format!("the type must be simple or jwt, found {kind:?}"))),
        };
        for option in options.into_keys() {
            tracing::warn!(option, "ignoring an unknown --auth-token option");
        }
        Ok(provider)
    }
}

const MAX_KEY_FILE_BYTES: u64 = 16 << 20;

fn read_key(option: &'static str, path: Option<&str>) -> Result<Option<Vec<u8>>, TokenConfigError> {
    let Some(path) = path else { return Ok(None) };
    match crate::base::text::bounded::read_file(path, MAX_KEY_FILE_BYTES) {
        Ok(key) => Ok(Some(key).filter(|key| !key.is_empty())),
        Err(source) => Err(TokenConfigError::Read { option, path: path.to_owned(), source }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unusable_options_name_the_problem() {
        let keys = concat!("-key=", env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/auth/");
        for (spec, expected) in [
            ("JWT", "must be simple or jwt"),
            ("jwt,RS256", "expected NAME=VALUE"),
            ("jwt,ttl=1m,ttl=2m", "ttl is set twice"),
            ("jwt,ttl=10", "ttl must be a duration"),
            ("jwt,sign-method=none", "sign-method must be"),
            ("jwt,sign-method=HS256", "missing key data"),
            ("jwt,sign-method=RS256,pub-key=missing", "cannot read pub-key"),
            ("jwt,sign-method=RS256,priv-key=rsa.pub", "priv-key must be"),
            ("jwt,sign-method=ES256,pub-key=p384.pub", "of type P-256"),
            ("jwt,sign-method=ES256,priv-key=p256.key,pub-key=../tls/leaf.crt", "don't match"),
        ] {
            let spec = spec.replace("-key=", keys);
            let error = TokenProvider::parse(&spec, Duration::ZERO, |_| None).unwrap_err();
            assert!(error.to_string().contains(expected), "{spec}: {error}");
        }
    }
}
