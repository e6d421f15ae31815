//! Tests of the JSON gateway.

mod bad_input;
mod calls;
mod half_close;
pub(super) mod http_client;
mod tls;
mod websocket;
