//! Single RPC attempts, made with tonic's generated clients.
//!
//! Nothing here retries or chooses an endpoint. That is the job of the layers above.

mod codec;
pub(crate) mod duplex;
pub(crate) mod error;
mod generated;
mod h2_transport;
pub(crate) mod method;
pub(crate) mod stub;
pub(crate) mod trace;
