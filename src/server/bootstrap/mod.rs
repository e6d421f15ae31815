//! Startup: creates a data directory, or recovers one by replaying its WAL.
//!
//! A server without listeners applies a seed in a staging directory, and one rename publishes it.

pub(crate) mod create;
pub(crate) mod data;
pub(crate) mod directory;
pub(crate) mod error;
pub(crate) mod from_backup;
pub(crate) mod owned_directory;
pub(crate) mod recover;
pub(crate) mod refused;
pub(crate) mod replace;
pub(crate) mod root_password;
pub(crate) mod seed;
pub(crate) mod seed_file;
pub(crate) mod start;
