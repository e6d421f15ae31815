//! `ekutl`: commands that work on snapshots and data directories without a server.
//!
//! `cli` defines the command line, `run` dispatches it, and each command has its own file.

mod analysis;
mod backup;
mod bbolt;
mod check;
mod cli;
mod context;
mod defrag;
mod etcd_log;
mod get;
mod hashkv;
mod lease;
mod logs;
mod members;
mod migrate;
mod recovery;
mod restore;
mod run;
mod snap;
mod snapshot;
mod status;
mod verify;

pub(super) use cli::{STYLE, Utl};
pub use run::main;

use super::{Exit, Mode};
use context::UtlContext;
