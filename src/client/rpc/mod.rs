//! The client's method for each RPC, and the errors that etcd answers with.

mod identity;
pub(super) mod pipeline;
pub(super) mod rpc_errors;
pub(super) mod stream;
pub(super) mod unary;
