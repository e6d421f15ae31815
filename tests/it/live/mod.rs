//! Tests against real etcd binaries.

pub(crate) mod client;
pub(crate) mod client_cluster;
pub(crate) mod client_security;
pub(crate) mod differential;
pub(crate) mod doctors;
pub(crate) mod ekd_cluster;
pub(crate) mod faults;
pub(crate) mod interchange;
pub(crate) mod listing;
pub(crate) mod offline_tools;
pub(crate) mod scenarios;
pub(crate) mod written_files;
