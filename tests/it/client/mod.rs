//! Tests of the client against scripted servers.

pub(crate) mod discovery;
mod long_calls;
mod members;
mod mutex;
pub(crate) mod retry;
mod stm;
pub(crate) mod tls;
mod transport;
pub(crate) mod watch;
