//! Compatibility with etcd's Go tools: flag syntax, help layout, log formats and error strings.

pub mod cobra;
pub mod go_flags;
pub(crate) mod go_log;
pub(crate) mod mode;
pub(crate) mod zap;
