//! The flags, prompt and output that `cp`, `mv`, `revert` and `import` share.

mod args;
mod describe;
mod overview;
mod report;
mod run;
mod skipped;
mod volumes;

pub(super) use args::{BulkArgs, is_compacted};
pub(super) use overview::Group;
pub(super) use report::{Report, explain, name_permission};
pub(super) use run::{Ask, Bulk};
pub(super) use skipped::{list_protected, list_skipped};
pub(super) use volumes::warn_about_volumes;
