//! Go's syntax for command lines and flag values, which etcd and its tools use.

pub(crate) mod go_args;
pub mod go_flags;
