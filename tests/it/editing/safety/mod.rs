//! Tests of prompts, interruptions and concurrent writers, across the commands.

mod ending;
mod full_database;
mod live_keys;
mod model;
pub(super) mod prompts;
mod refusals;
