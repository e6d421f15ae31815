//! Tests of the server.

pub(crate) mod auth;
pub(crate) mod concurrency;
pub(crate) mod connection;
pub(crate) mod controls;
pub(crate) mod downgrade;
pub(crate) mod embedded;
pub(crate) mod gateway;
pub(crate) mod kv;
pub(crate) mod lease;
pub(crate) mod lease_stalls;
pub(crate) mod maintenance;
pub(crate) mod node;
pub(crate) mod overload;
pub(crate) mod recover;
pub(crate) mod watch;
pub(crate) mod wire;
