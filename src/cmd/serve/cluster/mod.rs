//! `ekd cluster`: runs real etcd members on this machine, or controls those that are running.

mod args;
mod control;
mod help;
mod initial_data;
mod run;

pub(super) use args::main;
pub(super) use control::member_names;
pub(super) use help::command;
