//! `ekctl`, the cluster client.
//!
//! `cli` lists the commands, `dispatch` runs one, and `commands` has a module for each. A command
//! validates its arguments and then gets a client from `session`.

mod args;
mod bulk;
mod catch_up;
mod cli;
pub(crate) mod commands;
mod complete;
mod conditional;
mod confirm;
mod dispatch;
mod effect;
mod exec;
mod findings;
mod globals;
mod load;
mod log;
mod long_replay;
pub(crate) mod parse;
mod progress_output;
mod reader;
mod session;
mod trace;

pub(super) use cli::{Ctl, STYLE};
pub(super) use commands::doctor::ask_member;
pub use dispatch::main;
