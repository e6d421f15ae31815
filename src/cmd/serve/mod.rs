//! The `ekd` command: a single-node etcd server that takes etcd's flags.
//!
//! ```text
//! command line, environment, config file
//!   -> invocation decides whether the line asks for a server; `command_line` parses each subcommand
//!   -> load       merges the three sources into `server_config::FlagValues`
//!   -> settings   validates the values and builds the server's options
//!   -> ignored    stops a start in which a setting for data or protection has no effect
//!   -> process    takes its `claimed_files`, opens the `store`, and serves until a signal or a failure
//! ```
//!
//! `background` has `ekd start`, `stop`, `restart`, `reset`, `list`, `rm`, `status`, `logs` and `env`.
//! `ekd cluster` runs real etcd processes instead. It has its own arguments, in `cluster`.

mod background;
mod backup;
mod child;
mod claimed_files;
mod cluster;
mod command_line;
mod context_note;
mod credentials;
mod data_dir;
mod drop_in;
mod entry;
mod error;
mod file_limit;
mod help;
mod ignored;
mod invocation;
mod load;
mod log;
mod network;
mod parent;
mod process;
mod ready;
mod seed;
mod settings;
mod signals;
mod sockets;
mod store;
mod temporary_dir;
mod volumes;

pub use entry::main;
pub(super) use help::command;
