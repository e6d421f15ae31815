//! The flags, prompt and output that `cp`, `mv`, `revert` and `import` share, and the ending that
//! they share with `del`.

mod args;
mod describe;
mod ending;
mod input;
mod interrupt;
mod overview;
mod report;
mod resumed;
mod run;
mod skipped;
mod undo;
mod volumes;

pub(super) use args::{BulkArgs, check_keep_after, is_compacted};
pub(super) use ending::{BulkKind, BulkTally, Ending};
pub(super) use input::{check_deletions, needs_force, warn_about_unselected};
pub(super) use interrupt::BulkInterrupt;
pub(super) use overview::ListedGroup;
pub(super) use report::{BulkReport, explain, name_permission};
pub(super) use resumed::EarlierRuns;
pub(super) use run::{Ask, BulkRun, IMPORT_EXPIRED};
pub(super) use skipped::{list_protected, list_skipped};
pub(super) use undo::UndoCommand;
pub(super) use volumes::add_volumes;
