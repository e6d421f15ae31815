//! Compatibility with etcd's Go tools: flag syntax, help layout, log formats and error strings.

pub mod cobra;
pub(crate) mod go_log;
mod os_error;
pub(crate) mod zap;

pub(crate) use os_error::go_error;
