//! Listeners, sockets and the plain HTTP endpoints.

pub(crate) mod context;
pub(crate) mod http;
pub(crate) mod listener;
pub(crate) mod socket;
