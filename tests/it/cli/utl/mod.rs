//! Tests of `ekutl`.

mod archives;
pub(crate) mod bad_input;
pub(crate) mod commands;
mod get_formats;
pub(crate) mod messages;
mod restore;
mod sandbox;
mod single_files;
