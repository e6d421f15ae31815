//! Listeners, TLS, runtime threads and the plain HTTP endpoints.

mod access;
mod background;
pub(crate) mod context;
mod frontend;
pub(super) mod health;
pub(crate) mod http;
pub(crate) mod listener;
pub(crate) mod listener_kind;
mod port;
pub(crate) mod routes;
mod runtime;
#[cfg(target_os = "linux")]
mod short_queue;
pub(crate) mod socket;
pub(crate) mod supervisor;
pub(crate) mod tls;
