//! Recognizes the variables that `ekd` has set for one of its servers.
//!
//! `ETCDCTL_USER` looks the same whether a user or `ekd env` has set it. `ekd` therefore describes
//! its credentials in one more variable:
//!
//! ```text
//! EKD_CREDENTIALS=CACERT:6b1f0c27,USER:90d4e1aa@https://127.0.0.1:2379
//! ```
//!
//! Each item has a checksum of the value, so a variable that the user changes later is the user's.
//! An item that ends in `:inherited` belongs to an earlier server, and not to these endpoints.
//! So do the items of any earlier values, which pasted commands append after a semicolon.

use std::ffi::{OsStr, OsString};

use super::PREFIX;
use super::flag::Flag;
use crate::base::sha256::Sha256;
use crate::client::Endpoint;
use crate::client::members::same_address;

pub(crate) const MARKER: &str = "EKD_CREDENTIALS";
pub(crate) const ENDPOINTS: &str = Flag::Endpoints.variable();
const INHERITED: &str = ":inherited";
pub(crate) const OWN_ENDPOINT: &str = "EKD_ENDPOINT";

/// The variables in which clients look for endpoints. The last two hold only one.
pub(crate) const ENDPOINT_VARIABLES: [&str; 4] =
    [ENDPOINTS, "ETCD_ENDPOINTS", "ETCD_ENDPOINT", OWN_ENDPOINT];

pub(crate) const USER: &str = Flag::User.variable();
pub(crate) const KEY: &str = Flag::Key.variable();

/// The variables that give a client the CA, its certificate and its key.
pub(crate) const TLS_VARIABLES: [&str; 3] = [Flag::Cacert.variable(), Flag::Cert.variable(), KEY];

/// The variables in which `ekd` passes credentials.
pub(crate) const CREDENTIAL_VARIABLES: [&str; 4] = [TLS_VARIABLES[0], TLS_VARIABLES[1], KEY, USER];

/// The part of an environment that comes from `ekd`.
#[derive(Debug, Default)]
pub(crate) struct LocalServer {
    /// The comma-separated endpoints to which the credentials belong.
    endpoints: String,
    /// The variables that still have the value that `ekd` gave them.
    variables: Vec<&'static str>,
    /// Those of `variables` that an earlier server has left.
    inherited: Vec<&'static str>,
}

impl LocalServer {
    pub(crate) fn from_environment() -> Self {
        Self::from_variables(super::variable)
    }

    pub(crate) fn from_variables(variable: impl Fn(&str) -> Option<OsString>) -> Self {
        let text = |name| variable(name).unwrap_or_default().to_string_lossy().into_owned();
        let marker = text(MARKER);
        let own_endpoint = text(OWN_ENDPOINT);
        let current = marker.split(';').next().unwrap_or_default();
        let (items, endpoints) = current.split_once('@').unwrap_or_default();
        let is_own_endpoint = |name: &&'static str| {
            let value = text(name);
            let first = value.split(',').next().unwrap_or_default();
            !first.is_empty() && (value == endpoints || first == own_endpoint)
        };
        let mut variables = Vec::from_iter(ENDPOINT_VARIABLES.into_iter().filter(is_own_endpoint));
        let mut inherited = Vec::new();
        for name in CREDENTIAL_VARIABLES {
            let Some(value) = variable(name) else { continue };
            let wanted = item(name, &value);
            if items.split(',').any(|listed| listed == wanted) {
                variables.push(name);
            } else if marker.contains(&wanted) {
                variables.push(name);
                inherited.push(name);
            }
        }
        Self { endpoints: endpoints.to_owned(), variables, inherited }
    }

    pub(crate) fn has_inherited(&self, variable: &str) -> bool {
        self.inherited.contains(&variable)
    }

    pub(crate) fn has_set(&self, variable: &str) -> bool {
        self.variables.contains(&variable)
    }

    /// Returns whether the credentials belong to `endpoint`. `has_tls` is set if it comes with TLS
    /// settings of its own.
    pub(crate) fn is_at(&self, endpoint: &str, has_tls: bool) -> bool {
        self.endpoints.split(',').any(|own| {
            // Also compare the use of TLS, because a tunnel to a real cluster can take over the
            // port of a stopped server.
            let uses_tls = Endpoint::parse(own, false).tls;
            Endpoint::parse(endpoint, has_tls || uses_tls).tls == uses_tls
                && is_same_server(own, endpoint)
        })
    }
}

/// Like [`same_address`], but `localhost` also stands for its two addresses.
pub(crate) fn is_same_server(own: &str, other: &str) -> bool {
    let [own_parts, other_parts] = [own, other].map(|url| Endpoint::parse(url, false));
    let is_alias = other_parts.name.eq_ignore_ascii_case("localhost")
        && ["127.0.0.1", "::1"].contains(&own_parts.name.as_str())
        && own_parts.port().is_some_and(|port| other_parts.port() == Some(port));
    is_alias || same_address(own, other)
}

/// Returns the value of [`MARKER`] for the credentials that `value_of` yields, if there are any.
pub(crate) fn marker(
    endpoints: &str,
    value_of: impl Fn(&str) -> Option<OsString>,
) -> Option<String> {
    join(endpoints, |name| Some(item(name, &value_of(name)?)))
}

/// Returns the value of [`MARKER`] after a change of this environment. `change` yields the new
/// value of each variable that is set or removed.
///
/// The credentials of an earlier server stay marked. They can still work, as on its backup.
pub(crate) fn marker_after(
    endpoints: &str,
    change: impl Fn(&str) -> Option<Option<OsString>>,
) -> Option<String> {
    let earlier = LocalServer::from_environment();
    join(endpoints, |name| match change(name) {
        Some(value) => Some(item(name, &value?)),
        None if earlier.has_set(name) => Some(item(name, &super::variable(name)?) + INHERITED),
        None => None,
    })
}

fn join(endpoints: &str, item_of: impl Fn(&str) -> Option<String>) -> Option<String> {
    let items = Vec::from_iter(CREDENTIAL_VARIABLES.into_iter().filter_map(item_of)).join(",");
    if items.is_empty() { None } else { Some(format!("{items}@{endpoints}")) }
}

fn item(variable: &str, value: &OsStr) -> String {
    format!("{}:{}", &variable[PREFIX.len() + 1..], checksum(value))
}

pub(super) fn checksum(value: &OsStr) -> String {
    let [a, b, c, d, ..] = Sha256::digest(value.as_encoded_bytes());
    format!("{:08x}", u32::from_be_bytes([a, b, c, d]))
}
