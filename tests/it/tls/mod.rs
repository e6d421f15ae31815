//! TLS between `ekctl`, `ekd` and etcd, with the certificates in tests/fixtures/tls.

mod access;
mod certificates;
mod client;
mod listeners;
mod setup;
