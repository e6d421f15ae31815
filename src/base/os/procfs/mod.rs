//! Reads the files of Linux under `/proc`. On other systems, every reader finds nothing.

mod locks;
mod mountinfo;
mod process;
mod stat;
mod status;
mod tcp;

pub(crate) use locks::{Flock, flocks};
pub(crate) use mountinfo::{MountEntry, mounts};
pub(crate) use process::{
    command_line, entry, environment, open_files, pids, processes_named, program_name,
};
pub(crate) use stat::{Stat, boot_time, process_age};
pub(crate) use status::{ProcStatus, innermost_pid};
pub(crate) use tcp::tcp_sockets;
