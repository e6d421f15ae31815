//! A server in the background: `ekd start`, `stop`, `status` and `env`, and `--detach`.
//!
//! The server locks `ekd.lock` in its data directory, and describes itself in that file while it is
//! ready. The kernel names the holder of the lock, so a stale or copied file leads to no process.

mod claim;
pub(super) mod control;
pub(super) mod detach;
mod env;
mod error;
mod find;
pub(super) mod help;
pub(super) mod lock;
pub(super) mod port_owner;
mod record;
mod script;

pub(super) use find::DATABASE_TIMEOUT;
