//! TLS between `ekctl`, `ekd` and etcd, with the certificates in tests/fixtures/tls.

mod certificates;
mod listeners;
mod setup;
