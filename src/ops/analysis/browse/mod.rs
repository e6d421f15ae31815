//! Lists a cluster's keys one directory at a time, and follows their changes.

mod feed;
mod list;
mod store;

pub(crate) use super::access::{check_access, readable_keys};
pub(crate) use store::ClusterStore;
