//! The gRPC protocol over hyper: routing, framing and streams.
//!
//! h2 closes a connection for several mistakes that affect only one call. `frame_filter` removes
//! those frames before h2 reads them, and `guarded` bounds a flood by pausing reads. hyper does not
//! poll a response whose window is full, so every stream handler has its own task. `slices` makes
//! replies take turns.

pub(crate) mod authority;
pub(crate) mod body;
pub(crate) mod call;
pub(crate) mod coalesce;
pub(crate) mod connection;
pub(crate) mod frame;
mod frame_filter;
pub(crate) mod fuzz;
mod guarded;
mod half_close;
pub(crate) mod hooks;
pub(crate) mod injection;
mod keepalive;
pub(crate) mod observer;
pub(crate) mod reply_queue;
pub(crate) mod rewind;
pub(crate) mod router;
pub(crate) mod send_rate;
pub(crate) mod slices;
pub(crate) mod stream;
mod unary;
pub(crate) mod wait;
