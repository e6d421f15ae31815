//! Tests of each command by itself.

mod copy;
mod del;
mod diff;
pub(super) mod edit;
mod import;
mod key_files;
mod leases;
mod prune;
mod revert;
mod round_trips;
mod undelete;
mod undo;
mod wait;
mod yaml_map;
