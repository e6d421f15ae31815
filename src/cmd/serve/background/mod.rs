//! A server in the background: `ekd start`, the commands that control it, and `--detach`.
//!
//! The server locks `ekd.lock` in its data directory, and describes itself in that file while it is
//! ready. The kernel names the holder of the lock, so a stale or copied file leads to no process.
//!
//! Both files hold an `InstanceSpec`: the lock file that of the run, and `ekd.instance` the part that
//! outlasts a stop.
//!
//! | File | Lifetime | Module |
//! |---|---|---|
//! | `ekd.lock` | One run | `claim`, `record` |
//! | `ekd.instance` | Until `ekd rm` | `instance`, `memory` |
//! | A link in the user's index | Until the directory is gone | `index` |

mod backup_login;
mod claim;
pub(super) mod control;
pub(super) mod detach;
mod env;
mod error;
mod find;
pub(super) mod help;
pub(super) mod index;
pub(super) mod instance;
pub(super) mod launcher;
mod list;
pub(super) mod lock;
mod log_text;
pub(super) mod logs;
pub(super) mod memory;
mod neighbors;
mod own_files;
pub(super) mod paths;
pub(super) mod port_owner;
mod record;
mod remove;
mod reset;
pub(super) mod reset_store;
pub(super) mod restart;
pub(super) mod restart_check;
mod script;
pub(super) mod seed_change;
pub(super) mod select;
mod setting_map;
pub(super) mod spec;
mod status;
mod undo;

pub(super) use error::FORGET;
pub(super) use find::DATABASE_TIMEOUT;
