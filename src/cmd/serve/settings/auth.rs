//! The authentication flags.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::cmd::compat::go_flags::GoDuration;
use crate::cmd::serve::flags::Values;
use crate::server::auth::{AuthOptions, TokenProvider};

pub(super) fn options(values: &mut Values) -> Result<AuthOptions, String> {
    let spec = values.text("auth-token");
    if !is_well_formed(spec) {
        return Err("auth: invalid auth options".to_owned());
    }
    let ttl = Duration::from_secs(values.uint("auth-token-ttl"));
    let duration = |text: &str| text.parse::<GoDuration>().ok().map(|parsed| parsed.wait());
    // A server without auth needs no keys, and only its data says whether auth is enabled.
    let tokens = TokenProvider::parse(spec, ttl, duration).unwrap_or_else(|error| {
        values.warn(format!("--auth-token is unusable, so auth cannot be enabled: {error}"));
        TokenProvider::Unusable(error.to_string())
    });
    Ok(AuthOptions {
        tokens,
        bcrypt_cost: u32::try_from(values.int("bcrypt-cost")).unwrap_or(u32::MAX),
        client_cert_auth: values.boolean("client-cert-auth"),
    })
}

/// A token type followed by distinct `name=value` options. `jwt` requires `sign-method`.
fn is_well_formed(spec: &str) -> bool {
    let mut parts = spec.split(',');
    let kind = parts.next().unwrap_or_default();
    let mut names = BTreeSet::new();
    let distinct = parts.all(|part| {
        part.split_once('=').is_some_and(|(name, value)| !value.contains('=') && names.insert(name))
    });
    distinct && (matches!(kind, "" | "simple") || kind == "jwt" && names.contains("sign-method"))
}
