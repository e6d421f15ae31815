//! The flags, prompt and output that `cp`, `mv`, `revert` and `import` share.

mod report;
mod run;

pub(super) use report::{Report, explain, list_changes};
pub(super) use run::{BulkArgs, is_compacted, read_at};
