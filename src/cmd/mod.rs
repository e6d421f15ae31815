//! The command-line interface: argument parsing, output and exit codes.
//!
//! Lower layers do not use clap, print, read the environment or exit.

mod analysis;
#[cfg(feature = "browse")]
mod browse;
mod compat;
mod completion;
mod config;
pub mod ctl;
pub(crate) mod definitions;
pub mod dump_db;
pub mod dump_logs;
mod error;
mod exit;
mod formats;
mod input;
mod mode;
mod node_logs;
mod number;
mod offline;
mod output;
mod parser;
mod password;
mod period;
mod progress;
mod rpc_error;
mod selection;
pub mod serve;
mod systemd;
pub mod utl;
mod workload;

use crate::pb::quote::{self, printable, quote, quote_open};
use error::{Error, ErrorKind};
pub use exit::Exit;
use mode::Mode;
use output::Output;
use progress::Progress;
