//! Cluster state: membership, downgrades and feature gates.

pub(crate) mod downgrade;
pub(crate) mod features;
pub(crate) mod members;
pub(crate) mod version;
