//! The analysis commands of `ekutl`.

mod churn;
mod command;
mod deleted;
mod diff;
mod export;
mod history;
mod report;
mod source;
mod top;

pub(super) use command::{Command, run};
pub(super) use deleted::{check_from_wal, show_deleted, show_deleted_in_wal};
