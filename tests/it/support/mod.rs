//! Helpers shared by the integration tests.

pub(crate) mod bolt_builder;
pub(crate) mod cluster;
pub(crate) mod etcd;
pub(crate) mod fake_server;
pub(crate) mod faulty_fs;
pub(crate) mod files;
pub(crate) mod fixtures;
pub(crate) mod frames;
pub(crate) mod in_memory;
pub(crate) mod linearizability;
pub(crate) mod process;
pub(crate) mod proxy;
pub(crate) mod random_requests;
pub(crate) mod requests;
pub(crate) mod sandbox;
pub(crate) mod shell;
pub(crate) mod stop_flag;
pub(crate) mod wire;
