//! Authentication: who a call comes from, and which RPCs that caller may use.
//!
//! ```text
//!   token or certificate --> Caller --> rules      every RPC, before its handler
//!                                   --> key check  reads, watches and leases, in the handler
//!                                   --> WAL entry  writes, checked again when they are applied
//! ```
//! Users, roles and the permission checks themselves are in `store::auth`.

mod caller;
mod jwt;
mod jwt_keys;
mod login;
mod options;
mod passwords;
mod renewals;
pub(super) mod rules;
mod sessions;
mod shared;

pub(crate) use caller::IdentifiedCaller;
pub(super) use login::random_secret;
pub(crate) use options::{AuthOptions, TokenConfigError, TokenProvider};
pub(super) use shared::SharedAuth;
