//! The authentication flags.

use std::time::Duration;

use crate::base::go::flags::GoDuration;
use crate::deployment::server_config::rules::is_token_spec;
use crate::deployment::server_config::{Flag, FlagValues};
use crate::server::auth::{AuthOptions, TokenProvider};

pub(super) fn options(values: &mut FlagValues) -> Result<AuthOptions, String> {
    let spec = values.text(Flag::AuthToken);
    if !is_token_spec(spec) {
        return Err("auth: invalid auth options".to_owned());
    }
    let ttl = Duration::from_secs(values.uint(Flag::AuthTokenTtl));
    let duration = |text: &str| text.parse::<GoDuration>().ok().map(|parsed| parsed.wait());
    // Only warn about an unusable token provider. A server without auth needs no keys, and only its
    // data says whether auth is enabled.
    let tokens = TokenProvider::parse(spec, ttl, duration).unwrap_or_else(|error| {
        values.warn(format!("--auth-token is unusable, so auth cannot be enabled: {error}"));
        TokenProvider::Unusable(error.to_string())
    });
    Ok(AuthOptions {
        tokens,
        bcrypt_cost: u32::try_from(values.int(Flag::BcryptCost)).unwrap_or(u32::MAX),
        client_cert_auth: values.boolean(Flag::ClientCertAuth),
    })
}
