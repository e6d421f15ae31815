//! Tests of the client against scripted servers.

mod discovery;
mod lock_guard;
mod long_calls;
mod members;
mod mutex;
mod requests;
mod retry;
mod safeguards;
mod secrets;
mod stm;
mod tls;
mod transport;
mod watch;
