//! `ekutl backup`: reads and maintains what `ekctl backup run` stores.

mod command;
mod list;
mod prune;
mod restore;

pub(super) use command::{BackupArgs, run};
pub(super) use restore::parse_target;
