//! `ek-dump-db`, which also runs as `etcd-dump-db` and `bbolt`.
//!
//! A command that prints as it reads uses `with_steady_database`. A command with a short result
//! uses `with_database`, and prints only after the read is known to be consistent.

mod bucket;
mod cli;
mod errors;
mod format;
mod job;
pub(super) mod kubernetes;
mod locate;
mod page;
mod page_rows;
mod record;
mod row;
mod run;
mod tree;

pub(super) use cli::DumpDb;
pub use run::main;
pub(super) use run::run_for_utl;

use errors::{DumpError, failure};
use job::{Form, Job, Name};
