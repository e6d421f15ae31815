//! The analysis commands of `ekutl`.

mod browse;
mod churn;
mod command;
mod deleted;
mod diff;
mod export;
mod grep;
mod history;
mod k8s;
mod ls;
mod report;
mod source;
mod top;
mod tree;
mod who;

pub(super) use command::{Command, run};
pub(super) use deleted::{check_from_wal, show_deleted, show_deleted_in_wal};
pub(super) use source::explain_order;
