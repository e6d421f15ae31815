//! Behavior that all commands share: completion, suggestions, formats and terminal layout.

mod cluster_status;
mod color;
mod completion;
mod control_characters;
mod endless_input;
mod flag_values;
mod flags;
mod formats;
mod harness;
mod help;
mod leases_and_locks;
mod mistakes;
mod ndjson;
mod secrets;
mod suggestions;
mod tables;
mod terminal_values;
mod wait_for_ready;
mod walk;
mod wrong_cluster;
mod yaml_traps;
