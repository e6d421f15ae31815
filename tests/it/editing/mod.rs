//! Tests of the commands that change keys safely, run through `ekctl`.

mod copy;
mod edit;
mod harness;
mod import;
mod key_files;
mod leases;
mod model;
mod prompts;
mod revert;
