//! Tests of the commands that change keys safely, run through `ekctl`.

mod control_plane;
mod copy;
mod del;
mod edit;
mod encode;
mod harness;
mod import;
mod key_files;
mod leases;
mod live_keys;
mod model;
mod object_check;
mod objects;
mod prompts;
mod prune;
mod recent_changes;
mod revert;
mod selection;
mod selection_model;
mod undelete;
mod volumes;
mod wait;
