//! Runs a cluster of real etcd processes on loopback, and injects faults into it (`ekd cluster`).
//!
//! ```text
//!  control command --> Unix socket --> Cluster --> signals --> etcd m0, m1, m2
//!                                         |                       ^      |
//!                                         +--> isolation rules    |      | advertised peer URL
//!                                                     |           |      v
//!                                                     +--------> one relay per member
//! ```
//!
//! | File | Job |
//! |---|---|
//! | `binary`, `flags` | Check the etcd program and the flags that are passed to it |
//! | `directory`, `data` | Store the list of members, and create their data from a backup |
//! | `process`, `watchdog` | Run a process, and end all processes when this one dies |
//! | `ports`, `relay` | Reserve ports, and carry or hold the peer traffic |
//! | `member`, `supervisor`, `launch`, `actions` | Start, stop and disturb the members |
//! | `probe`, `settle`, `status` | Observe the members, and wait until an action is visible |
//! | `control`, `registry` | The control socket, and how a command finds it |
//!
//! # Invariants
//!
//! - One thread starts every member and outlives them, because `PR_SET_PDEATHSIG` belongs to a
//!   thread.
//! - Each child registers with the watchdog before `exec`, so no SIGKILL can miss one.
//! - No file in a member's directory is deleted. Initial data is loaded in a staging directory.

mod actions;
mod binary;
mod control;
mod data;
mod directory;
mod error;
pub(crate) mod flags;
mod launch;
mod member;
mod ports;
mod probe;
mod process;
mod registry;
mod relay;
mod settle;
mod status;
mod supervisor;
mod watchdog;

pub(crate) use actions::{Action, StartOptions};
pub(crate) use binary::Etcd;
pub(crate) use control::{ControlConnection, ControlSocket, Reply, Request};
pub(crate) use directory::{
    ClusterDirectory, LOCK_FILE, OWN_FILES, PID_FILE, STAGING_DIRECTORY, lock,
};
pub(crate) use error::Error;
pub(crate) use launch::RunningCluster;
pub(crate) use process::reset_inherited_state;
pub(crate) use registry::ClusterRegistry;
pub(crate) use status::{MemberStatus, Status};
pub(crate) use supervisor::ClusterOptions;
pub(crate) use watchdog::Watchdog;
