//! Tests of `ekctl`.

pub(crate) mod cluster_changes;
pub(crate) mod commands;
pub(crate) mod errors;
pub(crate) mod output;
pub(crate) mod recorded;
pub(crate) mod terminal;
pub(crate) mod unhealthy;
pub(crate) mod usage;
