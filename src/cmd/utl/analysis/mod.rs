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
mod key_file;
mod report;
mod source;
mod top;
mod tree;

pub(super) use command::{Command, run};
pub(super) use deleted::{check_from_wal, show_deleted, show_deleted_in_wal};
pub(super) use key_file::KeyInput;
pub(crate) use key_file::StoredKeys;
pub(in crate::cmd) use source::read_backup;
pub(super) use source::{SourceArgs, file_source};
