//! Go's syntax for command lines and flag values, which etcd and its tools use.

pub(crate) mod args;
pub(crate) mod flags;
