//! Tests of the client against scripted servers.

pub(crate) mod discovery;
pub(crate) mod retry;
pub(crate) mod tls;
pub(crate) mod watch;
