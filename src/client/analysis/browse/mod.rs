//! Lists the levels of a cluster's key space, and follows its changes.

mod access;
mod feed;
mod list;
mod store;

pub(crate) use access::{check_access, readable_keys};
pub(crate) use store::ClusterStore;
