//! Validates flag values and turns them into the server's options.
//!
//! If etcd rejects the same configuration, the error has etcd's text, since scripts match on it.

mod auth;
mod build;
mod cluster;
mod development;
mod listeners;
mod storage;
#[cfg(test)]
mod tests;
mod tls;

pub(super) use build::ServeSettings;
pub(super) use development::check as check_development_flags;
pub(super) use listeners::ListenerSettings;
pub(super) use tls::{LOOPBACK_HOSTS, SELF_SIGNED_DIR, TlsSettings};
