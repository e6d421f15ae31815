//! Tests of `ekutl`.

mod archives;
mod backup_layouts;
pub(crate) mod bad_input;
pub(crate) mod commands;
mod get_formats;
mod log_lines;
pub(crate) mod messages;
mod replay;
mod restore;
mod sandbox;
mod single_files;
