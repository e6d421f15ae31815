//! Tests of `ekutl`.

mod archives;
mod backup_layouts;
mod bad_input;
mod blocked_output;
mod commands;
mod get_formats;
mod lease;
mod log_lines;
mod messages;
mod replay;
mod restore;
mod restore_in_place;
mod restore_source;
mod restore_target;
mod sandbox;
mod single_files;
mod snapshot_checks;
mod status;
mod verify_inputs;
mod wal_choice;
