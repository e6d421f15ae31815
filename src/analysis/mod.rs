//! The analyses that `ekutl` runs on files and `ekctl` runs on a cluster.

pub(crate) mod json;
