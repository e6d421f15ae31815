//! Opens snapshots, data directories and key files for `ekutl`, and for the `ekctl` commands that
//! take a backup.

mod errors;
mod key_input;
mod reader;
mod source;

pub(super) use errors::{PRINTED, defrag_error, input_flags, salvage_hint};
pub(super) use key_input::{KeyInput, StoredKeys, file_source, read_backup, resolve};
pub(super) use reader::InputReader;
pub(super) use source::{CheckArgs, explain_uncommitted};
