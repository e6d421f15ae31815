//! Compatibility with etcd's Go tools: log formats and error strings.

pub(crate) mod go_log;
mod os_error;
pub(crate) mod zap;

pub(crate) use os_error::go_error;
