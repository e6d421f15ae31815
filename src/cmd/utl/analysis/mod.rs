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
pub(super) use deleted::show_deleted;
