//! Tests of the client against scripted servers.

mod discovery;
mod long_calls;
mod members;
mod mutex;
mod retry;
mod stm;
mod tls;
mod transport;
mod watch;
