//! Tests of the JSON gateway.

mod bad_input;
mod calls;
pub(crate) mod http_client;
mod tls;
mod websocket;
