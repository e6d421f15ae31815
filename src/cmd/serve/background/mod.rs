//! A server in the background: `ekd start`, the commands that control it, and `--detach`.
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
mod log_text;
mod logs;
pub(super) mod port_owner;
mod record;
pub(super) mod restart;
pub(super) mod restart_check;
mod script;
pub(super) mod start_command;
mod undo;

pub(super) use find::DATABASE_TIMEOUT;
