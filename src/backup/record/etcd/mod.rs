//! Implements the traits of `source` with the etcd client.

mod auth;
mod cluster;
mod events;
mod member;

pub(super) use cluster::EtcdCluster;
